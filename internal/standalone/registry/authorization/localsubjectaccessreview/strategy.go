// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package localsubjectaccessreview

import (
	"context"
	"fmt"

	authorizationv1 "k8s.io/api/authorization/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/apiserver/pkg/endpoints/request"

	"github.com/pinnace-io/pinnace/internal/standalone/apis/authorization"
	"github.com/pinnace-io/pinnace/internal/standalone/registry/authorization/attributes"
	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

// Strategy implements LocalSubjectAccessReview with the server's authorizer.
type Strategy struct {
	strategy.ReviewBase[*authorizationv1.LocalSubjectAccessReview]
	authorizer authorizer.Authorizer
}

// NewStrategy returns a strategy that uses the given authorizer.
func NewStrategy(a authorizer.Authorizer) Strategy { return Strategy{authorizer: a} }

// Validate validates the review.
func (Strategy) Validate(_ context.Context, review *authorizationv1.LocalSubjectAccessReview) field.ErrorList {
	return authorization.ValidateLocalSubjectAccessReview(review)
}

// Check rejects a review whose namespace differs from the one in the URL, because the request was authorized only for the URL's
// namespace.
func (Strategy) Check(ctx context.Context, review *authorizationv1.LocalSubjectAccessReview) error {
	if namespace := request.NamespaceValue(ctx); namespace != review.Namespace {
		return apierrors.NewBadRequest(fmt.Sprintf("spec.resourceAttributes.namespace must match namespace: %v", namespace))
	}
	return nil
}

// Review calls the authorizer and fills in the status.
func (s Strategy) Review(ctx context.Context, review *authorizationv1.LocalSubjectAccessReview) (*authorizationv1.LocalSubjectAccessReview, error) {
	spec := &review.Spec
	review.Status = attributes.Authorize(ctx, s.authorizer, attributes.Subject(spec), spec.ResourceAttributes, spec.NonResourceAttributes)
	return review, nil
}
