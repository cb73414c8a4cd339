// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package revocation

import (
	"context"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"hash/maphash"
	"strings"
	"sync"
	"time"

	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apiserver/pkg/storage/value"
	"k8s.io/apiserver/pkg/warning"
	"k8s.io/klog/v2"

	certrecords "github.com/pinnace-io/pinnace/internal/pki/records"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// loadTimeout is how long a request waits for the Index to load.
const loadTimeout = 15 * time.Second

var errLoading = errors.New("this replica is still indexing the certificate records")

// property is a value by which records are found.
type property struct{ kind, value string }

func hasKey(certificate *x509.Certificate) property {
	return property{"key", string(certificate.RawSubjectPublicKeyInfo)}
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

// unreadable matches the records that could not be decoded, which may have any other property.
func unreadable() property { return property{kind: "unreadable"} }

func propertiesOf(name string, spec pkiv1alpha1.IssuedCertificateSpec) (properties []property) {
	// A certificate that is too large for its record cannot be used.
	if certificate, err := x509.ParseCertificate(spec.Certificate); err == nil {
		properties = append(properties, hasKey(certificate))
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

// Index finds the records of a key or a series without reading other records. It is derived from the records in etcd and
// kept in memory, so it also covers those that an earlier release or a restore has written.
type Index struct {
	*follower
	records certrecords.Client
	seed    maphash.Seed

	mu       sync.RWMutex
	postings postings
}

// NewIndex returns an empty Index. The caller must call Open, and start Run. See NewMirror for exclusive.
func NewIndex(records certrecords.Client, exclusive bool) *Index {
	x := &Index{records: records, seed: maphash.MakeSeed(), postings: newPostings()}
	x.follower = newFollower(x, "certificate records", exclusive)
	return x
}

// Run loads the index, and keeps it up to date until ctx is done.
func (x *Index) Run(ctx context.Context) { x.follow(ctx) }

func (x *Index) load(ctx context.Context) (int64, error) {
	loaded, count, began := newPostings(), 0, time.Now()
	revision, err := x.store.list(ctx, func(kv *mvccpb.KeyValue) {
		loaded.add(x.store.name(kv), x.terms(ctx, kv))
		if count++; count%100_000 == 0 {
			klog.FromContext(ctx).Info("Indexing certificate records for revocation", "done", count, "elapsed", time.Since(began).Round(time.Second))
		}
	})
	if err == nil {
		x.mu.Lock()
		defer x.mu.Unlock()
		x.postings = loaded
	} else if count > 0 && ctx.Err() == nil { // the Mirror reports an unavailable etcd
		klog.FromContext(ctx).Error(err, "Failed to index certificate records; starting over", "done", count)
	}
	return revision, err
}

// apply leaves postings behind if etcd has compacted the previous value. That is harmless, because find reads each record.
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

func (x *Index) terms(ctx context.Context, kv *mvccpb.KeyValue) (terms []term) {
	var record pkiv1alpha1.IssuedCertificate
	content, _, err := x.store.transformer.TransformFromStorage(ctx, kv.Value, value.DefaultContext(kv.Key))
	// Records are JSON by default. The codec would parse that twice.
	if err == nil && json.Unmarshal(content, &record) != nil {
		err = runtime.DecodeInto(x.store.codec, content, &record)
	}
	if err != nil {
		return []term{x.term(unreadable())}
	}
	for _, p := range propertiesOf(x.store.name(kv), record.Spec) {
		terms = append(terms, x.term(p))
	}
	return terms
}

// waitListed returns an error if ctx is done while the index loads, at startup or after it has fallen behind.
func (x *Index) waitListed(ctx context.Context) error {
	for s := x.currentStatus(); s.revision == 0; s = x.currentStatus() {
		select {
		case <-s.updated:
		case <-ctx.Done():
			if s.failure != nil {
				return fmt.Errorf("%w, after this error: %w", errLoading, s.failure)
			}
			return errLoading
		}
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
func (x *Index) find(ctx context.Context, wanted ...property) (found []*pkiv1alpha1.IssuedCertificate, _ error) {
	if err := x.waitListed(ctx); err != nil {
		return nil, err
	}
	if err := x.sync(ctx); err != nil {
		return nil, err
	}
	x.mu.RLock()
	suspects := sets.New(x.postings.names(x.term(unreadable()))...)
	names := suspects.Clone()
	for _, p := range wanted {
		names.Insert(x.postings.names(x.term(p))...)
	}
	x.mu.RUnlock()
	for _, name := range sets.List(names) {
		switch record, err := x.records.API.Get(ctx, name, metav1.GetOptions{}); {
		case apierrors.IsNotFound(err):
		case isUnreadable(err) && suspects.Has(name):
			warning.AddWarning(ctx, "", fmt.Sprintf("record %s cannot be read; if it has the same key or series, its certificate stays valid", name))
		case err != nil:
			return nil, err
		case sets.New(propertiesOf(name, record.Spec)...).HasAny(wanted...):
			found = append(found, record)
		}
	}
	return found, nil
}

func isUnreadable(err error) bool {
	return apierrors.IsInternalError(err) || apierrors.IsStoreReadError(err)
}
