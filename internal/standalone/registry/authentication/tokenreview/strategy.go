// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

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

// Strategy implements TokenReview with the server's authenticator.
type Strategy struct {
	strategy.ReviewBase[*authenticationv1.TokenReview]
	authenticator authenticator.Request
	audiences     authenticator.Audiences
}

// NewStrategy returns the TokenReview strategy. The given audiences are used for reviews that do not set spec.audiences.
func NewStrategy(a authenticator.Request, audiences authenticator.Audiences) Strategy {
	return Strategy{authenticator: a, audiences: audiences}
}

// Check rejects a review without a token.
func (Strategy) Check(_ context.Context, review *authenticationv1.TokenReview) error {
	if review.Spec.Token == "" {
		return apierrors.NewBadRequest("token is required for TokenReview in authentication")
	}
	return nil
}

// Review authenticates the token and fills in the status.
func (s Strategy) Review(ctx context.Context, review *authenticationv1.TokenReview) (*authenticationv1.TokenReview, error) {
	audiences := authenticator.Audiences(review.Spec.Audiences)
	if len(audiences) == 0 {
		audiences = s.audiences
	}
	// The request carries only the token, so no other credential can authenticate it. URL must not be nil, because the
	// anonymous authenticator reads the path if the token is blank.
	tokenRequest := (&http.Request{URL: &url.URL{}, Header: http.Header{"Authorization": {"Bearer " + review.Spec.Token}}}).WithContext(context.WithoutCancel(ctx))
	if len(audiences) > 0 {
		tokenRequest = tokenRequest.WithContext(authenticator.WithAudiences(tokenRequest.Context(), audiences))
	}
	response, ok, err := s.authenticator.AuthenticateRequest(tokenRequest)
	review.Status.Authenticated = ok
	if err != nil {
		review.Status.Error = err.Error()
	}
	if response == nil {
		return review, nil
	}
	if len(audiences) > 0 && len(audiences.Intersect(response.Audiences)) == 0 {
		klog.FromContext(ctx).Error(nil, "Token was authenticated for none of the requested audiences", "want", audiences, "got", response.Audiences)
		return nil, apierrors.NewInternalError(errors.New("error validating audiences"))
	}
	if response.User != nil {
		review.Status.User = authenticationv1.UserInfo{
			Username: response.User.GetName(), UID: response.User.GetUID(), Groups: response.User.GetGroups(),
			Extra: map[string]authenticationv1.ExtraValue{},
		}
		for key, values := range response.User.GetExtra() {
			review.Status.User.Extra[key] = values
		}
		review.Status.Audiences = response.Audiences
	}
	return review, nil
}
