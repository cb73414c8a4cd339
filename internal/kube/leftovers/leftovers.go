// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package leftovers finds objects that have outlived their namespace. A cluster deletes a namespace without an extension API
// server's objects while that server has no APIService. A restore into another cluster leaves objects in the same state, so they
// are only reported, and never deleted.
package leftovers

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
)

// clockTolerance allows for a difference between the two servers' clocks. It hides no leftover, because kube-controller-manager
// waits this long before it deletes a namespace.
const clockTolerance = 5 * time.Second

// Is reports whether an object is a leftover: its namespace does not exist (nil), or was created after the last write to the object.
// Writes to subresources do not count, because controllers make those without being asked.
func Is(object metav1.Object, namespace *corev1.Namespace) bool {
	if namespace == nil {
		return true
	}
	written := object.GetCreationTimestamp().Time
	for _, entry := range object.GetManagedFields() {
		if entry.Subresource == "" && entry.Time != nil && entry.Time.After(written) {
			written = entry.Time.Time
		}
	}
	// The objects of a custom server's own store may have no times.
	return !written.IsZero() && namespace.CreationTimestamp.Sub(written) >= clockTolerance
}

// Possible reports whether the namespace controller deletes the objects of a namespaced resource with these verbs.
func Possible(verbs []string) bool {
	return slices.Contains(verbs, "list") && slices.Contains(verbs, "delete")
}

// GetNamespace reads a namespace for Is. It returns nil if the namespace does not exist.
func GetNamespace(ctx context.Context, client corev1client.NamespaceInterface, name string) (*corev1.Namespace, error) {
	namespace, err := client.Get(ctx, name, metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("reading namespace %s: %w", name, err)
	}
	return namespace, nil
}
