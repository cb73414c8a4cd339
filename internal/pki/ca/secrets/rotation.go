// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package secrets

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
)

// secretContent is the data of a CA Secret. StoredCA holds the Active key, and the state field holds the rest of the key ring.
// The state field is nil if a user or an earlier release created the Secret.
type secretContent struct {
	signing.StoredCA
	state []byte
}

func contentOf(secret *corev1.Secret) secretContent {
	return secretContent{signing.StoredCA{Certificate: secret.Data[corev1.TLSCertKey], Key: secret.Data[corev1.TLSPrivateKeyKey]}, secret.Data[keyring.StateName]}
}

func (c secretContent) data() map[string][]byte {
	data := map[string][]byte{corev1.TLSCertKey: c.Certificate, corev1.TLSPrivateKeyKey: c.Key}
	if c.state != nil {
		data[keyring.StateName] = c.state
	}
	return data
}

func (c secretContent) equal(other secretContent) bool {
	return maps.EqualFunc(c.data(), other.data(), bytes.Equal)
}

func (c secretContent) ring() (keyring.Ring, error) {
	certificates, _, err := userfile.Certificates(c.Certificate)
	if err != nil {
		return keyring.Ring{}, err
	}
	key, _, err := userfile.PrivateKey(c.Key)
	if err != nil {
		return keyring.Ring{}, err
	}
	chain, others, err := userfile.OrderChain(certificates, key)
	if err != nil {
		return keyring.Ring{}, err
	}
	return keyring.Resolve(c.state, slices.Concat(chain, others), key)
}

// Decode returns the key ring in the Secret of a CA.
func Decode(secret *corev1.Secret) (keyring.Ring, error) { return contentOf(secret).ring() }

// Encode returns the data of a Secret that holds the key ring.
func Encode(ring keyring.Ring) (_ map[string][]byte, err error) {
	c := secretContent{Certificate: userfile.EncodeCertificates(ring.Active().Chain...)}
	if c.Key, err = ring.Active().PrivateKeyPEM(); err != nil {
		return nil, err
	}
	c.state, err = ring.MarshalState()
	return c.data(), err
}

// isSameCA reports whether c holds the same CA as previous, either with the same Active key or after a key rotation.
func (c secretContent) isSameCA(previous secretContent) bool {
	ring, err := c.ring()
	old, oldErr := previous.ring()
	return err == nil && oldErr == nil && ring.Origin == old.Origin && ring.HasOrHad(old.Active().ID())
}

func newContent(ca signing.StoredCA) (secretContent, error) {
	c := secretContent{StoredCA: ca}
	ring, err := c.ring()
	if err != nil {
		return secretContent{}, err
	}
	c.state, err = ring.MarshalState()
	return c, err
}

// Prepare does nothing: a Secret changes atomically.
func (*Store) Prepare(context.Context, string) error { return nil }

// Ring returns the key ring of the named CA, as of the last call to Load.
func (s *Store) Ring(_ context.Context, authority string) (keyring.Ring, error) {
	ring, err := s.stagedCAs[authority].ring()
	if err != nil {
		return keyring.Ring{}, fmt.Errorf("cannot use Secret %s/%s: %w; restore it, or remove %s to trust only the key in %s",
			s.namespace, s.secretName(authority), err, keyring.StateName, corev1.TLSPrivateKeyKey)
	}
	return ring, nil
}

// Find returns the key ring of a CA if it has a Secret.
func (s *Store) Find(ctx context.Context, authority string) (_ keyring.Ring, found bool, _ error) {
	errAbsent := errors.New("absent")
	create := func() (secretContent, error) { return secretContent{}, errAbsent }
	if _, inUse := s.activeCAs[authority]; inUse {
		create = s.restore(ctx, authority)
	}
	content, err := s.getOrCreate(ctx, authority, create)
	if errors.Is(err, errAbsent) {
		return keyring.Ring{}, false, nil
	} else if err != nil {
		return keyring.Ring{}, false, err
	}
	s.stagedCAs[authority] = content
	ring, err := s.Ring(ctx, authority)
	return ring, err == nil, err
}

// Create stores the first key ring of a CA, unless it has a Secret by now.
func (s *Store) Create(ctx context.Context, authority string, ring keyring.Ring) error {
	_, err := s.getOrCreate(ctx, authority, func() (secretContent, error) {
		data, err := Encode(ring)
		return contentOf(&corev1.Secret{Data: data}), err
	})
	return err
}

// Update stores the next revision of a ring, unless the Secret has changed since it was loaded.
func (s *Store) Update(ctx context.Context, authority string, ring keyring.Ring) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	name, loaded := s.secretName(authority), s.activeCAs[authority]
	secret, err := s.secrets.Get(ctx, name, metav1.GetOptions{})
	if err != nil {
		return fmt.Errorf("reading Secret %s/%s: %w", s.namespace, name, err)
	}
	if staged, found := s.stagedCAs[authority]; found && contentOf(secret).equal(staged) {
		loaded = staged
	}
	previous, err := loaded.ring()
	if err != nil || !contentOf(secret).equal(loaded) || previous.Revision != ring.Revision-1 || !ring.Supersedes(previous) {
		return keyring.ErrConflict
	}

	data, err := Encode(ring)
	if err != nil {
		return err
	}
	if previous.Active().Equal(ring.Active().CA) { // a user may have provided these, in another encoding
		delete(data, corev1.TLSCertKey)
		delete(data, corev1.TLSPrivateKeyKey)
	}
	if err := patchSecret(ctx, s.secrets, name, secret.ResourceVersion, data); apierrors.IsConflict(err) {
		return keyring.ErrConflict
	} else if err != nil {
		return fmt.Errorf("updating Secret %s/%s: %w", s.namespace, name, err)
	}
	return nil
}
