// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package caclient

import (
	"context"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	pkiclient "github.com/pinnace-io/pinnace/internal/pki/client"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

var hostSyntax = regexp.MustCompile(`^(\*\.)?[\pL\pM\pN_-]+(\.[\pL\pM\pN_-]+)+\.?$`)

// HostName returns the DNS name in a command-line argument: one that follows "dns/", or that has a dot and is neither a
// file nor the name of a revocation.
func HostName(argument string) (_ string, found bool) {
	name, found := strings.CutPrefix(argument, "dns/")
	found = isMissing(argument) && (found || (hostSyntax.MatchString(name) && !revocationSyntax.MatchString(name)))
	return strings.TrimSuffix(name, "."), found
}

// HasHost reports whether the SANs of a record or a token include exactly the given DNS name.
func HasHost(sans []string, name string) bool {
	return slices.ContainsFunc(sans, func(san string) bool { return comparableName(san) == comparableName("DNS:"+name) })
}

// RecordsOfHost returns the certificates with a DNS name that a revocation for the given reason would change, in order
// of expiry. Of the expired ones, it returns only the last of a series, which may come back in a grace period.
// anyRevoked is true if it has left out a revoked one.
func RecordsOfHost(
	ctx context.Context, pki pkiclient.Interface, name string, reason pkiv1alpha1.RevocationReason,
) (records []*pkiv1alpha1.IssuedCertificate, anyRevoked bool, _ error) {
	if name == "" {
		return nil, false, nil // the filter would match every record
	}
	now, last := time.Now(), map[string]*pkiv1alpha1.IssuedCertificate{}
	err := EachRecord(ctx, pki, Filter{DNSName: name}, now, func(record *pkiv1alpha1.IssuedCertificate) error {
		if status := record.Status; status.RevocationTime != nil &&
			(reason != pkiv1alpha1.ReasonKeyCompromise || status.RevocationReason == reason) {
			anyRevoked = true
			return nil
		}
		record = record.DeepCopy() // do not keep its whole page
		if !now.After(record.Spec.NotAfter.Time) {
			records = append(records, record)
		}
		if series := record.Spec.SelfRenewal; series != nil && reason != pkiv1alpha1.ReasonSuperseded &&
			(last[series.Origin] == nil || byExpiry(last[series.Origin], record) < 0) {
			last[series.Origin] = record
		}
		return nil
	})
	maps.DeleteFunc(last, func(_ string, record *pkiv1alpha1.IssuedCertificate) bool {
		return !now.After(record.Spec.NotAfter.Time)
	})
	records = slices.AppendSeq(records, maps.Values(last))
	slices.SortStableFunc(records, byExpiry)
	return records, anyRevoked, err
}

func byExpiry(a, b *pkiv1alpha1.IssuedCertificate) int {
	return a.Spec.NotAfter.Compare(b.Spec.NotAfter.Time)
}
