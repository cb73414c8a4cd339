// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package admissionregistration

import admissionregistrationv1 "k8s.io/api/admissionregistration/v1"

// MutatingWebhookConfiguration lists admission webhooks that may change or reject an object.
//
// +pinnace:resource=mutatingwebhookconfigurations
// +pinnace:scope=Cluster
// +pinnace:category=api-extensions
// +pinnace:decodedVersion=v1beta1
// +pinnace:columns
type MutatingWebhookConfiguration = admissionregistrationv1.MutatingWebhookConfiguration

// ValidatingWebhookConfiguration lists admission webhooks that may reject an object.
//
// +pinnace:resource=validatingwebhookconfigurations
// +pinnace:scope=Cluster
// +pinnace:category=api-extensions
// +pinnace:decodedVersion=v1beta1
// +pinnace:columns
type ValidatingWebhookConfiguration = admissionregistrationv1.ValidatingWebhookConfiguration
