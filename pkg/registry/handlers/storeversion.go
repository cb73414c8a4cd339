// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package handlers

import (
	"fmt"
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// externalKinds returns the versions of a group that have the Go type of obj.
func externalKinds(scheme *runtime.Scheme, group string, obj runtime.Object) []schema.GroupVersionKind {
	kinds, _, _ := scheme.ObjectKinds(obj) // an unregistered type has none
	return slices.DeleteFunc(slices.Clone(kinds), func(kind schema.GroupVersionKind) bool {
		return kind.Group != group || kind.Version == runtime.APIVersionInternal
	})
}

// findVersions fails if the store's type cannot be converted to the registry's, which is that of hub.
func (a *adapter[Item, T]) findVersions(hub runtime.Object) error {
	a.hub, a.kinds = reflect.TypeFor[Item](), externalKinds(a.config.Scheme, a.resource.Group, T(new(Item)))
	if hub != nil {
		a.hub = reflect.TypeOf(hub).Elem()
	}
	stored, err := a.fromHub(a.newHub())
	if err == nil {
		_, err = a.toHub(stored)
	}
	return err
}

func (a *adapter[Item, T]) converts() bool { return a.hub != reflect.TypeFor[Item]() }

func (a *adapter[Item, T]) newHub() Object { return reflect.New(a.hub).Interface().(Object) }

// toHub returns an object that shares memory with stored.
func (a *adapter[Item, T]) toHub(stored T) (Object, error) {
	hub := a.newHub()
	return hub, convert(a.config.Scheme, stored, hub)
}

// fromHub returns an object that shares memory with hub.
func (a *adapter[Item, T]) fromHub(hub runtime.Object) (T, error) {
	stored := T(new(Item))
	return stored, convert(a.config.Scheme, hub, stored)
}

// convert overwrites out, and leaves its apiVersion and kind empty.
func convert(scheme *runtime.Scheme, in, out runtime.Object) error {
	defer clearKind(out)
	target := reflect.ValueOf(out).Elem()
	if reflect.TypeOf(in) == reflect.TypeOf(out) {
		target.Set(reflect.ValueOf(in).Elem())
		return nil
	}
	target.SetZero()
	if err := scheme.Convert(in, out, nil); err != nil {
		return fmt.Errorf("converting %T to %T: %w", in, out, err)
	}
	return nil
}

// setKind records the version in an object that the store is about to write.
func (a *adapter[Item, T]) setKind(obj T) {
	if len(a.kinds) > 0 {
		obj.GetObjectKind().SetGroupVersionKind(a.kinds[0])
	}
}

// checkVersion rejects an object that was decoded into the type of another version. It lacks the fields that differ,
// and the next update would remove them from the store.
func (a *adapter[Item, T]) checkVersion(obj T) error {
	got := obj.GetObjectKind().GroupVersionKind().GroupVersion()
	if len(a.kinds) == 0 || got.Version == "" || got.Group != a.resource.Group || hasVersion(a.kinds, got.Version) {
		return nil
	}
	return fmt.Errorf("an object is stored as %q, but the store read it as %s; "+
		"run a release that has both versions and decodes with handlers.Codec", got, a.kinds[0].Version)
}

func hasVersion(kinds []schema.GroupVersionKind, version string) bool {
	return slices.ContainsFunc(kinds, func(kind schema.GroupVersionKind) bool { return kind.Version == version })
}
