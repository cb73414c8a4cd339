// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package handlers

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/json"

	"github.com/pinnace-io/pinnace/pkg/apis/resource"
)

// convertedSuffix ends the kind of an object that Decode has converted. The server writes such an object even if an
// update changes nothing, which is how objects move to a new storage version.
const convertedSuffix = " (converted)"

// Codec is the JSON encoding for a Store of Item. Unlike json.Unmarshal, it converts the objects that a release with
// another storage version wrote. It is safe for concurrent use.
type Codec[Item any, T Pointer[Item]] struct {
	scheme *runtime.Scheme
	// kinds are the versions that have the type Item.
	kinds       []schema.GroupVersionKind
	unversioned string
}

// NewCodec returns the Codec of a kind. group is the result of the generated function Group. unversioned is the version
// of the stored objects that have no apiVersion, such as "v1alpha1", or "" if there are none.
func NewCodec[Item any, T Pointer[Item]](group resource.Group, unversioned string) (*Codec[Item, T], error) {
	if group.Install == nil {
		return nil, errors.New("a Codec needs the result of the generated function Group")
	}
	c := &Codec[Item, T]{scheme: runtime.NewScheme(), unversioned: unversioned}
	if err := group.Install(c.scheme, group.GroupVersion()); err != nil {
		return nil, err
	}
	c.kinds = externalKinds(c.scheme, group.Name, T(new(Item)))
	if len(c.kinds) == 0 {
		return nil, fmt.Errorf("%T is not a kind of the group %s", new(Item), group.Name)
	}
	if unversioned != "" && !c.scheme.Recognizes(c.kindIn(unversioned)) {
		return nil, fmt.Errorf("%s has no version %q for the objects without apiVersion", c.kinds[0].Kind, unversioned)
	}
	return c, nil
}

func (c *Codec[Item, T]) kindIn(version string) schema.GroupVersionKind {
	return c.kinds[0].GroupKind().WithVersion(version)
}

// Encode returns the JSON of obj, with its apiVersion and kind.
func (c *Codec[Item, T]) Encode(obj *Item) ([]byte, error) {
	copied := *obj
	T(&copied).GetObjectKind().SetGroupVersionKind(c.kinds[0])
	return json.Marshal(&copied)
}

// Decode reads an object of any version of the kind. Return the result to the server with its TypeMeta unchanged.
func (c *Codec[Item, T]) Decode(data []byte) (*Item, error) {
	// Most objects are in the storage version, and need only this pass.
	obj := T(new(Item))
	if err := json.Unmarshal(data, obj); err == nil && hasVersion(c.kinds, c.versionOf(obj.GetObjectKind())) {
		obj.GetObjectKind().SetGroupVersionKind(c.kinds[0])
		return obj, nil
	}
	hub, err := c.decodeToHub(data)
	if err != nil {
		return nil, err
	}
	if err := convert(c.scheme, hub, obj); err != nil {
		return nil, err
	}
	kind := c.kinds[0]
	kind.Kind += convertedSuffix
	obj.GetObjectKind().SetGroupVersionKind(kind)
	return obj, nil
}

func (c *Codec[Item, T]) versionOf(obj schema.ObjectKind) string {
	return cmp.Or(obj.GroupVersionKind().Version, c.unversioned)
}

func (c *Codec[Item, T]) decodeToHub(data []byte) (runtime.Object, error) {
	var header metav1.TypeMeta
	if err := json.Unmarshal(data, &header); err != nil {
		return nil, err
	}
	kind := c.kindIn(c.versionOf(&header))
	if kind.Version == "" {
		return nil, errors.New("an object is stored without apiVersion; pass its version to handlers.NewCodec")
	}
	stored, err := c.scheme.New(kind)
	if err != nil {
		return nil, fmt.Errorf("an object is stored as %q, which this server cannot read; "+
			"add the version back and migrate the stored objects", kind.GroupVersion())
	}
	if err := json.Unmarshal(data, stored); err != nil {
		return nil, err
	}
	c.scheme.Default(stored)
	hub, err := c.scheme.New(c.kindIn(runtime.APIVersionInternal))
	if err != nil {
		return nil, err
	}
	return hub, convert(c.scheme, stored, hub)
}

func wasConverted(obj runtime.Object) bool {
	return strings.HasSuffix(obj.GetObjectKind().GroupVersionKind().Kind, convertedSuffix)
}
