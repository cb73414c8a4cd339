// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package revocation creates CertificateRevocations, rejects revoked client certificates, and serves CRLs.
package revocation

import (
	"bytes"
	"crypto"
	"crypto/x509"
	"maps"
	"slices"
	"sync"
	"time"

	"k8s.io/apiserver/pkg/authentication/user"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// Set is this replica's copy of all revocations, which a Mirror maintains. It is safe for concurrent use.
type Set struct {
	mu sync.RWMutex
	// byName holds all entries. The secondary indexes refer to the same entries.
	byName                    map[string]*entry
	bySerial, byKey, byOrigin index
	byLogin, byUser           index
	// undecoded holds the unreadable entries, by name.
	undecoded map[string]*entry
	// The changed channel is closed and replaced after each change.
	changed chan struct{}
}

// entry is a cached revocation. Its spec.certificate is cleared.
type entry struct {
	*pkiv1alpha1.CertificateRevocation
	// keyID identifies the certificate's public key. It is set only if the revocation applies to other certificates for that key.
	keyID string
	// loginID and user are the credential ID and the user name of requests that logged in with the certificate. They are
	// empty if that is only superseded.
	loginID, user string
	// loginKey identifies the key of such a login.
	loginKey string
	// loadedAt is when the Set first had an entry of this name.
	loadedAt time.Time
	// revision is the etcd revision of the stored value.
	revision int64
	// unreadable is the error from decoding the stored value, if any. In that case only the name and the serial number are
	// set.
	unreadable error
}

func newEntry(revocation *pkiv1alpha1.CertificateRevocation) *entry {
	e := &entry{CertificateRevocation: revocation, keyID: revocation.Status.AdminKeyID}
	if chain, _, err := userfile.StoredCertificates([]byte(revocation.Spec.Certificate)); err == nil {
		e.identifyLogin(chain[0])
		if e.compromised() {
			e.keyID = certs.KeyID(chain[0])
		}
	}
	revocation.Spec.Certificate = ""
	return e
}

func (e *entry) compromised() bool { return e.Spec.Reason == pkiv1alpha1.ReasonKeyCompromise }

// covers reports whether the entry applies to certificates of an issuer. An unreadable entry applies to every issuer.
func (e *entry) covers(issuer []byte) bool { return e.unreadable != nil || hasIssuer(e.Status, issuer) }

func hasIssuer(status pkiv1alpha1.CertificateRevocationStatus, name []byte) bool {
	return slices.ContainsFunc(status.Issuers, func(issuer []byte) bool { return bytes.Equal(issuer, name) })
}

func isAdmin(certificate *x509.Certificate) bool {
	return slices.Contains(certificate.Subject.Organization, user.SystemPrivilegedGroup)
}

type index map[string][]*entry

func (i index) add(key string, e *entry) {
	if key != "" {
		i[key] = append(i[key], e)
	}
}

func (i index) remove(key string, e *entry) {
	i[key] = slices.DeleteFunc(i[key], func(other *entry) bool { return other == e })
	if len(i[key]) == 0 {
		delete(i, key)
	}
}

func newSet() *Set {
	return &Set{
		changed: make(chan struct{}), byName: map[string]*entry{}, undecoded: map[string]*entry{},
		bySerial: index{}, byKey: index{}, byOrigin: index{}, byLogin: index{}, byUser: index{},
	}
}

// Changed returns a channel that is closed by the next change.
func (s *Set) Changed() <-chan struct{} {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.changed
}

// All returns every readable revocation, in no order. The objects must not be modified.
func (s *Set) All() (all []*pkiv1alpha1.CertificateRevocation) {
	for _, e := range s.entries() {
		if e.unreadable == nil {
			all = append(all, e.CertificateRevocation)
		}
	}
	return all
}

func (s *Set) entries() []*entry {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return slices.Collect(maps.Values(s.byName))
}

func (s *Set) get(name string) *entry {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.byName[name]
}

// IsRevoked reports whether Lookup finds a revocation.
func (s *Set) IsRevoked(certificate *x509.Certificate) bool { return s.Lookup(certificate) != nil }

// Lookup returns the revocation that applies to a certificate, or nil. It matches by issuer and serial number, not by
// fingerprint, because the certificate's holder can change the fingerprint by altering an ECDSA signature.
//
// A revocation for a compromised key applies only to certificates from the same issuer, because the user who revoked the key may
// have no permissions for other CAs.
func (s *Set) Lookup(certificate *x509.Certificate) *pkiv1alpha1.CertificateRevocation {
	s.mu.RLock()
	defer s.mu.RUnlock()
	if len(s.byName) == 0 {
		return nil
	}
	for _, e := range s.bySerial[certs.Serial(certificate.SerialNumber)] {
		if e.covers(certificate.RawIssuer) {
			return e.CertificateRevocation
		}
	}
	if len(s.byKey) == 0 {
		return nil
	}
	for _, e := range s.byKey[certs.KeyID(certificate)] {
		revokesAdminKey := e.Status.AdminKeyID != "" && isAdmin(certificate)
		blocksKeyForIssuer := e.compromised() && e.covers(certificate.RawIssuer)
		if revokesAdminKey || blocksKeyForIssuer {
			return e.CertificateRevocation
		}
	}
	return nil
}

// SerialRevoked reports whether any issuer's certificate with the given serial number is revoked.
func (s *Set) SerialRevoked(serial string) bool {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return len(s.bySerial[serial]) > 0
}

// LastRevision returns the etcd revision of the latest revocation that applies to an issuer.
func (s *Set) LastRevision(issuer []byte) (last int64) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	for _, e := range s.byName {
		if e.revision > last && e.covers(issuer) {
			last = e.revision
		}
	}
	return last
}

// Compromised reports whether any certificate for the given key was revoked with the reason keyCompromise.
func (s *Set) Compromised(key crypto.PublicKey) bool {
	s.mu.RLock()
	defer s.mu.RUnlock()
	if len(s.byKey) == 0 {
		return false
	}
	der, err := x509.MarshalPKIXPublicKey(key)
	return err == nil && slices.ContainsFunc(s.byKey[certs.Hash(der)], (*entry).compromised)
}

// OriginRevoked reports whether a revocation has ended the self-renewal of the certificates with the given origin.
func (s *Set) OriginRevoked(origin string) bool {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return len(s.byOrigin[origin]) > 0
}

func (s *Set) anyOriginRevoked() bool {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return len(s.byOrigin) > 0
}

func (s *Set) update(stored []*entry, removed []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, e := range stored {
		e.loadedAt = time.Now()
		if old := s.byName[e.Name]; old != nil {
			e.loadedAt = old.loadedAt
		}
	}
	for _, name := range removed {
		s.remove(name)
	}
	for _, e := range stored {
		s.remove(e.Name)
		s.byName[e.Name] = e
		s.bySerial.add(e.Status.SerialNumber, e)
		s.byKey.add(e.keyID, e)
		s.byOrigin.add(e.Status.Origin, e)
		s.byLogin.add(e.loginID, e)
		s.byUser.add(e.user, e)
		if e.unreadable != nil {
			s.undecoded[e.Name] = e
		}
	}
	close(s.changed)
	s.changed = make(chan struct{})
}

func (s *Set) remove(name string) {
	if old := s.byName[name]; old != nil {
		delete(s.byName, name)
		delete(s.undecoded, name)
		s.bySerial.remove(old.Status.SerialNumber, old)
		s.byKey.remove(old.keyID, old)
		s.byOrigin.remove(old.Status.Origin, old)
		s.byLogin.remove(old.loginID, old)
		s.byUser.remove(old.user, old)
	}
}
