// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package authn_test

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	authenticationv1 "k8s.io/api/authentication/v1"
	authenticationv1client "k8s.io/client-go/kubernetes/typed/authentication/v1"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/authn"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const podAudience = "pinnace.ns.svc"

func podToken(audiences, signature string) string {
	return "header." + base64.RawURLEncoding.EncodeToString(fmt.Appendf(nil, `{"aud":%s}`, audiences)) + "." + signature
}

// reviewer accepts the tokens that have a suffix, and counts its reviews.
type reviewer struct {
	config  *rest.Config
	reviews atomic.Int32
}

func startReviewer(t *testing.T, validSuffix string) *reviewer {
	r := &reviewer{}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		r.reviews.Add(1)
		var review authenticationv1.TokenReview
		_ = json.NewDecoder(request.Body).Decode(&review) // an empty review is refused
		review.Status.Authenticated = strings.HasSuffix(review.Spec.Token, validSuffix)
		review.Status.Audiences, review.Status.User.Username = review.Spec.Audiences, "system:serviceaccount:apps:robot"
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(review)
	}))
	t.Cleanup(server.Close)
	r.config = &rest.Config{Host: server.URL, ContentType: "application/json"}
	return r
}

func (r *reviewer) client() authenticationv1client.AuthenticationV1Interface {
	return authenticationv1client.NewForConfigOrDie(r.config)
}

func TestPodTokensReachOnlyTheCluster(t *testing.T) {
	t.Parallel()
	cluster, webhook := startReviewer(t, ".valid"), startReviewer(t, "")
	a := newAuthenticator(t, authn.Config{
		PodLogins: &authn.PodLogins{FirstReviews: cluster.client(), LaterReviews: cluster.client(), Audience: podAudience},
		Webhook:   &authn.Webhook{Client: webhook.config, Version: "v1"},
	})
	own := `"` + podAudience + `"`
	for name, test := range map[string]struct {
		token                string
		logsIn               bool
		atCluster, atWebhook int32
	}{
		"valid":              {podToken(own, "valid"), true, 1, 0},
		"of a deleted pod":   {podToken(own, "gone"), false, 1, 0},
		"with two audiences": {podToken(`[`+own+`,"other"]`, "valid"), false, 0, 0},
		"too long":           {podToken(own, strings.Repeat("x", 20<<10)), false, 0, 0},
		"for another server": {podToken(`"other"`, "valid"), true, 0, 1},
	} {
		got := describeUserOrError(a, request(t, "/apis", test.token))
		atCluster, atWebhook := cluster.reviews.Swap(0), webhook.reviews.Swap(0)
		if strings.HasPrefix(got, "system:serviceaccount:apps:robot") != test.logsIn || atCluster != test.atCluster || atWebhook != test.atWebhook {
			t.Errorf("%s: got %q, after %d reviews by the cluster and %d by the webhook; want %+v", name, got, atCluster, atWebhook, test)
		}
	}
}

// Forged tokens can fill the queue of first reviews.
func TestKnownPodTokensHaveTheirOwnClient(t *testing.T) {
	t.Parallel()
	require.Long(t)
	first, later := startReviewer(t, ".valid"), startReviewer(t, ".valid")
	a := newAuthenticator(t, authn.Config{PodLogins: &authn.PodLogins{FirstReviews: first.client(), LaterReviews: later.client(), Audience: podAudience}})
	require.Until(t, "a second review of the valid token", func() bool {
		for _, signature := range []string{"valid", "forged"} {
			describeUserOrError(a, request(t, "/apis", podToken(`"`+podAudience+`"`, signature)))
		}
		return later.reviews.Load() > 0 && first.reviews.Load() >= 3
	})
	if got := []int32{first.reviews.Load(), later.reviews.Load()}; got[0] != 3 || got[1] != 1 {
		t.Errorf("the clients have sent %v reviews, want [3 1]", got)
	}
}
