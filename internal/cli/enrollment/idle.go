// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package enrollment

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"slices"
	"time"

	"github.com/pinnace-io/pinnace/internal/cli/caclient"
	"github.com/pinnace-io/pinnace/internal/pki/certid"
	"github.com/pinnace-io/pinnace/internal/pki/enrollauth"
)

// checkRetryPeriod is how long Watch assumes that a server without checks has not been upgraded.
const checkRetryPeriod = time.Hour

// idleState is what Watch knows after an iteration that has left nothing to do. Until something changes, one
// conditional request takes the place of each further iteration.
type idleState struct {
	checker caclient.Checker
	// tag and files are from before the iteration, so that a concurrent change causes another.
	tag, files string
	// until is the time of the next renewal.
	until time.Time
}

// startIdle returns nil if the certificate has to be watched instead. Call it before reading roots, keys and CRLs.
func (r *Renewal) startIdle(ctx context.Context, client *caclient.Client, certificate *x509.Certificate) (*idleState, error) {
	if !r.watching || time.Now().Before(r.noCheckUntil) {
		return nil, nil
	}
	extras, _ := r.Extras.applyTo(r.Files.Extras()) // the iteration reports any error
	check := enrollauth.Check{
		Serial: certid.Serial(certificate.SerialNumber),
		Roots:  append([]string{r.Signer}, extras.PeerSigners...), CRLs: slices.Clone(extras.PeerSigners),
	}
	if extras.CRL {
		check.CRLs = append(check.CRLs, r.Signer)
	}
	checker, err := client.NewChecker(check)
	if err != nil {
		return nil, err
	}
	tag, err := checker.Tag(ctx, "")
	if errors.Is(err, caclient.ErrNoCheck) {
		r.noCheckUntil = time.Now().Add(checkRetryPeriod)
		return nil, nil
	}
	// Another error must not stop a renewal. It leaves the tag empty, which causes another iteration.
	return &idleState{checker: checker, tag: tag}, nil
}

// isIdle reports whether there is still nothing to do. After an error, the check can be repeated.
func (r *Renewal) isIdle(ctx context.Context, idle *idleState) (bool, error) {
	if idle == nil || idle.tag == "" || !time.Now().Before(idle.until) || idle.files != r.fingerprint() {
		return false, nil
	}
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	tag, err := idle.checker.Tag(ctx, idle.tag)
	// A whole iteration uses the server's newer roots, or explains the problem.
	if errors.Is(err, caclient.ErrNoCheck) || errors.As(err, new(*tls.CertificateVerificationError)) {
		return false, nil
	}
	return err != nil || tag == idle.tag, err
}

// fingerprint changes with each local file that an iteration reads.
func (r *Renewal) fingerprint() string {
	return r.Files.Fingerprint(r.kubeconfig, cmp.Or(r.Key.KeyFile, r.Files.Key()))
}
