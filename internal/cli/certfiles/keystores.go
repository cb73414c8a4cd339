// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certfiles

import (
	"cmp"
	"context"
	"crypto"
	"crypto/x509"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"software.sslmate.com/src/go-pkcs12"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
)

// keystore is a file that holds both the private key and the certificate chain.
type keystore struct {
	path string
	// alias is the alias that the key must have, if any. warning is about the keystore's settings.
	alias, warning string
	// encode returns the new content, which keeps what it can of the old.
	encode func(old []byte, key crypto.Signer, chain []*x509.Certificate) ([]byte, error)
	// decode returns nil for each part that it cannot read.
	decode func([]byte) (crypto.Signer, []*x509.Certificate)
}

// replacement returns the keystore's next content, and warns about what it loses.
func (k keystore) replacement(key crypto.Signer, chain []*x509.Certificate, warn Warn) ([]byte, error) {
	old, err := optional(userfile.ReadCredential(k.path))
	if err != nil {
		return nil, err
	}
	if countKeys(old) > 1 {
		return nil, errors.New("it holds several keys, and only one would be kept: move the others to another file")
	}
	storedKey, stored := k.decode(old)
	if len(old) > 0 && storedKey == nil {
		warn("replacing all of %s, because it is damaged, has another password, or holds no key", k.path)
	}
	if alias := aliasOf(old); alias != "" && !k.hasAlias(old) {
		warn("changing the alias in %s from %q to %q (--pkcs12-alias)", k.path, alias, k.alias)
	}
	warnAboutAdded(k.path, stored, chain, warn)
	return k.encode(old, key, chain)
}

// countKeys counts the keys in a PEM or PKCS #12 file. It needs no password.
func countKeys(content []byte) int {
	if k := findKeyBag(content); k != nil {
		return len(slices.DeleteFunc(k.bags, func(bag safeBag) bool { return bag.Type.String() == oidCertificateBag }))
	}
	return countKeyBoundaries(content) / 2
}

// countKeyBoundaries counts the BEGIN and END lines of private keys. Without its NULs, UTF-16 matches too, also in a file that
// userfile.Text rejects.
func countKeyBoundaries(content []byte) int {
	return strings.Count(strings.ReplaceAll(string(content), "\x00", ""), "PRIVATE KEY-----")
}

// hasAlias ignores case, as Java does.
func (k keystore) hasAlias(content []byte) bool {
	return k.alias == "" || strings.EqualFold(aliasOf(content), k.alias)
}

// keystores returns the selected keystores. If the password cannot be read, it returns the others along with the error.
func (s Set) keystores(extras Extras) (stores []keystore, _ error) {
	if extras.PEM {
		stores = append(stores, pemKeystore(s.PEM()))
	}
	if extras.PasswordFile == "" {
		return stores, nil
	}
	password, hasCR, err := readPassword(extras.PasswordFile)
	if err != nil {
		return stores, fmt.Errorf("cannot write %s: %w", s.PKCS12(), err)
	}
	store := pkcs12Keystore(s.PKCS12(), password, extras.Alias)
	if hasCR {
		store.warning = fmt.Sprintf("OpenSSL cannot open %s with %s, because it takes the carriage return after the "+
			"password for a part of it: change the line ending from CRLF to LF", s.PKCS12(), extras.PasswordFile)
	}
	return append(stores, store), nil
}

func pemKeystore(path string) keystore {
	return keystore{
		path: path,
		encode: func(old []byte, key crypto.Signer, chain []*x509.Certificate) ([]byte, error) {
			content, err := certs.EncodeKey(key, certs.PKCS8)
			return slices.Concat(userfile.EncodeCertificates(chain...), content, otherBlocks(old)), err
		},
		decode: func(content []byte) (crypto.Signer, []*x509.Certificate) {
			key, _, _ := userfile.PrivateKey(content)
			chain, _, _ := userfile.Certificates(content)
			return key, chain
		},
	}
}

func pkcs12Keystore(path, password, alias string) keystore {
	return keystore{
		path: path, alias: alias,
		encode: func(old []byte, key crypto.Signer, chain []*x509.Certificate) ([]byte, error) {
			// Name the algorithms' year, so that a newer library does not write files that older programs cannot read.
			content, err := pkcs12.Modern2023.Encode(key, chain[0], chain[1:], password)
			if alias := cmp.Or(alias, aliasOf(old)); alias != "" && err == nil {
				return withAlias(content, alias, password)
			}
			return content, err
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

// readPassword returns the first line of a file, as keytool does, and whether that ends in a carriage return.
func readPassword(path string) (password string, hasCR bool, _ error) {
	if userfile.IsPipe(path) {
		return "", false, fmt.Errorf("the password file %s is a pipe, which a later renewal cannot read", path)
	}
	content, err := userfile.ReadCredential(path)
	if err != nil {
		return "", false, err
	}
	password, _, _ = strings.Cut(string(content), "\n")
	password, hasCR = strings.CutSuffix(password, "\r")
	switch {
	case password == "":
		return "", false, fmt.Errorf("the first line of %s has no password", path)
	case strings.Trim(password, " ") != password:
		return "", false, fmt.Errorf(
			"the password in %s starts or ends with a space, which some programs would drop: remove it", path)
	case strings.ContainsFunc(password, func(r rune) bool { return r < ' ' || r > '~' }):
		return "", false, fmt.Errorf(
			"the password in %s must be printable ASCII without a byte order mark, because Java accepts no other", path)
	}
	return password, hasCR, nil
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
		content, err := optional(userfile.ReadCredential(store.path))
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

// UpdateKeystores writes each saved keystore that lacks the installed certificate or the key in keyPath, and returns
// their paths.
func (s Set) UpdateKeystores(ctx context.Context, keyPath string, warn Warn) (updated []string, _ error) {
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
			if store.warning != "" {
				warn("%s", store.warning)
			}
			old, _ := userfile.ReadCredential(store.path)
			// The keystore may have more certificates, because a DER certificate file has no place for intermediate CAs.
			storedKey, stored := store.decode(old)
			if storedKey != nil && SameKey(key.Public(), storedKey.Public()) && !hasNew(chain, stored) && store.hasAlias(old) {
				continue
			}
			content, err := store.replacement(key, chain, warn)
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
func (s Set) keystoreFiles(key crypto.Signer, chain []*x509.Certificate, warn Warn) (files []swapFile) {
	stores, _ := s.keystores(s.Extras())
	for _, store := range stores {
		if canSwapFile(store.path) != nil || canReplace(store.path) != nil {
			continue
		}
		if content, err := store.replacement(key, chain, warn); err == nil {
			files = append(files, swapFile{path: store.path, content: content, model: s.keystoreModel(store.path), mode: keyMode})
		}
	}
	return files
}
