// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controller

import (
	"bytes"
	"crypto/x509"
	"errors"
	"fmt"
	"time"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	certrecords "github.com/pinnace-io/pinnace/internal/pki/records"
	"github.com/pinnace-io/pinnace/internal/printable"
)

// CheckChain fails if a key's chain is unfit to join the CA's key ring, whether it was imported or is from files.
func (a Authority) CheckChain(key keyring.Key, now time.Time) error {
	own, top, active := key.Certificate(), key.Root(), a.Ring.Active()
	// Files may lack a root or CRLs from the start, but a change must not take them away.
	imported := key.Source == keyring.Imported
	needsCRLs, needsRoot := imported || signsCRLs(active.Certificate()), imported || userfile.IsSelfSigned(active.Root())
	switch name := certrecords.Name(own.RawSubject); {
	case !own.IsCA:
		return fmt.Errorf("certificate %q is a leaf, not a CA: have it issued with CA:TRUE", name)
	case needsCRLs && !signsCRLs(own):
		return fmt.Errorf("certificate %q needs the key usages keyCertSign and cRLSign", name)
	case !needsRoot || userfile.IsSelfSigned(top):
	case top.SignatureAlgorithm == x509.UnknownSignatureAlgorithm:
		return fmt.Errorf("certificate %q has a signature algorithm that Go programs cannot check; "+
			"RSA-PSS needs SHA-256, SHA-384 or SHA-512, the same hash for MGF1, and a salt as long as the hash", certrecords.Name(top.RawSubject))
	default:
		return fmt.Errorf("broken chain: the certificate of %q, which issued %q, is missing; add each certificate up to the root",
			certrecords.Name(top.RawIssuer), certrecords.Name(top.RawSubject))
	}
	for _, certificate := range key.Chain {
		if !now.Before(certificate.NotAfter) {
			return fmt.Errorf("certificate %q expired at %s", certrecords.Name(certificate.RawSubject), printable.Time(certificate.NotAfter))
		}
		if algorithm := certificate.SignatureAlgorithm; certificate != top && (algorithm == x509.SHA1WithRSA || algorithm == x509.ECDSAWithSHA1) {
			return fmt.Errorf("certificate %q is signed with SHA-1, which clients reject", certrecords.Name(certificate.RawSubject))
		}
	}
	if previous, known := a.Ring.Key(key.ID()); known {
		if err := checkSameKey(previous, key, now); err != nil {
			return err
		}
	}
	if start := latest(own.NotBefore, notBefore(key.Chain)); key.Phase == keyring.Active && now.Before(start) {
		return fmt.Errorf("the chain is not valid before %s", printable.Time(start))
	}
	return nil
}

func signsCRLs(ca *x509.Certificate) bool {
	const needed = x509.KeyUsageCertSign | x509.KeyUsageCRLSign
	return ca.KeyUsage == 0 || ca.KeyUsage&needed == needed
}

// checkSameKey fails unless another chain for a key can take over from the previous one.
func checkSameKey(previous, next keyring.Key, now time.Time) error {
	before, after := previous.Certificate(), next.Certificate()
	hasSigned := previous.Phase != keyring.Pending
	_, due := firstToExpire(previous.Chain)
	keepsRoot := certs.KeyID(previous.Root()) == certs.KeyID(next.Root()) || !userfile.IsSelfSigned(previous.Root())
	switch {
	case hasSigned && (!bytes.Equal(before.RawSubject, after.RawSubject) || !keepsRoot):
		return errors.New("a new certificate for a key that has signed must keep its subject and root; " +
			"to change those, request a certificate for a new key")
	// Waiting until the expiry would be worse: all certificates of the key end then, and could no longer renew themselves.
	case hasSigned && !bytes.Equal(before.SubjectKeyId, after.SubjectKeyId) && now.Before(due):
		return fmt.Errorf("the new certificate has another key identifier, so OpenSSL would find no CRL for the "+
			"certificates issued so far; it is accepted from %s, when the previous one is due; "+
			"to avoid that, keep the identifier or use a new key", printable.Time(due))
	case keepsRoot && next.NotAfter().Before(previous.NotAfter()) && !after.NotBefore.After(before.NotBefore):
		return fmt.Errorf("this is an earlier certificate of key %s, which would shorten the CA from %s to %s",
			next.ID(), printable.Time(previous.NotAfter()), printable.Time(next.NotAfter()))
	}
	return nil
}
