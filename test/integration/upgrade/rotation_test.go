// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package upgrade

import (
	"encoding/json"
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/kubernetes/fake"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/backup"
	"github.com/pinnace-io/pinnace/internal/cli/certfiles"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	localca "github.com/pinnace-io/pinnace/internal/pki/ca/local"
	casecrets "github.com/pinnace-io/pinnace/internal/pki/ca/secrets"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	"github.com/pinnace-io/pinnace/pkg/generated/clientset"
)

const webPKI = "data/pki/authorities/web"

// checkRing checks that the key ring is in the state that recorder.rotate produced.
func checkRing(t *testing.T, ring keyring.Ring, dir string) {
	t.Helper()
	var phases []keyring.Phase
	for _, key := range ring.Keys {
		phases = append(phases, key.Phase)
		if key.Signer == nil {
			t.Errorf("the %s key has no private key", key.Phase)
		}
	}
	if diff := cmp.Diff([]keyring.Phase{keyring.Retiring, keyring.Active, keyring.Pending}, phases); diff != "" {
		t.Fatalf("phases (-want +got):\n%s", diff)
	}
	retiring, pending := parseCertificate(t, readFile(t, dir, "retiring.crt")), ring.Keys[2]
	require.NoError(t, retiring.CheckSignatureFrom(ring.Keys[0].Certificate()))
	require.NoError(t, parseCertificate(t, readFile(t, dir, "active.crt")).CheckSignatureFrom(ring.Active().Certificate()))
	if ring.Keys[0].RetireAt.Before(retiring.NotAfter) || pending.PublishedAt.IsZero() || !cmp.Equal(pending.PublishFor, new(8760*time.Hour)) {
		t.Errorf("the schedule of the rotation was lost: %+v", ring.Keys)
	}
}

// TestReleasedBackup restores a release's backup, and checks that its revocation still applies and its CA rotation continues.
func TestReleasedBackup(t *testing.T) {
	eachRelease(t, releasesWithRotation, func(t *testing.T, release string) {
		dir := unpack(t, dataDirFixture(release))
		require.NoError(t, os.RemoveAll(filepath.Join(dir, "data")))
		archive, err := os.Open(filepath.Join(dir, "backup.tar.gz"))
		require.NoError(t, err)
		defer archive.Close()
		_, err = backup.Restorer{DataDir: filepath.Join(dir, "data")}.FromArchive(t.Context(), archive)
		require.NoError(t, err)
		ring, _, err := keyring.Dir(filepath.Join(dir, webPKI)).Load(t.Context())
		require.NoError(t, err)
		checkRing(t, ring, dir)

		revoked := filepath.Join(dir, serverPKI, "revoked.crt")
		require.NoError(t, os.Rename(filepath.Join(dir, "revoked.crt"), revoked))
		setCertificateAge(t, filepath.Join(dir, serverPKI), time.Hour)
		setRingAge(t, filepath.Join(dir, webPKI), time.Hour)
		env := startStandalone(t, dir, "")
		checkObjects(t, env.Config, readFile(t, dir, "objects.json"))

		config := rest.AnonymousClientConfig(env.Config)
		config.CertData, config.KeyData = readFile(t, revoked), readFile(t, dir, "revoked.key")
		if err := kubernetes.NewForConfigOrDie(config).RESTClient().Get().AbsPath("/api").Do(t.Context()).Error(); !apierrors.IsUnauthorized(err) {
			t.Errorf("a login with the revoked certificate got %v, want 401", err)
		}

		config = rest.CopyConfig(env.Config)
		config.ContentType = ""
		authorities := clientset.NewForConfigOrDie(config).PKIV1alpha1().CertificateAuthorities()
		ca, err := authorities.Get(t.Context(), "web", metav1.GetOptions{})
		require.NoError(t, err)
		_, err = authorities.Patch(t.Context(), ca.Name, types.MergePatchType, []byte(`{"spec":{"publishFor":"0s"}}`), metav1.PatchOptions{})
		require.NoError(t, err)
		// Ignore the second of the three keys, because the time of its retirement depends on the age of the fixture.
		want := []string{ring.Keys[0].ID() + " Retiring", ring.Keys[2].ID() + " Active"}
		require.Eventually(t, func() error {
			ca, err := authorities.Get(t.Context(), "web", metav1.GetOptions{})
			require.NoError(t, err)
			var got []string
			for _, key := range ca.Status.Keys {
				if key.ID != ring.Keys[1].ID() {
					got = append(got, key.ID+" "+string(key.Phase))
				}
			}
			return ts.DiffError(want, got)
		})
	})
}

// TestReleasedSharedRings checks that a replica with no local files for a CA loads the key ring that a release stored in etcd.
func TestReleasedSharedRings(t *testing.T) {
	eachRelease(t, releasesWithRotation, func(t *testing.T, release string) {
		dir, etcd := unpack(t, dataDirFixture(release)), ts.StartEtcd(t)
		var shared map[string][]byte
		require.NoError(t, json.Unmarshal(readFile(t, dir, "shared-rings.json"), &shared))
		for key, value := range shared {
			_, err := etcd.Put(t.Context(), key, string(value))
			require.NoError(t, err)
		}
		require.NoError(t, os.RemoveAll(filepath.Join(dir, webPKI)))
		setCertificateAge(t, filepath.Join(dir, serverPKI), time.Hour)
		manager, err := localca.New(t.Context(), localca.Config{Dir: filepath.Join(dir, serverPKI), BindAddress: net.IPv6loopback, Etcd: etcd, EtcdPrefix: "/registry"})
		require.NoError(t, err)
		require.NoError(t, manager.Authorities().Prepare(t.Context(), "web"))
		ring, err := manager.Authorities().Ring(t.Context(), "web")
		require.NoError(t, err)
		checkRing(t, ring, dir)
	})
}

func TestReleasedCASecret(t *testing.T) {
	eachRelease(t, releasesWithRotation, func(t *testing.T, release string) {
		dir := unpack(t, secretsFixture(release))
		var secret corev1.Secret
		require.NoError(t, json.Unmarshal(readFile(t, dir, "ca-secret.json"), &secret))
		store := casecrets.New(fake.NewClientset(&secret).CoreV1(), "fixture", "api")
		generate := func() (signing.StoredCA, error) { return signing.StoredCA{}, os.ErrNotExist }
		require.NoError(t, store.Load(t.Context(), "web", generate, func(signing.StoredCA) error { return nil }))
		ring, err := store.Ring(t.Context(), "web")
		require.NoError(t, err)
		checkRing(t, ring, dir)
	})
}

func TestReleasedRenewalState(t *testing.T) {
	eachRelease(t, releasesWithRotation, func(t *testing.T, release string) {
		dir := unpack(t, dataDirFixture(release))
		for name, signer := range map[string]string{"active": "example.com/web", "revoked": "kubernetes.io/kube-apiserver-client"} {
			files := certfiles.Set(filepath.Join(dir, name))
			state := files.State(parseCertificate(t, readFile(t, files.Certificate())))
			if state.SignerName != signer || state.RevocationTime.IsZero() == (name == "revoked") {
				t.Errorf("state of %s = %+v", name, state)
			}
			if !files.IsManaged(parseCertificate(t, readFile(t, files.Roots()))) {
				t.Errorf("the root of %s is no longer recognized as downloaded from a trust bundle", name)
			}
		}
	})
}
