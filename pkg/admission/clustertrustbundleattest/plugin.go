// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package clustertrustbundleattest requires the "attest" permission on a signer to create or change its ClusterTrustBundles
// (KEP-3257). It matches kube-apiserver's ClusterTrustBundleAttest plugin.
package clustertrustbundleattest

import (
	"context"
	"errors"
	"fmt"
	"io"

	certificatesv1 "k8s.io/api/certificates/v1"
	apiequality "k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/initializer"
	"k8s.io/apiserver/pkg/authorization/authorizer"

	"github.com/pinnace-io/pinnace/pkg/authz"
)

// PluginName is the plugin's name in flags.
const PluginName = "ClusterTrustBundleAttest"

// Register adds the plugin to a registry.
func Register(plugins *admission.Plugins) {
	plugins.Register(PluginName, func(io.Reader) (admission.Interface, error) { return New(), nil })
}

// Plugin implements admission.ValidationInterface. It requires an authorizer.
type Plugin struct {
	*admission.Handler
	authorizer authorizer.UnconditionalAuthorizer
}

var (
	_ admission.ValidationInterface            = &Plugin{}
	_ initializer.WantsUnconditionalAuthorizer = &Plugin{}
)

// New returns the plugin.
func New() *Plugin { return &Plugin{Handler: admission.NewHandler(admission.Create, admission.Update)} }

// SetUnconditionalAuthorizer implements initializer.WantsUnconditionalAuthorizer.
func (p *Plugin) SetUnconditionalAuthorizer(a authorizer.UnconditionalAuthorizer) { p.authorizer = a }

// ValidateInitialization implements admission.InitializationValidator.
func (p *Plugin) ValidateInitialization() error {
	if p.authorizer == nil {
		return errors.New(PluginName + " requires an authorizer")
	}
	return nil
}

// Validate implements admission.ValidationInterface. It can rely on the new object's signer name, because validation
// rejects a change to it. The permission is checked in the request's API group, which may be renamed.
func (p *Plugin) Validate(ctx context.Context, a admission.Attributes, _ admission.ObjectInterfaces) error {
	if a.GetResource().Resource != "clustertrustbundles" {
		return nil
	}
	bundle, ok := a.GetObject().(*certificatesv1.ClusterTrustBundle)
	if !ok {
		return admission.NewForbidden(a, fmt.Errorf("expected type ClusterTrustBundle, got: %T", a.GetObject()))
	}
	if bundle.Spec.SignerName == "" {
		return nil
	}
	if old, ok := a.GetOldObject().(*certificatesv1.ClusterTrustBundle); ok && a.GetOperation() == admission.Update && sameContent(*bundle, old) {
		return nil
	}
	signer := authz.Signer{Group: a.GetResource().Group, Name: bundle.Spec.SignerName}
	if !authz.MayUseSigner(ctx, p.authorizer, a.GetUserInfo(), authz.VerbAttest, signer) {
		return admission.NewForbidden(a, fmt.Errorf("user not permitted to attest for signerName %q", signer.Name))
	}
	return nil
}

// sameContent compares two bundles, ignoring the fields that the garbage collector and storage migration write. Those
// controllers do not have the attest permission.
func sameContent(bundle certificatesv1.ClusterTrustBundle, old *certificatesv1.ClusterTrustBundle) bool {
	bundle.OwnerReferences, bundle.Finalizers, bundle.ManagedFields = old.OwnerReferences, old.Finalizers, old.ManagedFields
	bundle.SetSelfLink(old.GetSelfLink())
	return apiequality.Semantic.DeepEqual(&bundle, old)
}
