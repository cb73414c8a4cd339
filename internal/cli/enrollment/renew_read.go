// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package enrollment

import (
	"cmp"
	"context"
	"crypto/x509"
	"fmt"
	"slices"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/cli/caclient"
	"github.com/pinnace-io/pinnace/internal/cli/certfiles"
)

// fileTarget is the target for NAME.crt.
type fileTarget struct {
	*renewer
	login Connector
}

func (r fileTarget) readFiles(ctx context.Context) (state renewalState, err error) {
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

func (r fileTarget) readServer(ctx context.Context, state *renewalState) error {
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
	if state.group.HasNoLogin() && !state.unchanged {
		r.warnIfUnsaved(r.saveServer(ctx, r.Files, state.client, true))
	}
	state.sameSigner = issuer == r.Signer || caclient.RootOf(state.chain, state.bundles.Roots(r.Signer)) != nil
	if issuer != "" {
		r.warnIfUnsaved(r.Files.UpdateState(ctx, state.chain[0], func(saved *certfiles.State) { saved.SignerName = issuer }))
	}
	return nil
}

func (r *renewer) readSigner(ctx context.Context, state *renewalState) (err error) {
	if state.group, err = state.client.GroupFor(r.Signer); err != nil {
		return err
	}
	if state.unchanged {
		stored, _ := certfiles.ReadCertificates(r.Files.Roots()) // a kubeconfig has none
		state.bundles = caclient.BundlesOf(r.Signer, slices.DeleteFunc(stored, func(root *x509.Certificate) bool { return !r.Files.IsManaged(root) }))
		return nil
	}
	if state.group.HasNoLogin() {
		state.check = r.startCheck(ctx, state.client, certs.Serial(state.chain[0].SerialNumber))
	}
	if state.bundles, err = state.group.Bundles(ctx); err != nil || !state.group.HasNoLogin() {
		return err
	}
	state.keys, err = state.group.Keys(ctx)
	return err
}
