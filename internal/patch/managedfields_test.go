// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package patch

import (
	"errors"
	"fmt"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/storage"
)

// What is refused is applied once more only when the error shows the object, and then to all of it. A webhook might admit the second time what it has denied.
func TestPatchIsAppliedAgain(t *testing.T) {
	t.Parallel()
	invalid := apierrors.NewInvalid(schema.GroupKind{}, "", field.ErrorList{field.Invalid(field.NewPath("patch"), "{}", "json: cannot unmarshal")})
	denied := &apierrors.StatusError{ErrStatus: *invalid.ErrStatus.DeepCopy()}
	denied.ErrStatus.Message = `admission webhook "a.example" denied the request: no`
	for name, test := range map[string]struct {
		kind types.PatchType
		err  error
		want string
	}{
		"one that is admitted":                   {types.MergePatchType, nil, "[bare]"},
		"one that makes no object":               {types.MergePatchType, invalid, "[bare whole]"},
		"one that a webhook has denied":          {types.MergePatchType, denied, "[bare]"},
		"one that fails otherwise":               {types.JSONPatchType, errors.New("no"), "[bare]"},
		"a strategic one that makes no object":   {types.StrategicMergePatchType, invalid, "[bare]"},
		"an operation that doesn't fit, by JSON": {types.JSONPatchType, invalid, "[bare whole]"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			once := &bareOnce{}
			object := &appsv1.DaemonSet{ObjectMeta: metav1.ObjectMeta{ManagedFields: []metav1.ManagedFieldsEntry{{Manager: "m"}}}}
			var met []string
			update := (&patch{kind: test.kind, bareOnce: once}).withBare(func(stored runtime.Object, _ storage.ResponseMeta) (runtime.Object, *uint64, error) {
				if stored != runtime.Object(object) {
					t.Error("the library is given another object")
				}
				which := "whole"
				if len(once.read(stored).(*appsv1.DaemonSet).ManagedFields) == 0 {
					which = "bare"
				}
				if len(once.read(stored).(*appsv1.DaemonSet).ManagedFields) == 0 {
					t.Error("a second reader gets a bare object")
				}
				met = append(met, which)
				return stored, nil, test.err
			})
			if _, _, err := update(object, storage.ResponseMeta{}); !errors.Is(err, test.err) {
				t.Errorf("got error %v", err)
			}
			if got := fmt.Sprint(met); got != test.want {
				t.Errorf("got %s, want %s", got, test.want)
			}
		})
	}
}
