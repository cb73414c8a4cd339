// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

//go:build linux

package robustness

import (
	"flag"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/pinnace-io/pinnace/test/robustness/cluster"
	"github.com/pinnace-io/pinnace/test/robustness/trust"
)

var (
	steps     = flag.String("steps", "", "comma-separated steps for a trust test to run instead of a random sequence")
	keepGoing = flag.Bool("keep-going", false, "continue a trust test after a violation")
	patience  = flag.Duration("patience", 3*time.Minute, "how long a trust test waits for a result that has no stated bound")
)

func TestTrustStandalone(t *testing.T) { testTrust(t, cluster.Standalone, 0, 1) }

// TestTrustReplicated runs on two clusters in parallel to save time, because many of its steps wait for a Lease or a deadline.
func TestTrustReplicated(t *testing.T) {
	t.Parallel()
	const shards = 2
	for shard := range shards {
		t.Run(strconv.Itoa(shard), func(t *testing.T) { testTrust(t, cluster.Linked, shard, shards) })
	}
}

func testTrust(t *testing.T, start topology, shard, shards int) {
	t.Parallel()
	trust.Run(t, trust.Config{
		Cluster: clusterConfig(t), Start: start, Seed: *seed, Rounds: int(*rounds), KeepGoing: *keepGoing, Patience: *patience,
		Shard: shard, Shards: shards, Steps: strings.FieldsFunc(*steps, func(r rune) bool { return r == ',' }),
	})
}
