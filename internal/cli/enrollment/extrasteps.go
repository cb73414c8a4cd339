// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package enrollment

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/pinnace-io/pinnace/internal/cli/caclient"
)

// checkExtras finds the problems of the extra files before a certificate is requested, which may use up a token.
func (r *Request) checkExtras(ctx context.Context, client *caclient.Client) error {
	writer := r.extrasWriter()
	extras, err := writer.selectKeystores(ctx)
	if err != nil {
		return err
	}
	if _, err := writer.updatePeers(ctx, client, extras.PeerSigners); err != nil || !extras.CRL {
		return err
	}
	_, err = client.SignerCRLs(ctx, r.Signer)
	return err
}

func (r *Request) updateExtras(ctx context.Context, client *caclient.Client, result *Result) error {
	if err := r.extrasWriter().update(ctx, client, result); err != nil {
		return fmt.Errorf("%w\nthe certificate is installed: to write the remaining files, use \"%s certificate renew\" with the same flags for them", err, r.Program)
	}
	return nil
}

func (r *Request) extrasWriter() extrasWriter {
	return extrasWriter{flags: r.Extras, files: r.Files, key: r.Key, signer: r.Signer, warn: r.warnOnce}
}

// selectExtras checks and saves the flags that need no server.
func (r *renewer) selectExtras(ctx context.Context) error {
	_, err := r.extrasWriter().selectKeystores(ctx)
	return err
}

func (r *renewer) updateExtras(ctx context.Context, state renewalState, result *Result) error {
	writer := r.extrasWriter()
	writer.hasCRLs = state.unchanged
	return writer.update(ctx, state.client, result)
}

func (r *renewer) extrasWriter() extrasWriter {
	return extrasWriter{flags: r.Extras, files: r.Files, key: r.Key, signer: r.Signer, warn: r.warnOnce, unattended: true}
}

// checkPeriod returns the longest time between two checks of Watch.
func (r *renewer) checkPeriod() time.Duration {
	period := cmp.Or(r.CheckInterval, DefaultCheckInterval)
	if extras, _ := r.Extras.applyTo(r.Files.Extras()); extras.CRL || len(extras.PeerSigners) > 0 {
		return min(period, cmp.Or(r.Extras.crlInterval, defaultCRLInterval))
	}
	return period
}
