// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signing

import (
	"crypto/x509"
	"fmt"
	"net"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/pki/signers"
)

// Try signs and verifies a trial certificate for each signer of a CA, or a single one if it has no CSR signer. The
// certificates have no names, and are discarded with their keys.
func (s *Signers) Try(authority string) error {
	tried := false
	for signer := range s.All() {
		if signer.Authority() != authority {
			continue
		}
		tried = true
		if err := signer.try(signer.authority, x509.Certificate{}); err != nil {
			return fmt.Errorf("signer %s: %w", signer.Name(), err)
		}
	}
	if a := s.authority(authority); a != nil && !tried {
		return a.try(x509.Certificate{}, s.clock.Now(), false)
	}
	return nil
}

// CheckHost returns a *Refusal if the constraints of the CA's chain exclude a DNS name or an IP address. If purposes are
// given, one of them must be allowed too. It does not use the CA's key.
func (s *Signer) CheckHost(host string, purposes ...x509.ExtKeyUsage) error {
	standIn, err := s.authority.withStandInKey()
	if err != nil {
		return err
	}
	if address := net.ParseIP(host); address != nil {
		return s.try(standIn, x509.Certificate{IPAddresses: []net.IP{address}}, purposes...)
	}
	return s.try(standIn, x509.Certificate{DNSNames: []string{host}}, purposes...)
}

// try succeeds if the certificate is valid for one of the purposes, which default to the signer's purposes in TLS.
func (s *Signer) try(a *authority, template x509.Certificate, purposes ...x509.ExtKeyUsage) (err error) {
	const oidCertificatePolicies = "2.5.29.32"
	if s.CopiesExtension(oidCertificatePolicies) { // a chain can require a policy, which requests then have
		template.Policies = a.Certificate().Policies
	}
	strict := !signers.IsKubernetes(s.Name())
	if len(purposes) == 0 {
		purposes = s.tlsPurposes()
	}
	if len(purposes) == 0 {
		return a.try(template, s.clock.Now(), strict)
	}
	for _, purpose := range purposes {
		template.ExtKeyUsage = []x509.ExtKeyUsage{purpose}
		if a.checkPurpose(purpose) == nil {
			return a.try(template, s.clock.Now(), strict)
		}
	}
	return refuse("the chain allows none of the purposes %v: %v", purposes, a.checkPurpose(purposes[0]))
}

func (s *Signer) tlsPurposes() (purposes []x509.ExtKeyUsage) {
	if s.AllowsUsage(certificatesv1.UsageServerAuth) {
		purposes = append(purposes, x509.ExtKeyUsageServerAuth)
	}
	if s.AllowsUsage(certificatesv1.UsageClientAuth) {
		purposes = append(purposes, x509.ExtKeyUsageClientAuth)
	}
	return purposes
}

func (a *authority) try(template x509.Certificate, now time.Time, strict bool) error {
	key, err := certs.GenerateKey()
	if err != nil {
		return err
	}
	for _, certificate := range a.Chain { // a key can be imported before its chain is valid
		if now.Before(certificate.NotBefore) {
			now = certificate.NotBefore
		}
	}
	template.NotBefore, template.NotAfter, template.BasicConstraintsValid = now, now.Add(time.Second), true
	_, err = a.issue(&template, key.Public(), now, strict)
	return err
}
