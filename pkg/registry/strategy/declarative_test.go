// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package strategy_test

import (
	"context"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/operation"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/registry/rest"

	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

// Declarative validation must return the same errors as upstream, including for a subresource. It must not modify the caller's
// objects.
func TestDeclarativeValidation(t *testing.T) {
	t.Parallel()
	scheme := runtime.NewScheme()
	scheme.AddKnownTypes(corev1.SchemeGroupVersion, &corev1.Namespace{})
	var seen []any
	scheme.AddValidationFunc(&corev1.Namespace{}, func(_ context.Context, op operation.Operation, object, old any) field.ErrorList {
		seen = []any{object}
		found := field.ErrorList{field.Invalid(field.NewPath(op.Request.SubresourcePath()), object.(*corev1.Namespace).Name, "new")}
		if op.Type == operation.Update {
			seen = append(seen, old)
			found = append(found, field.Invalid(field.NewPath("old"), old.(*corev1.Namespace).Name, "old"))
		}
		return found
	})
	object := &corev1.Namespace{Name: "a"}
	old := &corev1.Namespace{Name: "b"}
	ctx := request.WithRequestInfo(t.Context(), &request.RequestInfo{APIVersion: "v1", Subresource: "status"})
	for name, test := range map[string]struct {
		old       runtime.Object
		operation operation.Type
		want      []any
	}{
		"create": {nil, operation.Create, []any{object}},
		"update": {old, operation.Update, []any{object, old}},
	} {
		found := func(rules rest.DeclarativeValidationStrategy) field.ErrorList {
			return rules.ValidateDeclaratively(ctx, object, test.old, nil, test.operation, rest.DeclarativeValidationConfig{})
		}
		want := found(rest.DeclarativeValidation{Scheme: scheme})
		if len(want) != len(test.want) {
			t.Fatalf("%s: upstream returned %v", name, want)
		}
		if diff := cmp.Diff(want, found(strategy.NewDeclarativeValidation(scheme))); diff != "" {
			t.Errorf("%s (-upstream +got):\n%s", name, diff)
		}
		for i := range test.want {
			if seen[i] == test.want[i] {
				t.Errorf("%s: the validation function got the caller's object, want a copy", name)
			}
		}
	}
	if kind := object.Kind + old.Kind; kind != "" {
		t.Errorf("validation set the kind of an object to %s", kind)
	}
}
