// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package cli

import (
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/cli/caclient"
	"github.com/pinnace-io/pinnace/internal/cli/certfiles"
	"github.com/pinnace-io/pinnace/internal/cli/enrollment"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/pki/enrollauth"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

const enrollmentSigners = `
apiVersion: pinnace.dev/v1alpha1
kind: SignersConfiguration
authorities: [{name: serving}, {name: clients}, {name: rotating}]
signers:
- {signerName: kubernetes.io/kube-apiserver-client, authority: pinnace}
- signerName: pinnace.dev/serving
  authority: serving
  rules: [{name: no-banks, expression: "!('bank.test' in csr.dnsNames)", message: not for banks}]
- {signerName: pinnace.dev/client, authority: clients}
- {signerName: example.com/limited, authority: serving, minDuration: 1d, maxDuration: 30d}
- {signerName: example.com/self, authority: serving, selfRenewal: true}
- {signerName: example.com/ruled, authority: serving, approval: [{name: all, expression: "true"}]}
- {signerName: example.com/rotating, authority: rotating}
`

func TestEnrollment(t *testing.T) {
	require.FullRun(t)
	// A machine must not find the developer's kubeconfig or data directory.
	for _, name := range []string{"HOME", "XDG_DATA_HOME", "PINNACE_DATA_DIR"} {
		t.Setenv(name, t.TempDir())
	}
	t.Setenv("KUBECONFIG", "")
	t.Setenv("KUBERNETES_SERVICE_HOST", "")
	admin := startServer(t, enrollmentSigners)
	t.Run("parallel", func(t *testing.T) {
		for name, test := range map[string]func(*testing.T, session){
			"direct": testDirectIssuance, "fallback": testFallbackToCSR, "enroll": testEnroll, "token creation": testTokenCreation,
			"unusable tokens": testUnusableTokens, "first contact": testFirstContact, "lost response": testLostResponse,
			"signer opts in": testSignerOptsIn, "revoked": testRevokedSelfRenewal, "kubeconfig": testKubeconfigEnrollment,
			"token differences": testTokenDifferences,
		} {
			t.Run(name, func(t *testing.T) { test(t, admin.forSubtest(t)) })
		}
	})
	t.Run("environment", func(t *testing.T) {
		testTokenInEnvironment(t, session{t: t, kubeconfig: admin.kubeconfig, dir: t.TempDir()})
	})
	// This test is last, because it invalidates all logins.
	t.Run("rotation", func(t *testing.T) {
		testUnattendedRotation(t, session{t: t, kubeconfig: admin.kubeconfig, dir: t.TempDir()})
	})
}

// machine returns a session in the same directory that has no kubeconfig.
func (s session) machine() session {
	s.kubeconfig = ""
	return s
}

// createToken creates a token for the files at path. It returns the printed command, changed to read the token from a file.
func (s session) createToken(path, flags string) (enrollment.Token, string) {
	s.t.Helper()
	var token enrollment.Token
	require.NoError(s.t, json.Unmarshal([]byte(s.ok("token create -o json --path=PATH "+flags, "")), &token))
	ts.WriteFile(s.t, s.path(token.Name), token.Token+"\r\n")
	command, found := strings.CutPrefix(token.Command, "echo "+token.Token+" | pinnace ")
	if !found {
		s.t.Fatalf("the command %q does not pipe the token to pinnace", token.Command)
	}
	return token, strings.NewReplacer("PATH", path, "--token-file=-", "--token-file=@"+token.Name).Replace(command)
}

func (s session) serial(name string) string {
	s.t.Helper()
	return certs.Serial(s.verify(name).SerialNumber)
}

// forwarder returns a handler that forwards to a server with config's credentials. It uses HTTP/1.1, because the server ends an
// HTTP/2 connection after an anonymous request, and the handler could not repeat another request that was just sent on it.
func (s session) forwarder(config *rest.Config) http.Handler {
	config = rest.CopyConfig(config)
	config.NextProtos = []string{"http/1.1"}
	target, err := url.Parse(config.Host)
	transport, transportErr := rest.TransportFor(config)
	require.NoError(s.t, errors.Join(err, transportErr))
	forward := httputil.NewSingleHostReverseProxy(target)
	forward.Transport = transport
	return forward
}

// proxy starts a TLS server that calls handle with a handler that forwards to the session's server, using config's credentials.
func (s session) proxy(config *rest.Config, handle func(w http.ResponseWriter, r *http.Request, forward http.Handler)) *httptest.Server {
	forward := s.forwarder(config)
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { handle(w, r, forward) }))
	s.t.Cleanup(server.Close)
	return server
}

// through returns a session that reaches the server through a proxy, which adds the credentials.
func (s session) through(handle func(w http.ResponseWriter, r *http.Request, forward http.Handler)) session {
	server := s.proxy(s.restConfig(), handle)
	s.kubeconfig = s.path("proxy.kubeconfig")
	ts.WriteFile(s.t, s.path("proxy.crt"), string(userfile.EncodeCertificates(server.Certificate())))
	ts.WriteFile(s.t, s.kubeconfig, fmt.Sprintf("current-context: a\ncontexts: [{name: a, context: {cluster: a, user: a}}]\nusers: [{name: a, user: {}}]\n"+
		"clusters: [{name: a, cluster: {server: %q, certificate-authority: proxy.crt}}]\n", server.URL))
	return s
}

func isIssuance(r *http.Request) bool { return strings.HasSuffix(r.URL.Path, "/certificateissuances") }

// loseResponse returns a proxy handler that forwards every request, but drops the response to an issuance while lose is true.
func loseResponse(lose *atomic.Bool) func(http.ResponseWriter, *http.Request, http.Handler) {
	return func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
		if lose.Load() && isIssuance(r) {
			forward.ServeHTTP(httptest.NewRecorder(), r)
			panic(http.ErrAbortHandler)
		}
		forward.ServeHTTP(w, r)
	}
}

func testDirectIssuance(t *testing.T, s session) {
	requester := s.newUser("dora", "--group=requesters")
	for user, command := range map[session]string{s: "@approved --approve", requester: "@ruled --signer=example.com/ruled"} {
		for _, line := range []string{"request --dns=direct.test ", "renew --force "} {
			if out := user.ok("certificate "+line+command+" -o json", `"issued": true`); strings.Contains(out, `"csr"`) {
				t.Errorf("%s%s used a CSR: %s", line, command, out)
			}
		}
	}
	if out := s.ok("certificate list --name=direct.test -o json", ""); strings.Count(out, `"direct": true`) != 4 {
		t.Errorf("want four records of direct issuances: %s", out)
	}
	s.ok("certificate request @forced --dns=forced.test --approve --via-csr -o json", `"csr": "forced"`)
	s.ok("certificate request @kiosk --common-name=kiosk --usage=client-auth --approve -o json", `"signerName": "pinnace.dev/client"`)

	// Without --approve, the right to approve is not used. With it, the pending CSR is resumed and not left behind.
	name := s.abandon("certificate request @waiting --dns=waiting.test")
	s.ok("certificate request @waiting --dns=waiting.test --approve -o json", `Resuming.*"csr": "`+name+`"`)
	requester.fails("certificate request @unapproved --dns=unapproved.test --approve", "an approver can run: pinnace certificate approve unapproved")

	s.ok("certificate revoke @approved.crt --reason=keyCompromise", "Revoked")
	s.fails("certificate request @copy --key=@approved.key --dns=copy.test --approve", "refused the request.*its key may be compromised")
}

// testFallbackToCSR covers a server without the kind, a role that lacks it, and a replica that cannot sign.
func testFallbackToCSR(_ *testing.T, s session) {
	var code atomic.Int32
	old := s.through(func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
		if isIssuance(r) {
			w.WriteHeader(int(code.Load()))
			return
		}
		forward.ServeHTTP(w, r)
	})
	for _, status := range []int32{http.StatusNotFound, http.StatusForbidden, http.StatusServiceUnavailable} {
		code.Store(status)
		old.ok(fmt.Sprintf("certificate request @old%d --dns=old.test --approve -o json", status), fmt.Sprintf(`^{.*"csr": "old%d"`, status))
	}
	code.Store(http.StatusNotFound)
	old.ok("certificate renew @old404 --force --approve -o json", `^{.*"csr": "old404-\w{8}"`)
}

func testEnroll(t *testing.T, s session) {
	token, enroll := s.createToken("@web", "--dns=Web.test,*.bücher.test --ip=::1 --uri=spiffe://a.test/b,c --organization=a+b --duration=2h --key-type=ed25519")
	s.ok("token list", token.Name+` +CN=web.test,O=a\\\+b +DNS:web.test[^\n]* pinnace.dev/serving +kubernetes-admin +\S+ +Unused`)
	machine := s.machine()
	machine.ok(enroll, `^Issued certificate \w+, valid until .*web.key\n.*web.crt\n.*web-ca.crt\nIt renews itself`)
	first, key := s.verify("web"), s.read("web.key")
	describe := func() string {
		c := s.verify("web")
		return fmt.Sprint(c.Subject, c.DNSNames, c.IPAddresses, c.URIs, c.ExtKeyUsage, c.PublicKeyAlgorithm, c.NotAfter.Sub(c.NotBefore))
	}
	const want = `CN=web.test,O=a\+b [web.test *.xn--bcher-kva.test] [::1] [spiffe://a.test/b,c] [serverAuth] Ed25519 2h5m0s`
	require.NoError(t, ts.DiffError(want, describe()))
	s.ok("token list", token.Name+`[^\n]* Used +`+s.serial("web"))
	if strings.Contains(s.read(".web.state")+s.ok("token list -o json", `"state": "Used"`), token.Token[strings.LastIndex(token.Token, ".")+1:]) {
		t.Error("the token's secret is in the state file or in the list")
	}
	machine.ok(enroll, "^Already enrolled with certificate "+s.serial("web"))
	machine.fails(strings.Replace(enroll, "@web", "@other", 1), "already used at .* for certificate "+s.serial("web"))

	s.ok("token delete "+token.Token, "^Warning: [^\n]*stays valid[^\n]*\nDeleted token "+token.Name+"\n$")
	machine.ok("certificate renew @web", `^\S+ is due for renewal`)
	machine.ok("certificate renew @web --force --new-key", "^Renewed")
	if second := s.verify("web"); second.Equal(first) || s.read("web.key") == key {
		t.Error("want a new certificate for a new key")
	}
	machine.ok("certificate renew @web --force --duration=30d", "keeps the first certificate's lifetime.*the server shortened the lifetime.*Renewed")
	require.NoError(t, ts.DiffError(want, describe()))
	machine.fails("certificate renew @web --force --signer=pinnace.dev/client", `is from signer "pinnace.dev/serving"`)
	machine.fails("certificate renew @web --force --via-csr", "--via-csr needs")
	serial := certs.Serial(first.SerialNumber)
	s.ok("certificate list --name=bücher --expires-within=1d", "RENEWED-BY +SELF-RENEWAL\n.*"+serial+`[^\n]* `+s.serial("web")+` \(new key\) +from token `+token.Name)
	s.ok("certificate list --name=bücher", "renews "+serial)

	_, enroll = s.createToken("@once", "--common-name=once --usage=client-auth --self-renewal=false")
	machine.ok(enroll+" -o json", `"caUpdated": true,\s+"signerName": "pinnace.dev/client"`)
	machine.fails("certificate renew @once --force", "cannot load a kubeconfig")
}

func testTokenCreation(_ *testing.T, s session) {
	s.ok("token create --dns=*.a.test", `^Warning: other machines cannot reach https://127[^\n]*\nCreated token \w+ [^\n]*\n`+
		`echo \S+ \| pinnace certificate enroll a.test --token-file=- --server=https://\S+ --fingerprint=sha256:[0-9a-f]{64}\n$`)
	s.fails("token create --dns=bank.test", `rule "no-banks": not for banks\n[^\n]*no token was created`)
	s.fails("token create --dns=a.test --signer=example.net/absent", "example.net/absent")
	s.newUser("tom", "--group=requesters").fails("token create --dns=a.test", `"tom" cannot create resource "enrollmenttokens"`)
	for flags, want := range map[string]string{
		"": "needs a name", "--group=a --dns=a.test": "requires --login", "--login=a --dns=a.test": "cannot be combined", "--dns=a.test --ttl=31d": "between 1s and 30d",
		"--dns=a.test --server-address=http://a.test": "https://host", "--login=a --signer=pinnace.dev/client": "cannot log in", "--dns=a.test --path=/etc/": "end in a file name",
	} {
		s.start("token create "+flags).exits(exitUsage, want)
	}
}

func testTokenDifferences(t *testing.T, s session) {
	const (
		limited     = " --dns=a.test --signer=example.com/limited --duration="
		unreachable = `^Warning: other machines[^\n]*\n`
	)
	for duration, warning := range map[string]string{
		"90d": "Warning: signer example.com/limited would shorten the lifetime to 30d\n",
		"1h":  "Warning: signer example.com/limited would extend the lifetime to 24h\n",
		"30d": "",
	} {
		s.ok("token create"+limited+duration, unreachable+warning+"Created")
	}
	s.ok("token create --dns=a.test --duration=1h", unreachable+"Created")
	s.ok("certificate request @a --approve"+limited+"90d", `^Warning: [^\n]* shortened the lifetime to 30d\nIssued`)

	// No flag sets a name that a signer drops.
	var messages output
	report := func(format string, args ...any) { fmt.Fprintf(&messages, format+"\n", args...) }
	client, err := caclient.New(t.Context(), s.restConfig(), "", report)
	require.NoError(t, err)
	subject := pkix.Name{CommonName: "a.test", ExtraNames: []pkix.AttributeTypeAndValue{{Type: []int{2, 5, 4, 12}, Value: "boss"}}}
	_, err = enrollment.TokenRequest{
		Report: report, TTL: time.Hour, Template: &x509.CertificateRequest{Subject: subject, DNSNames: []string{"a.test"}},
	}.Run(t.Context(), client)
	require.NoError(t, err)
	if got := messages.String(); strings.Count(got, "title=boss") != 1 {
		t.Errorf("want one warning about the title, got %q", got)
	}
}

func testUnusableTokens(_ *testing.T, s session) {
	_, expiring := s.createToken("@late", "--dns=late.test --ttl=10s")
	token, enroll := s.createToken("@deleted", "--dns=deleted.test")
	s.fails("token delete absent enrollmenttoken/"+token.Name, `token "absent" not found.*Deleted token `+token.Name)
	s.machine().fails(enroll, "does not know token "+token.Name+": it was deleted.*token create")
	require.Eventually(s.t, func() error {
		return ts.DiffError(true, strings.Contains(s.ok("token list", ""), "Expired"))
	})
	s.machine().fails(expiring, `enrollment token \w+ expired at.*token create`)
	ts.WriteFile(s.t, s.path("damaged"), token.Token+"!")
	s.machine().fails(enroll+" --token-file=@damaged", "^error: reading the token from \\S+: an enrollment token has the form pinnace-enroll.NAME.SECRET\n$")
}

// testFirstContact checks that the token is neither sent to the wrong server nor used up by a command that cannot finish.
func testFirstContact(t *testing.T, s session) {
	_, enroll := s.createToken("@first", "--dns=first.test")
	// The other server relays the real roots, but has no certificate from them.
	other := s.proxy(rest.AnonymousClientConfig(s.restConfig()), func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
		if r.Header.Get("Authorization") != "" {
			t.Error("the token was sent to a server without the fingerprint")
		}
		forward.ServeHTTP(w, r)
	})
	machine := s.machine()
	machine.fails(enroll+" --server="+other.URL, "unknown authority.*the token was not sent")
	machine.fails(enroll[:len(enroll)-8]+"00000000", "has the given fingerprint.*the token was not sent")
	machine.fails(strings.Replace(enroll, "@first", "@missing/first", 1), "cannot write to directory")
	require.NoError(t, os.Mkdir(s.path(".blocked.state"), 0o700))
	machine.fails(strings.Replace(enroll, "@first", "@blocked", 1), "blocked.state")
	machine.fails(strings.Replace(enroll, "certificate", "kubeconfig", 1), "cannot log in")
	machine.ok(enroll, "^Issued")
}

func testLostResponse(t *testing.T, s session) {
	var lose atomic.Bool
	proxy := s.proxy(rest.AnonymousClientConfig(s.restConfig()), loseResponse(&lose))
	address := " --server=" + proxy.URL + " --fingerprint=sha256:" + enrollauth.Fingerprint(proxy.Certificate())
	// retry runs a command whose response is lost, and runs it again. The second run must use the key that the first one kept.
	retry := func(s session, command, keyFile string) string {
		t.Helper()
		lose.Store(true)
		first := s.start(command)
		first.await("got no response")
		first.interrupt() // enroll would keep trying
		first.exits(exitFailure, "got no response.*run the same command again")
		key := s.read(keyFile)
		lose.Store(false)
		s.ok(command, "Issued|Renewed")
		return key
	}
	token, enroll := s.createToken("@lost", "--dns=lost.test")
	withoutAddress := func(command string) string { return command[:strings.Index(command, " --server=")] }
	if key := retry(s.machine(), withoutAddress(enroll)+address, "lost.key"); key != s.read("lost.key") {
		t.Error("enrollment replaced the key")
	}
	s.ok("token list", token.Name+`[^\n]* Used +`+s.serial("lost"))
	if key := retry(s.machine(), "certificate renew @lost --force --new-key", "lost.key.new"); key != s.read("lost.key") {
		t.Error("the renewal did not install the key that it kept")
	}
	s.verify("lost")
	retry(s.through(loseResponse(&lose)), "certificate request @approved --dns=lost.test --approve", "approved.key")
	s.verify("approved")
}

func testSignerOptsIn(t *testing.T, s session) {
	const request = "certificate request --dns=self.test --signer=example.com/self "
	s.ok(request+"@direct --approve", "It renews itself")
	// This user cannot read records, and cannot get another certificate without approval.
	requester := s.newUser("sam", "--group=requesters")
	waiting := requester.start(request + "@approved")
	s.ok("certificate approve "+waiting.await(`approve (\S+)\n`), "approved")
	waiting.exits(0, "It renews itself")
	for _, user := range []session{s.machine(), requester} {
		for _, name := range []string{"direct", "approved"} {
			user.ok("certificate renew --force --timeout=20s @"+name, "^Renewed")
		}
	}

	// The address can be given again, also if the state file is lost.
	saved := certfiles.Set(s.path("direct")).Server()
	require.NoError(t, os.Remove(s.path(".direct.state")))
	ts.WriteFile(t, s.path("root.crt"), saved.Roots)
	s.machine().fails("certificate renew @direct", "cannot load a kubeconfig")
	s.machine().fails("certificate renew @direct --server="+saved.URL, "unknown authority\n[^\n]*set --certificate-authority")
	s.machine().ok("certificate renew @direct --certificate-authority=@root.crt --server="+saved.URL, `^\S+ is due for renewal`)
	s.machine().ok("certificate renew @direct --force", "^Renewed")

	// What self-renewal cannot do falls back to the kubeconfig.
	s.ok("certificate renew @direct --force --approve --signer=pinnace.dev/serving", "trying your kubeconfig.*does not renew itself.*Renewed")
	s.machine().fails("certificate renew @direct", "cannot load a kubeconfig")
}

func testRevokedSelfRenewal(_ *testing.T, s session) {
	_, enroll := s.createToken("@gone", "--dns=gone.test")
	machine := s.machine()
	machine.ok(enroll, "^Issued")
	first := s.serial("gone")
	machine.ok("certificate renew @gone --force --new-key", "^Renewed")
	second := s.serial("gone")
	machine.ok("certificate renew @gone --force", "^Renewed")
	s.ok("certificate revoke --reason=superseded "+second, "Warning: certificate "+s.serial("gone")+" in the same series of renewals stays valid")
	machine.ok("certificate renew @gone", "is due for renewal")
	s.ok("certificate revoke "+first, "also revoked certificate "+s.serial("gone")+".*Revoked certificate "+first)
	for _, flags := range []string{"", "--force --new-key", "--watch"} {
		machine.fails("certificate renew @gone "+flags, `^error: certificate \w+ is revoked[^\n]*\n[^\n]*token create[^\n]*enroll --new-key`)
	}
	_, enroll = s.createToken("@gone", "--dns=gone.test")
	machine.fails(enroll, "was revoked.*--new-key")
	machine.ok(enroll+" --new-key", "Issued")
	machine.ok("certificate renew @gone --force", "^Renewed")
}

func testKubeconfigEnrollment(t *testing.T, s session) {
	_, enroll := s.createToken("@ada", "--login=ada --group=dev,ops --duration=1d")
	machine, ada := s.machine(), session{t: t, kubeconfig: s.path("ada")}
	ts.WriteFile(t, s.path("ada"), "precious")
	machine.fails(enroll, "already exists")
	require.NoError(t, os.Remove(s.path("ada")))
	machine.ok(enroll, "^Issued.*kubeconfig renew")
	ada.authenticatesAs("ada")
	if info, err := os.Stat(s.path("ada")); err != nil || info.Mode() != 0o600 {
		t.Errorf("the kubeconfig does not have mode 0600: %v, %v", info, err)
	}
	if keys, _ := filepath.Glob(s.path(".*.key")); len(keys) > 0 {
		t.Errorf("the key remains in %q", keys)
	}

	before := "# a comment\n" + s.read("ada")
	ts.WriteFile(t, s.path("ada"), before)
	machine.ok("kubeconfig renew @ada", `^\S+ada is due for renewal`)
	machine.start("kubeconfig renew @ada --force", "--reload-command=echo reloaded").exits(0, "^reloaded\nRenewed")
	ada.authenticatesAs("ada")
	for line := range strings.Lines(before) {
		if strings.Contains(s.read("ada"), line) == strings.Contains(line, "client-certificate-data") {
			t.Errorf("want only the certificate to change, but the line %.40q differs from that", line)
		}
	}
	s.ok("certificate revoke @ada", "Revoked")
	machine.fails("kubeconfig renew @ada --force", "is revoked.*kubeconfig enroll")

	// Any other kubeconfig logs in to request its renewal.
	plain := s.newUser("paul", "--group=requesters")
	waiting := machine.start("kubeconfig renew @paul.kubeconfig --force")
	s.ok("certificate approve "+waiting.await(`approve (\S+)\n`), "approved")
	waiting.exits(0, "Renewed")
	plain.authenticatesAs("paul")
	machine.fails("kubeconfig renew @paul.kubeconfig --context=absent", `no user for the context "absent"`)
}

func testTokenInEnvironment(t *testing.T, s session) {
	token, enroll := s.createToken("@env", "--dns=env.test")
	t.Setenv("PINNACE_TOKEN", token.Token)
	s.machine().ok(enroll+" --token-file=", "^Issued")
	s.machine().start("certificate renew @env --force", `--reload-command=echo "token=$PINNACE_TOKEN."`).exits(0, `^token=\.\nRenewed`)

	// A kubeconfig for another server is not used, even if self-renewal fails.
	unrelated := s.through(func(w http.ResponseWriter, r *http.Request, _ http.Handler) {
		t.Errorf("an unrelated server got a request for %s", r.URL)
		http.NotFound(w, r)
	})
	ts.WriteFile(t, unrelated.kubeconfig, strings.Replace(s.read("proxy.kubeconfig"), "user: {}", "user: {token: unrelated}", 1))
	t.Setenv("KUBECONFIG", unrelated.kubeconfig)
	s.machine().ok("certificate renew @env --force", "^Renewed")
	s.ok("certificate revoke @env.crt", "Revoked")
	s.machine().fails("certificate renew @env", "^error: [^\n]*is revoked")
	t.Setenv("KUBECONFIG", s.kubeconfig)
	s.machine().ok("certificate renew @env --force --new-key --approve", "trying your kubeconfig.*Renewed")
}

func testUnattendedRotation(t *testing.T, s session) {
	machine := s.machine()
	_, enroll := s.createToken("@node", "--dns=node.test --signer=example.com/rotating")
	machine.ok(enroll, "^Issued")
	_, enroll = s.createToken("@login", "--login=lou")
	machine.ok(enroll, "^Issued")
	files := machine.start("certificate renew @node --watch --check-interval=1s")
	login := machine.start("kubeconfig renew @login --watch --check-interval=1s")
	files.await("is due for renewal")
	login.await("is due for renewal")
	roots := func(want int) {
		t.Helper()
		require.Eventually(t, func() error {
			return ts.DiffError(want, strings.Count(certfiles.Set(s.path("node")).Server().Roots, "BEGIN"))
		})
	}

	_, enroll = s.createToken("@idle", "--dns=idle.test --signer=example.com/rotating")
	machine.ok(enroll, "^Issued")
	s.ok("ca rotate rotating --publish-for=0s", "signs now")
	files.await("(?s)because its CA has a new key.*Renewed")
	s.ok("certificate list --retiring --state=valid --not-renewed", "^SERIAL[^\n]*\n"+s.serial("idle")+"[^\n]*\n$")
	s.ok("ca retire rotating --force", "no longer trusts")

	s.ok("ca rotate pinnace", "Published")
	roots(2)
	login.await("Updated")
	_, enroll = s.createToken("@during", "--dns=during.test")
	s.ok("ca rotate pinnace --publish-for=0s", "signs now")
	login.await("Renewed")
	s.ok("ca retire pinnace --force", "no longer trusts")
	roots(1)
	login.await("(?s)Renewed.*Updated")
	for _, watch := range []*backgroundCommand{files, login} {
		watch.interrupt()
		watch.exits(0, "")
	}
	machine.ok(enroll, "^Issued")
	machine.ok("certificate renew @node --force", "Renewed")
	machine.ok("kubeconfig renew @login --force", "Renewed")
	s.verify("node")
	if got := strings.Count(string(session{t: t, kubeconfig: s.path("login")}.restConfig().CAData), "BEGIN"); got != 1 {
		t.Errorf("the kubeconfig has %d roots, want only the new one", got)
	}
	session{t: t, kubeconfig: s.path("login")}.authenticatesAs("lou")
}
