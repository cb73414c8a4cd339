// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package controller publishes the server's CAs as CertificateAuthority and ClusterTrustBundle objects, and rotates the
// CAs that the server generated.
package controller

import (
	"crypto/x509"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/internal/pki/signers"
)

// Authority is a CA and the signers that use it.
type Authority struct {
	Name string
	Ring keyring.Ring
	// Suspended is why the CA signs and publishes nothing, or nil. Its Ring may then have no keys.
	Suspended error
	// WithoutCRL is why the CA has no CRL although it signs for pods, or nil.
	WithoutCRL error
	// Generated is true if the server generated the CA and can rotate it.
	Generated bool
	// Config is the CA's entry in the signers configuration. It is empty for the server's own CA.
	Config signers.Authority
	// Signers and PodSigners are the CSR and PodCertificateRequest signers that use this CA.
	Signers, PodSigners []Signer
	// NativeSigners are the names of the Signers that also serve the host cluster's CSRs.
	NativeSigners []string
	// GracePeriods has the renewalGracePeriod of each of the Signers that sets one.
	GracePeriods map[string]metav1.Duration
}

// Signer is a signer that uses a CA.
type Signer struct {
	Name        string
	MaxDuration time.Duration
}

// Catalog is this replica's view of the CAs. It is safe for concurrent use, and its zero value is empty.
type Catalog struct {
	// Own returns the key ring of the server's own CA. In standalone mode, that CA exists even if no signer uses it. In
	// aggregated mode, this field is nil.
	Own func() keyring.Ring

	described atomic.Pointer[[]Authority]
	version   atomic.Int64
}

// FromFiles reports whether the signers configuration names the CA's certificate file.
func (a Authority) FromFiles() bool { return a.Config.CertificateFile != "" }

func (a Authority) signerNames() (names []string) {
	for _, signer := range slices.Concat(a.Signers, a.PodSigners) {
		names = append(names, signer.Name)
	}
	return names
}

// Describe returns the CAs of a configuration, starting with the server's own. rings holds their key rings, by name.
func Describe(config *signers.Configuration, rings map[string]keyring.Ring) []Authority {
	config = signers.WithDefaults(config)
	all := []Authority{{Name: keyring.OwnAuthority}}
	for _, entry := range config.Authorities {
		authority := Authority{Name: entry.Name, Ring: rings[entry.Name], Config: entry}
		authority.Generated = !authority.FromFiles() && len(authority.Ring.Keys) > 0 && authority.Ring.IsGenerated(entry.Name)
		all = append(all, authority)
	}
	for i := range all {
		all[i].GracePeriods = map[string]metav1.Duration{}
		for _, signer := range config.Signers {
			if signer.Authority == all[i].Name {
				all[i].Signers = append(all[i].Signers, Signer{signer.SignerName, signer.MaxDuration.Duration})
				if period := signer.RenewalGracePeriod; period != nil {
					all[i].GracePeriods[signer.SignerName] = metav1.Duration{Duration: period.Duration}
				}
				if signer.NativeRequests {
					all[i].NativeSigners = append(all[i].NativeSigners, signer.SignerName)
				}
			}
		}
		for _, signer := range config.PodSigners {
			if signer.Authority == all[i].Name {
				all[i].PodSigners = append(all[i].PodSigners, Signer{signer.SignerName, signer.MaxDuration.Duration})
			}
		}
	}
	return all
}

// CheckSuspended returns an error with the cause if the CA is suspended.
func (a Authority) CheckSuspended() error {
	if a.Suspended == nil {
		return nil
	}
	return fmt.Errorf("CA %q is suspended: %w", a.Name, a.Suspended)
}

// CheckCRL returns an error with the cause if the CA must not sign a CRL, because its key or its revocations are lost.
func (a Authority) CheckCRL() error {
	if a.WithoutCRL != nil {
		return fmt.Errorf("CA %q signs only for pods, and has no CRL: %w", a.Name, a.WithoutCRL)
	}
	return a.CheckSuspended()
}

// Set replaces the signer configuration. rings holds the key ring of each CA in config, by name.
func (c *Catalog) Set(config *signers.Configuration, rings map[string]keyring.Ring) {
	c.SetSuspended(config, rings, nil, nil)
}

// SetSuspended is like Set, and gives the named CAs the causes for Suspended and WithoutCRL.
func (c *Catalog) SetSuspended(config *signers.Configuration, rings map[string]keyring.Ring, suspended, withoutCRL map[string]error) {
	all := Describe(config, rings)
	for i := range all {
		all[i].Suspended, all[i].WithoutCRL = suspended[all[i].Name], withoutCRL[all[i].Name]
	}
	c.described.Store(&all)
	c.version.Add(1)
}

// Version changes with each call of Set.
func (c *Catalog) Version() int64 { return c.version.Load() }

// AuthorityOf returns the name of the CA that has a key.
func (c *Catalog) AuthorityOf(keyID string) (_ string, found bool) {
	for _, authority := range c.All() {
		if authority.Ring.Has(keyID) {
			return authority.Name, true
		}
	}
	return "", false
}

func (c *Catalog) configured() []Authority {
	return ptr.Deref(c.described.Load(), []Authority{{Name: keyring.OwnAuthority}})
}

// All returns the CAs, starting with the server's own.
func (c *Catalog) All() []Authority {
	all := slices.Clone(c.configured())
	if c.Own == nil {
		return all[1:]
	}
	all[0].Ring = c.Own()
	all[0].Generated = all[0].Ring.IsGenerated(keyring.OwnAuthority)
	return all
}

// Get returns a CA by name.
func (c *Catalog) Get(name string) (Authority, bool) {
	all := c.configured()
	if name == keyring.OwnAuthority {
		all = c.All()
	}
	if i := slices.IndexFunc(all, func(a Authority) bool { return a.Name == name }); i >= 0 {
		return all[i], true
	}
	return Authority{}, false
}

// Roots returns the certificates that clients of the named CA must trust. It returns none if the name is unknown.
func (c *Catalog) Roots(name string) []*x509.Certificate {
	authority, _ := c.Get(name)
	return authority.Ring.Roots()
}

// Certificates returns the certificate of each key of each CA. It returns none until the signers are loaded, or while a CA
// is suspended, because a key that is missing from the list would pass for retired.
func (c *Catalog) Certificates() (certificates []*x509.Certificate) {
	if c.described.Load() == nil {
		return nil
	}
	for _, authority := range c.All() {
		if authority.Suspended != nil {
			return nil
		}
		for _, key := range authority.Ring.Keys {
			certificates = append(certificates, key.Certificate())
		}
	}
	return certificates
}

// Issuer returns the CA and the key that signed a certificate. Keys that were retired or replaced are not found.
func (c *Catalog) Issuer(certificate *x509.Certificate) (authority string, _ keyring.Key, found bool) {
	for _, authority := range c.All() {
		if key, found := authority.Ring.Issuer(certificate); found {
			return authority.Name, key, true
		}
	}
	return "", keyring.Key{}, false
}
