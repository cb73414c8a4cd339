// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signerauth

import (
	"context"
	"strings"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"
)

func TestRequire(t *testing.T) {
	var base Base
	if base.ValidateInitialization() == nil {
		t.Error("a plugin without an authorizer passed validation")
	}
	base.SetUnconditionalAuthorizer(authorizer.AuthorizerFunc(func(_ context.Context, a authorizer.Attributes) (authorizer.Decision, string, error) {
		if a.GetVerb() == "approve" && a.GetAPIGroup() == "certificates.example.com" && a.GetName() == "example.com/web" {
			return authorizer.DecisionAllow, "", nil
		}
		return authorizer.DecisionNoOpinion, "", nil
	}))
	for _, test := range []struct{ group, verb, wantError string }{
		{"certificates.example.com", "approve", ""},
		{"certificates.k8s.io", "approve", `user not permitted to approve requests with signerName "example.com/web"`},
		{"certificates.example.com", "attest", `user not permitted to attest for signerName "example.com/web"`},
	} {
		attributes := admission.NewAttributesRecord(nil, nil, schema.GroupVersionKind{}, "", "web", schema.GroupVersionResource{Group: test.group},
			"", admission.Update, nil, false, &user.DefaultInfo{Name: "alice"})
		err := Require(t.Context(), base, attributes, test.verb, "example.com/web")
		if test.wantError == "" && err == nil {
			continue
		}
		if test.wantError == "" || !apierrors.IsForbidden(err) || !strings.HasSuffix(err.Error(), test.wantError) {
			t.Errorf("%s in %s: got error %v, want %q", test.verb, test.group, err, test.wantError)
		}
	}
}
