// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package caclient

import (
	"errors"
	"fmt"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestRejectionCause(t *testing.T) {
	t.Parallel()
	withCause := apierrors.NewUnauthorized("certificate 0a is not revoked, but too old")
	withCause.ErrStatus.Details = &metav1.StatusDetails{Causes: []metav1.StatusCause{{Type: "Expired"}}}
	for err, want := range map[error]metav1.CauseType{
		withCause: "Expired",
		apierrors.NewUnauthorized("Unauthorized"): "",
		errors.New("revoked"):                     "",
		// The responses of v0.10.
		apierrors.NewUnauthorized("certificate 0a has a key that is revoked"):       "Revoked",
		apierrors.NewUnauthorized("certificate 0a expired at 2027-01-01T00:00:00Z"): "Expired",
		apierrors.NewUnauthorized("certificate 0a has no record"):                   "NoRecord",
	} {
		if got := RejectionCause(fmt.Errorf("connecting: %w", err)); got != want {
			t.Errorf("%v: got the cause %q, want %q", err, got, want)
		}
	}
}
