// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package records

import (
	"bytes"
	"sync"
	"time"

	"golang.org/x/crypto/cryptobyte"
	"golang.org/x/crypto/cryptobyte/asn1"
	"k8s.io/apiserver/pkg/authentication/user"

	"github.com/pinnace-io/pinnace/internal/certs"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// StateRetired is the state of an otherwise valid certificate whose issuing CA key has been removed from the server.
const StateRetired pkiv1alpha1.CertificateState = "Retired"

// StateOf returns the state of a record at the given time. It can be StateRetired, unless the set is empty.
func (s IssuerSet) StateOf(record *pkiv1alpha1.IssuedCertificate, now time.Time) pkiv1alpha1.CertificateState {
	state := record.State(now)
	if state == pkiv1alpha1.StateValid && record.Spec.IssuedBy == user.APIServerUser && len(s) > 0 && !s.hasIssuerOf(record) {
		return StateRetired
	}
	return state
}

// hasIssuerOf reports whether OfRecord finds a key. It is fast enough for each row of a table.
func (s IssuerSet) hasIssuerOf(record *pkiv1alpha1.IssuedCertificate) bool {
	id := authorityKeyID(record.Spec.Certificate)
	if len(s.Find(record.Spec.Issuer, func() []byte { return id })) > 0 {
		return true
	}
	for _, issuer := range s {
		if issuer.Subject == record.Spec.Issuer && issuer.signedUnder(id, record.Spec.Certificate) {
			return true
		}
	}
	return false
}

// identifiers says for each authority key identifier whether a key has signed under it.
type identifiers struct {
	mu     sync.Mutex
	signed map[string]bool
}

// signedUnder checks one signature for each identifier, which is enough for the server's own certificates.
func (i Issuer) signedUnder(id, der []byte) bool {
	i.others.mu.Lock()
	defer i.others.mu.Unlock()
	signed, known := i.others.signed[string(id)]
	if known {
		return signed
	}
	certificate, err := certs.ParseStored(der)
	if err != nil {
		return true // only the name is known
	}
	signed = Signed(i.certificate, certificate)
	i.others.signed[string(id)] = signed
	return signed
}

// authorityKeyID returns that identifier of a certificate, or nil. Parsing all of the certificate takes far longer.
func authorityKeyID(der cryptobyte.String) []byte {
	var certificate, fields, field, extensions cryptobyte.String
	if !der.ReadASN1(&certificate, asn1.SEQUENCE) || !certificate.ReadASN1(&fields, asn1.SEQUENCE) {
		return nil
	}
	for tag := asn1.Tag(0); tag != asn1.Tag(3).Constructed().ContextSpecific(); {
		if !fields.ReadAnyASN1(&field, &tag) {
			return nil
		}
	}
	if !field.ReadASN1(&extensions, asn1.SEQUENCE) {
		return nil
	}
	var extension, oid, value, sequence, id cryptobyte.String
	for extensions.ReadASN1(&extension, asn1.SEQUENCE) && extension.ReadASN1(&oid, asn1.OBJECT_IDENTIFIER) {
		isIdentifier := bytes.Equal(oid, []byte{0x55, 29, 35}) // 2.5.29.35
		if isIdentifier && extension.ReadASN1(&value, asn1.OCTET_STRING) && value.ReadASN1(&sequence, asn1.SEQUENCE) &&
			sequence.ReadASN1(&id, asn1.Tag(0).ContextSpecific()) {
			return id
		}
	}
	return nil
}
