// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package caclient

import (
	"cmp"
	"context"
	"crypto/x509"
	"maps"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	certrecords "github.com/pinnace-io/pinnace/internal/pki/records"
	"github.com/pinnace-io/pinnace/pkg/apis/certificates"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// CutOff is what would stop working after a planned removal.
type CutOff struct {
	// Machines has a description of each machine, in alphabetical order.
	Machines []string
	// PodsUntil is when the last pod certificate of the keys may expire. It is zero if none can be valid.
	PodsUntil time.Time
}

// CutOff finds what still depends on the keys of a planned removal. It omits certificates that are revoked, already
// renewed, or expired and past their grace period. PodsUntil is set even after an error.
func (a *Authorities) CutOff(ctx context.Context, plan Removal) (result CutOff, _ error) {
	if len(plan.Removed) == 0 {
		return result, nil
	}
	for _, key := range plan.Removed {
		if until := key.PodCertificatesUntil; until != nil && until.After(time.Now()) && until.After(result.PodsUntil) {
			result.PodsUntil = until.Time
		}
	}
	machines, err := a.certificatesCutOff(ctx, plan)
	if err != nil {
		return result, err
	}
	// This also finds a copy of an earlier admin.kubeconfig, whose certificate has no record.
	if login := a.client.LoginCertificate(); login != nil && plan.hasSigned(login) {
		machines[certs.Serial(login.SerialNumber)] = login.Subject.String() + ": your own login is from the previous key"
	}
	result.Machines = slices.Collect(maps.Values(machines))
	credentials, err := a.ACMECredentialsWithoutNewRoot(ctx, plan.CertificateAuthority)
	for _, credential := range credentials {
		result.Machines = append(result.Machines, "ACME credential "+credential+": its clients may trust the listener only through the previous root")
	}
	slices.Sort(result.Machines)
	return result, err
}

func (r Removal) hasSigned(certificate *x509.Certificate) bool {
	return slices.ContainsFunc(r.Removed, func(key pkiv1alpha1.AuthorityKey) bool {
		chain := certrecords.ChainOf(key)
		return len(chain) > 0 && certrecords.Signed(chain[0], certificate)
	})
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
		if t := root.NotBefore.Add(certs.Backdate); t.After(generated) {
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

// certificatesCutOff maps the names of records to descriptions of their machines.
func (a *Authorities) certificatesCutOff(ctx context.Context, plan Removal) (map[string]string, error) {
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
	now, machines, issuers := time.Now(), map[string]string{}, certrecords.IssuersOf(*plan.CertificateAuthority)
	filter, renewed := Filter{Issuers: keys.Issuers()}, sets.New[string]()
	err = EachRecord(ctx, a.pki, filter, now, func(record *pkiv1alpha1.IssuedCertificate) error {
		spec := record.Spec
		inGrace := keys.isInGracePeriod(record, now) && len(filter.Issuers.OfRecord(record)) > 0
		if isListener(record) || (!inGrace && filter.Issuers.StateOf(record, now) != pkiv1alpha1.StateValid) {
			return nil
		}
		if spec.SelfRenewal != nil {
			renewed.Insert(spec.SelfRenewal.Renews)
		}
		name, renews := cmp.Or(append(spec.SubjectAltNames, spec.Subject)...), spec.SelfRenewal != nil
		removed := issuers.OfRecord(record).Has(plan.RemovedIDs()...)
		switch {
		case removed && inGrace:
			machines[record.Name] = name + ": its certificate is from the previous key, and has expired but is in its grace period"
		case removed:
			machines[record.Name] = name + ": its certificate is from the previous key"
		case renews && !record.CreationTimestamp.After(newRootSince):
			// A machine saves the server's roots with each certificate. Doing so in between leaves no record.
			machines[record.Name] = name + ": it may trust the server only through the previous root"
		}
		return nil
	})
	var renewals map[string]Renewal
	if err == nil && len(machines) > 0 {
		renewals, err = findRenewals(ctx, a.pki, Filter{}, now, issuance.replaces)
	}
	if err != nil {
		return nil, cmp.Or(context.Cause(ctx), err)
	}
	for name := range renewed.Union(sets.KeySet(renewals)) {
		delete(machines, name)
	}
	return machines, nil
}

// isInGracePeriod reports whether a certificate has expired, but can still renew itself.
func (k Keys) isInGracePeriod(record *pkiv1alpha1.IssuedCertificate, now time.Time) bool {
	if record.Spec.SelfRenewal == nil || record.State(now) != pkiv1alpha1.StateExpired {
		return false
	}
	for _, signer := range []string{record.Spec.SignerName, certificates.SignerWildcard(record.Spec.SignerName)} {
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
	if a.InCluster() { // only a standalone server has self-renewal
		return time.Time{}, nil
	}
	chain, err := a.client.ServingChain(ctx)
	roots, active := plan.rootsAndActive()
	// Without a client certificate, the user may be behind a proxy that hides the certificate that machines see.
	config := a.client.Config
	mayBeHidden := plan.Name == keyring.OwnAuthority && config.CertFile == "" && len(config.CertData) == 0
	if err != nil || active == nil {
		return time.Time{}, err
	}
	mayCertifyServer := mayBeHidden || RootOf(chain, roots) != nil
	if !mayCertifyServer {
		return time.Time{}, nil
	}
	return active.NotBefore.Add(certs.Backdate), nil
}
