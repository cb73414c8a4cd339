// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package revocation

import (
	"bytes"
	"context"
	"crypto/x509"
	"fmt"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/warning"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// revokeKey revokes all other unexpired certificates for a compromised key, and an expired one of each other series that
// ever had the key: a thief may have renewed it to another key. The caller must already have stored the revocation of
// revokedTarget, so that a concurrently issued certificate is either found here or rejected by CheckKey.
//
// The user needs the revoke permission for the signer of each certificate. Having a certificate for the key does not prove
// ownership of the key, because anyone who can read a CSR can resubmit it.
func (c *creation) revokeKey(ctx context.Context, revokedTarget target) error {
	if revokedTarget.chain == nil {
		warning.AddWarning(ctx, "", "the key of this serial number is unknown, so its other certificates stay valid; revoke the certificate file instead")
		return nil
	}
	records, err := c.config.Index.find(ctx, hasKey(revokedTarget.chain[0]))
	if err != nil {
		return apierrors.NewServiceUnavailable(fmt.Sprintf("certificate %s is revoked, but other certificates of its key may be valid; repeat the request: %v",
			revokedTarget.status.SerialNumber, err))
	}
	var forbidden []string
	for _, record := range records {
		certificate, err := certs.ParseStored(record.Spec.Certificate)
		if err != nil || bytes.Equal(certificate.RawTBSCertificate, revokedTarget.chain[0].RawTBSCertificate) {
			continue
		}
		if series := record.Spec.SelfRenewal; c.config.Clock.Now().After(certificate.NotAfter) && (series == nil || c.origins.Has(series.Origin)) {
			continue
		}
		err = c.revokeOther(ctx, certificate, pkiv1alpha1.ReasonKeyCompromise)
		switch serial := certs.Serial(certificate.SerialNumber); {
		case err == nil:
			warning.AddWarning(ctx, "", "also revoked certificate "+serial+", which has the same key")
		case apierrors.IsAlreadyExists(err):
		case apierrors.IsInvalid(err):
			warning.AddWarning(ctx, "", fmt.Sprintf("certificate %s has the same key, but cannot be revoked here: %v", serial, err))
		case apierrors.IsForbidden(err):
			forbidden = append(forbidden, serial)
		default:
			return err
		}
	}
	if len(forbidden) > 0 {
		return apierrors.NewForbidden(schema.GroupResource{Group: c.config.Group, Resource: "certificaterevocations"}, "",
			fmt.Errorf("certificate %s is revoked, but the user is not permitted to revoke these certificates of the same key: %s",
				revokedTarget.status.SerialNumber, strings.Join(forbidden, ", ")))
	}
	return nil
}

// CheckKey returns an error if a certificate's key is compromised, or if this replica cannot rule that out.
func (m *Mirror) CheckKey(ctx context.Context, certificate *x509.Certificate) error {
	if err := m.Confirm(ctx); err != nil {
		return err
	}
	if m.Compromised(certificate.PublicKey) {
		return &signing.Refusal{Reason: signing.KeyCompromisedReason, Message: "a certificate for this key was revoked for keyCompromise; use a new key"}
	}
	return nil
}
