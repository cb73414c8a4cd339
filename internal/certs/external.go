// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certs

import (
	"crypto"
	"crypto/rand"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
)

// ExternalKeyLabel is the label of the PEM block that is stored in place of an ExternalKey's private key.
const ExternalKeyLabel = "EXTERNAL PRIVATE KEY"

// ErrKeyUnavailable means that an ExternalKey cannot sign now. The same request may succeed later.
var ErrKeyUnavailable = errors.New("the external key is unavailable")

// Device signs with a private key that never enters this process.
type Device interface {
	Sign(digest []byte, hash crypto.Hash) ([]byte, error)
	// Err returns why the device cannot sign now, or nil.
	Err() error
	// Program returns the key program in use, which can have been renamed since the key was stored.
	Program() string
}

// ExternalKey refers to a private key in a device. It is a crypto.Signer.
type ExternalKey struct {
	// Program is the file name of the key program, which knows the key as Name.
	Program, Name string
	// Device is nil in a key that has only been parsed.
	Device Device

	public crypto.PublicKey
	// secret takes the place of the private key where other keys are derived from that.
	secret string
}

type storedExternalKey struct {
	Program   string `json:"program"`
	Name      string `json:"name"`
	PublicKey []byte `json:"publicKey"`
	Secret    string `json:"secret"`
}

// NewExternalKey returns a reference to a key, without a Device.
func NewExternalKey(program, name string, public crypto.PublicKey) *ExternalKey {
	return &ExternalKey{Program: program, Name: name, public: public, secret: rand.Text()}
}

// ParseExternalKey decodes the content of a PEM block with the label ExternalKeyLabel.
func ParseExternalKey(content []byte) (*ExternalKey, error) {
	var stored storedExternalKey
	if err := json.Unmarshal(content, &stored); err != nil || stored.Secret == "" {
		return nil, errors.New("invalid reference to an external key")
	}
	public, err := x509.ParsePKIXPublicKey(stored.PublicKey)
	if err != nil {
		return nil, fmt.Errorf("invalid reference to an external key: %w", err)
	}
	return &ExternalKey{Program: stored.Program, Name: stored.Name, public: public, secret: stored.Secret}, nil
}

func (k *ExternalKey) marshal() ([]byte, error) {
	public, err := x509.MarshalPKIXPublicKey(k.public)
	if err != nil {
		return nil, err
	}
	return json.Marshal(storedExternalKey{Program: k.Program, Name: k.Name, PublicKey: public, Secret: k.secret})
}

// Public implements crypto.Signer.
func (k *ExternalKey) Public() crypto.PublicKey { return k.public }

// Sign implements crypto.Signer. Every error wraps ErrKeyUnavailable.
func (k *ExternalKey) Sign(_ io.Reader, digest []byte, options crypto.SignerOpts) ([]byte, error) {
	if k.Device == nil {
		return nil, fmt.Errorf("%w: only the CA of a signer can have one", ErrKeyUnavailable)
	}
	signature, err := k.Device.Sign(digest, options.HashFunc())
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrKeyUnavailable, err)
	}
	return signature, nil
}

// External returns the CA's key if it is in a device, and otherwise nil.
func (ca CA) External() *ExternalKey {
	key, _ := ca.Signer.(*ExternalKey)
	return key
}
