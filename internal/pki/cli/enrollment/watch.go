// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package enrollment

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apimachinery/pkg/watch"

	"github.com/pinnace-io/pinnace/internal/pki/cli/caclient"
)

const (
	// recheckPeriod is the maximum time until Watch notices a revocation, or a clock jump after the machine was suspended.
	recheckPeriod = 5 * time.Minute
	// minPause prevents a busy loop if the trust bundle watch closes immediately.
	minPause = 200 * time.Millisecond
	// maxRetryDelay is the longest backoff after an error. It is short, because trust bundles are not watched during a backoff.
	maxRetryDelay = 30 * time.Second
	// readTimeout and iterationTimeout end an attempt if the server accepts a request but does not respond.
	readTimeout, iterationTimeout = time.Minute, 3 * recheckPeriod
)

// Watch runs until ctx is done. It renews the certificate whenever it is due, and refreshes the root certificates whenever the
// trust bundle changes. It calls onChange with the first result, and with each later result that changed a file.
//
// Watch fails only on invalid files or flags at startup, a revoked certificate or key, or an expired certificate that
// has no login to renew it. It retries all other errors, even 401 and 403, which a fault of the server can cause.
func (r *Renewal) Watch(ctx context.Context, connect Connector, onChange func(Result)) error {
	return r.watch(ctx, fileRenewal{r, connect}, onChange)
}

func (r *Renewal) watch(ctx context.Context, steps renewer, onChange func(Result)) error {
	if _, err := steps.readFiles(ctx); err != nil {
		return err
	}
	first, retry, failures := true, time.Second, 0
	for ctx.Err() == nil {
		err := r.runIteration(ctx, steps, func(result Result, err error) {
			// During a hold, an iteration succeeds without trying to renew.
			if err == nil && failures > 0 && !time.Now().Before(r.holdUntil) {
				r.Report("Recovered: attempt %d succeeded", failures+1)
				failures = 0
			}
			if first || result.Issued || result.CAUpdated || result.ExtrasUpdated() {
				onChange(result)
			}
			first = false
		})
		isUsageError := errors.Is(err, errUnknownSigner) || errors.Is(err, errNoKey) ||
			errors.Is(err, caclient.ErrAmbiguous) || errors.Is(err, caclient.ErrNoConfig)
		switch {
		case ctx.Err() != nil:
		case needsNewKey(err), errors.Is(err, errEnded), first && isUsageError:
			return err
		case err != nil:
			failures++
			for line := range strings.SplitSeq(fmt.Sprintf("Retrying in %s: %v", retry, err), "\n") {
				r.Report("%s", line)
			}
			sleep(ctx, wait.Jitter(retry, 0.1))
			retry = min(2*retry, maxRetryDelay)
		default:
			retry = time.Second
			sleep(ctx, minPause)
		}
	}
	return nil
}

// runIteration runs one iteration of Watch: it updates the files, calls done, and then sleeps until the next check. Each call
// reconnects to the server, so that changes to the kubeconfig take effect.
func (r *Renewal) runIteration(ctx context.Context, steps renewer, done func(Result, error)) error {
	ctx, cancelIteration := context.WithTimeout(ctx, iterationTimeout)
	defer cancelIteration()
	readCtx, cancelRead := context.WithTimeout(ctx, readTimeout)
	defer cancelRead()
	state, err := r.read(readCtx, steps)
	if err != nil {
		return err
	}
	// A change of a trust bundle or a CA, or the periodic recheck interrupts any wait for approval. The next iteration resumes the CSR.
	unchanged, cancel := context.WithCancel(ctx)
	defer cancel()
	defer time.AfterFunc(r.checkPeriod(), cancel).Stop()
	bundles, bundlesErr := state.group.WatchBundles(unchanged, state.bundles)
	keys, keysErr := state.group.WatchKeys(unchanged, state.keys)
	for _, changes := range []watch.Interface{bundles, keys} {
		if changes != nil {
			defer changes.Stop()
			go func() {
				<-changes.ResultChan()
				cancel()
			}()
		}
	}
	renewalCtx := unchanged
	if state.group.HasNoLogin() && state.login == nil {
		renewalCtx = ctx // nothing waits for approval, and canceling would only lose the response
	}
	result, err := steps.update(ctx, renewalCtx, state)
	// Without the watches, the files are still updated, and the backoff takes the place of waiting for a change.
	if watchErr := cmp.Or(bundlesErr, keysErr); err == nil && unchanged.Err() == nil {
		err = watchErr
	}
	if result.CertificateFile != "" {
		done(result, err)
	}
	// Postpone the next attempt if the CSR was refused or the new certificate is already due. Otherwise Watch would retry in a loop.
	_, refused := errors.AsType[*caclient.RefusedError](err)
	switch {
	case needsNewKey(err):
		return err
	case refused:
		r.Report("Next attempt in %s: %v", recheckPeriod, err)
		r.holdUntil = time.Now().Add(recheckPeriod)
	case errors.Is(err, context.Canceled) && unchanged.Err() != nil:
		return nil
	case result.Issued && (time.Now().After(result.RenewAfter) || result.untrusted):
		r.Report("Warning: the new certificate is already due; next renewal in %s", recheckPeriod)
		r.holdUntil = time.Now().Add(recheckPeriod)
	}
	if err != nil && !refused {
		return err
	}
	r.sleepWhileUnchanged(unchanged, min(recheckPeriod, max(time.Until(result.RenewAfter), time.Until(r.holdUntil))))
	return nil
}

func sleep(ctx context.Context, duration time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(duration):
	}
}
