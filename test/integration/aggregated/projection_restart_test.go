// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"

	"github.com/pinnace-io/pinnace/internal/cli/doctor"
	"github.com/pinnace-io/pinnace/pkg/admission"
)

// prepareRestarts creates the DaemonSets for the later test phases. For some DaemonSets, it saves the etcd value in the backup
// map and then changes the object, which makes the backup outdated.
func (c *projectionCluster) prepareRestarts(t *testing.T, backup map[string]string) {
	sources := []daemonSetRef{c.source(t, "agent").in("deleted-disabled"), c.source(t, "agent").in("deleted-uninstalled")}
	for _, name := range []string{"untouched", "edited", "deleted-unchecked", "outdated", "outdated-deleted", "resurrected", "leaderless-deleted", "leaderless-changed"} {
		sources = append(sources, c.source(t, name))
	}
	for _, source := range sources {
		source.create("")
	}
	for _, source := range sources {
		source.awaitRollout()
	}
	for _, name := range []string{"outdated", "outdated-deleted", "resurrected"} {
		source := c.source(t, name)
		backup[source.etcdKey()] = source.stored()
		source.setImage("agent:2")
		source.awaitRollout()
	}
	c.source(t, "resurrected").remove()

	c.source(t, "taken-over").in("unlisted").create("")

	labeled := c.source(t, "instance")
	labeled.native().awaitPolicy("name an instance")
	labeled.expectError(c.admin, labeled.createCall("labels: {app.kubernetes.io/instance: a}"), http.StatusUnprocessableEntity, "name an instance")
	relabeled := c.source(t, "relabeled")
	relabeled.create("labels: {app.kubernetes.io/managed-by: Helm}")
	relabeled.awaitRollout()

	disowned := c.source(t, "disowned")
	disowned.create(disowned.ownedByNamespace())
	disowned.awaitRollout()
	backup[disowned.etcdKey()] = disowned.stored()
	disowned.patch("{metadata: {ownerReferences: null}}")
	disowned.resync()
	disowned.awaitRollout()
}

func (d daemonSetRef) stored() string {
	d.t.Helper()
	response, err := d.cluster.Etcd().Get(d.t.Context(), d.etcdKey())
	if err != nil || len(response.Kvs) != 1 {
		d.t.Fatalf("reading %s: %v, %v", d.etcdKey(), response, err)
	}
	return string(response.Kvs[0].Value)
}

// testDisabled runs Pinnace without --daemonset-namespaces. The server then stores DaemonSets of the renamed group without
// projection checks. testRestored later checks that those writes do not affect native DaemonSets.
func (c *projectionCluster) testDisabled(t *testing.T) {
	c.serve(t)
	var waiting sync.WaitGroup
	defer waiting.Wait()
	waiting.Go(func() {
		t.Run("helm", func(t *testing.T) {
			source := c.source(t, "helm-default")
			source.expectWarnings(creation(source.collection()+dryRun, source.manifest("")), "runs no pods")
			source.expectFailedDeployment("agent:1", "status: Failed, message: This DaemonSet is only stored")
		})
	})
	terminating := c.source(t, "agent").in("deleted-disabled")
	unprivileged := c.user(t, "get")
	stored, forged, untouched := c.source(t, "stored"), c.source(t, "forged"), c.source(t, "untouched")
	created := stored.decode(mustSend(t, unprivileged, call{method: http.MethodPost, path: stored.collection(), body: stored.manifest("")}))
	mustSend(t, unprivileged, call{method: http.MethodPost, path: forged.collection(), body: forged.manifest(fmt.Sprintf(
		`finalizers: [%snative-daemonset], annotations: {%[1]sadopt: "true", %[1]srecord: %q}`,
		projectionPrefix, untouched.get().Annotations[projectionPrefix+"record"]))})
	mustSend(t, unprivileged, c.source(t, "edited").patchCall("", "{metadata: {finalizers: null}}"))
	mustSend(t, unprivileged, c.source(t, "edited").patchCall("", "{spec: {template: {spec: {hostPID: true}}}}"))

	c.source(t, "taken-over").in("unlisted").expectStatusKept(readyByOther)
	for _, request := range []call{
		untouched.imageCall("agent:2"), untouched.patchCall("/status", "{metadata: {labels: {a: b}}}"),
		{method: http.MethodPut, path: untouched.path(), body: strings.Replace(untouched.manifest(""), "agent:1", "agent:2", 1)},
		untouched.deleteCall(""), untouched.deleteCall("?propagationPolicy=Foreground"),
	} {
		untouched.expectError(c.admin, request, http.StatusForbidden, "its namespace is no longer listed")
	}
	untouched.expectWarnings(untouched.patchCall(dryRun, "{}"))
	untouched.expectWarnings(untouched.deleteCall(dryRun+"&propagationPolicy=Orphan"), "keep running, because its namespace is no longer listed")
	c.testPrivilegedWithoutProjection(t)
	c.deleteNamespace(t, terminating.namespace)
	untouched.awaitProblem("NamespaceNotEnabled", "")
	if found := untouched.findings(); len(found) != 1 || !strings.Contains(found[0].Remedy, "its copy still runs") {
		t.Errorf("doctor reports %+v, want a copy that still runs", found)
	}
	untouched.native().expect("agent:1", 1)
	if len(created.Finalizers) > 0 || len(created.Annotations) != 1 {
		t.Errorf("without --daemonset-namespaces, a new DaemonSet was signed: %v", created.ObjectMeta)
	}
	stored.expectVerdict(created, inProgress)
	waiting.Wait()
	// Delete this DaemonSet last, so that it still has its finalizer when the next server starts.
	unchecked := c.source(t, "deleted-unchecked")
	mustSend(t, unprivileged, unchecked.deleteCall("?propagationPolicy=Orphan"))
	// The garbage collector would take the missing APIService for a missing object, and never remove its own finalizer.
	c.await(t, unchecked.path(), "the garbage collector", func(a reply) bool { return !strings.Contains(string(a.raw), `"orphan"`) })
}

// testRestored writes the backup to etcd. It then restarts Pinnace with projection enabled and all admission plugins disabled.
func (c *projectionCluster) testRestored(t *testing.T, backup map[string]string) {
	for key, value := range backup {
		if _, err := c.Etcd().Put(t.Context(), key, value); err != nil {
			t.Fatal(err)
		}
	}
	c.serve(t, enableProjection, "--daemonset-recommended-labels", "--disable-admission-plugins="+strings.Join(admission.ClusterOrder(), ","))
	notStarted := func(t *testing.T, source daemonSetRef) {
		source.awaitProblem("NotAuthorized", "adopt=true")
		source.expectError(c.admin, source.imageCall("agent:2"), http.StatusForbidden, "it reports NotAuthorized")
		// An unrelated write by a privileged user must not authorize the projection.
		if warning := source.patch("{metadata: {annotations: {argocd.argoproj.io/tracking-id: a}}}").header.Get("Warning"); !strings.Contains(warning, "not projected") {
			t.Errorf("warning = %q, want one that says the DaemonSet is not projected", warning)
		}
		source.resync()
		message := projectedCondition(source.awaitProblem("NotAuthorized", "")).Message
		source.native().expectAbsent()

		_, command, _ := strings.Cut(message, "kubectl ")
		c.kubectl(t, "", strings.Fields(command)...)
		if _, found := source.awaitRollout().Annotations[projectionPrefix+"adopt"]; found {
			t.Error("the adopt annotation was stored")
		}
	}
	c.runAll(t, map[string]func(*testing.T, daemonSetRef){
		"no-plugins": testProjectionPermissions,
		"instance": func(t *testing.T, source daemonSetRef) {
			source.create("labels: {app.kubernetes.io/instance: a}")
			testRecommendedLabels(t, source)
		},
		"relabeled": testRecommendedLabels,
		"stored":    notStarted,
		"forged":    notStarted,
		"untouched": func(_ *testing.T, source daemonSetRef) {
			source.awaitRollout()
			source.native().expect("agent:1", 1)
		},
		"edited": func(_ *testing.T, source daemonSetRef) {
			source.awaitProblem("NotAuthorized", "")
			source.expectError(c.admin, source.deleteCall(""), http.StatusForbidden, "its pods would keep running")
			source.orphan()
			source.native().expect("agent:1", 1)
		},
		"deleted-unchecked": func(t *testing.T, source daemonSetRef) {
			c.awaitGone(t, source.path())
			source.native().expect("agent:1", 1)
		},
		"outdated": func(_ *testing.T, source daemonSetRef) {
			// The source DaemonSet was restored from a backup.
			message := projectedCondition(source.awaitProblem("SourceOutdated", "restore")).Message
			source.expectError(c.admin, source.imageCall("agent:3"), http.StatusForbidden, "it reports SourceOutdated")
			source.native().expect("agent:2", 2)
			source.followAdvice(message, "agent:3")
			source.awaitRollout()
			source.native().expect("agent:3", 3)
		},
		"outdated-deleted": func(_ *testing.T, source daemonSetRef) {
			source.expectError(c.admin, source.deleteCall(""), http.StatusForbidden, "its pods would keep running")
			source.patch(adoptPatch)
			source.awaitRollout()
			source.remove()
			source.native().expectAbsent()
		},
		"disowned": func(_ *testing.T, source daemonSetRef) {
			// This is what the garbage collector would send if the former owner were gone.
			source.expectError(c.admin, source.deleteCall(""), http.StatusForbidden, "its pods would keep running")
			source.native().expect("agent:1", 1)
		},
		"resurrected": func(_ *testing.T, source daemonSetRef) {
			source.awaitProblem("CopyMissing", "")
			source.expectError(c.admin, source.imageCall("agent:3"), http.StatusForbidden, "it reports CopyMissing")
			source.native().expectAbsent()
			source.patch(adoptPatch)
			source.awaitRollout()
		},
	})
}

func (c *projectionCluster) testEmptyEtcd(t *testing.T) {
	source := c.source(t, "untouched")
	pods := source.do(call{path: source.podsPath()}).field("items")
	c.serve(t, enableProjection, "--etcd-prefix=/empty")
	source.native().awaitEvent("SourceMissing", "daemonsets.apps.pinnace.dev/untouched")
	source.awaitMetric("SourceMissing")
	if found := c.findings(t, "SourceMissing"); len(found) != 1 || found[0].Status != doctor.Warning || !strings.Contains(found[0].Message, " more") {
		t.Errorf("doctor reports %+v, want one warning that summarizes the copies", found)
	}
	source.expectError(c.admin, source.createCall(""), http.StatusConflict, "already exists")
	source.create(adopting)
	uid := source.awaitRollout().UID
	source.native().await("the new owner", func(ds *appsv1.DaemonSet) bool { return ds.Labels[projectionPrefix+"source-uid"] == string(uid) })
	if diff := cmp.Diff(pods, source.do(call{path: source.podsPath()}).field("items")); diff != "" {
		t.Errorf("the pods changed (-before +after):\n%s", diff)
	}
}
