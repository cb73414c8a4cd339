// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package secrets stores the signers' generated CAs in Secrets in the host cluster, so that all replicas share them. It changes
// an existing Secret only to rotate a CA or to replace leaked keys.
package secrets

import (
	"context"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/pki/signing"
)

const timeout = time.Minute

// Store implements signing.CAStore. It is not safe for concurrent use.
type Store struct {
	secrets            corev1client.SecretInterface
	namespace, service string
	// activeCAs holds the CAs in use. stagedCAs holds the CAs that Load has read for a configuration that may still be rejected.
	activeCAs, stagedCAs map[string]secretContent
}

// New returns a Store that keeps each CA in the Secret <namespace>/<service>-ca-<authority>.
func New(client corev1client.SecretsGetter, namespace, service string) *Store {
	return &Store{secrets: client.Secrets(namespace), namespace: namespace, service: service, stagedCAs: map[string]secretContent{}}
}

// Name returns the name of the Secret that holds a CA. service is the name of the server's Service.
func Name(service, authority string) string { return service + "-ca-" + authority }

func (s *Store) secretName(authority string) string { return Name(s.service, authority) }

// Load implements signing.CAStore.
func (s *Store) Load(ctx context.Context, authority string, generate func() (signing.StoredCA, error), use func(signing.StoredCA) error) error {
	create := func() (secretContent, error) {
		ca, err := generate()
		if err != nil {
			return secretContent{}, err
		}
		return newContent(ca)
	}
	if _, inUse := s.activeCAs[authority]; inUse {
		create = s.restore(ctx, authority)
	}
	ca, err := s.getOrCreate(ctx, authority, create)
	if err != nil {
		return err
	}
	if err := use(ca.StoredCA); err != nil {
		return fmt.Errorf("cannot use Secret %s/%s: %w; restore its %s and %s, or rename the authority to generate a new CA",
			s.namespace, s.secretName(authority), err, corev1.TLSCertKey, corev1.TLSPrivateKeyKey)
	}
	s.stagedCAs[authority] = ca
	return nil
}

// Commit marks the named CAs as in use, with the content that Load last read. It forgets all other CAs, so that Sync does not
// recreate their Secrets if they are deleted.
func (s *Store) Commit(ctx context.Context, authorities []string) {
	loaded := map[string]secretContent{}
	for _, authority := range authorities {
		loaded[authority] = s.stagedCAs[authority]
		if previous, inUse := s.activeCAs[authority]; inUse && !loaded[authority].isSameCA(previous) {
			klog.FromContext(ctx).Error(nil, "Switching to a different CA key; if this is unexpected, restore the Secret from a backup",
				"secret", klog.KRef(s.namespace, s.secretName(authority)))
		}
	}
	s.activeCAs = loaded
	clear(s.stagedCAs)
}

// Sync recreates the deleted Secrets of loaded CAs, and reports whether any Secret differs from what was loaded.
func (s *Store) Sync(ctx context.Context) (changed bool, _ error) {
	var errs []error
	for authority, loaded := range s.activeCAs {
		ca, err := s.getOrCreate(ctx, authority, s.restore(ctx, authority))
		if err != nil {
			errs = append(errs, err)
		} else if !ca.equal(loaded) {
			changed = true
		}
	}
	return changed, errors.Join(errs...)
}

func (s *Store) restore(ctx context.Context, authority string) func() (secretContent, error) {
	return func() (secretContent, error) {
		klog.FromContext(ctx).Error(nil, "Restoring the deleted Secret of a CA in use; to replace the CA, rotate it",
			"secret", klog.KRef(s.namespace, s.secretName(authority)))
		return s.activeCAs[authority], nil
	}
}

func (s *Store) getOrCreate(ctx context.Context, authority string, initial func() (secretContent, error)) (secretContent, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	name := s.secretName(authority)
	secret, err := s.secrets.Get(ctx, name, metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		secret, err = s.create(ctx, name, initial)
	}
	if apierrors.IsConflict(err) || apierrors.IsAlreadyExists(err) { // another replica created it first
		secret, err = s.secrets.Get(ctx, name, metav1.GetOptions{})
	}
	if err != nil {
		return secretContent{}, accessError(s.namespace, name, err)
	}
	return contentOf(secret), nil
}

func (s *Store) create(ctx context.Context, name string, initial func() (secretContent, error)) (*corev1.Secret, error) {
	ca, err := initial()
	if err != nil {
		return nil, err
	}
	klog.FromContext(ctx).Info("Creating the Secret of a CA", "secret", klog.KRef(s.namespace, name))
	return createSecret(ctx, s.secrets, s.namespace, name, corev1.SecretTypeTLS, ca.data())
}

// WereUsed reports whether a server has written the Secret of any of the CAs. A user provides only tls.crt and tls.key.
func (s *Store) WereUsed(ctx context.Context, authorities []string) (bool, error) {
	for _, authority := range authorities {
		secret, err := s.secrets.Get(ctx, s.secretName(authority), metav1.GetOptions{})
		if err != nil && !apierrors.IsNotFound(err) {
			return false, accessError(s.namespace, s.secretName(authority), err)
		}
		if err == nil && contentOf(secret).state != nil {
			return true, nil
		}
	}
	return false, nil
}
