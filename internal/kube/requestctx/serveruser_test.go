// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package requestctx

import (
	"testing"

	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/endpoints/request"
)

func TestIn(t *testing.T) {
	masters, certificate := []string{user.SystemPrivilegedGroup}, map[string][]string{user.CredentialIDKey: {"X509SHA256=01"}}
	for name, test := range map[string]struct {
		user user.DefaultInfo
		want bool
	}{
		"the loopback token":      {user.DefaultInfo{Name: user.APIServerUser, Groups: masters}, true},
		"only the name":           {user.DefaultInfo{Name: user.APIServerUser, Groups: []string{"ops"}}, false},
		"only the group":          {user.DefaultInfo{Name: "admin", Groups: masters}, false},
		"a certificate with both": {user.DefaultInfo{Name: user.APIServerUser, Groups: masters, Extra: certificate}, false},
	} {
		if got := HasServerUser(request.WithUser(t.Context(), &test.user)); got != test.want {
			t.Errorf("%s: got %t, want %t", name, got, test.want)
		}
	}
	if HasServerUser(t.Context()) {
		t.Error("a context without a user counts as the server")
	}
}
