// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certificaterevocation

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation/field"
	genericregistry "k8s.io/apiserver/pkg/registry/generic/registry"
	"k8s.io/utils/ptr"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/printable"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

// maxCertificateBytes is the maximum size of spec.certificate. It is large enough for the longest chain that a signer issues.
const maxCertificateBytes = 512 << 10

// Strategy makes revocations immutable, so that they cannot be undone.
type Strategy struct {
	strategy.Default[*pkiv1alpha1.CertificateRevocation]
}

// NewStrategy returns the strategy.
func NewStrategy() Strategy { return Strategy{} }

// PrepareForCreate sets the default reason, and drops managedFields, which an immutable object does not need.
func (Strategy) PrepareForCreate(_ context.Context, revocation *pkiv1alpha1.CertificateRevocation) {
	revocation.ManagedFields = nil
	if revocation.Spec.Reason == "" {
		revocation.Spec.Reason = pkiv1alpha1.ReasonUnspecified
	}
}

// Validate validates a new revocation.
func (s Strategy) Validate(ctx context.Context, revocation *pkiv1alpha1.CertificateRevocation) field.ErrorList {
	return slices.Concat(s.Default.Validate(ctx, revocation), forbidOwnersAndFinalizers(revocation), ValidateSpec(revocation.Spec))
}

// ValidateUpdate allows only changes to labels and annotations.
func (Strategy) ValidateUpdate(_ context.Context, revocation, old *pkiv1alpha1.CertificateRevocation) field.ErrorList {
	errs := forbidOwnersAndFinalizers(revocation)
	if revocation.Spec != old.Spec {
		errs = append(errs, field.Forbidden(field.NewPath("spec"), "is immutable"))
	}
	if !equality.Semantic.DeepEqual(revocation.Status, old.Status) {
		errs = append(errs, field.Forbidden(field.NewPath("status"), "is immutable"))
	}
	return errs
}

// forbidOwnersAndFinalizers rejects owner references and finalizers, so that only this package's Delete function controls when a
// revocation is removed.
func forbidOwnersAndFinalizers(revocation *pkiv1alpha1.CertificateRevocation) (errs field.ErrorList) {
	metadata := field.NewPath("metadata")
	if len(revocation.OwnerReferences) > 0 {
		errs = append(errs, field.Forbidden(metadata.Child("ownerReferences"), "a revocation must outlive all other objects"))
	}
	if len(revocation.Finalizers) > 0 {
		errs = append(errs, field.Forbidden(metadata.Child("finalizers"), "a revocation does not support finalizers"))
	}
	return errs
}

// ValidateSpec validates a spec, which must identify the certificate either by spec.certificate or by spec.serialNumber.
func ValidateSpec(spec pkiv1alpha1.CertificateRevocationSpec) field.ErrorList {
	var errs field.ErrorList
	path := field.NewPath("spec")
	switch {
	case len(spec.Certificate) > maxCertificateBytes:
		errs = append(errs, field.TooLong(path.Child("certificate"), "", maxCertificateBytes))
	case spec.Certificate != "" && (spec.SerialNumber != "" || spec.Authority != ""):
		errs = append(errs, field.Forbidden(path.Child("certificate"), "may not be set together with serialNumber or authority"))
	case spec.Certificate == "" && spec.SerialNumber == "":
		errs = append(errs, field.Required(path, "set certificate or serialNumber"))
	case spec.Certificate == "" && !certs.IsSerial(spec.SerialNumber):
		errs = append(errs, field.Invalid(path.Child("serialNumber"), spec.SerialNumber, certs.SerialFormat))
	}
	if reasons := pkiv1alpha1.RevocationReasons(); spec.Reason != "" && !slices.Contains(reasons, spec.Reason) {
		errs = append(errs, field.NotSupported(path.Child("reason"), spec.Reason, reasons))
	}
	return errs
}

// Delete deletes a revocation only if its certificate has expired. This applies to every user. The one exception is the unsafe
// deletion of a corrupt object, which requires a separate authorization verb and fails if the object is readable.
func Delete(ctx context.Context, store *genericregistry.Store, request strategy.DeleteRequest) (runtime.Object, bool, error) {
	if o := request.Options; o != nil && ptr.Deref(o.IgnoreStoreReadErrorWithClusterBreakingPotential, false) {
		return genericregistry.NewCorruptObjectDeleter(store).Delete(ctx, request.Name, request.Validate, o)
	}
	validate := func(ctx context.Context, obj runtime.Object) error {
		if expiry := obj.(*pkiv1alpha1.CertificateRevocation).Status.NotAfter; !request.Clock.Now().After(expiry.Time) {
			return apierrors.NewForbidden(store.DefaultQualifiedResource, request.Name,
				fmt.Errorf("a revocation cannot be undone; it can be deleted after the certificate expires at %s", printable.Time(expiry.Time)))
		}
		return request.Validate(ctx, obj)
	}
	return store.Delete(ctx, request.Name, validate, request.Options)
}
