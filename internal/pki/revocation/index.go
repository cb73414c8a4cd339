// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package revocation

import (
	"bytes"
	"cmp"
	"context"
	"crypto/x509"
	"encoding/json/v2"
	"errors"
	"fmt"
	"hash/maphash"
	"math"
	"strings"
	"sync"
	"time"

	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	grpcstatus "google.golang.org/grpc/status"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apiserver/pkg/storage/value"
	"k8s.io/apiserver/pkg/warning"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/pki/apis/pki"
	certrecords "github.com/pinnace-io/pinnace/internal/pki/records"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// loadTimeout is how long a request waits for the Index to load.
const loadTimeout = 15 * time.Second

// property is a value by which records are found.
type property struct{ kind, value string }

func hasKey(certificate *x509.Certificate) property {
	return property{"key", string(certificate.RawSubjectPublicKeyInfo)}
}

// hasKeyAndNames matches the certificates with the same key, subject and set of SANs. One key can have many others.
func hasKeyAndNames(certificate *x509.Certificate) property {
	sans := sets.List(sets.New(certrecords.AltNames(certificate.Extensions)...))
	return property{"key and names", hasKey(certificate).value + certrecords.Name(certificate.RawSubject) + "\x00" + strings.Join(sans, "\x00")}
}

func inSeries(origin string) property { return property{"origin", origin} }

// renews matches the renewals of a certificate that is not the first of its series.
func renews(serial string) property { return property{"renews", serial} }

// hasSerial matches only records whose name is not their serial number.
func hasSerial(serial string) property { return property{"serial", serial} }

// renewsNames matches only records that may renew themselves.
func renewsNames(subject string, sans []string) property {
	return property{"names", subject + "\x00" + strings.Join(sans, "\x00")}
}

// hasName matches a SAN, or the subject of a certificate that has none.
func hasName(name string) property { return property{"name", strings.ToLower(name)} }

func hasCommonName(name string) property { return property{"common name", name} }

func namesOf(subject string, sans []string) (names []property) {
	if len(sans) == 0 {
		return []property{hasName(subject)}
	}
	for _, san := range sans {
		names = append(names, hasName(san))
	}
	return names
}

// unreadable matches the records that could not be decoded, which may have any other property.
func unreadable() property { return property{kind: "unreadable"} }

func propertiesOf(name string, spec pkiv1alpha1.IssuedCertificateSpec) []property {
	properties := namesOf(spec.Subject, spec.SubjectAltNames)
	// A certificate that is too large for its record cannot be used.
	if certificate, err := certs.ParseStored(spec.Certificate); err == nil {
		properties = append(properties, hasKey(certificate), hasKeyAndNames(certificate))
		if commonName := certificate.Subject.CommonName; commonName != "" {
			properties = append(properties, hasCommonName(commonName))
		}
	}
	if name != spec.SerialNumber {
		properties = append(properties, hasSerial(spec.SerialNumber))
	}
	if r := spec.SelfRenewal; r != nil {
		properties = append(properties, inSeries(r.Origin), renewsNames(spec.Subject, spec.SubjectAltNames))
		if r.Renews != "" && r.Renews != r.Origin {
			properties = append(properties, renews(r.Renews))
		}
	}
	return properties
}

// Index finds the records of a key, a name or a series without reading other records. It is derived from the records in etcd and
// kept in memory, so it also covers those that an earlier release or a restore has written.
type Index struct {
	*follower
	records certrecords.Client
	seed    maphash.Seed

	scans sync.WaitGroup

	mu       sync.RWMutex
	postings postings
	// scanned counts the records that the current scan has added, and complete is set once it has ended.
	scanned  int
	complete bool
	stopScan context.CancelFunc
}

// NewIndex returns an empty Index. The caller must call Open, and start Run. See NewMirror for exclusive.
func NewIndex(records certrecords.Client, exclusive bool) *Index {
	x := &Index{records: records, seed: maphash.MakeSeed(), postings: newPostings(), stopScan: func() {}}
	x.follower = newFollower(x, "certificate records", exclusive)
	return x
}

// Run loads the index, and keeps it up to date until ctx is done.
func (x *Index) Run(ctx context.Context) {
	defer x.scans.Wait()
	go wait.UntilWithContext(ctx, x.publishCount, countPeriod)
	x.follow(ctx)
}

// load empties the index and starts a scan. That runs beside the watch, because it can outlast any revision of etcd.
func (x *Index) load(ctx context.Context) (int64, error) {
	readCtx, cancel := context.WithTimeout(ctx, confirmTimeout)
	defer cancel()
	revision, err := x.store.revision(readCtx)
	if err != nil {
		return 0, err
	}
	x.stopScan()
	x.scans.Wait()
	x.mu.Lock()
	defer x.mu.Unlock()
	x.postings, x.scanned, x.complete = newPostings(), 0, false
	ctx, x.stopScan = context.WithCancel(ctx)
	x.scans.Go(func() { x.scan(ctx, revision) })
	return revision, nil
}

// scan adds the records that have not changed since a revision. The watch adds the others.
func (x *Index) scan(ctx context.Context, revision int64) {
	from, failing := x.store.prefix, false
	_ = wait.PollUntilContextCancel(ctx, retryPeriod, true, func(ctx context.Context) (bool, error) { // fails only if ctx is done
		_, err := x.store.list(ctx, from, false, func(kv *mvccpb.KeyValue) {
			from, failing = string(kv.Key)+"\x00", false
			if kv.ModRevision <= revision {
				terms := x.terms(ctx, kv)
				x.mu.Lock()
				defer x.mu.Unlock()
				x.postings.add(x.store.name(kv), terms)
				x.scanned++
			}
		})
		if err != nil && !failing && ctx.Err() == nil {
			failing = true
			klog.FromContext(ctx).Error(err, "Failed to index certificate records; will retry")
		}
		x.mu.Lock()
		defer x.mu.Unlock()
		x.complete = err == nil
		return x.complete, nil
	})
}

// apply leaves postings behind if etcd has compacted the previous value, or if the scan is about to add it. That is harmless,
// because find reads each record.
func (x *Index) apply(ctx context.Context, event *clientv3.Event) {
	x.mu.Lock()
	defer x.mu.Unlock()
	name := x.store.name(event.Kv)
	if event.PrevKv != nil {
		x.postings.remove(name, x.terms(ctx, event.PrevKv))
	}
	if event.Type != clientv3.EventTypeDelete {
		x.postings.add(name, x.terms(ctx, event.Kv))
	}
}

func (*Index) needsReload() bool { return false }

func (x *Index) term(p property) term { return term(maphash.Comparable(x.seed, p)) }

func (x *Index) decode(ctx context.Context, kv *mvccpb.KeyValue) (record pkiv1alpha1.IssuedCertificate, _ error) {
	content, _, err := x.store.transformer.TransformFromStorage(ctx, kv.Value, value.DefaultContext(kv.Key))
	// Records are JSON by default. Decoding it takes most of a scan, and the codec would read it several times.
	if err == nil && json.Unmarshal(content, &record) != nil {
		err = runtime.DecodeInto(x.store.codec, content, &record)
	}
	return record, err
}

var errUnreadableRecord = errors.New("the record cannot be decoded")

// isTemporary reports whether an error of decode is that of a KMS plugin or a timeout, and not that of the record.
func isTemporary(ctx context.Context, err error) bool {
	_, fromKMS := grpcstatus.FromError(err)
	return fromKMS || ctx.Err() != nil
}

// SeriesRecord returns the record of a certificate that can be in a series, or nil. It works while the index loads. It
// reads etcd directly, because the API responds alike to a value that it cannot decode and to a failure of etcd.
func (x *Index) SeriesRecord(ctx context.Context, certificate *x509.Certificate) (*pkiv1alpha1.IssuedCertificate, error) {
	// Only this server issues such certificates, and their random serial numbers are the names of their records.
	response, err := x.store.KV().Get(ctx, x.store.prefix+certs.Serial(certificate.SerialNumber))
	if err != nil || len(response.Kvs) == 0 {
		return nil, err
	}
	record, err := x.decode(ctx, response.Kvs[0])
	if err != nil && isTemporary(ctx, err) {
		return nil, err
	} else if err != nil {
		return nil, fmt.Errorf("%w: %w", errUnreadableRecord, err)
	}
	// Compare only the signed part, because the holder can alter an ECDSA signature.
	if !bytes.Contains(record.Spec.Certificate, certificate.RawTBSCertificate) {
		return nil, nil
	}
	return &record, nil
}

func (x *Index) terms(ctx context.Context, kv *mvccpb.KeyValue) (terms []term) {
	record, err := x.decode(ctx, kv)
	if err != nil {
		return []term{x.term(unreadable())}
	}
	for _, p := range propertiesOf(x.store.name(kv), record.Spec) {
		terms = append(terms, x.term(p))
	}
	return terms
}

// WithName returns some of the records that share a SAN with the given ones, or that have only the given subject. It
// returns at most limit records.
func (x *Index) WithName(
	ctx context.Context, subject string, sans []string, limit int,
) ([]*pkiv1alpha1.IssuedCertificate, error) {
	return x.findSome(ctx, limit, nil, namesOf(subject, sans)...)
}

// WithKey returns the records that have a certificate's key.
func (x *Index) WithKey(ctx context.Context, certificate *x509.Certificate) ([]*pkiv1alpha1.IssuedCertificate, error) {
	if err := x.awaitLoaded(ctx); err != nil {
		return nil, err
	}
	return x.find(ctx, hasKey(certificate))
}

// Lookup implements certrecords.Finder. It fails at once while the index loads, because a client can list all records instead.
func (x *Index) Lookup(ctx context.Context, lookup certrecords.Lookup) ([]*pkiv1alpha1.IssuedCertificate, error) {
	immediately, cancel := context.WithCancel(ctx)
	cancel()
	if err := x.waitListed(immediately); err != nil {
		return nil, err
	}
	wanted := hasName("DNS:" + lookup.Value)
	if lookup.Field == pki.CommonNameField {
		wanted = hasCommonName(lookup.Value)
	}
	// An unreadable record may have the name, and a caller would take the list for complete.
	refuse := func(name string) error { return fmt.Errorf("%s: %w", name, errUnreadableRecord) }
	return x.search(ctx, cmp.Or(lookup.Limit, math.MaxInt), func(name string) bool { return name <= lookup.After }, refuse, wanted)
}

// waitListed returns an error if ctx is done while the index loads, at startup or after it has fallen behind.
func (x *Index) waitListed(ctx context.Context) error {
	var scanned int
	if wait.PollUntilContextCancel(ctx, progressPeriod, true, func(context.Context) (bool, error) {
		x.mu.RLock()
		defer x.mu.RUnlock()
		scanned = x.scanned
		return x.complete, nil
	}) != nil {
		return fmt.Errorf("this replica has indexed %d certificate records so far", scanned)
	}
	return nil
}

// awaitLoaded is like waitListed, but leaves time for the rest of the request.
func (x *Index) awaitLoaded(ctx context.Context) error {
	timeout := loadTimeout
	if deadline, ok := ctx.Deadline(); ok {
		timeout = min(timeout, time.Until(deadline)/2)
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	return x.waitListed(ctx)
}

// find returns the records that have one of the properties, in order of name. It misses none that was stored before the
// call, and so waits while the index loads. It warns the user about records that cannot be read.
func (x *Index) find(ctx context.Context, wanted ...property) ([]*pkiv1alpha1.IssuedCertificate, error) {
	return x.findSome(ctx, math.MaxInt, nil, wanted...)
}

// findSome is like find, but returns at most limit records, and reads none that skip, which may be nil, selects by name.
func (x *Index) findSome(
	ctx context.Context, limit int, skip func(name string) bool, wanted ...property,
) ([]*pkiv1alpha1.IssuedCertificate, error) {
	warn := func(name string) error {
		warning.AddWarning(ctx, "", fmt.Sprintf("record %s cannot be read; if it has the same key or series, its certificate stays valid", name))
		return nil
	}
	return x.search(ctx, limit, skip, warn, wanted...)
}

// search is like findSome, but lets onUnreadable decide whether a record that cannot be read ends it.
func (x *Index) search(
	ctx context.Context, limit int, skip func(name string) bool, onUnreadable func(name string) error, wanted ...property,
) (found []*pkiv1alpha1.IssuedCertificate, _ error) {
	for {
		if err := cmp.Or(x.waitListed(ctx), x.sync(ctx)); err != nil {
			return nil, err
		}
		x.mu.RLock()
		if x.complete {
			break
		}
		x.mu.RUnlock() // the confirmation came from a new load
	}
	suspects := sets.New(x.postings.names(x.term(unreadable()))...)
	names := suspects.Clone()
	for _, p := range wanted {
		names.Insert(x.postings.names(x.term(p))...)
	}
	x.mu.RUnlock()
	for _, name := range sets.List(names) {
		if len(found) == limit {
			break
		}
		if skip != nil && skip(name) {
			continue
		}
		switch record, err := x.records.API.Get(ctx, name, metav1.GetOptions{}); {
		case apierrors.IsNotFound(err):
		case IsUnreadable(err) && suspects.Has(name):
			if err := onUnreadable(name); err != nil {
				return nil, err
			}
		case err != nil:
			return nil, err
		case sets.New(propertiesOf(name, record.Spec)...).HasAny(wanted...):
			found = append(found, record)
		}
	}
	return found, nil
}

// IsUnreadable reports whether an error of the API means that a stored object cannot be decoded.
func IsUnreadable(err error) bool {
	return apierrors.IsInternalError(err) || apierrors.IsStoreReadError(err)
}
