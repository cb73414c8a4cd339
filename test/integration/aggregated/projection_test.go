// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	admissionv1 "k8s.io/api/admission/v1"
	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// TestProjection follows one installation through several phases. Each phase restarts Pinnace and depends on the earlier ones.
// The later phases are in projection_restart_test.go.
func TestProjection(t *testing.T) {
	t.Parallel()
	c := startProjectionCluster(t)
	backup := map[string]string{}
	phase := func(name string, test func(*testing.T)) {
		if !t.Run(name, test) {
			t.FailNow()
		}
	}
	phase("enabled", func(t *testing.T) {
		c.serve(t, enableProjection, "--daemonset-exempt-webhooks="+exemptWebhook)
		c.startControllers(t)
		c.runAll(t, map[string]func(*testing.T, daemonSetRef){
			"rollout":            testProjectedRollout,
			"metadata":           testProjectedMetadata,
			"replace":            testReplacingSource,
			"drift":              testCopyDrift,
			"conflict":           testCopyNameConflict,
			"selector":           testAdoptingOtherSelector,
			"mutated-copy":       testMutatedCopy,
			"mutated-raced":      testSourceChangedDuringCopyWrite,
			"mutated-once":       testCopyMutatedOnCreate,
			"owned":              testAdoptingOwnedDaemonSet,
			"mutated-source":     testMutatedSource,
			"mutated-status":     testMutatedSourceStatus,
			"permissions":        testProjectionPermissions,
			"pod-security":       testProjectedPodSecurity,
			"foreground":         testForegroundSourceDeletion,
			"namespaces":         testUnprojectedNamespaces,
			"terminating":        testTerminatingProjectedNamespace,
			"verdicts":           testVerdicts,
			"on-delete":          testOnDeleteVerdicts,
			"first-verdict":      testFirstVerdict,
			"helm":               testHelmWait,
			"helm-migration":     testHelmReplacingNative,
			"helm-move":          testHelmMovingRelease,
			"terminating-native": testTerminatingConflict,
			"restart":            testRestartingCopy,
			"mutated-restart":    testRestartingMutatedCopy,
			"guarded":            testCopyPolicy,
			"mutated-guarded":    testCopyPolicyWithMutation,
			"privileged":         testPrivilegedSource,
			"recreated":          testRecreatedNamespace,
			"annotated":          testRequiredAnnotation,
			"additions":          testAdditionsToCopy,
			"mutated-later":      testRestartAfterNewMutation,
			"applyset":           testReturnToNative,
			"parameters":         testDeletedParameterKind,
			"claims":             testClaimedCopy,
			"other-controller":   testOtherController,
			"rejected":           testRejectedCopy,
			"warned":             testHostWarnings,
			"kept":               testDeletionWarnings,
			"stale":              testFieldsLeftByApplyToCopy,
			"repaired":           testRepairOfFormerCopy,
			"prepare":            func(t *testing.T, _ daemonSetRef) { c.prepareRestarts(t, backup) },
		})
		t.Run("refusals", func(t *testing.T) { c.runAll(t, refusalTests()) })
		t.Run("twins", c.testTwins)
		t.Run("life cycle", func(t *testing.T) { c.runAll(t, lifeCycleTests()) })
		t.Run("load", c.testLoad)
	})
	phase("without a leader", c.testWithoutLeader)
	phase("disabled", c.testDisabled)
	phase("restored", func(t *testing.T) { c.testRestored(t, backup) })
	phase("empty", c.testEmptyEtcd)
	phase("uninstalled", func(t *testing.T) {
		c.source(t, "agent").in("deleted-uninstalled").native().expect("agent:1", 1)
		c.kubectl(t, "", "delete", "-n=deleted-uninstalled", "daemonsets.apps", "-l="+projectionPrefix+"source-uid")
		c.source(t, "agent").in("deleted-uninstalled").native().expectAbsent()
		c.deleteNamespace(t, "deleted-uninstalled")
		c.awaitGone(t, "/api/v1/namespaces/deleted-enabled")
	})
	phase("rolling update", c.testEnablingRollout)
	phase("strict validation", func(t *testing.T) {
		log, err := os.ReadFile(c.auditLog)
		require.NoError(t, err)
		if writes, strict := strings.Count(string(log), "\n"), strings.Count(string(log), "fieldValidation=Strict"); writes == 0 || strict != writes {
			t.Errorf("%d of %d writes to native DaemonSets used fieldValidation=Strict, want all", strict, writes)
		}
	})
}

func testProjectedRollout(t *testing.T, source daemonSetRef) {
	source.start()
	first := source.cluster.kubectl(t, "", "get", "-n=agents", "controllerrevisions.apps", "-l=app=rollout", "-o=jsonpath={.items[0].data}")
	source.do(source.patchCall("/status", `{status: {conditions: [{type: Other, status: "True"}]}}`))
	source.setImage("agent:2")
	status := source.awaitRollout().Status
	source.native().expect("agent:2", 2)
	if len(status.Conditions) != 3 || status.Conditions[0].Type != "Other" {
		t.Errorf("conditions = %v, want Other, Projected and Ready", status.Conditions)
	}
	status.Conditions = nil
	want := appsv1.DaemonSetStatus{ObservedGeneration: 2, DesiredNumberScheduled: 2, CurrentNumberScheduled: 2,
		UpdatedNumberScheduled: 2, NumberReady: 2, NumberAvailable: 2}
	if diff := cmp.Diff(want, status); diff != "" {
		t.Errorf("status (-want +got):\n%s", diff)
	}

	// Roll back with a patch, which is the documented replacement for "kubectl rollout undo".
	source.cluster.kubectl(t, "", "patch", "-n=agents", "daemonsets.apps.pinnace.dev/rollout", "-p", first)
	source.awaitRollout()
	source.native().expect("agent:1", 3)
}

func testProjectedMetadata(t *testing.T, source daemonSetRef) {
	source.create(source.ownedByNamespace() + `, finalizers: [example.com/hold],
		labels: {team: a, app.kubernetes.io/instance: x, kustomize.toolkit.fluxcd.io/name: x, ` + projectionPrefix + `source-uid: x},
		annotations: {kubernetes.io/change-cause: first, deprecated.daemonset.template.generation: "7", note: x,
		kubectl.kubernetes.io/last-applied-configuration: "{}"}`)
	uid := source.awaitRollout().UID
	native := source.native().get()
	if diff := cmp.Diff(map[string]string{"team": "a", projectionPrefix + "source-uid": string(uid)}, native.Labels); diff != "" {
		t.Errorf("labels (-want +got):\n%s", diff)
	}
	delete(native.Annotations, projectionPrefix+"revision")
	if diff := cmp.Diff(map[string]string{
		"kubernetes.io/change-cause": "first", appsv1.DeprecatedTemplateGeneration: "1", "note": "x",
		projectionPrefix + "copied-keys": "label:team,annotation:note,pod-label:app",
		projectionPrefix + "source":      "daemonsets.apps.pinnace.dev/metadata", projectionPrefix + "source-generation": "1",
	}, native.Annotations); diff != "" {
		t.Errorf("annotations (-want +got):\n%s", diff)
	}
	if len(native.Finalizers)+len(native.OwnerReferences) > 0 {
		t.Errorf("the native DaemonSet has finalizers %v and owners %v, want none", native.Finalizers, native.OwnerReferences)
	}

	source.patch("{metadata: {labels: {team: null}, annotations: {kubernetes.io/change-cause: second}}}")
	source.native().await("the new metadata", func(ds *appsv1.DaemonSet) bool {
		return len(ds.Labels) == 1 && ds.Annotations["kubernetes.io/change-cause"] == "second"
	})
	source.native().expect("agent:1", 1)
}

func testReplacingSource(t *testing.T, source daemonSetRef) {
	applyCall := call{method: http.MethodPatch, path: source.path() + "?fieldManager=test", contentType: applyPatch, body: source.manifest("")}
	source.do(applyCall)
	before := source.awaitRollout()
	if after := source.decode(source.do(applyCall)); after.ResourceVersion != before.ResourceVersion {
		t.Errorf("a no-op apply modified the source DaemonSet:\n%s", cmp.Diff(before, after))
	}
	put := func(annotations string) call {
		return call{method: http.MethodPut, path: source.path(), body: source.manifest("annotations: {" + annotations + "}")}
	}
	for _, annotations := range []string{"", projectionPrefix + "record: forged"} {
		after := source.decode(source.do(put(annotations)))
		if !cmp.Equal(before.Annotations, after.Annotations) || !slices.Equal(after.Finalizers, []string{projectionPrefix + "native-daemonset"}) {
			t.Errorf("a PUT with annotations {%s} changed the stored annotations or finalizers:\n%s", annotations, cmp.Diff(before, after))
		}
	}
	source.expectError(source.cluster.admin, put("big: "+strings.Repeat("x", 256<<10-100)), http.StatusUnprocessableEntity, "metadata.annotations")
	source.expectError(source.cluster.admin, put(projectionPrefix+`adopt: "false"`), http.StatusForbidden, `must be "true"`)
}

func testCopyDrift(_ *testing.T, source daemonSetRef) {
	source.start()
	native := source.native()
	native.setImage("agent:direct")
	native.awaitEvent("Reverted", "daemonsets.apps.pinnace.dev/drift")
	native.expect("agent:1", 3)
	source.resync()
	source.awaitRollout() // observedGeneration must be that of the source DaemonSet (1), not of the native one (3)

	uid := native.get().UID
	native.delete("Background")
	native.await("the replacement", func(ds *appsv1.DaemonSet) bool { return ds.UID != uid })
	native.awaitEvent("Reverted", "daemonsets.apps.pinnace.dev/drift")
}

func testCopyNameConflict(_ *testing.T, source daemonSetRef) {
	native := source.native()
	native.create("")
	native.setImage("agent:foreign")
	source.expectError(source.cluster.admin, source.createCall(""), http.StatusConflict, projectionPrefix+`adopt: "true"`)
	source.expectAbsent()
	source.restore()
	uid := source.awaitProblem("NameConflict", "adopt=true").UID
	source.awaitEvent("NameConflict", "does not belong")

	// Forged labels and annotations must not cause Pinnace to overwrite or delete the native DaemonSet.
	native.patch(fmt.Sprintf("{metadata: {labels: {%ssource-uid: %q}}}", projectionPrefix, uid))
	source.resync()
	source.awaitProblem("NameConflict", "")
	native.patch("{metadata: {annotations: {" + projectionPrefix + "revision: forged}}}")
	source.awaitProblem("SourceOutdated", "")
	source.orphan()
	native.expect("agent:foreign", 2)

	source.restore()
	source.awaitProblem("NameConflict", "")
	source.patch(adoptPatch)
	source.awaitRollout()
	native.expect("agent:1", 3)
}

func testAdoptingOtherSelector(_ *testing.T, source daemonSetRef) {
	native := source.native()
	manifest := native.manifest(native.ownedByNamespace())
	native.do(call{method: http.MethodPost, path: native.collection(), body: strings.ReplaceAll(manifest, "{app:", "{other:")})
	source.expectError(source.cluster.admin, source.createCall(adopting), http.StatusBadRequest, "controlled by Namespace")
	native.patch("{metadata: {ownerReferences: null}}")
	source.expectError(source.cluster.admin, source.createCall(adopting), http.StatusUnprocessableEntity, "field is immutable")
	source.expectAbsent()
	native.expect("agent:1", 1)
}

// awaitPolicy waits until an admission policy applies to d. It repeats a dry-run create until the response contains the given
// text.
func (d daemonSetRef) awaitPolicy(effect string) {
	d.t.Helper()
	manifest := strings.Replace(d.manifest(""), "agent:1", "agent:2", 1)
	require.Eventually(d.t, func() error {
		a := send(d.t, d.cluster.admin, call{method: http.MethodPost, path: d.collection() + "?dryRun=All", body: manifest})
		if !strings.Contains(string(a.raw), effect) {
			return fmt.Errorf("no %q in %s", effect, a.raw)
		}
		return nil
	})
}

func testMutatedCopy(_ *testing.T, source daemonSetRef) {
	source.native().awaitPolicy("minReadySeconds")
	source.start()
	source.patch("{spec: {revisionHistoryLimit: 3}}")
	source.awaitRollout()
	source.resync()
	source.awaitRollout()
	source.native().expect("agent:1", 2) // any extra write by Pinnace would have incremented the generation
}

// The controller records a write of the copy afterwards, which fails if the source has changed meanwhile.
func testSourceChangedDuringCopyWrite(t *testing.T, source daemonSetRef) {
	native := source.native()
	native.awaitPolicy("minReadySeconds")
	var races atomic.Int32
	var armed atomic.Bool
	source.addWebhook(func(request *admissionv1.AdmissionRequest) (time.Duration, *metav1.Status) {
		if isControllerWrite(request) && armed.Swap(false) {
			source.expectSuccess(source.patchCall("/status", fmt.Sprintf("{status: {collisionCount: %d}}", races.Add(1))))
		}
		return 0, nil
	})
	for i, write := range []call{source.createCall(""), source.imageCall("agent:2")} {
		armed.Store(true)
		source.do(write)
		if got := source.awaitRollout().Status.CollisionCount; got == nil || int(*got) != i+1 {
			t.Fatalf("the source was not changed during write %d of the copy", i+1)
		}
		native.expect(fmt.Sprint("agent:", i+1), int64(i+1))
	}
}

func testCopyMutatedOnCreate(_ *testing.T, source daemonSetRef) {
	native := source.native()
	native.awaitPolicy("agent:mutated")
	source.start()
	source.patch("{metadata: {labels: {team: a}}}")
	native.await("the label", func(ds *appsv1.DaemonSet) bool { return ds.Labels["team"] == "a" })
	native.expect("agent:mutated", 1)
	source.patch("{spec: {revisionHistoryLimit: 3}}")
	source.awaitRollout()
	native.expect("agent:mutated", 2)
	source.setImage("agent:2")
	source.awaitRollout()
	native.expect("agent:2", 3)
}

func testAdoptingOwnedDaemonSet(t *testing.T, source daemonSetRef) {
	native := source.native()
	owners := strings.Replace(native.ownedByNamespace(), ", controller: true", "", 1)
	native.create(owners)
	source.create(adopting)
	if got := native.get().OwnerReferences; len(got) > 0 {
		t.Fatalf("the adopted native DaemonSet has the owner references %v, want none", got)
	}
	// An earlier release may have left owner references on the native DaemonSet. Pinnace must remove them.
	native.patch("{metadata: {" + owners + "}}")
	native.await("the removal of the owner", func(ds *appsv1.DaemonSet) bool { return len(ds.OwnerReferences) == 0 })
	native.expect("agent:1", 1)
}

func testMutatedSource(_ *testing.T, source daemonSetRef) {
	source.awaitPolicy("agent:mutated")
	source.start()
	source.native().expect("agent:mutated", 1)
}

func testMutatedSourceStatus(t *testing.T, source daemonSetRef) {
	source.start()
	source.expectError(source.cluster.user(t, "get"), source.patchCall("/status", "{status: {numberReady: 1}}"),
		http.StatusForbidden, "cannot patch daemonsets.apps")
	if labels := source.get().Labels; len(labels) > 0 {
		t.Errorf("the controller's status writes added labels %v", labels)
	}
}

func testProjectionPermissions(t *testing.T, source daemonSetRef) {
	c := source.cluster
	source.start()
	absent := c.source(t, source.name+"-new")
	create := call{method: http.MethodPost, path: absent.collection(), body: absent.manifest("")}
	deleteCollection := call{method: http.MethodDelete, path: source.collection() + "?fieldSelector=metadata.name=" + source.name}
	const addOwner = "{metadata: {ownerReferences: [{apiVersion: v1, kind: ConfigMap, name: gone, uid: gone}]}}"

	verbs := []string{"create", "update", "patch", "delete", "deletecollection"}
	for missing, calls := range map[string][]call{
		"create": {
			create,
			{method: http.MethodPost, path: absent.collection() + "?dryRun=All", body: absent.manifest("")},
			{method: http.MethodPatch, path: absent.path() + "?fieldManager=test", contentType: applyPatch, body: absent.manifest("")},
			source.patchCall("", adoptPatch),
		},
		"update": {
			{method: http.MethodPut, path: source.path(), body: source.manifest("")},
			{method: http.MethodPut, path: source.path() + "/status", body: source.manifest("labels: {a: b}")},
			{method: http.MethodPost, path: absent.collection(), body: absent.manifest("annotations: {" + projectionPrefix + `adopt: "true"}`)},
			source.patchCall("", adoptPatch),
			source.patchCall("/status", adoptPatch),
		},
		"patch": {
			source.patchCall("", "{spec: {minReadySeconds: 1}}"),
			source.patchCall("", "{metadata: {finalizers: null}}"),
			source.patchCall("/status", "{metadata: {finalizers: null}}"),
			source.patchCall("/status", "{metadata: {labels: {a: b}}}"),
			source.patchCall("/status", "{metadata: {annotations: {kubernetes.io/change-cause: x}}}"),
			source.patchCall("/status", "{metadata: {annotations: {note: x}}}"),
		},
		"delete": {
			{method: http.MethodDelete, path: source.path()},
			{method: http.MethodDelete, path: source.path() + "?propagationPolicy=Orphan"},
			source.patchCall("", addOwner),
			source.patchCall("/status", addOwner),
		},
		"deletecollection": {deleteCollection},
	} {
		config := c.user(t, strings.Join(slices.DeleteFunc(slices.Clone(verbs), func(verb string) bool { return verb == missing }), ","))
		for _, request := range calls {
			source.expectError(config, request, http.StatusForbidden, "cannot "+missing+" daemonsets.apps")
		}
	}

	// A status update needs no write access to native DaemonSets, and cannot change the spec or the annotation
	// projection.pinnace.dev/record, which holds Pinnace's signature of the last authorized write.
	mustSend(t, c.user(t, "get"), source.patchCall("/status",
		"{metadata: {annotations: {"+projectionPrefix+"record: forged}}, spec: {minReadySeconds: 1}, status: {conditions: null}}"))
	source.awaitRollout()
	source.native().expect("agent:1", 1)

	mustSend(t, c.user(t, "create"), create)
	absent.awaitRollout()
	mustSend(t, c.user(t, "deletecollection"), deleteCollection)
	c.awaitGone(t, source.path())
	source.native().expectAbsent()
}

func testProjectedPodSecurity(_ *testing.T, source daemonSetRef) {
	source.do(call{method: http.MethodPost, path: source.collection(), body: strings.Replace(source.manifest(""), "containers:", "hostPID: true, containers:", 1)})
	source.await("the copy", func(ds *appsv1.DaemonSet) bool { return projectedCondition(ds).Status == "True" })
	source.native().awaitEvent("FailedCreate", "violates PodSecurity")
	source.remove()
}

func testForegroundSourceDeletion(t *testing.T, source daemonSetRef) {
	source.start()
	pod := "/api/v1/namespaces/agents/pods/" + source.do(call{path: source.podsPath()}).text("items.0.metadata.name")
	source.do(call{method: http.MethodPatch, path: pod, contentType: mergePatch, body: "{metadata: {finalizers: [example.com/hold]}}"})
	source.delete("Foreground")
	source.cluster.await(t, pod, "the termination", func(a reply) bool { return a.text("metadata.deletionTimestamp") != "" })
	source.native().await("the foreground deletion", func(ds *appsv1.DaemonSet) bool { return slices.Contains(ds.Finalizers, "foregroundDeletion") })
	source.await("the garbage collector", func(ds *appsv1.DaemonSet) bool {
		return slices.Equal(ds.Finalizers, []string{projectionPrefix + "native-daemonset"})
	})
	source.expectError(source.cluster.user(t, "get"), source.patchCall("/status", "{metadata: {finalizers: null}}"),
		http.StatusForbidden, "cannot patch daemonsets.apps")

	source.do(call{method: http.MethodPatch, path: pod, contentType: mergePatch, body: "{metadata: {finalizers: null}}"})
	source.cluster.awaitGone(t, source.path())
	source.native().expectAbsent()
}

func testUnprojectedNamespaces(t *testing.T, source daemonSetRef) {
	unlisted := source.in("unlisted")
	unlisted.create("")
	if ds := unlisted.awaitProblem("NamespaceNotEnabled", "--daemonset-namespaces"); len(ds.Finalizers) > 0 {
		t.Errorf("finalizers = %v, want none", ds.Finalizers)
	}
	unlisted.native().expectAbsent()

	unbound := source.in("unbound")
	unbound.expectError(source.cluster.admin, unbound.createCall(""), http.StatusForbidden, `"system:serviceaccount:pinnace-system:pinnace" cannot get`)
	unbound.expectError(source.cluster.admin, unbound.createCall(""), http.StatusForbidden, `needs its RoleBinding "pinnace:daemonsets"`)
	unbound.restore()
	unbound.awaitProblem("CopyFailed", `"system:serviceaccount:pinnace-system:pinnace" cannot get`)
	unbound.remove()
}

// The namespace controller deletes resources in no particular order. This test deletes the RoleBindings first, the worst case.
func testTerminatingProjectedNamespace(t *testing.T, source daemonSetRef) {
	source = source.in("deleted-enabled")
	source.start()
	source.do(call{method: http.MethodDelete, path: "/apis/rbac.authorization.k8s.io/v1/namespaces/deleted-enabled/rolebindings"})
	source.do(call{method: http.MethodDelete, path: "/api/v1/namespaces/deleted-enabled"})
	source.cluster.awaitGone(t, source.path())
}
