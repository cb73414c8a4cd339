// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package issuance

import (
	"bytes"
	"crypto"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"encoding/pem"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const (
	apiClient      = certificatesv1.KubeAPIServerClientSignerName
	kubeletClient  = certificatesv1.KubeAPIServerClientKubeletSignerName
	kubeletServing = certificatesv1.KubeletServingSignerName

	manualReason = "ByPerson"
)

type request struct {
	signer   string
	template x509.CertificateRequest
	// key generates the key. It defaults to newECDSA.
	key    func() (crypto.Signer, error)
	usages []certificatesv1.KeyUsage
	// seconds is spec.expirationSeconds, or zero to leave it unset.
	seconds int32
}

func newECDSA() (crypto.Signer, error) { return ecdsa.GenerateKey(elliptic.P256(), rand.Reader) }
func newP521() (crypto.Signer, error)  { return ecdsa.GenerateKey(elliptic.P521(), rand.Reader) }
func newRSA() (crypto.Signer, error)   { return rsa.GenerateKey(rand.Reader, 2048) }
func newWeak() (crypto.Signer, error)  { return rsa.GenerateKey(rand.Reader, 1024) }
func newEd25519() (crypto.Signer, error) {
	_, key, err := ed25519.GenerateKey(rand.Reader)
	return key, err
}

func (r request) create(t *testing.T, client kubernetes.Interface) *certificatesv1.CertificateSigningRequest {
	t.Helper()
	if r.key == nil {
		r.key = newECDSA
	}
	key, err := r.key()
	require.NoError(t, err)
	der, err := x509.CreateCertificateRequest(rand.Reader, &r.template, key)
	require.NoError(t, err)
	csr := &certificatesv1.CertificateSigningRequest{
		GenerateName: "test-",
		Spec: certificatesv1.CertificateSigningRequestSpec{
			Request: pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE REQUEST", Bytes: der}), SignerName: r.signer, Usages: r.usages,
		},
	}
	if r.seconds != 0 {
		csr.Spec.ExpirationSeconds = new(r.seconds)
	}
	if csr, err = client.CertificatesV1().CertificateSigningRequests().Create(t.Context(), csr, metav1.CreateOptions{}); err != nil {
		t.Fatal(err)
	}
	return csr
}

func decide(t *testing.T, client kubernetes.Interface, csr *certificatesv1.CertificateSigningRequest, decision certificatesv1.RequestConditionType) {
	t.Helper()
	csr = csr.DeepCopy()
	csr.Status.Conditions = append(csr.Status.Conditions, certificatesv1.CertificateSigningRequestCondition{
		Type: decision, Status: corev1.ConditionTrue, Reason: manualReason,
	})
	if _, err := client.CertificatesV1().CertificateSigningRequests().UpdateApproval(t.Context(), csr.Name, csr, metav1.UpdateOptions{}); err != nil {
		t.Fatal(err)
	}
}

func awaitResult(t *testing.T, client kubernetes.Interface, name string) *certificatesv1.CertificateSigningRequest {
	t.Helper()
	var csr *certificatesv1.CertificateSigningRequest
	require.Poll(t, func() string {
		var err error
		if csr, err = client.CertificatesV1().CertificateSigningRequests().Get(t.Context(), name, metav1.GetOptions{}); err != nil {
			return err.Error()
		}
		for _, condition := range csr.Status.Conditions {
			if condition.Type == certificatesv1.CertificateFailed {
				return ""
			}
		}
		if len(csr.Status.Certificate) == 0 {
			return fmt.Sprintf("neither issued nor failed: %v", csr.Status.Conditions)
		}
		return ""
	})
	return csr
}

// outcome describes a CSR's conditions and certificate, one property per line. It also checks the properties that all
// certificates share.
func (s *server) outcome(t *testing.T, csr *certificatesv1.CertificateSigningRequest) []string {
	t.Helper()
	var lines []string
	for _, condition := range csr.Status.Conditions {
		if condition.Reason != manualReason {
			lines = append(lines, fmt.Sprintf("%s=%s %s: %s", condition.Type, condition.Status, condition.Reason, condition.Message))
		}
		if condition.LastUpdateTime.IsZero() || condition.LastTransitionTime.IsZero() {
			t.Errorf("a condition lacks a time: %+v", condition)
		}
	}
	if len(csr.Status.Certificate) == 0 {
		return lines
	}
	certificate, issuer := s.check(t, csr), s.issuer(csr.Spec.SignerName)
	life := certificate.NotAfter.Sub(certificate.NotBefore).String()
	if certificate.NotAfter.Equal(issuer.NotAfter) {
		life = "the CA's"
	}
	return append(lines, "subject "+distinguishedName(t, certificate.RawSubject), "names"+names(certificate), "usages"+usages(certificate),
		"extensions"+extensions(certificate), "life "+life)
}

// check verifies the properties that all certificates share, and returns the certificate.
func (s *server) check(t *testing.T, csr *certificatesv1.CertificateSigningRequest) *x509.Certificate {
	t.Helper()
	block, rest := pem.Decode(csr.Status.Certificate)
	if block == nil || block.Type != "CERTIFICATE" || len(block.Headers) > 0 || len(rest) > 0 {
		t.Fatalf("want one certificate in PEM form, got %s", csr.Status.Certificate)
	}
	certificate, err := x509.ParseCertificate(block.Bytes)
	require.NoError(t, err)
	block, _ = pem.Decode(csr.Spec.Request)
	asked, err := x509.ParseCertificateRequest(block.Bytes)
	require.NoError(t, err)
	issuer := s.issuer(csr.Spec.SignerName)
	if !bytes.Equal(certificate.RawSubjectPublicKeyInfo, asked.RawSubjectPublicKeyInfo) {
		t.Error("the certificate is for another key")
	}
	if !bytes.Equal(certificate.RawIssuer, issuer.RawSubject) || !bytes.Equal(certificate.AuthorityKeyId, issuer.SubjectKeyId) {
		t.Errorf("the issuer is %s, want %s", certificate.Issuer, issuer.Subject)
	}
	if certificate.SignatureAlgorithm != x509.ECDSAWithSHA256 {
		t.Errorf("the signature algorithm is %s", certificate.SignatureAlgorithm)
	}
	if !certificate.BasicConstraintsValid || certificate.IsCA {
		t.Error("the certificate lacks the constraint CA:FALSE")
	}
	// Signers backdate by five minutes for clock skew. Certificate times are whole seconds.
	if signed := certificate.NotBefore.Add(5 * time.Minute); signed.Before(csr.CreationTimestamp.Time) || signed.After(time.Now()) {
		t.Errorf("valid from %s, want five minutes before it was signed", certificate.NotBefore)
	}
	verifyWithOpenSSL(t, certificate, issuer)
	return certificate
}

func verifyWithOpenSSL(t *testing.T, certificate, issuer *x509.Certificate) {
	t.Helper()
	openssl, err := exec.LookPath("openssl")
	if err != nil {
		t.Skip("skipping verification because openssl is missing: ", err)
	}
	purpose := "sslclient"
	if certificate.ExtKeyUsage[0] == x509.ExtKeyUsageServerAuth {
		purpose = "sslserver"
	}
	dir := t.TempDir()
	args := []string{"verify", "-x509_strict", "-purpose", purpose, "-CAfile"}
	for name, certificate := range map[string]*x509.Certificate{"ca.crt": issuer, "it.crt": certificate} {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate.Raw}), 0o600))
	}
	command := exec.CommandContext(t.Context(), openssl, append(args, "ca.crt", "it.crt")...)
	command.Dir = dir
	if printed, err := command.CombinedOutput(); err != nil {
		t.Errorf("openssl %s: %v\n%s", strings.Join(args, " "), err, printed)
	}
}

// distinguishedName formats a name and, unlike pkix.Name, does not reorder its attributes. As in RFC 2253, the last attribute is
// printed first.
func distinguishedName(t *testing.T, der []byte) string {
	t.Helper()
	var parts pkix.RDNSequence
	if _, err := asn1.Unmarshal(der, &parts); err != nil {
		t.Fatal(err)
	}
	return parts.String()
}

// usages lists the key usages and extended key usages, each preceded by a space.
func usages(certificate *x509.Certificate) string {
	var out strings.Builder
	for usage := x509.KeyUsageDigitalSignature; usage <= x509.KeyUsageDecipherOnly; usage <<= 1 {
		if certificate.KeyUsage&usage != 0 {
			out.WriteString(" " + usage.String())
		}
	}
	for _, usage := range certificate.ExtKeyUsage {
		out.WriteString(" " + usage.String())
	}
	return out.String()
}

// names lists the subject alternative names, each preceded by a space.
func names(certificate *x509.Certificate) string {
	var out strings.Builder
	for _, name := range certificate.DNSNames {
		out.WriteString(" DNS:" + name)
	}
	for _, address := range certificate.IPAddresses {
		out.WriteString(" IP:" + address.String())
	}
	for _, address := range certificate.EmailAddresses {
		out.WriteString(" email:" + address)
	}
	for _, uri := range certificate.URIs {
		out.WriteString(" URI:" + uri.String())
	}
	return out.String()
}

// extensions lists a certificate's extensions in order, each preceded by a space. Critical ones end in "!".
func extensions(certificate *x509.Certificate) string {
	known := map[string]string{"2.5.29.15": "usage", "2.5.29.37": "extended-usage", "2.5.29.19": "constraints", "2.5.29.35": "issuer-key", "2.5.29.17": "names"}
	var out strings.Builder
	for _, extension := range certificate.Extensions {
		name := extension.Id.String()
		if known[name] != "" {
			name = known[name]
		}
		out.WriteString(" " + name)
		if extension.Critical {
			out.WriteString("!")
		}
	}
	return out.String()
}
