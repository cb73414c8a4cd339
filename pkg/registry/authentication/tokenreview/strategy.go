// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package tokenreview implements TokenReview, which authenticates a bearer token.
package tokenreview

import (
	"context"
	"errors"
	"net/http"
	"net/url"

	authenticationv1 "k8s.io/api/authentication/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apiserver/pkg/authentication/authenticator"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

// Strategy asks the server's authenticator.
type Strategy struct {
	strategy.Question[*authenticationv1.TokenReview]
	authenticator authenticator.Request
	audiences     authenticator.Audiences
}

// NewStrategy returns the strategy. Tokens have to be for one of the audiences if the question names none.
func NewStrategy(a authenticator.Request, audiences authenticator.Audiences) Strategy {
	return Strategy{authenticator: a, audiences: audiences}
}

// Check refuses a question without a token.
func (Strategy) Check(_ context.Context, review *authenticationv1.TokenReview) error {
	if review.Spec.Token == "" {
		return apierrors.NewBadRequest("token is required for TokenReview in authentication")
	}
	return nil
}

// Review answers it.
func (s Strategy) Review(ctx context.Context, review *authenticationv1.TokenReview) (*authenticationv1.TokenReview, error) {
	audiences := authenticator.Audiences(review.Spec.Audiences)
	if len(audiences) == 0 {
		audiences = s.audiences
	}
	// The request has the token and nothing else, so that no other credential answers. Which paths are open to anonymous requests is asked
	// when the token is blank.
	question := (&http.Request{URL: &url.URL{}, Header: http.Header{"Authorization": {"Bearer " + review.Spec.Token}}}).WithContext(context.WithoutCancel(ctx))
	if len(audiences) > 0 {
		question = question.WithContext(authenticator.WithAudiences(question.Context(), audiences))
	}
	answer, ok, err := s.authenticator.AuthenticateRequest(question)
	review.Status.Authenticated = ok
	if err != nil {
		review.Status.Error = err.Error()
	}
	if answer == nil {
		return review, nil
	}
	if len(audiences) > 0 && len(audiences.Intersect(answer.Audiences)) == 0 {
		klog.FromContext(ctx).Error(nil, "Token was authenticated for none of the requested audiences", "want", audiences, "got", answer.Audiences)
		return nil, apierrors.NewInternalError(errors.New("error validating audiences"))
	}
	if answer.User != nil {
		review.Status.User = authenticationv1.UserInfo{
			Username: answer.User.GetName(), UID: answer.User.GetUID(), Groups: answer.User.GetGroups(),
			Extra: map[string]authenticationv1.ExtraValue{},
		}
		for key, values := range answer.User.GetExtra() {
			review.Status.User.Extra[key] = values
		}
		review.Status.Audiences = answer.Audiences
	}
	return review, nil
}
