// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package records

import (
	"context"
	"crypto/x509"
	"errors"
	"iter"
	"math/big"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	certificatesv1 "k8s.io/api/certificates/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	"github.com/pinnace-io/pinnace/pkg/generated/clientset/fake"
)

type revocationList []*pkiv1alpha1.CertificateRevocation

func (l revocationList) Lookup(*x509.Certificate) *pkiv1alpha1.CertificateRevocation { return l[0] }
func (l revocationList) All() []*pkiv1alpha1.CertificateRevocation                   { return l }

type wallClock struct{ offset atomic.Int64 }

func (c *wallClock) Now() time.Time                  { return time.Now().Add(time.Duration(c.offset.Load())) }
func (c *wallClock) Since(t time.Time) time.Duration { return c.Now().Sub(t) }

func TestCleanerKeepsRevocations(t *testing.T) {
	const (
		day  = 24 * time.Hour
		jump = 1000 * 24 * time.Hour
	)
	for name, c := range map[string]struct {
		offsetAtStart, runFor time.Duration
		wantDeleted           []string
	}{
		"correct clock":          {runFor: 2 * day, wantDeleted: []string{"expired"}},
		"clock wrong at startup": {offsetAtStart: jump, runFor: day / 2, wantDeleted: []string{}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				revocation := func(name string, left time.Duration, reason pkiv1alpha1.RevocationReason) *pkiv1alpha1.CertificateRevocation {
					return &pkiv1alpha1.CertificateRevocation{
						Name: name, Spec: pkiv1alpha1.CertificateRevocationSpec{Reason: reason},
						Status: pkiv1alpha1.CertificateRevocationStatus{NotAfter: metav1.NewTime(time.Now().Add(left))},
					}
				}
				client, clock := fake.NewSimpleClientset(), &wallClock{}
				clock.offset.Store(int64(c.offsetAtStart))
				ctx, cancel := context.WithTimeout(t.Context(), c.runFor)
				defer cancel()
				cleaner := newCleaner(Client{API: client.PKIV1alpha1().IssuedCertificates()},
					revocation("unexpired", 90*day, ""), revocation("expired", -40*day, ""),
					revocation("compromised", -40*day, pkiv1alpha1.ReasonKeyCompromise))
				cleaner.RevocationsAPI = client.PKIV1alpha1().CertificateRevocations()
				cleaner.Retention, cleaner.Clock = 30*day, clock
				cleaner.Run(ctx)

				deleted := sets.New[string]()
				for _, action := range client.Actions() {
					if deletion, ok := action.(interface{ GetName() string }); ok {
						deleted.Insert(deletion.GetName())
					}
				}
				if diff := cmp.Diff(c.wantDeleted, sets.List(deleted)); diff != "" {
					t.Errorf("deleted revocations (-want +got):\n%s", diff)
				}
			})
		})
	}
}

func TestCleanerDeletesExpiredRecordsAndMarksRevokedOnes(t *testing.T) {
	c, _ := newClient()
	ca := newCA(t)
	for serial, lifetime := range map[int64]time.Duration{1: time.Hour, 2: time.Hour, 3: -time.Minute, 4: -2 * time.Hour} {
		issue(t, c, ca, ca, serial, lifetime)
	}
	revocation := &pkiv1alpha1.CertificateRevocation{CreationTimestamp: metav1.Now()}
	revocation.Status.SerialNumber = "02"
	_, err := newCleaner(c, revocation).clean(t.Context(), time.Now().Add(-time.Hour), false)
	require.NoError(t, err)
	list, err := c.API.List(t.Context(), metav1.ListOptions{})
	require.NoError(t, err)
	revoked := map[string]bool{}
	for _, record := range list.Items {
		revoked[record.Spec.SerialNumber] = record.Status.RevocationTime != nil
	}
	if diff := cmp.Diff(map[string]bool{"01": false, "02": true, "03": false}, revoked); diff != "" {
		t.Errorf("remaining records and whether they are revoked (-want +got):\n%s", diff)
	}
}

func TestCleanerPausesOnlyForRecordsThatItKeeps(t *testing.T) {
	for name, test := range map[string]struct{ lifetime, timeout, want time.Duration }{
		"kept":     {time.Hour, time.Hour, time.Second},
		"deleted":  {-time.Hour, time.Hour, 0},
		"canceled": {time.Hour, time.Millisecond, time.Millisecond},
	} {
		synctest.Test(t, func(t *testing.T) {
			c, clientset := newClient()
			began := time.Now()
			serveRecords(clientset, 2000, began.Add(test.lifetime), func(int64) {})
			ctx, cancel := context.WithTimeout(t.Context(), test.timeout)
			defer cancel()
			_, err := newCleaner(c).clean(ctx, began, false)
			if took := time.Since(began); took != test.want || !errors.Is(err, ctx.Err()) {
				t.Errorf("%s: got %v after %s, want %v after %s", name, err, took, ctx.Err(), test.want)
			}
		})
	}
}

func TestCleanerDeletesRevocationsBeforeTheScan(t *testing.T) {
	c, clientset := newClient()
	cleaner := newCleaner(c, &pkiv1alpha1.CertificateRevocation{})
	cleaner.RevocationsAPI = clientset.PKIV1alpha1().CertificateRevocations()
	_, err := cleaner.clean(t.Context(), time.Now(), true)
	require.NoError(t, err)
	var got []string
	for _, action := range clientset.Actions() {
		got = append(got, action.GetVerb()+" "+action.GetResource().Resource)
	}
	if diff := cmp.Diff([]string{"delete certificaterevocations", "list issuedcertificates"}, got); diff != "" {
		t.Errorf("requests (-want +got):\n%s", diff)
	}
}

func TestCleanerKeepsTheKeysOfASeries(t *testing.T) {
	c, _ := newClient()
	ca, first, second, third := newCA(t), newCA(t), newCA(t), newCA(t)
	for serial, r := range map[int64]struct {
		origin   string
		keyOf    certs.CA
		lifetime time.Duration
	}{
		1: {"01", first, -5 * time.Hour}, 2: {"01", first, -3 * time.Hour}, 3: {"01", first, -4 * time.Hour},
		4: {"01", second, -2 * time.Hour}, 5: {"01", third, -time.Hour}, 6: {"01", third, time.Hour},
		7: {"07", first, -2 * time.Hour}, 8: {"07", second, -time.Hour}, // this series has ended
	} {
		certificate, err := ca.Sign(&x509.Certificate{SerialNumber: big.NewInt(serial), NotAfter: time.Now().Add(r.lifetime)}, r.keyOf.Signer.Public())
		require.NoError(t, err)
		record := newRecord(certificate, &certificatesv1.CertificateSigningRequest{}, "signer")
		record.Spec.SelfRenewal = &pkiv1alpha1.SelfRenewal{Origin: r.origin}
		require.NoError(t, c.create(t.Context(), certificate, record))
	}
	_, err := newCleaner(c).clean(t.Context(), time.Now(), false)
	require.NoError(t, err)
	list, err := c.API.List(t.Context(), metav1.ListOptions{})
	require.NoError(t, err)
	kept := sets.New[string]()
	for _, record := range list.Items {
		kept.Insert(record.Spec.SerialNumber)
	}
	if diff := cmp.Diff([]string{"02", "04", "06"}, sets.List(kept)); diff != "" {
		t.Errorf("remaining records (-want +got):\n%s", diff)
	}
}

func newCleaner(c Client, revocations ...*pkiv1alpha1.CertificateRevocation) Cleaner {
	return Cleaner{
		Records: c, Revocations: revocationList(revocations), GracePeriod: func(string) (time.Duration, bool) { return 0, true },
		Scan: func(ctx context.Context) iter.Seq2[*pkiv1alpha1.IssuedCertificate, error] {
			return c.Scan(ctx, fields.Everything())
		},
	}
}

// Each series renews a 24-hour certificate every 16 hours for 60 days, and the cleaner runs after each renewal.
func TestRecordsReachASteadyNumber(t *testing.T) {
	const (
		day      = 24 * time.Hour
		renewals = 90
	)
	for name, test := range map[string]struct {
		retentionIsSet, earlierRelease bool
		missingSigner                  bool
		grace, switchedOffFor          time.Duration
		want                           int
	}{
		"default":                       {want: 4},
		"retention is set":              {retentionIsSet: true, want: 47},
		"records of an earlier release": {earlierRelease: true, want: 47},
		"grace period":                  {grace: 7 * day, want: 13},
		"switched off":                  {switchedOffFor: 30 * day, want: 1},
		"switched off for good":         {switchedOffFor: 32 * day, want: 0},
		"missing signer":                {switchedOffFor: 60 * day, missingSigner: true, want: 1},
		"grace beyond the retention":    {switchedOffFor: 60 * day, grace: 59 * day, want: 1},
	} {
		t.Run(name, func(t *testing.T) {
			c, _ := newClient()
			ca, now, cleaner := newCA(t), time.Now().Truncate(time.Second), newCleaner(c)
			cleaner.Retention, cleaner.ShortenRenewed = 30*day, !test.retentionIsSet
			cleaner.GracePeriod = func(string) (time.Duration, bool) { return test.grace, !test.missingSigner }
			for serial := range int64(renewals) {
				now = now.Add(16 * time.Hour)
				template := &x509.Certificate{SerialNumber: big.NewInt(serial + 1), NotBefore: now, NotAfter: now.Add(day)}
				certificate, err := ca.Sign(template, ca.Signer.Public())
				require.NoError(t, err)
				record := newRecord(certificate, &certificatesv1.CertificateSigningRequest{}, "signer")
				record.Spec.SelfRenewal = &pkiv1alpha1.SelfRenewal{Origin: "01"}
				if !test.earlierRelease {
					record.Spec.SelfRenewal.ExpirationSeconds = int32(day.Seconds())
				}
				require.NoError(t, c.create(t.Context(), certificate, record))
				if serial == renewals-1 {
					now = now.Add(test.switchedOffFor)
				}
				_, err = cleaner.clean(t.Context(), now, false)
				require.NoError(t, err)
			}
			if list, err := c.API.List(t.Context(), metav1.ListOptions{}); err != nil || len(list.Items) != test.want {
				t.Errorf("got %d records and error %v, want %d", len(list.Items), err, test.want)
			}
		})
	}
}

func TestCleanerMarksExpiredRecordsOfARevokedSeries(t *testing.T) {
	c, _ := newClient()
	ca := newCA(t)
	certificate, err := ca.Sign(&x509.Certificate{SerialNumber: big.NewInt(1), NotAfter: time.Now()}, ca.Signer.Public())
	require.NoError(t, err)
	record := newRecord(certificate, &certificatesv1.CertificateSigningRequest{}, "signer")
	record.Spec.SelfRenewal = &pkiv1alpha1.SelfRenewal{Origin: "01"}
	require.NoError(t, c.create(t.Context(), certificate, record))
	revocation := &pkiv1alpha1.CertificateRevocation{CreationTimestamp: metav1.Now()}
	revocation.Status.SerialNumber, revocation.Status.Origin = "02", "01"
	cleaner := newCleaner(c, revocation)
	cleaner.Retention = time.Hour
	_, err = cleaner.clean(t.Context(), time.Now().Add(time.Minute), false)
	require.NoError(t, err)
	if record, err = c.Find(t.Context(), certificate); err != nil || record.Status.RevocationTime == nil {
		t.Errorf("got the record %v and error %v, want a revoked one", record, err)
	}
}
