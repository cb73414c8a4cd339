// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package caclient

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"

	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/certs"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// PlanRetirement returns the removal of the keys of a CA that no longer sign. It changes no key.
func (a *Authorities) PlanRetirement(ctx context.Context, name string) (Removal, error) {
	authority, err := a.Refresh(ctx, name)
	if err != nil {
		return Removal{}, err
	}
	retiring := slices.DeleteFunc(slices.Clone(authority.Status.Keys), func(key pkiv1alpha1.AuthorityKey) bool {
		return key.Phase != pkiv1alpha1.KeyRetiring
	})
	if len(retiring) == 0 && len(KeyIDs(authority, pkiv1alpha1.KeyPending)) > 0 {
		return Removal{}, fmt.Errorf("the old key of CA %s still signs; wait for the switch, "+
			"or rotate with --publish-for=0s to switch now", name)
	}
	return Removal{authority, retiring}, nil
}

// Retire carries out a plan, and waits until no replica trusts the removed keys. loginEnded is true if the client's
// login or its trust in the server depended on them.
func (a *Authorities) Retire(ctx context.Context, plan Removal) (_ Removal, loginEnded bool, err error) {
	plan.CertificateAuthority, err = a.update(ctx, plan.Name, func(authority *pkiv1alpha1.CertificateAuthority) error {
		if len(plan.Removed) > 0 {
			authority.Spec.RetireKeyIDs = plan.RemovedIDs()
		}
		return nil
	})
	if err != nil {
		return Removal{}, false, err
	}
	removal, err := a.AwaitRemoval(ctx, plan)
	// The wait for a new login may have used up the command's time.
	if !errors.Is(err, errRejected) || !a.isRemoved(context.WithoutCancel(ctx), plan) {
		return removal, false, err
	}
	plan.Status.Keys = slices.DeleteFunc(plan.Status.Keys, func(key pkiv1alpha1.AuthorityKey) bool {
		return slices.Contains(plan.RemovedIDs(), key.ID)
	})
	return plan, true, nil
}

// isRemoved reports whether the roots that a standalone server shows to anyone lack the removed keys.
func (a *Authorities) isRemoved(ctx context.Context, removal Removal) bool {
	config := rest.CopyConfig(a.client.Config)
	config.Insecure = false
	address, err := AddressOf(config)
	roots, active := removal.rootsAndActive()
	if err != nil || active == nil || a.InCluster() {
		return false
	}
	if address.Roots != "" || a.client.Config.Insecure {
		address = address.withRoots(slices.Concat(address.roots(), roots))
	}
	current, _ := address.server().RootsOfCA(ctx, active)
	return len(current) > 0 && !slices.ContainsFunc(current, func(root *x509.Certificate) bool {
		return slices.Contains(removal.RemovedIDs(), certs.KeyID(root))
	})
}

// rootsAndActive returns the roots in the CA's status, and that of its Active key or nil.
func (r Removal) rootsAndActive() (roots []*x509.Certificate, active *x509.Certificate) {
	roots, _ = rootsOf(r.CertificateAuthority)
	for _, root := range roots {
		if slices.Contains(KeyIDs(r.CertificateAuthority, pkiv1alpha1.KeyActive), certs.KeyID(root)) {
			active = root
		}
	}
	return roots, active
}
