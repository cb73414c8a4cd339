// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/apiserver/replacement"
	"github.com/pinnace-io/pinnace/internal/kube/hostquota"
	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// buildAdmissionChain lists all admission steps in the order in which they run. The chain runs twice: once for the steps that
// mutate, and then for those that validate. Flags select only the named plugins, whose order is in pkg/admission.
// CRDs and custom resources have a server of their own, and internal/apiserver/customresources puts its checks around this chain.
// For a generated kind with a CRD schema, internal/apiserver/endpoints/documents wraps it too, but admits whatever it admits.
func (c *Config) buildAdmissionChain(policyParameters, namedPlugins, quota admission.Interface) admission.Interface {
	var steps []admission.Interface
	if c.enrollment != nil {
		steps = append(steps, c.enrollment.Admission())
	}
	steps = append(steps, c.projection.Check, policyParameters, namedPlugins)
	if c.certificates != nil {
		steps = append(steps, c.certificates.GrantAdmission())
	}
	if c.pki != nil {
		steps = append(steps, replacement.Guard{Latest: c.pki.Replacement})
	}
	// Quota comes last, because its charge stays even if the request is refused.
	steps = append(steps, c.projection.Verdict, quota)
	steps = slices.DeleteFunc(steps, func(step admission.Interface) bool { return step == nil })

	// This wrapper admits whatever the steps admit.
	return c.handlers.trackAdmission(admission.NewChainHandler(steps...))
}

// isPKIRequest keeps a missing permission for a policy's parameters from blocking a revocation.
func (c *Config) isPKIRequest(a admission.Attributes, _ metav1.Object) bool {
	served, err := c.servedAs(schema.GroupVersion(pkiv1alpha1.GroupVersion))
	return err == nil && a.GetResource().Group == served.Group
}

// newQuotaInitializer exempts the server's own writes, so that they do not depend on the host's quotas.
func (c *Config) newQuotaInitializer(host *rest.Config) (*hostquota.Initializer, error) {
	client, err := kubernetes.NewForConfig(host)
	if err != nil {
		return nil, err
	}
	return hostquota.NewInitializer(hostquota.Config{Host: client, IsExempt: requestctx.IsServerUser, Stop: c.Generic.DrainedNotify()}), nil
}
