// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package builtin

import (
	"reflect"

	"k8s.io/apimachinery/pkg/conversion"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// object constrains a type parameter to be *T and to implement runtime.Object.
type object[T any] interface {
	*T
	runtime.Object
}

// RegisterOldVersion adds the type Old to the scheme in version gv, so that it can be decoded. The convert function fills an empty Hub
// object from an Old object. It must also apply the old version's defaults, because defaulting runs only after conversion to Hub.
//
// Converting from Hub to Old fails with a "not registered" error. Only the field manager attempts that conversion, for
// managedFields entries in the old version, and it then drops those entries. kube-apiserver drops them too, because it has no
// schema for the version.
func RegisterOldVersion[Old, Hub any, O object[Old], H object[Hub]](scheme *runtime.Scheme, gv schema.GroupVersion, convert func(*Old, *Hub)) error {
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
