// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certfiles

import (
	"context"
	"crypto"
	"crypto/x509"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"software.sslmate.com/src/go-pkcs12"

	"github.com/pinnace-io/pinnace/internal/pki/certgen"
	"github.com/pinnace-io/pinnace/internal/userfile"
)

// keystore is a file that holds both the private key and the certificate chain.
type keystore struct {
	path   string
	encode func(crypto.Signer, []*x509.Certificate) ([]byte, error)
	// decode returns nil for each part that it cannot read.
	decode func([]byte) (crypto.Signer, []*x509.Certificate)
}

// keystores returns the selected keystores. If the password cannot be read, it returns the others along with the error.
func (s Set) keystores(extras Extras) (stores []keystore, _ error) {
	if extras.PEM {
		stores = append(stores, pemKeystore(s.PEM()))
	}
	if extras.PasswordFile == "" {
		return stores, nil
	}
	password, err := readPassword(extras.PasswordFile)
	if err != nil {
		return stores, fmt.Errorf("cannot write %s: %w", s.PKCS12(), err)
	}
	return append(stores, pkcs12Keystore(s.PKCS12(), password)), nil
}

func pemKeystore(path string) keystore {
	return keystore{
		path: path,
		encode: func(key crypto.Signer, chain []*x509.Certificate) ([]byte, error) {
			content, err := certgen.EncodeKey(key, certgen.PKCS8)
			return append(userfile.EncodeCertificates(chain...), content...), err
		},
		decode: func(content []byte) (crypto.Signer, []*x509.Certificate) {
			key, _, _ := userfile.PrivateKey(content)
			chain, _, _ := userfile.Certificates(content)
			return key, chain
		},
	}
}

func pkcs12Keystore(path, password string) keystore {
	return keystore{
		path: path,
		encode: func(key crypto.Signer, chain []*x509.Certificate) ([]byte, error) {
			// Name the algorithms' year, so that a newer library does not write files that older programs cannot read.
			return pkcs12.Modern2023.Encode(key, chain[0], chain[1:], password)
		},
		decode: func(content []byte) (crypto.Signer, []*x509.Certificate) {
			key, leaf, intermediates, err := pkcs12.DecodeChain(content, password)
			if signer, ok := key.(crypto.Signer); ok && err == nil {
				return signer, append([]*x509.Certificate{leaf}, intermediates...)
			}
			return nil, nil
		},
	}
}

// readPassword returns the first line of a file, as OpenSSL and keytool do.
func readPassword(path string) (string, error) {
	if userfile.IsPipe(path) {
		return "", fmt.Errorf("the password file %s is a pipe, which a later renewal cannot read", path)
	}
	content, err := userfile.Read(path)
	if err != nil {
		return "", err
	}
	password, _, _ := strings.Cut(string(content), "\n")
	switch password = strings.TrimSuffix(password, "\r"); {
	case password == "":
		return "", fmt.Errorf("the first line of %s has no password", path)
	case strings.Trim(password, " ") != password:
		return "", fmt.Errorf("the password in %s starts or ends with a space, which some programs would drop: remove it", path)
	case strings.ContainsFunc(password, func(r rune) bool { return r < ' ' || r > '~' }):
		return "", fmt.Errorf("the password in %s must be printable ASCII without a byte order mark, because Java accepts no other", path)
	}
	return password, nil
}

// CheckKeystores fails if the selected keystores cannot be written, or if a newly selected one would overwrite anything but the
// private key in keyPath.
func (s Set) CheckKeystores(extras Extras, keyPath string) error {
	stores, err := s.keystores(extras)
	if err != nil {
		return err
	}
	saved := s.Extras()
	selected := map[string]bool{s.PEM(): saved.PEM, s.PKCS12(): saved.PasswordFile != ""}
	key, _ := ReadKey(keyPath)
	for _, store := range stores {
		content, err := readOptional(store.path)
		if err := errors.Join(err, canReplace(store.path)); err != nil {
			return err
		}
		inputs := []string{resolve(keyPath), resolve(s.Certificate()), resolve(s.Roots())}
		if slices.Contains(inputs, resolve(store.path)) {
			return fmt.Errorf("%s would be overwritten, but is also the file of the key, the certificate or the roots", store.path)
		}
		if len(content) == 0 || selected[store.path] {
			continue
		}
		if stored, _ := store.decode(content); stored == nil || key == nil || !SameKey(key.Public(), stored.Public()) {
			return fmt.Errorf("%s would be overwritten, but is not a copy of the key %s and its certificate: remove it or choose another name", store.path, keyPath)
		}
	}
	return nil
}

// UpdateKeystores writes each saved keystore that lacks the installed certificate or the key in keyPath, and returns their paths. It
// calls beforeChange before it modifies a file.
func (s Set) UpdateKeystores(ctx context.Context, keyPath string, beforeChange func() error) (updated []string, _ error) {
	stores, passwordErr := s.keystores(s.Extras())
	if len(stores) == 0 {
		return nil, passwordErr
	}
	err := s.withLock(ctx, func() error {
		key, keyErr := ReadKey(keyPath)
		chain, chainErr := ReadCertificates(s.Certificate())
		if err := errors.Join(keyErr, chainErr); err != nil {
			return fmt.Errorf("cannot write %s: %w", stores[0].path, err)
		}
		if !SameKey(key.Public(), chain[0].PublicKey) {
			return fmt.Errorf("cannot write %s, because %s is not for the key in %s", stores[0].path, s.Certificate(), keyPath)
		}
		for _, store := range stores {
			old, _ := os.ReadFile(store.path)
			// The keystore may have more certificates, because a DER certificate file has no place for intermediate CAs.
			if storedKey, stored := store.decode(old); storedKey != nil && SameKey(key.Public(), storedKey.Public()) && !hasNew(chain, stored) {
				continue
			}
			content, err := store.encode(key, chain)
			if err == nil {
				err = beforeChange()
			}
			if err == nil {
				err = replaceLike(store.path, content, s.keystoreModel(store.path), keyMode)
			}
			if err != nil {
				return fmt.Errorf("cannot write %s: %w", store.path, err)
			}
			updated = append(updated, store.path)
		}
		return nil
	})
	return updated, errors.Join(passwordErr, err)
}

// keystoreModel returns the file whose permissions a keystore gets. A missing or empty keystore gets those of NAME.key, so that it
// discloses the key to nobody else.
func (s Set) keystoreModel(path string) string {
	if info, err := os.Stat(path); err == nil && info.Size() > 0 {
		return path
	}
	return s.Key()
}

// keystoreFiles returns the new content of the keystores that can be swapped together with the certificate. It omits the others, so
// that they cannot stop a renewal. UpdateKeystores writes them, or reports why it cannot.
func (s Set) keystoreFiles(key crypto.Signer, chain []*x509.Certificate) (files []swapFile) {
	stores, _ := s.keystores(s.Extras())
	for _, store := range stores {
		if content, err := store.encode(key, chain); err == nil && canSwapFile(store.path) == nil && canReplace(store.path) == nil {
			files = append(files, swapFile{path: store.path, content: content, model: s.keystoreModel(store.path), mode: keyMode})
		}
	}
	return files
}
