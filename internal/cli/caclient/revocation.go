// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package caclient

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"

	pkiclient "github.com/pinnace-io/pinnace/internal/pki/client"
	certrecords "github.com/pinnace-io/pinnace/internal/pki/records"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// Revoke creates a CertificateRevocation. If the certificate is already revoked, it returns the existing object. If the user may
// not read that object, only its name is set.
func Revoke(ctx context.Context, pki pkiclient.Interface, spec pkiv1alpha1.CertificateRevocationSpec) (revocation *pkiv1alpha1.CertificateRevocation, created bool, err error) {
	revocation, err = pki.CertificateRevocations().Create(ctx, &pkiv1alpha1.CertificateRevocation{Spec: spec}, metav1.CreateOptions{})
	status, ok := errors.AsType[*apierrors.StatusError](err)
	if ok && apierrors.IsInvalid(err) && status.ErrStatus.Details != nil && len(status.ErrStatus.Details.Causes) == 1 {
		return nil, false, explainInvalid(spec, status.ErrStatus.Details.Causes[0])
	}
	if !ok || !apierrors.IsAlreadyExists(err) {
		return revocation, err == nil, err
	}
	name := cmp.Or(status.ErrStatus.Details, &metav1.StatusDetails{}).Name
	if revocation, err = pki.CertificateRevocations().Get(ctx, name, metav1.GetOptions{}); err != nil {
		revocation = &pkiv1alpha1.CertificateRevocation{Name: name}
	}
	return revocation, false, nil
}

// Duplicates returns the certificates that were recorded for the same native CSR as a revoked one, and are not revoked. They exist
// if a signer was interrupted between writing a record and updating the CSR. Such a certificate can be read from its record.
func Duplicates(ctx context.Context, pki pkiclient.Interface, serial string) (duplicates []*pkiv1alpha1.IssuedCertificate, _ error) {
	revoked, err := pki.IssuedCertificates().Get(ctx, serial, metav1.GetOptions{})
	switch {
	case apierrors.IsNotFound(err):
		return nil, nil
	case err != nil:
		return nil, err
	case !revoked.Spec.Request.Native, revoked.Status.RevocationTime == nil: // if not revoked, it only shares the serial number
		return nil, nil
	}
	records := certrecords.Client{API: pki.IssuedCertificates()}
	for record, err := range records.Scan(ctx, fields.OneTermEqualSelector("spec.signerName", revoked.Spec.SignerName)) {
		if err != nil {
			return nil, err
		}
		if record.Spec.Request == revoked.Spec.Request && record.State(time.Now()) == pkiv1alpha1.StateValid {
			duplicates = append(duplicates, record)
		}
	}
	return duplicates, nil
}

// explainInvalid rewrites a validation error for command-line users. It omits the kind and the field path, which they never see.
func explainInvalid(spec pkiv1alpha1.CertificateRevocationSpec, cause metav1.StatusCause) error {
	reason := strings.TrimPrefix(strings.TrimPrefix(cause.Message, "Invalid value: "), `"`+spec.SerialNumber+`": `)
	if cause.Type == metav1.CauseTypeFieldValueNotFound && cause.Field == "spec.authority" {
		reason = fmt.Sprintf("CA %q not found", spec.Authority)
	}
	err := fmt.Errorf("cannot revoke %s: %s", cmp.Or(spec.SerialNumber, "the certificate"), reason)
	if cause.Type == pkiv1alpha1.CauseNoRecord {
		return UnknownSerialError{err}
	}
	return err
}

// UnknownSerialError means that no record has the serial number to revoke. With a server of v0.10, that error has no type.
type UnknownSerialError struct{ error }
