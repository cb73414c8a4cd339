// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package capacity

import (
	"context"
	"testing"

	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/endpoints/request"
)

func TestPriorityOfCustomResources(t *testing.T) {
	t.Parallel()
	now := new(metav1.Now())
	custom := func(version, spec string, deleted *metav1.Time) runtime.Object {
		object := &unstructured.Unstructured{Object: map[string]any{"spec": spec}}
		object.SetName("a")
		object.SetResourceVersion(version)
		object.SetDeletionTimestamp(deleted)
		return object
	}
	definition := func(conditions int, deleted *metav1.Time) runtime.Object {
		crd := &apiextensions.CustomResourceDefinition{DeletionTimestamp: deleted}
		crd.Status.Conditions = make([]apiextensions.CustomResourceDefinitionCondition, conditions)
		return crd
	}
	as := func(name string) context.Context {
		return request.WithUser(t.Context(), &user.DefaultInfo{Name: name, Groups: []string{user.SystemPrivilegedGroup}})
	}
	for name, tt := range map[string]struct {
		ctx      context.Context
		obj, old runtime.Object
		want     priority
	}{
		"slight growth":                {as("ada"), custom("", "ab", nil), custom("123", "a", nil), ordinary},
		"shrinking":                    {as("ada"), custom("", "a", nil), custom("123", "ab", nil), maintenance},
		"growth during deletion":       {as("ada"), custom("", "ab", now), custom("123", "a", now), ordinary},
		"deletion with its definition": {t.Context(), custom("", "a", now), custom("123", "a", nil), maintenance},
		"status of a new definition":   {as(user.APIServerUser), definition(1, nil), definition(0, nil), ordinary},
		"status of a deleted one":      {as(user.APIServerUser), definition(1, now), definition(0, now), maintenance},
		"the same by a user":           {as("ada"), definition(1, now), definition(0, now), ordinary},
	} {
		if got := priorityOf(tt.ctx, tt.obj, tt.old); got != tt.want {
			t.Errorf("%s: got %d, want %d", name, got, tt.want)
		}
	}
}
