// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certlint

import (
	"crypto"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"time"
)

type chain struct {
	certificates []*x509.Certificate // ordered from the root CA to the issuing CA
	key          crypto.Signer
	// suspect is true if the chain has an unusual feature, so that the signer is allowed to reject it when loading.
	suspect bool
}

func (g generator) chain() chain {
	var c chain
	depth := 1 + g.IntN(3)
	for level := range depth {
		template := &x509.Certificate{
			RawSubject: acme(fmt.Sprint("CA ", level)).der(), BasicConstraintsValid: true, IsCA: true, MaxPathLen: pick(g, -1, depth-level),
			NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().AddDate(0, 0, pick(g, 20, 200, 1000)), KeyUsage: pick(g, x509.KeyUsageCertSign, 0),
		}
		if g.chance(10) {
			template.ExtKeyUsage = subset(g, 65, x509.ExtKeyUsageAny, x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth)
		}
		if g.chance(30) {
			template.ExtraExtensions = append(template.ExtraExtensions, g.nameConstraints())
		}
		if g.chance(4) {
			c.suspect = true
			g.damage(template)
		}
		key := pick(g, keys()[level]...)
		parent, parentKey := template, key
		if level > 0 {
			parent, parentKey = c.certificates[level-1], c.key
		}
		der := must(x509.CreateCertificate(rand.Reader, template, parent, key.Public(), parentKey))
		c.certificates, c.key = append(c.certificates, must(x509.ParseCertificate(der))), key
	}
	return c
}

func (g generator) damage(ca *x509.Certificate) {
	switch g.IntN(5) {
	case 0:
		ca.MaxPathLen, ca.MaxPathLenZero = 0, true
	case 1:
		ca.KeyUsage = x509.KeyUsageDigitalSignature
	case 2:
		ca.ExtraExtensions = []pkix.Extension{{Id: oid("1.2.3"), Critical: true, Value: tlv(5)}}
	case 3: // a policyConstraints extension that sets requireExplicitPolicy
		ca.ExtraExtensions = []pkix.Extension{{Id: oid("2.5.29.36"), Critical: true, Value: tlv(tagSequence, tlv(0x80, []byte{0}))}}
	case 4:
		ca.ExtraExtensions = []pkix.Extension{g.nameConstraints()}
		ca.ExtraExtensions[0].Critical = true
	}
}

func (g generator) nameConstraints() pkix.Extension {
	var subtrees []byte
	for range 1 + g.IntN(3) {
		domain := pick(g, "example.com", ".example.com")
		base := pick(g, san{"DNS", domain}, san{"email", domain}, san{"email", "ann@example.com"}, san{"URI", domain},
			san{"IP", "10.0.0.0/255.0.0.0"}, san{"directoryName", "Acme"}, san{"UPN", "@example.com"}, san{"registeredID", "1.2.3.6"})
		subtrees = append(subtrees, tlv(tagSequence, base.der())...)
	}
	const (
		permitted = 0xa0
		excluded  = 0xa1
	)
	return pkix.Extension{Id: oid("2.5.29.30"), Value: tlv(tagSequence, tlv(pick[byte](g, permitted, permitted, excluded), subtrees))}
}

func encodePEM(label string, der []byte) []byte {
	return pem.EncodeToMemory(&pem.Block{Type: label, Bytes: der})
}
