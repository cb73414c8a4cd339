// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package subjectaccessreview

import (
	"context"

	authorizationv1 "k8s.io/api/authorization/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/authorization/authorizer"

	"github.com/pinnace-io/pinnace/internal/standalone/apis/authorization"
	"github.com/pinnace-io/pinnace/internal/standalone/registry/authorization/attributes"
	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

// Strategy implements SubjectAccessReview with the server's authorizer.
type Strategy struct {
	strategy.ReviewBase[*authorizationv1.SubjectAccessReview]
	authorizer authorizer.Authorizer
}

// NewStrategy returns a strategy that uses the given authorizer to check access.
func NewStrategy(a authorizer.Authorizer) Strategy { return Strategy{authorizer: a} }

// Validate validates the review.
func (Strategy) Validate(_ context.Context, review *authorizationv1.SubjectAccessReview) field.ErrorList {
	return authorization.ValidateSubjectAccessReview(review)
}

// Review calls the authorizer and fills in the status.
func (s Strategy) Review(ctx context.Context, review *authorizationv1.SubjectAccessReview) (*authorizationv1.SubjectAccessReview, error) {
	spec := &review.Spec
	review.Status = attributes.Authorize(ctx, s.authorizer, attributes.Subject(spec), spec.ResourceAttributes, spec.NonResourceAttributes)
	return review, nil
}
