// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package certfiles reads and replaces the files NAME.key, NAME.crt and NAME-ca.crt, and the keystores and CRLs next to them. Even
// if the process is killed, each file is complete and the key matches the certificate. Files keep their permissions, encoding, links
// and bind mounts.
package certfiles

import (
	"context"
	"crypto"
	"crypto/x509"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/files/atomicfile"
	"github.com/pinnace-io/pinnace/internal/files/datadir"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
)

const (
	keyMode         = 0o600
	certificateMode = 0o644
	lockTimeout     = 30 * time.Second
)

// Warn reports a warning to the user.
type Warn func(format string, args ...any)

// Set is the common path prefix of the files, such as /etc/tls/web.
type Set string

// Key is the path of the private key.
func (s Set) Key() string { return string(s) + ".key" }

// NextKey is the path of a new private key. That file replaces NAME.key once a certificate has been issued for it.
func (s Set) NextKey() string { return string(s) + ".key.new" }

// Certificate is the path of the certificate and its intermediate CAs.
func (s Set) Certificate() string { return string(s) + ".crt" }

// Roots is the path of the signer's roots.
func (s Set) Roots() string { return string(s) + "-ca.crt" }

func (s Set) hidden(ending string) string {
	return filepath.Join(filepath.Dir(string(s)), "."+filepath.Base(string(s))+ending)
}

// Prepare finishes any interrupted file replacement. It fails if the files cannot be written, or if writing would destroy data.
func (s Set) Prepare(ctx context.Context) error {
	dir := filepath.Dir(string(s))
	const writable = 2 // W_OK
	if err := syscall.Access(dir, writable); err != nil {
		return fmt.Errorf("cannot write to directory %s: %w", dir, err)
	}
	if other := (s + "-ca").Key(); datadir.Exists(other) {
		return fmt.Errorf("%s would be overwritten, but belongs to the key %s: choose another name", s.Roots(), other)
	}
	for _, path := range []string{s.Certificate(), s.Roots()} {
		content, err := userfile.ReadCredential(path)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		if countKeyBoundaries(content) > 0 {
			return fmt.Errorf("%s would be overwritten, but holds a private key: move the key to its own file", path)
		}
	}
	return s.withLock(ctx, s.finishSwap)
}

// withLock calls the given function while holding an exclusive lock on the directory. The directory itself is locked, so no lock
// file is needed.
func (s Set) withLock(ctx context.Context, change func() error) error {
	dir, err := os.Open(filepath.Dir(string(s)))
	if err != nil {
		return err
	}
	defer dir.Close()
	// Ignore all errors except ErrLocked, because directories on NFS cannot be locked.
	if err := datadir.Flock(ctx, dir, lockTimeout, nil); errors.Is(err, datadir.ErrLocked) {
		return fmt.Errorf("directory %s is %w", dir.Name(), err)
	}
	return change()
}

// CanWrite checks that the certificate file is writable, as well as the roots file and the key file if they will change. Call it
// before submitting a CSR.
func (s Set) CanWrite(roots []*x509.Certificate, newKey bool) error {
	errs := []error{canReplace(s.Certificate())}
	if newKey {
		errs = append(errs, canReplace(s.Key()))
	}
	if stored, _ := ReadCertificates(s.Roots()); hasNew(roots, stored) {
		errs = append(errs, canReplace(s.Roots()), s.checkRootsFit(len(roots)))
	}
	return errors.Join(errs...)
}

func hasNew(roots, stored []*x509.Certificate) bool {
	return slices.ContainsFunc(roots, func(root *x509.Certificate) bool { return !slices.ContainsFunc(stored, root.Equal) })
}

// ReadKey reads a private key in PEM or DER form.
func ReadKey(path string) (crypto.Signer, error) {
	content, err := userfile.ReadCredential(path)
	if err != nil {
		return nil, err
	}
	if key := parseDERKey(content); key != nil {
		return key, nil
	}
	key, _, err := userfile.PrivateKey(content)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return key, nil
}

// ReadCertificates reads a PEM or DER file.
func ReadCertificates(path string) ([]*x509.Certificate, error) {
	content, err := userfile.ReadCredential(path)
	if err != nil {
		return nil, err
	}
	certificates, _, err := userfile.CertificatesOrDER(content)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return certificates, nil
}

// SameKey reports whether two public keys are equal.
func SameKey(a, b crypto.PublicKey) bool {
	key, ok := a.(interface{ Equal(crypto.PublicKey) bool })
	return ok && key.Equal(b)
}

// CreateKey writes a private key to path, which must be s.Key() or s.NextKey(). It never overwrites a file.
func (s Set) CreateKey(ctx context.Context, path string, key crypto.Signer) error {
	content, err := certs.EncodeKey(key, certs.PKCS8)
	if err != nil {
		return err
	}
	return s.withLock(ctx, func() error {
		if datadir.Exists(resolve(path)) {
			return fmt.Errorf("%s already exists", path)
		}
		return atomicfile.Write(resolve(path), content, keyMode)
	})
}

// WriteRoots writes the root certificates and reports whether they changed.
func (s Set) WriteRoots(roots []*x509.Certificate) (bool, error) {
	// Ignore the order of the roots. Otherwise two renewal processes that share this file would keep rewriting it in different
	// orders, and each rewrite would trigger a reload command.
	stored, _ := ReadCertificates(s.Roots())
	if len(roots) == len(stored) && !hasNew(roots, stored) {
		return false, nil
	}
	if err := s.checkRootsFit(len(roots)); err != nil {
		return false, err
	}
	err := replace(s.Roots(), encodeLike(s.Roots(), roots))
	return err == nil, err
}

// RemoveNextKey deletes NextKey if it exists.
func (s Set) RemoveNextKey(ctx context.Context) error {
	return s.withLock(ctx, func() error { return os.RemoveAll(s.NextKey()) })
}

// WriteCertificate replaces the certificate file and the saved keystores in one atomic step. If the certificate was issued for
// NAME.key.new, that key replaces NAME.key in the same step. Call UpdateKeystores afterwards, for those that could not take part.
func (s Set) WriteCertificate(ctx context.Context, chain []*x509.Certificate, warn Warn) error {
	stored, _ := ReadCertificates(s.Certificate())
	warnAboutAdded(s.Certificate(), stored, chain, warn)
	certificate := s.certificateFile(encodeLike(s.Certificate(), chain))
	return s.withLock(ctx, func() error {
		if err := s.finishSwap(); err != nil {
			return err
		}
		if next, err := ReadKey(s.NextKey()); err == nil && SameKey(next.Public(), chain[0].PublicKey) {
			key, err := s.keyFile(next)
			if err := errors.Join(err, s.CanSwap()); err != nil {
				return err
			}
			return s.swap(append(s.keystoreFiles(next, chain, warn), key, certificate))
		}
		if key, err := ReadKey(s.Key()); err == nil {
			if !SameKey(key.Public(), chain[0].PublicKey) {
				return fmt.Errorf("%s has changed, and does not match the issued certificate", s.Key())
			}
			// With the same key, each file is usable on its own. They can therefore be replaced one by one where a swap fails, such
			// as on a file system without links.
			if stores := s.keystoreFiles(key, chain, warn); len(stores) > 0 {
				if err := s.swap(append(stores, certificate)); err == nil {
					return nil
				}
			}
		}
		return replace(s.Certificate(), certificate.content)
	})
}
