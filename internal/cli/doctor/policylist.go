// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"context"
	"fmt"
	"slices"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/internal/kube/authoradmission"
)

// The kinds of admission policies, which are also the names of their admission plugins.
const (
	validatingPolicy = "ValidatingAdmissionPolicy"
	mutatingPolicy   = "MutatingAdmissionPolicy"
)

// admissionPolicy holds the fields that validating and mutating policies share.
type admissionPolicy struct {
	metav1.ObjectMeta `json:"metadata"`
	Spec              struct {
		ParamKind        *admissionregistrationv1.ParamKind
		MatchConstraints admissionregistrationv1.MatchResources
		FailurePolicy    admissionregistrationv1.FailurePolicyType
		MatchConditions  []admissionregistrationv1.MatchCondition
		Variables        []admissionregistrationv1.Variable
		Validations      []admissionregistrationv1.Validation
		Mutations        []admissionregistrationv1.Mutation
	}

	kind     string
	bindings []policyBinding
	// optional is true if Pinnace leaves the policy to the cluster while it may not read the parameters.
	optional bool
}

func (p admissionPolicy) String() string { return fmt.Sprintf("%s %q", p.kind, p.Name) }

func (p admissionPolicy) mayDependOnUser() bool {
	return authoradmission.MayDependOnUser(p.Spec.MatchConditions, p.Spec.Variables, p.Spec.Validations, p.Spec.Mutations)
}

// policyBinding holds the fields that the bindings of validating and mutating policies share.
type policyBinding struct {
	metav1.ObjectMeta `json:"metadata"`
	Spec              struct {
		PolicyName        string
		ParamRef          *admissionregistrationv1.ParamRef
		MatchResources    admissionregistrationv1.MatchResources
		ValidationActions []admissionregistrationv1.ValidationAction
	}
}

// enforces is false for a binding that only warns or audits.
func (b policyBinding) enforces(p admissionPolicy) bool {
	return p.kind == mutatingPolicy || slices.Contains(b.Spec.ValidationActions, admissionregistrationv1.Deny)
}

// parameterizedPolicies returns the policies that have a paramKind and a binding, and that the server applies.
func (insp *inspection) parameterizedPolicies(ctx context.Context) ([]admissionPolicy, error) {
	const base = "/apis/admissionregistration.k8s.io/v1/"
	disabled := insp.newestPod(ctx).listFlag("--disable-admission-plugins")
	var out []admissionPolicy
	for _, source := range []struct{ kind, policies, bindings string }{
		{validatingPolicy, "validatingadmissionpolicies", "validatingadmissionpolicybindings"},
		{mutatingPolicy, "mutatingadmissionpolicies", "mutatingadmissionpolicybindings"},
	} {
		if slices.Contains(disabled, source.kind) {
			continue
		}
		var policies struct{ Items []admissionPolicy }
		_, err := insp.read(ctx, base+source.policies, &policies)
		if apierrors.IsNotFound(err) {
			continue // hosts before Kubernetes 1.36 have no mutating policies
		}
		if err != nil {
			return out, err
		}
		var bindings struct{ Items []policyBinding }
		if _, err := insp.read(ctx, base+source.bindings, &bindings); err != nil {
			return out, err
		}
		for _, p := range policies.Items {
			p.kind = source.kind
			p.bindings = slices.DeleteFunc(slices.Clone(bindings.Items), func(b policyBinding) bool { return b.Spec.PolicyName != p.Name })
			if p.Spec.ParamKind != nil && len(p.bindings) > 0 {
				out = append(out, p)
			}
		}
	}
	return out, nil
}
