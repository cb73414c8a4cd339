// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package crd

import (
	"cmp"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/pinnace-io/pinnace/internal/kube/document"
)

// origin is the document from which a Go object was decoded.
type origin struct {
	// kind is nil if the kind has only Rules.
	kind *compiled
	// name is the name of the kind.
	name    string
	version string
	// body is the document without apiVersion, kind and metadata, as JSON with sorted keys.
	body []byte
	// sum is the checksum of the Go object as it was decoded. It reveals later changes.
	sum uint64
	// misfit is set if the Go type cannot hold a value of the document. The object then has the other top-level fields.
	misfit *field.Error
	// fatal is set if the object is unusable, and no later change can repair it.
	fatal *field.Error
}

func (o *origin) attach(object runtime.Object) { document.Attach(object, o.name, o) }

// keepOrigin calls hand-written code, which may overwrite the whole object.
func keepOrigin(object runtime.Object, call func()) {
	defer document.Keep(object)()
	call()
}

// originOf returns the origin of an object, or nil.
func originOf(object runtime.Object) *origin {
	o, _ := document.OriginOf(object).(*origin)
	return o
}

// problem returns the reason why the object cannot be stored, or nil. The origin may be nil.
func (o *origin) problem() *field.Error {
	if o == nil {
		return nil
	}
	return cmp.Or(o.fatal, o.misfit)
}

// treeVersion has the hub's fields. It is the origin's own version if possible, so that nothing is pruned.
func (o *origin) treeVersion() *version {
	if o.kind.describes(o, o.kind.hub.Version) {
		return o.kind.versions[o.version]
	}
	return o.kind.versions[o.kind.hub.Version]
}

// ToTree implements document.Origin.
func (o *origin) ToTree(object runtime.Object) (map[string]any, error) {
	if o.kind == nil || o.fatal != nil {
		return runtime.DefaultUnstructuredConverter.ToUnstructured(object)
	}
	tree, err := o.kind.body(object, o.treeVersion())
	if err == nil {
		tree["metadata"], err = runtime.DefaultUnstructuredConverter.ToUnstructured(objectMeta(object))
	}
	return tree, err
}

// FromTree implements document.Origin.
func (o *origin) FromTree(tree map[string]any, out runtime.Object) error {
	if o.kind == nil || o.fatal != nil {
		err := runtime.DefaultUnstructuredConverter.FromUnstructured(tree, out)
		o.attach(out)
		return err
	}
	object, err := o.kind.fromDocument(&unstructured.Unstructured{Object: tree}, o.treeVersion())
	if err == nil {
		assign(out, object)
	}
	return err
}

func typeMeta(object runtime.Object) *metav1.TypeMeta { return document.TypeMeta(object) }

func objectMeta(object runtime.Object) *metav1.ObjectMeta { return document.ObjectMeta(object) }
