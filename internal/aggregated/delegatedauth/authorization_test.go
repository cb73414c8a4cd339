// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package delegatedauth

import (
	"io"
	"net/http"
	"net/http/httptest"
	"testing"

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
