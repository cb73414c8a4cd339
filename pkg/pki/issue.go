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

// CertificateConfig describes a certificate to create.
type CertificateConfig struct {
	// Name is the common name of the subject. Required.
	Name string
	// Names are the DNS names, which may begin with "*.", and IP addresses of a serving certificate. NewCA ignores them.
	Names []string
	// NotBefore and NotAfter are the validity period.
	NotBefore, NotAfter time.Time
	// Random is the source of the serial number. It defaults to crypto/rand, which keys and signatures always use.
	Random io.Reader
}

// NewCA generates a key and a self-signed CA that cannot sign other CAs. It writes no files.
func NewCA(config CertificateConfig) (KeyPair, error) {
	return config.issue(nil, &x509.Certificate{
		KeyUsage:       x509.KeyUsageCertSign | x509.KeyUsageCRLSign | x509.KeyUsageDigitalSignature,
		IsCA:           true,
		MaxPathLenZero: true,
	})
}

// IssueServing generates a key and a serving certificate that expires no later than the CA. It writes no files.
func (ca KeyPair) IssueServing(config CertificateConfig) (KeyPair, error) {
	template := &x509.Certificate{KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}}
	for _, name := range config.Names {
		if ip := net.ParseIP(name); ip != nil {
			template.IPAddresses = append(template.IPAddresses, ip)
			continue
		}
		if msgs := nameErrors(name); len(msgs) > 0 {
			return KeyPair{}, fmt.Errorf("%q is not a DNS name: %s", name, strings.Join(msgs, ", "))
		}
		template.DNSNames = append(template.DNSNames, name)
	}
	if ca.Certificate.NotAfter.Before(config.NotAfter) {
		config.NotAfter = ca.Certificate.NotAfter
	}
	return config.issue(&ca, template)
}

// issue completes a template. ca is nil for a certificate that signs itself.
func (t CertificateConfig) issue(ca *KeyPair, template *x509.Certificate) (_ KeyPair, err error) {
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
