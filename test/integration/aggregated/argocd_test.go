// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// TestArgoCD deploys each DaemonSet as apps/v1 and as a source, and expects the same of both.
func TestArgoCD(t *testing.T) {
	t.Parallel()
	require.FullRun(t)
	require.Programs(t, "argocd", "redis-server", "git")
	c := startProjectionCluster(t)
	argo := startArgoCD(t, c)

	// Argo CD reads the cluster's kinds for its first Application, before Pinnace is installed.
	moved := application{daemonSetRef: c.source(t, "moved").in("demo"), fixture: "defaults"}
	argo.deploy("", moved)
	moved.awaitState("Healthy")
	c.serve(t, enableProjection)
	c.startControllers(t)
	argo.configure()
	c.source(t, "mutated").in("demo").addMutator("injector.example.com", injectSidecar)

	var apps []application
	for i, app := range []application{
		{fixture: "empty-values"}, {fixture: "empty-values", serverSide: true},
		{fixture: "defaults"}, {fixture: "defaults", serverSide: true},
		{fixture: "on-delete"},
		{fixture: "defaults", mutated: true}, {fixture: "defaults", mutated: true, serverSide: true},
	} {
		name := fmt.Sprint(app.fixture, "-", i)
		if app.mutated {
			name = "mutated-" + name
		}
		for _, d := range c.source(t, name).in("demo").twins() {
			app.daemonSetRef = d
			apps = append(apps, app)
		}
	}
	for _, step := range []struct {
		name, image, health string
		pods                []string
	}{
		{"install", "agent:1", "Healthy", []string{"agent:1", "agent:1"}},
		{"change", "agent:2", "Healthy", []string{"agent:2", "agent:2"}},
		{"broken rollout", brokenImage, "Progressing", []string{"agent:2", brokenImage}},
		{"revert", "agent:2", "Healthy", []string{"agent:2", "agent:2"}},
		{"removal", "", "Healthy", nil},
	} {
		t.Log(step.name)
		argo.deploy(step.image, apps...)
		for _, app := range apps {
			if app.fixture == "on-delete" && step.image != "" {
				app.awaitState("Healthy", "agent:1", "agent:1")
			} else {
				app.awaitState(step.health, step.pods...)
			}
		}
	}

	stalled := application{daemonSetRef: c.source(t, "stalled").in("unlisted"), fixture: "on-delete"}
	argo.deploy("agent:1", stalled, moved)
	stalled.awaitState("Degraded")
	// The summary has the images of the pods in the resource tree.
	if images := moved.awaitState("Healthy", "agent:1", "agent:1").field("status.summary.images"); images != nil {
		t.Errorf("the resource tree has pods with %v, but the manual says that it has none", images)
	}

	t.Log("back to apps/v1")
	pods := moved.podUIDs()
	native := application{daemonSetRef: moved.native(), fixture: moved.fixture, pruneLast: true}
	argo.deploy("agent:1", native)
	native.awaitState("Healthy", "agent:1", "agent:1")
	c.awaitGone(t, moved.path())
	moved.expectPods(pods)
}

// awaitState waits until the Application is Synced to its commit, has the health, and has pods with the sorted images.
func (app application) awaitState(health string, images ...string) (last reply) {
	app.t.Helper()
	require.Eventually(app.t, func() error {
		var pods corev1.PodList
		require.NoError(app.t, json.Unmarshal(app.do(call{path: app.podsPath()}).raw, &pods))
		var running []string
		for _, pod := range pods.Items {
			running = append(running, pod.Spec.Containers[0].Image)
		}
		slices.Sort(running)
		last = app.do(call{path: argoAPI + "applications/" + app.name})
		got := fmt.Sprintln(last.text("status.sync.status"), last.text("status.sync.revision"),
			last.text("status.operationState.phase"), last.text("status.health.status"), running)
		if want := fmt.Sprintln("Synced", last.text("spec.source.targetRevision"), "Succeeded", health, images); got != want {
			return fmt.Errorf("%s:\ngot  %swant %s%s %v", app.name, got, want, last.text("status.operationState.message"), last.field("status.conditions"))
		}
		return nil
	})
	return last
}
