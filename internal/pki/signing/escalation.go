// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signing

import (
	"bytes"
	"crypto/x509"
	"slices"
	"time"

	"k8s.io/apiserver/pkg/authentication/user"

	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/internal/pki/signers"
)

// checkEscalation returns a *Refusal for a certificate that would give its holder unlimited access to this server.
func (s *Signer) checkEscalation(id *identity, isCA bool) error {
	what := "CA certificates"
	if slices.Contains(id.subject.Values()["O"], user.SystemPrivilegedGroup) {
		what = "certificates for the group " + user.SystemPrivilegedGroup
	} else if !isCA {
		return nil
	}
	roots := s.clientCAs()
	switch {
	case s.config.Authority == keyring.OwnAuthority, s.authority.chainsTo(roots, s.clock.Now()):
		return refuse("this server trusts CA %q for client authentication, so this signer does not issue %s", s.authority.name, what)
	case s.authority.mayChainTo(roots):
		return refuse("this server might trust CA %q for client authentication, so this signer does not issue %s; add the chain up to the root to certificateFile",
			s.authority.name, what)
	}
	return nil
}

// MayGrantLogins reports whether this server or its cluster may accept the signer's certificates as logins.
func (s *Signer) MayGrantLogins() bool {
	roots := s.clientCAs()
	return signers.IsKubernetes(s.Name()) || s.config.Authority == keyring.OwnAuthority ||
		s.authority.chainsTo(roots, s.clock.Now()) || s.authority.mayChainTo(roots)
}

// GrantsLogins reports whether this server or its cluster may accept client certificates from the CA with a chain.
func (s *Signers) GrantsLogins(chain []*x509.Certificate) bool {
	a, roots := &authority{Chain: chain, complete: isRoot(chain[len(chain)-1])}, s.clientCAs()
	return a.chainsTo(roots, s.clock.Now()) || a.mayChainTo(roots)
}

// chainsTo reports whether a client that trusts roots accepts the CA's certificates.
func (a *authority) chainsTo(roots []*x509.Certificate, now time.Time) bool {
	trusted, between := x509.NewCertPool(), x509.NewCertPool()
	for _, root := range roots {
		trusted.AddCert(root)
		// A root with the same key as a CA in the chain verifies the same signatures, even if the certificates differ.
		if slices.ContainsFunc(a.Chain, func(c *x509.Certificate) bool {
			return bytes.Equal(c.RawSubjectPublicKeyInfo, root.RawSubjectPublicKeyInfo)
		}) {
			return true
		}
	}
	for _, certificate := range a.Chain {
		between.AddCert(certificate)
	}
	_, err := a.Certificate().Verify(x509.VerifyOptions{
		Roots: trusted, Intermediates: between, CurrentTime: now, KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageAny},
	})
	return err == nil
}

// mayChainTo reports whether the CA could chain to one of the given roots through intermediate CAs that this server does not
// know. A client can present such intermediates.
func (a *authority) mayChainTo(roots []*x509.Certificate) bool {
	between := len(a.Chain) + 1
	return !a.complete &&
		slices.ContainsFunc(roots, func(root *x509.Certificate) bool {
			// Go does not limit the path length below a root that has no basic constraints.
			return !root.BasicConstraintsValid || root.MaxPathLen < 0 || root.MaxPathLen >= between
		})
}

func (o Options) clientCAs() []*x509.Certificate {
	if o.ClientCAs == nil {
		return nil
	}
	return o.ClientCAs()
}
