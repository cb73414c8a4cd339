// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"bytes"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	admissionv1 "k8s.io/api/admission/v1"
	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/internal/cli/doctor"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// lifeCycleTests wait for slow webhooks.
func lifeCycleTests() map[string]func(*testing.T, daemonSetRef) {
	return map[string]func(*testing.T, daemonSetRef){
		"collection":     testDeletingCollection,
		"last-finalizer": testRemovingLastFinalizer,
		"held":           testDeletionsThatDoNotWait,
		"orphan-later":   testOrphaningAHeldDaemonSet,
		"slow-verdict":   testSlowVerdict,
		"no-verdict":     testNoVerdict,
		"churning":       testRollbackDuringRollout,
		"varying":        testVaryingRefusal,
	}
}

func testDeletingCollection(t *testing.T, source daemonSetRef) {
	source.addWebhook(delays(map[admissionv1.Operation]time.Duration{admissionv1.Delete: 500 * time.Millisecond}))
	var all []daemonSetRef
	for i := range 3 {
		d := source.cluster.source(t, fmt.Sprint(source.name, "-", i))
		d.create("labels: {group: collection}")
		d.awaitRollout()
		all = append(all, d)
	}
	source.expectWarnings(call{method: http.MethodDelete, path: source.collection() + "?labelSelector=group=collection"})
	for _, d := range all {
		d.expectAbsent()
		d.native().expectAbsent()
	}
}

func testRemovingLastFinalizer(_ *testing.T, source daemonSetRef) {
	source.addWebhook(delays(map[admissionv1.Operation]time.Duration{admissionv1.Delete: 500 * time.Millisecond}))
	for _, d := range source.twins() {
		d.create("finalizers: [example.com/hold]")
		d.awaitPods(2, 2, finished)
		d.expectWarnings(d.deleteCall(""))
		if d.group == renamedApps {
			d.expectError(d.cluster.admin, d.patchCall("", "{spec: {minReadySeconds: 1}}"), http.StatusForbidden, "is being deleted")
			d.expectWarnings(d.patchCall("", "{metadata: {labels: {a: b}}}"))
			d.expectWarnings(d.patchCall("/status", "{status: {numberReady: 1}}"))
		}
		d.expectWarnings(call{method: http.MethodPatch, path: d.path(), contentType: "application/json-patch+json",
			body: `[{"op": "remove", "path": "/metadata/finalizers/0"}]`})
		d.expectAbsent()
	}
}

// A native DaemonSet outlasts these deletions too. A response that waited would end with a timeout.
func testDeletionsThatDoNotWait(_ *testing.T, source daemonSetRef) {
	source.start()
	source.native().patch("{metadata: {finalizers: [example.com/hold]}}")
	for _, query := range []string{dryRun, "", "?propagationPolicy=Foreground"} {
		source.expectWarnings(source.deleteCall(query))
		source.get()
	}
	source.native().await("the deletion", func(ds *appsv1.DaemonSet) bool { return ds.DeletionTimestamp != nil })
	source.native().patch("{metadata: {finalizers: null}}")
	source.cluster.awaitGone(source.t, source.path())
}

func testOrphaningAHeldDaemonSet(t *testing.T, source daemonSetRef) {
	for _, d := range source.twins() {
		d.create("")
		d.awaitPods(2, 2, finished)
		pods, native := d.podUIDs(), d.native()
		native.patch("{metadata: {finalizers: [example.com/hold]}}")
		d.do(d.deleteCall(""))
		native.await("the deletion", func(ds *appsv1.DaemonSet) bool { return ds.DeletionTimestamp != nil })
		d.do(d.deleteCall("?propagationPolicy=Orphan"))
		require.Until(t, "the pods to lose their owner", func() bool {
			return !bytes.Contains(d.do(call{method: http.MethodGet, path: d.podsPath()}).raw, []byte(`"ownerReferences"`))
		})
		native.patch("{metadata: {finalizers: null}}")
		d.cluster.awaitGone(t, native.path())
		d.cluster.awaitGone(t, d.path())
		d.expectPods(pods)
	}
}

// Each verdict waits twice for the webhook. The update comes while the controller is still creating the copy.
func testSlowVerdict(_ *testing.T, source daemonSetRef) {
	source.addWebhook(func(request *admissionv1.AdmissionRequest) (time.Duration, *metav1.Status) {
		if bytes.Contains(request.Object.Raw, []byte("minReadySeconds")) {
			return 9 * time.Second, &metav1.Status{Message: "too late", Code: http.StatusConflict}
		}
		return 9 * time.Second, nil
	})
	source.expectWarnings(source.applyCall(source.manifest("")))
	source.expectError(source.cluster.admin, source.patchCall("", "{spec: {minReadySeconds: 1}}"), http.StatusConflict, "too late")
	source.awaitRollout()
	source.expectWarnings(source.deleteCall(""))
	source.expectAbsent()
}

func testNoVerdict(t *testing.T, source daemonSetRef) {
	// Only Pinnace's own call outlasts the request, and the webhook fails open.
	source.addNamedWebhook("slow.example.com", "Ignore", func(request *admissionv1.AdmissionRequest) (time.Duration, *metav1.Status) {
		if request.UserInfo.Username == "dev" {
			return time.Minute, &metav1.Status{Message: "too late"}
		}
		return 0, nil
	})
	a := send(t, source.cluster.developer, creation(source.collection()+"?timeout=10s", source.manifest("")))
	if a.code != http.StatusTooManyRequests || a.header.Get("Retry-After") == "" {
		t.Errorf("got %d with Retry-After %q, want 429 with one: %s", a.code, a.header.Get("Retry-After"), a.raw)
	}
	source.expectAbsent()
}

// The copy's status changes during each call of the webhook, so that every update conflicts.
func testRollbackDuringRollout(t *testing.T, source daemonSetRef) {
	source.start()
	var settled atomic.Bool
	var changes atomic.Int32
	source.addWebhook(func(request *admissionv1.AdmissionRequest) (time.Duration, *metav1.Status) {
		if request.Operation != admissionv1.Update {
			return 0, nil
		}
		if !settled.Load() {
			source.expectSuccess(source.native().patchCall("/status", fmt.Sprintf("{status: {collisionCount: %d}}", changes.Add(1))))
		}
		return 2 * time.Second, nil
	})
	source.setImage("agent:0")
	source.awaitProblem("CopyFailed", "changes faster than the cluster admits")
	source.awaitReported("CopyFailed", doctor.Problem)
	settled.Store(true)
	source.awaitRollout()
	source.native().expect("agent:0", 2)
}

func testVaryingRefusal(t *testing.T, source daemonSetRef) {
	attempts := make(chan time.Time, 1000)
	source.addWebhook(func(request *admissionv1.AdmissionRequest) (time.Duration, *metav1.Status) {
		if !isControllerWrite(request) {
			return 0, nil
		}
		attempts <- time.Now()
		return 0, &metav1.Status{Message: "refused in request " + string(request.UID)}
	})
	source.create("")
	// Without a backoff, no pause is this long. A busy machine only lengthens them.
	for count, last := 0, <-attempts; ; count++ {
		next := <-attempts
		if next.Sub(last) > 4*time.Second {
			break
		}
		last = next
		if count == 20 {
			t.Fatal("the attempts do not slow down")
		}
	}
	source.remove()
}

// testWithoutLeader serves while another identity holds the Lease.
func (c *projectionCluster) testWithoutLeader(t *testing.T) {
	const lease = "/apis/coordination.k8s.io/v1/namespaces/pinnace-system/leases/pinnace-daemonsets"
	mustSend(t, c.admin, merge(lease, "{spec: {holderIdentity: nobody, leaseDurationSeconds: 3600}}"))
	c.serve(t, enableProjection)
	deleted, changed := c.source(t, "leaderless-deleted"), c.source(t, "leaderless-changed")
	configMaps := fmt.Sprintf(configMapsIn, "agents")
	ownedBy := func(owner string) string {
		uid := mustSend(t, c.admin, creation(configMaps, "{metadata: {name: "+owner+"}}")).text("metadata.uid")
		return fmt.Sprintf("ownerReferences: [{apiVersion: v1, kind: ConfigMap, name: %s, uid: %q}]", owner, uid)
	}
	changed.setImage("agent:3")
	deleted.expectError(c.admin, deleted.deleteCall("?timeout=10s"), http.StatusGatewayTimeout, "is stored and goes on")
	deleted.expectError(c.admin, deleted.applyCall(deleted.manifest("")), http.StatusForbidden, "is being deleted")

	// More sources than the garbage collector has workers.
	owner := ownedBy("sources")
	for i := range 40 {
		c.source(t, fmt.Sprint("collected-", i)).create("labels: {group: collected}, " + owner)
	}
	mustSend(t, c.admin, creation(configMaps, "{metadata: {name: dependent, "+ownedBy("unrelated")+"}}"))
	mustSend(t, c.admin, call{method: http.MethodDelete, path: configMaps + "/sources"})
	collected := changed.collection() + "?labelSelector=group=collected"
	c.await(t, collected, "the garbage collector", func(a reply) bool { return strings.Count(string(a.raw), `"deletionTimestamp"`) == 40 })
	mustSend(t, c.admin, call{method: http.MethodDelete, path: configMaps + "/unrelated"})
	c.awaitGone(t, configMaps+"/dependent")

	for d, message := range map[daemonSetRef]string{changed: "has not written", deleted: "has not deleted"} {
		d.await(message, func(ds *appsv1.DaemonSet) bool { return strings.Contains(projectedCondition(ds).Message, message) })
		if found := d.findings(); len(found) != 1 || found[0].Status != doctor.Problem || !strings.Contains(found[0].Message, "CopyDelayed") {
			t.Errorf("doctor reports %+v, want a problem for CopyDelayed", found)
		}
	}

	mustSend(t, c.admin, merge(lease, `{spec: {holderIdentity: ""}}`))
	changed.awaitRollout()
	changed.remove()
	c.awaitGone(t, deleted.path())
	c.await(t, collected, "the deletion", func(a reply) bool { return a.field("items.0") == nil })
}
