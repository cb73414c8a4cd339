// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package delegatedauth

import (
	"context"
	"fmt"
	"net/http"
	"sync/atomic"
	"time"

	authorizationv1 "k8s.io/api/authorization/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apiserver/pkg/authentication/user"
	authorizationclient "k8s.io/client-go/kubernetes/typed/authorization/v1"
	"k8s.io/klog/v2"
)

const (
	reviewPeriod = 5 * time.Second
	// maxRefusals tolerates a kube-apiserver that has just started, and has not read its roles yet.
	maxRefusals = 2
)

// ReviewCheck is a readiness check that fails while kube-apiserver refuses the server's access reviews. The server could then
// offer its kinds in discovery, but the host's controllers could not list them.
type ReviewCheck struct {
	reviews authorizationclient.SubjectAccessReviewInterface
	failure atomic.Pointer[error]
}

// NewReviewCheck returns a check that passes until Run finds otherwise.
func (c Config) NewReviewCheck() (*ReviewCheck, error) {
	client, err := c.reviewClient()
	if err != nil {
		return nil, err
	}
	return &ReviewCheck{reviews: client.SubjectAccessReviews()}, nil
}

// Name implements healthz.HealthChecker. "pinnace doctor" looks for this name.
func (*ReviewCheck) Name() string { return "access-reviews" }

// Check implements healthz.HealthChecker.
func (c *ReviewCheck) Check(*http.Request) error {
	if err := c.failure.Load(); err != nil {
		return *err
	}
	return nil
}

// Run sends reviews until ctx is done. Other errors than a refusal change nothing: an overloaded host affects all replicas alike,
// and ConnectionCheck covers one that does not respond.
func (c *ReviewCheck) Run(ctx context.Context) {
	// The decision does not matter. This group is allowed before any authorization webhook is asked.
	review := &authorizationv1.SubjectAccessReview{Spec: authorizationv1.SubjectAccessReviewSpec{
		Groups:                []string{user.SystemPrivilegedGroup},
		NonResourceAttributes: &authorizationv1.NonResourceAttributes{Verb: "get", Path: "/readyz"},
	}}
	// A new replica gets no tolerance, or a rollout would take it for working.
	refusals := maxRefusals
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		_, err := c.reviews.Create(ctx, review, metav1.CreateOptions{})
		switch {
		case err == nil:
			refusals = 0
			c.failure.Store(nil)
		// The last two come from an admission webhook that denies the review, or is down.
		case apierrors.IsUnauthorized(err), apierrors.IsForbidden(err), apierrors.IsBadRequest(err), apierrors.IsInternalError(err):
			refusals++
			if refusals == maxRefusals+1 {
				klog.FromContext(ctx).Error(err, "kube-apiserver refuses access reviews, so the server is not ready; check its credential and role bindings")
				c.failure.Store(new(fmt.Errorf("kube-apiserver refuses access reviews: %w", err)))
			}
		}
	}, reviewPeriod)
}
