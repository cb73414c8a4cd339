// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package enrollment

import (
	"cmp"
	"context"
	"crypto"
	"crypto/x509"
	"errors"
	"fmt"
	"io/fs"

	"github.com/pinnace-io/pinnace/internal/cli/certfiles"
	"github.com/pinnace-io/pinnace/internal/files/datadir"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
)

// KeySource selects the key for which a certificate is requested. The default is NAME.key, which is generated if it is missing.
type KeySource struct {
	// RequestFile is the path of a PKCS #10 request to submit as is. KeyFile is the path of a private key. At most one is set.
	RequestFile, KeyFile string
	// Type is the type of a generated key.
	Type KeyType
	// If New is true, a new key is generated. It replaces NAME.key once its certificate is issued.
	New bool
}

type loadedKey struct {
	path    string
	private crypto.Signer
	request *x509.CertificateRequest
}

func (k *loadedKey) public() crypto.PublicKey {
	if k.request != nil {
		return k.request.PublicKey
	}
	return k.private.Public()
}

func (k *loadedKey) sign(template *x509.CertificateRequest) (*x509.CertificateRequest, error) {
	if k.request != nil {
		return k.request, nil
	}
	return signRequest(template, k.private)
}

// load returns the key for which the certificate is requested, or nil if the key must be generated.
func (s KeySource) load(files certfiles.Set) (*loadedKey, error) {
	key := &loadedKey{path: s.path(files)}
	var err error
	if s.RequestFile != "" {
		key.request, err = readRequest(key.path)
	} else {
		key.private, err = certfiles.ReadKey(key.path)
	}
	switch external := s.RequestFile+s.KeyFile != ""; {
	case errors.Is(err, fs.ErrNotExist) && !external:
		return nil, nil
	case err != nil:
		return nil, err
	case s.Type != "" && s.Type != keyTypeOf(key.public()):
		advice := "add --new-key to replace it"
		if s.New {
			advice = "remove it to abandon its request"
		}
		return nil, fmt.Errorf("%s is of type %s, not %s: %s", key.path, keyTypeOf(key.public()), s.Type, advice)
	case external && datadir.Exists(files.Key()):
		if own, err := certfiles.ReadKey(files.Key()); err == nil && !certfiles.SameKey(own.Public(), key.public()) {
			return nil, fmt.Errorf("%s is not the key of %s, and would not match the certificate: choose another name", files.Key(), key.path)
		}
	}
	return key, nil
}

func (s KeySource) path(files certfiles.Set) string {
	switch {
	case s.RequestFile != "":
		return s.RequestFile
	case s.KeyFile != "":
		return s.KeyFile
	case s.New:
		return files.NextKey()
	}
	return files.Key()
}

// generate creates a key and writes it to disk before the CSR is submitted, so that an interrupted run can resume.
func (s KeySource) generate(ctx context.Context, files certfiles.Set, keyType KeyType) (*loadedKey, error) {
	private, err := generateKey(keyType)
	if err != nil {
		return nil, err
	}
	key := &loadedKey{path: s.path(files), private: private}
	return key, files.CreateKey(ctx, key.path, private)
}

func (s KeySource) prepare(ctx context.Context, files certfiles.Set) error {
	if err := files.Prepare(ctx); err != nil || !s.New {
		return err
	}
	return files.CanSwap()
}

// installedKeyPath returns the final path of the private key, or "" if the user provided only a request file.
func (s KeySource) installedKeyPath(files certfiles.Set) string {
	if s.RequestFile+s.KeyFile != "" {
		return s.KeyFile
	}
	return files.Key()
}

func readRequest(path string) (*x509.CertificateRequest, error) {
	content, err := userfile.ReadCredential(path)
	if err != nil {
		return nil, err
	}
	request, err := userfile.CertificateRequest(content)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return request, nil
}

// abandonIfRevoked removes NAME.key.new if err says that the key is compromised or its certificate is revoked.
func (s KeySource) abandonIfRevoked(ctx context.Context, err error, files certfiles.Set) error {
	if s.New && needsNewKey(err) {
		return cmp.Or(files.RemoveNextKey(ctx), err)
	}
	return err
}

// advise appends advice on what to do next to the error of a failed or interrupted request.
func (s KeySource) advise(ctx context.Context, err error, files certfiles.Set) error {
	switch revoked := needsNewKey(err); {
	case revoked && s.New:
		return fmt.Errorf("%w\nits key %s is removed: run the command again to request a certificate for another key", err, files.NextKey())
	case revoked && s.RequestFile+s.KeyFile != "" && !datadir.Exists(files.Certificate()):
		return fmt.Errorf("%w\nits key may be compromised: replace %s with one for a new key", err, s.path(files))
	case revoked && s.RequestFile+s.KeyFile != "":
		return fmt.Errorf("%w\nits key may be compromised: remove %s and request a certificate for a new key", err, files.Certificate())
	case revoked:
		return fmt.Errorf("%w\nits key may be compromised: to get a certificate for a new key, run the command once with --new-key", err)
	case err != nil && ctx.Err() != nil, errors.Is(err, errNoResponse):
		return fmt.Errorf("%w\n%s is kept; run the same command again to resume", err, s.path(files))
	}
	return err
}
