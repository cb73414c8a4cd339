// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certificateapproval

import (
	"context"
	"fmt"
	"io"

	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/apiserver/pkg/admission"

	"github.com/pinnace-io/pinnace/internal/authz"
	"github.com/pinnace-io/pinnace/pkg/admission/internal/signerauth"
)

// PluginName is the plugin's name in flags.
const PluginName = "CertificateApproval"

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
func New() *Plugin { return &Plugin{Handler: admission.NewHandler(admission.Update)} }

// Validate implements admission.ValidationInterface. It takes the signer name from the stored CSR, because the client
// controls the new object.
func (p *Plugin) Validate(ctx context.Context, a admission.Attributes, _ admission.ObjectInterfaces) error {
	if a.GetResource().Resource != "certificatesigningrequests" || a.GetSubresource() != "approval" {
		return nil
	}
	old, ok := a.GetOldObject().(*certificatesv1.CertificateSigningRequest)
	if !ok {
		return admission.NewForbidden(a, fmt.Errorf("expected type CertificateSigningRequest, got: %T", a.GetOldObject()))
	}
	return signerauth.Require(ctx, p.Base, a, authz.VerbApprove, old.Spec.SignerName)
}
