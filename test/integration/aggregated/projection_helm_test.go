// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// deploy installs or upgrades d with Helm, and waits as a pipeline would.
func (d daemonSetRef) deploy(image string) error {
	timeout := require.Timeout.String()
	if image == brokenImage {
		timeout = "5s" // Helm must fail, however long it waits
	}
	_, err := helm(d.t.Context(), d.cluster.Cluster, nil, "upgrade", "--install", d.name, "testdata/agent-chart", "--namespace="+d.namespace,
		"--set=group="+d.group+",image="+image, "--wait", "--rollback-on-failure", "--timeout="+timeout)
	return err
}

func (d daemonSetRef) expectFailedDeployment(image, message string) {
	d.t.Helper()
	if err := d.deploy(image); err == nil || !strings.Contains(err.Error(), message) {
		d.t.Fatalf("deploying %s with the image %s: got error %v, want one with %q", d.path(), image, err, message)
	}
}

// expectRunning checks, without waiting, that both pods are ready and have the image.
func (d daemonSetRef) expectRunning(image string) {
	d.t.Helper()
	pods := d.do(call{path: d.podsPath()})
	for _, pod := range []string{"items.0", "items.1"} {
		if pods.text(pod+".spec.containers.0.image") != image || pods.text(pod+".status.phase") != "Running" {
			d.t.Fatalf("the pods of %s do not all run %s: %s", d.path(), image, pods.raw)
		}
	}
}

func testHelmWait(t *testing.T, source daemonSetRef) {
	source = source.in("demo")
	for _, d := range source.twins() {
		d.expectFailedDeployment(brokenImage, "not ready. status: ")
		d.cluster.awaitGone(t, d.path())
		d.cluster.awaitGone(t, d.native().path())

		for _, image := range []string{"agent:1", "agent:2"} {
			require.NoError(t, d.deploy(image))
			d.expectRunning(image)
		}
		d.expectFailedDeployment(brokenImage, "not ready. status: ")
		d.awaitPods(2, 2, finished)
		d.expect("agent:2", 4)
		d.expectRunning("agent:2")
		d.expectFailedDeployment("agent:latest", "pin the image")
		d.expect("agent:2", 4)
	}
}

// Helm creates the source before it deletes the native DaemonSet, so a refusal keeps the pods.
func testHelmReplacingNative(t *testing.T, source daemonSetRef) {
	source = source.in("demo")
	native := source.native()
	require.NoError(t, native.deploy("agent:1"))
	pods := source.podUIDs()
	source.expectFailedDeployment("agent:1", "already exists")
	source.expectAbsent()
	native.expect("agent:1", 1)

	// Helm would still delete the native DaemonSet after the adoption.
	_, err := helm(t.Context(), source.cluster.Cluster, nil, "upgrade", source.name, "testdata/agent-chart", "--namespace=demo",
		"--set=adopt=true,image=agent:1,group="+source.group)
	if err == nil || !strings.Contains(err.Error(), "kubectl annotate -n demo ds/"+source.name+" helm.sh/resource-policy=keep") {
		t.Errorf("got error %v, want the command that keeps the native DaemonSet", err)
	}
	source.expectAbsent()
	native.expect("agent:1", 1)
	source.expectPods(pods)
}

func (d daemonSetRef) helm(args ...string) {
	d.t.Helper()
	_, err := helm(d.t.Context(), d.cluster.Cluster, nil, append(args, "--namespace="+d.namespace, "--timeout="+require.Timeout.String())...)
	require.NoError(d.t, err)
}

// testHelmMovingRelease follows "Move an installed release" in docs/operations/daemonsets.md.
func testHelmMovingRelease(t *testing.T, source daemonSetRef) {
	source = source.in("demo")
	native := source.native()
	require.NoError(t, native.deploy("agent:1"))
	pods := source.podUIDs()
	move := func(image string) {
		native.patch("{metadata: {annotations: {helm.sh/resource-policy: keep}}}")
		source.helm("upgrade", source.name, "testdata/agent-chart", "--wait", "--rollback-on-failure", "--set=adopt=true,group="+source.group+",image="+image)
		source.expectVerdict(source.get(), finished)
	}
	move("agent:1")

	// Helm applies the native manifest to the copy, and then deletes the source.
	source.helm("rollback", source.name, "1")
	source.cluster.awaitGone(t, source.path())
	native.expect("agent:1", 1)
	if diff := cmp.Diff(pods, source.podUIDs()); diff != "" {
		t.Errorf("the pods changed (-before +after):\n%s", diff)
	}

	// A rollback that changes the copy's spec is refused while the source exists.
	move("agent:2,variable=ADDED")
	source.cluster.kubectl(t, "", "delete", "-n=demo", "daemonsets."+source.group+"/"+source.name, "--cascade=orphan")
	source.helm("rollback", source.name, "1", "--wait")
	native.expectRunning("agent:1")
	if policy, found := native.get().Annotations["helm.sh/resource-policy"]; found {
		t.Errorf("the resource policy is still %q, so Helm would not prune the DaemonSet", policy)
	}
	if env := native.get().Spec.Template.Spec.Containers[0].Env; len(env) > 0 {
		t.Errorf("the rollback left the variables %v", env)
	}
}
