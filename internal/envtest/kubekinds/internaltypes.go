// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kubekinds

import (
	"context"

	certificatesv1 "k8s.io/api/certificates/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/kubernetes/pkg/api/legacyscheme"
	"k8s.io/kubernetes/plugin/pkg/admission/eventratelimit"
)

// internalAttributes shows Pinnace's own kinds to an upstream plugin that reads them, in the internal types that it expects.
// The objects are copies, so the plugin must not mutate.
type internalAttributes struct{ admission.Attributes }

func (a internalAttributes) GetObject() runtime.Object { return toInternal(a.Attributes.GetObject()) }

func toInternal(object runtime.Object) runtime.Object {
	switch object.(type) {
	case *certificatesv1.CertificateSigningRequest, *coordinationv1.Lease, *corev1.Event:
		if internal, err := legacyscheme.Scheme.ConvertToVersion(object, runtime.InternalGroupVersioner); err == nil {
			return internal
		}
	}
	return object
}

type internalMutator struct{ admission.MutationInterface }

func (m internalMutator) Admit(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces) error {
	return m.MutationInterface.Admit(ctx, internalAttributes{a}, o)
}

type internalValidator struct{ admission.ValidationInterface }

func (v internalValidator) Validate(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces) error {
	return v.ValidationInterface.Validate(ctx, internalAttributes{a}, o)
}

// limitOwnEvents is an admission decorator that lets EventRateLimit tell the sources of Events apart.
func limitOwnEvents(plugin admission.Interface, name string) admission.Interface {
	if validator, ok := plugin.(admission.ValidationInterface); ok && name == eventratelimit.PluginName {
		return internalValidator{validator}
	}
	return plugin
}
