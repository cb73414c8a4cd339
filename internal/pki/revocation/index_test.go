// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package revocation

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/internal/pki/apis/pki"
	certrecords "github.com/pinnace-io/pinnace/internal/pki/records"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	typed "github.com/pinnace-io/pinnace/pkg/generated/clientset/typed/pki/v1alpha1"
)

func (r *replica) wantFound(p property, want ...string) {
	r.Helper()
	records, err := r.Index.find(r.Context(), p)
	require.NoError(r, err)
	var got []string
	for _, record := range records {
		got = append(got, record.Name)
	}
	if diff := cmp.Diff(want, got); diff != "" {
		r.Errorf("records by %s (-want +got):\n%s", p.kind, diff)
	}
}

func TestIndex(t *testing.T) {
	withReplica(t, func(r *replica) {
		// The names are in the first, a middle and the last range of a list.
		first, renewal, short, other := strings.Repeat("01", 16), strings.Repeat("7f", 15), "ff.0123", "zz"
		leaf := r.issue(r.web, r.newKey(), "")
		for name, s := range map[string]pkiv1alpha1.IssuedCertificateSpec{
			first:   {SerialNumber: first, Certificate: leaf.Raw, SelfRenewal: &pkiv1alpha1.SelfRenewal{Origin: first}},
			renewal: {SerialNumber: renewal, Subject: "CN=a", SelfRenewal: &pkiv1alpha1.SelfRenewal{Origin: first, Renews: "02"}},
			short:   {SerialNumber: "ff", Certificate: leaf.Raw},
			other:   {SerialNumber: "ff", Subject: "CN=a"},
		} {
			r.store(&pkiv1alpha1.IssuedCertificate{Name: name, Spec: s})
		}
		for range 2 { // from the watch, and then from a list
			r.wantFound(hasKey(leaf), first, short)
			r.wantFound(inSeries(first), first, renewal)
			r.wantFound(renews("02"), renewal)
			r.wantFound(hasSerial("ff"), short, other)
			r.wantFound(renewsNames("CN=a", nil), renewal)
			r.recordEtcd.locked(func() { r.recordEtcd.compacted = r.recordEtcd.revision() + 2 })
			time.Sleep(2 * confirmPeriod)
			r.recordEtcd.locked(func() { r.recordEtcd.compacted = 0 })
		}

		for _, name := range []string{first, renewal, short, other} {
			r.recordEtcd.put(recordPrefix+name, nil)
		}
		r.wantFound(hasKey(leaf))
		for _, bucket := range r.Index.postings.buckets {
			if len(bucket) > 0 || len(r.Index.postings.otherNames) > 0 {
				t.Fatalf("deleted records left %v and %v", bucket, r.Index.postings.otherNames)
			}
		}
	})
}

// A record may have become readable since it was indexed, because an encryption key was added.
func TestIndexRetriesUnreadableRecords(t *testing.T) {
	withReplica(t, func(r *replica) {
		leaf := r.issue(r.web, r.newKey(), webSigner)
		r.recordEtcd.put(recordPrefix+serialOf(leaf), []byte("k8s:enc:"))
		r.wantFound(hasKey(leaf), serialOf(leaf))
		r.wantFound(inSeries("01"))
	})
}

type undecodableRecords struct {
	typed.IssuedCertificateInterface
}

func (undecodableRecords) Get(context.Context, string, metav1.GetOptions) (*pkiv1alpha1.IssuedCertificate, error) {
	return nil, apierrors.NewInternalError(errors.New("no matching key"))
}

func TestLookupFailsIfARecordIsUnreadable(t *testing.T) {
	withReplica(t, func(r *replica) {
		r.wantFound(inSeries("01")) // the index has loaded
		lookup := certrecords.Lookup{Field: pki.DNSNameField, Value: "web.test"}
		_, err := r.Index.Lookup(r.Context(), lookup)
		require.NoError(r, err)
		r.recordEtcd.put(recordPrefix+"0abc", []byte("k8s:enc:"))
		r.Index.records.API = undecodableRecords{}
		if _, err := r.Index.Lookup(r.Context(), lookup); !errors.Is(err, errUnreadableRecord) {
			r.Errorf("got %v, want %v", err, errUnreadableRecord)
		}
		r.wantFound(inSeries("01")) // a revocation goes on
	})
}

type countedRecords struct {
	typed.IssuedCertificateInterface
	reads int
}

func (c *countedRecords) Get(ctx context.Context, name string, options metav1.GetOptions) (*pkiv1alpha1.IssuedCertificate, error) {
	c.reads++
	return c.IssuedCertificateInterface.Get(ctx, name, options)
}

func TestRevocationReadsNoRecordWithOtherNames(t *testing.T) {
	withReplica(t, func(r *replica) {
		key := r.newKey()
		other := r.issue(r.web, key, webSigner, "other")
		earlier := r.issue(r.web, key, webSigner)
		time.Sleep(time.Second)
		later := r.issue(r.web, key, webSigner)
		counted := &countedRecords{IssuedCertificateInterface: r.Index.records.API}
		r.Index.records.API = counted
		require.NoError(r, r.revoke(specOf(later, "")))
		r.wantRevoked(true, earlier)
		r.wantRevoked(false, other)
		if counted.reads != 1 {
			r.Errorf("read %d records, want only that of the earlier certificate", counted.reads)
		}
	})
}

func TestRevokingAKeyFailsWhileTheIndexIsStale(t *testing.T) {
	withReplica(t, func(r *replica) {
		r.recordEtcd.locked(func() { r.recordEtcd.stalled = true })
		r.wantError(r.revoke(specOf(r.issue(r.web, r.newKey(), webSigner), keyCompromise)), "other certificates of its key may be valid")
	})
}

func TestRevokingWithoutARecordFailsWhileTheIndexIsStale(t *testing.T) {
	withReplica(t, func(r *replica) {
		unrecorded := r.issue(r.web, r.newKey(), "")
		r.recordEtcd.locked(func() { r.recordEtcd.stalled = true })
		r.issue(r.web, r.newKey(), webSigner) // the index misses this record
		time.Sleep(time.Second)
		for _, s := range []spec{specOf(unrecorded, ""), {SerialNumber: serialOf(unrecorded), Authority: "web"}} {
			r.wantError(r.revoke(s), "its renewals may still be valid")
		}
		r.wantRevoked(true, unrecorded)
	})
}

// A scan can take longer than etcd keeps a revision, so it must continue after a failure and rely on the watch for changes.
func TestIndexScanContinuesAfterAFailure(t *testing.T) {
	withReplica(t, func(r *replica) {
		key := r.newKey()
		early := r.issue(r.web, key, webSigner)
		r.recordEtcd.locked(func() { r.recordEtcd.failLists, r.recordEtcd.compacted = true, r.recordEtcd.revision()+2 })
		time.Sleep(2 * confirmPeriod)
		r.recordEtcd.locked(func() { r.recordEtcd.compacted = 0 })
		r.wantError(r.Index.awaitLoaded(r.Context()), "has indexed 0 certificate records")

		late := r.issue(r.web, key, webSigner)
		r.recordEtcd.locked(func() { r.recordEtcd.failLists = false })
		r.wantFound(hasKey(early), slices.Sorted(slices.Values([]string{serialOf(early), serialOf(late)}))...)
		if names := r.Index.postings.names(r.Index.term(hasKey(early))); len(names) != 2 {
			t.Errorf("the index has the postings %q, want two", names)
		}
	})
}
