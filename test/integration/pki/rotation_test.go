// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"bytes"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"math/big"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	utilnet "k8s.io/apimachinery/pkg/util/net"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

const (
	pending  = pkiv1alpha1.KeyPending
	active   = pkiv1alpha1.KeyActive
	retiring = pkiv1alpha1.KeyRetiring

	// Formats of CertificateAuthority spec patches, for use with patchAuthority.
	rotateLater = `{"rotateKeyID":%q,"publishFor":"1h"}`
	rotateNow   = `{"rotateKeyID":%q,"publishFor":"0s"}`
	retireNow   = `{"retireKeyIDs":[%q]}`
	replaceNow  = `{"replaceKeyIDs":[%q]}`
)

func verify(c credential, roots []byte) error {
	pool := x509.NewCertPool()
	pool.AppendCertsFromPEM(roots)
	_, err := c.Verify(x509.VerifyOptions{Roots: pool, KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageAny}})
	return err
}

func wantIssuer(t *testing.T, c credential, want string) {
	t.Helper()
	if c.Issuer.CommonName != want {
		t.Errorf("issuer of %s = %s, want %s", c.Subject, c.Issuer, want)
	}
}

// TestRotationSurvivesKills kills the server in each phase of a CA rotation, and checks that the rotation continues.
func TestRotationSurvivesKills(t *testing.T) {
	t.Parallel()
	const authority = "pinnace-serving"
	dir := t.TempDir()
	process := ts.StartProcess(t, dir)
	s := connect(process.Config)
	kill := func() {
		_ = process.Stop(t, syscall.SIGKILL) // the error only reports the signal
		process = ts.StartProcess(t, dir)
		s = connect(process.Config)
	}
	oldKey := s.awaitKeys(t, authority, active)[0].ID

	s.patchAuthority(t, authority, rotateLater, oldKey)
	newKey := s.awaitKeys(t, authority, active, pending)[1].ID
	published := s.trustBundle(t, servingSigner)
	kill()
	old, revoked := s.issue(t, servingSigner, "old.test"), s.issue(t, servingSigner, "revoked.test")
	wantIssuer(t, old, "pinnace-serving-ca")

	s.patchAuthority(t, authority, rotateNow, oldKey)
	keys := s.awaitKeys(t, authority, retiring, active)
	// Some certificates may have no IssuedCertificate, so the old key stays trusted for the signer's maxDuration.
	if retireAt := time.Now().Add(90 * 24 * time.Hour); keys[1].ID != newKey || keys[0].NextPhaseTime.Sub(retireAt).Abs() > time.Hour {
		t.Errorf("keys = %+v, want %s to sign and the old key to retire at %s", keys, newKey, retireAt)
	}
	kill()
	current := s.issue(t, servingSigner, "new.test")
	wantIssuer(t, current, "pinnace-serving-ca-2")
	for _, roots := range [][]byte{published, s.trustBundle(t, servingSigner), readFile(t, dir, "pki/authorities", authority, "ca.crt")} {
		require.NoError(t, errors.Join(verify(old, roots), verify(current, roots)))
	}
	s.mustRevoke(t, revoked)
	crls := writeFile(t, s.crls(t, authority))
	wantOpenSSL(t, old, published, ": OK", "-CRLfile", crls)
	wantOpenSSL(t, current, published, ": OK", "-CRLfile", crls)
	wantOpenSSL(t, revoked, published, "certificate revoked", "-CRLfile", crls)

	s.patchAuthority(t, authority, retireNow, oldKey)
	kill()
	s.awaitKeys(t, authority, active)
	roots := s.trustBundle(t, servingSigner)
	if verify(old, roots) == nil || verify(current, roots) != nil {
		t.Errorf("the bundle must have only the new root:\n%s", roots)
	}
}

func TestForgedRecordDoesNotKeepARoot(t *testing.T) {
	t.Parallel()
	const authority = "pinnace-serving"
	s := start(t, &envtest.Environment{})
	forged := foreignCertificate(t, &x509.Certificate{SerialNumber: big.NewInt(1), NotAfter: time.Now().AddDate(1, 0, 0)},
		&x509.Certificate{Subject: pkix.Name{CommonName: "pinnace-serving-ca"}})
	require.NoError(t, s.storeExternally(t, forged, metav1.UpdateOptions{}))
	s.patchAuthority(t, authority, rotateNow, s.awaitKeys(t, authority, active)[0].ID)
	if retireAt := s.awaitKeys(t, authority, retiring, active)[0].NextPhaseTime; retireAt.After(time.Now().AddDate(0, 0, 91)) {
		t.Errorf("the old key retires at %s, want the signer's maxDuration of 90 days", retireAt)
	}
}

// TestOwnCARotatesOnAllReplicas rotates the server's own CA. Throughout, new TLS connections that use the published trust bundle
// must succeed on both replicas.
func TestOwnCARotatesOnAllReplicas(t *testing.T) {
	t.Parallel()
	const authority = "pinnace"
	replicas, dirs := startReplicas(t)
	s := replicas[0]
	oldKey := s.awaitKeys(t, authority, active)[0].ID
	if a, b := readFile(t, dirs[0], "pki/authorities/pinnace-serving/ca.crt"), readFile(t, dirs[1], "pki/authorities/pinnace-serving/ca.crt"); !bytes.Equal(a, b) {
		t.Error("the replicas generated different CAs for the serving signer")
	}
	handshakes := func(c credential, roots []byte) {
		t.Helper()
		for _, replica := range replicas {
			config := replica.withCredential(c).config
			config.CAData, config.Dial = roots, (&net.Dialer{}).DialContext
			client, err := rest.HTTPClientFor(config)
			require.NoError(t, err)
			response, err := client.Get(config.Host + "/api")
			require.NoError(t, err)
			response.Body.Close()
			utilnet.CloseIdleConnectionsFor(client.Transport)
			if response.StatusCode != http.StatusOK {
				t.Fatalf("%s from %s: got %s", c.Subject, c.Issuer, response.Status)
			}
		}
	}
	ada, oldRoot := s.issue(t, loginSigner, "ada"), s.trustBundle(t, loginSigner)

	s.patchAuthority(t, authority, rotateNow, oldKey)
	var bob credential
	require.Until(t, "the new key to sign", func() bool {
		bob = s.issue(t, loginSigner, "bob")
		handshakes(bob, s.trustBundle(t, loginSigner))
		handshakes(ada, oldRoot) // a kubeconfig from before the rotation
		return bob.Issuer.CommonName != "pinnace-ca"
	})

	s = s.withCredential(awaitAdmin(t, dirs[0], "pinnace-ca-2"))
	s.config.CAData = s.trustBundle(t, loginSigner)
	s = connect(s.config)
	watchEnded := replicas[1].withCredential(ada).openWatch(t)
	s.patchAuthority(t, authority, retireNow, oldKey)
	require.Until(t, "the old root to be retired", func() bool {
		roots := s.trustBundle(t, loginSigner)
		handshakes(bob, roots)
		return verify(ada, roots) != nil
	})
	watchEnded()
	for i, replica := range replicas {
		replica.config.CAData = s.config.CAData
		require.NoError(t, replica.withCredential(awaitAdmin(t, dirs[i], "pinnace-ca-2")).login(t.Context()))
		// The response can also be 403: a TLS client omits its certificate if the server no longer lists the issuing CA.
		require.Eventually(t, func() error {
			if err := replica.withCredential(ada).login(t.Context()); !apierrors.IsUnauthorized(err) && !apierrors.IsForbidden(err) {
				return errors.Join(errors.New("a certificate of the retired key is still accepted"), err)
			}
			return nil
		})
	}
}

func awaitAdmin(t *testing.T, dataDir, issuer string) (admin credential) {
	t.Helper()
	require.Eventually(t, func() error {
		admin = newCredential(t, readFile(t, dataDir, "pki/admin.crt"), readFile(t, dataDir, "pki/admin.key"))
		return ts.DiffError(issuer, admin.Issuer.CommonName)
	})
	return admin
}

func TestExpiredOwnCAIsReplaced(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	old, err := servercerts.Ensure(t.Context(), servercerts.Config{Dir: filepath.Join(dir, "pki"), Clock: clocktesting.NewFakePassiveClock(time.Now().AddDate(-11, 0, 0))})
	require.NoError(t, err)
	ts.StartProcess(t, dir)
	config, err := clientcmd.BuildConfigFromFlags("", filepath.Join(dir, "admin.kubeconfig"))
	require.NoError(t, err)
	s := connect(config)
	wantIssuer(t, s.issue(t, loginSigner, "ada"), "pinnace-ca-2")
	s.awaitKeys(t, "pinnace", active)
	if copied := readFile(t, dir, "pki", "expired-ca-"+certs.KeyID(old.CA.Certificate)+".pem"); !bytes.Contains(copied, old.CA.CertPEM) || !bytes.Contains(copied, []byte("PRIVATE KEY")) {
		t.Errorf("the copy of the expired CA is incomplete:\n%s", copied)
	}
}

func TestRotationStartsBeforeExpiry(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	old, err := servercerts.Ensure(t.Context(), servercerts.Config{Dir: filepath.Join(dir, "pki"), Clock: clocktesting.NewFakePassiveClock(time.Now().AddDate(-9, 0, 0))})
	require.NoError(t, err)
	keys := start(t, &envtest.Environment{DataDir: dir}).awaitKeys(t, "pinnace", active, pending)
	if got, want := time.Until(keys[1].NextPhaseTime.Time), time.Until(old.CA.Certificate.NotAfter)/2; (got - want).Abs() > time.Hour {
		t.Errorf("the new key signs in %s, want %s", got, want)
	}
}

func TestCAFromFilesDoesNotRotate(t *testing.T) {
	t.Parallel()
	ca, err := servercerts.NewCA(servercerts.CertificateConfig{Name: "files-ca", NotBefore: time.Now().AddDate(-9, 0, 0), NotAfter: time.Now().Add(time.Hour)})
	require.NoError(t, err)
	s := start(t, &envtest.Environment{Args: []string{signersFlag(t,
		"authorities: [{name: files, certificateFile: "+writeFile(t, ca.CertPEM)+", keyFile: "+writeFile(t, ca.KeyPEM)+"}]")}})
	s.patchAuthority(t, "files", rotateNow, s.awaitKeys(t, "files", active)[0].ID)
	s.awaitKeys(t, "files", active)
	object, err := s.pki.CertificateAuthorities().Get(t.Context(), "files", metav1.GetOptions{})
	require.NoError(t, err)
	if object.Status.Generated || !strings.Contains(object.Status.Message, "cannot rotate") {
		t.Errorf("status = %+v, want it to explain that the CA cannot be rotated", object.Status)
	}
}

func TestRotationIgnoresTheBrokenFilesOfAnotherCA(t *testing.T) {
	t.Parallel()
	ca, err := servercerts.NewCA(servercerts.CertificateConfig{Name: "files-ca", NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(time.Hour)})
	require.NoError(t, err)
	keyFile := writeFile(t, ca.KeyPEM)
	s := start(t, &envtest.Environment{Args: []string{signersFlag(t, `
authorities: [{name: web}, {name: files, certificateFile: `+writeFile(t, ca.CertPEM)+`, keyFile: `+keyFile+`}]
signers: [{signerName: example.com/web, authority: web}]`)}})
	s.issue(t, "example.com/web", "old.test")
	require.NoError(t, os.Remove(keyFile))
	s.patchAuthority(t, "web", rotateNow, s.awaitKeys(t, "web", active)[0].ID)
	s.awaitKeys(t, "web", retiring, active)
	wantIssuer(t, s.issue(t, "example.com/web", "new.test"), "web-ca-2")
}

func TestFormerSignersBundleFollowsTheCA(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	process := ts.StartProcess(t, dir)
	before := connect(process.Config).trustBundle(t, servingSigner)
	require.NoError(t, process.Stop(t, syscall.SIGTERM))

	s := connect(ts.StartProcess(t, dir, signersFlag(t, "authorities: [{name: pinnace-serving}]")).Config)
	s.patchAuthority(t, "pinnace-serving", replaceNow, s.awaitKeys(t, "pinnace-serving", active)[0].ID)
	require.Eventually(t, func() error { return ts.DiffError(false, bytes.Contains(s.trustBundle(t, servingSigner), before)) })
}
