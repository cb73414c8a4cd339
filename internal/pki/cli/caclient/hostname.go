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
	found = isMissing(argument) && (found || hostSyntax.MatchString(name) && !revocationSyntax.MatchString(name))
	return strings.TrimSuffix(name, "."), found
}

// RecordsOfHost returns the unrevoked certificates that have exactly the given DNS name, in order of expiry. Of the
// expired ones, it returns only the last of a series, which may come back in a grace period.
func RecordsOfHost(
	ctx context.Context, pki pkiclient.Interface, name string, now time.Time,
) (records []*pkiv1alpha1.IssuedCertificate, _ error) {
	isName := func(san string) bool { return comparableName(san) == comparableName("DNS:"+name) }
	last := map[string]*pkiv1alpha1.IssuedCertificate{}
	err := EachRecord(ctx, pki, Filter{}, now, func(record *pkiv1alpha1.IssuedCertificate) error {
		if !slices.ContainsFunc(record.Spec.SubjectAltNames, isName) {
			return nil
		}
		record = record.DeepCopy() // do not keep its whole page
		if record.State(now) == pkiv1alpha1.StateValid {
			records = append(records, record)
		}
		if series := record.Spec.SelfRenewal; series != nil && record.Status.RevocationTime == nil &&
			(last[series.Origin] == nil || byExpiry(last[series.Origin], record) < 0) {
			last[series.Origin] = record
		}
		return nil
	})
	maps.DeleteFunc(last, func(_ string, record *pkiv1alpha1.IssuedCertificate) bool {
		return record.State(now) != pkiv1alpha1.StateExpired
	})
	records = slices.AppendSeq(records, maps.Values(last))
	slices.SortStableFunc(records, byExpiry)
	return records, err
}

func byExpiry(a, b *pkiv1alpha1.IssuedCertificate) int {
	return a.Spec.NotAfter.Compare(b.Spec.NotAfter.Time)
}
