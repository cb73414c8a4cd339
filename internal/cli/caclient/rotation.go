// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package caclient

import (
	"context"
	"errors"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// Rotate requests a new CA key and waits until its root certificate is published. If a key is already pending, Rotate only
// updates the time at which that key starts signing. If publishFor is nil, a new key gets the server's default delay, and a
// pending key keeps its start time.
func (a *Authorities) Rotate(ctx context.Context, name string, publishFor *metav1.Duration) (*pkiv1alpha1.CertificateAuthority, error) {
	if _, err := a.Refresh(ctx, name); err != nil {
		return nil, err
	}
	var replaced string
	var pending []string
	authority, err := a.update(ctx, name, func(authority *pkiv1alpha1.CertificateAuthority) error {
		active := KeyIDs(authority, pkiv1alpha1.KeyActive)
		switch {
		case len(active) == 0:
			return fmt.Errorf("CA %s has no active key. %s", name, authority.Status.Message)
		case authority.Status.FromFiles:
			return fmt.Errorf("CA %s comes from files, so the server cannot rotate it: replace the files of an intermediate, "+
				"or add another authority and move the signers to it", name)
		case !authority.Status.Generated && name == keyring.OwnAuthority:
			return fmt.Errorf("CA %s comes from files, so the server cannot rotate it", name)
		case !authority.Status.Generated:
			return fmt.Errorf(`the server did not generate CA %s, so it cannot rotate it alone: run "pinnace ca csr %[1]s", `+
				"and import the certificate for that CSR", name)
		case slices.ContainsFunc(authority.Status.Keys, func(key pkiv1alpha1.AuthorityKey) bool {
			return key.Imported && key.Phase == pkiv1alpha1.KeyPending
		}):
			return fmt.Errorf("CA %s is about to switch to an imported key; to change the time, import it again with --publish-for", name)
		}
		replaced, pending = active[0], KeyIDs(authority, pkiv1alpha1.KeyPending)
		if inProgress := authority.Spec.RotateKeyID == replaced || len(pending) > 0; publishFor != nil || !inProgress {
			authority.Spec.PublishFor = publishFor
		}
		authority.Spec.RotateKeyID = replaced
		return nil
	})
	if err != nil {
		return nil, err
	}
	if len(pending) > 0 {
		a.report(`Warning: CA %s is already being rotated, so no further key is generated. Backups and other copies may have key %s; `+
			`if one has leaked, run "pinnace ca replace" instead`, name, pending[0])
	}
	atOnce := authority.Spec.PublishFor != nil && authority.Spec.PublishFor.Duration == 0
	return a.await(ctx, authority, "publish the new root", func(authority *pkiv1alpha1.CertificateAuthority) bool {
		switched := !slices.Contains(KeyIDs(authority, pkiv1alpha1.KeyActive), replaced)
		// With --publish-for=0, also wait until the new key signs, so that the old key can be retired right away.
		return !authority.Status.Progressing && (switched || (!atOnce && len(KeyIDs(authority, pkiv1alpha1.KeyPending)) > 0))
	})
}

// Removal is a CA together with the keys that it no longer trusts.
type Removal struct {
	*pkiv1alpha1.CertificateAuthority
	Removed []pkiv1alpha1.AuthorityKey
}

// RemovedIDs returns the IDs of the removed keys.
func (r Removal) RemovedIDs() (ids []string) {
	for _, key := range r.Removed {
		ids = append(ids, key.ID)
	}
	return ids
}

// PlanReplacement returns the removal of the keys that the server can discard after a leak. The CA must come from Refresh, so
// that its key list is current. An Active key that the user provided stays. With keepExternal, so do keys in a device.
func PlanReplacement(authority *pkiv1alpha1.CertificateAuthority, keepExternal bool) Removal {
	status := authority.Status
	return Removal{authority, slices.DeleteFunc(slices.Clone(status.Keys), func(key pkiv1alpha1.AuthorityKey) bool {
		inFiles := !status.Generated && !key.Imported && key.Phase == pkiv1alpha1.KeyActive
		return inFiles || (keepExternal && key.Program != "")
	})}
}

// Replace asks the server to carry out the results of PlanReplacement.
func (a *Authorities) Replace(ctx context.Context, removals []Removal) error {
	withOwn := slices.ContainsFunc(removals, func(removal Removal) bool { return removal.Name == keyring.OwnAuthority })
	requests := map[string][]string{}
	for _, removal := range removals {
		target := removal.Name
		if withOwn {
			// Send all key IDs in one request. Replacing the server's own CA invalidates the user's credentials, so a later
			// request would fail.
			target = keyring.OwnAuthority
		}
		requests[target] = append(requests[target], removal.RemovedIDs()...)
	}
	for name, ids := range requests {
		updated, err := a.update(ctx, name, func(authority *pkiv1alpha1.CertificateAuthority) error {
			all := slices.Concat(authority.Spec.ReplaceKeyIDs, ids)
			slices.Sort(all)
			authority.Spec.ReplaceKeyIDs = slices.Compact(all)
			return nil
		})
		if err != nil {
			return fmt.Errorf("requesting the replacement of CA %s: %w", name, err)
		}
		if slices.ContainsFunc(ids, func(id string) bool { return !slices.Contains(updated.Spec.ReplaceKeyIDs, id) }) {
			return errors.New("the server did not store the request: an admission webhook changed it, " +
				"or this version of the server cannot replace a CA; delete that webhook, or upgrade the server")
		}
	}
	return nil
}

// AwaitRemoval waits until no replica trusts the removed keys. It returns a Removal that has the CA's new status.
func (a *Authorities) AwaitRemoval(ctx context.Context, removal Removal) (_ Removal, err error) {
	ids, goal := removal.RemovedIDs(), fmt.Sprintf("remove the previous keys of CA %s from all trust bundles and replicas", removal.Name)
	removal.CertificateAuthority, err = a.await(ctx, removal.CertificateAuthority, goal, func(authority *pkiv1alpha1.CertificateAuthority) bool {
		return !authority.Status.Progressing && len(authority.Status.Keys) > 0 &&
			!slices.ContainsFunc(authority.Status.Keys, func(key pkiv1alpha1.AuthorityKey) bool { return slices.Contains(ids, key.ID) })
	})
	return removal, err
}
