// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controller

import (
	"context"
	"crypto/x509"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes/fake"
	clienttesting "k8s.io/client-go/testing"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/internal/pki/signers"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	pkifake "github.com/pinnace-io/pinnace/pkg/generated/clientset/fake"
)

type fixture struct {
	Controller
	host   *fake.Clientset
	clock  *clocktesting.FakePassiveClock
	config *signers.Configuration
	rings  map[string]keyring.Ring
}

func (f *fixture) Refresh(context.Context) error {
	f.Catalog.Set(f.config, f.rings)
	return nil
}

func (f *fixture) Update(ctx context.Context, authority string, ring keyring.Ring) error {
	f.rings[authority] = ring
	return f.Refresh(ctx)
}

func newRing(t *testing.T, name string, issuer *certs.CA) keyring.Ring {
	t.Helper()
	key, err := certs.GenerateKey()
	require.NoError(t, err)
	ca, err := certs.NewRoot(certs.DefaultRoot(name+"-ca", begin, 1), key)
	require.NoError(t, err)
	if issuer != nil {
		certificate, err := issuer.Issue(ca.Certificate(), key.Public(), nil)
		require.NoError(t, err)
		ca.Chain = []*x509.Certificate{certificate, issuer.Root()}
	}
	ring, err := keyring.New(ca.Chain, key)
	require.NoError(t, err)
	return ring
}

func newFixture(t *testing.T) *fixture {
	t.Helper()
	api := pkifake.NewSimpleClientset()
	api.PrependReactor("create", "*", func(action clienttesting.Action) (bool, runtime.Object, error) {
		action.(clienttesting.CreateAction).GetObject().(metav1.Object).SetUID("uid")
		return false, nil, nil
	})
	f := &fixture{
		host: fake.NewClientset(), clock: clocktesting.NewFakePassiveClock(begin),
		rings: map[string]keyring.Ring{keyring.OwnAuthority: newRing(t, keyring.OwnAuthority, nil), "web": newRing(t, "web", nil)},
		config: &signers.Configuration{
			Authorities: []signers.Authority{{Name: "web"}},
			Signers:     []signers.Signer{{SignerName: "example.com/web", Authority: "web", MaxDuration: &signers.Duration{Duration: 30 * day}}},
		},
	}
	f.Controller = Controller{
		Catalog: &Catalog{Own: func() keyring.Ring { return f.rings[keyring.OwnAuthority] }}, Store: f,
		API: api.PKIV1alpha1(), TrustBundles: f.host.CertificatesV1().ClusterTrustBundles(),
		AdminExpiry: func() time.Time { return begin.Add(day) },
		Stored:      func() ([]string, error) { return []string{"old", "web"}, nil },
		LastUse:     func(context.Context, *x509.Certificate) (time.Time, error) { return time.Time{}, nil },
		Propagation: 5 * time.Second, OwnStaleness: 10 * time.Second, Clock: f.clock,
	}
	f.reconcileAt(t, 0)
	return f
}

func (f *fixture) reconcileAt(t *testing.T, elapsed time.Duration) time.Duration {
	t.Helper()
	f.clock.SetTime(begin.Add(elapsed))
	delay, err := f.reconcileAll(t.Context())
	require.NoError(t, err)
	return delay
}

func (f *fixture) get(t *testing.T, name string) *pkiv1alpha1.CertificateAuthority {
	t.Helper()
	object, err := f.API.CertificateAuthorities().Get(t.Context(), name, metav1.GetOptions{})
	require.NoError(t, err)
	return object
}

func (f *fixture) setSpec(t *testing.T, name string, spec pkiv1alpha1.CertificateAuthoritySpec) {
	t.Helper()
	object := f.get(t, name)
	object.Spec = spec
	_, err := f.API.CertificateAuthorities().Update(t.Context(), object, metav1.UpdateOptions{})
	require.NoError(t, err)
}

// wantPublished checks that the CA "web" has the given key phases in its status. It also checks that the CA's trust bundle
// contains exactly the roots of its key ring.
func (f *fixture) wantPublished(t *testing.T, want ...pkiv1alpha1.KeyPhase) {
	t.Helper()
	var phases []pkiv1alpha1.KeyPhase
	for _, key := range f.get(t, "web").Status.Keys {
		phases = append(phases, key.Phase)
	}
	if diff := cmp.Diff(want, phases); diff != "" {
		t.Errorf("phases (-want +got):\n%s", diff)
	}
	bundle, err := f.TrustBundles.Get(t.Context(), "example.com:web:web", metav1.GetOptions{})
	require.NoError(t, err)
	if diff := cmp.Diff(string(userfile.EncodeCertificates(f.Catalog.Roots("web")...)), bundle.Spec.TrustBundle); diff != "" {
		t.Errorf("trust bundle (-want +got):\n%s", diff)
	}
}

func TestReconcilePublishesARotation(t *testing.T) {
	f := newFixture(t)
	f.wantPublished(t, "Active")
	f.setSpec(t, "web", pkiv1alpha1.CertificateAuthoritySpec{RotateKeyID: f.rings["web"].Active().ID()})
	f.reconcileAt(t, 0)
	f.wantPublished(t, "Active", "Pending")
	if delay := f.reconcileAt(t, day-time.Second); delay != time.Second {
		t.Errorf("the next reconcile is in %s, want 1s, when the Pending key becomes Active", delay)
	}
	f.reconcileAt(t, day)
	f.wantPublished(t, "Retiring", "Active")
	f.reconcileAt(t, 32*day)
	f.wantPublished(t, "Active")
}

func TestUnpublishedKeyDoesNotSign(t *testing.T) {
	unavailable := errors.New("unavailable")
	for name, inject := range map[string]func(*fixture){
		"CSR signer": func(f *fixture) {
			f.host.PrependReactor("update", "*", func(clienttesting.Action) (bool, runtime.Object, error) { return true, nil, unavailable })
		},
		"pod signer": func(f *fixture) {
			f.config.PodSigners = []signers.PodSigner{{SignerName: "example.com/pods", Authority: "web"}}
			f.PublishPodSigners = func(context.Context, string) error { return unavailable }
		},
	} {
		f := newFixture(t)
		inject(f)
		active := f.rings["web"].Active().ID()
		f.setSpec(t, "web", pkiv1alpha1.CertificateAuthoritySpec{RotateKeyID: active})
		for _, elapsed := range []time.Duration{0, 2 * day} {
			f.clock.SetTime(begin.Add(elapsed))
			if _, err := f.reconcileAll(t.Context()); !errors.Is(err, unavailable) {
				t.Errorf("%s: got error %v, want the error from publishing the trust bundle", name, err)
			}
		}
		if status := f.get(t, "web").Status; f.rings["web"].Active().ID() != active || !status.Progressing || !strings.Contains(status.Message, "unavailable") {
			t.Errorf("%s: got %+v, want the old key to stay Active and the error in the status", name, status)
		}
	}
}

func TestReplacementCoversAllLeakedCAs(t *testing.T) {
	f := newFixture(t)
	leakedKeyIDs := []string{f.rings[keyring.OwnAuthority].Active().ID(), f.rings["web"].Active().ID()}
	f.setSpec(t, keyring.OwnAuthority, pkiv1alpha1.CertificateAuthoritySpec{ReplaceKeyIDs: leakedKeyIDs})
	f.reconcileAt(t, 0)
	f.wantPublished(t, "Active")
	for name, ring := range f.rings {
		if ring.Has(leakedKeyIDs...) {
			t.Errorf("CA %s still has a leaked key", name)
		}
	}
	// Replicas may trust the old key for f.OwnStaleness, so the replacement must stay in progress for that long.
	for _, elapsed := range []time.Duration{f.OwnStaleness, f.OwnStaleness + time.Second} {
		f.reconcileAt(t, elapsed)
		if got, want := f.get(t, keyring.OwnAuthority).Status.Progressing, elapsed == f.OwnStaleness; got != want {
			t.Errorf("progressing after %s = %t, want %t", elapsed, got, want)
		}
	}
}

func TestRemovedCAIsDeletedAndReportedAsUnused(t *testing.T) {
	f := newFixture(t)
	f.config = &signers.Configuration{}
	f.reconcileAt(t, 0)
	list, err := f.API.CertificateAuthorities().List(t.Context(), metav1.ListOptions{})
	require.NoError(t, err)
	if len(list.Items) != 1 || !slices.Equal(list.Items[0].Status.UnusedAuthorities, []string{"old", "web"}) {
		t.Errorf("got %+v, want only the server's own CA, with status.unusedAuthorities [old web]", list.Items)
	}
}

func TestReplacedIntermediateIsReportedAsMissing(t *testing.T) {
	f, root := newFixture(t), newRing(t, "root", nil).Active().CA
	first := newRing(t, "issuing", &root)
	f.rings["web"] = first
	f.reconcileAt(t, 0)
	if missing := f.get(t, "web").Status.MissingKeys; len(missing) != 0 {
		t.Errorf("a replaced root is reported as missing: %+v", missing)
	}
	f.rings["web"] = newRing(t, "issuing", &root)
	for _, elapsed := range []time.Duration{0, 30 * day, 31 * day} {
		f.reconcileAt(t, elapsed)
		status := f.get(t, "web").Status
		if want := elapsed <= 30*day; (len(status.MissingKeys) == 1) != want || strings.Contains(status.Message, first.Active().ID()) != want {
			t.Errorf("after %s: got missing keys %+v and message %q, want the key reported: %t", elapsed, status.MissingKeys, status.Message, want)
		}
	}
}

func TestCatalogListsAllCertificatesOrNone(t *testing.T) {
	f := newFixture(t)
	catalog := &Catalog{Own: f.Catalog.Own}
	counts := []int{len(catalog.Certificates())}
	catalog.Set(f.config, f.rings)
	counts = append(counts, len(catalog.Certificates()))
	catalog.SetSuspended(f.config, nil, map[string]error{"web": errors.New("its key is lost")}, nil)
	counts = append(counts, len(catalog.Certificates()))
	if diff := cmp.Diff([]int{0, 2, 0}, counts); diff != "" {
		t.Errorf("certificates before loading, after it, and with a suspended CA (-want +got):\n%s", diff)
	}
}
