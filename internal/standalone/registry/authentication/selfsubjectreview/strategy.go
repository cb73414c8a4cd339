// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package selfsubjectreview

import (
	"context"

	authenticationv1 "k8s.io/api/authentication/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

// Strategy implements SelfSubjectReview.
type Strategy struct {
	strategy.ReviewBase[*authenticationv1.SelfSubjectReview]
	clock clock.PassiveClock
}

// NewStrategy returns a strategy that takes the response's creationTimestamp from c.
func NewStrategy(c clock.PassiveClock) Strategy { return Strategy{clock: c} }

// Review returns the authenticated user and the current time. It ignores the request body.
func (s Strategy) Review(ctx context.Context, _ *authenticationv1.SelfSubjectReview) (*authenticationv1.SelfSubjectReview, error) {
	self, ok := request.UserFrom(ctx)
	if !ok {
		return nil, apierrors.NewBadRequest("no user present on request")
	}
	response := &authenticationv1.SelfSubjectReview{
		CreationTimestamp: metav1.NewTime(s.clock.Now()),
		Status: authenticationv1.SelfSubjectReviewStatus{UserInfo: authenticationv1.UserInfo{
			Username: self.GetName(), UID: self.GetUID(), Groups: self.GetGroups(),
			Extra: map[string]authenticationv1.ExtraValue{},
		}},
	}
	for key, values := range self.GetExtra() {
		response.Status.UserInfo.Extra[key] = values
	}
	return response, nil
}
