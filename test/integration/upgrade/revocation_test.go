// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package upgrade

import (
	"fmt"
	"path/filepath"
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	"github.com/pinnace-io/pinnace/pkg/generated/clientset"
)

// TestReleasedCertificates checks certificates and CAs from a release that did not create IssuedCertificates.
func TestReleasedCertificates(t *testing.T) {
	dir := unpack(t, dataDirFixture(allReleases.commits(t)[0]))
	setCertificateAge(t, filepath.Join(dir, serverPKI), time.Hour)
	setCertificateAge(t, filepath.Join(dir, devicesPKI), time.Hour)
	released := readFile(t, dir, serverPKI, "admin.crt")
	config := rest.CopyConfig(startStandalone(t, dir, "").Config)
	config.CertData, config.KeyData, config.ContentType = released, readFile(t, dir, serverPKI, "admin.key"), ""
	client := clientset.NewForConfigOrDie(config).PKIV1alpha1()

	awaitKeys := func(phase pkiv1alpha1.KeyPhase) (keys []pkiv1alpha1.AuthorityKey) {
		require.Eventually(t, func() error {
			ca, err := client.CertificateAuthorities().Get(t.Context(), "devices", metav1.GetOptions{})
			if keys = ca.Status.Keys; err == nil && (len(keys) == 0 || keys[0].Phase != phase) {
				err = fmt.Errorf("keys = %+v, want the first to be %s", keys, phase)
			}
			return err
		})
		return keys
	}
	patch := `{"spec":{"publishFor":"0s","rotateKeyID":"` + awaitKeys(pkiv1alpha1.KeyActive)[0].ID + `"}}`
	requested := time.Now()
	_, err := client.CertificateAuthorities().Patch(t.Context(), "devices", types.MergePatchType, []byte(patch), metav1.PatchOptions{})
	require.NoError(t, err)
	if trusted := awaitKeys(pkiv1alpha1.KeyRetiring)[0].NextPhaseTime.Sub(requested); trusted < 720*time.Hour {
		t.Errorf("the old root is trusted for %s, want at least the signer's maxDuration", trusted)
	}

	revocation := &pkiv1alpha1.CertificateRevocation{Spec: pkiv1alpha1.CertificateRevocationSpec{Certificate: string(released)}}
	_, err = client.CertificateRevocations().Create(t.Context(), revocation, metav1.CreateOptions{})
	require.NoError(t, err)
	require.Eventually(t, func() error {
		_, err := client.CertificateRevocations().List(t.Context(), metav1.ListOptions{})
		return ts.DiffError(true, apierrors.IsUnauthorized(err))
	})
}
