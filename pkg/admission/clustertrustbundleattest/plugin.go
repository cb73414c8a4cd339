// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package clustertrustbundleattest

import (
	"context"
	"fmt"
	"io"

	certificatesv1 "k8s.io/api/certificates/v1"
	apiequality "k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apiserver/pkg/admission"

	"github.com/pinnace-io/pinnace/internal/authz"
	"github.com/pinnace-io/pinnace/pkg/admission/internal/signerauth"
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
	signerauth.Base
}

var _ admission.ValidationInterface = &Plugin{}

// New returns the plugin.
func New() *Plugin { return &Plugin{Handler: admission.NewHandler(admission.Create, admission.Update)} }

// Validate implements admission.ValidationInterface. It uses the new object's signer name, which is safe because that field is
// immutable.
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
	return signerauth.Require(ctx, p.Base, a, authz.VerbAttest, bundle.Spec.SignerName)
}

// sameContent reports whether two bundles are equal, ignoring the fields that are written by the garbage collector and by storage
// migration. Those controllers do not have the attest permission.
func sameContent(bundle certificatesv1.ClusterTrustBundle, old *certificatesv1.ClusterTrustBundle) bool {
	bundle.OwnerReferences, bundle.Finalizers, bundle.ManagedFields = old.OwnerReferences, old.Finalizers, old.ManagedFields
	bundle.SetSelfLink(old.GetSelfLink())
	return apiequality.Semantic.DeepEqual(&bundle, old)
}
