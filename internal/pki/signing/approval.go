// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signing

import (
	"fmt"
	"slices"
	"strings"

	certificatesv1 "k8s.io/api/certificates/v1"

	"github.com/pinnace-io/pinnace/internal/pki/signers"
	"github.com/pinnace-io/pinnace/internal/printable"
)

// Verdict is the outcome of a signer's approval rules for one CSR.
type Verdict struct {
	// Rule is the first rule that approves the CSR, or nil.
	Rule *Approval
	// Unauthorized has an error for each rule that would approve if the requester had a permission.
	Unauthorized []error
	// Failed has an error for each rule that could not be evaluated.
	Failed []error
	// Unmatched has the message of each rule that has one and does not match. It is empty if a rule approves.
	Unmatched []error
}

// Explanation returns the reasons in Failed, Unauthorized and Unmatched, each preceded by "; ". They can quote the CSR, so each
// is escaped and shortened.
func (v Verdict) Explanation() string {
	var text strings.Builder
	for _, err := range slices.Concat(v.Failed, v.Unauthorized, v.Unmatched) {
		text.WriteString("; " + shorten(printable.Text(strings.TrimSpace(err.Error())), maxMessageBytes))
	}
	return text.String()
}

// Approve evaluates the approval rules in order. mayCreate reports whether the CSR's requester may create a
// subresource of CSRs. If it fails and no later rule approves, the verdict is unknown, and Approve returns that error.
func (s *Signer) Approve(
	csr *certificatesv1.CertificateSigningRequest, mayCreate func(signers.Subresource) (bool, error),
) (verdict Verdict, undecided error) {
	if s.paused != nil {
		return verdict, s.paused
	}
	var unmatched []Approval
	for _, rule := range s.approvals {
		matches, err := rule.Matches(csr)
		if err != nil {
			verdict.Failed = append(verdict.Failed, err)
			continue
		}
		if !matches {
			unmatched = append(unmatched, rule)
			continue
		}
		if rule.Subresource != "" {
			if matches, err = mayCreate(rule.Subresource); !matches && err != nil {
				undecided = fmt.Errorf("checking authorization for %s: %w", rule.Subresource, err)
			} else if !matches {
				verdict.Unauthorized = append(verdict.Unauthorized, fmt.Errorf(
					"for rule %q, %s may not create certificatesigningrequests/%s", rule.Name, csr.Spec.Username, rule.Subresource))
			}
		}
		if matches {
			verdict.Rule = &rule
			return verdict, nil
		}
	}
	for _, rule := range unmatched {
		if message := rule.explain(csr); message != "" {
			verdict.Unmatched = append(verdict.Unmatched, fmt.Errorf("rule %q: %s", rule.Name, message))
		}
	}
	return verdict, undecided
}
