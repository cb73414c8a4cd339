// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package tokenreview_test

import (
	"testing"

	authenticationv1 "k8s.io/api/authentication/v1"
	"k8s.io/apiserver/pkg/apis/apiserver"
	"k8s.io/apiserver/pkg/authentication/request/anonymous"

	"github.com/pinnace-io/pinnace/internal/standalone/registry/authentication/tokenreview"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// k8s.io/apiserver treats a blank token as absent and tries anonymous authentication. Anonymous authentication must fail here,
// because it is allowed only for /livez, and the HTTP request that Review builds has an empty path.
func TestBlankTokenIsNotAuthenticatedAsAnonymous(t *testing.T) {
	t.Parallel()
	open := anonymous.NewAuthenticator([]apiserver.AnonymousAuthCondition{{Path: "/livez"}})
	review := &authenticationv1.TokenReview{Spec: authenticationv1.TokenReviewSpec{Token: " "}}
	response, err := tokenreview.NewStrategy(open, nil).Review(t.Context(), review)
	require.NoError(t, err)
	if response.Status.Authenticated {
		t.Errorf("a blank token was authenticated: %+v", response.Status)
	}
}
