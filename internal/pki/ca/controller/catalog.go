// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package controller publishes the server's CAs as CertificateAuthority and ClusterTrustBundle objects, and rotates the
// CAs that the server generated.
package controller

import (
	"crypto/x509"
	"slices"
	"sync/atomic"
	"time"

	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/pkg/apis/signers"
)

// Authority is a CA and the signers that use it.
type Authority struct {
	Name string
	Ring keyring.Ring
	// Generated is true if the server generated the CA and can rotate it.
	Generated bool
	// Signers and PodSigners are the CSR and PodCertificateRequest signers that use this CA.
	Signers, PodSigners []Signer
	// NativeSigners are the names of the Signers that also serve the host cluster's CSRs.
	NativeSigners []string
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

	state atomic.Pointer[signerState]
}

type signerState struct {
	config *signers.Configuration
	rings  map[string]keyring.Ring
}

// Set replaces the signer configuration. rings holds the key ring of each CA in config, by name.
func (c *Catalog) Set(config *signers.Configuration, rings map[string]keyring.Ring) {
	c.state.Store(&signerState{config: signers.WithDefaults(config), rings: rings})
}

// All returns the CAs, starting with the server's own.
func (c *Catalog) All() []Authority {
	var all []Authority
	if c.Own != nil {
		ring := c.Own()
		all = append(all, Authority{Name: signers.OwnAuthority, Ring: ring, Generated: ring.IsGenerated(signers.OwnAuthority)})
	}
	current := c.state.Load()
	if current == nil {
		return all
	}
	for _, authority := range current.config.Authorities {
		ring := current.rings[authority.Name]
		all = append(all, Authority{Name: authority.Name, Ring: ring, Generated: authority.CertificateFile == "" && ring.IsGenerated(authority.Name)})
	}
	for i := range all {
		for _, signer := range current.config.Signers {
			if signer.Authority == all[i].Name {
				all[i].Signers = append(all[i].Signers, Signer{signer.SignerName, signer.MaxDuration.Duration})
				if signer.NativeRequests {
					all[i].NativeSigners = append(all[i].NativeSigners, signer.SignerName)
				}
			}
		}
		for _, signer := range current.config.PodSigners {
			if signer.Authority == all[i].Name {
				all[i].PodSigners = append(all[i].PodSigners, Signer{signer.SignerName, signer.MaxDuration.Duration})
			}
		}
	}
	return all
}

// Get returns a CA by name.
func (c *Catalog) Get(name string) (Authority, bool) {
	all := c.All()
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
