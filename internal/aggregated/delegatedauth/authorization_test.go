// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package delegatedauth

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestReviewsUseProtobuf(t *testing.T) {
	t.Parallel()
	host := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if got := r.Header.Get("Content-Type"); got != runtime.ContentTypeProtobuf {
			t.Errorf("the review has the content type %q", got)
		}
		w.Header().Set("Content-Type", runtime.ContentTypeJSON)
		_, _ = io.WriteString(w, `{"apiVersion":"authorization.k8s.io/v1","kind":"SubjectAccessReview","status":{"allowed":true}}`)
	}))
	t.Cleanup(host.Close)
	c, _ := fakeCluster(t, http.StatusOK, nil)
	c.ClientConfig = &rest.Config{Host: host.URL}
	reviewer, err := c.newAuthorizer()
	require.NoError(t, err)
	decision, _, err := reviewer.Authorize(t.Context(), authorizer.AttributesRecord{User: &user.DefaultInfo{Name: "ann"}, ResourceRequest: true})
	require.NoError(t, err)
	if decision != authorizer.DecisionAllow {
		t.Errorf("got the decision %v", decision)
	}
}

// decidingHost responds to every access review with its current decision.
type decidingHost struct{ allowed bool }

func (h *decidingHost) RoundTrip(*http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	w.Header().Set("Content-Type", runtime.ContentTypeJSON)
	_, _ = fmt.Fprintf(w, `{"apiVersion":"authorization.k8s.io/v1","kind":"SubjectAccessReview","status":{"allowed":%t}}`, h.allowed)
	return w.Result(), nil
}

func TestCachedDecisionsExpire(t *testing.T) {
	t.Parallel()
	c, _ := fakeCluster(t, http.StatusOK, nil)
	host := &decidingHost{allowed: true}
	c.ClientConfig = &rest.Config{Host: "https://host.invalid", Transport: host}
	c.Authorization.AllowCacheTTL = 10 * time.Second
	c.Authorization.DenyCacheTTL = 4 * time.Second
	synctest.Test(t, func(t *testing.T) {
		reviewer, err := c.newAuthorizer()
		require.NoError(t, err)
		start := time.Now()
		for _, step := range []struct {
			at               time.Duration
			hostAllows, want bool
		}{
			{0, true, true},
			{9 * time.Second, false, true},
			{11 * time.Second, false, false},
			{14 * time.Second, true, false},
			{16 * time.Second, true, true},
		} {
			time.Sleep(time.Until(start.Add(step.at)))
			host.allowed = step.hostAllows
			decision, _, err := reviewer.Authorize(t.Context(), authorizer.AttributesRecord{User: &user.DefaultInfo{Name: "ann"}, ResourceRequest: true})
			require.NoError(t, err)
			if got := decision == authorizer.DecisionAllow; got != step.want {
				t.Errorf("after %s, allowed = %t, want %t", step.at, got, step.want)
			}
		}
	})
}
