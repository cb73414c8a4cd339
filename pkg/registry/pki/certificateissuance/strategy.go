// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package certificateissuance implements the REST strategy for CertificateIssuances.
package certificateissuance

import (
	"context"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

// Strategy validates CertificateIssuances.
type Strategy struct {
	strategy.ReviewBase[*pkiv1alpha1.CertificateIssuance]
}

// NewStrategy returns the strategy.
func NewStrategy() Strategy { return Strategy{} }

// Review refuses the request. A server with signers replaces the endpoint, because signing performs I/O.
func (Strategy) Review(context.Context, *pkiv1alpha1.CertificateIssuance) (*pkiv1alpha1.CertificateIssuance, error) {
	return nil, apierrors.NewServiceUnavailable("this server runs no signers")
}
