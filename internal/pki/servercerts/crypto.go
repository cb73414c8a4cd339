// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package servercerts

import (
	"crypto"
	"crypto/rand"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/files/atomicfile"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
)

// keyFormat is the encoding of the keys that this package writes.
const keyFormat = certs.SEC1

// env holds the dependencies that tests replace.
type env struct {
	now      func() time.Time
	hostname func() (string, error)
	// random is the source of serial numbers. Keys and signatures always use crypto/rand.
	random      io.Reader
	generateKey func() (crypto.Signer, error)
	writeFile   func(path string, content []byte, mode os.FileMode) error
	lockTimeout time.Duration
}

func realEnv(clock clock.PassiveClock) env {
	return env{
		now: clock.Now, hostname: os.Hostname, random: rand.Reader, generateKey: certs.GenerateKey, writeFile: atomicfile.Write, lockTimeout: lockTimeout,
	}
}

func (e env) write(path string, content []byte, mode os.FileMode) error {
	if err := e.writeFile(path, content, mode); err != nil {
		return fmt.Errorf("%s cannot be written: %w", path, cause(err))
	}
	return nil
}

// decodeCertificates returns the certificates in a PEM file. It returns an error if any block in the file cannot be used.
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
