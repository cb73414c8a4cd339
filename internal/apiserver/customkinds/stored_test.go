// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package customkinds

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"k8s.io/apimachinery/pkg/runtime/schema"
	cbor "k8s.io/apimachinery/pkg/runtime/serializer/cbor/direct"
	"k8s.io/apiserver/pkg/storage/value"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// fakeKV serves reads from a map.
type fakeKV struct {
	clientv3.KV
	data map[string]string
}

func (f fakeKV) Get(_ context.Context, from string, options ...clientv3.OpOption) (*clientv3.GetResponse, error) {
	op, response := clientv3.OpGet(from, options...), &clientv3.GetResponse{}
	for _, key := range slices.Sorted(maps.Keys(f.data)) {
		if key != from && (key < from || key >= string(op.RangeBytes())) {
			continue
		}
		response.Count++
		response.More = op.Limit() > 0 && response.Count > op.Limit()
		if !response.More {
			response.Kvs = append(response.Kvs, &mvccpb.KeyValue{Key: []byte(key), Value: []byte(f.data[key])})
		}
	}
	return response, nil
}

func catalogOf(data map[string]string) *Catalog {
	return &Catalog{
		KV: fakeKV{data: data}, Prefix: "registry/",
		Transformers: func() value.ResourceTransformers { return nil },
		Compiled:     func(group string) bool { return group == "compiled.example.com" },
	}
}

var things = schema.GroupResource{Group: "example.com", Resource: "things"}

func TestStoredOmitsCompiledGroups(t *testing.T) {
	const crds = "/registry/apiextensions.k8s.io/customresourcedefinitions/"
	got, err := catalogOf(map[string]string{crds + "things.example.com": "", crds + "things.compiled.example.com": ""}).Stored(t.Context())
	require.NoError(t, err)
	if diff := cmp.Diff([]schema.GroupResource{things}, got); diff != "" {
		t.Errorf("resources (-want +got):\n%s", diff)
	}
}

func TestDependents(t *testing.T) {
	const prefix = "/registry/example.com/things/"
	binary, err := cbor.Marshal(map[string]any{"metadata": map[string]any{"name": "cbor", "ownerReferences": []any{map[string]any{"uid": "uid-1"}}}})
	require.NoError(t, err)
	data := map[string]string{
		prefix + "a/cbor":       "\xd9\xd9\xf7" + string(binary),
		prefix + "a/last":       `{"metadata": {"name": "last", "ownerReferences": [{"uid": "uid-1"}]}}`,
		prefix + "ab/elsewhere": `{"metadata": {"name": "elsewhere", "ownerReferences": [{"uid": "uid-1"}]}}`,
		prefix + "b/encrypted":  "k8s:enc:aesgcm:v1:a:",
	}
	for i := range 2 * pageSize {
		data[fmt.Sprint(prefix, "a/filler-", i)] = `{"metadata": {"name": "filler"}, "spec": "uid-1"}`
	}
	dependents, err := catalogOf(data).Dependents(t.Context(), things, "a", "uid-1")
	require.NoError(t, err)
	var got []string
	for _, dependent := range dependents {
		got = append(got, dependent.Name)
	}
	if diff := cmp.Diff([]string{"cbor", "last"}, got); diff != "" {
		t.Errorf("dependents (-want +got):\n%s", diff)
	}
	if _, err := catalogOf(data).Dependents(t.Context(), things, "", "uid-1"); !strings.Contains(fmt.Sprint(err), "is encrypted") {
		t.Errorf("got error %v, want one about the encrypted object", err)
	}
}
