// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package crd

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer/json"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestReadingBackAWrittenObject(t *testing.T) {
	const embedded = "{type: object, x-kubernetes-embedded-resource: true, x-kubernetes-preserve-unknown-fields: true, " +
		"default: {apiVersion: v1, kind: Bulb, metadata: {name: a, unknown: b}}}"
	for name, test := range map[string]struct {
		extraSchema, spec, want string
		shared                  bool
	}{
		"a body is not pruned and defaulted again": {
			extraSchema: "{type: string}", spec: `{"unknown":1,"lit":null}`, want: `{"bulbs":1,"dimmed":true,"lit":true}`, shared: true,
		},
		"the default of an embedded resource is pruned": {
			extraSchema: embedded, spec: "{}",
			want: `{"bulbs":1,"dimmed":true,"extra":{"apiVersion":"v1","kind":"Bulb","metadata":{"name":"a"}},"lit":true}`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			scheme := runtime.NewScheme()
			format := json.NewSerializerWithOptions(json.DefaultMetaFactory, scheme, scheme, json.SerializerOptions{})
			kind := New(Config{Manifest: strings.Replace(manifest, "extra: {type: string}", "extra: "+test.extraSchema, 1), Hub: "v1", Install: install})
			codec := storageCodec{format, kind, "v1"}

			written, _, err := kind.Decode(format, []byte(`{"apiVersion":"home.example.com/v1","kind":"Lamp","spec":`+test.spec+"}"), "v1")
			require.NoError(t, err)
			stored, err := runtime.Encode(codec, written)
			require.NoError(t, err)
			read, err := runtime.Decode(codec, stored)
			require.NoError(t, err)

			if diff := cmp.Diff(`{"spec":`+test.want+"}", string(originOf(read).body)); diff != "" {
				t.Error(diff)
			}
			if shared := originOf(read) == originOf(written); shared != test.shared {
				t.Errorf("the origin is shared: got %t, want %t", shared, test.shared)
			}
		})
	}
}
