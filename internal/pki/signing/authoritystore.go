// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signing

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
)

// StoredCA is the certificate chain and private key of a CA, as PEM.
type StoredCA struct{ Certificate, Key []byte }

// CAStore stores generated CAs where all replicas can read them.
type CAStore interface {
	// Load passes the named CA to the validate callback. If the CA does not exist, Load first calls the generate callback and
	// stores the result. Load never replaces an existing CA.
	Load(ctx context.Context, name string, generate func() (StoredCA, error), validate func(StoredCA) error) error
}

func loadStoredAuthority(ctx context.Context, name string, wanted certs.KeyType, o Options) (*authority, error) {
	var a *authority
	generate := func() (StoredCA, error) { return generateCA(name, wanted, o.Clock.Now()) }
	err := o.Store.Load(ctx, name, generate, func(stored StoredCA) (err error) {
		a, err = parseStoredCA(name, stored, wanted)
		return err
	})
	return a, err
}

func parseStoredCA(name string, stored StoredCA, wanted certs.KeyType) (*authority, error) {
	certificates, skipped, err := userfile.Certificates(stored.Certificate)
	if err != nil {
		return nil, fmt.Errorf("certificate: %w", err)
	}
	if len(skipped) > 0 {
		return nil, fmt.Errorf("certificate: %s", skipped[0])
	}
	private, err := servercerts.DecodeKey(stored.Key)
	if err != nil {
		return nil, fmt.Errorf("private key: %w", err)
	}
	chain, others, err := userfile.OrderChain(certificates, private)
	if err != nil {
		return nil, err
	}
	if found := certs.KeyTypeOf(private.Public()); found != wanted && mayBeGenerated(chain[0], private) {
		return nil, fmt.Errorf("the key is %s, but keyAlgorithm and keySize ask for %s", found, wanted)
	}
	return newAuthority(name, slices.Concat(chain, others), private)
}

// placeholderAuthority lets the signers of a suspended CA exist without its key. Nobody trusts it, and it is never stored.
func placeholderAuthority(name string, now time.Time) (*authority, error) {
	key, err := certs.GenerateKey()
	if err != nil {
		return nil, err
	}
	ca, err := certs.NewRoot(certs.DefaultRoot(name+"-placeholder", now, 1), key)
	if err != nil {
		return nil, err
	}
	return newAuthority(name, ca.Chain, key)
}

// generateCA returns a new root CA with the same certificate profile as the CAs that servercerts.EnsureAuthority generates.
func generateCA(name string, keyType certs.KeyType, now time.Time) (StoredCA, error) {
	key, err := keyType.Generate()
	if err != nil {
		return StoredCA{}, err
	}
	ca, err := certs.NewRoot(certs.DefaultRoot(name+"-ca", now, 1), key)
	if err != nil {
		return StoredCA{}, err
	}
	keyPEM, err := ca.PrivateKeyPEM()
	return StoredCA{Certificate: userfile.EncodeCertificates(ca.Chain...), Key: keyPEM}, err
}
