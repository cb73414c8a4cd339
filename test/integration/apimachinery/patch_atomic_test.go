// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package apimachinery

import (
	"fmt"
	"net/http"
	"testing"

	rbacv1 "k8s.io/api/rbac/v1"

	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

// An atomic list is owned as a whole, so its length does not count toward the patch cost limit or the managedFields limit.
func TestPatchLongAtomicList(t *testing.T) {
	t.Parallel()
	name := ts.UniqueName("atomic")
	path := "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings/" + name
	binding := func(users int) map[string]any {
		subjects := make([]rbacv1.Subject, users)
		for i := range subjects {
			subjects[i] = rbacv1.Subject{Kind: rbacv1.UserKind, Name: fmt.Sprint("u", i)}
		}
		return map[string]any{
			"apiVersion": "rbac.authorization.k8s.io/v1", "kind": "ClusterRoleBinding", "metadata": map[string]any{"name": name},
			"roleRef": rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: "view"}, "subjects": subjects,
		}
	}
	ts.MustSend(t, ts.Apply(path, "first", binding(8000)), http.StatusCreated)
	defer ts.MustSend(t, ts.Request{Method: http.MethodDelete, Path: path}, http.StatusOK)
	t.Run("apply again", func(t *testing.T) { ts.MustSend(t, ts.Apply(path, "first", binding(8000)), http.StatusOK) })

	longer, dryRun := binding(16_000), path+"?dryRun=All&fieldManager=second"
	for name, request := range map[string]ts.Request{
		"apply":     ts.Patch(ts.ApplyPatch, dryRun+"&force=true", longer),
		"merge":     ts.Patch(ts.MergePatch, dryRun, longer),
		"strategic": ts.Patch(ts.StrategicPatch, dryRun, longer),
		"JSON":      ts.Patch(ts.JSONPatch, dryRun, []map[string]any{{"op": "replace", "path": "/subjects", "value": longer["subjects"]}}),
		"update":    {Method: http.MethodPut, Path: dryRun, Body: longer},
	} {
		t.Run(name, func(t *testing.T) {
			response := ts.MustSend(t, request, http.StatusOK)
			const entry = "metadata.managedFields.1."
			if response.Text(entry+"manager") != "second" || response.Field(entry+"fieldsV1.f:subjects") == nil {
				t.Errorf("the second manager does not own the subjects: %v", response.Field("metadata.managedFields"))
			}
		})
	}
}
