// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package cli

import (
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

func TestFleet(t *testing.T) {
	require.FullRun(t)
	ts.SkipIfExternal(t, "the test needs the default signers")
	// A machine must not find the developer's kubeconfig or data directory.
	for _, name := range []string{"HOME", "XDG_DATA_HOME", "PINNACE_DATA_DIR"} {
		t.Setenv(name, t.TempDir())
	}
	t.Setenv("KUBECONFIG", "")
	t.Setenv("KUBERNETES_SERVICE_HOST", "")
	dir := t.TempDir()
	ts.StartEnvironment(t, &envtest.Environment{DataDir: dir})
	admin := session{kubeconfig: filepath.Join(dir, "admin.kubeconfig")}
	for name, test := range map[string]func(*testing.T, session){
		"several certificates": testSeveralCertificates, "revoke a host": testRevokeHost, "name in use": testNameInUse,
		"cost of revoking a host": testCostOfRevokingAHost, "peers": testPeers, "trust stores": testTrustStores,
	} {
		t.Run(name, func(t *testing.T) { test(t, admin.forSubtest(t)) })
	}
}

func testSeveralCertificates(_ *testing.T, s session) {
	machine := s.machine()
	s.enroll("@web", "--dns=several.test --crl", "")
	s.enroll("@db", "--dns=db.several.test", "")
	machine.ok("certificate renew @web @db @web.crt --force", `^((Updated \S+\.crl\n)?Renewed [^\n]*\n){2}(Updated \S+\.crl\n)?$`)
	machine.fails("certificate renew @missing @db --force", `Renewed \S+db.crt.*missing.crt|missing.crt.*Renewed \S+db.crt`)
	machine.fails("certificate renew @missing @typo --watch", "missing.crt.*typo.crt|typo.crt.*missing.crt")
	machine.start("certificate renew @web @db --key=@web.key").exits(exitUsage, "only one NAME")
	machine.start("certificate renew @web --check-interval=0s").exits(exitUsage, "between 1s and 1h")

	watch := machine.start("certificate renew @web @db --watch --check-interval=1s")
	watch.await("(?s)is due.*is due")
	s.ok("certificate revoke @db.crt", "Revoked")
	watch.await(`db: Waiting for a new certificate: certificate \w+ is revoked`)
	watch.await(`Updated \S+web-ca.crl`)
	s.enroll("@db", "--dns=db.several.test", "--new-key")
	watch.await(`(?s)db.crt is due.*db.crt is due`)
	s.ok("certificate revoke @db.crt", "Revoked")
	s.ok("certificate revoke @web.crt", "Revoked")
	watch.exits(exitFailure, "db: certificate .* is revoked.*get a new token")
}

func testRevokeHost(_ *testing.T, s session) {
	s.enroll("@first", "--dns=bücher.test,alias.test", "")
	earlier := s.serial("first")
	s.machine().ok("certificate renew @first --force", "Renewed")
	for name, host := range map[string]string{"second": "bücher.test", "other": "www.bücher.test", "short": "intranet"} {
		s.ok("certificate request @"+name+" --approve --dns="+host, "Issued")
	}
	s.fails("certificate revoke BÜCHER.test.", `has 3 certificates:\n.*alias.test.*nothing was revoked: add --yes`)
	s.ok("certificate list --state=revoked --name=bücher", "No certificates")
	output := s.ok("certificate revoke xn--bcher-kva.test --yes", `(Revoked certificate \w+\n){3}`)
	for _, serial := range []string{earlier, s.serial("first"), s.serial("second")} {
		if !strings.Contains(output, "Revoked certificate "+serial) {
			s.t.Errorf("certificate %s is not revoked:\n%s", serial, output)
		}
	}
	s.ok("certificate list --state=valid --name=bücher", "^SERIAL[^\n]*\n"+s.serial("other")+"[^\n]*\n$")
	token, _ := s.createToken("@unused", "--dns=bücher.test")
	s.ok("certificate revoke bücher.test --yes", "token delete "+token.Name+".*already revoked")
	s.ok("certificate revoke bücher.test --yes --reason=keyCompromise", "has 3 certificates")
	s.fails("certificate request @second --approve --dns=bücher.test", "revoked")
	s.fails("certificate revoke dns/ --yes", "nor the DNS name of a valid certificate")
	s.fails("certificate revoke typo.test --yes", "nor the DNS name of a valid certificate")
	s.ok("certificate revoke dns/intranet -y", "Revoked certificate "+s.serial("short"))

	s.ok("certificate request @wildcard --approve --dns=*.shop.test", "Issued")
	s.ok("certificate request @both --approve --dns=*.shop.test,web.shop.test", "Issued")
	s.ok("certificate revoke web.shop.test -y", `Warning: \*.shop.test also covers this host, in 1 certificate;.*Revoked certificate `+s.serial("both"))
	s.ok("certificate revoke *.shop.test -y", `^\*.shop.test has 1 certificate:.*Revoked certificate `+s.serial("wildcard"))
	s.ok("certificate revoke web.shop.test -y", "^All certificates of web.shop.test are already revoked")

	s.ok("certificate request @urgent --approve --dns=urgent.shop.test", "Issued")
	s.failingWildcardLookup(0).ok("certificate revoke urgent.shop.test -y",
		`Warning: cannot check whether \*.shop.test .*Revoked certificate `+s.serial("urgent"))
	s.ok("certificate request @first-page --approve --dns=*.paged.test", "Issued")
	s.ok("certificate request @second-page --approve --dns=*.paged.test", "Issued")
	s.ok("certificate request @paged --approve --dns=web.paged.test", "Issued")
	s.failingWildcardLookup(1).ok("certificate revoke web.paged.test -y",
		`Warning: \*.paged.test also covers this host, in at least 1 certificate;.*Revoked certificate `+s.serial("paged"))
}

// failingWildcardLookup returns a session in which the lookup of a wildcard fails after that many records.
func (s session) failingWildcardLookup(records int32) session {
	var served atomic.Int32
	return s.through(func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
		if query := r.URL.Query(); strings.Contains(query.Get("fieldSelector"), "*") {
			if served.Add(1) > records {
				http.Error(w, "timeout", http.StatusGatewayTimeout)
				return
			}
			query.Set("limit", "1")
			r.URL.RawQuery = query.Encode()
		}
		forward.ServeHTTP(w, r)
	})
}

func testCostOfRevokingAHost(t *testing.T, s session) {
	const renewals = 5
	for _, reason := range []string{"keyCompromise", "privilegeWithdrawn"} {
		name := strings.ToLower(reason)
		s.enroll("@"+name, "--dns="+name+".test", "")
		for range renewals {
			s.machine().ok("certificate renew @"+name+" --force", "Renewed")
		}
		var revocations, scans atomic.Int32
		counted := s.through(func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
			if r.Method == http.MethodPost && strings.HasSuffix(r.URL.Path, "/certificaterevocations") {
				revocations.Add(1)
			}
			if strings.HasSuffix(r.URL.Path, "/issuedcertificates") && !r.URL.Query().Has("fieldSelector") {
				scans.Add(1)
			}
			forward.ServeHTTP(w, r)
		})
		counted.ok("certificate revoke "+name+".test --yes --reason="+reason, fmt.Sprintf(`(Revoked certificate \w+\n){%d}`, renewals+1))
		if revocations.Load() != 1 || scans.Load() != 0 {
			t.Errorf("%s: got %d requests to revoke and %d lists of all records, want 1 and 0", reason, revocations.Load(), scans.Load())
		}
		s.ok("certificate list --state=valid --name="+name, "No certificates")
	}

	// An earlier release does not know the selector, and a server refuses it while it indexes its records.
	for _, code := range []int{http.StatusBadRequest, http.StatusServiceUnavailable} {
		s.through(func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
			if strings.HasPrefix(r.URL.Query().Get("fieldSelector"), "dnsName") {
				w.WriteHeader(code)
				return
			}
			forward.ServeHTTP(w, r)
		}).ok("certificate revoke keycompromise.test --yes", "already revoked")
	}
}

func testNameInUse(_ *testing.T, s session) {
	const create = "token create --dns=new.test,USED.test"
	s.enroll("@web", "--dns=used.test", "")
	s.ok(create, "Warning: DNS:used.test already has certificate "+s.serial("web"))
	s.ok("certificate revoke @web.crt", "Revoked")
	if output := s.ok(create, ""); strings.Contains(output, "already has") {
		s.t.Errorf("got a warning about a revoked certificate:\n%s", output)
	}
}

func testPeers(t *testing.T, s session) {
	for _, flags := range []string{"--usage=server-auth,client-auth", "--signer=pinnace.dev/peer"} {
		s.enroll("@etcd", "--dns=etcd.test --pem --peer-signer=pinnace.dev/client "+flags, "")
		if got := s.issuerAndUsages("etcd"); !regexp.MustCompile("pinnace-peer.*serverAuth clientAuth").MatchString(got) {
			t.Errorf("%s: got %s, want the CA for peers and both usages", flags, got)
		}
	}
	s.machine().ok("certificate renew @etcd -o json", `etcd.pem.*etcd-peers.crt.*etcd-peers.crl`)
	s.fails("token create --dns=a.test --peer-signer=example.com/typo", "no trust bundle.*no token was created")
	s.fails("token create --login=ada --pem", "--pem applies to certificate files")
	s.start("token create --login=ada --signer=pinnace.dev/peer").exits(exitUsage, "cannot log in")
}

func testTrustStores(t *testing.T, s session) {
	if _, err := exec.LookPath("keytool"); err != nil {
		t.Skip("keytool not found: install it")
	}
	wantRoots := func(name string, want int) {
		t.Helper()
		output, err := exec.CommandContext(t.Context(), "keytool", "-list", "-keystore", s.path(name), "-storepass", "sesame").Output()
		if got := strings.Count(string(output), "trustedCertEntry"); err != nil || got != want {
			t.Errorf("%s: got %d roots and error %v, want %d:\n%s", name, got, err, want, output)
		}
	}
	machine := s.machine()
	ts.WriteFile(t, s.path("password"), "sesame\n")
	s.enroll("@kafka", "--dns=kafka.test --peer-signer=pinnace.dev/client", "")
	machine.fails("certificate renew @kafka --truststore", "requires --pkcs12-password-file")
	const renew = "certificate renew @kafka --truststore --pkcs12-password-file=@password"
	ts.WriteFile(t, s.path("kafka-ca.p12"), "another file")
	machine.fails(renew, "kafka-ca.p12: it holds more than the roots")
	require.NoError(t, os.Remove(s.path("kafka-ca.p12")))
	machine.ok(renew, `Updated \S+kafka-ca.p12\nUpdated \S+kafka-peers.p12`)
	machine.ok("certificate renew @kafka", `^\S+ is due`)
	wantRoots("kafka-ca.p12", 1)

	s.ok("certificate request @ada --common-name=ada --usage=client-auth --approve", "Issued")
	s.ok("ca rotate pinnace-client", "Moved to the new key: 0 of 1 machine\n")
	machine.ok("certificate renew @kafka", `Updated \S+kafka-peers.p12`)
	wantRoots("kafka-peers.p12", 2)
}
