// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signing_test

import (
	"context"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/google/go-cmp/cmp"
	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes/fake"
	"k8s.io/klog/v2"
	"k8s.io/kubernetes/pkg/controller/certificates/authority"
	"k8s.io/kubernetes/pkg/controller/certificates/signer"

	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const (
	apiServerClient = certificatesv1.KubeAPIServerClientSignerName
	kubeletClient   = certificatesv1.KubeAPIServerClientKubeletSignerName
	kubeletServing  = certificatesv1.KubeletServingSignerName
	legacyUnknown   = "kubernetes.io/legacy-unknown"

	year = 365 * 24 * time.Hour
)

// asUpstream configures the same signers as kube-controller-manager.
const asUpstream = `
signers:
- {signerName: kubernetes.io/kube-apiserver-client, authority: pinnace}
- {signerName: kubernetes.io/kube-apiserver-client-kubelet, authority: pinnace}
- {signerName: kubernetes.io/kubelet-serving, authority: pinnace}
- {signerName: kubernetes.io/legacy-unknown, authority: pinnace}
`

// TestKubernetesSigners signs each request with both Pinnace and kube-controller-manager's controllers. It compares the encoded subject and
// extensions, the lifetime, and the reason and message of a refusal.
//
// Intended differences:
//   - An intermediate CA is appended to the issued certificate: TestIntermediateIsAppended.
//   - A request that can't be signed is refused instead of being retried forever: TestRefusesWhereUpstreamRetries.
//   - A certificate that is too big for TLS is refused as well: "certificate too large for TLS" in TestPolicies.
//   - The error for an expired CA is worded differently; it appears only in the log.
func TestKubernetesSigners(t *testing.T) {
	t.Parallel()
	node := pkix.Name{Organization: []string{"system:nodes"}, CommonName: "system:node:a"}
	client := []certificatesv1.KeyUsage{certificatesv1.UsageDigitalSignature, certificatesv1.UsageClientAuth}
	clientRSA := append(slices.Clone(client), certificatesv1.UsageKeyEncipherment)
	serving := []certificatesv1.KeyUsage{certificatesv1.UsageDigitalSignature, certificatesv1.UsageServerAuth}
	requests := map[string]request{
		"a user":                                {signerName: apiServerClient, subject: pkix.Name{CommonName: "ann", Organization: []string{"b", "a"}}},
		"a user with a subject of many parts":   {signerName: apiServerClient, subject: pkix.Name{CommonName: "ann", Country: []string{"NL"}, Province: []string{"x"}, Locality: []string{"y"}, StreetAddress: []string{"z"}, PostalCode: []string{"1"}, SerialNumber: "7", OrganizationalUnit: []string{"u"}, ExtraNames: []pkix.AttributeTypeAndValue{{Type: asn1.ObjectIdentifier{0, 9, 2342, 19200300, 100, 1, 1}, Value: "uid"}}}},
		"an empty subject":                      {signerName: apiServerClient, dnsNames: []string{"a.example"}},
		"a user with all names":                 {signerName: apiServerClient, subject: pkix.Name{CommonName: "ann"}, dnsNames: []string{"a", "*.b"}, ips: []string{"192.0.2.1", "2001:db8::1"}, emails: []string{"a@b.example"}, uris: []string{"spiffe://a/b"}},
		"a user with CA:TRUE":                   {signerName: apiServerClient, subject: pkix.Name{CommonName: "ann"}, extensions: []pkix.Extension{basicConstraints(t, true)}},
		"a user with unknown extensions":        {signerName: apiServerClient, subject: pkix.Name{CommonName: "ann"}, extensions: []pkix.Extension{{Id: asn1.ObjectIdentifier{1, 2, 3}, Critical: true, Value: []byte{5, 0}}, {Id: asn1.ObjectIdentifier{2, 5, 29, 30}, Value: []byte("x")}}},
		"a user with server auth":               {signerName: apiServerClient, usages: []certificatesv1.KeyUsage{certificatesv1.UsageClientAuth, certificatesv1.UsageServerAuth}},
		"a user without client auth":            {signerName: apiServerClient, usages: []certificatesv1.KeyUsage{certificatesv1.UsageDigitalSignature}},
		"a user with a usage alias":             {signerName: apiServerClient, usages: []certificatesv1.KeyUsage{certificatesv1.UsageClientAuth, certificatesv1.UsageSigning}},
		"a user with a short RSA key":           {signerName: apiServerClient, key: "RSA 1024"},
		"a user with an Ed25519 key":            {signerName: apiServerClient, key: "Ed25519"},
		"a user with a P-521 key":               {signerName: apiServerClient, key: "ECDSA P-521"},
		"ten minutes":                           {signerName: apiServerClient, seconds: 600},
		"less than ten minutes":                 {signerName: apiServerClient, seconds: 1},
		"just under eight hours":                {signerName: apiServerClient, seconds: 8*3600 - 1},
		"eight hours":                           {signerName: apiServerClient, seconds: 8 * 3600},
		"a hundred years":                       {signerName: apiServerClient, seconds: 1<<31 - 1},
		"a kubelet":                             {signerName: kubeletClient, subject: node, usages: client},
		"a kubelet with an RSA key":             {signerName: kubeletClient, subject: node, usages: clientRSA, key: "RSA 2048"},
		"a kubelet of another group":            {signerName: kubeletClient, subject: pkix.Name{CommonName: "system:node:a", Organization: []string{"x"}}, usages: client},
		"a kubelet of two groups":               {signerName: kubeletClient, subject: pkix.Name{CommonName: "system:node:a", Organization: []string{"system:nodes", "x"}}, usages: client},
		"a kubelet with another name":           {signerName: kubeletClient, subject: pkix.Name{CommonName: "a", Organization: []string{"system:nodes"}}, usages: client},
		"a kubelet with a DNS name":             {signerName: kubeletClient, subject: node, usages: client, dnsNames: []string{"a"}},
		"a kubelet with an address":             {signerName: kubeletClient, subject: node, usages: client, ips: []string{"192.0.2.1"}},
		"a kubelet with a URI":                  {signerName: kubeletClient, subject: node, usages: client, uris: []string{"a:b"}},
		"a kubelet with an email SAN":           {signerName: kubeletClient, subject: node, usages: client, emails: []string{"a@b"}},
		"a kubelet client with server auth":     {signerName: kubeletClient, subject: node, usages: serving},
		"a serving kubelet":                     {signerName: kubeletServing, subject: node, usages: serving, dnsNames: []string{"a"}, ips: []string{"192.0.2.1"}},
		"a serving kubelet with one usage":      {signerName: kubeletServing, subject: node, usages: serving[:1], dnsNames: []string{"a"}},
		"a serving kubelet without a name":      {signerName: kubeletServing, subject: node, usages: serving},
		"a serving kubelet with a URI":          {signerName: kubeletServing, subject: node, usages: serving, dnsNames: []string{"a"}, uris: []string{"a:b"}},
		"a serving kubelet with an email SAN":   {signerName: kubeletServing, subject: node, usages: serving, dnsNames: []string{"a"}, emails: []string{"a@b"}},
		"a serving kubelet of another group":    {signerName: kubeletServing, usages: serving, dnsNames: []string{"a"}},
		"a serving kubelet with another name":   {signerName: kubeletServing, subject: pkix.Name{Organization: []string{"system:nodes"}}, usages: serving, dnsNames: []string{"a"}},
		"a kubelet with several errors":         {signerName: kubeletClient, usages: serving, dnsNames: []string{"a"}, uris: []string{"a:b"}},
		"a serving kubelet with several errors": {signerName: kubeletServing, usages: client, uris: []string{"a:b"}},
		"legacy-unknown accepts anything":       {signerName: legacyUnknown, subject: pkix.Name{Organization: []string{"system:masters"}}, usages: allUsages(), extensions: []pkix.Extension{basicConstraints(t, true)}},
	}
	for name, ca := range map[string]servercerts.KeyPair{"years left": ownCA(t), "a month left": expiringCA(t, 30*24*time.Hour), "minutes left": expiringCA(t, 7*time.Minute)} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ours := newSigners(t, asUpstream, signing.Options{Own: ca})
			csrs := map[string]*certificatesv1.CertificateSigningRequest{}
			for name, request := range requests {
				csrs[name] = request.csr(t)
			}
			theirs := signUpstream(t, ca, csrs)
			signed := 0
			for _, name := range slices.Sorted(maps.Keys(csrs)) {
				want, got := theirs[name], outcomeOf(ours.Find(csrs[name].Spec.SignerName).Sign(csrs[name]))
				// If both certificates are capped at the CA's expiry, their lifetimes depend on when each was signed, so do not
				// compare the lifetimes.
				if end := ca.Certificate.NotAfter; want.NotAfter.Equal(end) && got.NotAfter.Equal(end) {
					got.Life = want.Life
				}
				got.NotAfter = want.NotAfter
				if diff := cmp.Diff(want, got); diff != "" {
					t.Errorf("%s (-kube-controller-manager +ours):\n%s", name, diff)
				}
				if want.Issuer != "" {
					signed++
				}
			}
			if signed < 10 || signed > len(requests)-10 {
				t.Errorf("%d of %d requests were signed, want at least 10 signed and 10 refused", signed, len(requests))
			}
		})
	}
}

func allUsages() []certificatesv1.KeyUsage {
	return []certificatesv1.KeyUsage{
		certificatesv1.UsageSigning, certificatesv1.UsageDigitalSignature, certificatesv1.UsageContentCommitment, certificatesv1.UsageKeyEncipherment,
		certificatesv1.UsageKeyAgreement, certificatesv1.UsageDataEncipherment, certificatesv1.UsageCertSign, certificatesv1.UsageCRLSign,
		certificatesv1.UsageEncipherOnly, certificatesv1.UsageDecipherOnly, certificatesv1.UsageAny, certificatesv1.UsageServerAuth,
		certificatesv1.UsageClientAuth, certificatesv1.UsageCodeSigning, certificatesv1.UsageEmailProtection, certificatesv1.UsageSMIME,
		certificatesv1.UsageIPsecEndSystem, certificatesv1.UsageIPsecTunnel, certificatesv1.UsageIPsecUser, certificatesv1.UsageTimestamping,
		certificatesv1.UsageOCSPSigning, certificatesv1.UsageMicrosoftSGC, certificatesv1.UsageNetscapeSGC,
	}
}

func expiringCA(t *testing.T, left time.Duration) servercerts.KeyPair {
	t.Helper()
	ca, err := servercerts.NewCA(servercerts.CertificateConfig{Name: "ending-ca", NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(left)})
	require.NoError(t, err)
	return ca
}

type outcome struct {
	Subject, Issuer string // as DER
	Extensions      []pkix.Extension
	Signature       x509.SignatureAlgorithm
	PublicKey       string
	Certificates    int
	// Life is the certificate's lifetime. Begin is the number of minutes since notBefore. Both are rounded, because the two
	// implementations sign at slightly different times.
	Life         time.Duration
	Begin        int
	NotAfter     time.Time
	SerialNumber bool

	Reason, Message string
}

func outcomeOf(content []byte, err error) outcome {
	if refusal := (*signing.Refusal)(nil); errors.As(err, &refusal) {
		return outcome{Reason: refusal.Reason, Message: refusal.Message}
	}
	certificates, parseErr := parse(content)
	if err = errors.Join(err, parseErr); err != nil {
		return outcome{Message: err.Error()}
	}
	c := certificates[0]
	life := c.NotAfter.Sub(c.NotBefore)
	return outcome{
		Subject: string(c.RawSubject), Issuer: string(c.RawIssuer), Extensions: c.Extensions, Signature: c.SignatureAlgorithm, PublicKey: string(c.RawSubjectPublicKeyInfo),
		Certificates: len(certificates), Life: life.Round(time.Minute), Begin: int(time.Since(c.NotBefore).Round(time.Minute).Minutes()),
		NotAfter:     c.NotAfter,
		SerialNumber: c.SerialNumber.Sign() > 0 && c.SerialNumber.BitLen() > 64 && c.SerialNumber.BitLen() <= 128,
	}
}

func files(t *testing.T, ca servercerts.KeyPair) (certFile, keyFile string) {
	t.Helper()
	dir := t.TempDir()
	certFile, keyFile = filepath.Join(dir, "ca.crt"), filepath.Join(dir, "ca.key")
	require.NoError(t, errors.Join(os.WriteFile(certFile, ca.CertPEM, 0o600), os.WriteFile(keyFile, ca.KeyPEM, 0o600)))
	return certFile, keyFile
}

func signUpstream(t *testing.T, ca servercerts.KeyPair, csrs map[string]*certificatesv1.CertificateSigningRequest) map[string]outcome {
	t.Helper()
	names := slices.Sorted(maps.Keys(csrs))
	var objects []runtime.Object
	for i, name := range names {
		csr := csrs[name].DeepCopy()
		csr.Name = fmt.Sprint(i)
		csr.Status.Conditions = []certificatesv1.CertificateSigningRequestCondition{{Type: certificatesv1.CertificateApproved, Status: corev1.ConditionTrue}}
		objects = append(objects, csr)
	}
	clients := fake.NewClientset(objects...)
	factory := informers.NewSharedInformerFactory(clients, 0)
	certFile, keyFile := files(t, ca)
	ctx, cancel := context.WithCancel(klog.NewContext(t.Context(), logr.Discard()))
	var running sync.WaitGroup
	defer func() {
		cancel()
		running.Wait()
		factory.Shutdown()
	}()
	for _, signerName := range []string{apiServerClient, kubeletClient, kubeletServing, legacyUnknown} {
		controller, err := signer.NewCSRSigningController(ctx, "signer", signerName, clients, factory.Certificates().V1().CertificateSigningRequests(), certFile, keyFile, year)
		require.NoError(t, err)
		running.Go(func() { controller.Run(ctx, 1) })
	}
	factory.Start(ctx.Done())

	outcomes := map[string]outcome{}
	require.Until(t, "kube-controller-manager to process every request", func() bool {
		for i, name := range names {
			csr, err := clients.CertificatesV1().CertificateSigningRequests().Get(ctx, fmt.Sprint(i), metav1.GetOptions{})
			require.NoError(t, err)
			if len(csr.Status.Certificate) > 0 {
				outcomes[name] = outcomeOf(csr.Status.Certificate, nil)
			} else if last := csr.Status.Conditions[len(csr.Status.Conditions)-1]; last.Type == certificatesv1.CertificateFailed {
				outcomes[name] = outcome{Reason: last.Reason, Message: last.Message}
			}
		}
		return len(outcomes) == len(names)
	})
	return outcomes
}

// Upstream retries these requests forever without reporting an error on the CSR. Pinnace refuses them.
func TestRefusesWhereUpstreamRetries(t *testing.T) {
	t.Parallel()
	own := ownCA(t)
	ours := newSigners(t, asUpstream, signing.Options{Own: own})
	theirs := &authority.CertificateAuthority{Certificate: own.Certificate, PrivateKey: own.Key}
	for name, tt := range map[string]struct {
		change func(*certificatesv1.CertificateSigningRequest)
		want   string
	}{
		"unknown usage": {
			func(csr *certificatesv1.CertificateSigningRequest) { csr.Spec.Usages = []certificatesv1.KeyUsage{"x"} },
			`unrecognized usage values: ["x"]`,
		},
		"invalid signature": {
			func(csr *certificatesv1.CertificateSigningRequest) {
				csr.Spec.Request = corruptSignature(t, csr.Spec.Request)
			},
			"spec.request is not signed by its own key: x509: ",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			csr := request{signerName: legacyUnknown}.csr(t)
			tt.change(csr)
			if _, err := theirs.Sign(der(t, csr.Spec.Request), authority.PermissiveSigningPolicy{TTL: time.Hour, Usages: csr.Spec.Usages}); err == nil {
				t.Error("upstream signed the request, want an error")
			}
			_, err := ours.Find(legacyUnknown).Sign(csr)
			if refusal := (*signing.Refusal)(nil); !errors.As(err, &refusal) || !strings.HasPrefix(refusal.Message, tt.want) {
				t.Errorf("error: %v, want a refusal: %s", err, tt.want)
			}
		})
	}
}
