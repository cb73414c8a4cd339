// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"context"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	authorizationv1 "k8s.io/api/authorization/v1"
	certificatesv1 "k8s.io/api/certificates/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/cert"
	"k8s.io/client-go/util/certificate/csr"
	"k8s.io/client-go/util/keyutil"

	"github.com/pinnace-io/pinnace/internal/certs"
	pkiclient "github.com/pinnace-io/pinnace/internal/pki/client"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	"github.com/pinnace-io/pinnace/pkg/envtest"
	typed "github.com/pinnace-io/pinnace/pkg/generated/clientset/typed/pki/v1alpha1"
)

const (
	loginSigner    = certificatesv1.KubeAPIServerClientSignerName
	servingSigner  = "pinnace.dev/serving"
	externalSigner = "example.com/external"
)

func TestMain(m *testing.M) { os.Exit(ts.Main(context.Background(), m)) } //nolint:forbidigo // TestMain has no context

type server struct {
	config *rest.Config
	kube   kubernetes.Interface
	pki    pkiclient.Interface
}

func connect(config *rest.Config) server {
	config = rest.CopyConfig(config)
	config.QPS, config.ContentType, config.AcceptContentTypes = -1, "", ""
	return server{config, kubernetes.NewForConfigOrDie(config), typed.NewForConfigOrDie(config)}
}

func start(t *testing.T, env *envtest.Environment) server {
	t.Helper()
	return connect(ts.StartEnvironment(t, env))
}

// startReplicas starts two servers that share an etcd and have copies of the same CA. It returns their data directories too.
func startReplicas(t *testing.T) (replicas []server, dirs []string) {
	t.Helper()
	etcd := "--etcd-servers=" + ts.StartEtcd(t).Endpoints()[0]
	dirs = []string{t.TempDir(), t.TempDir()}
	first := start(t, &envtest.Environment{DataDir: dirs[0], Args: []string{etcd}})
	require.NoError(t, os.Mkdir(filepath.Join(dirs[1], "pki"), 0o700))
	for _, name := range []string{"pki/ca.crt", "pki/ca.key"} {
		require.NoError(t, os.WriteFile(filepath.Join(dirs[1], name), readFile(t, dirs[0], name), 0o600))
	}
	return []server{first, start(t, &envtest.Environment{DataDir: dirs[1], Args: []string{etcd}})}, dirs
}

func readFile(t *testing.T, path ...string) []byte {
	t.Helper()
	content, err := os.ReadFile(filepath.Join(path...))
	require.NoError(t, err)
	return content
}

func writeFile(t *testing.T, content []byte) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "file")
	require.NoError(t, os.WriteFile(path, content, 0o600))
	return path
}

func signersFlag(t *testing.T, body string) string {
	t.Helper()
	return "--signers-config=" + writeFile(t, []byte("apiVersion: pinnace.dev/v1alpha1\nkind: SignersConfiguration\n"+body))
}

type credential struct {
	*x509.Certificate
	certPEM, keyPEM []byte
	csr             string
}

func newCredential(t *testing.T, certPEM, keyPEM []byte) credential {
	t.Helper()
	chain, err := cert.ParseCertsPEM(certPEM)
	require.NoError(t, err)
	return credential{Certificate: chain[0], certPEM: certPEM, keyPEM: keyPEM}
}

func (c credential) serial() string { return certs.Serial(c.SerialNumber) }

// approvedCSR creates and approves a CSR that requests a lifetime of 10 minutes. It returns the CSR and its private key.
func (s server) approvedCSR(t *testing.T, signer, name string) (*certificatesv1.CertificateSigningRequest, []byte) {
	t.Helper()
	keyPEM, err := keyutil.MakeEllipticPrivateKeyPEM()
	require.NoError(t, err)
	return s.approvedCSRForKey(t, signer, name, keyPEM), keyPEM
}

func (s server) approvedCSRForKey(t *testing.T, signer, name string, keyPEM []byte) *certificatesv1.CertificateSigningRequest {
	t.Helper()
	key, err := keyutil.ParsePrivateKeyPEM(keyPEM)
	require.NoError(t, err)
	request, err := cert.MakeCSR(key, &pkix.Name{CommonName: name}, []string{name}, nil)
	require.NoError(t, err)
	usage := certificatesv1.UsageServerAuth
	if signer == loginSigner {
		usage = certificatesv1.UsageClientAuth
	}
	client := s.kube.CertificatesV1().CertificateSigningRequests()
	created, err := client.Create(t.Context(), &certificatesv1.CertificateSigningRequest{
		GenerateName: "test-",
		Spec: certificatesv1.CertificateSigningRequestSpec{
			SignerName: signer, Request: request, ExpirationSeconds: new(int32(600)), Usages: []certificatesv1.KeyUsage{certificatesv1.UsageDigitalSignature, usage},
		},
	}, metav1.CreateOptions{})
	require.NoError(t, err)
	created.Status.Conditions = []certificatesv1.CertificateSigningRequestCondition{{Type: certificatesv1.CertificateApproved, Status: "True"}}
	approved, err := client.UpdateApproval(t.Context(), created.Name, created, metav1.UpdateOptions{})
	require.NoError(t, err)
	return approved
}

func (s server) issue(t *testing.T, signer, name string) credential {
	t.Helper()
	approved, keyPEM := s.approvedCSR(t, signer, name)
	return s.awaitCertificate(t, approved, keyPEM)
}

func (s server) awaitCertificate(t *testing.T, approved *certificatesv1.CertificateSigningRequest, keyPEM []byte) credential {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), ts.Timeout)
	defer cancel()
	certPEM, err := csr.WaitForCertificate(ctx, s.kube, approved.Name, approved.UID)
	require.NoError(t, err)
	issued := newCredential(t, certPEM, keyPEM)
	issued.csr = approved.Name
	return issued
}

// storeExternally writes an arbitrary certificate to the status of a new CSR, as an external signer could.
func (s server) storeExternally(t *testing.T, certPEM []byte, options metav1.UpdateOptions) error {
	t.Helper()
	approved, _ := s.approvedCSR(t, externalSigner, "external.test")
	approved.Status.Certificate = certPEM
	_, err := s.kube.CertificatesV1().CertificateSigningRequests().UpdateStatus(t.Context(), approved, options)
	return err
}

func (s server) withCredential(c credential) server {
	config := rest.AnonymousClientConfig(s.config)
	config.CertData, config.KeyData = c.certPEM, c.keyPEM
	return connect(config)
}

// login makes a request that every authenticated user may make.
func (s server) login(ctx context.Context) error {
	return s.kube.Discovery().RESTClient().Get().AbsPath("/api").Do(ctx).Error()
}

// openWatch starts a watch, and returns a function that waits for the server to end it.
func (s server) openWatch(t *testing.T) (awaitEnd func()) {
	t.Helper()
	watch, err := s.kube.CertificatesV1().ClusterTrustBundles().Watch(t.Context(), metav1.ListOptions{})
	require.NoError(t, err)
	t.Cleanup(watch.Stop)
	return func() {
		t.Helper()
		for open, timeout := true, time.After(ts.Timeout); open; {
			select {
			case _, open = <-watch.ResultChan():
			case <-timeout:
				t.Fatal("the watch is still open")
			}
		}
	}
}

func (s server) wantUnauthorized(t *testing.T) {
	t.Helper()
	if err := s.login(t.Context()); !apierrors.IsUnauthorized(err) {
		t.Errorf("got %v, want 401", err)
	}
}

func (s server) awaitUnauthorized(t *testing.T) {
	t.Helper()
	require.Eventually(t, func() error {
		if err := s.login(t.Context()); !apierrors.IsUnauthorized(err) {
			return fmt.Errorf("want 401, got: %w", err)
		}
		return nil
	})
}

func (s server) revoke(t *testing.T, spec pkiv1alpha1.CertificateRevocationSpec) (*pkiv1alpha1.CertificateRevocation, error) {
	t.Helper()
	return s.pki.CertificateRevocations().Create(t.Context(), &pkiv1alpha1.CertificateRevocation{Spec: spec}, metav1.CreateOptions{})
}

func (s server) mustRevoke(t *testing.T, c credential) *pkiv1alpha1.CertificateRevocation {
	t.Helper()
	revocation, err := s.revoke(t, pkiv1alpha1.CertificateRevocationSpec{Certificate: string(c.certPEM), Reason: pkiv1alpha1.ReasonKeyCompromise})
	require.NoError(t, err)
	return revocation
}

// revoker returns a copy of s that authenticates as a user who may revoke certificates only for the given signers.
func (s server) revoker(t *testing.T, signers ...string) server {
	t.Helper()
	meta := metav1.ObjectMeta{Name: ts.UniqueName("revoker")}
	_, err := s.kube.RbacV1().ClusterRoles().Create(t.Context(), &rbacv1.ClusterRole{ObjectMeta: meta, Rules: []rbacv1.PolicyRule{
		{APIGroups: []string{pkiv1alpha1.GroupName}, Resources: []string{"*"}, Verbs: []string{"*"}},
		{APIGroups: []string{certificatesv1.GroupName}, Resources: []string{"signers"}, ResourceNames: signers, Verbs: []string{"revoke"}},
	}}, metav1.CreateOptions{})
	require.NoError(t, err)
	_, err = s.kube.RbacV1().ClusterRoleBindings().Create(t.Context(), &rbacv1.ClusterRoleBinding{
		ObjectMeta: meta, RoleRef: rbacv1.RoleRef{Kind: "ClusterRole", Name: meta.Name}, Subjects: []rbacv1.Subject{{Kind: "User", Name: meta.Name}},
	}, metav1.CreateOptions{})
	require.NoError(t, err)
	require.Eventually(t, func() error {
		review, err := s.kube.AuthorizationV1().SubjectAccessReviews().Create(t.Context(), &authorizationv1.SubjectAccessReview{Spec: authorizationv1.SubjectAccessReviewSpec{
			User: meta.Name, ResourceAttributes: &authorizationv1.ResourceAttributes{Group: pkiv1alpha1.GroupName, Resource: "certificaterevocations", Verb: "create"},
		}}, metav1.CreateOptions{})
		if err == nil && !review.Status.Allowed {
			err = errors.New("the binding has no effect yet")
		}
		return err
	})
	config := rest.CopyConfig(s.config)
	config.Impersonate.UserName = meta.Name
	return connect(config)
}

// awaitKeys waits until a CertificateAuthority's spec has been reconciled and its keys are in the given phases.
func (s server) awaitKeys(t *testing.T, authority string, phases ...pkiv1alpha1.KeyPhase) (keys []pkiv1alpha1.AuthorityKey) {
	t.Helper()
	require.Eventually(t, func() error {
		ca, err := s.pki.CertificateAuthorities().Get(t.Context(), authority, metav1.GetOptions{})
		if err != nil {
			return err
		}
		if ca.Status.ObservedGeneration != ca.Generation {
			return errors.New("the status is outdated")
		}
		var got []pkiv1alpha1.KeyPhase
		for _, key := range ca.Status.Keys {
			got = append(got, key.Phase)
		}
		keys = ca.Status.Keys
		return ts.DiffError(phases, got)
	})
	return keys
}

func (s server) patchAuthority(t *testing.T, authority, format string, id string) {
	t.Helper()
	_, err := s.pki.CertificateAuthorities().Patch(t.Context(), authority, types.MergePatchType, fmt.Appendf(nil, `{"spec":`+format+`}`, id), metav1.PatchOptions{})
	require.NoError(t, err)
}

func (s server) trustBundle(t *testing.T, signer string) (roots []byte) {
	t.Helper()
	require.Eventually(t, func() error {
		list, err := s.kube.CertificatesV1().ClusterTrustBundles().List(t.Context(), metav1.ListOptions{FieldSelector: "spec.signerName=" + signer})
		if err != nil {
			return err
		}
		if len(list.Items) != 1 {
			return fmt.Errorf("signer %s has %d bundles, want 1", signer, len(list.Items))
		}
		roots = []byte(list.Items[0].Spec.TrustBundle)
		return nil
	})
	return roots
}

func (s server) crls(t *testing.T, authority string) []byte {
	t.Helper()
	crls, err := s.pki.RESTClient().Get().Resource("certificateauthorities").Name(authority).SubResource("crl").DoRaw(t.Context())
	require.NoError(t, err)
	return crls
}
