// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package caclient

import (
	"context"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pinnace-io/pinnace/internal/files/userfile"
	pkiclient "github.com/pinnace-io/pinnace/internal/pki/client"
	certrecords "github.com/pinnace-io/pinnace/internal/pki/records"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// UserOf returns the user whose login a revocation has ended, or "".
func UserOf(revocation *pkiv1alpha1.CertificateRevocation) string {
	chain, _, err := userfile.StoredCertificates([]byte(revocation.Spec.Certificate))
	if err != nil || !revocation.Status.Login {
		return ""
	}
	return chain[0].Subject.CommonName
}

// CountRequested counts the valid certificates that a user has requested or enrolled. inGrace counts the user's series
// that have none, but can still renew.
func CountRequested(ctx context.Context, pki pkiclient.Interface, user string) (valid, inGrace int, _ error) {
	keys, err := ReadKeys(ctx, pki)
	if err != nil && !apierrors.IsForbidden(err) {
		return 0, 0, err
	}
	now, filter := time.Now(), Filter{Issuers: keys.Issuers()}
	current, expired := sets.New[string](), sets.New[string]()
	records := certrecords.Client{API: pki.IssuedCertificates()}
	for record, err := range records.Scan(ctx, fields.OneTermEqualSelector("spec.requester", user)) {
		if err != nil {
			return 0, 0, err
		}
		series := record.Spec.SelfRenewal
		switch {
		case filter.Issuers.StateOf(record, now) == pkiv1alpha1.StateValid:
			valid++
			if series != nil {
				current.Insert(series.Origin)
			}
		case keys.isInGracePeriod(record, now):
			expired.Insert(series.Origin)
		}
	}
	return valid, expired.Difference(current).Len(), nil
}
