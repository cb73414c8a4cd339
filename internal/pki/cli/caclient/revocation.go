// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package caclient

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	pkiclient "github.com/pinnace-io/pinnace/internal/pki/client"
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
		revocation = &pkiv1alpha1.CertificateRevocation{ObjectMeta: metav1.ObjectMeta{Name: name}}
	}
	return revocation, false, nil
}

// explainInvalid rewrites a validation error for command-line users. It omits the kind and the field path, which they never see.
func explainInvalid(spec pkiv1alpha1.CertificateRevocationSpec, cause metav1.StatusCause) error {
	reason := strings.TrimPrefix(strings.TrimPrefix(cause.Message, "Invalid value: "), `"`+spec.SerialNumber+`": `)
	if cause.Type == metav1.CauseTypeFieldValueNotFound && cause.Field == "spec.authority" {
		reason = fmt.Sprintf("CA %q not found", spec.Authority)
	}
	return fmt.Errorf("cannot revoke %s: %s", cmp.Or(spec.SerialNumber, "the certificate"), reason)
}
