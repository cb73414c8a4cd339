// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signing

import (
	"context"
	"crypto"
	"crypto/x509"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
	"github.com/pinnace-io/pinnace/internal/pki/signers"
)

func readAuthority(ctx context.Context, config signers.Authority, path *field.Path) (*authority, field.ErrorList) {
	certificates, certificateErrs := readPEM(ctx, config.CertificateFile, userfile.Certificates, path.Child("certificateFile"))
	var key crypto.Signer
	var keyErrs field.ErrorList
	if external := config.ExternalKey; external == nil {
		key, keyErrs = readPEM(ctx, config.KeyFile, userfile.PrivateKey, path.Child("keyFile"))
	} else if len(certificateErrs) == 0 {
		key = certs.NewExternalKey(external.Program, external.Name, userfile.Lowest(certificates).PublicKey)
	}
	if errs := slices.Concat(certificateErrs, keyErrs); len(errs) > 0 {
		return nil, errs
	}
	var a *authority
	chain, others, err := userfile.OrderChain(certificates, key)
	if err == nil {
		// Append the certificates that OrderChain left out, such as a cross-signed root, so that newAuthority rejects them unless
		// they continue the chain. Ignoring them would hide a missing intermediate CA.
		a, err = newAuthority(config.Name, slices.Concat(chain, others), key)
	}
	if err != nil {
		return nil, field.ErrorList{field.Invalid(path.Child("certificateFile"), config.CertificateFile, err.Error())}
	}
	return a, nil
}

func readPEM[T any](ctx context.Context, file string, parse func([]byte) (T, userfile.Warnings, error), path *field.Path) (T, field.ErrorList) {
	var parsed T
	var warnings userfile.Warnings
	content, err := userfile.Read(file)
	if pathErr, ok := errors.AsType[*fs.PathError](err); ok {
		err = fmt.Errorf("cannot read file: %w", pathErr.Err) // strip the path, which the field error already includes
	}
	if err == nil {
		parsed, warnings, err = parse(content)
	}
	if err != nil {
		return parsed, field.ErrorList{field.Invalid(path, file, err.Error())}
	}
	warnings.Log(ctx, file)
	return parsed, nil
}

// ensureAuthority loads a CA from the store or the data directory, and generates it on first use.
func ensureAuthority(ctx context.Context, config signers.Authority, o Options, path *field.Path) (*authority, field.ErrorList) {
	if o.Suspended[config.Name] != nil {
		a, err := placeholderAuthority(config.Name, o.Clock.Now())
		if err != nil {
			return nil, field.ErrorList{field.InternalError(path, err)}
		}
		return a, nil
	}
	wanted := configuredKeyType(config)
	if o.Store != nil {
		a, err := loadStoredAuthority(ctx, config.Name, wanted, o)
		if err != nil {
			return nil, field.ErrorList{field.Invalid(path.Child("name"), config.Name, err.Error())}
		}
		return a, nil
	}
	if o.Dir == "" {
		return nil, field.ErrorList{field.Required(path.Child("certificateFile"), "this server has no data directory for a generated CA")}
	}
	pair, err := servercerts.EnsureAuthority(ctx, servercerts.AuthorityConfig{
		Dir: filepath.Join(o.Dir, config.Name), Name: config.Name + "-ca", GenerateKey: wanted.Generate, Clock: o.Clock,
	})
	if err != nil {
		return nil, field.ErrorList{field.Invalid(path.Child("name"), config.Name, err.Error())}
	}
	if found := certs.KeyTypeOf(pair.Certificate.PublicKey); found != wanted && mayBeGenerated(pair.Certificate, pair.Key) {
		return nil, field.ErrorList{field.Invalid(path.Child("keyAlgorithm"), config.KeyAlgorithm, fmt.Sprintf(
			"the key in %s is %s, not %s: set keyAlgorithm and keySize to match, or remove ca.crt and ca.key to generate a new CA, which clients must then trust",
			filepath.Join(o.Dir, config.Name), found, wanted))}
	}
	a, err := newAuthority(config.Name, append([]*x509.Certificate{pair.Certificate}, pair.Issuers...), pair.Key)
	if err != nil {
		return nil, field.ErrorList{field.Invalid(path.Child("name"), config.Name, err.Error())}
	}
	return a, nil
}

// mayBeGenerated reports whether keyAlgorithm and keySize apply to a stored CA.
func mayBeGenerated(certificate *x509.Certificate, key crypto.Signer) bool {
	return isRoot(certificate) && certs.CA{Signer: key}.External() == nil
}
