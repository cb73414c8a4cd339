// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package issuance

import (
	"context"
	"fmt"
	"slices"
	"strings"

	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apiserver/pkg/audit"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"

	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	"github.com/pinnace-io/pinnace/pkg/authz"
)

// MayApprove returns an error unless a user could approve CSRs for a signer. That takes two permissions, and a user who has only
// one of them must not get a certificate in another way. csrGroup is the name under which certificates.k8s.io is served.
func MayApprove(ctx context.Context, a authorizer.UnconditionalAuthorizer, by user.Info, csrGroup, signerName string) error {
	if !authz.MayUseSigner(ctx, a, by, authz.VerbApprove, authz.Signer{Group: csrGroup, Name: signerName}) {
		return fmt.Errorf("user %q may not approve for signer %q", by.GetName(), signerName)
	}
	if !slices.ContainsFunc([]string{"update", "patch"}, func(verb string) bool { return mayUse(ctx, a, by, verb, csrGroup, "v1", "approval") }) {
		return fmt.Errorf("user %q may approve for signer %q, but may not update %s/approval in API group %q", by.GetName(), signerName, csrResource, csrGroup)
	}
	return nil
}

// mayUse checks a permission for a subresource of all CSRs.
func mayUse(ctx context.Context, a authorizer.UnconditionalAuthorizer, by user.Info, verb, group, version, subresource string) bool {
	decision, _, _ := a.Authorize(ctx, csrAction(by, verb, group, version, subresource))
	return decision == authorizer.DecisionAllow
}

func csrAction(by user.Info, verb, group, version, subresource string) authorizer.Attributes {
	return authorizer.AttributesRecord{
		User: by, Verb: verb, APIGroup: group, APIVersion: version, Resource: csrResource, Subresource: subresource, ResourceRequest: true,
	}
}

// checkNotDenied applies an authorization webhook that denies the user CSRs. RBAC never denies, so a role for CertificateIssuances
// alone is enough.
func (a *attempt) checkNotDenied(ctx context.Context) error {
	switch decision, reason, err := a.Authorizer.Authorize(ctx, csrAction(a.requester, "create", a.CSRGroup, "v1", "")); {
	case decision == authorizer.DecisionDeny:
		return a.forbidden(fmt.Errorf("user %q is denied the creation of CSRs: %s", a.requester.GetName(), reason))
	case decision != authorizer.DecisionAllow && err != nil:
		return fmt.Errorf("checking whether the user is denied the creation of CSRs: %w", err)
	}
	return nil
}

// approve returns the CSR with an Approved condition if a grant, a rule or the requester's own permissions approve it.
func (a *attempt) approve(ctx context.Context, csr *certificatesv1.CertificateSigningRequest) (*certificatesv1.CertificateSigningRequest, error) {
	approver, reason, by := serverUser(), "AutoApproved", "grant"
	if a.grant != nil {
		if err := a.grant.Check(ctx, &csr.Spec, a.signer); err != nil {
			return nil, err
		}
	} else if mismatch := a.matchRule(ctx, csr); mismatch == "" {
		by = "rule " + a.rule
	} else if a.request.Spec.RequireApprovalRule {
		return nil, &refusal{pkiv1alpha1.CauseApprovalRequired, mismatch}
	} else if err := MayApprove(ctx, a.Authorizer, a.requester, a.CSRGroup, csr.Spec.SignerName); err != nil {
		return nil, &refusal{pkiv1alpha1.CauseApprovalRequired, fmt.Sprintf("%s; %v; create a CertificateSigningRequest, which can wait for approval", mismatch, err)}
	} else {
		approver, reason, by = a.requester, "CertificateIssuance", "requester"
	}
	audit.AddAuditAnnotation(ctx, approvalAnnotation, by)
	approved := csr.DeepCopy()
	approved.Status.Conditions = []certificatesv1.CertificateSigningRequestCondition{{
		Type: certificatesv1.CertificateApproved, Status: corev1.ConditionTrue, Reason: reason, Message: "Approved by " + by,
		LastUpdateTime: csr.CreationTimestamp, LastTransitionTime: csr.CreationTimestamp,
	}}
	return approved, a.admitUpdate(ctx, approver, "approval", approved, csr)
}

// matchRule sets a.rule to the first approval rule that matches, as the approving controller would. Otherwise it says why none does.
func (a *attempt) matchRule(ctx context.Context, csr *certificatesv1.CertificateSigningRequest) (mismatch string) {
	if !a.Signers.AutoApprove {
		return "automatic approval is disabled"
	}
	var why strings.Builder
	for _, rule := range a.signer.Approvals() {
		switch matches, err := rule.Matches(csr); {
		case err != nil:
			fmt.Fprintf(&why, "; %v", err)
		case !matches:
		case rule.Subresource != "" && !mayUse(ctx, a.Authorizer, a.requester, "create", a.CSRGroup, "*", string(rule.Subresource)):
			fmt.Fprintf(&why, "; for rule %q, %q may not create %s/%s", rule.Name, csr.Spec.Username, csrResource, rule.Subresource)
		default:
			a.rule = rule.Name
			return ""
		}
	}
	return "no approval rule of signer " + a.signer.Name() + " matches" + why.String()
}
