// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controllers

import (
	"context"

	authorizationv1 "k8s.io/api/authorization/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/authorization/authorizer"

	"github.com/pinnace-io/pinnace/internal/standalone/apis/authorization"
	"github.com/pinnace-io/pinnace/internal/standalone/registry/authorization/attributes"
)

// localReviews evaluates SubjectAccessReviews like the server's endpoint, but calls the authorizer directly.
type localReviews struct{ authorizer func() authorizer.Authorizer }

// Create implements the client's SubjectAccessReviewInterface.
func (l localReviews) Create(ctx context.Context, review *authorizationv1.SubjectAccessReview, _ metav1.CreateOptions) (*authorizationv1.SubjectAccessReview, error) {
	if errs := authorization.ValidateSubjectAccessReview(review); len(errs) > 0 {
		return nil, errs.ToAggregate()
	}
	result, spec := *review, &review.Spec
	result.Status = attributes.Authorize(ctx, l.authorizer(), attributes.Subject(spec), spec.ResourceAttributes, spec.NonResourceAttributes)
	return &result, ctx.Err()
}
