// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package servercerts

import (
	"context"
	"crypto"
	"errors"

	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/internal/certs"
)

// AuthorityConfig configures EnsureAuthority.
type AuthorityConfig struct {
	// Dir holds ca.crt and ca.key, and must not be used for anything else. It is created with, or restricted to, mode
	// 0700. Required.
	Dir string
	// Name is the common name of a newly generated CA. Required.
	Name string
	// GenerateKey generates the key of a new CA. The default is ECDSA P-256.
	GenerateKey func() (crypto.Signer, error)
	// Clock defaults to the real clock.
	Clock clock.PassiveClock
}

// EnsureAuthority loads the CA in a directory, or generates one that is valid for 10 years. It follows the rules in the package
// comment, but differs from Ensure in two ways: the CA allows one level of intermediate CAs, and the caller must check whether
// the CA has expired. If only ca.key exists, a new certificate is issued for it, which renews the CA without changing its key.
func EnsureAuthority(ctx context.Context, config AuthorityConfig) (_ KeyPair, err error) {
	if config.Dir == "" || config.Name == "" {
		return KeyPair{}, errors.New("a CA needs a directory and a name")
	}
	if config.Clock == nil {
		config.Clock = clock.RealClock{}
	}
	env := realEnv(config.Clock)
	if config.GenerateKey != nil {
		env.generateKey = config.GenerateKey
	}
	store, err := openStore(ctx, config.Dir, env)
	if err != nil {
		return KeyPair{}, err
	}
	defer func() { err = errors.Join(err, store.close()) }()
	found, err := store.loadAuthority()
	if err != nil {
		return KeyPair{}, err
	}
	store.logExposedKeys(ctx)
	if found.Certificate != nil {
		return found.KeyPair, nil
	}
	root := certs.DefaultRoot(config.Name, env.now(), 1)
	created, err := store.issue(found, selfSigner(root))
	return created.KeyPair, err
}
