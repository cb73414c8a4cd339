// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package secrets

import (
	"errors"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes/fake"
	clienttesting "k8s.io/client-go/testing"

	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const secretName = "pinnace-ca-web"

func generate() (signing.StoredCA, error) {
	ca, err := servercerts.NewCA(servercerts.CertificateConfig{Name: "web-ca", NotAfter: time.Now().Add(time.Hour)})
	return signing.StoredCA{Certificate: ca.CertPEM, Key: ca.KeyPEM}, err
}

func accept(signing.StoredCA) error { return nil }

func newStore(client *fake.Clientset) *Store { return New(client.CoreV1(), "system", "pinnace") }

func load(t *testing.T, s *Store) keyring.Ring {
	t.Helper()
	require.NoError(t, s.Prepare(t.Context(), "web"))
	require.NoError(t, s.Load(t.Context(), "web", generate, accept))
	ring, err := s.Ring(t.Context(), "web")
	require.NoError(t, err)
	s.Commit(t.Context(), []string{"web"})
	return ring
}

func stage(t *testing.T, ring keyring.Ring) keyring.Ring {
	t.Helper()
	staged, err := ring.Staged("web", time.Now())
	require.NoError(t, err)
	return staged
}

func getSecret(t *testing.T, s *Store) *corev1.Secret {
	t.Helper()
	secret, err := s.secrets.Get(t.Context(), secretName, metav1.GetOptions{})
	require.NoError(t, err)
	return secret
}

func failOnce(client *fake.Clientset, verb string, err error) {
	var failed bool
	client.PrependReactor(verb, "secrets", func(clienttesting.Action) (bool, runtime.Object, error) {
		handled := !failed
		failed = true
		return handled, nil, err
	})
}

func wantRing(t *testing.T, got, want keyring.Ring) {
	t.Helper()
	if got.Revision != want.Revision || got.Active().ID() != want.Active().ID() || len(got.Keys) != len(want.Keys) {
		t.Errorf("got revision %d with key %s, want revision %d with key %s", got.Revision, got.Active().ID(), want.Revision, want.Active().ID())
	}
}

func wantSync(t *testing.T, s *Store, want bool) {
	t.Helper()
	if changed, err := s.Sync(t.Context()); err != nil || changed != want {
		t.Errorf("Sync = %t, %v; want %t", changed, err, want)
	}
}

func wantError(t *testing.T, err error, want string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got error %v, want %q", err, want)
	}
}

func TestReplicasAgreeOnOneCA(t *testing.T) {
	client := fake.NewClientset()
	s := newStore(client)
	first := load(t, s)
	if secret := getSecret(t, s); secret.Type != corev1.SecretTypeTLS || secret.Data[keyring.StateName] == nil {
		t.Errorf("got a Secret of type %s with %d keys, want a TLS Secret with %s", secret.Type, len(secret.Data), keyring.StateName)
	}
	wantRing(t, load(t, newStore(client)), first)

	// Simulate a second replica that read before the first replica created the Secret. Its apply must conflict.
	failOnce(client, "get", apierrors.NewNotFound(corev1.Resource("secrets"), secretName))
	wantRing(t, load(t, newStore(client)), first)
}

func TestRotationReachesOtherReplicas(t *testing.T) {
	client := fake.NewClientset()
	leader, follower := newStore(client), newStore(client)
	first := load(t, leader)
	load(t, follower)
	staged := stage(t, first)
	switched := staged.Switched(time.Now())
	for _, next := range []keyring.Ring{staged, switched, switched.Without(first.Active().ID())} {
		wantSync(t, follower, false)
		previous := follower.activeCAs["web"]
		require.NoError(t, leader.Update(t.Context(), "web", next))
		wantSync(t, follower, true)
		wantRing(t, load(t, leader), next)
		wantRing(t, load(t, follower), next)
		if !follower.activeCAs["web"].isSameCA(previous) {
			t.Errorf("revision %d would be logged as an unexpected change of key", next.Revision)
		}
	}
}

func TestUpdateConflicts(t *testing.T) {
	client := fake.NewClientset()
	a, b := newStore(client), newStore(client)
	first := load(t, a)
	load(t, b)
	staged := stage(t, first)
	skipErr := a.Update(t.Context(), "web", staged.Switched(time.Now()))
	failOnce(client, "patch", apierrors.NewConflict(corev1.Resource("secrets"), secretName, errors.New("modified")))
	patchErr := a.Update(t.Context(), "web", staged)
	require.NoError(t, a.Update(t.Context(), "web", staged))
	staleErr := b.Update(t.Context(), "web", stage(t, first))
	for name, err := range map[string]error{"skipped revision": skipErr, "concurrent patch": patchErr, "stale replica": staleErr} {
		if !errors.Is(err, keyring.ErrConflict) {
			t.Errorf("%s: got %v, want a conflict", name, err)
		}
	}
	wantRing(t, load(t, b), staged)
}

func TestDeletedSecretIsRestoredWhileInUse(t *testing.T) {
	client := fake.NewClientset()
	s := newStore(client)
	staged := stage(t, load(t, s))
	require.NoError(t, s.Update(t.Context(), "web", staged))
	load(t, s)
	for _, restore := range []func(){func() { wantSync(t, s, false) }, func() { load(t, s) }} {
		require.NoError(t, s.secrets.Delete(t.Context(), secretName, metav1.DeleteOptions{}))
		restore()
		wantRing(t, load(t, newStore(client)), staged)
	}

	s.Commit(t.Context(), nil)
	require.NoError(t, s.secrets.Delete(t.Context(), secretName, metav1.DeleteOptions{}))
	wantSync(t, s, false)
	if _, err := s.secrets.Get(t.Context(), secretName, metav1.GetOptions{}); !apierrors.IsNotFound(err) {
		t.Errorf("got %v, want the Secret of an unused CA to stay deleted", err)
	}
}

func TestManuallyReplacedKeyDistrustsTheOldKeys(t *testing.T) {
	s := newStore(fake.NewClientset())
	staged := stage(t, load(t, s))
	require.NoError(t, s.Update(t.Context(), "web", staged))
	replacement, err := generate()
	require.NoError(t, err)
	secret := getSecret(t, s)
	secret.Data[corev1.TLSCertKey], secret.Data[corev1.TLSPrivateKeyKey] = replacement.Certificate, replacement.Key
	_, err = s.secrets.Update(t.Context(), secret, metav1.UpdateOptions{})
	require.NoError(t, err)
	if ring := load(t, s); len(ring.Keys) != 1 || staged.Has(ring.Active().ID()) {
		t.Errorf("got %d keys, want only the replacement", len(ring.Keys))
	}
}

func TestInvalidSecretIsNotOverwritten(t *testing.T) {
	for _, key := range []string{corev1.TLSCertKey, corev1.TLSPrivateKeyKey, keyring.StateName} {
		s := newStore(fake.NewClientset())
		load(t, s)
		secret := getSecret(t, s)
		secret.Data[key] = []byte("invalid")
		_, err := s.secrets.Update(t.Context(), secret, metav1.UpdateOptions{})
		require.NoError(t, err)
		wantError(t, s.Load(t.Context(), "web", generate, func(signing.StoredCA) error { return errors.New("rejected") }), "cannot use Secret system/pinnace-ca-web: rejected")
		require.NoError(t, s.Load(t.Context(), "web", generate, accept))
		_, err = s.Ring(t.Context(), "web")
		wantError(t, err, "cannot use Secret system/pinnace-ca-web")
		if string(getSecret(t, s).Data[key]) != "invalid" {
			t.Errorf("%s was overwritten", key)
		}
	}
}

func TestAPIErrors(t *testing.T) {
	client := fake.NewClientset()
	s, forbidden := newStore(client), apierrors.NewForbidden(corev1.Resource("secrets"), secretName, errors.New("denied"))
	failOnce(client, "patch", forbidden)
	wantError(t, s.Load(t.Context(), "web", generate, accept), "needs get, create and patch")
	staged := stage(t, load(t, s))
	failOnce(client, "get", forbidden)
	_, err := s.Sync(t.Context())
	wantError(t, err, "needs get, create and patch")
	for verb, want := range map[string]string{"get": "reading Secret", "patch": "updating Secret"} {
		failOnce(client, verb, forbidden)
		wantError(t, s.Update(t.Context(), "web", staged), want)
	}
}

// A user who overwrites tls.crt and tls.key does not know that a pod signer has added rotation.json.
func TestOverwrittenPodCAIsNoSuccessor(t *testing.T) {
	s := newStore(fake.NewClientset())
	ring := load(t, s)
	key := ring.Active()
	key.Pods.Lifetime = time.Hour
	require.NoError(t, s.Update(t.Context(), "web", ring.With(key)))
	other, err := generate()
	require.NoError(t, err)
	secret := getSecret(t, s)
	secret.Data[corev1.TLSCertKey], secret.Data[corev1.TLSPrivateKeyKey] = other.Certificate, other.Key
	overwritten, err := Decode(secret)
	require.NoError(t, err)
	if overwritten.Overwritten != key.ID() {
		t.Error("the new CA does not name the overwritten key, which hides the loss")
	}
}
