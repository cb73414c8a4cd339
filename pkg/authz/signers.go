// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package authz

import (
	"context"
	"strings"

	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/klog/v2"
)

// Verbs on signers (https://kubernetes.io/docs/reference/access-authn-authz/certificate-signing-requests/#authorization).
const (
	VerbApprove = "approve"
	VerbAttest  = "attest"
	VerbSign    = "sign"
)

// Signer is whom requests are for.
type Signer struct {
	// Group is that of the requests as clients know it: a permission for the cluster's own requests is none for those of a renamed group.
	Group string
	// Name is in spec.signerName.
	Name string
}

// MayUseSigner tells whether a user may approve or sign (verb) requests for a signer: the permission is on the resource
// "signers" of the group with the whole signer name, or its domain followed by "/*", as the name (KEP-1513). An
// authorizer that fails permits nothing.
func MayUseSigner(ctx context.Context, a authorizer.UnconditionalAuthorizer, user user.Info, verb string, signer Signer) bool {
	domain, _, _ := strings.Cut(signer.Name, "/")
	for _, name := range []string{signer.Name, domain + "/*"} {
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
