// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package servingcert

import (
	"bytes"
	"crypto"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"time"

	"k8s.io/client-go/util/cert"
	"k8s.io/client-go/util/keyutil"

	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
)

// The keys in the Secret's data. Other keys are preserved.
const (
	servingCert   = "tls.crt"
	servingKey    = "tls.key"
	caCerts       = "ca.crt"
	caKey         = "ca.key"
	nextCAKey     = "next-ca.key"
	nextPublished = "next-ca.published"
)

// These hints are appended to errors about invalid data. They tell the user how to fix the Secret.
const (
	foreign    = "if the Secret belongs to another application, choose a different --serving-secret; otherwise delete it to regenerate it"
	newServing = "empty " + servingCert + " and " + servingKey + " to regenerate them"
)

// State is the content of the Secret. The zero State is an empty Secret.
type State struct {
	// CA is the CA that issued the serving certificate.
	CA servercerts.KeyPair
	// NextCA will replace CA. Its Certificate is nil except during a rotation.
	NextCA servercerts.KeyPair
	// NextPublished is the time since which every client's bundle has contained NextCA, or zero if any bundle lacks it.
	NextPublished time.Time
	// FormerCAs are CAs that no longer sign. They stay trusted because replicas may still serve certificates that they issued.
	FormerCAs []*x509.Certificate
	// Serving is the serving certificate that the replicas share.
	Serving servercerts.KeyPair
}

// Bundle returns the certificates that clients must trust, as PEM: the caBundle of an APIService.
func (s State) Bundle() []byte {
	return slices.Concat(userfile.EncodeCertificates(s.FormerCAs...), s.CA.CertPEM, s.NextCA.CertPEM)
}

// Store writes the state into the data of a Secret.
func (s State) Store(data map[string][]byte) {
	published := ""
	if !s.NextPublished.IsZero() {
		published = s.NextPublished.UTC().Format(time.RFC3339)
	}
	for key, content := range map[string][]byte{
		servingCert: s.Serving.CertPEM, servingKey: s.Serving.KeyPEM,
		caCerts: s.Bundle(), caKey: s.CA.KeyPEM,
		nextCAKey: s.NextCA.KeyPEM, nextPublished: []byte(published),
	} {
		if len(content) == 0 {
			delete(data, key)
			continue
		}
		data[key] = content
	}
}

// Load parses the data of a Secret. Its errors name the invalid key and say how to fix it.
func Load(data map[string][]byte) (State, error) {
	var s State
	if !slices.ContainsFunc([]string{servingCert, servingKey, caCerts, caKey, nextCAKey}, func(key string) bool { return len(data[key]) > 0 }) {
		return s, nil
	}
	for _, key := range []string{caCerts, caKey} {
		if len(data[key]) == 0 {
			return State{}, fmt.Errorf("%s is missing: %s", key, foreign)
		}
	}
	var err error
	if s.FormerCAs, err = cert.ParseCertsPEM(data[caCerts]); err != nil {
		return State{}, fmt.Errorf("%s is invalid: %w: %s", caCerts, err, foreign)
	}
	if s.CA, err = s.extractCA(data, caKey); err != nil {
		return State{}, err
	}
	if len(data[nextCAKey]) > 0 {
		if s.NextCA, err = s.extractCA(data, nextCAKey); err != nil {
			return State{}, err
		}
	}
	if published := data[nextPublished]; len(published) > 0 {
		if s.NextPublished, err = time.Parse(time.RFC3339, string(published)); err != nil {
			return State{}, fmt.Errorf("%s is invalid: %w: remove it to restart the waiting period", nextPublished, err)
		}
	}
	if s.Serving, err = loadServing(data, s.CA.Certificate); err != nil {
		return State{}, err
	}
	return s, nil
}

// extractCA finds the CA certificate that matches the private key in data[name], removes it from FormerCAs and returns the pair.
// FormerCAs initially holds every certificate in ca.crt.
func (s *State) extractCA(data map[string][]byte, name string) (servercerts.KeyPair, error) {
	key, err := parseKey(data[name])
	if err != nil {
		return servercerts.KeyPair{}, fmt.Errorf("%s is invalid: %w: %s", name, err, foreign)
	}
	n := slices.IndexFunc(s.FormerCAs, func(ca *x509.Certificate) bool { return ca.IsCA && keyMatches(key, ca) })
	if n < 0 {
		return servercerts.KeyPair{}, fmt.Errorf("%s matches no CA in %s: %s", name, caCerts, foreign)
	}
	certificate := s.FormerCAs[n]
	s.FormerCAs = slices.Delete(s.FormerCAs, n, n+1)
	return servercerts.KeyPair{CertPEM: userfile.EncodeCertificates(certificate), KeyPEM: data[name], Certificate: certificate, Key: key}, nil
}

func loadServing(data map[string][]byte, ca *x509.Certificate) (servercerts.KeyPair, error) {
	out := servercerts.KeyPair{CertPEM: data[servingCert], KeyPEM: data[servingKey]}
	switch {
	case len(out.CertPEM) == 0 && len(out.KeyPEM) == 0:
		return servercerts.KeyPair{}, nil
	case len(out.CertPEM) == 0:
		return servercerts.KeyPair{}, fmt.Errorf("%s is missing: %s", servingCert, newServing)
	case len(out.KeyPEM) == 0:
		return servercerts.KeyPair{}, fmt.Errorf("%s is missing: %s", servingKey, newServing)
	}
	chain, err := cert.ParseCertsPEM(out.CertPEM)
	if err != nil {
		return servercerts.KeyPair{}, fmt.Errorf("%s is invalid: %w: %s", servingCert, err, newServing)
	}
	if out.Key, err = parseKey(out.KeyPEM); err != nil {
		return servercerts.KeyPair{}, fmt.Errorf("%s is invalid: %w: %s", servingKey, err, newServing)
	}
	out.Certificate = chain[0]
	if !keyMatches(out.Key, out.Certificate) {
		return servercerts.KeyPair{}, fmt.Errorf("%s and %s do not match: %s", servingCert, servingKey, newServing)
	}
	if err := out.Certificate.CheckSignatureFrom(ca); err != nil {
		return servercerts.KeyPair{}, fmt.Errorf("%s was not issued by the CA of %s: %w: %s", servingCert, caKey, err, newServing)
	}
	return out, nil
}

func parseKey(content []byte) (crypto.Signer, error) {
	key, err := keyutil.ParsePrivateKeyPEM(content)
	if err != nil {
		return nil, err
	}
	signer, ok := key.(crypto.Signer)
	if !ok {
		return nil, errors.New("the key cannot sign")
	}
	return signer, nil
}

func keyMatches(key crypto.Signer, certificate *x509.Certificate) bool {
	public, err := x509.MarshalPKIXPublicKey(key.Public())
	return err == nil && bytes.Equal(public, certificate.RawSubjectPublicKeyInfo)
}
