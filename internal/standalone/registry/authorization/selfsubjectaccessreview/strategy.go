// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package selfsubjectaccessreview

import (
	"context"

	authorizationv1 "k8s.io/api/authorization/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/apiserver/pkg/endpoints/request"

	"github.com/pinnace-io/pinnace/internal/standalone/apis/authorization"
	"github.com/pinnace-io/pinnace/internal/standalone/registry/authorization/attributes"
	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

// Strategy implements SelfSubjectAccessReview with the server's authorizer.
type Strategy struct {
	strategy.ReviewBase[*authorizationv1.SelfSubjectAccessReview]
	authorizer authorizer.Authorizer
}

// NewStrategy returns a strategy that checks access with the given authorizer.
func NewStrategy(a authorizer.Authorizer) Strategy { return Strategy{authorizer: a} }

// Validate validates the review.
func (Strategy) Validate(_ context.Context, review *authorizationv1.SelfSubjectAccessReview) field.ErrorList {
	return authorization.ValidateSelfSubjectAccessReview(review)
}

// Review calls the authorizer and fills in the status.
func (s Strategy) Review(ctx context.Context, review *authorizationv1.SelfSubjectAccessReview) (*authorizationv1.SelfSubjectAccessReview, error) {
	self, ok := request.UserFrom(ctx)
	if !ok {
		return nil, apierrors.NewBadRequest("no user present on request")
	}
	review.Status = attributes.Authorize(ctx, s.authorizer, self, review.Spec.ResourceAttributes, review.Spec.NonResourceAttributes)
	return review, nil
}
