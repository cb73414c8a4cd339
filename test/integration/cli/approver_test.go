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
	"regexp"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"
	certificatesv1 "k8s.io/api/certificates/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	certificatesclient "k8s.io/client-go/kubernetes/typed/certificates/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/pinnace-io/pinnace/cmd/pinnace/app"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	typedpki "github.com/pinnace-io/pinnace/pkg/generated/clientset/typed/pki/v1alpha1"
)

func TestApprover(t *testing.T) {
	runWithServer(t, map[string]func(*testing.T, session){
		"review": testReview, "replaced request": testReplacedRequest, "requester's text": testRequesterText,
		"replaced while printed": testReplacedWhilePrinted, "revoked without a record": testRevokedWithoutRecord,
	})
}

// csrsAs returns a client that impersonates a requester, or the session's own if name is empty.
func (s session) csrsAs(name string, groups ...string) certificatesclient.CertificateSigningRequestInterface {
	config, err := clientcmd.BuildConfigFromFlags("", s.kubeconfig)
	require.NoError(s.t, err)
	if name != "" {
		config.Impersonate = rest.ImpersonationConfig{UserName: name, Groups: append(groups, "requesters")}
	}
	return kubernetes.NewForConfigOrDie(config).CertificatesV1().CertificateSigningRequests()
}

// submitCSR creates a CSR for a TLS server, and returns its UID.
func submitCSR(
	t *testing.T, csrs certificatesclient.CertificateSigningRequestInterface, name string, template *x509.CertificateRequest, seconds *int32,
) string {
	t.Helper()
	der, err := x509.CreateCertificateRequest(nil, template, ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)))
	require.NoError(t, err)
	csr, err := csrs.Create(t.Context(), &certificatesv1.CertificateSigningRequest{
		Name: name,
		Spec: certificatesv1.CertificateSigningRequestSpec{
			SignerName: "pinnace.dev/serving", Usages: []certificatesv1.KeyUsage{certificatesv1.UsageServerAuth}, ExpirationSeconds: seconds,
			Request: pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE REQUEST", Bytes: der}),
		},
	}, metav1.CreateOptions{})
	require.NoError(t, err)
	return string(csr.UID)
}

func (s session) wantPending(name string) {
	s.t.Helper()
	csr, err := s.csrsAs("").Get(s.t.Context(), name, metav1.GetOptions{})
	require.NoError(s.t, err)
	if len(csr.Status.Conditions) > 0 {
		s.t.Fatalf("CSR %s has the conditions %v, want none", name, csr.Status.Conditions)
	}
}

func testReview(t *testing.T, s session) {
	template := &x509.CertificateRequest{Subject: pkix.Name{CommonName: "web", Organization: []string{"shop"}}}
	var sans strings.Builder
	for i := range 120 { // more than a table or a record shows
		template.DNSNames = append(template.DNSNames, fmt.Sprintf("web-%d.test", i))
		fmt.Fprintf(&sans, "  SAN        DNS:web-%d.test\n", i)
	}
	uid := submitCSR(t, s.csrsAs("rita"), "web", template, new(int32(2*24*3600)))
	review := "CSR web in certificates.k8s.io\n  UID        " + uid + `
  Requester  rita
  Groups     requesters, system:authenticated
  Signer     pinnace.dev/serving
  Subject    CN=web,O=shop
` + sans.String() + `  Usages     server auth
  Lifetime   2d, within the signer's limits
`
	const result = "certificatesigningrequest.certificates.k8s.io/web approved"
	if diff := cmp.Diff(review+result+" (dry run)\n", s.ok("certificate approve web --dry-run", "")); diff != "" {
		t.Errorf("the output of a dry run (-want +got):\n%s", diff)
	}
	s.ok("certificate deny web --dry-run -o json",
		`"dryRun": true.*"uid": "`+uid+`".*"subject": "CN=web,O=shop".*"DNS:web-119.test".*"expirationSeconds": 172800`)
	s.wantPending("web")
	if stdout := s.ok("certificate approve web", "^"+regexp.QuoteMeta(review)); stdout != result+"\n" {
		t.Errorf("stdout is %q, want only the line that scripts read", stdout)
	}
	s.fails("certificate deny web --dry-run", "already approved")
}

func testReplacedRequest(t *testing.T, s session) {
	csrs := s.csrsAs("rita")
	reviewed := submitCSR(t, csrs, "swap", &x509.CertificateRequest{DNSNames: []string{"harmless.test"}}, nil)
	require.NoError(t, s.csrsAs("").Delete(t.Context(), "swap", metav1.DeleteOptions{}))
	current := submitCSR(t, csrs, "swap", &x509.CertificateRequest{DNSNames: []string{"other.test"}}, nil)
	s.fails("certificate approve swap --uid="+reviewed, `CSR "swap" has the UID `+current+", not "+reviewed)
	s.start("certificate approve swap --uid=").exits(exitUsage, "--uid must not be empty")
	s.start("certificate approve swap web --uid="+current).exits(exitUsage, "--uid needs exactly one NAME")
	s.fails("certificate approve pcsr/swap", "serves no renamed CSRs")
	s.wantPending("swap")
	s.ok("certificate approve swap --uid="+current, "Subject +<none>.*DNS:other.test.*Lifetime +not requested, so the signer's maximum\n.*swap approved")
}

// hookedOutput calls a function before each write.
type hookedOutput struct {
	output
	hook func()
}

func (o *hookedOutput) Write(p []byte) (int, error) {
	o.hook()
	return o.output.Write(p)
}

func testReplacedWhilePrinted(t *testing.T, s session) {
	csrs := s.csrsAs("rita")
	submitCSR(t, csrs, "race", &x509.CertificateRequest{DNSNames: []string{"harmless.test"}}, nil)
	out := &hookedOutput{hook: sync.OnceFunc(func() {
		require.NoError(t, s.csrsAs("").Delete(t.Context(), "race", metav1.DeleteOptions{}))
		submitCSR(t, csrs, "race", &x509.CertificateRequest{DNSNames: []string{"other.test"}}, nil)
	})}
	code := app.Execute(t.Context(), []string{"certificate", "approve", "race", "--kubeconfig=" + s.kubeconfig}, out, out)
	if code != exitFailure || !regexp.MustCompile(`(?s)DNS:harmless.test.*"race" was replaced`).MatchString(out.String()) {
		t.Errorf("exit code is %d, want a failure that names the replacement:\n%s", code, out)
	}
	s.wantPending("race")
}

func testRequesterText(t *testing.T, s session) {
	const requester = "eve\u009b2J\u202e\U000e0001"
	submitCSR(t, s.csrsAs(requester, "a, b\u009b"), "text", &x509.CertificateRequest{
		Subject: pkix.Name{CommonName: "a\x1b[2J\n  SAN        DNS:harmless.test"}, DNSNames: []string{"b\r\x1b[1A.test"},
	}, nil)
	text := s.ok("certificate approve text --dry-run", `Groups +"a, b\\u009b", requesters`)
	if got := strings.Count(text, "\n  SAN "); got != 1 {
		t.Errorf("got %d lines with a SAN, want 1:\n%s", got, text)
	}
	encoded := s.ok("certificate approve text --dry-run -o json", "")
	if strings.ContainsFunc(text+encoded, func(r rune) bool { return r != '\n' && !strconv.IsGraphic(r) }) {
		t.Errorf("the output has a control character: %+q", text+encoded)
	}
	var decoded struct{ Items []struct{ Requester string } }
	require.NoError(t, json.Unmarshal([]byte(encoded), &decoded))
	if got := decoded.Items[0].Requester; got != requester {
		t.Errorf("the requester in JSON is %+q, want %+q", got, requester)
	}
}

func testRevokedWithoutRecord(t *testing.T, s session) {
	const list = "certificate list --state=revoked --signer=example.com/rotating"
	for _, name := range []string{"kept", "lost"} {
		s.ok("certificate request @"+name+" --signer=example.com/rotating --dns="+name+".test", "Issued")
	}
	lost := s.serial("lost")
	require.NoError(t, s.records().Delete(t.Context(), lost, metav1.DeleteOptions{}))
	s.ok("certificate revoke "+lost+" --authority=rotating", "is on the CRL")
	s.ok(list, `^SERIAL[^\n]*\n`+lost+` +<none> +<none> +example.com/rotating +<none> +<none> +Revoked\n$`)

	// A certificate is listed once, however many revocations it has.
	for _, name := range []string{"kept", "lost"} {
		s.ok("certificate revoke @"+name+".crt", "")
		s.ok("certificate revoke @"+name+".crt --reason=keyCompromise", "")
		s.ok(list+" --name="+name, `^SERIAL[^\n]*\n`+s.serial(name)+` +CN=`+name+`.test +DNS:`+name+`.test [^\n]*Z +Revoked\n$`)
	}
	if got := strings.Count(s.ok(list, ""), "Revoked"); got != 2 {
		t.Errorf("%d certificates are listed, want 2", got)
	}
	s.ok(list+" --name=lost -o json", `"revocationReason": "keyCompromise".*"state": "Revoked"`)
	s.ok("certificate list --state=revoked --signer=example.test/urgent", "^No certificates")
	s.ok("certificate list --name=lost", "^No certificates")
}

func (s session) records() typedpki.IssuedCertificateInterface {
	config, err := clientcmd.BuildConfigFromFlags("", s.kubeconfig)
	require.NoError(s.t, err)
	return typedpki.NewForConfigOrDie(config).IssuedCertificates()
}
