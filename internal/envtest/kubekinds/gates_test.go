// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kubekinds_test

import (
	"fmt"
	"net/url"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestShardSelectorNeedsItsGate(t *testing.T) {
	t.Parallel()
	require.Long(t)
	cache := t.TempDir()
	standIn := func(flags ...string) func(*testing.T) client {
		return func(t *testing.T) client {
			return suite{T: t, cache: cache}.startInCommand(append(flags, "sh", "-c", runsServer)...)
		}
	}
	for name, test := range map[string]struct {
		start           func(*testing.T) client
		sharded, inGate bool
	}{
		"default":      {start: standIn(), inGate: true},
		"1.36":         {start: standIn("--emulated-version=1.36")},
		"aggregated":   {start: standIn("--aggregated")},
		"test cluster": {start: func(t *testing.T) client { return startTestCluster(t) }},
		"enabled":      {start: standIn("--server-flag=feature-gates=ShardedListAndWatch=true"), sharded: true},
		"all alpha":    {start: standIn("--server-flag=feature-gates=AllAlpha=true,AllBeta=true", "--server-flag=runtime-config=api/all=true"), sharded: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if !test.inGate {
				require.FullRun(t)
			}
			const count = 20
			c := test.start(t)
			for i := range count {
				c.must("POST", core+"secrets", fmt.Sprintf("metadata: {name: s%d}", i))
			}
			selector := url.QueryEscape("shardRange(object.metadata.uid, '0x0000000000000000', '0x1000000000000000')")
			if got := len(c.must("GET", core+"secrets?shardSelector="+selector, "").Names()); (got < count) != test.sharded {
				t.Errorf("got %d of %d objects", got, count)
			}
		})
	}
}
