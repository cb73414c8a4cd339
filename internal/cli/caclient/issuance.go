// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package caclient

import (
	"context"
	"errors"
	"fmt"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/internal/pki/signing"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// Issue creates a CertificateIssuance. If the signer's policy refuses it, the error is a *RefusedError.
func (g *Group) Issue(ctx context.Context, issuance *pkiv1alpha1.CertificateIssuance, options metav1.CreateOptions) (pkiv1alpha1.CertificateIssuanceStatus, error) {
	if g.pkiName == "" {
		return pkiv1alpha1.CertificateIssuanceStatus{}, apierrors.NewNotFound(pkiv1alpha1.Resource("certificateissuances"), "")
	}
	issued, err := g.pki.CertificateIssuances().Create(ctx, issuance, options)
	if cause, refused := apierrors.StatusCause(err, pkiv1alpha1.CauseRefusedBySigner); refused {
		err = &RefusedError{
			KeyCompromised: apierrors.HasStatusCause(err, signing.KeyCompromisedReason),
			message:        fmt.Sprintf("signer %s refused the request: %s", issuance.Spec.SignerName, strings.Join(strings.Fields(cause.Message), " ")),
		}
	}
	if err != nil {
		return pkiv1alpha1.CertificateIssuanceStatus{}, err
	}
	return issued.Status, nil
}

// IsDeclined reports whether the server has responded to Issue with an error other than the signer's refusal. A CSR may then still
// succeed: it can wait for approval, an external signer or another replica, and it needs no permission for CertificateIssuances.
func IsDeclined(err error) bool {
	_, responded := errors.AsType[*apierrors.StatusError](err)
	return responded
}
