// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certfiles

import (
	"context"
	"errors"
	"io/fs"
)

// Extras selects the files that are kept current in addition to the key, the certificate and the roots.
type Extras struct {
	// PEM selects NAME.pem.
	PEM bool `json:"pem,omitempty"`
	// PasswordFile selects NAME.p12. It is the absolute path of the file with the password.
	PasswordFile string `json:"pkcs12PasswordFile,omitempty"`
	// Alias is the alias of the key in NAME.p12. If it is empty, the file keeps the alias that it has.
	Alias string `json:"pkcs12Alias,omitempty"`
	// TrustStore selects NAME-ca.p12 and, with PeerSigners, NAME-peers.p12. It needs PasswordFile.
	TrustStore bool `json:"trustStore,omitempty"`
	// CRL selects NAME-ca.crl.
	CRL bool `json:"crl,omitempty"`
	// PeerSigners select NAME-peers.crt and NAME-peers.crl.
	PeerSigners []string `json:"peerSigners,omitempty"`
}

// PEM is the path of the certificate, its intermediate CAs and the private key in one PEM file.
func (s Set) PEM() string { return string(s) + ".pem" }

// PKCS12 is the path of the certificate, its intermediate CAs and the private key in PKCS #12 form.
func (s Set) PKCS12() string { return string(s) + ".p12" }

// CRL is the path of the CRLs of the signer's CA.
func (s Set) CRL() string { return string(s) + "-ca.crl" }

// PeerRoots is the path of the roots of the signers that issue the peers' certificates.
func (s Set) PeerRoots() string { return string(s) + "-peers.crt" }

// PeerCRL is the path of the CRLs for PeerRoots.
func (s Set) PeerCRL() string { return string(s) + "-peers.crl" }

// ExtraFile is a file that Extras can select.
type ExtraFile struct {
	Kind, Path string
	// Off is the flag that selects the file, with the value that deselects it.
	Off      string
	Selected bool
	holdsKey bool
}

// ExtraFiles lists all extra files, whether or not they are selected or exist.
func (s Set) ExtraFiles(extras Extras) []ExtraFile {
	return []ExtraFile{
		{"PEM", s.PEM(), "pem=false", extras.PEM, true},
		{"PKCS #12", s.PKCS12(), "pkcs12-password-file=", extras.PasswordFile != "", true},
		{"CRL", s.CRL(), "crl=false", extras.CRL, false},
		{"peer CA", s.PeerRoots(), "peer-signer=", len(extras.PeerSigners) > 0, false},
		{"peer CRL", s.PeerCRL(), "peer-signer=", len(extras.PeerSigners) > 0, false},
		{"trust store", trustStoreOf(s.Roots()), "truststore=false", extras.TrustStore, false},
		{"peer trust", trustStoreOf(s.PeerRoots()), "truststore=false", extras.TrustStore && len(extras.PeerSigners) > 0, false},
	}
}

// Extras returns the selection that was last saved. It applies to every certificate of the set.
func (s Set) Extras() Extras {
	file, _ := s.readState()
	return file.Extras
}

// UpdateExtras calls the given function to modify the saved selection.
func (s Set) UpdateExtras(ctx context.Context, change func(*Extras)) error {
	return s.updateState(ctx, func(file *stateFile) { change(&file.Extras) })
}

// optional returns the result of reading a file, but no error if that is missing.
func optional(content []byte, err error) ([]byte, error) {
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return content, err
}
