// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package caclient

import (
	"cmp"
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/pki/certgen"
	"github.com/pinnace-io/pinnace/internal/pki/certid"
	"github.com/pinnace-io/pinnace/internal/pki/signername"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	"github.com/pinnace-io/pinnace/pkg/apis/signers"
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
		return slices.Contains(removal.RemovedIDs(), certid.Key(root))
	})
}

// rootsAndActive returns the roots in the CA's status, and that of its Active key or nil.
func (r Removal) rootsAndActive() (roots []*x509.Certificate, active *x509.Certificate) {
	roots, _ = rootsOf(r.CertificateAuthority)
	for _, root := range roots {
		if slices.Contains(KeyIDs(r.CertificateAuthority, pkiv1alpha1.KeyActive), certid.Key(root)) {
			active = root
		}
	}
	return roots, active
}

// CutOff describes the machines that could no longer reach the server after a planned removal, in alphabetical order.
// It omits certificates that are revoked, already renewed, or expired and past their grace period.
func (a *Authorities) CutOff(ctx context.Context, plan Removal) (machines []string, err error) {
	if len(plan.Removed) == 0 {
		return nil, nil
	}
	if !a.InCluster() { // only a standalone server has self-renewal and logins
		if machines, err = a.certificatesCutOff(ctx, plan); err != nil {
			return nil, err
		}
	}
	credentials, err := a.ACMECredentialsWithoutNewRoot(ctx, plan.CertificateAuthority)
	for _, credential := range credentials {
		machines = append(machines, "ACME credential "+credential+": its clients may trust the listener only through the previous root")
	}
	slices.Sort(machines)
	return machines, err
}

// ACMECredentialsWithoutNewRoot names the credentials whose settings lack the newest root of a CA that signs the ACME
// listener's certificate. Nothing shows whether their clients got it later. A user who may not list credentials gets none.
func (a *Authorities) ACMECredentialsWithoutNewRoot(ctx context.Context, authority *pkiv1alpha1.CertificateAuthority) (names []string, _ error) {
	credentials, err := a.pki.ACMECredentials().List(ctx, metav1.ListOptions{})
	if apierrors.IsNotFound(err) || apierrors.IsForbidden(err) {
		return nil, nil
	} else if err != nil {
		return nil, cmp.Or(context.Cause(ctx), err)
	}
	var generated time.Time
	roots, _ := rootsOf(authority)
	for _, root := range roots {
		if t := root.NotBefore.Add(certgen.Backdate); t.After(generated) {
			generated = t
		}
	}
	if keys := authority.Status.Keys; len(keys) > 0 && IsIntermediate(keys[len(keys)-1]) {
		if len(roots) == 1 {
			return nil, nil
		}
		generated = time.Now() // nothing says when that root was published
	}
	for _, credential := range credentials.Items {
		hasClients := credential.Status.Grant.State != pkiv1alpha1.GrantWithdrawn
		if hasClients && UsesSigner(authority, credential.Status.ServingSignerName) && !credential.CreationTimestamp.After(generated) {
			names = append(names, credential.Name)
		}
	}
	return names, nil
}

func (a *Authorities) certificatesCutOff(ctx context.Context, plan Removal) (_ []string, err error) {
	defer time.AfterFunc(firstPoll, func() {
		a.report("Waiting for the server to list the certificate records, to find the machines that this cuts off")
	}).Stop()
	keys, err := ReadKeys(ctx, a.pki)
	if err != nil {
		return nil, cmp.Or(context.Cause(ctx), err)
	}
	newRootSince, err := a.newServerRootSince(ctx, plan)
	if err != nil {
		return nil, cmp.Or(context.Cause(ctx), err)
	}
	now, machines, issuers := time.Now(), map[string]string{}, issuersOf(*plan.CertificateAuthority)
	filter, renewed := Filter{Issuers: keys.Issuers()}, sets.New[string]()
	err = EachRecord(ctx, a.pki, filter, now, func(record *pkiv1alpha1.IssuedCertificate) error {
		spec := record.Spec
		inGrace := keys.isInGracePeriod(record, now) && len(filter.Issuers.OfRecord(record)) > 0
		if !inGrace && filter.StateOf(record, now) != pkiv1alpha1.StateValid {
			return nil
		}
		if spec.SelfRenewal != nil {
			renewed.Insert(spec.SelfRenewal.Renews)
		}
		name, renews := cmp.Or(append(spec.SubjectAltNames, spec.Subject)...), spec.SelfRenewal != nil
		removed := issuers.OfRecord(record).has(plan.RemovedIDs()...)
		switch {
		case removed && inGrace:
			machines[record.Name] = name + ": its certificate is from the previous key, and has expired but is in its grace period"
		case removed && (renews || plan.Name == signers.OwnAuthority):
			machines[record.Name] = name + ": its certificate is from the previous key"
		case renews && !record.CreationTimestamp.After(newRootSince):
			// A machine saves the server's roots with each certificate. Doing so in between leaves no record.
			machines[record.Name] = name + ": it may trust the server only through the previous root"
		}
		return nil
	})
	var renewals map[string]Renewal
	if err == nil && len(machines) > 0 {
		renewals, err = findRenewals(ctx, a.pki, Filter{}, now, false)
	}
	if err != nil {
		return nil, cmp.Or(context.Cause(ctx), err)
	}
	for name := range renewed.Union(sets.KeySet(renewals)) {
		delete(machines, name)
	}
	return slices.Collect(maps.Values(machines)), nil
}

// isInGracePeriod reports whether a certificate has expired, but can still renew itself.
func (k Keys) isInGracePeriod(record *pkiv1alpha1.IssuedCertificate, now time.Time) bool {
	if record.Spec.SelfRenewal == nil || record.State(now) != pkiv1alpha1.StateExpired {
		return false
	}
	for _, signer := range []string{record.Spec.SignerName, signername.Wildcard(record.Spec.SignerName)} {
		for _, authority := range k.list.Items {
			if slices.Contains(authority.Status.SignerNames, signer) {
				return now.Sub(record.Spec.NotAfter.Time) <= authority.Status.RenewalGracePeriods[signer].Duration
			}
		}
	}
	return false
}

// newServerRootSince returns when the CA's Active key was generated, or the zero time if machines do not verify
// the server with that CA.
func (a *Authorities) newServerRootSince(ctx context.Context, plan Removal) (time.Time, error) {
	chain, err := a.client.ServingChain(ctx)
	roots, active := plan.rootsAndActive()
	// Without a client certificate, the user may be behind a proxy that hides the certificate that machines see.
	config := a.client.Config
	mayBeHidden := plan.Name == signers.OwnAuthority && config.CertFile == "" && len(config.CertData) == 0
	if err != nil || active == nil {
		return time.Time{}, err
	}
	mayCertifyServer := mayBeHidden || RootOf(chain, roots) != nil
	if !mayCertifyServer {
		return time.Time{}, nil
	}
	return active.NotBefore.Add(certgen.Backdate), nil
}
