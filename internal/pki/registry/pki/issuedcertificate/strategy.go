// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package issuedcertificate

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/endpoints/request"

	"github.com/pinnace-io/pinnace/internal/certs"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

// Strategy restricts who can create IssuedCertificates and makes their spec immutable, because spec.signerName determines who may
// revoke the certificate.
type Strategy struct {
	strategy.Default[*pkiv1alpha1.IssuedCertificate]
}

// NewStrategy returns the strategy.
func NewStrategy() Strategy { return Strategy{} }

// PrepareForCreate drops managedFields, which would only enlarge an object whose spec is immutable.
func (Strategy) PrepareForCreate(_ context.Context, record *pkiv1alpha1.IssuedCertificate) {
	record.ManagedFields = nil
}

// Validate validates a new IssuedCertificate. Only members of system:masters may create one: normally the server itself, or an
// administrator who is restoring the object.
func (s Strategy) Validate(ctx context.Context, record *pkiv1alpha1.IssuedCertificate) field.ErrorList {
	errs, spec := append(s.Default.Validate(ctx, record), validateOwners(record)...), field.NewPath("spec")
	if creator, ok := request.UserFrom(ctx); !ok || !slices.Contains(creator.GetGroups(), user.SystemPrivilegedGroup) {
		errs = append(errs, field.Forbidden(spec, "only the server and members of "+user.SystemPrivilegedGroup+" can create records"))
	}
	if !certs.IsSerial(record.Spec.SerialNumber) {
		errs = append(errs, field.Invalid(spec.Child("serialNumber"), record.Spec.SerialNumber, certs.SerialFormat))
	}
	return errs
}

// ValidateUpdate rejects changes to the spec.
func (Strategy) ValidateUpdate(_ context.Context, record, old *pkiv1alpha1.IssuedCertificate) field.ErrorList {
	errs := validateOwners(record)
	if !equality.Semantic.DeepEqual(record.Spec, old.Spec) {
		errs = append(errs, field.Forbidden(field.NewPath("spec"), "is immutable"))
	}
	return errs
}

func validateOwners(record *pkiv1alpha1.IssuedCertificate) field.ErrorList {
	if len(record.OwnerReferences) > 0 {
		return field.ErrorList{field.Forbidden(field.NewPath("metadata", "ownerReferences"), "a record must outlive all other objects")}
	}
	return nil
}
