// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/utils/lru"
)

const (
	keyField = "key"
	keySize  = 32
	// cachedRevisions is enough for the sources of the requests in flight.
	cachedRevisions = 1024
)

// signingKey is the HMAC key that all replicas share. It is stored in the host cluster, independent of Pinnace's etcd.
type signingKey struct {
	secret []byte
	// revisions maps the hash of a source's content to its revision, which one request needs about 20 times.
	revisions *lru.Cache
}

func newSigningKey(secret []byte) signingKey {
	return signingKey{secret: secret, revisions: lru.New(cachedRevisions)}
}

func loadKey(ctx context.Context, client corev1client.SecretsGetter, namespace string) (signingKey, error) {
	secrets := client.Secrets(namespace)
	secret, err := secrets.Get(ctx, Name, metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		key := make([]byte, keySize)
		_, _ = rand.Read(key) // never fails
		// Use server-side apply, because RBAC cannot restrict the create verb to one object name. The Secret is immutable, so the
		// key of the first replica wins.
		desired := applycorev1.Secret(Name, namespace).WithImmutable(true).WithData(map[string][]byte{keyField: key})
		secret, err = secrets.Apply(ctx, desired, metav1.ApplyOptions{FieldManager: Name})
		if apierrors.IsInvalid(err) || apierrors.IsConflict(err) {
			secret, err = secrets.Get(ctx, Name, metav1.GetOptions{})
		}
	}
	if err != nil {
		return signingKey{}, fmt.Errorf("loading the signing key from Secret %s/%s: %w", namespace, Name, err)
	}
	if size := len(secret.Data[keyField]); size < keySize {
		return signingKey{}, fmt.Errorf("data.%s of Secret %s/%s has %d bytes, but needs at least %d", keyField, namespace, Name, size, keySize)
	}
	return newSigningKey(secret.Data[keyField]), nil
}

func (k signingKey) mac(parts ...string) string {
	hash := hmac.New(sha256.New, k.secret)
	for _, part := range parts {
		fmt.Fprintf(hash, "%d:%s", len(part), part)
	}
	return base64.RawURLEncoding.EncodeToString(hash.Sum(nil))
}
