// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package issuance

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"time"

	"golang.org/x/sync/singleflight"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// A request waits for up to keyTimeout until this replica and the leader use the same key. It compares them every keyPeriod.
const (
	keyTimeout = 5 * time.Second
	keyPeriod  = 250 * time.Millisecond
)

// Signers is this replica's copy of the signers that the controllers use.
type Signers struct {
	Current func() *signing.Signers
	// Refresh loads the changes that other replicas have made to the CAs.
	Refresh func(context.Context) error
	// AutoApprove is true if the approving controller is enabled. Approval rules apply only then.
	AutoApprove bool

	refreshes singleflight.Group
}

// Find returns the signer for a name, or nil. The receiver may be nil.
func (s *Signers) Find(name string) *signing.Signer {
	if s == nil {
		return nil
	}
	return s.Current().Find(name)
}

// GrantsLogins reports whether client certificates from the CA with a chain may log in. The receiver may be nil.
func (s *Signers) GrantsLogins(chain []*x509.Certificate) bool {
	return s != nil && s.Current().GrantsLogins(chain)
}

// refresh calls Refresh, and returns early if ctx is done. Concurrent requests share one call, so none of them can cancel it.
func (s *Signers) refresh(ctx context.Context) error {
	select {
	case result := <-s.refreshes.DoChan("", func() (any, error) { return nil, s.Refresh(context.WithoutCancel(ctx)) }):
		return result.Err
	case <-ctx.Done():
		return nil
	}
}

// findSigner returns a signer whose key may sign now.
//
// Only the leader rotates CAs, and other replicas poll for its changes. So a replica may hold a key that has since been replaced,
// or one that the leader has not published yet. The status of the CertificateAuthority, which the leader writes after the trust
// bundles and for which the commands wait, decides.
func (c *Config) findSigner(ctx context.Context, name string) (*signing.Signer, error) {
	ctx, cancel := context.WithTimeout(ctx, keyTimeout)
	defer cancel()
	for {
		signer := c.Signers.Find(name)
		if signer == nil {
			return nil, &refusal{pkiv1alpha1.CauseSignerNotServed, fmt.Sprintf("this server does not run signer %q", name)}
		}
		if err := signer.CheckSuspended(); err != nil {
			return nil, err
		}
		if err := signer.Paused(); err != nil {
			return nil, err
		}
		if c.SingleReplica {
			return signer, nil
		}
		// The status shows the key as Pending for a moment after a switch. Its root has been published by then.
		phase, err := c.keyPhase(ctx, signer)
		if err != nil || phase == pkiv1alpha1.KeyActive || phase == pkiv1alpha1.KeyPending {
			return signer, err
		}
		err = c.Signers.refresh(ctx)
		if c.Signers.Find(name) != signer {
			continue
		}
		select {
		case <-time.After(keyPeriod):
		case <-ctx.Done():
			return nil, errors.Join(fmt.Errorf("this replica has key %s of CA %q, which the leader does not report as active", signer.KeyID(), signer.Authority()), err)
		}
	}
}

// checkKeyTrusted returns an error if the signer's key was retired while the request was in flight.
func (c *Config) checkKeyTrusted(ctx context.Context, signer *signing.Signer) error {
	if c.SingleReplica && c.Signers.Find(signer.Name()) == signer {
		return nil
	}
	phase, err := c.keyPhase(ctx, signer)
	if err == nil && phase == "" {
		return fmt.Errorf("key %s of CA %q was retired during the request; repeat it", signer.KeyID(), signer.Authority())
	}
	return err
}

// keyPhase reads the phase of the signer's key from etcd. It is empty if the leader does not report that key.
func (c *Config) keyPhase(ctx context.Context, signer *signing.Signer) (pkiv1alpha1.KeyPhase, error) {
	obj, err := c.Authorities.Get(requestctx.WithServerUser(ctx), signer.Authority(), &metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		return "", nil
	} else if err != nil {
		return "", fmt.Errorf("reading CA %s: %w", signer.Authority(), err)
	}
	id := signer.KeyID()
	for _, key := range obj.(*pkiv1alpha1.CertificateAuthority).Status.Keys {
		if key.ID == id {
			return key.Phase, nil
		}
	}
	return "", nil
}
