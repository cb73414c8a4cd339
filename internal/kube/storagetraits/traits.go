// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package storagetraits lets a kind state, beside its declaration, how the generic storage and endpoints must treat it.
//
// Traits belong to a Go type, and not to a name. They apply in a renamed group, and never to a custom resource of the same name.
package storagetraits

import (
	"fmt"
	"reflect"

	"k8s.io/apimachinery/pkg/runtime"
)

// Traits are a kind's exceptions from the default storage. Most kinds have none.
type Traits struct {
	// NoWatchCache serves all reads from etcd, and implies NoListCache. A transient resource does not need it.
	NoWatchCache bool
	// NoListCache must be set if an object can be served differently at the same resourceVersion, as with a computed status.
	NoListCache bool
	// IndexWatchesByName makes the name the trigger of the watch cache, in place of the declared one.
	IndexWatchesByName bool
	// NoCountPolling stops the periodic count of the objects in etcd.
	NoCountPolling bool
	// Compiled means that the server keeps structures for each item of an object, such as the schemas and validators of a definition.
	Compiled bool
	// Essential selects the writes that are refused last when the database is full: those that end access, rotate CAs or keep the
	// server running. It must not select writes with which an ordinary user could fill the reserve.
	Essential func(Write) bool
	// Maintenance selects updates that have the priority of deletions, even if they grow the object.
	Maintenance func(Write) bool
}

// Write is a write of one object.
type Write struct {
	// Object has the type for which the traits were declared. Old is nil for a create.
	Object, Old runtime.Object
	Subresource string
	// ByServer is true if the user is the server itself.
	ByServer bool
}

// ByServer selects the server's own writes.
func ByServer(w Write) bool { return w.ByServer }

var declared = map[reflect.Type]Traits{} //nolint:gochecknoglobals // constant after initialization, and the same for all servers

// Declare sets the traits of the kind with type T. It takes no lock, so call it only in a package-level "var _ =".
func Declare[T runtime.Object](traits Traits) struct{} {
	kind := reflect.TypeFor[T]()
	if _, exists := declared[kind]; exists {
		panic(fmt.Sprintf("the storage traits of %s are declared twice", kind))
	}
	declared[kind] = traits
	return struct{}{}
}

// Of returns the traits of an object's kind.
func Of(object runtime.Object) Traits { return declared[reflect.TypeOf(object)] }
