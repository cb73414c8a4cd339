// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package serviceaccount implements the REST strategy and table columns for ServiceAccounts.
package serviceaccount

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/validation"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/pinnace-io/pinnace/internal/kube/builtin"
	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

const deprecatedAnnotation = "kubernetes.io/enforce-mountable-secrets"

// Strategy matches pkg/registry/core/serviceaccount in k8s.io/kubernetes.
type Strategy struct {
	strategy.Base[*corev1.ServiceAccount]
}

// NewStrategy returns the strategy for ServiceAccounts.
func NewStrategy() Strategy { return Strategy{} }

// PrepareForCreate keeps only the name of each reference to a Secret.
func (Strategy) PrepareForCreate(_ context.Context, account *corev1.ServiceAccount) {
	if len(account.Secrets) == 0 {
		return
	}
	// Build a new slice, because a patched object may share its slice with the watch cache.
	names := make([]corev1.ObjectReference, len(account.Secrets))
	for i := range names {
		names[i].Name = account.Secrets[i].Name
	}
	account.Secrets = names
}

// PrepareForUpdate does the same as PrepareForCreate.
func (s Strategy) PrepareForUpdate(ctx context.Context, account, _ *corev1.ServiceAccount) {
	s.PrepareForCreate(ctx, account)
}

// Validate validates a new ServiceAccount.
func (Strategy) Validate(_ context.Context, account *corev1.ServiceAccount) field.ErrorList {
	return builtin.ValidateMetadata(&account.ObjectMeta, true, validation.ValidateServiceAccountName, field.NewPath("metadata"))
}

// ValidateUpdate validates an update of a ServiceAccount.
func (s Strategy) ValidateUpdate(ctx context.Context, account, old *corev1.ServiceAccount) field.ErrorList {
	return append(builtin.ValidateMetadataUpdate(&account.ObjectMeta, &old.ObjectMeta, field.NewPath("metadata")), s.Validate(ctx, account)...)
}

// WarningsOnCreate warns about a deprecated annotation.
func (Strategy) WarningsOnCreate(_ context.Context, account *corev1.ServiceAccount) []string {
	if !metav1.HasAnnotation(account.ObjectMeta, deprecatedAnnotation) {
		return nil
	}
	return []string{"metadata.annotations[" + deprecatedAnnotation + "]: deprecated in v1.32+; prefer separate namespaces to isolate access to mounted secrets"}
}

// WarningsOnUpdate warns if the update adds the deprecated annotation.
func (s Strategy) WarningsOnUpdate(ctx context.Context, account, old *corev1.ServiceAccount) []string {
	if metav1.HasAnnotation(old.ObjectMeta, deprecatedAnnotation) {
		return nil
	}
	return s.WarningsOnCreate(ctx, account)
}

// AllowUnconditionalUpdate returns true, as in kube-apiserver.
func (Strategy) AllowUnconditionalUpdate(context.Context) bool { return true }
