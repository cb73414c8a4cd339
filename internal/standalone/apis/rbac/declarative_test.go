// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package rbac_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/kubernetes/pkg/api/legacyscheme"

	"github.com/pinnace-io/pinnace/internal/standalone/apis/rbac"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func runDeclarative(t *testing.T, scheme *runtime.Scheme, obj, old runtime.Object, subresources ...string) field.ErrorList {
	t.Helper()
	if old == nil {
		return scheme.Validate(t.Context(), nil, obj, subresources...)
	}
	return scheme.ValidateUpdate(t.Context(), nil, obj, old, subresources...)
}

func TestDeclarativeValidationMatchesUpstream(t *testing.T) {
	t.Parallel()
	scheme := runtime.NewScheme()
	require.NoError(t, rbac.Install(scheme, rbacv1.SchemeGroupVersion))
	forRandomObjects(t, func(t *testing.T, obj, old runtime.Object) {
		for _, subresources := range [][]string{nil, {"status"}} {
			if diff := cmp.Diff(describe(runDeclarative(t, legacyscheme.Scheme, obj, old, subresources...)), describe(runDeclarative(t, scheme, obj, old, subresources...))); diff != "" {
				t.Errorf("subresources %v: errors (-upstream +got):\n%s", subresources, diff)
			}
		}
		if old != nil && len(runDeclarative(t, scheme, obj, obj.DeepCopyObject())) > 0 {
			t.Error("an unchanged object was validated again")
		}
	})
}
