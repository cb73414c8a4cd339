// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package enrollment

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apimachinery/pkg/watch"

	"github.com/pinnace-io/pinnace/internal/cli/caclient"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/sleep"
)

const (
	// DefaultCheckInterval is the default of Renewal.CheckInterval. A rotation publishes its root a day ahead, and a
	// revocation takes effect without the machine, so nothing needs a shorter one.
	DefaultCheckInterval = 20 * time.Minute
	// moveIntervals is the number of check intervals over which machines spread their renewals after a rotation.
	moveIntervals = 6
	// recheckPeriod is the pause after a renewal that was of no use, and the longest time for which a watch is open.
	recheckPeriod = 5 * time.Minute
	// minPause prevents a busy loop if the trust bundle watch closes immediately.
	minPause = 200 * time.Millisecond
	// urgentRetryDelay is the longest backoff for a certificate that is about to expire.
	urgentRetryDelay = 30 * time.Second
	// readTimeout and iterationTimeout end an attempt if the server accepts a request but does not respond.
	readTimeout      = time.Minute
	iterationTimeout = 3 * recheckPeriod
)

// Watch runs until ctx is done. It renews the certificate whenever it is due, and refreshes the root certificates whenever the
// trust bundle changes. It calls onChange with the first result, and with each later result that changed a file.
//
// Watch fails only on invalid files or flags at startup, a revoked certificate or key, or an expired certificate that
// has no login to renew it. It retries all other errors, even 401 and 403, which a fault of the server can cause.
func (r *Renewal) Watch(ctx context.Context, connect Connector, onChange func(Result)) error {
	renewer := &renewer{Renewal: *r}
	defer r.remember(renewer)
	return renewer.watch(ctx, fileTarget{renewer, connect}, onChange)
}

// watcher repeats the passes of a renewer, and waits between them.
type watcher struct {
	*renewer
	nextFullRead time.Time
}

func (r *renewer) watch(ctx context.Context, steps target, onChange func(Result)) error {
	if _, err := steps.readFiles(ctx); err != nil {
		return err
	}
	return (&watcher{renewer: r}).repeat(ctx, steps, onChange)
}

func (r *watcher) repeat(ctx context.Context, steps target, onChange func(Result)) error {
	var idle *idleState
	first, retry, failures := true, time.Second, 0
	succeeded := func() {
		// During a hold, an iteration succeeds without trying to renew.
		if failures > 0 && !time.Now().Before(r.schedule.holdUntil) {
			r.Report("Recovered: attempt %d succeeded", failures+1)
			failures = 0
		}
	}
	for ctx.Err() == nil {
		attemptCtx, attempt := caclient.NewAttempt(ctx)
		wasIdle, err := r.isIdle(attemptCtx, idle)
		if !wasIdle {
			idle, err = r.runIteration(attemptCtx, steps, func(result Result, err error) {
				if err == nil {
					succeeded()
				}
				if first || result.Issued || result.CAUpdated || result.ExtrasUpdated() {
					onChange(result)
				}
				first, r.schedule.moveWithin = false, moveIntervals*cmp.Or(r.CheckInterval, DefaultCheckInterval)
			})
		} else if err == nil {
			succeeded()
		}
		outcome := attempt.End()
		isUsageError := errors.Is(err, errUnknownSigner) || errors.Is(err, errNoKey) ||
			errors.Is(err, caclient.ErrAmbiguous) || errors.Is(err, caclient.ErrNoConfig)
		switch period := r.checkPeriod(); {
		case ctx.Err() != nil:
		case needsNewKey(err), errors.Is(err, errEnded), first && isUsageError:
			return err
		case err != nil:
			failures++
			delay := r.retryDelay(retry, outcome.RetryAfter)
			r.reportRetry(delay, err)
			sleep.For(ctx, delay)
			retry = min(2*retry, r.maxRetryDelay())
		case idle == nil:
			retry = time.Second
			sleep.For(ctx, minPause)
		default:
			// The first pause has any length, so that machines do not stay in step after a common start or an outage.
			pause := between(period*4/5, period)
			if !wasIdle || retry > time.Second {
				pause = between(minPause, period)
			}
			retry = time.Second
			r.sleepWhileUnchanged(ctx, max(minPause, min(pause, time.Until(idle.until))))
		}
	}
	return nil
}

// AwaitNewCertificate waits until NAME.crt is replaced, and returns false if ctx is done first.
func (r *Renewal) AwaitNewCertificate(ctx context.Context) bool {
	old, _ := userfile.ReadCredential(r.Files.Certificate())
	err := wait.PollUntilContextCancel(ctx, filePollPeriod, false, func(context.Context) (bool, error) {
		current, _ := userfile.ReadCredential(r.Files.Certificate())
		return !bytes.Equal(old, current), nil
	})
	return err == nil
}

// maxRetryDelay returns the longest backoff. It spreads the requests to a server that returns after an outage, except
// those of machines that are short of time.
func (r *watcher) maxRetryDelay() time.Duration {
	return min(r.checkPeriod(), recheckPeriod, max(urgentRetryDelay, time.Until(r.schedule.expiry).Abs()/60))
}

// retryDelay adds jitter to a backoff and to a Retry-After. It does not let the latter outlast the certificate.
func (r *watcher) retryDelay(backoff, retryAfter time.Duration) time.Duration {
	if left := time.Until(r.schedule.expiry); left > 0 {
		retryAfter = min(retryAfter, max(urgentRetryDelay, left/3))
	}
	return max(between(backoff/2, backoff), between(retryAfter, retryAfter*3/2))
}

func (r *watcher) reportRetry(delay time.Duration, err error) {
	for line := range strings.SplitSeq(fmt.Sprintf("Retrying in %s: %v", delay.Round(time.Second), err), "\n") {
		r.Report("%s", line)
	}
}

// runIteration runs one iteration of Watch: it updates the files, and calls done. Unless it returns an idleState, it then
// watches for a change until the next check. Each call reconnects, so that changes to the kubeconfig take effect.
func (r *watcher) runIteration(ctx context.Context, steps target, done func(Result, error)) (*idleState, error) {
	ctx, cancelIteration := context.WithTimeout(ctx, iterationTimeout)
	defer cancelIteration()
	readCtx, cancelRead := context.WithTimeout(ctx, readTimeout)
	defer cancelRead()
	state, err := r.read(readCtx, steps)
	if err != nil {
		return nil, err
	}
	// A change of a trust bundle or a CA, or the periodic recheck interrupts any wait for approval. The next iteration resumes the CSR.
	unchanged, cancel := context.WithCancel(ctx)
	defer cancel()
	defer time.AfterFunc(min(r.checkPeriod(), recheckPeriod), cancel).Stop()
	var watchErr error
	if state.check == nil {
		watchErr = cancelOnChange(unchanged, state, cancel)
	}
	renewalCtx := unchanged
	if state.group.HasNoLogin() && state.login == nil {
		renewalCtx = ctx // nothing waits for approval, and canceling would only lose the response
	}
	result, err := r.write(ctx, renewalCtx, steps, state)
	// Without the watches, the files are still updated, and the backoff takes the place of waiting for a change.
	if err == nil && unchanged.Err() == nil {
		err = watchErr
	}
	if result.CertificateFile != "" {
		done(result, err)
	}
	// Postpone the next attempt if the CSR was refused or the new certificate is already due. Otherwise Watch would retry in a loop.
	_, refused := errors.AsType[*caclient.RefusedError](err)
	switch {
	case needsNewKey(err):
		return nil, err
	case refused:
		r.Report("Next attempt in %s: %v", recheckPeriod, err)
		r.schedule.holdUntil = time.Now().Add(recheckPeriod)
	case errors.Is(err, context.Canceled) && unchanged.Err() != nil:
		return nil, nil
	case result.Issued && (time.Now().After(result.RenewAfter) || result.untrusted):
		r.Report("Warning: the new certificate is already due; next renewal in %s", recheckPeriod)
		r.schedule.holdUntil = time.Now().Add(recheckPeriod)
	}
	if err != nil && !refused {
		return nil, err
	}
	r.schedule.expiry = result.NotAfter
	if state.check != nil {
		return r.idleAfter(state, result), nil
	}
	r.sleepWhileUnchanged(unchanged, time.Until(r.nextRenewal(result)))
	return nil, nil
}

// cancelOnChange calls cancel when a trust bundle or a CA changes. The watches end with ctx.
func cancelOnChange(ctx context.Context, state renewalState, cancel func()) error {
	bundles, bundlesErr := state.group.WatchBundles(ctx, state.bundles)
	keys, keysErr := state.group.WatchKeys(ctx, state.keys)
	for _, changes := range []watch.Interface{bundles, keys} {
		if changes != nil {
			context.AfterFunc(ctx, changes.Stop)
			go func() {
				<-changes.ResultChan()
				cancel()
			}()
		}
	}
	return cmp.Or(bundlesErr, keysErr)
}
