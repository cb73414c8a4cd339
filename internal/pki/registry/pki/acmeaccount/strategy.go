// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package acmeaccount

import (
	"bytes"
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/api/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/endpoints/request"

	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

// Strategy keeps users from choosing an account's key, with which they would get certificates without an approval.
type Strategy struct {
	strategy.Default[*pkiv1alpha1.ACMEAccount]
}

// NewStrategy returns the strategy.
func NewStrategy() Strategy { return Strategy{} }

// Validate validates a new account.
func (s Strategy) Validate(ctx context.Context, account *pkiv1alpha1.ACMEAccount) field.ErrorList {
	return append(s.Default.Validate(ctx, account), forbidChoosingKey(ctx)...)
}

// ValidateUpdate validates a change of an account.
func (Strategy) ValidateUpdate(ctx context.Context, account, old *pkiv1alpha1.ACMEAccount) field.ErrorList {
	spec, path := account.Spec, field.NewPath("spec")
	errs := slices.Concat(
		validation.ValidateImmutableField(spec.CredentialName, old.Spec.CredentialName, path.Child("credentialName")),
		validation.ValidateImmutableField(spec.CredentialUID, old.Spec.CredentialUID, path.Child("credentialUID")),
	)
	if !bytes.Equal(spec.ExternalAccountBinding, old.Spec.ExternalAccountBinding) {
		errs = append(errs, field.Forbidden(path.Child("externalAccountBinding"), "is immutable"))
	}
	if old.Spec.Deactivated && !spec.Deactivated {
		errs = append(errs, field.Forbidden(path.Child("deactivated"), "cannot be undone"))
	}
	if !bytes.Equal(spec.PublicKey, old.Spec.PublicKey) || spec.Thumbprint != old.Spec.Thumbprint {
		errs = append(errs, forbidChoosingKey(ctx)...)
	}
	return errs
}

func forbidChoosingKey(ctx context.Context) field.ErrorList {
	if u, ok := request.UserFrom(ctx); ok && slices.Contains(u.GetGroups(), user.SystemPrivilegedGroup) {
		return nil
	}
	return field.ErrorList{field.Forbidden(field.NewPath("spec", "publicKey"), "is set by an ACME client")}
}
