// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certificates

import (
	"bytes"

	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/utils/lru"

	"github.com/pinnace-io/pinnace/internal/kube/builtin"
)

// minExpirationSeconds is the minimum of spec.expirationSeconds (KEP-2784).
const minExpirationSeconds = 600

// Validation validates CSRs. The zero value is usable, but verifies the signature of spec.request on every update;
// NewValidation adds a cache. It matches pkg/apis/certificates/validation/validation.go in k8s.io/kubernetes for v1.
type Validation struct {
	// verifiedHashes caches the hashes of spec.request values whose signature is valid. It may be nil. Every update validates
	// the whole CSR, and signature verification would take most of the validation time.
	verifiedHashes *lru.Cache
}

// verifiedCacheSize is the number of cached hashes. Each takes about 200 bytes.
const verifiedCacheSize = 10_000

// NewValidation returns a Validation that caches verified signatures. Share it among all CSR endpoints.
func NewValidation() Validation { return Validation{lru.New(verifiedCacheSize)} }

// Create validates a new CSR's metadata, spec and status, in that order.
func (v Validation) Create(csr *certificatesv1.CertificateSigningRequest) field.ErrorList {
	return validate(csr, tolerances{}, v.checkRequest)
}

// Update validates an update through the main endpoint, which cannot add or change the Approved and Denied conditions
// or the certificate. It validates the whole object, but tolerates some errors that oldCSR already has.
func (v Validation) Update(newCSR, oldCSR *certificatesv1.CertificateSigningRequest) field.ErrorList {
	return v.validateUpdate(newCSR, oldCSR, permissions{})
}

// StatusUpdate validates an update through /status. That endpoint can set the certificate once, and can set any condition except
// Approved and Denied.
func (v Validation) StatusUpdate(newCSR, oldCSR *certificatesv1.CertificateSigningRequest) field.ErrorList {
	return v.validateUpdate(newCSR, oldCSR, permissions{setCertificate: true})
}

// ApprovalUpdate validates an update through /approval, which can set any condition but not the certificate.
func (v Validation) ApprovalUpdate(newCSR, oldCSR *certificatesv1.CertificateSigningRequest) field.ErrorList {
	return v.validateUpdate(newCSR, oldCSR, permissions{setApprovals: true})
}

// permissions lists the restricted changes that an endpoint may make.
type permissions struct {
	// setApprovals allows adding and changing the Approved and Denied conditions.
	setApprovals bool
	// setCertificate allows setting status.certificate if it is currently empty.
	setCertificate bool
}

func validate(csr *certificatesv1.CertificateSigningRequest, tolerated tolerances, checkRequest func([]byte) error) field.ErrorList {
	spec, status := field.NewPath("spec"), field.NewPath("status")

	errs := builtin.ValidateMetadata(&csr.ObjectMeta, false, anyName, field.NewPath("metadata"))
	if err := checkRequest(csr.Spec.Request); err != nil {
		errs = append(errs, field.Invalid(spec.Child("request"), csr.Spec.Request, err.Error()))
	}
	errs = append(errs, validateUsages(csr.Spec.Usages, tolerated, spec.Child("usages"))...)
	errs = append(errs, validateRequestedSigner(csr.Spec.SignerName, tolerated, spec.Child("signerName"))...)
	if seconds := csr.Spec.ExpirationSeconds; seconds != nil && *seconds < minExpirationSeconds {
		errs = append(errs, field.Invalid(spec.Child("expirationSeconds"), *seconds, "may not specify a duration less than 600 seconds (10 minutes)"))
	}
	errs = append(errs, validateConditions(csr.Status.Conditions, tolerated, status.Child("conditions"))...)
	if !tolerated.arbitraryCertificate {
		if err := checkCertificate(csr.Status.Certificate); err != nil {
			// Omit status.certificate from the error, because the value is long and may not be a certificate.
			errs = append(errs, field.Invalid(status.Child("certificate"), "<certificate data>", err.Error()))
		}
	}
	return errs
}

// anyName is a name validator that accepts every name. The generic registry already requires a valid URL path segment.
func anyName(string, bool) []string { return nil }

func validateRequestedSigner(name string, tolerated tolerances, path *field.Path) field.ErrorList {
	if name == LegacyUnknownSignerName && !tolerated.legacySignerName {
		return field.ErrorList{field.Invalid(path, name, "the legacy signerName is not allowed via this API version")}
	}
	return ValidateSignerName(name, path)
}

func (v Validation) validateUpdate(newCSR, oldCSR *certificatesv1.CertificateSigningRequest, permitted permissions) field.ErrorList {
	status := field.NewPath("status")
	newConditions, oldConditions := newCSR.Status.Conditions, oldCSR.Status.Conditions

	errs := validate(newCSR, tolerancesFor(oldCSR), v.checkRequestCached)
	errs = append(errs, validateConditionRemoval(newConditions, oldConditions, status.Child("conditions"))...)
	if !permitted.setApprovals {
		errs = append(errs, validateApprovalChange(newConditions, oldConditions, status.Child("conditions"))...)
	}
	errs = append(errs, validateCertificateChange(newCSR, oldCSR, permitted, status.Child("certificate"))...)
	return append(errs, builtin.ValidateMetadataUpdate(&newCSR.ObjectMeta, &oldCSR.ObjectMeta, field.NewPath("metadata"))...)
}

func validateCertificateChange(newCSR, oldCSR *certificatesv1.CertificateSigningRequest, permitted permissions, path *field.Path) field.ErrorList {
	switch {
	case bytes.Equal(newCSR.Status.Certificate, oldCSR.Status.Certificate):
		return nil
	case !permitted.setCertificate:
		return field.ErrorList{field.Forbidden(path, "updates may not set certificate content")}
	case len(oldCSR.Status.Certificate) > 0:
		return field.ErrorList{field.Forbidden(path, "updates may not modify existing certificate content")}
	}
	return nil
}
