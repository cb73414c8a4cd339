// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

func TestCustomResourcesLeaveNoGoroutines(t *testing.T) {
	checkLeaks(t)
	create := func() *Server {
		c := newConfig(t, newOptions(t, t.TempDir(), func(o *options.Options) { o.CustomResources = true }))
		s, err := New(t.Context(), c.Complete())
		require.NoError(t, err)
		return s
	}
	require.NoError(t, create().Close(t.Context()))
	require.NoError(t, run(t, create())()) // stopped while it starts

	s := create()
	stop := run(t, s)
	ready(t, s)
	require.NoError(t, stop())
}
