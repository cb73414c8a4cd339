// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package handlers_test

import (
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/apis/resource"
	"github.com/pinnace-io/pinnace/pkg/registry/handlers"
)

var twoVersions = resource.Group{Version: "v1", Install: installVersions}

func TestCodecMigratesAndRollsBack(t *testing.T) {
	current, err := handlers.NewCodec[object](twoVersions, "v1alpha1")
	require.NoError(t, err)
	previous, err := handlers.NewCodec[alphaObject](twoVersions, "v1alpha1")
	require.NoError(t, err)
	for fields, writes := range map[string]int64{
		`"text":"kept"`: 1, `"apiVersion":"v1alpha1","text":"kept","data":1`: 1, `"apiVersion":"v1","data":{"text":"kept"}`: 0,
	} {
		row, err := current.Decode([]byte(`{"metadata":{"namespace":"ns","name":"a","uid":"1"},` + fields + `}`))
		require.NoError(t, err)
		f := newFixture(t, nil)
		_, err = f.good.Create(f.ctx, row)
		require.NoError(t, err)
		for range 2 {
			require.NoError(t, f.put(&f.page(listOptions{}).Items[0]))
		}
		f.wantRevision(2 + writes)
		data, err := current.Encode(&f.page(listOptions{}).Items[0])
		require.NoError(t, err)
		if got, err := previous.Decode(data); err != nil || got.Text != "kept" {
			t.Errorf("%s: the previous release reads %+v, %v", fields, got, err)
		}
	}
}

func TestCodecErrors(t *testing.T) {
	errs := map[string]error{}
	_, errs["function Group"] = handlers.NewCodec[object](resource.Group{}, "")
	_, errs["is not a kind"] = handlers.NewCodec[corev1.Pod](twoVersions, "")
	_, errs[`no version "v3"`] = handlers.NewCodec[object](twoVersions, "v3")
	codec, err := handlers.NewCodec[object](twoVersions, "")
	require.NoError(t, err)
	for data, want := range map[string]string{
		`{}`: "without apiVersion", `{"apiVersion":"v3"}`: `stored as "v3"`, `{`: "unexpected end", `{"apiVersion":"v1","data":1}`: "cannot unmarshal",
	} {
		_, errs[want] = codec.Decode([]byte(data))
	}
	for want, err := range errs {
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
