// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package leftovers finds objects that have outlived their namespace. A cluster deletes a namespace without an extension API
// server's objects while that server has no APIService. A restore into another cluster leaves objects in the same state, so they
// are never deleted. The guard limits the access to them.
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

	"github.com/pinnace-io/pinnace/internal/printable"
)

// KeepAnnotation asks the server to give a leftover to the current namespace of its name. Its value must be "true".
const KeepAnnotation = "pinnace.dev/keep-in-namespace"

// clockTolerance allows for a difference between the two servers' clocks, which earlier releases did not correct. It hides no
// leftover, because kube-controller-manager waits five seconds before it deletes a namespace.
const clockTolerance = 4 * time.Second

// Earliest returns the earliest creation time of the objects that belong to a namespace.
func Earliest(namespace *corev1.Namespace) time.Time {
	return namespace.CreationTimestamp.Add(-clockTolerance)
}

// Is reports whether an object is a leftover: its namespace does not exist (nil), or was created after the object.
func Is(object metav1.Object, namespace *corev1.Namespace) bool {
	if namespace == nil {
		return true
	}
	// The objects of a custom server's own store may have no times.
	created := object.GetCreationTimestamp().Time
	return !created.IsZero() && created.Before(Earliest(namespace))
}

// KeepCommand returns the shell command that keeps an object, which is given as RESOURCE/NAME.
func KeepCommand(namespace, object string) string {
	// The names of a custom server's kinds can have any character.
	return fmt.Sprintf("kubectl annotate -n %s %s %s=true", namespace, printable.ShellWord(object), KeepAnnotation)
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
