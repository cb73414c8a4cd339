// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controllers

import (
	"context"
	"errors"
	"testing"

	"github.com/google/go-cmp/cmp"
	authorizationv1 "k8s.io/api/authorization/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"
)

func TestLocalReviews(t *testing.T) {
	t.Parallel()
	ada := &user.DefaultInfo{Name: "ada", UID: "1", Groups: []string{"nodes"}, Extra: map[string][]string{"site": {"a"}}}
	action := &authorizationv1.ResourceAttributes{Verb: "create", Resource: "certificatesigningrequests", Subresource: "nodeclient"}
	spec := authorizationv1.SubjectAccessReviewSpec{
		User: ada.Name, UID: ada.UID, Groups: ada.Groups, Extra: map[string]authorizationv1.ExtraValue{"site": {"a"}}, ResourceAttributes: action,
	}
	for name, test := range map[string]struct {
		spec     authorizationv1.SubjectAccessReviewSpec
		decision authorizer.Decision
		err      error
		allowed  bool
		invalid  bool
	}{
		"allowed":            {spec: spec, decision: authorizer.DecisionAllow, allowed: true},
		"denied":             {spec: spec, decision: authorizer.DecisionDeny},
		"authorizer failure": {spec: spec, decision: authorizer.DecisionNoOpinion, err: errors.New("webhook is unavailable")},
		"no user":            {spec: authorizationv1.SubjectAccessReviewSpec{ResourceAttributes: action}, decision: authorizer.DecisionAllow, invalid: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			reviews := localReviews{func() authorizer.Authorizer {
				return authorizer.AuthorizerFunc(func(_ context.Context, asked authorizer.Attributes) (authorizer.Decision, string, error) {
					if diff := cmp.Diff(user.Info(ada), asked.GetUser()); diff != "" || asked.GetSubresource() != action.Subresource {
						t.Errorf("asked about subresource %q and user (-want +got):\n%s", asked.GetSubresource(), diff)
					}
					return test.decision, "", test.err
				})
			}}
			got, err := reviews.Create(t.Context(), &authorizationv1.SubjectAccessReview{Spec: test.spec}, metav1.CreateOptions{})
			if (err != nil) != test.invalid {
				t.Fatalf("got error %v, want one: %t", err, test.invalid)
			}
			if err == nil && got.Status.Allowed != test.allowed {
				t.Errorf("got allowed %t, want %t", got.Status.Allowed, test.allowed)
			}
		})
	}
}
