// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const restartedAt = "kubectl.kubernetes.io/restartedAt"

func (d daemonSetRef) podUIDs() []string {
	d.t.Helper()
	pods := d.do(call{path: d.podsPath()})
	return []string{pods.text("items.0.metadata.uid"), pods.text("items.1.metadata.uid")}
}

// sync waits until the controller has seen all earlier writes, and the rollout is complete.
func (d daemonSetRef) sync() {
	d.t.Helper()
	d.resync()
	d.awaitRollout()
}

// restart runs "kubectl rollout restart" on the copy of d, and checks that it replaces every pod, in a single rollout.
func (d daemonSetRef) restart() {
	d.t.Helper()
	before := d.podUIDs()
	generation := d.native().get().Generation
	d.cluster.kubectl(d.t, "", "rollout", "restart", "-n="+d.namespace, "ds/"+d.name)
	d.cluster.kubectl(d.t, "", "rollout", "status", "-n="+d.namespace, "ds/"+d.name, "--timeout="+require.Timeout.String())
	d.sync()
	if after := d.podUIDs(); slices.Contains(after, before[0]) || slices.Contains(after, before[1]) {
		d.t.Errorf("the pods were %q, and are %q after the restart; want all replaced", before, after)
	}
	if got := d.native().get().Generation; got != generation+1 {
		d.t.Errorf("the copy has generation %d, want %d", got, generation+1)
	}
}

func testRestartingCopy(t *testing.T, source daemonSetRef) {
	source.start()
	source.restart()
	native := source.native()
	pods := source.podUIDs()

	// A rollback spares the pod that the failed update has not reached.
	source.setImage(brokenImage)
	source.awaitPods(1, 1, inProgress)
	source.setImage("agent:1")
	source.awaitRollout()
	if after := source.podUIDs(); !slices.Contains(after, pods[0]) && !slices.Contains(after, pods[1]) {
		t.Errorf("the pods were %q, and are %q after the rollback; want one kept", pods, after)
	}
	pods = source.podUIDs()

	// Neither a change besides the template, nor a revert, nor an adoption repeats the restart.
	source.patch("{metadata: {labels: {team: a}}, spec: {revisionHistoryLimit: 3}}")
	source.awaitRollout()
	native.patch("{spec: {revisionHistoryLimit: 4}}")
	native.awaitEvent("Reverted", "")
	native.patch("{metadata: {labels: {" + projectionPrefix + "source-uid: null}}}")
	source.await("the conflict", func(ds *appsv1.DaemonSet) bool { return projectedCondition(ds).Reason == "NameConflict" })
	source.patch(adoptPatch)
	source.awaitRollout()
	if diff := cmp.Diff(pods, source.podUIDs()); diff != "" {
		t.Errorf("the pods changed (-before +after):\n%s", diff)
	}

	// The source can restart the pods too, and the copy can do so again.
	source.patch("{spec: {template: {metadata: {annotations: {" + restartedAt + ": earlier}}}}}")
	source.awaitRollout()
	if got := native.get().Spec.Template.Annotations[restartedAt]; got != "earlier" {
		t.Errorf("the copy was restarted at %q, want the source's value", got)
	}
	source.restart()
}

func testRestartingMutatedCopy(_ *testing.T, source daemonSetRef) {
	source.native().awaitPolicy("agent:mutated")
	source.start()
	source.restart()
	source.native().expect("agent:mutated", 2)
}

// awaitCopyPolicy waits until both bindings of the shipped policy apply to the copy of d.
func (d daemonSetRef) awaitCopyPolicy() {
	d.t.Helper()
	native := d.native()
	require.Eventually(d.t, func() error {
		update := send(d.t, d.cluster.admin, native.patchCall("?dryRun=All", "{spec: {revisionHistoryLimit: 1}}"))
		deletion := send(d.t, d.cluster.admin, native.deleteCall(dryRun))
		if update.code != http.StatusForbidden || deletion.code != http.StatusForbidden {
			return fmt.Errorf("an update got %d, and a deletion %d", update.code, deletion.code)
		}
		return nil
	})
}

func testCopyPolicy(t *testing.T, source daemonSetRef) {
	source = source.in("demo")
	c, native := source.cluster, source.native()
	source.start()
	source.awaitCopyPolicy()
	source.setImage("agent:2")
	source.awaitRollout()
	source.restart()
	pods := source.podUIDs()

	for _, command := range []string{
		"rollout undo ds/guarded --to-revision=1",
		"set image ds/guarded agent=agent:3",
		`patch ds/guarded -p {"spec":{"minReadySeconds":1}}`,
		`patch ds/guarded -p {"spec":{"updateStrategy":{"rollingUpdate":{"maxUnavailable":2}}}}`,
	} {
		const want = "Change daemonsets.apps.pinnace.dev/guarded instead"
		if out, err := c.tryKubectl(t, "", strings.Fields(command+" -n=demo")...); err == nil || !strings.Contains(out, want) {
			t.Errorf("kubectl %s: %v, %s; want an error with %q", command, err, out, want)
		}
	}
	if out, err := c.tryKubectl(t, "", "delete", "-n=demo", "ds/guarded"); err == nil || !strings.Contains(out, "If that is gone, first detach the copy") {
		t.Errorf("kubectl delete: %v, %s; want an error that says how to detach the copy", err, out)
	}
	native.patch("{metadata: {annotations: {note: x}}}")
	source.sync()
	if diff := cmp.Diff(pods, source.podUIDs()); diff != "" {
		t.Errorf("the pods changed (-before +after):\n%s", diff)
	}

	// The way out that the message names.
	c.kubectl(t, "", "label", "-n=demo", "ds/guarded", projectionPrefix+"source-uid-")
	native.setImage("agent:3")
	source.awaitProblem("NameConflict", "")
	native.expect("agent:3", 4)
	source.patch(adoptPatch)
	source.awaitRollout()
	native.expect("agent:2", 5)
}

// Here a mutating policy changes the copy's spec in every request, also in those of Pinnace and the garbage collector.
func testCopyPolicyWithMutation(t *testing.T, source daemonSetRef) {
	source = source.in("demo")
	source.native().awaitPolicy("minReadySeconds")
	source.start()
	source.awaitCopyPolicy()
	source.patch("{metadata: {labels: {team: a}}}")
	source.awaitRollout()
	source.delete("Foreground")
	source.cluster.awaitGone(t, source.path())
	source.native().expectAbsent()
}
