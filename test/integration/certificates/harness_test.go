// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certificates

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	certificatesclient "k8s.io/client-go/kubernetes/typed/certificates/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/keyutil"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

type server struct {
	*envtest.Environment
	config   *rest.Config
	client   kubernetes.Interface
	requests certificatesclient.CertificateSigningRequestInterface
	// signers is the path of the --signers-config file, or "" if there is none.
	signers string
}

// start starts a server. The signers argument is a SignersConfiguration without apiVersion and kind, or "" for the default.
func start(t *testing.T, signers string, args ...string) *server {
	t.Helper()
	s := &server{Environment: &envtest.Environment{Args: args, StartTimeout: require.Timeout, StopTimeout: require.Timeout}}
	if signers != "" {
		s.signers = filepath.Join(t.TempDir(), "signers.yaml")
		s.configure(t, signers)
		s.Args = append(s.Args, "--signers-config="+s.signers)
	}
	config, err := s.Start(t.Context())
	require.NoError(t, err)
	t.Cleanup(func() {
		if err := s.Stop(context.WithoutCancel(t.Context())); err != nil {
			t.Error(err)
		}
	})
	s.connect(t, config)
	return s
}

func (s *server) connect(t *testing.T, config *rest.Config) {
	t.Helper()
	client, err := kubernetes.NewForConfig(config)
	require.NoError(t, err)
	s.config, s.client, s.requests = config, client, client.CertificatesV1().CertificateSigningRequests()
}

func (s *server) configure(t *testing.T, signers string) {
	t.Helper()
	text := "apiVersion: pinnace.dev/v1alpha1\nkind: SignersConfiguration\n" + strings.TrimSpace(signers) + "\n"
	require.NoError(t, os.WriteFile(s.signers, []byte(text), 0o600))
}

// The as method returns a client that impersonates the given user.
func (s *server) as(t *testing.T, user string, groups ...string) kubernetes.Interface {
	t.Helper()
	config := rest.CopyConfig(s.config)
	config.Impersonate = rest.ImpersonationConfig{UserName: user, Groups: groups}
	client, err := kubernetes.NewForConfig(config)
	require.NoError(t, err)
	return client
}

// request holds a CSR that has not been created yet, together with its private key.
type request struct {
	*certificatesv1.CertificateSigningRequest
	key []byte
}

// newRequest makes a request for a client certificate, for the signer kubernetes.io/kube-apiserver-client.
func newRequest(t *testing.T, name string, subject pkix.Name, dnsNames ...string) request {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	require.NoError(t, err)
	der, err := x509.CreateCertificateRequest(rand.Reader, &x509.CertificateRequest{Subject: subject, DNSNames: dnsNames}, key)
	require.NoError(t, err)
	keyPEM, err := keyutil.MarshalPrivateKeyToPEM(key)
	require.NoError(t, err)
	return request{key: keyPEM, CertificateSigningRequest: &certificatesv1.CertificateSigningRequest{
		Name: name,
		Spec: certificatesv1.CertificateSigningRequestSpec{
			Request:    pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE REQUEST", Bytes: der}),
			SignerName: certificatesv1.KubeAPIServerClientSignerName,
			Usages:     []certificatesv1.KeyUsage{certificatesv1.UsageDigitalSignature, certificatesv1.UsageClientAuth},
		},
	}}
}

func (s *server) create(t *testing.T, csr request) *certificatesv1.CertificateSigningRequest {
	t.Helper()
	created, err := s.requests.Create(t.Context(), csr.CertificateSigningRequest, metav1.CreateOptions{})
	require.NoError(t, err)
	return created
}

// decide approves or denies a CSR with the given timestamp (zero means now), and returns the updated CSR.
func (s *server) decide(
	t *testing.T, csr *certificatesv1.CertificateSigningRequest, verdict certificatesv1.RequestConditionType, at time.Time,
) *certificatesv1.CertificateSigningRequest {
	t.Helper()
	decided := csr.DeepCopy()
	decided.Status.Conditions = append(decided.Status.Conditions, certificatesv1.CertificateSigningRequestCondition{
		Type: verdict, Status: corev1.ConditionTrue, Reason: "Checked", LastUpdateTime: metav1.NewTime(at),
	})
	decided, err := s.requests.UpdateApproval(t.Context(), decided.Name, decided, metav1.UpdateOptions{})
	require.NoError(t, err)
	return decided
}

func (s *server) await(t *testing.T, name string, what string, is func(*certificatesv1.CertificateSigningRequest) bool) *certificatesv1.CertificateSigningRequest {
	t.Helper()
	var found *certificatesv1.CertificateSigningRequest
	require.Poll(t, func() string {
		var err error
		if found, err = s.requests.Get(t.Context(), name, metav1.GetOptions{}); err != nil {
			return err.Error()
		}
		if !is(found) {
			return fmt.Sprintf("%s has not %s: %s", name, what, statusOf(found))
		}
		return ""
	})
	return found
}

func hasCertificate(csr *certificatesv1.CertificateSigningRequest) bool {
	return len(csr.Status.Certificate) > 0
}

func hasFailed(csr *certificatesv1.CertificateSigningRequest) bool {
	return strings.Contains(statusOf(csr), "Failed")
}

func statusOf(csr *certificatesv1.CertificateSigningRequest) string {
	var status []string
	for _, c := range csr.Status.Conditions {
		status = append(status, fmt.Sprintf("%s %s %s: %s", c.Type, c.Status, c.Reason, c.Message))
	}
	if hasCertificate(csr) {
		status = append(status, "Issued")
	}
	return strings.Join(status, "; ")
}

type approvalRecorder struct {
	certificatesclient.CertificateSigningRequestInterface
	approvals chan error
}

func (r *approvalRecorder) UpdateApproval(ctx context.Context, name string, csr *certificatesv1.CertificateSigningRequest, o metav1.UpdateOptions) (*certificatesv1.CertificateSigningRequest, error) {
	updated, err := r.CertificateSigningRequestInterface.UpdateApproval(ctx, name, csr, o)
	select {
	case r.approvals <- err:
	default: // the test needs no more results
	}
	return updated, err
}
