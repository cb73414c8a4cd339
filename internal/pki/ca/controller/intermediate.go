// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controller

import (
	"bytes"
	"cmp"
	"crypto"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	certrecords "github.com/pinnace-io/pinnace/internal/pki/records"
	"github.com/pinnace-io/pinnace/internal/printable"
)

// CSROptions selects the key and the subject of a CSR. The zero value repeats the last CSR, or else uses the defaults.
type CSROptions struct {
	// Subject is a name in DER form.
	Subject []byte
	KeyType certs.KeyType
	// NewKey discards the key of an earlier CSR.
	NewKey bool
	// External is the configured external key, or nil.
	External *certs.ExternalKey
}

func (a Authority) checkImportable() error {
	switch {
	case a.Name == keyring.OwnAuthority:
		return errors.New("the server's own CA stays local, because its certificates are logins; use the CA of another signer")
	case a.FromFiles():
		return fmt.Errorf("CA %s comes from files: replace those, or add an authority without certificateFile", a.Name)
	}
	return nil
}

// Requested returns the key ring with a CSR for the CA's next key. Repeating it keeps that key, whose certificate may
// be on the way from an offline root.
func (a Authority) Requested(o CSROptions) (keyring.Ring, error) {
	if err := a.checkImportable(); err != nil {
		return a.Ring, err
	}
	key, err := a.nextKey(o)
	if err != nil {
		return a.Ring, err
	}
	request := &keyring.Request{Signer: key}
	template := &x509.CertificateRequest{
		RawSubject: o.Subject, Subject: pkix.Name{CommonName: a.Ring.NextName(a.Name)}, ExtraExtensions: caExtensions(),
	}
	if known, found := a.Ring.Key(request.ID()); found {
		subject := known.Certificate().RawSubject
		template.RawSubject = subject
		if o.Subject != nil && certrecords.Name(o.Subject) != certrecords.Name(subject) {
			return a.Ring, fmt.Errorf("key %s already has the subject %q; another subject needs another key", known.ID(), certrecords.Name(subject))
		}
	} else if a.Ring.HasOrHad(request.ID()) {
		return a.Ring, fmt.Errorf("key %s was retired; set externalKey.name to a new key", request.ID())
	} else if o.Subject == nil {
		template.RawSubject = a.lastSubject()
	}
	if request.CSR, err = x509.CreateCertificateRequest(rand.Reader, template, key); err != nil {
		return a.Ring, err
	}
	next := a.Ring.With()
	next.Request = request
	return next, nil
}

// lastSubject returns the subject of the last CSR, or else one that a user has chosen for the newest key, or else nil.
func (a Authority) lastSubject() []byte {
	if last := a.Ring.Request; last != nil {
		if parsed, err := x509.ParseCertificateRequest(last.CSR); err == nil {
			return parsed.RawSubject
		}
	}
	if newest := a.Ring.Keys[len(a.Ring.Keys)-1]; newest.IsIntermediate() && !keyring.IsGeneratedName(newest.Certificate().Subject, a.Name) {
		return newest.Certificate().RawSubject
	}
	return nil
}

func (a Authority) nextKey(o CSROptions) (crypto.Signer, error) {
	last := a.Ring.Request
	staleDeviceKey := last != nil && isExternal(last.Signer) && (o.External == nil || a.Ring.Has(last.ID()))
	if o.NewKey || staleDeviceKey {
		last = nil
	}
	inTheWay := func() error {
		return fmt.Errorf("key %s still waits for its certificate; import that, or discard the key with --new-key", last.ID())
	}
	switch hasType := o.KeyType != (certs.KeyType{}); {
	case o.External != nil && hasType:
		return nil, errors.New("the key is in a device, so its type cannot be chosen here")
	case o.External != nil && last != nil && last.ID() != (&keyring.Request{Signer: o.External}).ID():
		return nil, inTheWay()
	case o.External != nil:
		return o.External, nil
	case last != nil && hasType && certs.KeyTypeOf(last.Signer.Public()) != o.KeyType:
		return nil, inTheWay()
	case last != nil:
		return last.Signer, nil
	case !hasType && a.Ring.Active().IsIntermediate():
		return certs.KeyTypeOf(a.Ring.Active().Certificate().PublicKey).Generate()
	}
	return cmp.Or(o.KeyType, a.keyType()).Generate()
}

func isExternal(key crypto.Signer) bool { return certs.CA{Signer: key}.External() != nil }

// caExtensions requests CA:TRUE, and the key usages digitalSignature, keyCertSign and cRLSign.
func caExtensions() []pkix.Extension {
	return []pkix.Extension{
		{Id: asn1.ObjectIdentifier{2, 5, 29, 19}, Critical: true, Value: []byte{0x30, 3, 1, 1, 0xff}},
		{Id: asn1.ObjectIdentifier{2, 5, 29, 15}, Critical: true, Value: []byte{3, 2, 1, 0x86}},
	}
}

// Imported returns the key ring with the certificate for its CSR, and the ID of that key. The certificates can be in
// any order, and can omit issuers that the ring has. A new certificate for the Active key applies at once. Any other
// key signs after publishFor. If that is nil, a Pending key keeps its time, and a new one gets the default.
func (a Authority) Imported(certificates []*x509.Certificate, publishFor *time.Duration, now time.Time) (_ keyring.Ring, id string, _ error) {
	if err := a.checkImportable(); err != nil {
		return a.Ring, "", err
	}
	key, err := a.keyFor(certificates)
	if err != nil {
		return a.Ring, "", err
	}
	previous := key.Chain
	if key.Chain, err = a.buildChain(certificates, key.Signer, now); err != nil {
		return a.Ring, "", err
	}
	next := a.Ring
	key.Source = keyring.Imported
	if err := a.CheckChain(key, now); err != nil {
		return a.Ring, "", err
	}
	if key.Phase != keyring.Active {
		key.PublishFor = cmp.Or(publishFor, key.PublishFor, new(defaultPublishFor))
		if previous != nil && !previous[len(previous)-1].Equal(key.Root()) {
			key.PublishedAt = time.Time{}
		}
		planned := key
		planned.PublishedAt = cmp.Or(key.PublishedAt, now)
		if !key.NotAfter().After(rotation{Authority: a}.switchTime(planned)) {
			err = fmt.Errorf("the certificate expires at %s, before it would start to sign; set a shorter --publish-for", printable.Time(key.NotAfter()))
		}
		if pending, staged := next.Pending(); staged && pending.ID() != key.ID() {
			next = next.Without(pending.ID()) // it has signed nothing
			next.RemovedAt = now
		}
	}
	next = next.With(key)
	next.Revision = a.Ring.Revision + 1
	if next.Request != nil && next.Request.ID() == key.ID() {
		next.Request = nil
	}
	return next, key.ID(), err
}

// keyFor returns the key that one of the certificates is for. A requested key that is new to the ring has no chain.
func (a Authority) keyFor(certificates []*x509.Certificate) (keyring.Key, error) {
	request := a.Ring.Request
	has := func(id string) bool {
		return slices.ContainsFunc(certificates, func(c *x509.Certificate) bool { return certs.KeyID(c) == id })
	}
	if request != nil && has(request.ID()) {
		key, known := a.Ring.Key(request.ID())
		key.Signer = request.Signer
		if !known || key.Phase == keyring.Retiring {
			key = keyring.Key{CA: key.CA, Phase: keyring.Pending, Pods: key.Pods}
		}
		return key, nil
	}
	lowest := userfile.Lowest(certificates)
	if key, known := a.Ring.Key(certs.KeyID(lowest)); known && key.Source != "" && key.Phase != keyring.Retiring {
		return key, nil
	}
	what := fmt.Sprintf("certificate %q is for key %s", certrecords.Name(lowest.RawSubject), certs.KeyID(lowest))
	if request == nil {
		return keyring.Key{}, fmt.Errorf(`wrong key: %s, but CA %s waits for no certificate; run "pinnace ca csr %[2]s" first`, what, a.Name)
	}
	return keyring.Key{}, fmt.Errorf("wrong key: %s, but the CSR of CA %s is for key %s", what, a.Name, request.ID())
}

// buildChain returns the chain from a key toward a root.
func (a Authority) buildChain(certificates []*x509.Certificate, key crypto.Signer, now time.Time) ([]*x509.Certificate, error) {
	candidates := slices.Clone(certificates)
	// A bundle can have several paths. Prefer what is still valid, and then a root to its cross-signed form.
	rank := func(c *x509.Certificate) (n int) {
		if !now.Before(c.NotAfter) {
			n += 2
		}
		if !userfile.IsSelfSigned(c) {
			n++
		}
		return n
	}
	slices.SortStableFunc(candidates, func(a, b *x509.Certificate) int { return cmp.Compare(rank(a), rank(b)) })
	chain, others, err := userfile.OrderChain(append(candidates, a.knownIssuers()...), key)
	if err != nil {
		return nil, err
	}
	top := chain[len(chain)-1]
	isNamedIssuer := func(c *x509.Certificate) bool { return bytes.Equal(c.RawSubject, top.RawIssuer) }
	if !userfile.IsSelfSigned(top) && top.SignatureAlgorithm != x509.UnknownSignatureAlgorithm && slices.ContainsFunc(others, isNamedIssuer) {
		return nil, fmt.Errorf("broken chain: %q was not signed by the key of the given %q",
			certrecords.Name(top.RawSubject), certrecords.Name(top.RawIssuer))
	}
	return chain, nil
}
