// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controller

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/printable"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// missingKeys returns the intermediate CA keys that a user has replaced, but whose certificates may still be valid. Clients still
// accept those certificates through the root CA. A key that is now configured for another CA in allCAs is not missing, because it
// can still sign its CRL.
func (r rotation) missingKeys(ctx context.Context, allCAs []Authority) []pkiv1alpha1.AuthorityKey {
	resolved := func(key pkiv1alpha1.AuthorityKey) bool {
		return slices.ContainsFunc(allCAs, func(a Authority) bool { return a.Ring.Has(key.ID) }) || !r.now.Before(key.NotAfter.Time)
	}
	missing := slices.DeleteFunc(slices.Clone(r.object.Status.MissingKeys), func(key pkiv1alpha1.AuthorityKey) bool {
		return resolved(key) || key.NextPhaseTime == nil || !r.now.Before(key.NextPhaseTime.Time)
	})
	for _, key := range r.object.Status.Keys {
		removedByServer := r.Ring.HasOrHad(key.ID) && !r.Ring.RemovedAt.IsZero()
		if resolved(key) || isRootKey(key) || removedByServer {
			continue
		}
		key.NextPhaseTime = &metav1.Time{Time: earliest(r.latestPossibleExpiry(), key.NotAfter.Time).Truncate(time.Second)}
		klog.FromContext(ctx).Error(nil, "The key of a CA is missing", "authority", r.Name, "problem", describeMissing(key))
		missing = append(missing, key)
	}
	return missing
}

// isRootKey reports whether the key belongs to a self-signed root CA. Replacing such a key invalidates its certificates.
func isRootKey(key pkiv1alpha1.AuthorityKey) bool {
	roots, _, err := userfile.Certificates([]byte(key.Root))
	return err == nil && certs.KeyID(roots[0]) == key.ID && bytes.Equal(roots[0].RawSubject, roots[0].RawIssuer)
}

func describeMissing(key pkiv1alpha1.AuthorityKey) string {
	return fmt.Sprintf("key %s of %q was replaced, so its certificates have no CRL and cannot be revoked, although they may be valid until %s; "+
		"add its files as another authority without signers, or have its issuer revoke it", key.ID, key.Subject, printable.Time(key.NextPhaseTime.Time))
}
