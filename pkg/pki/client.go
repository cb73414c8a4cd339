// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"k8s.io/utils/clock"
)

// LoadCA reads the CA that Ensure created in dir, with the same checks: the directory and files must belong to the
// current user, and the CA must be valid now. It removes other users' access to the directory and the key.
func LoadCA(dir string) (KeyPair, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return KeyPair{}, fmt.Errorf("directory %s: %w", dir, err)
	}
	if err := restrictDir(dir); err != nil {
		return KeyPair{}, err
	}
	// No lock is needed: during a rotation, ca.crt has the new certificate before ca.key changes.
	found, err := (&store{dir: dir, env: realEnv(clock.RealClock{})}).loadCA()
	if err != nil {
		return KeyPair{}, err
	}
	if found.Certificate == nil {
		return KeyPair{}, fmt.Errorf("%s is missing", found.certFile)
	}
	return found.KeyPair, nil
}

// IssueClient generates a key and a Kubernetes client certificate, with name as the common name and groups as the
// organizations. The certificate expires after life, or with the CA if that is sooner. It writes no files.
func (ca KeyPair) IssueClient(name string, groups []string, life time.Duration) (KeyPair, error) {
	if name == "" {
		return KeyPair{}, errors.New("a client certificate needs a name")
	}
	return ca.issueClient(realEnv(clock.RealClock{}), pkix.Name{CommonName: name, Organization: groups}, life)
}

func (ca KeyPair) issueClient(env env, subject pkix.Name, life time.Duration) (_ KeyPair, err error) {
	defer func() {
		if err != nil {
			err = fmt.Errorf("issuing a certificate for %q: %w", subject.CommonName, err)
		}
	}()
	key, err := env.generateKey()
	if err != nil {
		return KeyPair{}, err
	}
	out := KeyPair{Key: key}
	if out.KeyPEM, err = encodeKey(key); err != nil {
		return KeyPair{}, err
	}
	now := env.now()
	template := &x509.Certificate{
		Subject:               subject,
		NotBefore:             now.Add(-backdate),
		NotAfter:              now.Add(life),
		KeyUsage:              x509.KeyUsageDigitalSignature,
		ExtKeyUsage:           []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
		BasicConstraintsValid: true,
	}
	if ca.Certificate.NotAfter.Before(template.NotAfter) {
		template.NotAfter = ca.Certificate.NotAfter
	}
	if template.SerialNumber, err = SerialNumber(env.random); err != nil {
		return KeyPair{}, err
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
