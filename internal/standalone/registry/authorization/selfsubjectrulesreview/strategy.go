// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package selfsubjectrulesreview

import (
	"context"

	authorizationv1 "k8s.io/api/authorization/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/apiserver/pkg/endpoints/request"

	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

// Strategy implements SelfSubjectRulesReview with the server's rule resolver.
type Strategy struct {
	strategy.ReviewBase[*authorizationv1.SelfSubjectRulesReview]
	rules authorizer.RuleResolver
}

// NewStrategy returns a strategy that looks up permissions with the given rule resolver.
func NewStrategy(rules authorizer.RuleResolver) Strategy { return Strategy{rules: rules} }

// Check rejects a review without an authenticated user or a namespace.
func (Strategy) Check(ctx context.Context, review *authorizationv1.SelfSubjectRulesReview) error {
	if _, ok := request.UserFrom(ctx); !ok {
		return apierrors.NewBadRequest("no user present on request")
	}
	if review.Spec.Namespace == "" {
		return apierrors.NewBadRequest("no namespace on request")
	}
	return nil
}

// Review returns the user's rules in the status. The response has no metadata or spec.
func (s Strategy) Review(ctx context.Context, review *authorizationv1.SelfSubjectRulesReview) (*authorizationv1.SelfSubjectRulesReview, error) {
	self, _ := request.UserFrom(ctx)
	resources, paths, incomplete, err := s.rules.RulesFor(ctx, self, review.Spec.Namespace)
	response := &authorizationv1.SelfSubjectRulesReview{Status: authorizationv1.SubjectRulesReviewStatus{
		ResourceRules:    make([]authorizationv1.ResourceRule, 0, len(resources)),
		NonResourceRules: make([]authorizationv1.NonResourceRule, 0, len(paths)),
		Incomplete:       incomplete,
	}}
	for _, rule := range resources {
		response.Status.ResourceRules = append(response.Status.ResourceRules, authorizationv1.ResourceRule{
			Verbs: rule.GetVerbs(), APIGroups: rule.GetAPIGroups(), Resources: rule.GetResources(), ResourceNames: rule.GetResourceNames(),
		})
	}
	for _, rule := range paths {
		response.Status.NonResourceRules = append(response.Status.NonResourceRules, authorizationv1.NonResourceRule{
			Verbs: rule.GetVerbs(), NonResourceURLs: rule.GetNonResourceURLs(),
		})
	}
	if err != nil {
		response.Status.EvaluationError = err.Error()
	}
	return response, nil
}
