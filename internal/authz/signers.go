// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package authz

import (
	"context"

	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/pkg/apis/certificates"
)

// Verbs on signers (https://kubernetes.io/docs/reference/access-authn-authz/certificate-signing-requests/#authorization).
const (
	VerbApprove = "approve"
	VerbAttest  = "attest"
	VerbSign    = "sign"
)

// Signer identifies a signer in an authorization check.
type Signer struct {
	// Group is the API group in which CSRs are served. A permission in certificates.k8s.io does not apply to a renamed group.
	Group string
	// Name is the value of spec.signerName.
	Name string
}

// MayUseSigner reports whether a user may approve, attest or sign for a signer. The user needs the verb on the resource "signers",
// with the signer's name or "DOMAIN/*" as the resource name (KEP-1513). An authorizer error counts as a denial.
func MayUseSigner(ctx context.Context, a authorizer.UnconditionalAuthorizer, user user.Info, verb string, signer Signer) bool {
	for _, name := range certificates.CoveringSignerNames(signer.Name) {
		decision, reason, err := a.Authorize(ctx, authorizer.AttributesRecord{
			User: user, Verb: verb, Name: name,
			APIGroup: signer.Group, APIVersion: "*", Resource: "signers", ResourceRequest: true,
		})
		if err != nil {
			klog.FromContext(ctx).V(3).Info("Failed to authorize use of signer", "verb", verb, "signer", name, "reason", reason, "err", err)
			continue
		}
		if decision == authorizer.DecisionAllow {
			return true
		}
	}
	return false
}
