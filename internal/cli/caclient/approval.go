// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package caclient

import (
	"cmp"
	"context"
	"fmt"

	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/util/retry"
)

// Decision approves or denies a CSR.
type Decision struct {
	// Type is CertificateApproved or CertificateDenied.
	Type            certificatesv1.RequestConditionType
	Reason, Message string
	// DryRun only checks that the server would accept the decision.
	DryRun bool
}

// FindCSR looks up a CSR by name in all API groups. It fails if several groups have a CSR with that name. Requesters choose CSR
// names, so picking one of the matches could select another user's CSR.
func (c *Client) FindCSR(ctx context.Context, name string) (*Group, *certificatesv1.CertificateSigningRequest, error) {
	var found *certificatesv1.CertificateSigningRequest
	var groups []*Group
	var forbidden error
	for _, group := range c.groups {
		switch csr, err := group.CSRs().Get(ctx, name, metav1.GetOptions{}); {
		case err == nil:
			found, groups = csr, append(groups, group)
		case apierrors.IsForbidden(err):
			forbidden = err
		case !apierrors.IsNotFound(err):
			return nil, nil, fmt.Errorf("reading CSR %q in %s: %w", name, group.Name, err)
		}
	}
	if found == nil {
		return nil, nil, cmp.Or(forbidden, fmt.Errorf("CSR %q not found in %s", name, groupNames(c.groups, " or ")))
	}
	group, err := onlyGroup(groups, fmt.Sprintf("several groups have a CSR %q", name))
	return group, found, err
}

// Decide records a decision and returns the updated CSR. Repeating a decision changes nothing. It fails if the CSR has been replaced.
func (g *Group) Decide(ctx context.Context, csr *certificatesv1.CertificateSigningRequest, decision Decision) (*certificatesv1.CertificateSigningRequest, error) {
	name, uid := csr.Name, csr.UID
	var options metav1.UpdateOptions
	if decision.DryRun {
		options.DryRun = []string{metav1.DryRunAll}
	}
	stale := false
	err := retry.RetryOnConflict(retry.DefaultRetry, func() (err error) {
		if stale {
			if csr, err = g.CSRs().Get(ctx, name, metav1.GetOptions{}); err != nil {
				return err
			}
			if csr.UID != uid {
				return fmt.Errorf("CSR %q was replaced by another one", name)
			}
		}
		stale = true
		for _, condition := range csr.Status.Conditions {
			switch condition.Type {
			case decision.Type:
				return nil
			case certificatesv1.CertificateApproved:
				return fmt.Errorf("CSR %q is already approved, which is final; revoke its certificate instead", name)
			case certificatesv1.CertificateDenied:
				return fmt.Errorf("CSR %q is already denied, which is final; request the certificate again", name)
			}
		}
		decided := csr.DeepCopy()
		decided.Status.Conditions = append(decided.Status.Conditions, certificatesv1.CertificateSigningRequestCondition{
			Type: decision.Type, Status: corev1.ConditionTrue, Reason: cmp.Or(decision.Reason, "Manually"+string(decision.Type)), Message: decision.Message,
		})
		csr, err = g.CSRs().UpdateApproval(ctx, name, decided, options)
		return err
	})
	return csr, err
}

// ApproveArguments returns the command-line arguments that a user needs to approve the named CSR in this API group.
func (g *Group) ApproveArguments(name string) string {
	if g.hasOtherGroups {
		name += " --api-group=" + g.Name
	}
	return "certificate approve " + name
}
