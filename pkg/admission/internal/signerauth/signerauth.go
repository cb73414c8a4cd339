// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package signerauth implements the permission check that the approval, signing and attestation plugins share.
package signerauth

import (
	"context"
	"errors"
	"fmt"

	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/authorization/authorizer"

	"github.com/pinnace-io/pinnace/internal/authz"
)

// Base is embedded by admission plugins to receive and store the server's authorizer.
type Base struct {
	authorizer authorizer.UnconditionalAuthorizer
}

// SetUnconditionalAuthorizer implements initializer.WantsUnconditionalAuthorizer.
func (b *Base) SetUnconditionalAuthorizer(a authorizer.UnconditionalAuthorizer) { b.authorizer = a }

// ValidateInitialization implements admission.InitializationValidator.
func (b *Base) ValidateInitialization() error {
	if b.authorizer == nil {
		return errors.New("the plugin requires an authorizer")
	}
	return nil
}

// Require returns a Forbidden error unless the requesting user may perform verb on the named signer. The permission is checked in
// the request's API group, because the server can serve certificates.k8s.io under another name.
func Require(ctx context.Context, b Base, a admission.Attributes, verb, signerName string) error {
	if authz.MayUseSigner(ctx, b.authorizer, a.GetUserInfo(), verb, authz.Signer{Group: a.GetResource().Group, Name: signerName}) {
		return nil
	}
	target := "requests with"
	if verb == authz.VerbAttest {
		target = "for"
	}
	return admission.NewForbidden(a, fmt.Errorf("user not permitted to %s %s signerName %q", verb, target, signerName))
}
