// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package issuance

import (
	"cmp"
	"context"
	"fmt"

	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apiserver/pkg/audit"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"

	"github.com/pinnace-io/pinnace/internal/authz"
	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
	"github.com/pinnace-io/pinnace/internal/pki/signers"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// MayApprove says why a user could not approve CSRs for a signer, or returns "". That takes two permissions, and a user who has
// only one of them must not get a certificate in another way. csrGroup is the name under which certificates.k8s.io is served.
func MayApprove(ctx context.Context, a authorizer.UnconditionalAuthorizer, by user.Info, csrGroup, signerName string) (lacks string, undecided error) {
	var failure error
	noting := authorizer.AuthorizerFunc(func(ctx context.Context, action authorizer.Attributes) (authorizer.Decision, string, error) {
		decision, reason, err := a.Authorize(ctx, action)
		if decision == authorizer.DecisionNoOpinion && err != nil {
			failure = fmt.Errorf("checking whether user %q may approve: %w", by.GetName(), err)
		}
		return decision, reason, err
	})
	if !authz.MayUseSigner(ctx, noting, by, authz.VerbApprove, authz.Signer{Group: csrGroup, Name: signerName}) {
		return fmt.Sprintf("user %q may not approve for signer %q", by.GetName(), signerName), failure
	}
	for _, verb := range []string{"update", "patch"} {
		if decision, _, _ := noting(ctx, csrAction(by, verb, csrGroup, "v1", "approval")); decision == authorizer.DecisionAllow {
			return "", nil
		}
	}
	return fmt.Sprintf("user %q may approve for signer %q, but may not update %s/approval in API group %q",
		by.GetName(), signerName, csrResource, csrGroup), failure
}

func csrAction(by user.Info, verb, group, version, subresource string) authorizer.Attributes {
	return authorizer.AttributesRecord{
		User: by, Verb: verb, APIGroup: group, APIVersion: version, Resource: csrResource, Subresource: subresource, ResourceRequest: true,
	}
}

// Denial says why an authorization webhook denies a user the creation of CSRs or CertificateIssuances, or returns "". RBAC
// never denies, so a role for CertificateIssuances or for tokens alone is enough. pkiGroup is empty if the user's request for
// a CertificateIssuance has been authorized.
func Denial(ctx context.Context, a authorizer.UnconditionalAuthorizer, by user.Info, csrGroup, pkiGroup string) (string, error) {
	for _, check := range []struct {
		what   string
		action authorizer.Attributes
	}{{"CSRs", csrAction(by, "create", csrGroup, "v1", "")}, {"CertificateIssuances", Creation(by, pkiGroup, issuanceResource)}} {
		switch decision, reason, err := a.Authorize(ctx, check.action); {
		case decision == authorizer.DecisionDeny:
			return fmt.Sprintf("user %q is denied the creation of %s: %s", by.GetName(), check.what, reason), nil
		case decision != authorizer.DecisionAllow && err != nil:
			return "", fmt.Errorf("checking whether the user is denied the creation of %s: %w", check.what, err)
		case pkiGroup == "":
			return "", nil
		}
	}
	return "", nil
}

// Creation describes the creation of an object in the pki.pinnace.dev API, which is served as group.
func Creation(by user.Info, group, resource string) authorizer.Attributes {
	return authorizer.AttributesRecord{
		User: by, Verb: "create", APIGroup: group, APIVersion: pkiv1alpha1.GroupVersion.Version, Resource: resource, ResourceRequest: true,
	}
}

// approve returns the CSR with an Approved condition if a renewal, a rule or the requester's permissions approve it.
func (a *attempt) approve(ctx context.Context, csr *certificatesv1.CertificateSigningRequest) (*certificatesv1.CertificateSigningRequest, error) {
	approver, reason, by := requestctx.ServerUser(), "AutoApproved", "grant"
	if a.grant == nil || !a.grant.Approved() {
		switch mismatch, undecided := a.matchRule(ctx, csr); {
		case a.rule != "":
			by = "rule " + a.rule
		case a.request.Spec.RequireApprovalRule && a.grant == nil:
			return nil, cmp.Or[error](undecided, &refusal{pkiv1alpha1.CauseApprovalRequired, mismatch})
		default:
			if lacks, err := MayApprove(ctx, a.Authorizer, a.requester, a.CSRGroup, csr.Spec.SignerName); lacks != "" {
				return nil, cmp.Or[error](undecided, err, &refusal{pkiv1alpha1.CauseApprovalRequired,
					fmt.Sprintf("%s; %s; create a CertificateSigningRequest, which can wait for approval", mismatch, lacks)})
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

// Permissions finds what the creators of tokens or ACME credentials lack. It caches its results, so use it for one request.
type Permissions struct {
	Authorizer authorizer.UnconditionalAuthorizer
	// Resource is that of the tokens or credentials.
	Group, CSRGroup, Resource string

	cache map[string]string
}

// Lacked says why a user may not create a grant for a signer, or returns "".
func (p *Permissions) Lacked(ctx context.Context, creator user.Info, signerName string) (string, error) {
	key := fmt.Sprintf("%q %q %q %q %q", signerName, creator.GetName(), creator.GetUID(), creator.GetGroups(), creator.GetExtra())
	if lacks, found := p.cache[key]; found {
		return lacks, nil
	}
	lacks, err := p.check(ctx, creator, signerName)
	if err != nil {
		return "", err
	}
	if p.cache == nil {
		p.cache = map[string]string{}
	}
	p.cache[key] = lacks
	return lacks, nil
}

// Lost is like Lacked, for the creator of an existing grant.
func (p *Permissions) Lost(ctx context.Context, creator pkiv1alpha1.Requester, signerName string) (string, error) {
	lacks, err := p.Lacked(ctx, UserOf(creator), signerName)
	if lacks == "" {
		return "", err
	}
	return "its creator has lost a permission: " + lacks, nil
}

func (p *Permissions) check(ctx context.Context, creator user.Info, signerName string) (string, error) {
	decision, _, err := p.Authorizer.Authorize(ctx, Creation(creator, p.Group, p.Resource))
	if decision == authorizer.DecisionNoOpinion && err != nil {
		return "", fmt.Errorf("checking whether user %q may create %s: %w", creator.GetName(), p.Resource, err)
	} else if decision != authorizer.DecisionAllow {
		return fmt.Sprintf("user %q may not create %s", creator.GetName(), p.Resource), nil
	}
	if lacks, err := MayApprove(ctx, p.Authorizer, creator, p.CSRGroup, signerName); lacks != "" {
		return lacks, err
	}
	return Denial(ctx, p.Authorizer, creator, p.CSRGroup, p.Group)
}
