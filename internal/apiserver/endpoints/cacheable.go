// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package endpoints

import (
	"encoding"
	"encoding/json"
	"reflect"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/pinnace-io/pinnace/internal/apiserver/listcache"
	"github.com/pinnace-io/pinnace/internal/apiserver/storage"
	"github.com/pinnace-io/pinnace/internal/kube/storagetraits"
	"github.com/pinnace-io/pinnace/internal/memory"
	"github.com/pinnace-io/pinnace/pkg/apis/resource"
)

// isCacheable reports whether a resource that is listed as stored meets the requirements of listcache.New. Without a watch cache,
// each list decodes its objects again, so their entries would never be used.
func isCacheable(r resource.Resource) bool {
	if !r.Stored() || !storage.HasWatchCache(r) {
		return false
	}
	object := r.New()
	return !storagetraits.Of(object).NoListCache && reflect.TypeOf(object).Elem().Name() == r.Kind
}

// cacheableObjects returns an empty object of each cacheable kind in the groups that are ServedAsStored.
func cacheableObjects(apis []API) (objects []runtime.Object) {
	for _, a := range apis {
		for _, r := range a.Resources {
			if a.ServedAsStored && isCacheable(r) {
				objects = append(objects, r.New())
			}
		}
	}
	return objects
}

// groupCacheSize divides the size of one cache among the groups that have their own.
func groupCacheSize(s runtime.ObjectCreater, apis []API) int {
	groups := 0
	for _, a := range apis {
		if !a.ServedAsStored && len(cacheableVersions(s, a)) > 0 {
			groups++
		}
	}
	return memory.CacheSize(listcache.DefaultSize) / max(groups, 1)
}

// cacheableVersions returns an empty object in the hub version of each cacheable kind in a.ListedAsStored. Other versions come from
// an author's conversion, whose result can depend on more than its input.
func cacheableVersions(s runtime.ObjectCreater, a API) (objects []runtime.Object) {
	if hasOtherLists(s, a) {
		return nil
	}
	for _, r := range a.Resources {
		// The response for a CRD kind comes from its document, and not from its Go type.
		if !slices.Contains(a.ListedAsStored, r.Plural) || r.CRD != nil || !isCacheable(r) {
			continue
		}
		if object, list := r.New(), r.NewList(); hasPlainJSON(object, list) && !HasAuthorsEncoder(list) {
			objects = append(objects, object)
		}
	}
	return objects
}

// hasOtherLists reports whether a kind or an action's response has items. Those can be changed copies of stored objects, which the
// cache cannot tell from the originals.
func hasOtherLists(s runtime.ObjectCreater, a API) bool {
	for _, r := range a.Resources {
		for _, gv := range a.GroupVersions() {
			for _, kind := range append(payloadKinds(r), r.Kind) {
				if object, err := s.New(gv.WithKind(kind)); err == nil && meta.IsListType(object) {
					return true
				}
			}
		}
	}
	return false
}

// hasPlainJSON reports whether the types have the usual layout, into which the cache splices its bytes, and no encoding of their own.
func hasPlainJSON(object, list runtime.Object) bool {
	for _, value := range []runtime.Object{object, list} {
		switch value.(type) {
		case json.Marshaler, runtime.ProtobufMarshaller:
			return false
		}
		if reflect.TypeOf(value).Elem().Field(0).Type != reflect.TypeFor[metav1.TypeMeta]() {
			return false
		}
	}
	listType := reflect.TypeOf(list).Elem()
	last := listType.Field(listType.NumField() - 1)
	return last.Name == "Items" && last.Tag.Get("json") == "items" && last.Type == reflect.SliceOf(reflect.TypeOf(object).Elem())
}

// HasAuthorsEncoder reports whether encoding the object as JSON can call a method from outside Kubernetes' packages. Such a method
// may modify its receiver, or return something else each time.
func HasAuthorsEncoder(object runtime.Object) bool {
	seen := map[reflect.Type]bool{}
	var visit func(t reflect.Type) bool
	visit = func(t reflect.Type) bool {
		if seen[t] || strings.HasPrefix(t.PkgPath(), "k8s.io/") {
			return false
		}
		seen[t] = true
		pointer := reflect.PointerTo(t)
		if pointer.Implements(reflect.TypeFor[json.Marshaler]()) || pointer.Implements(reflect.TypeFor[encoding.TextMarshaler]()) {
			return true
		}
		switch t.Kind() {
		case reflect.Pointer, reflect.Slice, reflect.Array:
			return visit(t.Elem())
		case reflect.Map:
			return visit(t.Key()) || visit(t.Elem())
		case reflect.Struct:
			return slices.ContainsFunc(slices.Collect(t.Fields()), func(field reflect.StructField) bool { return visit(field.Type) })
		default:
			return t.Kind() == reflect.Interface
		}
	}
	return visit(reflect.TypeOf(object))
}
