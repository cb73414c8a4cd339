// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package enrollment

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/pinnace-io/pinnace/internal/cli/caclient"
	"github.com/pinnace-io/pinnace/internal/sleep"
)

// Retry repeats a command while the server is unavailable, until a certificate is installed or ctx is done.
func Retry(ctx context.Context, report caclient.Reporter, run func() (Result, error)) (Result, error) {
	const maxDelay = 5 * time.Second
	result, err := run()
	last := err
	for delay := time.Second; ctx.Err() == nil && !result.Issued && isTemporary(err); delay = min(2*delay, maxDelay) {
		// Omit the advice in further lines, which applies only once the command has given up.
		cause, _, _ := strings.Cut(err.Error(), "\n")
		report("Retrying in %s: %s", delay, cause)
		last = err
		sleep.For(ctx, delay)
		if ctx.Err() == nil {
			result, err = run()
		}
	}
	if cause := context.Cause(ctx); cause != nil && !result.Issued && isTemporary(err) && !errors.Is(last, cause) {
		return result, fmt.Errorf("%w while waiting for the server: %w", cause, last)
	}
	return result, err
}

// isTemporary reports whether err means that the server is unreachable or unavailable.
func isTemporary(err error) bool {
	if status, ok := errors.AsType[*apierrors.StatusError](err); ok {
		code := status.Status().Code
		return code >= http.StatusInternalServerError || code == http.StatusTooManyRequests
	}
	if errors.As(err, new(*tls.CertificateVerificationError)) {
		return false
	}
	return errors.As(err, new(*url.Error)) || errors.As(err, new(*net.OpError)) || errors.Is(err, errNoResponse) ||
		errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, context.DeadlineExceeded)
}
