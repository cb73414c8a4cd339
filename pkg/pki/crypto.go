// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"math/big"
	"os"
	"time"

	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/internal/userfile"
)

// env is the outside world, which tests replace.
type env struct {
	now      func() time.Time
	hostname func() (string, error)
	// random is for serial numbers alone: since Go 1.26 key generation and signatures use no source but the system's.
	random            io.Reader
	generateKey       func() (crypto.Signer, error)
	createCertificate func(template, parent *x509.Certificate, public crypto.PublicKey, signer crypto.Signer) ([]byte, error)
	// createTemp makes a file that only its owner can read, as os.CreateTemp does.
	createTemp func(dir, pattern string) (tempFile, error)
	rename     func(from, to string) error
	syncDir    func(dir string) error
	// lockTimeout is how long another process is waited for.
	lockTimeout time.Duration
}

// tempFile is what is needed of an *os.File.
type tempFile interface {
	io.WriteCloser
	Name() string
	Chmod(os.FileMode) error
	Sync() error
}

func realEnv(clock clock.PassiveClock) env {
	return env{
		now:         clock.Now,
		hostname:    os.Hostname,
		random:      rand.Reader,
		generateKey: func() (crypto.Signer, error) { return ecdsa.GenerateKey(elliptic.P256(), rand.Reader) },
		createCertificate: func(template, parent *x509.Certificate, public crypto.PublicKey, signer crypto.Signer) ([]byte, error) {
			return x509.CreateCertificate(rand.Reader, template, parent, public, signer)
		},
		createTemp: func(dir, pattern string) (tempFile, error) { return os.CreateTemp(dir, pattern) },
		rename:     os.Rename,
		syncDir:    syncDir,

		lockTimeout: lockTimeout,
	}
}

// SerialNumber returns a random number of 128 bits that is not zero (RFC 5280, 4.1.2.2 allows 160 bits).
func SerialNumber(random io.Reader) (*big.Int, error) {
	limit := new(big.Int).Lsh(big.NewInt(1), 128)
	n, err := rand.Int(random, limit.Sub(limit, big.NewInt(1)))
	if err != nil {
		return nil, fmt.Errorf("serial number: %w", err)
	}
	return n.Add(n, big.NewInt(1)), nil
}

const (
	certType  = "CERTIFICATE"
	ecKeyType = "EC PRIVATE KEY"
	pkcs8Type = "PRIVATE KEY"
)

func encodeCertificate(der []byte) []byte {
	return pem.EncodeToMemory(&pem.Block{Type: certType, Bytes: der})
}

// encodeKey writes an ECDSA key in SEC 1 form, others in PKCS #8 form.
func encodeKey(key crypto.Signer) ([]byte, error) {
	if key, ok := key.(*ecdsa.PrivateKey); ok {
		der, err := x509.MarshalECPrivateKey(key)
		if err != nil {
			return nil, err
		}
		return pem.EncodeToMemory(&pem.Block{Type: ecKeyType, Bytes: der}), nil
	}
	der, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return nil, err
	}
	return pem.EncodeToMemory(&pem.Block{Type: pkcs8Type, Bytes: der}), nil
}

// decodeCertificates returns the certificates of a PEM file. A block that would go unused is an error.
func decodeCertificates(content []byte) ([]*x509.Certificate, error) {
	certificates, unused, err := userfile.Certificates(content)
	if len(unused) > 0 {
		return nil, errors.New(unused[0])
	}
	return certificates, err
}

// DecodeKey returns the private key of a PEM file, in PKCS #8, PKCS #1 or SEC 1 form. The file may also hold EC parameters
// and certificates; any other block, including a second key, is an error.
func DecodeKey(content []byte) (crypto.Signer, error) {
	key, unused, err := userfile.PrivateKey(content)
	if len(unused) > 0 {
		return nil, errors.New(unused[0])
	}
	return key, err
}
