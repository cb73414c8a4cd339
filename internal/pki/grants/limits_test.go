// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package grants

import (
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestRenewalLimits(t *testing.T) {
	limits, now := newRenewalLimits(), time.Now()
	for range renewalBurst {
		require.NoError(t, limits.check("01", now))
		limits.count("01", now)
	}
	if err := limits.check("01", now); !apierrors.IsTooManyRequests(err) {
		t.Errorf("after the burst: got %v, want 429", err)
	}
	require.NoError(t, limits.check("02", now))
	require.NoError(t, limits.check("01", now.Add(renewalPeriod+time.Second)))
}
