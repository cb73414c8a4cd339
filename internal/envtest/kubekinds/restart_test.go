// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kubekinds_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

// session runs a cluster in dir for the duration of a function.
func session(t *testing.T, dir string, nodes int, args []string, use func(client)) {
	t.Helper()
	e := newCluster(nodes, args...)
	e.DataDir = dir
	use(start(t, e))
	require.NoError(t, e.Stop(t.Context()))
}

func (c client) wantNames(path string, want ...string) {
	c.Helper()
	if diff := cmp.Diff(want, ts.ItemNames(c.must("GET", path, ""))); diff != "" {
		c.Errorf("%s (-want +got):\n%s", path, diff)
	}
}

func TestClusterIsAsItWasLeft(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	session(t, dir, 3, nil, func(c client) {
		c.must("DELETE", storage+"storageclasses/standard", "")
		c.must("POST", storage+"storageclasses", "{metadata: {name: mine}, provisioner: a}")
		c.must("DELETE", "/api/v1/nodes/node-1", "")
		c.must("DELETE", "/api/v1/nodes/node-3", "")
	})
	session(t, dir, 3, nil, func(c client) {
		c.wantNames("/api/v1/nodes", "node-2")
		c.wantNames(storage+"storageclasses", "mine")
	})
	session(t, dir, 4, nil, func(c client) { c.wantNames("/api/v1/nodes", "node-2", "node-4") })
}

// The first run has the Service range of v0.5.0.
func TestClusterKeepsItsServiceRange(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	session(t, dir, 1, []string{"--service-cluster-ip-range=10.0.0.0/24", "--controllers=*,-volume-provisioner"}, func(c client) {
		c.must("DELETE", core+"services/kubernetes", "")
	})
	session(t, dir, 1, nil, func(c client) {
		c.want("GET", core+"services/kubernetes", "", `"clusterIP":"10.0.0.1"`)
		c.want("POST", core+"services", "{metadata: {name: a}, spec: {ports: [{port: 80}]}}", `"clusterIP":"10.0.0.`)
		c.wantNames(storage+"storageclasses", "standard")
	})
}
