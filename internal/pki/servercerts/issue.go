// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package servercerts

import (
	"crypto"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"time"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
)

// CertificateConfig describes a certificate to create.
type CertificateConfig struct {
	// Name is the common name of the subject. Required.
	Name string
	// Names lists a serving certificate's DNS names and IP addresses. A DNS name may begin with "*.". NewCA ignores this field.
	Names []string
	// NotBefore and NotAfter are the validity period.
	NotBefore, NotAfter time.Time
	// Random is the source of the serial number. It defaults to crypto/rand. Keys and signatures always use crypto/rand.
	Random io.Reader
}

// NewCA generates a key and a self-signed CA that cannot sign other CAs. It writes no files.
func NewCA(config CertificateConfig) (KeyPair, error) {
	root := certs.RootConfig{CommonName: config.Name, NotBefore: config.NotBefore, NotAfter: config.NotAfter, MaxPathLen: 0, Random: config.Random}
	return generateKeyPair(config.Name, selfSigner(root))
}

// IssueServing generates a key and a serving certificate that expires no later than the CA. It writes no files.
func (ca KeyPair) IssueServing(config CertificateConfig) (KeyPair, error) {
	template := leafTemplate(pkix.Name{CommonName: config.Name}, x509.ExtKeyUsageServerAuth, config.NotBefore, config.NotAfter)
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
	return generateKeyPair(config.Name, ca.certifier(template, config.Random))
}

// IssueClient generates a key and a Kubernetes client certificate. The user name becomes the common name, and the groups become
// the organizations. The certificate expires after the given lifetime, or when the CA expires if that is sooner. IssueClient
// writes no files.
func (ca KeyPair) IssueClient(name string, groups []string, lifetime time.Duration) (KeyPair, error) {
	if name == "" {
		return KeyPair{}, errors.New("a client certificate needs a name")
	}
	now := time.Now()
	template := leafTemplate(pkix.Name{CommonName: name, Organization: groups}, x509.ExtKeyUsageClientAuth, now.Add(-certs.Backdate), now.Add(lifetime))
	return generateKeyPair(name, ca.certifier(template, nil))
}

func leafTemplate(subject pkix.Name, usage x509.ExtKeyUsage, notBefore, notAfter time.Time) *x509.Certificate {
	return &x509.Certificate{
		Subject: subject, NotBefore: notBefore, NotAfter: notAfter,
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{usage},
	}
}

type certifier func(key crypto.Signer) (*x509.Certificate, error)

func selfSigner(config certs.RootConfig) certifier {
	return func(key crypto.Signer) (*x509.Certificate, error) {
		ca, err := certs.NewRoot(config, key)
		if err != nil {
			return nil, err
		}
		return ca.Certificate(), nil
	}
}

func (ca KeyPair) certifier(template *x509.Certificate, random io.Reader) certifier {
	return func(key crypto.Signer) (*x509.Certificate, error) {
		return certs.CA{Chain: []*x509.Certificate{ca.Certificate}, Signer: ca.Key}.Issue(template, key.Public(), random)
	}
}

func generateKeyPair(commonName string, certify certifier) (out KeyPair, err error) {
	fail := func(err error) (KeyPair, error) {
		return KeyPair{}, fmt.Errorf("issuing a certificate for %q: %w", commonName, err)
	}
	if commonName == "" {
		return fail(errors.New("a common name is required"))
	}
	if out.Key, err = certs.GenerateKey(); err != nil {
		return fail(err)
	}
	if out.KeyPEM, err = certs.EncodeKey(out.Key, keyFormat); err != nil {
		return fail(err)
	}
	if out.Certificate, err = certify(out.Key); err != nil {
		return fail(err)
	}
	out.CertPEM = userfile.EncodeCertificates(out.Certificate)
	return out, nil
}
