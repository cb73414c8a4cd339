// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package caclient

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apiserver/pkg/authentication/user"

	"github.com/pinnace-io/pinnace/internal/pki/acmecred"
	certrecords "github.com/pinnace-io/pinnace/internal/pki/records"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// Progress counts the machines of a CA. It counts certificates as one machine if they have the same key, are in one series
// of self-renewals, or were ordered by one ACME account for the same names.
type Progress struct {
	// Machines have a valid certificate, and Moved of them have one from the CA's newest key.
	Machines int `json:"machines"`
	Moved    int `json:"moved"`
	// Expired are the other self-renewing machines that are not revoked, and whose certificate is from an older key.
	Expired int `json:"expired"`
}

// Progress reads all records to count the machines of a CA.
func (a *Authorities) Progress(ctx context.Context, authority *pkiv1alpha1.CertificateAuthority) (p Progress, _ error) {
	newest := slices.Concat(KeyIDs(authority, pkiv1alpha1.KeyPending), KeyIDs(authority, pkiv1alpha1.KeyActive))
	issuers := certrecords.IssuersOf(*authority)
	type certificate struct {
		key          string
		issued       time.Time
		valid, moved bool
	}
	now, latest := time.Now(), map[string]certificate{}
	err := EachRecord(ctx, a.pki, Filter{}, now, func(record *pkiv1alpha1.IssuedCertificate) error {
		keys := issuers.OfRecord(record)
		moved, fromCA := keys.Has(cmp.Or(newest...)), len(keys) > 0
		series, state := record.Name, record.State(now)
		if record.Spec.SelfRenewal != nil {
			series = record.Spec.SelfRenewal.Origin
		} else if account := record.Spec.Request.ACMEAccount; account != "" {
			series = fmt.Sprint(account, slices.Sorted(slices.Values(record.Spec.SubjectAltNames)))
		}
		lapsed := state == pkiv1alpha1.StateExpired && record.Spec.SelfRenewal == nil
		if !fromCA || state == pkiv1alpha1.StateRevoked || lapsed || isListener(record) {
			return nil
		}
		found := certificate{newIssuance(record, state).key, record.CreationTimestamp.Time, state == pkiv1alpha1.StateValid, moved}
		if other := latest[series]; (moved && !other.moved) || (moved == other.moved && !found.issued.Before(other.issued)) {
			latest[series] = found
		}
		return nil
	})
	if err != nil {
		return p, cmp.Or(context.Cause(ctx), err)
	}
	valid, moved, expired := sets.New[string](), sets.New[string](), sets.New[string]()
	for _, c := range latest {
		switch {
		case c.valid && c.moved:
			moved.Insert(c.key)
			valid.Insert(c.key)
		case c.valid:
			valid.Insert(c.key)
		case !c.moved:
			expired.Insert(c.key)
		}
	}
	return Progress{Machines: valid.Len(), Moved: moved.Len(), Expired: expired.Difference(valid).Len()}, nil
}

// isListener reports whether a certificate is that of the ACME listener, which keeps one from the previous key on purpose,
// and replaces it by itself.
func isListener(record *pkiv1alpha1.IssuedCertificate) bool {
	return record.Spec.Request.Name == acmecred.ListenerRequest && record.Spec.Requester == user.APIServerUser
}
