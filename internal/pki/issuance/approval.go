// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package issuance

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apiserver/pkg/audit"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"

	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	"github.com/pinnace-io/pinnace/pkg/apis/signers"
	"github.com/pinnace-io/pinnace/pkg/authz"
)

// MayApprove returns an error unless a user could approve CSRs for a signer. That takes two permissions, and a user who has only
// one of them must not get a certificate in another way. csrGroup is the name under which certificates.k8s.io is served.
func MayApprove(ctx context.Context, a authorizer.UnconditionalAuthorizer, by user.Info, csrGroup, signerName string) error {
	if !authz.MayUseSigner(ctx, a, by, authz.VerbApprove, authz.Signer{Group: csrGroup, Name: signerName}) {
		return fmt.Errorf("user %q may not approve for signer %q", by.GetName(), signerName)
	}
	if !slices.ContainsFunc([]string{"update", "patch"}, func(verb string) bool {
		decision, _, _ := a.Authorize(ctx, csrAction(by, verb, csrGroup, "v1", "approval"))
		return decision == authorizer.DecisionAllow
	}) {
		return fmt.Errorf("user %q may approve for signer %q, but may not update %s/approval in API group %q", by.GetName(), signerName, csrResource, csrGroup)
	}
	return nil
}

func csrAction(by user.Info, verb, group, version, subresource string) authorizer.Attributes {
	return authorizer.AttributesRecord{
		User: by, Verb: verb, APIGroup: group, APIVersion: version, Resource: csrResource, Subresource: subresource, ResourceRequest: true,
	}
}

// checkNotDenied applies an authorization webhook that denies the requester CSRs or, behind a grant,
// CertificateIssuances. RBAC never denies, so a role for CertificateIssuances or for tokens alone is enough.
func (a *attempt) checkNotDenied(ctx context.Context) error {
	actions := map[string]authorizer.Attributes{"CSRs": csrAction(a.requester, "create", a.CSRGroup, "v1", "")}
	if a.grant != nil {
		actions["CertificateIssuances"] = Creation(a.requester, a.Group, issuanceResource)
	}
	for what, action := range actions {
		switch decision, reason, err := a.Authorizer.Authorize(ctx, action); {
		case decision == authorizer.DecisionDeny:
			return a.forbidden(fmt.Errorf("user %q is denied the creation of %s: %s", a.requester.GetName(), what, reason))
		case decision != authorizer.DecisionAllow && err != nil:
			return fmt.Errorf("checking whether the user is denied the creation of %s: %w", what, err)
		}
	}
	return nil
}

// Creation describes the creation of an object in the pki.pinnace.dev API, which is served as group.
func Creation(by user.Info, group, resource string) authorizer.Attributes {
	return authorizer.AttributesRecord{
		User: by, Verb: "create", APIGroup: group, APIVersion: pkiv1alpha1.SchemeGroupVersion.Version, Resource: resource, ResourceRequest: true,
	}
}

// approve returns the CSR with an Approved condition if a renewal, a rule or the requester's permissions approve it.
func (a *attempt) approve(ctx context.Context, csr *certificatesv1.CertificateSigningRequest) (*certificatesv1.CertificateSigningRequest, error) {
	approver, reason, by := serverUser(), "AutoApproved", "grant"
	if a.grant == nil || !a.grant.Approved() {
		switch mismatch, undecided := a.matchRule(ctx, csr); {
		case a.rule != "":
			by = "rule " + a.rule
		case a.request.Spec.RequireApprovalRule && a.grant == nil:
			return nil, cmp.Or[error](undecided, &refusal{pkiv1alpha1.CauseApprovalRequired, mismatch})
		default:
			if err := MayApprove(ctx, a.Authorizer, a.requester, a.CSRGroup, csr.Spec.SignerName); err != nil {
				return nil, cmp.Or[error](undecided, &refusal{pkiv1alpha1.CauseApprovalRequired,
					fmt.Sprintf("%s; %v; create a CertificateSigningRequest, which can wait for approval", mismatch, err)})
			}
			approver, reason, by = a.requester, "CertificateIssuance", "requester"
		}
	}
	approved := csr.DeepCopy()
	approved.Status.Conditions = []certificatesv1.CertificateSigningRequestCondition{{
		Type: certificatesv1.CertificateApproved, Status: corev1.ConditionTrue, Reason: reason, Message: "Approved by " + by,
		LastUpdateTime: csr.CreationTimestamp, LastTransitionTime: csr.CreationTimestamp,
	}}
	if a.grant != nil {
		by = "grant"
	}
	audit.AddAuditAnnotation(ctx, approvalAnnotation, by)
	return approved, a.admitUpdate(ctx, approver, "approval", approved, csr)
}

// matchRule sets a.rule to the approval rule that approves the CSR. Otherwise it says why none does.
func (a *attempt) matchRule(ctx context.Context, csr *certificatesv1.CertificateSigningRequest) (mismatch string, undecided error) {
	if !a.Signers.AutoApprove {
		return "automatic approval is disabled", nil
	}
	verdict, err := a.signer.Approve(csr, func(subresource signers.Subresource) (bool, error) {
		decision, _, err := a.Authorizer.Authorize(ctx, csrAction(a.requester, "create", a.CSRGroup, "*", string(subresource)))
		if decision == authorizer.DecisionNoOpinion {
			return false, err
		}
		return decision == authorizer.DecisionAllow, nil
	})
	if verdict.Rule != nil {
		a.rule = verdict.Rule.Name
	}
	return "no approval rule of signer " + a.signer.Name() + " matches" + verdict.Explanation(), err
}
