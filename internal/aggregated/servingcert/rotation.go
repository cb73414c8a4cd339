// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package servingcert

import (
	"bytes"
	"crypto/x509"
	"fmt"
	"io"
	"slices"
	"time"

	"k8s.io/client-go/util/cert"

	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
	"github.com/pinnace-io/pinnace/internal/printable"
)

const (
	caLifetime      = 2 * 365 * 24 * time.Hour
	servingLifetime = 90 * 24 * time.Hour

	// propagationDelay is how long a new CA must be in every caBundle before it signs certificates. Clients normally load a new
	// bundle within a second, but take longer if their watch hangs.
	propagationDelay = time.Hour

	// backdate is subtracted from a new certificate's NotBefore, to allow for clock skew.
	backdate = time.Hour

	caName      = "pinnace-serving-ca"
	servingName = "pinnace"
)

// Inputs holds what State.Next needs to know besides the state itself.
type Inputs struct {
	Now time.Time
	// Names are the DNS names and IP addresses that the serving certificate must have.
	Names []string
	// Trusted holds the current CA bundle of each client as PEM, or nil for a client whose bundle cannot be read. The caller must
	// read the bundles before it reads the State from the Secret.
	Trusted [][]byte
	// Lost is true if the Secret was missing or empty. In that case, call State.Next on the replica's cached State, or on the zero
	// State.
	Lost bool
	// Random is the source of serial numbers. It defaults to crypto/rand.
	Random io.Reader
}

// Change describes a step that State.Next has taken. It is meant for logging.
type Change string

// These are the steps that State.Next can take. CAExpired means that clients have been unable to verify the server.
const (
	CAExpired       Change = "the CA had expired"
	CAMade          Change = "generated a CA"
	NextCAMade      Change = "generated the next CA"
	NextCATrusted   Change = "every caBundle contains the next CA"
	NextCAUntrusted Change = "a caBundle no longer contains the next CA"
	NextCASigns     Change = "switched signing to the next CA"
	FormerCAAdopted Change = "a former CA stays trusted"
	FormerCADropped Change = "a former CA has expired"
	ServingMade     Change = "issued a serving certificate"
	Restored        Change = "restored the Secret from memory"
)

// Next returns the desired state and the changes that lead to it. If there are no changes, s is up to date. The caller must store
// the new state before it serves the certificate. Next does not modify s or the inputs.
func (s State) Next(inputs Inputs) (State, []Change, error) {
	t := transition{State: s, Inputs: inputs}
	t.FormerCAs = slices.Clone(s.FormerCAs)
	if inputs.Lost && t.CA.Certificate != nil {
		t.record(Restored)
	}
	t.adoptUnknownCAs()
	if err := t.rotate(); err != nil {
		return s, nil, err
	}
	if err := t.renew(); err != nil {
		return s, nil, err
	}
	t.FormerCAs = slices.DeleteFunc(t.FormerCAs, func(ca *x509.Certificate) bool {
		if expired := t.expired(ca); expired {
			t.record(FormerCADropped)
			return true
		}
		return false
	})
	return t.State, t.changes, nil
}

type transition struct {
	State
	Inputs
	changes []Change
}

func (t *transition) record(change Change) { t.changes = append(t.changes, change) }

func (t *transition) expired(certificate *x509.Certificate) bool {
	return !t.Now.Before(certificate.NotAfter)
}

// needsRenewal reports whether at most a third of a certificate's lifetime remains.
func (t *transition) needsRenewal(certificate *x509.Certificate) bool {
	return certificate.NotAfter.Sub(t.Now) <= certificate.NotAfter.Sub(certificate.NotBefore)/3
}

// adoptUnknownCAs adds to FormerCAs the Pinnace serving CAs that are in a client's bundle but not in the State. Such CAs exist if
// the Secret was lost, or if other replicas use another Secret. They must stay trusted, because other replicas may still serve
// certificates that they issued.
func (t *transition) adoptUnknownCAs() {
	for _, bundle := range t.Trusted {
		// An invalid bundle is treated as empty.
		trusted, _ := cert.ParseCertsPEM(bundle)
		for _, ca := range trusted {
			if ca.IsCA && ca.Subject.CommonName == caName && !t.expired(ca) && !bytes.Contains(t.Bundle(), userfile.EncodeCertificates(ca)) {
				t.FormerCAs = append(t.FormerCAs, ca)
				t.record(FormerCAAdopted)
			}
		}
	}
}

func (t *transition) rotate() (err error) {
	if t.NextCA.Certificate != nil && t.expired(t.NextCA.Certificate) {
		t.NextCA, t.NextPublished = servercerts.KeyPair{}, time.Time{}
	}
	switch ca := t.CA.Certificate; {
	case ca == nil:
		t.CA, err = t.newCA(CAMade)
	case t.Now.Before(ca.NotBefore):
		err = fmt.Errorf("the CA is not valid before %s, but the current time is %s: check the system clock", printable.Time(ca.NotBefore), printable.Time(t.Now))
	case t.expired(ca):
		t.record(CAExpired)
		if t.NextCA.Certificate != nil {
			t.promoteNextCA()
			return nil
		}
		t.CA, err = t.newCA(CAMade)
	case t.NextCA.Certificate != nil:
		t.promoteIfPublished()
	case t.Lost || t.needsRenewal(ca):
		t.NextCA, err = t.newCA(NextCAMade)
	}
	return err
}

func (t *transition) newCA(change Change) (servercerts.KeyPair, error) {
	t.record(change)
	return servercerts.NewCA(servercerts.CertificateConfig{Name: caName, NotBefore: t.Now.Add(-backdate), NotAfter: t.Now.Add(caLifetime), Random: t.Random})
}

// promoteIfPublished makes NextCA the signing CA once it has been in every client's bundle for propagationDelay.
func (t *transition) promoteIfPublished() {
	trusted := !slices.ContainsFunc(t.Trusted, func(bundle []byte) bool {
		// Compare parsed certificates, because the PEM may have been reformatted. An invalid bundle is treated as empty.
		known, _ := cert.ParseCertsPEM(bundle)
		return !slices.ContainsFunc(known, t.NextCA.Certificate.Equal)
	})
	switch since := t.NextPublished; {
	case !trusted && !since.IsZero():
		t.NextPublished = time.Time{}
		t.record(NextCAUntrusted)
	case trusted && (since.IsZero() || since.After(t.Now)): // the publication time is in the future if a clock was set back
		t.NextPublished = t.Now.Truncate(time.Second)
		t.record(NextCATrusted)
	case trusted && t.Now.Sub(since) >= propagationDelay:
		t.promoteNextCA()
	}
}

func (t *transition) promoteNextCA() {
	t.FormerCAs = append(t.FormerCAs, t.CA.Certificate)
	t.CA, t.NextCA, t.NextPublished = t.NextCA, servercerts.KeyPair{}, time.Time{}
	t.record(NextCASigns)
}

// renew reissues the serving certificate if it was not signed by the current CA, lacks a required name, or is about to expire.
func (t *transition) renew() (err error) {
	names := slices.Clone(t.Names)
	if old := t.Serving.Certificate; old != nil && old.CheckSignatureFrom(t.CA.Certificate) == nil {
		missing := slices.ContainsFunc(names, func(name string) bool { return old.VerifyHostname(name) != nil })
		// Do not renew a certificate that expires at the same time as the CA, because a new one would not last any longer.
		expiring := t.needsRenewal(old) && old.NotAfter.Before(t.CA.Certificate.NotAfter)
		if !missing && !expiring && !t.Now.Before(old.NotBefore) {
			return nil
		}
		if missing {
			// Keep the old names too. Otherwise replicas with different names, as during an upgrade, would replace each other's
			// certificates forever.
			names = append(names, old.DNSNames...)
			for _, ip := range old.IPAddresses {
				names = append(names, ip.String())
			}
		}
	}
	slices.Sort(names)
	t.record(ServingMade)
	t.Serving, err = t.CA.IssueServing(servercerts.CertificateConfig{
		Name: servingName, Names: slices.Compact(names), NotBefore: t.Now.Add(-backdate), NotAfter: t.Now.Add(servingLifetime), Random: t.Random,
	})
	return err
}
