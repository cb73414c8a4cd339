// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package enrollment

import (
	"context"
	"crypto/x509"
	"errors"
	"math"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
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
}

// Run refreshes the root certificates, and renews the certificate if it is due. If only the Reload callback fails, Run returns a
// valid Result along with the error.
func (r *Renewal) Run(ctx context.Context, connect Connector) (Result, error) {
	renewer := &renewer{Renewal: *r}
	defer r.remember(renewer)
	return renewer.run(ctx, fileTarget{renewer, connect})
}

// remember keeps a later call from forcing a second renewal, and from repeating warnings.
func (r *Renewal) remember(done *renewer) { r.Force, r.warned = done.Force, done.warned }

// renewer carries out a Renewal in passes. Each pass reads the files and the server (renew_read.go), decides whether the
// certificate is due (schedule.go), writes the files (renew_write.go), and reloads the services (reload.go).
type renewer struct {
	Renewal
	// kubeconfig is the file that holds the certificate, if that is not NAME.crt.
	kubeconfig string
	// signerIsFound is true if Signer is that of the installed certificate, and not the user's choice.
	signerIsFound bool
	// noCheckUntil is when a server without the renewal check is asked for it again.
	noCheckUntil time.Time
	// mustRead is true after a pass has failed. The next one then reads everything.
	mustRead bool

	schedule schedule
	reloads  reloads
}

// renewalState is what one pass has read.
type renewalState struct {
	chain   []*x509.Certificate
	key     *loadedKey
	client  *caclient.Client
	group   *caclient.Group
	bundles caclient.Bundles
	// keys is read only if the certificate renews itself.
	keys caclient.Keys
	// check is nil unless the certificate renews itself at a server that has the renewal check.
	check *renewalCheck
	// unchanged is true if the check shows that the files have all that the server has, so that the pass has read nothing else.
	unchanged bool
	// login connects with the user's kubeconfig instead of the certificate's key. It is nil if there is no such alternative.
	login Connector
	// sameSigner is true if the current certificate is known to come from the signer that will renew it.
	sameSigner bool
}

// target holds the steps that differ between certificate files and kubeconfigs.
type target interface {
	readFiles(ctx context.Context) (renewalState, error)
	// readServer connects to the server, and completes the state.
	readServer(ctx context.Context, state *renewalState) error
	// update changes the files. Canceling renewalCtx stops only the request for a certificate.
	update(ctx, renewalCtx context.Context, state renewalState) (Result, error)
}

func (r *renewer) run(ctx context.Context, steps target) (Result, error) {
	state, err := r.read(ctx, steps)
	if err != nil {
		return Result{}, err
	}
	result, err := r.write(ctx, ctx, steps, state)
	refused := caclient.IsDeclined(err) && !apierrors.IsTooManyRequests(err)
	if state.unchanged && refused && !result.Issued {
		return r.run(ctx, steps) // a pass that reads everything explains the refusal, or tries the user's login
	}
	return result, err
}

// write updates the files, records what they are in sync with, and reloads the services.
func (r *renewer) write(ctx, renewalCtx context.Context, steps target, state renewalState) (Result, error) {
	result, err := steps.update(ctx, renewalCtx, state)
	r.mustRead = err != nil
	if err == nil {
		r.recordSync(ctx, steps, state, result)
	}
	return result, errors.Join(err, r.reload())
}

func (r *renewer) read(ctx context.Context, steps target) (renewalState, error) {
	state, err := steps.readFiles(ctx)
	if err != nil {
		return state, err
	}
	r.schedule.expiry = state.chain[0].NotAfter
	if err := steps.readServer(ctx, &state); err != nil {
		return state, errors.Join(err, r.reload()) // a pending reload does not need the server
	}
	return state, nil
}
