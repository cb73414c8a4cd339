// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package caclient

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/util/retry"

	"github.com/pinnace-io/pinnace/internal/sleep"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

const (
	authorityPoll = 200 * time.Millisecond
	// newCredentialsTimeout is how long to wait for a new admin.kubeconfig after the server has rejected the previous one.
	newCredentialsTimeout = 15 * time.Second
	// noKeyID is a key ID that passes validation in a CertificateAuthority spec but matches no key.
	noKeyID = "0000000000000000"
)

var errRejected = errors.New("the server no longer accepts your credentials, or has a new root")

// Refresh forces the server to reconcile a CA, and returns the new status. Call it before changing the CA's keys, because the
// stored status can list keys that the CA no longer has, for example after an etcd restore. A request to rotate such a key would
// do nothing, but would appear to have succeeded.
func (a *Authorities) Refresh(ctx context.Context, name string) (*pkiv1alpha1.CertificateAuthority, error) {
	authority, err := a.touch(ctx, name)
	if err != nil {
		return nil, err
	}
	authority, err = a.poll(ctx, authority, "report the keys of CA "+name, func(*pkiv1alpha1.CertificateAuthority) bool { return true })
	if err != nil {
		return nil, fmt.Errorf("%w; no key was changed", err)
	}
	return authority, nil
}

// touch adds or removes the dummy ID noKeyID. This increments metadata.generation, and has no other effect.
func (a *Authorities) touch(ctx context.Context, name string) (*pkiv1alpha1.CertificateAuthority, error) {
	return a.update(ctx, name, func(authority *pkiv1alpha1.CertificateAuthority) error {
		if ids := &authority.Spec.RetireKeyIDs; slices.Contains(*ids, noKeyID) {
			*ids = slices.DeleteFunc(*ids, func(id string) bool { return id == noKeyID })
		} else {
			*ids = append(*ids, noKeyID)
		}
		return nil
	})
}

func (a *Authorities) update(ctx context.Context, name string, change func(*pkiv1alpha1.CertificateAuthority) error) (authority *pkiv1alpha1.CertificateAuthority, err error) {
	err = retry.RetryOnConflict(retry.DefaultRetry, func() error {
		if authority, err = a.Get(ctx, name); err != nil {
			return err
		}
		if err := change(authority); err != nil {
			return err
		}
		authority, err = a.pki.CertificateAuthorities().Update(ctx, authority, metav1.UpdateOptions{})
		return err
	})
	return authority, err
}

// await is like poll, but on failure it tells the user that the spec change remains in effect.
func (a *Authorities) await(ctx context.Context, authority *pkiv1alpha1.CertificateAuthority, goal string, isDone func(*pkiv1alpha1.CertificateAuthority) bool) (*pkiv1alpha1.CertificateAuthority, error) {
	authority, err := a.poll(ctx, authority, goal, isDone)
	if err != nil {
		return nil, fmt.Errorf(`%w; the request stays in effect, so check its result with "pinnace ca list"`, err)
	}
	return authority, nil
}

// poll waits until the server has observed the CA's latest spec and isDone returns true. It keeps waiting if the CA's status
// reports an error, because the server retries.
func (a *Authorities) poll(ctx context.Context, authority *pkiv1alpha1.CertificateAuthority, goal string, isDone func(*pkiv1alpha1.CertificateAuthority) bool) (*pkiv1alpha1.CertificateAuthority, error) {
	name, generation := authority.Name, authority.Generation
	var reported string
	var rejection error
	start := time.Now()
	for accepted := start; ; {
		status := "Waiting for the server to " + goal
		authority, err := a.Get(ctx, name)
		if isRejected(err) {
			rejection = err
		} else if ctx.Err() == nil {
			accepted, rejection = time.Now(), nil
		}
		switch {
		case rejection != nil &&
			(a.Reconnect == nil || ctx.Err() != nil || time.Since(accepted) > newCredentialsTimeout):
			return nil, fmt.Errorf("%w (%w); a standalone server writes a new admin.kubeconfig to its data directory",
				errRejected, rejection)
		case ctx.Err() != nil:
			return nil, fmt.Errorf("%w while waiting for the server to %s", context.Cause(ctx), goal)
		case isRejected(err):
			status = "Waiting for a new login in the kubeconfig, because the previous one no longer works"
			if next, err := a.Reconnect(ctx); err == nil {
				a.client, a.pki = next.client, next.pki
				status = reported
			}
		case err != nil:
			status += ": " + err.Error()
		case authority.Status.ObservedGeneration >= generation && isDone(authority):
			return authority, nil
		case authority.Status.Message != "":
			status += ": " + authority.Status.Message
		}
		if status != reported && time.Since(start) > firstPoll {
			a.report("%s", status)
			reported = status
		}
		sleep.For(ctx, authorityPoll)
	}
}

// isRejected reports whether err means that the client or the server no longer trusts the other side. This includes Forbidden
// errors: if the server does not accept the CA of a client certificate, the client omits the certificate and becomes anonymous.
func isRejected(err error) bool {
	_, untrusted := errors.AsType[*tls.CertificateVerificationError](err)
	return untrusted || apierrors.IsUnauthorized(err) || apierrors.IsForbidden(err)
}
