// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package documents

import (
	"context"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/admission"

	"github.com/pinnace-io/pinnace/internal/kube/document"
)

// admitter keeps an object tied to its document when a plugin overwrites the object. Otherwise, an invalid value that the Go type
// cannot hold would be dropped instead of rejected. next may be nil.
type admitter struct{ next admission.Interface }

func (a admitter) Handles(op admission.Operation) bool {
	return op == admission.Update || a.forwards(op)
}

func (a admitter) forwards(op admission.Operation) bool { return a.next != nil && a.next.Handles(op) }

func (a admitter) Admit(ctx context.Context, attributes admission.Attributes, o admission.ObjectInterfaces) error {
	object, old := attributes.GetObject(), attributes.GetOldObject()
	defer document.Keep(object)()
	// A stored object of a kind with only rules has no document. Give it the kind too, so that an unchanged object equals it.
	if object != nil && old != nil && document.OriginOf(object) != nil {
		if typeMeta, ok := old.GetObjectKind().(*metav1.TypeMeta); ok && typeMeta.Kind == "" {
			typeMeta.Kind = strings.Clone(object.GetObjectKind().GroupVersionKind().Kind)
		}
	}
	if next, ok := a.next.(admission.MutationInterface); ok && a.forwards(attributes.GetOperation()) {
		return next.Admit(ctx, attributes, o)
	}
	return nil
}

func (a admitter) Validate(ctx context.Context, attributes admission.Attributes, o admission.ObjectInterfaces) error {
	if next, ok := a.next.(admission.ValidationInterface); ok && a.forwards(attributes.GetOperation()) {
		return next.Validate(ctx, attributes, o)
	}
	return nil
}
