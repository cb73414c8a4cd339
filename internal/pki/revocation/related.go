// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package revocation

import (
	"cmp"
	"context"
	"crypto/x509"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apiserver/pkg/warning"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/files/userfile"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

const (
	// relatedTimeout limits the revocation of the other certificates of a key or a series.
	relatedTimeout = 30 * time.Minute
)

// revokeRelated revokes the other certificates of the target's key and series. It finishes even if the request does not.
func (c *creation) revokeRelated(ctx context.Context, t target, reason pkiv1alpha1.RevocationReason) error {
	if reason == pkiv1alpha1.ReasonSuperseded && len(c.origins) == 0 {
		c.config.warnAboutValidRenewals(ctx, t.record)
		return nil
	}
	run := func(c *creation, warnings warning.Recorder) (keyErr error) {
		ctx, cancel := context.WithTimeout(warning.WithWarningRecorder(context.WithoutCancel(ctx), warnings), relatedTimeout)
		defer cancel()
		if reason == pkiv1alpha1.ReasonKeyCompromise {
			keyErr = c.revokeKey(ctx, t)
			// Renewals for other keys are not known to be compromised.
			reason = pkiv1alpha1.ReasonPrivilegeWithdrawn
		} else {
			keyErr = c.revokePredecessors(ctx, t, reason)
		}
		if keyErr != nil && !apierrors.IsForbidden(keyErr) {
			return keyErr
		}
		return cmp.Or(c.revokeRenewals(ctx, reason), keyErr)
	}
	loading := c.config.Index.awaitLoaded(ctx)
	if loading == nil {
		return run(c, untilDone{ctx})
	}
	background := &creation{endpoint: c.endpoint, validate: c.validate, options: c.options, origins: c.origins}
	go func() {
		if err := run(background, nil); err != nil {
			klog.FromContext(ctx).Error(err, "Failed to revoke the other certificates of a key or series", "serialNumber", t.status.SerialNumber)
		}
	}()
	return apierrors.NewServiceUnavailable(fmt.Sprintf("certificate %s is revoked, and its series can neither renew nor log in; "+
		"the server revokes the other certificates of the key and the series once it has indexed its records; "+
		"repeat the request to confirm that (%v)", t.status.SerialNumber, loading))
}

// untilDone drops the warnings for a request that has ended.
type untilDone struct{ request context.Context }

func (u untilDone) AddWarning(agent, text string) {
	if u.request.Err() == nil {
		warning.AddWarning(u.request, agent, text)
	}
}

// revokeOther revokes a certificate that is related to the one in the request.
func (c *creation) revokeOther(ctx context.Context, certificate *x509.Certificate, reason pkiv1alpha1.RevocationReason) error {
	revocation := &pkiv1alpha1.CertificateRevocation{Spec: pkiv1alpha1.CertificateRevocationSpec{
		Certificate: string(userfile.EncodeCertificates(certificate)), Reason: reason,
	}}
	t, err := c.config.complete(ctx, revocation)
	if err == nil {
		_, err = c.revoke(ctx, revocation, t)
	}
	return err
}
