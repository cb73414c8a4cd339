// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package secrets

import (
	"context"
	"encoding/json"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"

	"github.com/pinnace-io/pinnace/internal/pki/ca/binding"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
)

// ClaimStore implements binding.ClaimStore. The claim has a Secret of its own, because a CA from files may have none.
type ClaimStore struct {
	secrets         corev1client.SecretInterface
	namespace, name string
}

// NewClaimStore returns a store that uses the Secret <namespace>/<service>-database.
func NewClaimStore(client corev1client.SecretsGetter, namespace, service string) ClaimStore {
	return ClaimStore{secrets: client.Secrets(namespace), namespace: namespace, name: service + "-database"}
}

// Load implements binding.ClaimStore.
func (s ClaimStore) Load(ctx context.Context) (binding.Claim, error) {
	claim, _, err := s.load(ctx)
	return claim, err
}

// load returns an empty resourceVersion if there is no Secret.
func (s ClaimStore) load(ctx context.Context) (_ binding.Claim, resourceVersion string, _ error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	secret, err := s.secrets.Get(ctx, s.name, metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		return binding.Claim{}, "", nil
	} else if err != nil {
		return binding.Claim{}, "", accessError(s.namespace, s.name, err)
	}
	return binding.ParseClaim(secret.Data[binding.ClaimName]), secret.ResourceVersion, nil
}

// Swap implements binding.ClaimStore.
func (s ClaimStore) Swap(ctx context.Context, previous, next binding.Claim) error {
	stored, resourceVersion, err := s.load(ctx)
	switch {
	case err != nil || stored.Equal(next):
		return err
	case !stored.Equal(previous):
		return keyring.ErrConflict
	}
	content, err := json.Marshal(next)
	if err != nil {
		return err
	}
	data := map[string][]byte{binding.ClaimName: content}
	if resourceVersion == "" {
		_, err = createSecret(ctx, s.secrets, s.namespace, s.name, corev1.SecretTypeOpaque, data)
	} else {
		err = patchSecret(ctx, s.secrets, s.name, resourceVersion, data)
	}
	if apierrors.IsConflict(err) || apierrors.IsAlreadyExists(err) {
		return keyring.ErrConflict
	} else if err != nil {
		return accessError(s.namespace, s.name, err)
	}
	return nil
}
