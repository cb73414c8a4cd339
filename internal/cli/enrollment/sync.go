// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package enrollment

import (
	"cmp"
	"context"
	"crypto"
	"crypto/rand"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"time"

	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/cli/caclient"
	"github.com/pinnace-io/pinnace/internal/cli/certfiles"
	"github.com/pinnace-io/pinnace/internal/pki/enrollauth"
)

// checkRetryPeriod is how long Watch assumes that a server without checks has not been upgraded.
const checkRetryPeriod = time.Hour

// renewalCheck is the server's renewal check for a machine, and its result. While neither that result nor the files change,
// one conditional request takes the place of reading the roots, keys and CRLs.
type renewalCheck struct {
	checker caclient.Checker
	query   enrollauth.Check
	// tag is from before the pass has read anything, so that the next check shows a concurrent change. It is empty after an error.
	tag string
	// files is the fingerprint from when the files were in sync with the tag.
	files string
}

func (r *renewer) query(signer, serial, seed string) enrollauth.Check {
	extras, _ := r.Extras.applyTo(r.Files.Extras()) // the pass reports any error
	query := enrollauth.Check{Serial: serial, Seed: seed, Roots: append([]string{signer}, extras.PeerSigners...), CRLs: slices.Clone(extras.PeerSigners)}
	if extras.CRL {
		query.CRLs = append(query.CRLs, signer)
	}
	return query
}

// startCheck returns nil if the server has no check. Call it before reading roots, keys and CRLs.
func (r *renewer) startCheck(ctx context.Context, client *caclient.Client, serial string) *renewalCheck {
	checker, err := client.Checker()
	if err != nil || time.Now().Before(r.noCheckUntil) {
		return nil
	}
	check := &renewalCheck{checker: checker, query: r.query(r.Signer, serial, cmp.Or(r.Files.Sync().Seed, rand.Text())), files: r.fingerprint()}
	// Another error must not stop a renewal.
	if check.tag, err = checker.Tag(ctx, check.query, ""); errors.Is(err, caclient.ErrNoCheck) {
		r.noCheckUntil = time.Now().Add(checkRetryPeriod)
		return nil
	}
	return check
}

// connectIfUnchanged sets state.unchanged if the certificate is due, and the files are in sync with the server. The renewal
// is then the only other request, and the server checks the certificate's right to it.
func (r *renewer) connectIfUnchanged(ctx context.Context, config *rest.Config, key crypto.Signer, state *renewalState) error {
	certificate, saved := state.chain[0], r.Files.Sync()
	query := r.query(cmp.Or(r.Signer, r.Files.State(certificate).SignerName), certs.Serial(certificate.SerialNumber), saved.Seed)
	if r.mustRead || !r.isDueByTime(certificate) || saved.Inputs != r.inputs(config, query) {
		return nil
	}
	client, err := caclient.NewIfUnchanged(ctx, config, certificate, key, query, saved.Tag, r.Report)
	if client == nil {
		r.mustRead = true
		return err
	}
	state.client, state.unchanged, state.check = client, true, &renewalCheck{query: query, tag: saved.Tag}
	state.check.checker, err = client.Checker()
	return err
}

// inputs changes with the files, with the server's address, and with what the files take from the server.
func (r *renewer) inputs(config *rest.Config, query enrollauth.Check) string {
	return certs.Hash(fmt.Append(nil, r.version().Files, r.Files.Server(), []string{config.Host, config.ServerName}, query))
}

// recordSync saves that a pass has brought the files in sync with its tag, if it has.
func (r *renewer) recordSync(ctx context.Context, steps target, state renewalState, result Result) {
	check := state.check
	if check == nil {
		return
	}
	check.query.Serial = result.SerialNumber
	// Another process can have installed another certificate, or have selected more files.
	installed, err := steps.readFiles(ctx)
	isSame := err == nil && reflect.DeepEqual(check.query, r.query(r.Signer, certs.Serial(installed.chain[0].SerialNumber), check.query.Seed))
	if !isSame || !result.SelfRenewal || state.client.RootsUnread() {
		check.tag = ""
	}
	if check.tag != "" {
		sync := certfiles.Sync{Seed: check.query.Seed, Tag: check.tag, Inputs: r.inputs(state.client.Config, check.query)}
		_ = r.Files.SetSync(ctx, installed.chain[0], r.Signer, sync) // without it, the next renewal reads everything
		check.files = r.fingerprint()
	}
}

// fingerprint changes with each local file that a pass reads.
func (r *renewer) fingerprint() string {
	return r.Files.Fingerprint(r.kubeconfig, cmp.Or(r.Key.KeyFile, r.Files.Key()))
}
