// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// v0.9.0 stored sources up to etcd's own limit.
func TestSourceWithoutRoom(t *testing.T) {
	stored := &appsv1.DaemonSet{}
	stored.ManagedFields = []metav1.ManagedFieldsEntry{{Manager: "kubectl"}}
	stored.Spec.Template.Spec.Hostname = strings.Repeat("x", 1536<<10-500)
	setPending(&stored.Status)

	smaller := stored.DeepCopy()
	smaller.Spec.Template.Spec.Hostname = smaller.Spec.Template.Spec.Hostname[1:]
	require.NoError(t, checkSize(smaller, stored))

	larger := stored.DeepCopy()
	larger.Spec.Template.Spec.Hostname += strings.Repeat("x", 100)
	if checkSize(larger, stored) == nil {
		t.Error("the source may grow")
	}

	deleted := stored.DeepCopy()
	deleted.DeletionTimestamp = new(metav1.Now())
	deleted.Annotations = map[string]string{recordAnnotation: `"deletion":"Background"`}
	require.NoError(t, checkSize(deleted, stored))
	if deleted.Size() > stored.Size() {
		t.Errorf("the deletion grows the source from %d to %d bytes", stored.Size(), deleted.Size())
	}
}
