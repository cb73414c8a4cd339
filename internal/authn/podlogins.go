// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package authn

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apiserver/pkg/authentication/authenticator"
	"k8s.io/apiserver/pkg/authentication/serviceaccount"
	"k8s.io/apiserver/pkg/authentication/token/cache"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/plugin/pkg/authenticator/token/webhook"
	authenticationv1client "k8s.io/client-go/kubernetes/typed/authentication/v1"

	"github.com/pinnace-io/pinnace/internal/sleep"
)

const (
	// podReviewPeriod is how long the cluster's answer is cached, and how often the token of a watch is checked again.
	podReviewPeriod  = 10 * time.Second
	podReviewTimeout = 10 * time.Second
)

// PodLogins lets the service accounts of a cluster log in.
type PodLogins struct {
	Cluster authenticationv1client.AuthenticationV1Interface
	// Audience identifies this server, and must be a token's only audience.
	Audience string
}

// podTokens authenticates tokens through the cluster's TokenReview API, which also knows whether a token's pod still exists.
type podTokens struct {
	audience string
	reviews  authenticator.Token
}

func newPodTokens(config PodLogins) (*podTokens, error) {
	// Without implicit audiences, an answer that does not confirm the audience is a refusal.
	retries := wait.Backoff{Duration: 200 * time.Millisecond, Factor: 2, Steps: 3}
	reviews, err := webhook.NewFromInterface(config.Cluster, nil, retries, podReviewTimeout, webhook.AuthenticatorMetrics{
		RecordRequestTotal:   func(context.Context, string) {},
		RecordRequestLatency: func(context.Context, string, float64) {},
	})
	if err != nil {
		return nil, err
	}
	return &podTokens{audience: config.Audience, reviews: cache.New(reviews, false, podReviewPeriod, podReviewPeriod)}, nil
}

// AuthenticateToken implements authenticator.Token. The cluster sees no token that is meant for anyone else, so its outage delays
// no other login.
func (p *podTokens) AuthenticateToken(ctx context.Context, token string) (*authenticator.Response, bool, error) {
	audiences := claimedAudiences(token)
	if !slices.Contains(audiences, p.audience) {
		return nil, false, nil
	}
	if len(audiences) > 1 {
		return nil, false, fmt.Errorf("a service account token must have no audience besides %s", p.audience)
	}
	info, err := p.review(ctx, token)
	if err != nil {
		return nil, false, err
	}
	if watch, ok := longRunningRequest(ctx); ok {
		go p.endWhenInvalid(watch, token)
	}
	return &authenticator.Response{User: info}, true, nil
}

func (p *podTokens) review(ctx context.Context, token string) (user.Info, error) {
	response, ok, err := p.reviews.AuthenticateToken(authenticator.WithAudiences(ctx, authenticator.Audiences{p.audience}), token)
	if err != nil {
		return nil, fmt.Errorf("reviewing a service account token in the cluster: %w", err)
	}
	if !ok {
		return nil, errors.New("the cluster rejects the service account token: it may have expired, or its pod may be gone")
	}
	name := response.User.GetName()
	namespace, _, err := serviceaccount.SplitUsername(name)
	if err != nil {
		return nil, fmt.Errorf("only service accounts can log in through the cluster, not %q", name)
	}
	// Derive the groups, because the cluster's other authenticators can assert any, including system:masters.
	return &user.DefaultInfo{Name: name, UID: response.User.GetUID(), Groups: serviceaccount.MakeGroupNames(namespace), Extra: response.User.GetExtra()}, nil
}

func (p *podTokens) endWhenInvalid(watch endableRequest, token string) {
	defer watch.end()
	for sleep.For(watch.ctx, podReviewPeriod) {
		if _, err := p.review(watch.ctx, token); err != nil {
			return // the client's next request logs the cause
		}
	}
}

// claimedAudiences returns the audiences of a JWT without verifying it. Other tokens have none.
func claimedAudiences(token string) []string {
	parts := strings.SplitN(token, ".", 4)
	if len(parts) != 3 {
		return nil
	}
	payload, err := base64.RawURLEncoding.DecodeString(parts[1])
	if err != nil {
		return nil
	}
	var list struct{ Aud []string }
	if json.Unmarshal(payload, &list) == nil {
		return list.Aud
	}
	var single struct{ Aud string }
	if json.Unmarshal(payload, &single) == nil {
		return []string{single.Aud}
	}
	return nil
}
