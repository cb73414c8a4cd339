// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certificateauthority

import (
	"context"
	"regexp"

	"k8s.io/apimachinery/pkg/util/validation/field"

	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

var keyIDPattern = regexp.MustCompile(`^[0-9a-f]{16}$`)

// Strategy validates CertificateAuthorities. It checks only the format of a key rotation request, because it does not know which
// keys exist. The CA controller reports requests that cannot be carried out.
type Strategy struct {
	strategy.Default[*pkiv1alpha1.CertificateAuthority]
}

// NewStrategy returns the strategy.
func NewStrategy() Strategy { return Strategy{} }

// Validate validates a new CertificateAuthority.
func (s Strategy) Validate(ctx context.Context, ca *pkiv1alpha1.CertificateAuthority) field.ErrorList {
	return append(s.Default.Validate(ctx, ca), validateSpec(ca.Spec)...)
}

// ValidateUpdate validates a changed CertificateAuthority.
func (Strategy) ValidateUpdate(_ context.Context, ca, _ *pkiv1alpha1.CertificateAuthority) field.ErrorList {
	return validateSpec(ca.Spec)
}

func validateSpec(spec pkiv1alpha1.CertificateAuthoritySpec) field.ErrorList {
	const format = "must be a key ID from status.keys: 16 lowercase hexadecimal digits"
	var errs field.ErrorList
	path := field.NewPath("spec")
	if spec.RotateKeyID != "" && !keyIDPattern.MatchString(spec.RotateKeyID) {
		errs = append(errs, field.Invalid(path.Child("rotateKeyID"), spec.RotateKeyID, format))
	}
	if spec.PublishFor != nil && spec.PublishFor.Duration < 0 {
		errs = append(errs, field.Invalid(path.Child("publishFor"), spec.PublishFor.Duration.String(), "must not be negative"))
	}
	for i, id := range spec.RetireKeyIDs {
		if !keyIDPattern.MatchString(id) {
			errs = append(errs, field.Invalid(path.Child("retireKeyIDs").Index(i), id, format))
		}
	}
	for i, id := range spec.ReplaceKeyIDs {
		if !keyIDPattern.MatchString(id) {
			errs = append(errs, field.Invalid(path.Child("replaceKeyIDs").Index(i), id, format))
		}
	}
	return errs
}
