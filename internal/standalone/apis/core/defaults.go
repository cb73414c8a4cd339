// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package core

import corev1 "k8s.io/api/core/v1"

// SetDefaults_Namespace labels a namespace with its name, so that label selectors can match it (KEP-2161). If the name comes from
// generateName, the strategy's Canonicalize method sets the label later.
func SetDefaults_Namespace(ns *corev1.Namespace) {
	if ns.Name != "" {
		LabelWithName(ns)
	}
}

// SetDefaults_NamespaceStatus defaults the phase to Active.
func SetDefaults_NamespaceStatus(status *corev1.NamespaceStatus) {
	if status.Phase == "" {
		status.Phase = corev1.NamespaceActive
	}
}

// SetDefaults_ConfigMap defaults nil data to an empty map. Otherwise, a change from nil to empty would count as a modification of
// an immutable ConfigMap.
func SetDefaults_ConfigMap(configMap *corev1.ConfigMap) {
	if configMap.Data == nil {
		configMap.Data = map[string]string{}
	}
}

// SetDefaults_Secret defaults the type to Opaque.
func SetDefaults_Secret(secret *corev1.Secret) {
	if secret.Type == "" {
		secret.Type = corev1.SecretTypeOpaque
	}
}

// LabelWithName sets the kubernetes.io/metadata.name label, overwriting any existing value.
func LabelWithName(ns *corev1.Namespace) {
	if ns.Labels == nil {
		ns.Labels = map[string]string{}
	}
	ns.Labels[corev1.LabelMetadataName] = ns.Name
}
