// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package cli

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

func TestRetireChecksForMachines(t *testing.T) {
	s := startServer(t, enrollmentSigners)
	s.t, s.dir = t, t.TempDir()
	rotate := func() { s.ok("ca rotate serving --publish-for=0s", "signs now") }
	for name, signer := range map[string]string{"idle": "self", "renewed": "self", "revoked": "self", "manual": "ruled"} {
		s.ok(fmt.Sprintf("certificate request @%s --dns=%[1]s.test --approve --signer=example.com/%s", name, signer), "Issued")
	}
	s.ok("certificate renew @idle --force", "Renewed") // only the machine's current certificate counts
	s.ok("certificate revoke @revoked.crt", "Revoked")
	rotate()
	s.ok("certificate renew @renewed", "Renewed")
	s.ok("certificate renew @manual --force", "Renewed")

	const idle = `^Warning: retiring cuts off 1 machine:\n  DNS:idle.test: [^\n]*\n`
	s.fails("ca retire serving", idle+"error: no key was changed.*--force")
	s.fails("ca retire serving --dry-run", "^error: [^\n]*--force\nMoved to the new key: 2 of 3 machines\n.*retire 1 key, and cut off 1 machine.*idle.test")
	s.ok("ca retire serving --dry-run --force", "^Moved.*cut off 1 machine.*idle.test")
	s.fails("ca retire serving --dry-run -o json", `"machines": 3,\s+"moved": 2,.*"cutOff"`)
	s.ok("ca list", `serving +\w+ +Retiring`)
	s.ok("ca retire serving --force", idle+`[^\n]*new token[^\n]*\nMoved[^\n]*\nCA serving no longer trusts`)
	s.ok("certificate list --state=retired --not-renewed --name=idle.test", "^SERIAL[^\n]*\n"+s.serial("idle")+"[^\n]*\n$")

	rotate()
	blind := s.through(func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
		if strings.HasSuffix(r.URL.Path, "/issuedcertificates") {
			w.WriteHeader(http.StatusForbidden)
			return
		}
		forward.ServeHTTP(w, r)
	})
	blind.fails("ca retire serving", "^error: cannot check.*no key was changed")
	blind.ok("ca retire serving --force -o json", `^Warning: cannot check [^\n]*\n{`)
}

func TestRetireDryRunFailsBeforeTheSwitch(t *testing.T) {
	s := startServer(t, enrollmentSigners)
	s.t, s.dir = t, t.TempDir()
	s.ok("ca retire serving --dry-run", "would retire no keys")
	s.ok("certificate request @web --dns=web.test --approve", "Issued")
	s.ok("ca rotate serving", "Published")
	s.fails("ca retire serving --dry-run", "still signs.*Moved to the new key: 0 of 1 machine\n$")
	s.fails("ca retire serving --dry-run --force -o json", `still signs.*"machines": 1`)
}

func TestRetireChecksTrustInTheServer(t *testing.T) {
	t.Parallel()
	s := adminOf(t, t.TempDir())
	ts.StartProcess(t, s.dir)
	for path, flags := range map[string]string{"@web": "--dns=web.example.test", "@lou": "--login=lou"} {
		_, enroll := s.createToken(path, flags)
		s.machine().ok(enroll, "^Issued")
	}
	s.newUser("paul", "")
	s.ok("ca rotate pinnace --publish-for=0s", "signs now")
	s.fails("ca retire pinnace", `3 machines:\n  CN=lou: [^\n]*\n  CN=paul: [^\n]*\n  DNS:web.example.test: it may trust.*no key was changed`)

	s.machine().ok("certificate renew @web --force", "Renewed")
	s.machine().ok("kubeconfig renew @lou --force", "Renewed")
	s.ok("certificate revoke @paul.kubeconfig", "Revoked")
	s.ok("ca retire pinnace", "CA pinnace no longer trusts")
	s.machine().ok("certificate renew @web --force", "Renewed")
	s.machine().ok("kubeconfig renew @lou --force", "Renewed")
}

func TestRetireEndsTheUsersLogin(t *testing.T) {
	t.Parallel()
	s := adminOf(t, t.TempDir())
	ts.StartProcess(t, s.dir)
	_, enroll := s.createToken("@web", "--dns=web.example.test")
	s.machine().ok(enroll, "^Issued")
	copied := session{t: t, kubeconfig: s.path("copy"), dir: s.dir}
	ts.WriteFile(t, copied.kubeconfig, s.read("admin.kubeconfig"))
	s.ok("ca rotate pinnace --publish-for=0s", "signs now")

	copied.fails("ca retire pinnace", "CN=kubernetes-admin[^\n]*: your own login.*no key was changed")
	copied.ok("ca retire pinnace --force", "DNS:web.example.test.*your kubeconfig depended on a removed key.*no longer trusts")
	if keys := s.ring("pki").Keys; len(keys) != 1 {
		t.Errorf("the CA has %d keys, want only the new one", len(keys))
	}
}

// A certificate for the same names and another key may be on a second machine.
func TestRetireAssumesNoRenewal(t *testing.T) {
	s := startServer(t, enrollmentSigners)
	s.t, s.dir = t, t.TempDir()
	const flags = " --dns=web.test --approve --signer=example.com/self"
	s.ok("certificate request @web"+flags, "Issued")
	s.ok("ca rotate serving --publish-for=0s", "signs now")
	s.ok("certificate request @web-0123abcd"+flags, "Issued") // named like a renewal of web
	s.fails("ca retire serving", "cuts off 1 machine")
}

func TestRetireChecksCertificatesThatDoNotRenewThemselves(t *testing.T) {
	s := startServer(t, enrollmentSigners)
	s.t, s.dir = t, t.TempDir()
	for _, name := range []string{"renewed", "rekeyed", "revoked", "twin"} {
		s.ok(fmt.Sprintf("certificate request @%s --dns=%[1]s.test --approve", name), "Issued")
	}
	s.ok("certificate request @elsewhere --dns=elsewhere.test --approve --signer=example.com/rotating", "Issued")
	s.ok("certificate renew @renewed --force --approve", "Renewed") // still from the old key
	s.ok("ca rotate serving --publish-for=0s", "signs now")
	const all = `4 machines[^\n]*\n  DNS:rekeyed.test: [^\n]*\n  DNS:renewed.test: [^\n]*\n  DNS:revoked.test: [^\n]*\n  DNS:twin.test: `
	s.fails("ca retire serving --dry-run", all)
	s.fails("ca retire serving", all+".*no key was changed")

	s.ok("certificate renew @renewed --force --approve", "Renewed")
	s.ok("certificate renew @rekeyed --force --approve --new-key", "Renewed")
	s.ok("certificate revoke @revoked.crt", "Revoked")
	s.ok("certificate request @second --dns=twin.test --approve", "Issued") // another machine with the same name
	s.fails("ca retire serving", `1 machine:\n  DNS:twin.test: `)

	s.ok("certificate renew @twin --force --approve", "Renewed")
	s.ok("ca retire serving --dry-run", "cut off no machines")
	s.ok("ca retire serving", "no longer trusts")
}

// Pod certificates have no records. The proxy adds what an aggregated server reports for a CA with a pod signer.
func TestRetireChecksForPods(t *testing.T) {
	s := startServer(t, enrollmentSigners)
	s.t, s.dir = t, t.TempDir()
	withPodsUntil := func(until string) session {
		return s.through(func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
			if r.Method != http.MethodGet || !strings.HasSuffix(r.URL.Path, "/certificateauthorities/serving") {
				forward.ServeHTTP(w, r)
				return
			}
			response := httptest.NewRecorder()
			forward.ServeHTTP(response, r)
			w.Header().Set("Content-Type", "application/json")
			const retiring = `"phase":"Retiring"`
			fmt.Fprint(w, strings.ReplaceAll(response.Body.String(), retiring, retiring+`,"podCertificatesUntil":"`+until+`"`))
		})
	}
	s.ok("ca rotate serving --publish-for=0s", "signs now")
	const pods = `pods: [^\n]* until 2200-01-01T00:00:00Z`
	inUse := withPodsUntil("2200-01-01T00:00:00Z")
	inUse.fails("ca retire serving --dry-run", `cut off pods \(dry run\)\n  `+pods)
	inUse.fails("ca retire serving --dry-run -o json", `"cutOff": \[\s+"`+pods)
	inUse.fails("ca retire serving", pods+".*no key was changed")
	inUse.ok("ca retire serving --force", pods+".*Recreate the pods.*no longer trusts")

	s.ok("ca rotate serving --publish-for=0s", "signs now")
	withPodsUntil("2020-01-01T00:00:00Z").ok("ca retire serving", "^CA serving no longer trusts")
}
