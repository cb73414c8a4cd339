// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package kubegroups lists the API groups that are built into kube-apiserver, and renames groups for --api-group-suffix,
// also in typed clients.
package kubegroups

import (
	"slices"
	"strings"
)

// PKI is the native name of the private CA's group.
const PKI = "pki.pinnace.dev"

// Named returns the names of kube-apiserver's API groups in discovery order. The core group is not included.
func Named() []string {
	return []string{
		"apiregistration.k8s.io", "apps", "events.k8s.io", "authentication.k8s.io", "authorization.k8s.io", "autoscaling", "batch", "certificates.k8s.io",
		"networking.k8s.io", "policy", "rbac.authorization.k8s.io", "storage.k8s.io", "admissionregistration.k8s.io", "apiextensions.k8s.io",
		"scheduling.k8s.io", "coordination.k8s.io", "node.k8s.io", "discovery.k8s.io", "resource.k8s.io", "flowcontrol.apiserver.k8s.io",
		"internal.apiserver.k8s.io", "storagemigration.k8s.io", "lifecycle.k8s.io",
	}
}

// Contains reports whether kube-apiserver has a group with this name.
func Contains(group string) bool { return group == "" || slices.Contains(Named(), group) }

// Renameable reports whether --api-group-suffix applies to a group. It applies to Kubernetes groups and to Pinnace's PKI group,
// but not to out-of-tree groups.
func Renameable(group string) bool { return Contains(group) || group == PKI }

// WithSuffix returns the name under which a group is served with --api-group-suffix. For example, the suffix example.com turns
// certificates.k8s.io into certificates.example.com. The name is unchanged if suffix is empty or the group is not [Renameable].
func WithSuffix(group, suffix string) string {
	if suffix == "" || !Renameable(group) {
		return group
	}
	first, _, _ := strings.Cut(group, ".")
	return first + "." + suffix
}
