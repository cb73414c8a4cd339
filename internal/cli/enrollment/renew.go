// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package enrollment

import (
	"cmp"
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"math"
	"path/filepath"
	"slices"
	"time"

	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/cli/caclient"
	"github.com/pinnace-io/pinnace/internal/cli/certfiles"
)

const (
	// Kubernetes signers backdate NotBefore by 5 minutes. If the requested lifetime is below shortLifetime, they do not move
	// NotAfter back as well, so the validity period is 5 minutes longer than requested.
	backdate      = 5 * time.Minute
	shortLifetime = 8 * time.Hour
	// MinDuration is the shortest lifetime that a CSR can ask for.
	MinDuration = 10 * time.Minute
	// MaxDuration is the longest lifetime that a CSR can ask for.
	MaxDuration = math.MaxInt32 * time.Second
)

// Renewal replaces a certificate with a new one that has the same names, usages and lifetime. If Signer is empty, it uses the
// signer of the current certificate.
//
// client-go's certificate.Manager is not suitable here. It always replaces the key, and stores the key and certificate in one
// file. It also cannot approve its own CSR, or renew just once and exit.
type Renewal struct {
	Options
	Files certfiles.Set
	Key   KeySource
	// Extras selects more files to keep current.
	Extras Extras
	// Before is how long before expiry the certificate is renewed. Zero means a third of the certificate's lifetime.
	Before time.Duration
	// CheckInterval is the longest time until Watch notices a change on the server. Zero means DefaultCheckInterval.
	CheckInterval time.Duration
	// Force renews a certificate that is not due.
	Force bool
	// Reload runs one of the ReloadCommands. It is called for each of them after any file has changed.
	ReloadCommands []string
	Reload         func(command string) error
	// Locate is caclient.Connection.ForSelfRenewal. If it is nil, the certificate does not try to renew itself.
	Locate func(saved caclient.Address) (_ *rest.Config, hasLogin bool, _ error)

	// kubeconfig is the file that holds the certificate, if that is not NAME.crt.
	kubeconfig string
	// holdUntil is the earliest time for the next renewal attempt.
	holdUntil time.Time
	// watching is true in Watch, and noCheckUntil is when that tries the server's renewal check again.
	watching     bool
	noCheckUntil time.Time
	// expiry is that of the certificate that was last read.
	expiry time.Time
	// moveAt is when the certificate is renewed because its CA has a new key. It is chosen at random within moveWithin.
	moveAt     time.Time
	moveWithin time.Duration
	// signerIsFound is true if Signer is that of the installed certificate, and not the user's choice.
	signerIsFound bool
	// reloaded holds the version that each reload command is known to have loaded, and seen the one that was last checked.
	reloaded map[string]certfiles.Version
	seen     certfiles.Version
}

type renewalState struct {
	chain   []*x509.Certificate
	key     *loadedKey
	client  *caclient.Client
	group   *caclient.Group
	bundles caclient.Bundles
	// keys is read only if the certificate renews itself.
	keys caclient.Keys
	// idle is set if Watch can use the server's renewal check.
	idle *idleState
	// login connects with the user's kubeconfig instead of the certificate's key. It is nil if there is no such alternative.
	login Connector
	// sameSigner is true if the current certificate is known to come from the signer that will renew it.
	sameSigner bool
}

// Run refreshes the root certificates, and renews the certificate if it is due. If only the Reload callback fails, Run returns a
// valid Result along with the error.
func (r *Renewal) Run(ctx context.Context, connect Connector) (Result, error) {
	return r.run(ctx, fileRenewal{r, connect})
}

// renewer holds the steps that differ between certificate files and kubeconfigs.
type renewer interface {
	readFiles(ctx context.Context) (renewalState, error)
	// readServer connects to the server, and completes the state.
	readServer(ctx context.Context, state *renewalState) error
	// update changes the files. Canceling renewalCtx stops only the request for a certificate.
	update(ctx, renewalCtx context.Context, state renewalState) (Result, error)
}

func (r *Renewal) run(ctx context.Context, steps renewer) (Result, error) {
	state, err := r.read(ctx, steps)
	if err != nil {
		return Result{}, err
	}
	return steps.update(ctx, ctx, state)
}

func (r *Renewal) read(ctx context.Context, steps renewer) (renewalState, error) {
	state, err := steps.readFiles(ctx)
	if err != nil {
		return state, err
	}
	r.expiry = state.chain[0].NotAfter
	if err := steps.readServer(ctx, &state); err != nil {
		return state, errors.Join(err, r.reload()) // a pending reload does not need the server
	}
	return state, nil
}

// fileRenewal is the renewer of NAME.crt.
type fileRenewal struct {
	*Renewal
	login Connector
}

func (r *Renewal) readFiles(ctx context.Context) (state renewalState, err error) {
	if err := r.Key.prepare(ctx, r.Files); err != nil {
		return state, err
	}
	if err := r.selectExtras(ctx); err != nil {
		return state, err
	}
	if state.chain, err = certfiles.ReadCertificates(r.Files.Certificate()); err != nil {
		return state, err
	}
	if state.key, err = r.Key.load(r.Files); err != nil || r.Key.New {
		return state, err
	}
	if state.key == nil {
		return state, fmt.Errorf("%s does not exist: set --key or --csr, or generate a key with --new-key", r.Files.Key())
	}
	if !certfiles.SameKey(state.key.public(), state.chain[0].PublicKey) {
		return state, fmt.Errorf("%s is not for the key in %s", r.Files.Certificate(), state.key.path)
	}
	if request := state.key.request; request != nil && r.Files.State(state.chain[0]).Request != requestHash(request) && !hasSameNames(request, state.chain[0]) {
		return state, fmt.Errorf(`%s has other names than %s: to change them, use "%s certificate request"`, state.key.path, r.Files.Certificate(), r.Program)
	}
	return state, nil
}

func (r fileRenewal) readServer(ctx context.Context, state *renewalState) error {
	if err := r.connect(ctx, r.login, state); err != nil {
		return err
	}
	issuer, err := findSigner(ctx, state.client, r.Files, state.chain)
	if err != nil && r.Signer == "" {
		return err
	}
	// While Watch runs, the user can install a certificate from another signer.
	if r.Signer == "" || r.signerIsFound {
		r.Signer, r.signerIsFound = cmp.Or(issuer, r.Signer), true
	}
	if err := r.readSigner(ctx, state); err != nil {
		return err
	}
	if state.group.HasNoLogin() {
		r.warnIfUnsaved(r.saveServer(ctx, r.Files, state.client, true))
	}
	state.sameSigner = issuer == r.Signer || caclient.RootOf(state.chain, state.bundles.Roots(r.Signer)) != nil
	if issuer != "" {
		r.warnIfUnsaved(r.Files.UpdateState(ctx, state.chain[0], func(saved *certfiles.State) { saved.SignerName = issuer }))
	}
	return nil
}

func (r *Renewal) readSigner(ctx context.Context, state *renewalState) (err error) {
	if state.group, err = state.client.GroupFor(r.Signer); err != nil {
		return err
	}
	if state.group.HasNoLogin() {
		if state.idle, err = r.startIdle(ctx, state.client, state.chain[0]); err != nil {
			return err
		}
	}
	if state.bundles, err = state.group.Bundles(ctx); err != nil || !state.group.HasNoLogin() {
		return err
	}
	state.keys, err = state.group.Keys(ctx)
	return err
}

// update refreshes the root certificates, and renews the certificate if it is due. Canceling renewalCtx stops only the renewal.
func (r *Renewal) update(ctx, renewalCtx context.Context, state renewalState) (result Result, err error) {
	defer func() { r.warnAboutLogin(state, result) }()
	defer func() { err = errors.Join(err, r.reload()) }()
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
	extrasErr := r.updateExtras(ctx, state.client, &result)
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
	extrasErr = r.updateExtras(ctx, state.client, &result)
	return result, nil
}

// revokedAdvice adds advice to err on how to replace a revoked certificate. The user must pass both --force and --new-key, so
// that a routine renewal with --new-key does not undo a revocation.
func (r *Renewal) revokedAdvice(err error) error {
	if r.Key.RequestFile+r.Key.KeyFile != "" {
		return fmt.Errorf("%w\nits key may be compromised: remove %s and request a certificate for a new key", err, r.Files.Certificate())
	}
	return fmt.Errorf("%w\nits key may be compromised: to get a certificate for a new key, renew once with --force --new-key", err)
}

func (r *Renewal) renew(ctx context.Context, state renewalState, result *Result) (err error) {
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
	r.warnIfUnsaved(r.saveServer(ctx, r.Files, state.client, result.SelfRenewal))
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
