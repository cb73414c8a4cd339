// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"strings"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// TestUndoingUpgradeWithoutNamespace follows production.md after an upgrade to a bad image, when "helm rollback" cannot recreate the
// RoleBinding of a deleted namespace.
func TestUndoingUpgradeWithoutNamespace(t *testing.T) {
	t.Parallel()
	require.FullRun(t)
	c := startBusyCluster(t, 1)
	values := func(tag, namespaces string) string {
		return `{image: {tag: ` + tag + `}, daemonSetNamespaces: [` + namespaces + `], extraArgs: [--shutdown-delay-duration=1s],
  etcd: {external: {servers: ["` + c.etcd.EtcdEndpoint() + `"], clientSecret: ""}}}`
	}
	for _, name := range []string{releaseNamespace, "agents", "deleted"} {
		mustSend(t, c.config, creation("/api/v1/namespaces", "{metadata: {name: "+name+"}}"))
	}
	const upgrade = "helm upgrade --install pinnace artifacts/charts/pinnace -n pinnace-system --values=values.yaml"
	_, err := c.shell(t, values("v1", "agents, deleted"), upgrade+" --wait")
	require.NoError(t, err)
	c.awaitServing(t)
	_, err = c.shell(t, values(absentTag, "agents, deleted"), upgrade)
	require.NoError(t, err)

	// Once the old replicas are lost too, the namespace cannot finish terminating, so it cannot be created again either.
	c.kubelet.capacity.Store(0)
	c.awaitReadyPods(t, 0)
	c.objects.kubectl(t, "", "delete", "namespace", "deleted", "--wait=false")
	c.objects.kubectl(t, "", "wait", "rolebinding/pinnace:daemonsets", "--namespace=deleted", "--for=delete", "--timeout="+require.Timeout.String())
	if out, err := c.shell(t, "", "helm rollback pinnace -n pinnace-system"); err == nil || !strings.Contains(out, "deleted") {
		t.Fatalf("the rollback did not fail at the namespace: %v: %s", err, out)
	}

	steps := shellBlocks(t, "production.md", "Undo a bad upgrade")
	if len(steps) != 1 {
		t.Fatalf("the manual has %d steps, want 1", len(steps))
	}
	if out, err := c.shell(t, values("v1", "agents, deleted"), steps[0]); err == nil || !hasLine(out, `"deleted"`, "remove it from daemonSetNamespaces") {
		t.Fatalf("the upgrade does not name the namespace and the value: %v: %s", err, out)
	}
	c.kubelet.capacity.Store(allPods)
	_, err = c.shell(t, values("v1", "agents"), steps[0])
	require.NoError(t, err)
	c.awaitReadyPods(t, 2)
	c.awaitServing(t)
	if images := c.objects.kubectl(t, "", "get", "deployment/pinnace", "--namespace="+releaseNamespace, "--output=jsonpath={..image}"); !strings.HasSuffix(images, ":v1") {
		t.Errorf("the Deployment has the image %s, want the tag v1", images)
	}
	c.objects.source(t, "agent").start()
}
