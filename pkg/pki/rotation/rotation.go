// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package rotation

import (
	"bytes"
	"crypto/x509"
	"fmt"
	"io"
	"slices"
	"time"

	"k8s.io/client-go/util/cert"

	"github.com/pinnace-io/pinnace/pkg/pki"
)

const (
	caLife      = 2 * 365 * 24 * time.Hour
	servingLife = 90 * 24 * time.Hour

	// propagation is how long all clients must have been told to trust a CA before it signs. They take up what they are told
	// within a second, unless their watch hangs.
	propagation = time.Hour

	// backdate makes up for clocks that are behind ours.
	backdate = time.Hour

	caName      = "pinnace-serving-ca"
	servingName = "pinnace"
)

// Situation is what a replica knows when it asks for the next state.
type Situation struct {
	Now time.Time
	// Names are what the serving certificate must be for, DNS names and IP addresses.
	Names []string
	// Trusted is what each client trusts at the moment, as PEM; nil for one that can't be asked. It must have been read before
	// the state was.
	Trusted [][]byte
	// Lost says that the Secret was missing or empty. The state is then what the replica remembers, the zero State if nothing.
	Lost bool
	// Random is the source of serial numbers. Default: the system's.
	Random io.Reader
}

// Change is something that Next has done, for a log.
type Change string

// All that Next does. CAExpired means that requests have failed.
const (
	CAExpired       Change = "the CA had expired"
	CAMade          Change = "a CA was made, which signs at once"
	NextCAMade      Change = "the next CA was made"
	NextCATrusted   Change = "all clients have been told to trust the next CA"
	NextCAUntrusted Change = "not all clients are told to trust the next CA any more"
	NextCASigns     Change = "the next CA has taken over"
	FormerCAAdopted Change = "a former CA stays trusted"
	FormerCADropped Change = "a former CA has expired"
	ServingMade     Change = "a serving certificate was made"
	Restored        Change = "what was lost was restored"
)

// Next returns what the state should be, and how it differs from what it is: not at all if there are no changes. It must be
// written before the certificate in it is shown. What is given is not modified.
func (s State) Next(at Situation) (State, []Change, error) {
	t := transition{State: s, Situation: at}
	t.FormerCAs = slices.Clone(s.FormerCAs)
	if at.Lost && t.CA.Certificate != nil {
		t.did(Restored)
	}
	t.adopt()
	if err := t.rotate(); err != nil {
		return s, nil, err
	}
	if err := t.renew(); err != nil {
		return s, nil, err
	}
	t.FormerCAs = slices.DeleteFunc(t.FormerCAs, func(ca *x509.Certificate) bool {
		if expired := t.expired(ca); expired {
			t.did(FormerCADropped)
			return true
		}
		return false
	})
	return t.State, t.changes, nil
}

// transition is a state on its way to the next.
type transition struct {
	State
	Situation
	changes []Change
}

func (t *transition) did(change Change) { t.changes = append(t.changes, change) }

func (t *transition) expired(certificate *x509.Certificate) bool {
	return !t.Now.Before(certificate.NotAfter)
}

// due tells whether no more than a third of a certificate's life is left.
func (t *transition) due(certificate *x509.Certificate) bool {
	return certificate.NotAfter.Sub(t.Now) <= certificate.NotAfter.Sub(certificate.NotBefore)/3
}

// adopt keeps the CAs of ours that clients trust: other replicas may show certificates of one that this replica has not heard of, since the
// Secret was lost, or they have another.
func (t *transition) adopt() {
	for _, bundle := range t.Trusted {
		// Of a bundle that somebody has damaged there is nothing to keep.
		trusted, _ := cert.ParseCertsPEM(bundle)
		for _, ca := range trusted {
			if ca.IsCA && ca.Subject.CommonName == caName && !t.expired(ca) && !bytes.Contains(t.Bundle(), encode(ca)) {
				t.FormerCAs = append(t.FormerCAs, ca)
				t.did(FormerCAAdopted)
			}
		}
	}
}

// rotate sees to it that there is a CA, and in time another.
func (t *transition) rotate() (err error) {
	if t.NextCA.Certificate != nil && t.expired(t.NextCA.Certificate) {
		t.NextCA, t.NextPublished = pki.KeyPair{}, time.Time{}
	}
	switch ca := t.CA.Certificate; {
	case ca == nil:
		t.CA, err = t.makeCA(CAMade)
	case t.Now.Before(ca.NotBefore):
		err = fmt.Errorf("the CA is not valid before %s, but the current time is %s: check the system clock", stamp(ca.NotBefore), stamp(t.Now))
	case t.expired(ca):
		t.did(CAExpired)
		if t.NextCA.Certificate != nil {
			t.takeOver()
			return nil
		}
		t.CA, err = t.makeCA(CAMade)
	case t.NextCA.Certificate != nil:
		t.publish()
	case t.Lost || t.due(ca):
		t.NextCA, err = t.makeCA(NextCAMade)
	}
	return err
}

func stamp(t time.Time) string { return t.UTC().Format(time.RFC3339) }

func (t *transition) makeCA(change Change) (pki.KeyPair, error) {
	t.did(change)
	return pki.NewCA(pki.Terms{Name: caName, NotBefore: t.Now.Add(-backdate), NotAfter: t.Now.Add(caLife), Random: t.Random})
}

// publish lets the next CA take over when all clients have been told to trust it for long enough.
func (t *transition) publish() {
	trusted := !slices.ContainsFunc(t.Trusted, func(bundle []byte) bool {
		// By what they are: somebody may have written them anew. Of a bundle that somebody has damaged nothing is trusted.
		known, _ := cert.ParseCertsPEM(bundle)
		return !slices.ContainsFunc(known, t.NextCA.Certificate.Equal)
	})
	switch since := t.NextPublished; {
	case !trusted && !since.IsZero():
		t.NextPublished = time.Time{}
		t.did(NextCAUntrusted)
	case trusted && (since.IsZero() || since.After(t.Now)): // a clock was set back
		t.NextPublished = t.Now.Truncate(time.Second)
		t.did(NextCATrusted)
	case trusted && t.Now.Sub(since) >= propagation:
		t.takeOver()
	}
}

func (t *transition) takeOver() {
	t.FormerCAs = append(t.FormerCAs, t.CA.Certificate)
	t.CA, t.NextCA, t.NextPublished = t.NextCA, pki.KeyPair{}, time.Time{}
	t.did(NextCASigns)
}

// renew sees to it that there is a serving certificate of the CA with all names.
func (t *transition) renew() (err error) {
	names := slices.Clone(t.Names)
	if old := t.Serving.Certificate; old != nil && old.CheckSignatureFrom(t.CA.Certificate) == nil {
		missing := slices.ContainsFunc(names, func(name string) bool { return old.VerifyHostname(name) != nil })
		// Near its CA's end, another one would last no longer.
		late := t.due(old) && old.NotAfter.Before(t.CA.Certificate.NotAfter)
		if !missing && !late && !t.Now.Before(old.NotBefore) {
			return nil
		}
		if missing {
			// Replicas that differ in their names, as during an upgrade, would replace each other's certificates for ever.
			names = append(names, old.DNSNames...)
			for _, ip := range old.IPAddresses {
				names = append(names, ip.String())
			}
		}
	}
	slices.Sort(names)
	t.did(ServingMade)
	t.Serving, err = t.CA.IssueServing(pki.Terms{
		Name: servingName, Names: slices.Compact(names), NotBefore: t.Now.Add(-backdate), NotAfter: t.Now.Add(servingLife), Random: t.Random,
	})
	return err
}
