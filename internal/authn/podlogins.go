// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package authn

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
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
	"k8s.io/utils/lru"

	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
	"github.com/pinnace-io/pinnace/internal/sleep"
)

const (
	// podReviewPeriod is how long the cluster's response is cached, and how often the token of a watch is checked again.
	podReviewPeriod  = 10 * time.Second
	podReviewTimeout = 10 * time.Second
	// maxPodTokenBytes is ten times the usual size.
	maxPodTokenBytes  = 16 << 10
	maxKnownPodTokens = 20_000
)

// PodLogins lets the service accounts of a cluster log in.
type PodLogins struct {
	// FirstReviews is for new tokens, which anyone can forge. LaterReviews is for those that the cluster has accepted before. They need
	// separate rate limits, so that a flood of the former ends no pod's access.
	FirstReviews, LaterReviews authenticationv1client.AuthenticationV1Interface
	// Audience identifies this server, and must be a token's only audience.
	Audience string
}

// PodLoginAudience returns the audience of the tokens with which pods log in to the server behind a Service. It is also the DNS name of
// that Service, and the name of the server's ClusterTrustBundle.
func PodLoginAudience(namespace, name string) string { return name + "." + namespace + ".svc" }

// podTokens authenticates tokens through the cluster's TokenReview API, which also knows whether a token's pod still exists.
type podTokens struct {
	audience string
	reviews  authenticator.Token
}

func newPodTokens(config PodLogins) (*podTokens, error) {
	first, err := newClusterReviews(config.FirstReviews)
	if err != nil {
		return nil, err
	}
	later, err := newClusterReviews(config.LaterReviews)
	if err != nil {
		return nil, err
	}
	accepted := lru.New(maxKnownPodTokens)
	reviews := authenticator.TokenFunc(func(ctx context.Context, token string) (*authenticator.Response, bool, error) {
		digest, cluster := sha256.Sum256([]byte(token)), first
		if _, known := accepted.Get(digest); known {
			cluster = later
		}
		response, ok, err := cluster.AuthenticateToken(ctx, token)
		if ok {
			accepted.Add(digest, nil)
		}
		return response, ok, err
	})
	return &podTokens{audience: config.Audience, reviews: cache.New(reviews, false, podReviewPeriod, podReviewPeriod)}, nil
}

func newClusterReviews(cluster authenticationv1client.AuthenticationV1Interface) (authenticator.Token, error) {
	// Without implicit audiences, a response that does not confirm the audience is a refusal.
	retries := wait.Backoff{Duration: 200 * time.Millisecond, Factor: 2, Steps: 3}
	return webhook.NewFromInterface(cluster, nil, retries, podReviewTimeout, webhook.AuthenticatorMetrics{
		RecordRequestTotal:   func(context.Context, string) {},
		RecordRequestLatency: func(context.Context, string, float64) {},
	})
}

// route keeps the two kinds of tokens apart. The cluster sees no token that is meant for anyone else, so its outage delays no other
// login. A token webhook sees no pod's token, even one that the cluster has refused.
func (p *podTokens) route(audiences authenticator.Audiences, others authenticator.Token) authenticator.Token {
	pods := authenticator.WrapAudienceAgnosticToken(audiences, p)
	return authenticator.TokenFunc(func(ctx context.Context, token string) (*authenticator.Response, bool, error) {
		switch claimed := claimedAudiences(token); {
		case !slices.Contains(claimed, p.audience):
			return others.AuthenticateToken(ctx, token)
		case len(claimed) > 1:
			return nil, false, fmt.Errorf("a service account token must have no audience besides %s", p.audience)
		case len(token) > maxPodTokenBytes:
			return nil, false, fmt.Errorf("a service account token can have at most %d bytes", maxPodTokenBytes)
		}
		return pods.AuthenticateToken(ctx, token)
	})
}

// AuthenticateToken implements authenticator.Token.
func (p *podTokens) AuthenticateToken(ctx context.Context, token string) (*authenticator.Response, bool, error) {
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
	extra := map[string][]string{}
	maps.Copy(extra, response.User.GetExtra())
	extra[requestctx.PodLoginKey] = []string{"true"}
	// Derive the groups, because the cluster's other authenticators can assert any, including system:masters.
	return &user.DefaultInfo{Name: name, UID: response.User.GetUID(), Groups: serviceaccount.MakeGroupNames(namespace), Extra: extra}, nil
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
