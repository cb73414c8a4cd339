// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package unvalidated

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"sigs.k8s.io/structured-merge-diff/v6/typed"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestDocumentsLoseOnlyManagedFields(t *testing.T) {
	t.Parallel()
	converter, err := New(managedfields.NewDeducedTypeConverter(), nil)
	require.NoError(t, err)
	document := &unstructured.Unstructured{Object: map[string]any{
		"metadata": map[string]any{"name": "a", "managedFields": []any{map[string]any{"manager": "b"}}}, "spec": "c",
	}}
	original := document.DeepCopy()

	live, err := converter.ObjectToTyped(document, typed.AllowDuplicates)
	require.NoError(t, err)
	if diff := cmp.Diff(map[string]any{"metadata": map[string]any{"name": "a"}, "spec": "c"}, live.AsValue().Unstructured()); diff != "" {
		t.Errorf("a live object: %s", diff)
	}
	configuration, err := converter.ObjectToTyped(document)
	require.NoError(t, err)
	if diff := cmp.Diff(original.Object, configuration.AsValue().Unstructured()); diff != "" {
		t.Errorf("an apply configuration: %s", diff)
	}
	if diff := cmp.Diff(original, document); diff != "" {
		t.Errorf("the argument was modified: %s", diff)
	}
}
