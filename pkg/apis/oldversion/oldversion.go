// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package oldversion registers API versions that kube-apiserver still decodes but no longer serves.
package oldversion

import (
	"reflect"

	"k8s.io/apimachinery/pkg/conversion"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// object is a runtime.Object that is a *T.
type object[T any] interface {
	*T
	runtime.Object
}

// Register makes scheme decode the kind that is named like the type Old in version gv. convert writes to its second
// argument, which is empty, what the first is in the hub, defaults of the old version included: nothing looks at an
// object of an old version before it is converted.
//
// There is no way back. Of all that converts, only field managers ask for one, to learn what an old version in
// managedFields owned, and they forget what it owned when they are told that the version isn't there. With
// kube-apiserver they forget it a step later, for want of a schema.
func Register[Old, Hub any, O object[Old], H object[Hub]](scheme *runtime.Scheme, gv schema.GroupVersion, convert func(*Old, *Hub)) error {
	scheme.AddKnownTypes(gv, O(new(Old)))
	err := scheme.AddConversionFunc((*Old)(nil), (*Hub)(nil), func(in, out any, _ conversion.Scope) error {
		convert(in.(*Old), out.(*Hub))
		return nil
	})
	if err != nil {
		return err
	}
	return scheme.AddConversionFunc((*Hub)(nil), (*Old)(nil), func(in, _ any, _ conversion.Scope) error {
		return runtime.NewNotRegisteredErrForTarget(scheme.Name(), reflect.TypeOf(in), gv)
	})
}
