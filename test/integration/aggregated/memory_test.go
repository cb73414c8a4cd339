// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

// The status of eight large copies changes at once, so that every worker has one to mirror. Those writes occupy the
// host for seconds, so the test is not parallel.
func TestProjectionWithinMemoryLimit(t *testing.T) {
	require.FullRun(t)
	var variables strings.Builder
	for i := range 10_000 {
		fmt.Fprintf(&variables, "{name: VARIABLE_%d, value: some-value-1},", i)
	}
	// The variables are nearly as many as the limit admits, and cost most in the field manager. The tolerations cost most in the workers.
	t.Run("variables", func(t *testing.T) { testLargeSources(t, "containers: [{env: ["+variables.String()+"], ") })
	t.Run("tolerations", func(t *testing.T) {
		testLargeSources(t, "tolerations: ["+strings.Repeat("{operator: Exists},", 22_000)+"], containers: [{")
	})
}

// testLargeSources replaces the start of the containers in each source's manifest.
func testLargeSources(t *testing.T, containers string) {
	c := startProjectionCluster(t)
	server := &envtest.Environment{
		Cluster: c.admin, Program: ts.LimitedBinary(t, 256), StartTimeout: require.Timeout, StopTimeout: require.Timeout,
		Args: []string{"--kubeconfig=" + c.pinnaceKubeconfig, "--etcd-servers=" + c.EtcdEndpoint(), "--etcd-prefix=" + projectionEtcd, enableProjection},
	}
	_, err := server.Start(t.Context())
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, server.Stop(cleanupContext(t))) })

	var sources []daemonSetRef
	for i := range 8 {
		d := c.source(t, fmt.Sprint("large-", i))
		body := strings.Replace(d.manifest(""), "containers: [{", containers, 1)
		d.do(call{method: http.MethodPost, path: d.collection(), body: body})
		d.await("the copy", func(ds *appsv1.DaemonSet) bool { return projectedCondition(ds).Status == "True" })
		sources = append(sources, d)
	}
	for pods := int32(1); pods <= 2; pods++ {
		var changes sync.WaitGroup
		for _, d := range sources {
			changes.Go(func() {
				t.Run("status", func(t *testing.T) {
					mustSend(t, c.admin, d.native().patchCall("/status", fmt.Sprintf("{status: {desiredNumberScheduled: %d}}", pods)))
				})
			})
		}
		changes.Wait()
		for _, d := range sources {
			d.await("the status", func(ds *appsv1.DaemonSet) bool { return ds.Status.DesiredNumberScheduled == pods })
		}
	}
}
