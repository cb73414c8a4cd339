// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package document

import (
	"encoding/json"
	"reflect"
	"runtime"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apiruntime "k8s.io/apimachinery/pkg/runtime"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

type fixed struct{ name string }

func (f fixed) ToTree(apiruntime.Object) (map[string]any, error) {
	return map[string]any{"origin": f.name}, nil
}

func (f fixed) FromTree(_ map[string]any, out apiruntime.Object) error {
	Attach(out, "ConfigMap", f)
	return nil
}

func TestOriginIsInvisibleAndSurvivesCopies(t *testing.T) {
	object := &corev1.ConfigMap{}
	Attach(object, "ConfigMap", fixed{"a"})
	copied := object.DeepCopy()
	if encoded, _ := json.Marshal(copied); string(encoded) != `{"kind":"ConfigMap","metadata":{}}` {
		t.Errorf("the origin is visible: %s", encoded)
	}
	Attach(object, "ConfigMap", fixed{"b"})
	runtime.GC()
	if got := OriginOf(copied); got != (fixed{"a"}) {
		t.Errorf("the copy has the origin %v", got)
	}
	out := &corev1.ConfigMap{}
	require.NoError(t, FromTree(nil, object, out))
	if tree, err := ToTree(out); err != nil || tree["origin"] != "b" {
		t.Errorf("ToTree() = %v, %v", tree, err)
	}
}

func TestObjectWithoutOrigin(t *testing.T) {
	object := &corev1.ConfigMap{Data: map[string]string{"a": "b"}}
	Attach(object, "ConfigMap", fixed{"a"})
	if other := (&corev1.Secret{TypeMeta: object.TypeMeta}); OriginOf(other) != nil {
		t.Error("an object of another type got the origin")
	}
	object.Kind = "ConfigMap"
	tree, err := ToTree(object)
	require.NoError(t, err)
	out := &corev1.ConfigMap{}
	require.NoError(t, FromTree(tree, object, out))
	if OriginOf(object) != nil || !reflect.DeepEqual(out, &corev1.ConfigMap{Data: object.Data}) {
		t.Errorf("got the origin %v and the object %v", OriginOf(object), out)
	}
}

func TestKeep(t *testing.T) {
	object := &corev1.ConfigMap{}
	Attach(object, "ConfigMap", fixed{"a"})
	restore := Keep(object)
	*object = corev1.ConfigMap{}
	runtime.GC()
	restore()
	if OriginOf(object) != (fixed{"a"}) {
		t.Errorf("an overwritten object has the origin %v", OriginOf(object))
	}
	Attach(object, "ConfigMap", fixed{"b"})
	restore()
	if OriginOf(object) != (fixed{"b"}) {
		t.Errorf("a newer origin was replaced by %v", OriginOf(object))
	}
}

func TestOriginIsReleased(t *testing.T) {
	for range 100 {
		Attach(&corev1.ConfigMap{}, "ConfigMap", fixed{})
	}
	require.Until(t, "the links to be removed", func() bool {
		runtime.GC()
		empty := true
		links.Range(func(any, any) bool { empty = false; return false })
		return empty
	})
}
