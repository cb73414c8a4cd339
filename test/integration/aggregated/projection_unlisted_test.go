// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"net/http"
	"testing"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const readyByOther = `{status: {conditions: [{type: Ready, status: "True", reason: Running}]}}`

// expectStatusKept reports a finished rollout as a user's own controller would, and checks that deployment tools see it.
func (d daemonSetRef) expectStatusKept(patch string) {
	d.t.Helper()
	d.do(call{method: http.MethodPatch, path: d.path() + "/status", contentType: strategicPatch, body: patch})
	d.await("the other controller's verdict", func(ds *appsv1.DaemonSet) bool { return verdictOn(d.t, ds) == finished })
	// Pinnace would set its conditions in this very write.
	if ds := d.decode(d.patch("{spec: {minReadySeconds: 1}}")); len(ds.Status.Conditions) > 2 || verdictOn(d.t, ds) == failed {
		d.t.Errorf("after a change, %s has the conditions %v", d.path(), ds.Status.Conditions)
	}
}

func testOtherController(t *testing.T, source daemonSetRef) {
	for name, patch := range map[string]string{
		"ready":       readyByOther,
		"same-reason": `{status: {conditions: [{type: Ready, status: "True"}]}}`,
		"counters":    `{status: {observedGeneration: 1}}`,
		"whole-list":  `{status: {conditions: [{type: Available, status: "True"}, {$patch: replace}]}}`,
	} {
		stored := source.cluster.source(t, name).in("unlisted")
		stored.create("")
		stored.expectStatusKept(patch)
	}
}

// testEnablingRollout applies a source when "helm upgrade --wait" returns: the old replica is terminating, and still connected.
func (c *projectionCluster) testEnablingRollout(t *testing.T) {
	ctx := t.Context()
	service, err := newEndpoints(ctx)
	require.NoError(t, err)
	t.Cleanup(func() { _ = service.listener.Close() })
	h := &host{cluster: c.Cluster, config: c.admin, service: service}
	require.NoError(t, h.register(ctx))
	start := func(args ...string) *replica {
		r, err := startReplica(ctx, service, installed(t, c.Cluster, append(args, "--service="+hostNamespace+"/"+hostService,
			"--api-group-suffix=pinnace.dev", "--etcd-servers="+c.EtcdEndpoint(), "--etcd-prefix=/rollout")...)...)
		require.NoError(t, err)
		t.Cleanup(func() { require.NoError(t, r.stop()) })
		return r
	}
	old := start("--shutdown-delay-duration=6s")
	require.NoError(t, h.awaitDiscovery(ctx))
	source := c.source(t, "during-rollout")
	source.expectAbsent()
	start("--shutdown-delay-duration=0s", "--daemonset-namespaces=agents")
	old.signal()
	require.Until(t, "the start of the shutdown", func() bool { return !service.has(old) })

	source.in("unlisted").create("")
	c.kubectl(t, "---\n"+source.manifest(""), "apply", "--validate=false", "-n=agents", "-f=-")
	if ds := source.get(); len(ds.Finalizers) == 0 {
		t.Fatalf("the old replica stored the source: %v", ds.Status.Conditions)
	}
	source.awaitRollout()
}
