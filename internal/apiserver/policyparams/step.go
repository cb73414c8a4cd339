// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package policyparams

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/admission"

	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
)

// MaySkip reports whether a request may pass without a policy whose failurePolicy is Ignore, and whose parameters the server may not read.
type MaySkip func(request admission.Attributes, policy metav1.Object) bool

// Step returns a step that must precede the plugins, or nil if none reads parameters. It does two things:
//
//   - It starts the watches of all bindings that match a request. The plugins read the parameters of one binding after another,
//     and would otherwise wait for each list in turn.
//   - It refuses a request if a permission for those parameters is missing. That is no transient failure, so the failurePolicy
//     Ignore would turn the policy off for good.
func (i *Initializer) Step(maySkip MaySkip) admission.Interface {
	if len(i.plugins) == 0 {
		return nil
	}
	return step{Initializer: i, maySkip: maySkip}
}

type step struct {
	*Initializer
	maySkip MaySkip
}

// Handles implements admission.Interface.
func (s step) Handles(admission.Operation) bool {
	return slices.ContainsFunc(s.plugins, func(plugin factory) bool { return plugin.used.Load() })
}

// Admit implements admission.MutationInterface.
func (s step) Admit(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces) error {
	matched := s.match(a, o)
	if len(matched) > 1 {
		go s.start(matched, a.GetNamespace())
	}
	return s.requirePermissions(ctx, a, matched, true)
}

// Validate implements admission.ValidationInterface. It matches again, because mutation can change which bindings select the object.
func (s step) Validate(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces) error {
	return s.requirePermissions(ctx, a, s.match(a, o), false)
}

func (s step) start(matched []boundPolicy, namespace string) {
	for _, b := range matched {
		if r, found := s.resolve(b, namespace); found {
			s.watches.use(r)
		}
	}
}

// requirePermissions checks the mutating or the validating policies. The plugins report every other error themselves.
func (s step) requirePermissions(ctx context.Context, a admission.Attributes, matched []boundPolicy, mutating bool) error {
	for _, b := range matched {
		if b.mutating != mutating || !b.failsOpen() || s.maySkip(a, b.object) || requestctx.HasServerUser(ctx) || s.isInEndingNamespace(a) {
			continue
		}
		r, found := s.resolve(b, a.GetNamespace())
		if !found {
			continue
		}
		if err := s.watches.use(r).awaitList(); apierrors.IsForbidden(err) {
			return apierrors.NewForbidden(a.GetResource().GroupResource(), a.GetName(),
				fmt.Errorf("policy %q with binding %q cannot be applied: %w", b.policy.GetName(), b.binding.GetName(), r.explain(err)))
		}
	}
	return nil
}

// isInEndingNamespace keeps a refusal from blocking the deletion of a namespace.
func (s step) isInEndingNamespace(a admission.Attributes) bool {
	namespace, err := s.informers.Core().V1().Namespaces().Lister().Get(a.GetNamespace())
	return err == nil && namespace.Status.Phase == corev1.NamespaceTerminating
}
