// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controller

import (
	"context"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/internal/pki/signers"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// configurePods leaves the CA "web" with a short-lived CSR signer, and a pod signer unless maxDuration is 0.
func (f *fixture) configurePods(t *testing.T, maxDuration time.Duration) {
	t.Helper()
	f.PublishPodSigners = func(context.Context, string) error { return nil }
	f.config.Signers[0].MaxDuration, f.config.PodSigners = &signers.Duration{Duration: time.Hour}, nil
	if maxDuration > 0 {
		f.config.PodSigners = []signers.PodSigner{
			{SignerName: "example.com/pods", Authority: "web", MaxDuration: &signers.Duration{Duration: maxDuration}},
		}
	}
	require.NoError(t, f.Refresh(t.Context()))
}

// startPodSigner does what the leader does before it signs for pods.
func (f *fixture) startPodSigner(t *testing.T, maxDuration time.Duration) {
	t.Helper()
	f.configurePods(t, maxDuration)
	if maxDuration > 0 {
		require.NoError(t, PodLifetimes{Catalog: f.Catalog, Store: f}.Record(t.Context(), "web", maxDuration))
	}
}

// failOver keeps only the stored key ring of the CA "web".
func (f *fixture) failOver(t *testing.T) {
	t.Helper()
	stored, err := f.rings["web"].Marshal()
	require.NoError(t, err)
	f.rings["web"], err = keyring.Unmarshal(stored)
	require.NoError(t, err)
	require.NoError(t, f.API.CertificateAuthorities().Delete(t.Context(), "web", metav1.DeleteOptions{}))
}

// podsUntil returns the podCertificatesUntil of each key of the CA "web" as the time since begin, or 0.
func (f *fixture) podsUntil(t *testing.T) []time.Duration {
	t.Helper()
	keys := f.get(t, "web").Status.Keys
	times := make([]time.Duration, len(keys))
	for i, key := range keys {
		if key.PodCertificatesUntil != nil {
			times[i] = key.PodCertificatesUntil.Sub(begin)
		}
	}
	return times
}

func TestKeyOutlastsItsPodCertificates(t *testing.T) {
	const (
		propagation = 5 * time.Second
		changeAt    = time.Hour
	)
	for name, c := range map[string]struct {
		// before and after are the maxDuration around changeAt, or 0 without a pod signer.
		before, after, switchAt, want time.Duration
	}{
		"unchanged":        {day, day, 2 * time.Hour, 2*time.Hour + day},
		"lowered":          {day, time.Hour, 2 * time.Hour, changeAt + day},
		"removed":          {day, 0, 2 * time.Hour, changeAt + day},
		"raised":           {time.Hour, day, 2 * time.Hour, 2*time.Hour + day},
		"lowered long ago": {day, 2 * time.Hour, 10 * day, 10*day + 2*time.Hour},
	} {
		t.Run(name, func(t *testing.T) {
			f, until := newFixture(t), c.want+propagation
			f.startPodSigner(t, c.before) // no reconcile sees this configuration
			f.failOver(t)
			f.startPodSigner(t, c.after)
			f.reconcileAt(t, changeAt)
			f.setSpec(t, "web", pkiv1alpha1.CertificateAuthoritySpec{RotateKeyID: f.rings["web"].Active().ID(), PublishFor: &metav1.Duration{}})
			f.reconcileAt(t, c.switchAt-propagation)
			for _, at := range []time.Duration{c.switchAt, until - time.Second} {
				f.reconcileAt(t, at)
				if diff := cmp.Diff([]time.Duration{until, 0}, f.podsUntil(t)); diff != "" {
					t.Errorf("podCertificatesUntil after %s (-want +got):\n%s", at, diff)
				}
				f.failOver(t)
				f.startPodSigner(t, 30*day) // this concerns only the new key
			}
			f.reconcileAt(t, until)
			f.wantPublished(t, "Active")
		})
	}
}

// The key rings of v0.9.0 say nothing about pods.
func TestRetiringKeyWithoutPodLifetime(t *testing.T) {
	f := newFixture(t)
	staged, err := f.rings["web"].Staged("web", begin)
	require.NoError(t, err)
	f.rings["web"] = staged.Switched(begin.Add(90 * day))
	const until = 3*day + 5*time.Second
	for _, step := range []struct{ at, maxDuration, want time.Duration }{{0, 0, 0}, {day, 2 * day, until}, {10 * day, 2 * day, until}} {
		f.configurePods(t, step.maxDuration)
		f.reconcileAt(t, step.at)
		if diff := cmp.Diff([]time.Duration{step.want, 0}, f.podsUntil(t)); diff != "" {
			t.Errorf("podCertificatesUntil after %s (-want +got):\n%s", step.at, diff)
		}
		f.failOver(t)
	}
}

func TestKeyKeepsItsPodsWithANewCertificate(t *testing.T) {
	root := newRing(t, "root", nil).Active().CA
	a := Authority{Name: "web", Ring: newRing(t, "first", &root)}
	first := a.Ring.Active()
	first.Pods = keyring.PodCertificates{Lifetime: time.Hour, Until: begin.Add(day)}
	a.Ring = a.Ring.With(first)
	a.Ring = a.WithFiles(newRing(t, "second", &root).Active().CA, false, begin)
	if diff := cmp.Diff(first.Pods, a.WithFiles(first.CA, false, begin).Active().Pods); diff != "" {
		t.Errorf("from files (-want +got):\n%s", diff)
	}
	a.Ring.Request = &keyring.Request{Signer: first.Signer}
	imported, err := a.keyFor(first.Chain)
	require.NoError(t, err)
	if diff := cmp.Diff(first.Pods, imported.Pods); diff != "" {
		t.Errorf("imported (-want +got):\n%s", diff)
	}
}
