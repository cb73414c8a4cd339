// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package cli

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
)

func TestRetireWarnsAboutSelfRenewal(t *testing.T) {
	s := startServer(t, enrollmentSigners)
	s.t, s.dir = t, t.TempDir()
	request := func(name, signer string) {
		s.ok(fmt.Sprintf("certificate request @%s --dns=%[1]s.test --approve --signer=example.com/%s", name, signer), "Issued")
	}
	rotate := func() { s.ok("ca rotate serving --publish-for=0s", "signs now") }

	for _, name := range []string{"idle", "renewed", "revoked"} {
		request(name, "self")
	}
	request("manual", "ruled")
	s.ok("certificate renew @idle --force", "Renewed") // only the machine's current certificate counts
	s.ok("certificate revoke @revoked.crt", "Revoked")
	rotate()
	s.ok("certificate renew @renewed", "Renewed")
	const list = "certificate list --state=retired --not-renewed"
	s.ok("ca retire serving", `^Warning: 1 self-renewing certificate [^\n]*\n  DNS:idle.test\n[^\n]*"pinnace `+list+`"[^\n]*\nCA serving no longer trusts`)
	s.ok(list, s.serial("idle"))
	s.ok(list+" --name=idle.test", "^SERIAL[^\n]*\n"+s.serial("idle")+"[^\n]*\n$")

	for _, name := range []string{"a", "b", "c", "d"} {
		request(name, "self")
	}
	rotate()
	s.ok("ca retire serving -o json", `^Warning: 5 self-renewing certificates [^\n]*\n  DNS:a.test\n  DNS:b.test\n  DNS:c.test\n  and 2 more\n[^\n]*\n{`)
	rotate()
	s.ok("ca retire serving", "^CA serving no longer trusts")

	for _, code := range []int{http.StatusForbidden, http.StatusUnauthorized} {
		rotate()
		s.through(func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
			if strings.HasSuffix(r.URL.Path, "/issuedcertificates") {
				w.WriteHeader(code)
				return
			}
			forward.ServeHTTP(w, r)
		}).ok("ca retire serving", `^Warning: cannot check [^\n]*\n[^\n]*`+list+`[^\n]*\nCA serving no longer trusts`)
	}

	// The check also works when the server's own CA changes.
	_, enroll := s.createToken("@login", "--login=lou")
	s.machine().ok(enroll, "^Issued")
	s.ok("ca rotate pinnace --publish-for=0s", "signs now")
	s.ok("ca retire pinnace", `Warning: 1 self-renewing certificate [^\n]*\n  CN=lou\n.*no longer trusts`)
}
