// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signing

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/google/cel-go/cel"
	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/pinnace-io/pinnace/internal/pki/signers"
)

type rule struct {
	signers.Rule

	program, message *compiledExpression // message may be nil
}

func (c compiler) compileRules(configured []signers.Rule, path *field.Path) (rules []rule, errs field.ErrorList) {
	for i, r := range configured {
		program, programErrs := c.compile(r.Expression, cel.BoolType, path.Index(i).Child("expression"))
		message, messageErrs := c.compile(r.MessageExpression, cel.StringType, path.Index(i).Child("messageExpression"))
		rules, errs = append(rules, rule{Rule: r, program: program, message: message}), slices.Concat(errs, programErrs, messageErrs)
	}
	return rules, errs
}

// checkRules returns a *Refusal for the first rule that is false or cannot be evaluated.
func (s *Signer) checkRules(csr *parsedCSR) error {
	if len(s.rules) == 0 {
		return nil
	}
	return evaluateRules(s.rules, s.activation(csr))
}

func evaluateRules(rules []rule, input activation) error {
	for _, r := range rules {
		switch satisfied, err := input.satisfies(r.program); {
		case err != nil:
			return refuse("rule %q could not be evaluated: %v", r.Name, err)
		case !satisfied:
			return refuse("rule %q: %s", r.Name, cmp.Or(r.explain(input), r.Expression))
		}
	}
	return nil
}

// explain returns the configured message for a rule that is false, or "".
func (r rule) explain(input activation) string {
	if r.message != nil {
		if text, err := evaluate[string](r.message, input.variables); err == nil && text != "" {
			return text
		}
	}
	return r.Message
}

// Approval is an auto-approval rule.
type Approval struct {
	// Name appears in the Approved condition.
	Name string
	// Subresource, if set, requires an authorization check by the caller. The CSR's requestor (spec.username, groups, uid and
	// extra) must be allowed to create certificatesigningrequests/<subresource> in certificates.k8s.io.
	Subresource signers.Subresource

	signer *Signer
	// condition has no program if there is no expression.
	condition rule
}

// Matches reports whether the rule applies to a CSR. It does not perform the authorization check for Subresource. An error means
// that this rule could not be evaluated; other rules may still match.
func (a Approval) Matches(csr *certificatesv1.CertificateSigningRequest) (bool, error) {
	request, err := parseRequest(csr)
	if err != nil {
		return false, err
	}
	if a.Subresource != "" && !isNodeClient(a.Subresource, csr, request) {
		return false, nil
	}
	if a.condition.program == nil {
		return a.Subresource != "", nil
	}
	parsed, err := a.signer.read(csr, request)
	if err != nil {
		return false, err
	}
	matches, err := a.signer.activation(parsed).satisfies(a.condition.program)
	if err != nil {
		return false, fmt.Errorf("rule %q could not be evaluated: %w", a.Name, err)
	}
	return matches, nil
}

// explain returns the configured message for a CSR that the rule does not match, or "".
func (a Approval) explain(csr *certificatesv1.CertificateSigningRequest) string {
	if a.condition.message == nil {
		return a.condition.Message
	}
	request, err := parseRequest(csr)
	if err != nil {
		return a.condition.Message
	}
	parsed, err := a.signer.read(csr, request)
	if err != nil {
		return a.condition.Message
	}
	return a.condition.explain(a.signer.activation(parsed))
}
