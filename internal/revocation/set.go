// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package revocation creates CertificateRevocations, rejects revoked client certificates, and serves CRLs.
package revocation

import (
	"bytes"
	"context"
	"crypto/x509"
	"maps"
	"slices"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/client-go/tools/cache"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/certid"
	"github.com/pinnace-io/pinnace/internal/pkiclient"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

const (
	// retryPeriod replaces an informer's backoff of up to 30 seconds, during which a revoked certificate would still work.
	retryPeriod = 250 * time.Millisecond
	// logPeriod limits the errors that those retries log.
	logPeriod = 30 * time.Second
)

// Set is this replica's copy of all revocations. It is safe for concurrent use.
type Set struct {
	synced chan struct{}

	mu sync.RWMutex
	// byName holds the objects, without their certificates. bySerial and byAdminKey index it.
	byName               map[string]*pkiv1alpha1.CertificateRevocation
	bySerial, byAdminKey index
	// changed is closed and replaced after each change.
	changed chan struct{}
}

type index map[string][]*pkiv1alpha1.CertificateRevocation

func (i index) add(key string, revocation *pkiv1alpha1.CertificateRevocation) {
	if key != "" {
		i[key] = append(i[key], revocation)
	}
}

func (i index) remove(key string, revocation *pkiv1alpha1.CertificateRevocation) {
	if i[key] = slices.DeleteFunc(i[key], func(r *pkiv1alpha1.CertificateRevocation) bool { return r == revocation }); len(i[key]) == 0 {
		delete(i, key)
	}
}

// NewSet returns an empty set, which Run fills.
func NewSet() *Set {
	return &Set{
		synced: make(chan struct{}), changed: make(chan struct{}),
		byName: map[string]*pkiv1alpha1.CertificateRevocation{}, bySerial: index{}, byAdminKey: index{},
	}
}

// Run keeps the set up to date until ctx is done.
func (s *Set) Run(ctx context.Context, client pkiclient.Interface) {
	source := cache.NewListWatchFromClient(client.RESTClient(), "certificaterevocations", metav1.NamespaceAll, fields.Everything())
	var lastLogged time.Time
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		// A new reflector starts with a consistent read, so the set never goes back in time.
		reflector := cache.NewReflectorWithOptions(consistentLister{source}, &pkiv1alpha1.CertificateRevocation{}, (*reflectorStore)(s), cache.ReflectorOptions{
			Name: "certificaterevocations", Backoff: &wait.Backoff{Duration: 10 * time.Millisecond, Factor: 2, Steps: 10, Cap: retryPeriod},
		})
		if err := reflector.ListAndWatchWithContext(ctx); err != nil && ctx.Err() == nil && time.Since(lastLogged) > logPeriod {
			lastLogged = time.Now()
			klog.FromContext(ctx).Error(err, "Failed to watch certificate revocations; retrying")
		}
	}, retryPeriod)
}

// consistentLister replaces the resourceVersion "0" of a reflector's first list, which allows stale data.
type consistentLister struct{ *cache.ListWatch }

// ListWithContext implements cache.ListerWithContext.
func (l consistentLister) ListWithContext(ctx context.Context, options metav1.ListOptions) (runtime.Object, error) {
	options.ResourceVersion = ""
	return l.ListWatch.ListWithContext(ctx, options)
}

// Synced returns a channel that is closed once the set has been filled.
func (s *Set) Synced() <-chan struct{} { return s.synced }

// Changed returns a channel that is closed by the next change.
func (s *Set) Changed() <-chan struct{} {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.changed
}

// All returns every revocation, in no order. The objects must not be modified.
func (s *Set) All() []*pkiv1alpha1.CertificateRevocation {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return slices.Collect(maps.Values(s.byName))
}

// Lookup returns the revocation that applies to a certificate, or nil. It matches issuer and serial number rather than
// a fingerprint, which the holder can change by altering an ECDSA signature.
func (s *Set) Lookup(certificate *x509.Certificate) *pkiv1alpha1.CertificateRevocation {
	s.mu.RLock()
	defer s.mu.RUnlock()
	if len(s.byName) == 0 {
		return nil
	}
	for _, revocation := range s.bySerial[certid.Serial(certificate.SerialNumber)] {
		if hasIssuer(revocation.Status, certificate.RawIssuer) {
			return revocation
		}
	}
	if len(s.byAdminKey) > 0 && isAdmin(certificate) {
		if revocations := s.byAdminKey[certid.Key(certificate)]; len(revocations) > 0 {
			return revocations[0]
		}
	}
	return nil
}

func hasIssuer(status pkiv1alpha1.CertificateRevocationStatus, name []byte) bool {
	return slices.ContainsFunc(status.Issuers, func(issuer []byte) bool { return bytes.Equal(issuer, name) })
}

func isAdmin(certificate *x509.Certificate) bool {
	return slices.Contains(certificate.Subject.Organization, user.SystemPrivilegedGroup)
}

// waitFor blocks until the set has a revocation or ctx is done.
func (s *Set) waitFor(ctx context.Context, name string) {
	for {
		s.mu.RLock()
		found, changed := s.byName[name] != nil, s.changed
		s.mu.RUnlock()
		if found {
			return
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return
		}
	}
}

// reflectorStore is the side of a Set that a reflector writes to.
type reflectorStore Set

func (s *reflectorStore) Add(obj any) error {
	s.change(func() { s.put(obj.(*pkiv1alpha1.CertificateRevocation)) })
	return nil
}

func (s *reflectorStore) Update(obj any) error { return s.Add(obj) }

func (s *reflectorStore) Delete(obj any) error {
	s.change(func() { s.remove(obj.(*pkiv1alpha1.CertificateRevocation).Name) })
	return nil
}

func (s *reflectorStore) Replace(objects []any, _ string) error {
	s.change(func() {
		clear(s.byName)
		clear(s.bySerial)
		clear(s.byAdminKey)
		for _, obj := range objects {
			s.put(obj.(*pkiv1alpha1.CertificateRevocation))
		}
		select {
		case <-s.synced:
		default:
			close(s.synced)
		}
	})
	return nil
}

func (*reflectorStore) Resync() error { return nil }

func (s *reflectorStore) change(apply func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	apply()
	close(s.changed)
	s.changed = make(chan struct{})
}

func (s *reflectorStore) put(obj *pkiv1alpha1.CertificateRevocation) {
	s.remove(obj.Name)
	revocation := *obj
	revocation.Spec.Certificate = ""
	s.byName[revocation.Name] = &revocation
	s.bySerial.add(revocation.Status.SerialNumber, &revocation)
	s.byAdminKey.add(revocation.Status.AdminKeyID, &revocation)
}

func (s *reflectorStore) remove(name string) {
	if old := s.byName[name]; old != nil {
		delete(s.byName, name)
		s.bySerial.remove(old.Status.SerialNumber, old)
		s.byAdminKey.remove(old.Status.AdminKeyID, old)
	}
}
