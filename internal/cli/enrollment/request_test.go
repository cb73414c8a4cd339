// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package enrollment

import (
	"crypto/x509"
	"crypto/x509/pkix"
	"os"
	"testing"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/cli/certfiles"
	"github.com/pinnace-io/pinnace/internal/files/datadir"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

type usages = []certificatesv1.KeyUsage

func TestRequest(t *testing.T) {
	t.Parallel()
	withServer(t, "writes the files and the state", func(t *testing.T, s *fakeServer) {
		result := s.succeeds(s.request())
		certificate := s.installed()
		wantEqual(t, "names", certificate.DNSNames, []string{"web.test"})
		wantEqual(t, "usages", usagesOf(certificate), usages{"digital signature", "server auth"})
		wantEqual(t, "result", []string{result.CSR, result.SerialNumber, result.KeyFile, result.CAFile},
			[]string{"web", certs.Serial(certificate.SerialNumber), s.files.Key(), s.files.Roots()})
		wantEqual(t, "time until renewal", time.Until(result.RenewAfter), time.Until(dueAt(certificate, 10*time.Hour)))
		wantEqual(t, "saved signer", s.files.State(certificate).SignerName, DefaultSigner)
		wantEqual(t, "pending CSR", s.files.Pending(), certfiles.Pending{})
		wantEqual(t, "messages", s.messages, nil)
		s.wantRoots("web-ca")
	})
	withServer(t, "keeps the signer, usages and key type", func(t *testing.T, s *fakeServer) {
		first, second := s.request(), s.request()
		first.Signer, first.Usages, first.Key.Type = "example.com/a", usages{"digital signature", "client auth"}, "ed25519"
		s.succeeds(first)
		s.wantMessage("Warning: not writing " + s.files.Roots())
		old := s.installed()
		wantEqual(t, "reload after the first request", !s.files.IsFirstVersion(s.files.Version("")), false)
		second.Key.New = true
		wantEqual(t, "signer", s.succeeds(second).SignerName, "example.com/a")
		wantEqual(t, "reload after the second request", !s.files.IsFirstVersion(s.files.Version("")), true)
		wantEqual(t, "usages", usagesOf(s.installed()), first.Usages)
		wantEqual(t, "key type", keyTypeOf(s.installed().PublicKey), "ed25519")
		wantEqual(t, "same key", certfiles.SameKey(old.PublicKey, s.installed().PublicKey), false)
	})
	withServer(t, "submits a request file", func(t *testing.T, s *fakeServer) {
		// This extension requests server auth and client auth, but the default signer allows only server auth.
		purposes := pkix.Extension{Id: []int{2, 5, 29, 37}, Value: []byte("\x30\x14\x06\x08\x2b\x06\x01\x05\x05\x07\x03\x01\x06\x08\x2b\x06\x01\x05\x05\x07\x03\x02")}
		file, err := signRequest(&x509.CertificateRequest{
			Subject: pkix.Name{CommonName: "web.test"}, DNSNames: []string{"10.0.0.1"}, ExtraExtensions: []pkix.Extension{purposes},
		}, newCA(t, "unused").Signer)
		require.NoError(t, err)
		request := s.request()
		request.Key.RequestFile = string(s.files) + ".csr"
		require.NoError(t, os.WriteFile(request.Key.RequestFile, file.Raw, 0o600))
		wantEqual(t, "key file", s.succeeds(request).KeyFile, "")
		wantEqual(t, "usages", s.csrs["web"].Spec.Usages, usages{"digital signature", "server auth"})
		s.wantMessage("the IP address 10.0.0.1 as a DNS name")
		s.wantMessage("will reject the name web.test, because it is only the common name")
		s.wantMessage("asks for more than the certificate has: usage client auth")
	})
	withServer(t, "warns about what the signer changed", func(_ *testing.T, s *fakeServer) {
		s.tamper = func(c *x509.Certificate) { c.DNSNames, c.NotAfter = nil, time.Now().Add(12*time.Hour) }
		request := s.request()
		request.Duration = 24 * time.Hour
		s.succeeds(request)
		s.wantMessage("shortened the lifetime to 12h")
		s.wantMessage("left these out of the certificate: name web.test (DNS)")
	})
	withServer(t, "does not approve another CSR with the same name", func(t *testing.T, s *fakeServer) {
		other := &certificatesv1.CertificateSigningRequest{}
		s.csrs["web"] = other
		if name := s.succeeds(s.request()).CSR; name == "web" || len(other.Status.Conditions) > 0 {
			t.Errorf("used CSR %s, and the existing CSR has conditions %v; want a new CSR, and no conditions on the existing one", name, other.Status.Conditions)
		}
	})
	withServer(t, "replaces a denied CSR", func(t *testing.T, s *fakeServer) {
		s.refusal = &certificatesv1.CertificateSigningRequestCondition{Type: certificatesv1.CertificateDenied, Message: "not yours"}
		request := s.request()
		request.Approve = false
		s.fails(request, "CSR web was denied: not yours")
		s.refusal = nil
		s.succeeds(s.request())
		s.wantMessage("Submitting a new CSR, because CSR web was denied")
		wantEqual(t, "CSRs", s.created, 2)
	})
	withServer(t, "discards a compromised new key", func(t *testing.T, s *fakeServer) {
		s.refusal = &certificatesv1.CertificateSigningRequestCondition{Type: certificatesv1.CertificateFailed, Reason: signing.KeyCompromisedReason}
		request := s.request()
		request.Approve, request.Key.New = false, true
		s.fails(request, "web.key.new is removed")
		wantEqual(t, "next key exists", datadir.Exists(s.files.NextKey()), false)
	})
	withServer(t, "needs a new key after a revocation", func(t *testing.T, s *fakeServer) {
		request := s.request()
		s.succeeds(request)
		old := s.installed()
		s.revokeInstalled()
		s.fails(request, "run the command once with --new-key")
		request.Key.New = true
		s.succeeds(request)
		wantEqual(t, "same key", certfiles.SameKey(old.PublicKey, s.installed().PublicKey), false)
	})
}

func TestRequestSaysWhyItNeedsApproval(t *testing.T) {
	t.Parallel()
	const why = `no approval rule of signer pinnace.dev/serving matches; rule "team": use a name in your namespace`
	withServer(t, "no rule matches", func(t *testing.T, s *fakeServer) {
		s.declined = &metav1.StatusCause{Type: pkiv1alpha1.CauseApprovalRequired, Message: why}
		request := s.request()
		request.Approve = false
		s.fails(request, "while waiting for approval of CSR web")
		wantEqual(t, "first message", s.messages[0], "The request needs approval: "+why)
	})
	withServer(t, "an external signer", func(t *testing.T, s *fakeServer) {
		s.declined = &metav1.StatusCause{Type: pkiv1alpha1.CauseSignerNotServed, Message: "not served"}
		s.succeeds(s.request())
		wantEqual(t, "messages", s.messages, nil)
	})
}

func TestInterruptedRequest(t *testing.T) {
	t.Parallel()
	approve := func(s *fakeServer) { s.sign(s.csrs["web"]) }
	for name, test := range map[string]struct {
		meanwhile func(*fakeServer)
		message   string
		csrs      int
	}{
		"still pending":        {func(*fakeServer) {}, "Resuming CSR web", 1},
		"approved":             {approve, "Resuming CSR web", 1},
		"approved and deleted": {func(s *fakeServer) { approve(s); clear(s.csrs) }, "issued for the deleted CSR web", 1},
		"approved and expired": {func(s *fakeServer) { approve(s); time.Sleep(31 * time.Hour) }, "Using the existing key", 2},
		"deleted and expired":  {func(s *fakeServer) { approve(s); clear(s.csrs); time.Sleep(31 * time.Hour) }, "CSR web has expired", 2},
	} {
		withServer(t, name, func(t *testing.T, s *fakeServer) {
			request := s.request()
			request.Approve = false
			s.fails(request, "while waiting for approval of CSR web\n"+s.files.Key()+" is kept")
			s.wantMessage("To approve it, run: pinnace certificate approve web")
			wantEqual(t, "pending CSR", s.files.Pending().Name, "web")
			test.meanwhile(s)
			s.succeeds(s.request())
			s.wantMessage(test.message)
			wantEqual(t, "CSRs", s.created, test.csrs)
			wantEqual(t, "expired", time.Now().After(s.installed().NotAfter), false)
		})
	}
}

func TestRequestFailsWithoutWritingACertificate(t *testing.T) {
	t.Parallel()
	writeCA := func(s *fakeServer, path string) {
		require.NoError(s.t, os.WriteFile(path, userfile.EncodeCertificates(newCA(s.t, "corporate").Root()), 0o600))
	}
	for want, prepare := range map[string]func(*fakeServer, *Request){
		"no trust bundle is published":       func(s *fakeServer, _ *Request) { s.publish() },
		"holds CN=corporate":                 func(s *fakeServer, _ *Request) { writeCA(s, s.files.Roots()) },
		"exists and is for a different key":  func(s *fakeServer, _ *Request) { writeCA(s, s.files.Certificate()) },
		"is a CA certificate":                func(s *fakeServer, r *Request) { writeCA(s, s.files.Certificate()); r.Key.New = true },
		"is of type ecdsa-p256, not ed25519": func(s *fakeServer, r *Request) { s.succeeds(*r); r.Key.Type = "ed25519" },
		"put a certificate for a different key": func(s *fakeServer, _ *Request) {
			s.tamper = func(c *x509.Certificate) { c.PublicKey = s.ca.Signer.Public() }
		},
	} {
		withServer(t, want, func(t *testing.T, s *fakeServer) {
			request := s.request()
			prepare(s, &request)
			before, _ := os.ReadFile(s.files.Certificate())
			s.fails(request, want)
			after, _ := os.ReadFile(s.files.Certificate())
			wantEqual(t, "certificate file", string(after), string(before))
		})
	}
}

func TestNames(t *testing.T) {
	t.Parallel()
	template, err := Names{
		DNS: []string{"Web.Test.", "web.test", "*.bücher.test"}, IPs: []string{"[::1]"}, URIs: []string{"spiffe://a.test/web"}, Emails: []string{" a@b.test"},
	}.Template()
	require.NoError(t, err)
	wantEqual(t, "DNS names", template.DNSNames, []string{"web.test", "*.xn--bcher-kva.test"})
	wantEqual(t, "other names", []string{template.Subject.CommonName, template.IPAddresses[0].String(), template.URIs[0].String(), template.EmailAddresses[0]},
		[]string{"web.test", "::1", "spiffe://a.test/web", "a@b.test"})
	_, err = Names{DNS: []string{"10.0.0.1"}, IPs: []string{"web"}}.Template()
	wantError(t, err, "is an IP address: use --ip\n--ip \"web\" is not an IP address")
}

func TestParseUsages(t *testing.T) {
	t.Parallel()
	got, err := ParseUsages([]string{"serverAuth", "server-auth", "client auth"})
	require.NoError(t, err)
	wantEqual(t, "usages", got, usages{"digital signature", "server auth", "client auth"})
	_, err = ParseUsages([]string{"web"})
	wantError(t, err, `--usage "web" is not one of`)
}

func TestGenerateKey(t *testing.T) {
	t.Parallel()
	for _, keyType := range []KeyType{"ecdsa-p256", "ecdsa-p384", "ecdsa-p521", "rsa-1024", "ed25519"} {
		key, err := generateKey(keyType)
		require.NoError(t, err)
		wantEqual(t, "key type", keyTypeOf(key.Public()), keyType)
	}
	_, err := generateKey("ecdsa-p224")
	wantError(t, err, "set --key-type")
}
