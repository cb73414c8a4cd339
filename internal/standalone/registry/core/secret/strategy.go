// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package secret

import (
	"context"
	"crypto/tls"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/pinnace-io/pinnace/internal/standalone/apis/core"
	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

// Strategy matches the behavior of pkg/registry/core/secret in k8s.io/kubernetes.
type Strategy struct {
	strategy.Base[*corev1.Secret]
}

// NewStrategy returns the strategy for Secrets.
func NewStrategy() Strategy { return Strategy{} }

// Validate validates a new Secret.
func (Strategy) Validate(_ context.Context, secret *corev1.Secret) field.ErrorList {
	return core.ValidateSecret(secret)
}

// ValidateUpdate validates an update of a Secret.
func (Strategy) ValidateUpdate(_ context.Context, secret, old *corev1.Secret) field.ErrorList {
	return core.ValidateSecretUpdate(secret, old)
}

// PrepareForUpdate keeps the stored type if the request has no type. That happens only if the request bypassed defaulting.
func (Strategy) PrepareForUpdate(_ context.Context, secret, old *corev1.Secret) {
	if secret.Type == "" {
		secret.Type = old.Type
	}
}

// WarningsOnCreate warns if a TLS Secret does not hold a certificate with its private key.
func (Strategy) WarningsOnCreate(_ context.Context, secret *corev1.Secret) []string {
	if secret.Type != corev1.SecretTypeTLS {
		return nil
	}
	if _, err := tls.X509KeyPair(secret.Data[corev1.TLSCertKey], secret.Data[corev1.TLSPrivateKeyKey]); err != nil {
		return []string{err.Error()}
	}
	return nil
}

// WarningsOnUpdate returns the same warnings as WarningsOnCreate.
func (s Strategy) WarningsOnUpdate(ctx context.Context, secret, _ *corev1.Secret) []string {
	return s.WarningsOnCreate(ctx, secret)
}

// AllowUnconditionalUpdate returns true, as in kube-apiserver.
func (Strategy) AllowUnconditionalUpdate(context.Context) bool { return true }

// Type returns the value of the "type" field selector. The selector is declared with this function so that registry-gen does not
// index the field. The watch cache gives only a small buffer to a watch on an indexed field, and a watch by type could overflow
// that buffer, because most Secrets can have the same type.
func Type(secret *corev1.Secret) string { return string(secret.Type) }
