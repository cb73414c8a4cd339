// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package servercerts

import (
	"crypto/x509"
	"path/filepath"
	"slices"
	"time"

	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
)

// retirementMargin is how long before its retirement an old CA key stops signing the serving certificate. The margin must be
// longer than the interval between renewal checks, so that a check reissues the certificate with a newer key in time.
const retirementMargin = 24 * time.Hour

// withoutRotationRoots filters out the root certificates of the CA's inactive keys, which ca.crt contains during a rotation.
func (s *store) withoutRotationRoots(active *x509.Certificate, others []*x509.Certificate) ([]*x509.Certificate, error) {
	keys, err := keyring.Dir(s.dir).OtherKeys(active)
	return slices.DeleteFunc(others, func(other *x509.Certificate) bool {
		return slices.ContainsFunc(keys, func(key keyring.Key) bool { return key.Root().Equal(other) })
	}), err
}

// servingIssuer returns the CA key that signs the serving certificate: the oldest key that is not about to be retired.
// Kubeconfigs written before a rotation trust only the old key's root. Signing with the old key keeps them working until their
// client certificates are no longer accepted.
func (s *store) servingIssuer(ca pair) (pair, error) {
	keys, err := keyring.Dir(s.dir).OtherKeys(ca.Certificate)
	for _, key := range keys {
		if key.Phase == keyring.Retiring && key.RetireAt.Sub(s.env.now()) > retirementMargin {
			ca.KeyPair = KeyPair{Certificate: key.Certificate(), Key: key.Signer}
			break
		}
	}
	return ca, err
}

// loadLeaf is like store.load, but treats the certificate and key as missing if a different key of the same CA signed the
// certificate. The leaf then gets a new key too, because the CA may have been rotated in response to a leak of this directory.
// Only the certificate file is checked. That file is replaced after the key file, so if a crash happens between the two writes,
// the next run still finds the old certificate and replaces both files.
func (s *store) loadLeaf(name string, ca *x509.Certificate) (pair, error) {
	files := pair{certFile: filepath.Join(s.dir, name+".crt"), keyFile: filepath.Join(s.dir, name+".key")}
	content, _ := readFile(files.certFile) // errors are reported by s.load below
	certificates, err := decodeCertificates(content)
	if err == nil && len(certificates) == 1 && isOwnIssuer(certificates[0], ca) && certificates[0].CheckSignatureFrom(ca) != nil {
		return files, nil
	}
	return s.load(name)
}

// isOwnIssuer reports whether a certificate is safe to replace. That is the case if it was issued by the given CA, or by another
// key of the CA that Pinnace generated.
func isOwnIssuer(certificate, ca *x509.Certificate) bool {
	const authority = "pinnace"
	bothGenerated := keyring.IsGeneratedName(certificate.Issuer, authority) && keyring.IsGeneratedName(ca.Subject, authority)
	return certificate.Issuer.String() == ca.Subject.String() || bothGenerated
}
