// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package issuance

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"math/big"
	"net"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	authenticationv1 "k8s.io/api/authentication/v1"
	certificatesv1 "k8s.io/api/certificates/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/certificate"
	"k8s.io/client-go/util/keyutil"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// TestCertificateManager checks that client-go's certificate manager gets a node certificate with a bootstrap token, and uses an
// old certificate to renew it.
func TestCertificateManager(t *testing.T) {
	onEach(t, func(t *testing.T, s *server) {
		t.Run("bootstraps its first certificate", func(t *testing.T) {
			t.Parallel()
			manager := s.manage(t, "first", t.TempDir())
			if manager.Current() != nil {
				t.Fatal("the manager has a certificate before it starts")
			}
			manager.Start()
			current := awaitNewCertificate(t, manager, nil)
			s.checkRequestor(t, current, bootstrapUser)
			if got := s.whoIs(t, current); got != "system:node:first" {
				t.Errorf("the certificate is for %s", got)
			}
		})
		t.Run("renews an old certificate", func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			s.storeOld(t, "old", dir)
			manager := s.manage(t, "old", dir)
			before := manager.Current()
			if before == nil {
				t.Fatal("the manager did not load its certificate")
			}
			manager.Start()
			after := awaitNewCertificate(t, manager, before)
			s.checkRequestor(t, after, "system:node:old")
			if !after.Leaf.NotAfter.After(before.Leaf.NotAfter) {
				t.Errorf("the new certificate expires at %s, the old one at %s", after.Leaf.NotAfter, before.Leaf.NotAfter)
			}
			if got := s.whoIs(t, after); got != "system:node:old" {
				t.Errorf("the certificate is for %s", got)
			}
		})
	})
}

// TestServingCertificateManager checks that the manager requests a new serving certificate when the kubelet's addresses change.
// The test approves it manually.
func TestServingCertificateManager(t *testing.T) {
	onEach(t, func(t *testing.T, s *server) {
		dir, address := t.TempDir(), atomic.Pointer[net.IP]{}
		store, err := certificate.NewFileStore("kubelet-server", dir, dir, "", "")
		require.NoError(t, err)
		ctx := t.Context()
		manager, err := certificate.NewManager(&certificate.Config{
			Ctx: &ctx,
			ClientsetFn: func(*tls.Certificate) (kubernetes.Interface, error) {
				return s.clientAs(t, "system:node:server", nodesGroup, "system:authenticated"), nil
			},
			GetTemplate: func() *x509.CertificateRequest {
				return &x509.CertificateRequest{Subject: pkix.Name{CommonName: "system:node:server", Organization: []string{nodesGroup}}, IPAddresses: []net.IP{*address.Load()}}
			},
			SignerName: kubeletServing, GetUsages: certificate.DefaultKubeletServingGetUsages, CertificateStore: store,
		})
		require.NoError(t, err)
		var current *tls.Certificate
		for i, ip := range []net.IP{{192, 0, 2, 1}, {192, 0, 2, 2}} {
			address.Store(&ip)
			if i == 0 {
				manager.Start()
				t.Cleanup(manager.Stop)
			}
			s.approveNext(t, "system:node:server")
			current = awaitNewCertificate(t, manager, current)
			if got := current.Leaf.IPAddresses; !slices.EqualFunc(got, []net.IP{ip}, net.IP.Equal) {
				t.Errorf("the certificate is for %s, want %s", got, ip)
			}
		}
	})
}

// manage returns a client certificate manager configured like the kubelet's.
func (s *server) manage(t *testing.T, name, dir string) certificate.Manager {
	t.Helper()
	store, err := certificate.NewFileStore("kubelet-client", dir, dir, "", "")
	require.NoError(t, err)
	template, life := node(withCommonName("system:node:"+name)), time.Hour
	ctx := t.Context()
	manager, err := certificate.NewManager(&certificate.Config{
		Ctx: &ctx,
		ClientsetFn: func(current *tls.Certificate) (kubernetes.Interface, error) {
			config := rest.AnonymousClientConfig(s.config)
			if current == nil {
				config.BearerToken = bootstrapToken
			} else {
				config.CertFile, config.KeyFile = store.CurrentPath(), store.CurrentPath()
			}
			return kubernetes.NewForConfig(config)
		},
		Template: &template, SignerName: kubeletClient, GetUsages: certificate.DefaultKubeletClientGetUsages,
		RequestedCertificateLifetime: &life, CertificateStore: store,
	})
	require.NoError(t, err)
	t.Cleanup(manager.Stop)
	return manager
}

// awaitNewCertificate waits until the manager has a certificate other than the given one, which may be nil.
func awaitNewCertificate(t *testing.T, manager certificate.Manager, before *tls.Certificate) *tls.Certificate {
	t.Helper()
	var current *tls.Certificate
	require.Poll(t, func() string {
		if current = manager.Current(); current == nil || (before != nil && current.Leaf.Equal(before.Leaf)) {
			return "the manager has no new certificate"
		}
		return ""
	})
	return current
}

// storeOld writes a node certificate to the certificate manager's directory. 90% of the certificate's lifetime has elapsed.
func (s *server) storeOld(t *testing.T, name, dir string) {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	require.NoError(t, err)
	der, err := x509.CreateCertificate(rand.Reader, &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: node(withCommonName("system:node:" + name)).Subject,
		NotBefore: time.Now().Add(-10 * time.Hour), NotAfter: time.Now().Add(time.Hour / 2),
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
	}, s.clients.Certificate, key.Public(), s.clients.Key)
	require.NoError(t, err)
	keyPEM, err := keyutil.MarshalPrivateKeyToPEM(key)
	require.NoError(t, err)
	store, err := certificate.NewFileStore("kubelet-client", dir, dir, "", "")
	require.NoError(t, err)
	if _, err := store.Update(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}), keyPEM); err != nil {
		t.Fatal(err)
	}
}

func (s *server) checkRequestor(t *testing.T, issued *tls.Certificate, want string) {
	t.Helper()
	list, err := s.clientAs(t, "").CertificatesV1().CertificateSigningRequests().List(t.Context(), metav1.ListOptions{})
	require.NoError(t, err)
	for _, csr := range list.Items {
		if block, _ := pem.Decode(csr.Status.Certificate); block != nil && bytes.Equal(block.Bytes, issued.Certificate[0]) {
			if csr.Spec.Username != want {
				t.Errorf("the requester is %s, want %s", csr.Spec.Username, want)
			}
			return
		}
	}
	t.Error("no CSR has the certificate")
}

// whoIs authenticates with a certificate and returns the resulting user.
func (s *server) whoIs(t *testing.T, current *tls.Certificate) string {
	t.Helper()
	config := rest.AnonymousClientConfig(s.config)
	key, err := keyutil.MarshalPrivateKeyToPEM(current.PrivateKey)
	require.NoError(t, err)
	config.CertData, config.KeyData = pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: current.Certificate[0]}), key
	return whoAmI(t, config)
}

func whoAmI(t *testing.T, config *rest.Config) string {
	t.Helper()
	review, err := clientOf(t, config).AuthenticationV1().SelfSubjectReviews().Create(t.Context(), &authenticationv1.SelfSubjectReview{}, metav1.CreateOptions{})
	require.NoError(t, err)
	return review.Status.UserInfo.Username
}

// approveNext waits for a pending CSR from a user and approves it.
func (s *server) approveNext(t *testing.T, user string) {
	t.Helper()
	client := s.clientAs(t, "")
	require.Poll(t, func() string {
		list, err := client.CertificatesV1().CertificateSigningRequests().List(t.Context(), metav1.ListOptions{})
		if err != nil {
			return err.Error()
		}
		for i := range list.Items {
			if csr := &list.Items[i]; csr.Spec.Username == user && len(csr.Status.Conditions) == 0 {
				decide(t, client, csr, certificatesv1.CertificateApproved)
				return ""
			}
		}
		return user + " has no pending CSR"
	})
}
