// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package enrollment

import (
	"cmp"
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"github.com/pinnace-io/pinnace/internal/cli/caclient"
)

// update refreshes the root certificates, and renews the certificate if it is due. Canceling renewalCtx stops only the renewal.
func (r fileTarget) update(ctx, renewalCtx context.Context, state renewalState) (result Result, err error) {
	defer func() { r.warnAboutLogin(state, result) }()
	result.SignerName, result.SelfRenewal = r.Signer, state.group.HasNoLogin()
	roots := state.bundles.Roots(r.Signer)
	// Update the roots now only if the signer stays the same. A new signer's roots are written later, with its certificate.
	if state.sameSigner {
		if result.CAUpdated, err = r.writeRoots(ctx, r.Files, state.chain, roots); err != nil {
			return result, err
		}
	}
	result.describe(r.Files, r.Key, state.chain[0], r.renewBefore(state.chain[0]))
	// A failure to update the extra files must not stop the renewal.
	extrasErr := r.updateExtras(ctx, state, &result)
	defer func() { err = errors.Join(err, extrasErr) }()
	if len(roots) == 0 && result.CAFile != "" {
		r.Report("Warning: not refreshing %s, because %v", result.CAFile, state.bundles.Missing(r.Signer))
	}
	due := r.isDue(state, roots)
	// The server accepts the key of a certificate as a credential only if the certificate is not revoked.
	if !state.group.HasNoLogin() {
		err = r.checkInstalled(ctx, state.group, r.Files, state.chain, roots)
	}
	switch revoked := isRevoked(err); {
	case revoked && r.Key.New && r.Force:
		r.Report("Warning: %v; requesting one for a new key", err)
		if state.key, err = r.keyAfterRevocation(ctx, r.Files, state.chain[0], state.key); err != nil {
			return result, err
		}
	case revoked:
		return result, r.revokedAdvice(err)
	case errors.Is(err, caclient.ErrRevocationUnknown):
		if due {
			r.Report("Not checking whether the certificate is revoked: %v", err)
		}
	case err != nil:
		return result, err
	}
	if !due {
		return result, nil
	}
	r.reloadBeforeApproval(state, extrasErr)
	if err := r.renew(renewalCtx, state, &result); err != nil {
		return result, err
	}
	r.Force = false
	extrasErr = r.updateExtras(ctx, state, &result)
	return result, nil
}

// revokedAdvice adds advice to err on how to replace a revoked certificate. The user must pass both --force and --new-key, so
// that a routine renewal with --new-key does not undo a revocation.
func (r *renewer) revokedAdvice(err error) error {
	if r.Key.RequestFile+r.Key.KeyFile != "" {
		return fmt.Errorf("%w\nits key may be compromised: remove %s and request a certificate for a new key", err, r.Files.Certificate())
	}
	return fmt.Errorf("%w\nits key may be compromised: to get a certificate for a new key, renew once with --force --new-key", err)
}

func (r *renewer) renew(ctx context.Context, state renewalState, result *Result) (err error) {
	old, key, roots := state.chain[0], state.key, state.bundles.Roots(r.Signer)
	if err := r.Files.CanWrite(roots, r.Key.New); err != nil {
		return err
	}
	if key == nil {
		if key, err = r.Key.generate(ctx, r.Files, cmp.Or(r.Key.Type, keyTypeOf(old.PublicKey))); err != nil {
			return err
		}
	} else if r.Key.New {
		r.Report("Using the existing key %s", key.path)
	}
	request, err := key.sign(templateOf(old, state.group.HasNoLogin()))
	if err != nil {
		return err
	}
	got, err := r.issueRenewal(ctx, &state, order{
		name: filepath.Base(string(r.Files)), files: r.Files, request: request, usages: usagesOf(old),
		previousCert: old, intermediates: state.chain[1:], roots: roots,
	})
	if err != nil {
		return r.Key.advise(ctx, r.Key.abandonIfRevoked(ctx, err, r.Files), r.Files)
	}
	chain := got.chain
	if got.csr != "" && (!r.Key.New || !r.Force) {
		if err := r.recheckRevocation(ctx, state.group, r.Files, state.chain, chain, roots); isRevoked(err) {
			return r.revokedAdvice(err)
		} else if err != nil {
			return err
		}
	}
	if roots, err = r.currentRoots(ctx, state.group, got, roots); err != nil {
		return err
	}
	result.SelfRenewal = r.renewsItself(ctx, state.client, state.group, got, key.private)
	if !state.group.HasNoLogin() || !result.SelfRenewal { // otherwise the saved server is current
		r.warnIfUnsaved(r.saveServer(ctx, r.Files, state.client, result.SelfRenewal))
	}
	updated, err := r.writeRoots(ctx, r.Files, state.chain, roots)
	if err != nil {
		return err
	}
	if err := r.writeCertificate(ctx, r.Files, chain); err != nil {
		return err
	}
	result.Issued, result.CSR, result.CAUpdated = true, got.csr, result.CAUpdated || updated
	result.describe(r.Files, r.Key, chain[0], r.renewBefore(chain[0]))
	result.untrusted = isUntrusted(chain, roots)
	r.saveIssued(ctx, r.Files, got, request)
	return nil
}

// requestedLifetime returns the duration that a CSR must request for the new certificate to have the same lifetime as the old
// one. It is an estimate for certificates whose request is not known. It returns zero if a CA's expiry
// shortened the old lifetime.
func requestedLifetime(chain, roots []*x509.Certificate) time.Duration {
	leaf := chain[0]
	if slices.ContainsFunc(slices.Concat(chain[1:], roots), func(ca *x509.Certificate) bool { return ca.NotAfter.Equal(leaf.NotAfter) }) {
		return 0
	}
	lifetime := leaf.NotAfter.Sub(leaf.NotBefore)
	if lifetime < shortLifetime {
		lifetime -= backdate
	}
	return min(max(lifetime, MinDuration), MaxDuration)
}
