// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package cli

import (
	"crypto/ed25519"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/util/cert"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/cli/enrollment"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

const testSigners = `
apiVersion: pinnace.dev/v1alpha1
kind: SignersConfiguration
authorities: [{name: serving}, {name: rotating}, {name: urgent}, {name: domain}]
signers:
- {signerName: kubernetes.io/kube-apiserver-client, authority: pinnace}
- signerName: pinnace.dev/serving
  authority: serving
  rules: [{name: no-banks, expression: "!('bank.test' in csr.dnsNames)", message: not for banks}]
- {signerName: example.com/rotating, authority: rotating, approval: [{name: all, expression: "true"}]}
- {signerName: example.test/urgent, authority: urgent, approval: [{name: all, expression: "true"}]}
- {signerName: example.org/*, authority: domain}
`

func TestCertificateCommands(t *testing.T) {
	runWithServer(t, map[string]func(*testing.T, session){
		"request": testRequest, "existing request": testExistingRequest, "resume": testResume, "refusal": testRefusal, "signers": testSignerChoice,
		"renew": testRenew, "revoke": testRevoke, "user": testUser, "rotate": testRotate,
	})
}

func runWithServer(t *testing.T, tests map[string]func(*testing.T, session)) {
	t.Helper()
	admin := startServer(t, testSigners)
	for name, test := range tests {
		t.Run(name, func(t *testing.T) { test(t, admin.forSubtest(t)) })
	}
}

// startServer starts a server on which the group "requesters" may request certificates, and returns its administrator's session.
func startServer(t *testing.T, signers string) session {
	t.Helper()
	dir := t.TempDir()
	t.Setenv("XDG_CACHE_HOME", filepath.Join(dir, "cache"))
	ts.WriteFile(t, filepath.Join(dir, "signers.yaml"), signers)
	config := ts.StartEnvironment(t, &envtest.Environment{DataDir: filepath.Join(dir, "data"), Args: []string{"--signers-config=" + filepath.Join(dir, "signers.yaml")}})
	_, err := kubernetes.NewForConfigOrDie(config).RbacV1().ClusterRoleBindings().Create(t.Context(), &rbacv1.ClusterRoleBinding{
		Name:     "requesters",
		RoleRef:  rbacv1.RoleRef{Kind: "ClusterRole", Name: "pinnace:certificate-requester"},
		Subjects: []rbacv1.Subject{{Kind: rbacv1.GroupKind, Name: "requesters"}},
	}, metav1.CreateOptions{})
	require.NoError(t, err)
	return session{kubeconfig: filepath.Join(dir, "data", "admin.kubeconfig")}
}

func testRequest(t *testing.T, s session) {
	const request = "certificate request @web --approve --dns=Web.test,*.bücher.test --ip=::1 --uri=spiffe://a.test/b --organization=Acme --duration=2d"
	s.ok(request, `^Issued certificate \w+, valid until .*web.key\n.*web.crt\n.*web-ca.crt\n$`)
	first, key := s.verify("web"), s.read("web.key")
	got := fmt.Sprint(first.Subject, first.DNSNames, first.IPAddresses, first.URIs, first.ExtKeyUsage, first.NotAfter.Sub(first.NotBefore))
	if want := "CN=web.test,O=Acme [web.test *.xn--bcher-kva.test] [::1] [spiffe://a.test/b] [serverAuth] 48h0m0s"; got != want {
		t.Errorf("certificate is %s, want %s", got, want)
	}
	if info, err := os.Stat(s.path("web.key")); err != nil || info.Mode() != 0o600 {
		t.Errorf("the key file does not have mode 0600: %v, %v", info, err)
	}

	seen := map[string]bool{certs.Serial(first.SerialNumber): true}
	for range 2 {
		var result enrollment.Result
		require.NoError(t, json.Unmarshal([]byte(s.ok(request+" -o json", "^Using the existing key")), &result))
		if serial := certs.Serial(s.verify("web").SerialNumber); seen[serial] || serial != result.SerialNumber || s.read("web.key") != key {
			t.Errorf("want a new certificate for the same key, got %+v", result)
		}
		seen[result.SerialNumber] = true
	}
	s.fails(request+" --key-type=rsa-2048", "is of type ecdsa-p256, not rsa-2048: add --new-key")
	s.ok(request+" --key-type=rsa-2048 --new-key", "^Issued")
	if got := s.verify("web"); got.KeyUsage&x509.KeyUsageKeyEncipherment == 0 {
		t.Errorf("the %s certificate has the key usages %b", got.PublicKeyAlgorithm, got.KeyUsage)
	}
	require.NoError(t, os.Rename(s.path("web.key"), s.path("moved.key")))
	s.fails(request, "web.crt already exists and is for a different key")
	s.ok(request+" --key=@moved.key", "key +\\S+moved.key")
	s.fails("certificate request @missing/web --dns=a.test", "cannot write to directory")
}

func testExistingRequest(t *testing.T, s session) {
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	request, err := cert.MakeCSR(key, &pkix.Name{CommonName: "tomcat"}, []string{"tomcat.test"}, nil)
	require.NoError(t, err)
	ts.WriteFile(t, s.path("tomcat.csr"), strings.NewReplacer("CERTIFICATE", "NEW CERTIFICATE", "\n", "\r\n").Replace(string(request)))
	s.ok("certificate request @tomcat --csr=@tomcat.csr --approve", `Z\n  certificate`)
	s.fails("certificate renew @tomcat", "tomcat.key does not exist: set --key or --csr")
	s.ok("certificate renew @tomcat --csr=@tomcat.csr --force --approve", "^Renewed")
	if request, err = cert.MakeCSR(key, &pkix.Name{CommonName: "tomcat"}, []string{"other.test"}, nil); err != nil {
		t.Fatal(err)
	}
	ts.WriteFile(t, s.path("stale.csr"), string(request))
	s.fails("certificate renew @tomcat --csr=@stale.csr --force --approve", "stale.csr has other names than")
	// A signer may copy the common name into the DNS names, so the extra name "tomcat" does not count as a change.
	if request, err = cert.MakeCSR(key, &pkix.Name{CommonName: "tomcat"}, []string{"tomcat", "tomcat.test"}, nil); err != nil {
		t.Fatal(err)
	}
	ts.WriteFile(t, s.path("equal.csr"), string(request))
	s.ok("certificate renew @tomcat --csr=@equal.csr", "is due for renewal")
	content, err := certs.EncodeKey(key, certs.PKCS8)
	require.NoError(t, err)
	ts.WriteFile(t, s.path("tomcat.key"), string(content))
	s.verify("tomcat")
	s.ok("certificate request @other --dns=other.test --approve", "^Issued")
	s.fails("certificate request @other --csr=@tomcat.csr", "other.key is not the key of")
}

func testResume(t *testing.T, s session) {
	const request = "certificate request @slow --dns=slow.test"
	requester := s.newUser("rita", "--group=requesters")
	waiting := requester.start(request)
	waiting.await("Waiting for approval of CSR slow. To approve it, run: pinnace certificate approve slow\n")
	waiting.interrupt()
	waiting.exits(exitFailure, "interrupted while waiting for approval of CSR slow\n.*slow.key is kept")
	requester.fails(request+" --approve", "Resuming CSR slow\n.*forbidden.*an approver can run")

	// A different request with the same name must not reuse or approve the pending CSR.
	other := session{t: t, kubeconfig: s.kubeconfig, dir: t.TempDir()}
	other.ok(request+" --approve --via-csr -o json", `"csr": "slow-[0-9a-f]{8}"`)
	session{t: t, kubeconfig: s.kubeconfig, dir: t.TempDir()}.ok(request+" --approve", "^Issued")

	waiting = requester.start(request)
	waiting.await("Resuming CSR slow\n")
	s.fails("certificate approve absent slow", `CSR "absent" not found.*certificatesigningrequest.certificates.k8s.io/slow approved`)
	waiting.exits(0, "Issued")
	s.verify("slow")
	s.ok("certificate approve slow -o json", `"requester": "rita"`)
	s.fails("certificate deny slow", "already approved")
}

func testRefusal(_ *testing.T, s session) {
	s.fails("certificate request @bank --dns=bank.test --approve", `signer pinnace.dev/serving refused the request: rule "no-banks": not for banks\n$`)
	s.fails("certificate request @bank --dns=bank.test --approve --via-csr", `signer pinnace.dev/serving refused CSR bank: rule "no-banks": not for banks\n$`)
	waiting := s.start("certificate request @denied --dns=denied.test")
	s.start("certificate deny "+waiting.await(`approve (\S+)\n`), "--message=no\x1b[2J\nway").exits(0, "denied\n$")
	waiting.exits(exitFailure, `CSR denied was denied: no\\x1b\[2J way\n$`)
	s.ok("certificate request @denied --dns=denied.test --approve --via-csr", "Submitting a new CSR, because CSR denied was denied.*Issued")
}

func testSignerChoice(t *testing.T, s session) {
	s.ok("certificate request @kiosk --common-name=kiosk --signer=example.org/any --approve", "^Issued")
	if got := s.verify("kiosk").ExtKeyUsage; !cmp.Equal(got, []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}) {
		t.Errorf("usages are %v, want only client auth", got)
	}
	for _, name := range []string{"example.org/any", "domain"} {
		if got := s.ok("ca bundle "+name, ""); got != s.read("kiosk-ca.crt") {
			t.Errorf("the bundle of %s is %s, want the content of kiosk-ca.crt", name, got)
		}
	}
	s.fails("ca bundle absent", `CA "absent" not found; the CAs are: domain, pinnace, rotating, serving, urgent`)
	s.fails("certificate request @external --dns=a.test --signer=example.net/a --approve --timeout=10s",
		"these signers have one: example.com/rotating, example.org/\\*, .*timed out after 10s while waiting for signer example.net/a")
}

func testRenew(t *testing.T, s session) {
	s.ok("certificate request @app --dns=app.test --organization=b --organization=a --usage=serverAuth,client-auth --duration=1h --approve", "^Issued")
	first, key := s.verify("app"), s.read("app.key")
	const reload = "--reload-command=echo >> @reloads"
	s.start("certificate renew @app.crt --approve", reload).exits(0, `^\S+app.crt is due for renewal at`)
	s.start("certificate renew @app --approve --force", "--reload-command=exit 3").exits(exitFailure, "reload command failed.*exit status 3.*Renewed")
	for range 2 {
		s.start("certificate renew @app --approve", reload).exits(0, "is due for renewal")
	}
	if got := s.read("reloads"); got != "\n" {
		t.Errorf("the failed reload was retried %d times, want once", len(got))
	}
	if s.verify("app").Equal(first) || s.read("app.key") != key {
		t.Error("want a new certificate for the same key")
	}
	s.ok("certificate renew @app --approve --force --new-key", "^Renewed")
	describe := func(c *x509.Certificate) string {
		return fmt.Sprint(string(c.RawSubject), c.DNSNames, c.KeyUsage, c.ExtKeyUsage, c.NotAfter.Sub(c.NotBefore).Round(time.Minute))
	}
	if diff := cmp.Diff(describe(first), describe(s.verify("app"))); diff != "" || s.read("app.key") == key {
		t.Errorf("want a new key and otherwise the same certificate fields (-first +renewed):\n%s", diff)
	}

	// The certificate is due for renewal two seconds after it is issued.
	watch := s.start("certificate renew @app --approve --watch --renew-before=59m58s")
	watch.await("Renewed")
	watch.interrupt()
	watch.exits(0, "")
}

func testRevoke(t *testing.T, s session) {
	s.ok("certificate request @leaked --dns=leaked.test --approve", "^Issued")
	leaked := s.verify("leaked")
	serial := certs.Serial(leaked.SerialNumber)
	s.ok("certificate list --name=leaked --since=1h", `^SERIAL .*\n`+serial+` +CN=leaked.test +DNS:leaked.test +pinnace.dev/serving +kubernetes-admin +\S+ +Valid\n$`)
	s.ok("certificate revoke --reason=key-compromise serial="+strings.ToUpper(serial), "^Revoked certificate "+serial+` \(CN=leaked.test\)\n$`)
	s.ok("certificate revoke @leaked.crt --reason=superseded", "the reason stays keyCompromise.*is already revoked")
	s.fails("ca crl pinnace.dev/serving", "is a signer; its CA is serving")
	s.fails("certificate revoke 0123456789abcdef", "0123456789abcdef")
	require.Eventually(t, func() error {
		var list pkiv1alpha1.IssuedCertificateList
		require.NoError(t, json.Unmarshal([]byte(s.ok("certificate list --name=leaked --state=revoked -o json", "")), &list))
		return ts.DiffError(1, len(list.Items))
	})
	block, _ := pem.Decode([]byte(s.ok("ca crl serving", "^-----BEGIN X509 CRL")))
	crl, err := x509.ParseRevocationList(block.Bytes)
	if err != nil || len(crl.RevokedCertificateEntries) != 1 || crl.RevokedCertificateEntries[0].SerialNumber.Cmp(leaked.SerialNumber) != 0 {
		t.Errorf("the CRL does not list the certificate: %v", err)
	}

	s.ok("certificate revoke 0123456789abcdef --authority=serving", "^Warning: no known certificate.*\nSerial number 0123456789abcdef is on the CRL of CA serving\n$")

	// This user cannot read IssuedCertificates, so the command must detect the revocation through the CRL.
	s.newUser("ray", "--group=requesters").fails("certificate renew @leaked --force", "was revoked at")
	s.fails("certificate renew @leaked --approve --new-key --watch", "was revoked at.*--force --new-key")
	s.fails("certificate request @leaked --dns=leaked.test --approve", "was revoked at.*--new-key")
	s.ok("certificate renew @leaked --approve --force --new-key", "^Warning: .*was revoked.*Renewed")
}

func testUser(t *testing.T, s session) {
	const create = "kubeconfig create Ada:1 --group=dev,ops"
	waiting := s.start(create)
	name := waiting.await(`approve (\S+)\n`)
	waiting.interrupt()
	waiting.exits(exitFailure, "the key is kept in")
	keyFile := waiting.await(`kept in (\S+);`)
	s.ok("certificate approve "+name, "approved")
	ts.WriteFile(t, s.path("ada.kubeconfig"), s.ok(create+" -o json", "^Resuming CSR ada-1\n"))
	if _, err := os.Stat(keyFile); err == nil {
		t.Errorf("the key file %s was not removed", keyFile)
	}
	config, err := clientcmd.LoadFromFile(s.path("ada.kubeconfig"))
	if err != nil || len(config.AuthInfos) != 1 {
		t.Fatalf("want a kubeconfig with one user, got %v, %v", config, err)
	}
	ada := session{t: t, kubeconfig: s.path("ada.kubeconfig")}
	ada.authenticatesAs("Ada:1")
	s.ok("certificate revoke @ada.kubeconfig", `^Revoked certificate \w+ \(CN=Ada:1,O=(dev|ops).O=(dev|ops)\)`)
	require.Eventually(t, func() error {
		return ts.DiffError(exitFailure, <-ada.start("ca list").code)
	})
	ada.fails("ca list", "rejected your credentials, which may be expired or revoked")

	ts.WriteFile(t, s.path("bob.kubeconfig"), s.start("kubeconfig create bob --approve", "--group=dev, ops").exits(0, "Issued"))
	s.ok("certificate revoke @bob.kubeconfig", `\(CN=bob,O=(dev|ops).O=(dev|ops)\)`)
}

// testRotate renews a certificate as a user who cannot read IssuedCertificates. The command must then identify the signer from
// the root certificates.
func testRotate(t *testing.T, s session) {
	requester := s.newUser("rob", "--group=requesters")
	requester.ok("certificate request @node --dns=node.test --signer=example.com/rotating", "Issued")
	old := s.verify("node")
	require.NoError(t, os.Remove(s.path(".node.state")))
	watch := requester.start("certificate renew @node --watch", "--reload-command=grep -c BEGIN @node-ca.crt")
	watch.await("is due for renewal")
	s.ok("ca retire rotating", "has no previous root")

	s.ok("ca rotate rotating", `Published the new root of CA rotating\n  key \w+ signs until .*\n  key \w+ signs from \S+\nMoved to the new key: 0 of 1 machine\n`)
	watch.await(`(?s)^2\n.*Updated \S+node-ca.crt`)
	s.ok("ca list", `rotating +\w+ +Active .*rotating +\w+ +Pending +2\S+ +2\S+ +example.com/rotating\n`)
	s.fails("ca retire rotating", "still signs")
	s.ok("ca rotate rotating --publish-for=0s", `already being rotated.*no longer signs.*signs now\nMoved`)
	if !s.verify("node").Equal(old) {
		t.Error("the certificate was renewed while its root was still trusted")
	}

	s.ok("certificate request @stale --dns=stale.test --signer=example.com/rotating --duration=3650d", "shortened the lifetime")
	s.ok("ca retire rotating --force", `no longer trusts key \w+\n$`)
	s.ok("certificate list --signer=example.com/rotating --state=retired", `^SERIAL .*\n`+certs.Serial(old.SerialNumber)+` [^\n]* Retired\n$`)
	s.fails("certificate revoke "+certs.Serial(old.SerialNumber), "was retired")
	watch.await("Renewed")
	if s.verify("node").Equal(old) || strings.Count(s.read("node-ca.crt"), "BEGIN") != 1 {
		t.Error("the files still depend on the retired root")
	}
	watch.interrupt()
	watch.exits(0, "its root is not in the trust bundle")
}
