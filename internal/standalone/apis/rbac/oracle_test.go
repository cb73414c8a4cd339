// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package rbac_test

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"testing"

	"github.com/google/go-cmp/cmp"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/kubernetes/pkg/api/legacyscheme"
	_ "k8s.io/kubernetes/pkg/apis/rbac/install" // registers upstream's types
	"k8s.io/kubernetes/pkg/registry/rbac/clusterrole"
	"k8s.io/kubernetes/pkg/registry/rbac/clusterrolebinding"
	"k8s.io/kubernetes/pkg/registry/rbac/role"
	"k8s.io/kubernetes/pkg/registry/rbac/rolebinding"

	"github.com/pinnace-io/pinnace/internal/standalone/apis/rbac"
	"github.com/pinnace-io/pinnace/internal/testing/gen"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func toInternal(t *testing.T, obj runtime.Object) runtime.Object {
	t.Helper()
	out, err := legacyscheme.Scheme.ConvertToVersion(obj, schema.GroupVersion{Group: rbacv1.GroupName, Version: runtime.APIVersionInternal})
	require.NoError(t, err)
	return out
}

func validate(obj, old runtime.Object) field.ErrorList {
	switch obj := obj.(type) {
	case *rbacv1.Role:
		return errorsOf(rbac.ValidateRole, rbac.ValidateRoleUpdate, obj, old)
	case *rbacv1.ClusterRole:
		return errorsOf(rbac.ValidateClusterRole, rbac.ValidateClusterRoleUpdate, obj, old)
	case *rbacv1.RoleBinding:
		return errorsOf(rbac.ValidateRoleBinding, rbac.ValidateRoleBindingUpdate, obj, old)
	case *rbacv1.ClusterRoleBinding:
		return errorsOf(rbac.ValidateClusterRoleBinding, rbac.ValidateClusterRoleBindingUpdate, obj, old)
	}
	return field.ErrorList{field.InternalError(nil, fmt.Errorf("%T is not an RBAC kind", obj))}
}

func errorsOf[T runtime.Object](create func(T) field.ErrorList, update func(obj, old T) field.ErrorList, obj T, old runtime.Object) field.ErrorList {
	if old == nil {
		return create(obj)
	}
	return update(obj, old.(T))
}

func upstreamErrors(t *testing.T, obj, old runtime.Object) field.ErrorList {
	t.Helper()
	strategy := map[reflect.Type]rest.RESTCreateUpdateStrategy{
		reflect.TypeFor[*rbacv1.Role]():               role.Strategy,
		reflect.TypeFor[*rbacv1.ClusterRole]():        clusterrole.Strategy,
		reflect.TypeFor[*rbacv1.RoleBinding]():        rolebinding.Strategy,
		reflect.TypeFor[*rbacv1.ClusterRoleBinding](): clusterrolebinding.Strategy,
	}[reflect.TypeOf(obj)]
	if old == nil {
		return strategy.Validate(t.Context(), toInternal(t, obj))
	}
	return strategy.ValidateUpdate(t.Context(), toInternal(t, obj), toInternal(t, old))
}

func messages(errs field.ErrorList) []string {
	var out []string
	for _, err := range errs {
		out = append(out, err.Error())
	}
	return out
}

// describe formats errors, including their declarative validation flags, for comparison. The Go type of BadValue is omitted.
func describe(errs field.ErrorList) []string {
	out := []string{}
	for _, err := range errs {
		out = append(out, fmt.Sprintf("%s %s origin=%q covered=%t short=%t level=%s",
			err.Type, err.Error(), err.Origin, err.CoveredByDeclarative, err.ShortCircuit, err.ValidationStabilityLevel))
	}
	return out
}

// checkErrors checks that the errors have the expected messages and equal upstream's errors.
func checkErrors(t *testing.T, want []string, got, upstream field.ErrorList) {
	t.Helper()
	if diff := cmp.Diff(want, messages(got)); diff != "" {
		t.Errorf("errors (-want +got):\n%s", diff)
	}
	if diff := cmp.Diff(describe(upstream), describe(got)); diff != "" {
		t.Errorf("not upstream's errors (-upstream +got):\n%s", diff)
	}
}

// forRandomObjects calls the given function with many random objects of each kind. In half of the calls, the old object is nil.
func forRandomObjects(t *testing.T, body func(t *testing.T, obj, old runtime.Object)) {
	t.Helper()
	for _, kind := range gen.RBACKinds() {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			source := rand.New(rand.NewPCG(1, 1))
			for i := range 2000 {
				var old runtime.Object
				if i%2 == 0 {
					old = gen.RandomRBAC(source, kind)
				}
				obj := gen.RandomRBACUpdate(source, kind, old)
				body(t, obj, old)
				if t.Failed() {
					t.Fatalf("iteration %d failed for object %+v and old object %+v", i, obj, old)
				}
			}
		})
	}
}
