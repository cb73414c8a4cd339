// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"time"

	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/internal/pki/certid"
)

// Terms are what a certificate says.
type Terms struct {
	// Name is the common name of the subject. Required.
	Name string
	// Names are what a serving certificate is for: DNS names, which may begin with "*.", and IP addresses. A CA has none.
	Names []string
	// NotBefore and NotAfter are when it is valid.
	NotBefore, NotAfter time.Time
	// Random is the source of the serial number. Keys and signatures use the system's alone. Default: the system's.
	Random io.Reader
}

// NewCA makes a key and the certificate of a CA that signs no other CA. Nothing is written to files.
func NewCA(terms Terms) (KeyPair, error) {
	return terms.issue(nil, &x509.Certificate{
		KeyUsage:       x509.KeyUsageCertSign | x509.KeyUsageCRLSign | x509.KeyUsageDigitalSignature,
		IsCA:           true,
		MaxPathLenZero: true,
	})
}

// IssueServing makes a key and a serving certificate, which ends with the CA if the terms have it longer. Nothing is written
// to files.
func (ca KeyPair) IssueServing(terms Terms) (KeyPair, error) {
	template := &x509.Certificate{KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}}
	for _, name := range terms.Names {
		if ip := net.ParseIP(name); ip != nil {
			template.IPAddresses = append(template.IPAddresses, ip)
			continue
		}
		if msgs := nameErrors(name); len(msgs) > 0 {
			return KeyPair{}, fmt.Errorf("%q is not a DNS name: %s", name, strings.Join(msgs, ", "))
		}
		template.DNSNames = append(template.DNSNames, name)
	}
	if ca.Certificate.NotAfter.Before(terms.NotAfter) {
		terms.NotAfter = ca.Certificate.NotAfter
	}
	return terms.issue(&ca, template)
}

// issue completes a template. ca is nil for a certificate that signs itself.
func (t Terms) issue(ca *KeyPair, template *x509.Certificate) (_ KeyPair, err error) {
	defer func() {
		if err != nil {
			err = fmt.Errorf("issuing a certificate for %q: %w", t.Name, err)
		}
	}()
	if t.Name == "" {
		return KeyPair{}, errors.New("a common name is required")
	}
	env := realEnv(clock.RealClock{})
	if t.Random != nil {
		env.random = t.Random
	}
	key, err := env.generateKey()
	if err != nil {
		return KeyPair{}, err
	}
	out := KeyPair{Key: key}
	if out.KeyPEM, err = encodeKey(key); err != nil {
		return KeyPair{}, err
	}
	template.Subject = pkix.Name{CommonName: t.Name}
	template.NotBefore, template.NotAfter = t.NotBefore, t.NotAfter
	template.BasicConstraintsValid = true
	if template.SerialNumber, err = SerialNumber(env.random); err != nil {
		return KeyPair{}, err
	}
	if template.SubjectKeyId, err = certid.SubjectKeyID(key.Public()); err != nil {
		return KeyPair{}, err
	}
	if ca == nil {
		ca = &KeyPair{Certificate: template, Key: key}
	}
	der, err := env.createCertificate(template, ca.Certificate, key.Public(), ca.Key)
	if err != nil {
		return KeyPair{}, err
	}
	if out.Certificate, err = x509.ParseCertificate(der); err != nil {
		return KeyPair{}, err
	}
	out.CertPEM = encodeCertificate(der)
	return out, nil
}
