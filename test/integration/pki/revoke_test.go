// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"bytes"
	"crypto/elliptic"
	"crypto/x509"
	"encoding/asn1"
	"encoding/pem"
	"errors"
	"math/big"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

type spec = pkiv1alpha1.CertificateRevocationSpec

// issueOffline signs a client certificate directly with a data directory's CA, so no IssuedCertificate exists for it.
func issueOffline(t *testing.T, dataDir, name string, lifetime time.Duration) credential {
	t.Helper()
	ca, err := servercerts.LoadCA(filepath.Join(dataDir, "pki"))
	require.NoError(t, err)
	pair, err := ca.IssueClient(name, nil, lifetime)
	require.NoError(t, err)
	return newCredential(t, pair.CertPEM, pair.KeyPEM)
}

// withOtherSignature returns the same certificate with another valid P-256 signature, which can be computed without the private
// key.
func withOtherSignature(t *testing.T, c credential) credential {
	t.Helper()
	var outer struct {
		TBS, Algorithm asn1.RawValue
		Signature      asn1.BitString
	}
	var signature struct{ R, S *big.Int }
	_, err := asn1.Unmarshal(c.Raw, &outer)
	require.NoError(t, err)
	_, err = asn1.Unmarshal(c.Signature, &signature)
	require.NoError(t, err)
	signature.S.Sub(elliptic.P256().Params().N, signature.S)
	outer.Signature.Bytes, err = asn1.Marshal(signature)
	require.NoError(t, err)
	outer.Signature.BitLength = 8 * len(outer.Signature.Bytes)
	der, err := asn1.Marshal(outer)
	require.NoError(t, err)
	return newCredential(t, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}), c.keyPEM)
}

func TestRevocationReachesEveryReplica(t *testing.T) {
	t.Parallel()
	replicas, _ := startReplicas(t)
	ada, bob := replicas[0].issue(t, loginSigner, "ada"), replicas[0].issue(t, loginSigner, "bob")
	altered := withOtherSignature(t, ada)

	var connections []server
	var watchEnded []func()
	for _, replica := range replicas {
		for _, c := range []credential{ada, altered} {
			connection := replica.withCredential(c)
			connections, watchEnded = append(connections, connection), append(watchEnded, connection.openWatch(t))
		}
	}

	_, err := replicas[0].revoke(t, spec{SerialNumber: ada.serial()})
	require.NoError(t, err)
	start := time.Now()
	for i, connection := range connections {
		connection.awaitUnauthorized(t)
		watchEnded[i]()
	}
	t.Logf("all connections and watches were rejected after %s", time.Since(start))
	for _, replica := range replicas {
		require.NoError(t, replica.withCredential(bob).login(t.Context()))
	}
}

func TestRevocationIsIrreversible(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	process := ts.StartProcess(t, dir)
	s := connect(process.Config)
	ada := s.issue(t, loginSigner, "ada")
	require.NoError(t, s.withCredential(ada).login(t.Context()))
	revocation := s.mustRevoke(t, ada)
	if record := s.records(t, "")[0]; record.State(time.Now()) != pkiv1alpha1.StateRevoked || record.Status.RevocationReason != pkiv1alpha1.ReasonKeyCompromise {
		t.Errorf("record status = %+v, want it revoked for keyCompromise", record.Status)
	}
	if _, err := s.revoke(t, spec{SerialNumber: ada.serial()}); !apierrors.IsAlreadyExists(err) {
		t.Errorf("revoking again: got %v, want AlreadyExists", err)
	}

	require.NoError(t, s.pki.IssuedCertificates().Delete(t.Context(), ada.serial(), metav1.DeleteOptions{}))
	for _, policy := range []metav1.DeletionPropagation{metav1.DeletePropagationBackground, metav1.DeletePropagationForeground, metav1.DeletePropagationOrphan} {
		if err := s.pki.CertificateRevocations().Delete(t.Context(), revocation.Name, metav1.DeleteOptions{PropagationPolicy: &policy}); !apierrors.IsForbidden(err) {
			t.Errorf("%s deletion: got %v, want Forbidden", policy, err)
		}
	}
	if err := s.pki.RESTClient().Delete().Resource("certificaterevocations").Do(t.Context()).Error(); !apierrors.IsMethodNotSupported(err) {
		t.Errorf("deleting the collection: got %v, want 405", err)
	}
	for _, patch := range []string{
		`{"status":{"notAfter":"2000-01-01T00:00:00Z"}}`, `{"status":{"serialNumber":"01"}}`, `{"spec":{"reason":"superseded"}}`,
		`{"metadata":{"ownerReferences":[{"apiVersion":"v1","kind":"Namespace","name":"gone","uid":"1"}]}}`,
	} {
		err := s.pki.RESTClient().Patch(types.MergePatchType).Resource("certificaterevocations").Name(revocation.Name).Body([]byte(patch)).Do(t.Context()).Error()
		if !apierrors.IsInvalid(err) {
			t.Errorf("patch %s: got %v, want Invalid", patch, err)
		}
	}
	s.withCredential(ada).wantUnauthorized(t)

	_ = process.Stop(t, syscall.SIGKILL) // the error only reports the signal
	connect(ts.StartProcess(t, dir).Config).withCredential(ada).wantUnauthorized(t)
}

func TestRevocationIsAuthorizedPerSigner(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	s := start(t, &envtest.Environment{DataDir: dir})
	loginOnly, servingOnly := s.revoker(t, loginSigner), s.revoker(t, servingSigner, externalSigner, "kubernetes.io/kubelet-serving")
	ada, web := s.issue(t, loginSigner, "ada"), s.issue(t, servingSigner, "web.test")
	unrecorded, copied := issueOffline(t, dir, "unrecorded", time.Hour), issueOffline(t, dir, "copied", time.Hour)
	require.NoError(t, s.storeExternally(t, copied.certPEM, metav1.UpdateOptions{}))
	forged := foreignCertificate(t, &x509.Certificate{SerialNumber: ada.SerialNumber, NotAfter: ada.NotAfter}, &x509.Certificate{RawSubject: ada.RawIssuer})
	require.NoError(t, s.storeExternally(t, forged, metav1.UpdateOptions{}))

	for _, c := range []struct {
		name string
		user server
		spec spec
		want string
	}{
		{"another signer", servingOnly, spec{SerialNumber: ada.serial()}, `not permitted to revoke certificates of signer "` + loginSigner},
		{"another CA", loginOnly, spec{Certificate: string(web.certPEM)}, `not permitted to revoke certificates of signer "` + servingSigner},
		{"no record", loginOnly, spec{Certificate: string(unrecorded.certPEM)}, "all of them are required"},
		{"no certificate", loginOnly, spec{SerialNumber: unrecorded.serial(), Authority: "pinnace"}, "all of them are required"},
		{"a record from an external signer", servingOnly, spec{SerialNumber: copied.serial()}, "all of them are required"},
		{"a forgery", servingOnly, spec{Certificate: string(forged)}, "is not one of this server's CAs"},
		{"an unknown serial number", s, spec{SerialNumber: unrecorded.serial()}, "no record has this serial number"},
		{"an unknown authority", s, spec{SerialNumber: "01", Authority: "nope"}, "spec.authority: Not found"},
		{"a malformed serial number", s, spec{SerialNumber: "0x1"}, "lowercase hexadecimal"},
		{"no PEM", s, spec{Certificate: "ada.crt"}, "spec.certificate: Invalid value"},
		{"a root", s, spec{Certificate: string(readFile(t, dir, "pki/ca.crt"))}, "is a root CA"},
		{"an expired certificate", s, spec{Certificate: string(issueOffline(t, dir, "old", -time.Minute).certPEM)}, "already expired"},
		{"a reversible reason", s, spec{SerialNumber: ada.serial(), Reason: "certificateHold"}, "spec.reason: Unsupported value"},
		{"nothing", s, spec{}, "set certificate or serialNumber"},
	} {
		if _, err := c.user.revoke(t, c.spec); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v, want %q", c.name, err, c.want)
		}
	}
	applied := servingOnly.pki.RESTClient().Patch(types.ApplyPatchType).Resource("certificaterevocations").Name("applied").Param("fieldManager", "test").
		Body([]byte("apiVersion: pki.pinnace.dev/v1alpha1\nkind: CertificateRevocation\nmetadata: {name: applied}\nspec: {serialNumber: '" + ada.serial() + "'}"))
	if err := applied.Do(t.Context()).Error(); !apierrors.IsNotFound(err) {
		t.Errorf("server-side apply: got %v, want NotFound", err)
	}
	for _, c := range []credential{ada, unrecorded, copied} {
		require.NoError(t, s.withCredential(c).login(t.Context()))
	}

	// Send the private key together with the certificate. The server must not store the key.
	revocation, err := loginOnly.revoke(t, spec{Certificate: string(ada.certPEM) + string(ada.keyPEM)})
	require.NoError(t, err)
	if revocation.Spec.Certificate != string(ada.certPEM) || revocation.Status.RevokedBy != loginOnly.config.Impersonate.UserName {
		t.Errorf("got %+v, want spec.certificate without the private key, and status.revokedBy set to the user", revocation)
	}
	allKubernetes := s.revoker(t, "kubernetes.io/*")
	allKubernetes.mustRevoke(t, copied)
	_, err = allKubernetes.revoke(t, spec{SerialNumber: unrecorded.serial(), Authority: "pinnace"})
	require.NoError(t, err)
	for _, c := range []credential{ada, unrecorded, copied} {
		s.withCredential(c).awaitUnauthorized(t)
	}
}

func TestRevokeAdministrator(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	process := ts.StartProcess(t, dir)
	earlier := newCredential(t, process.Config.CertData, process.Config.KeyData)
	// Make the server renew its admin certificate, which reuses the private key.
	require.NoError(t, process.Stop(t, syscall.SIGTERM))
	require.NoError(t, os.Remove(filepath.Join(dir, "pki/admin.crt")))
	s := connect(ts.StartProcess(t, dir).Config)
	require.NoError(t, s.withCredential(earlier).login(t.Context()))

	// Revoking by serial number affects only that certificate, not others with the same key.
	_, err := s.revoke(t, spec{SerialNumber: earlier.serial(), Authority: "pinnace"})
	require.NoError(t, err)
	s.withCredential(earlier).awaitUnauthorized(t)
	require.NoError(t, s.login(t.Context()))

	current := newCredential(t, s.config.CertData, s.config.KeyData)
	if until := s.mustRevoke(t, earlier).Status.NotAfter; !until.After(current.NotAfter) {
		t.Errorf("the revocation expires at %s, but a certificate with the same key is valid until %s", until, current.NotAfter)
	}
	s.awaitUnauthorized(t)
	require.Eventually(t, func() error {
		config, err := clientcmd.BuildConfigFromFlags("", filepath.Join(dir, "admin.kubeconfig"))
		require.NoError(t, err)
		if bytes.Equal(config.KeyData, earlier.keyPEM) {
			return errors.New("the kubeconfig has the old key")
		}
		_, err = connect(config).pki.CertificateRevocations().List(t.Context(), metav1.ListOptions{})
		return err
	})
}

func TestRevokeCertificateOfClientCA(t *testing.T) {
	t.Parallel()
	ca, err := servercerts.NewCA(servercerts.CertificateConfig{Name: "corporate", NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(time.Hour)})
	require.NoError(t, err)
	pair, err := ca.IssueClient("ada", nil, time.Hour)
	require.NoError(t, err)
	ada := newCredential(t, pair.CertPEM, pair.KeyPEM)
	s := start(t, &envtest.Environment{Args: []string{"--client-ca-file=" + writeFile(t, ca.CertPEM)}})
	require.NoError(t, s.withCredential(ada).login(t.Context()))
	if revocation := s.revoker(t, loginSigner).mustRevoke(t, ada); revocation.Status.Authority != "" {
		t.Errorf("authority = %q, want none", revocation.Status.Authority)
	}
	s.withCredential(ada).awaitUnauthorized(t)
}

func TestRevocationBySerialCoversCAsWithTheSameName(t *testing.T) {
	t.Parallel()
	files := func() string {
		ca, err := servercerts.NewCA(servercerts.CertificateConfig{Name: "same", NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(time.Hour)})
		require.NoError(t, err)
		return "certificateFile: " + writeFile(t, ca.CertPEM) + ", keyFile: " + writeFile(t, ca.KeyPEM)
	}
	s := start(t, &envtest.Environment{Args: []string{signersFlag(t, `
authorities: [{name: a, `+files()+`}, {name: b, `+files()+`}]
signers: [{signerName: example.com/a, authority: a}, {signerName: example.com/b, authority: b}]`)}})
	other := s.issue(t, "example.com/b", "b.test")
	if _, err := s.revoker(t, "example.com/a").revoke(t, spec{SerialNumber: other.serial(), Authority: "a"}); !apierrors.IsForbidden(err) {
		t.Errorf("got %v, want Forbidden", err)
	}
}
