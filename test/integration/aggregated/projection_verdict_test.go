// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"
	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/tools/cache"
	watchtools "k8s.io/client-go/tools/watch"
	kstatus "sigs.k8s.io/cli-utils/pkg/kstatus/status"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// brokenImage is an image whose pods never become ready on a simulated node.
const brokenImage = "foo:non-existent"

// The verdicts of kstatus, with which Helm 4 and Flux wait.
const (
	finished   = kstatus.CurrentStatus
	inProgress = kstatus.InProgressStatus
	failed     = kstatus.FailedStatus
)

func verdictOn(t *testing.T, ds *appsv1.DaemonSet) kstatus.Status {
	t.Helper()
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(ds)
	require.NoError(t, err)
	result, err := kstatus.Compute(&unstructured.Unstructured{Object: content})
	require.NoError(t, err)
	return result.Status
}

// twins returns d, and a native DaemonSet that is not its copy.
func (d daemonSetRef) twins() []daemonSetRef {
	native := d.native()
	native.name += "-native"
	return []daemonSetRef{d, native}
}

// awaitPods waits until the status of the current generation has these counters, and then checks the verdict.
func (d daemonSetRef) awaitPods(updated, available int32, want kstatus.Status) {
	d.t.Helper()
	d.expectVerdict(d.await(fmt.Sprintf("%d updated and %d available pods", updated, available), func(ds *appsv1.DaemonSet) bool {
		return ds.Status.ObservedGeneration == ds.Generation && ds.Status.CurrentNumberScheduled == 2 &&
			ds.Status.UpdatedNumberScheduled == updated && ds.Status.NumberAvailable == available
	}), want)
}

func (d daemonSetRef) expectVerdict(ds *appsv1.DaemonSet, want kstatus.Status) {
	d.t.Helper()
	if got := verdictOn(d.t, ds); got != want {
		d.t.Errorf("%s at generation %d: verdict %v, want %v for %+v", d.path(), ds.Generation, got, want, ds.Status)
	}
}

// record watches d. The result returns each version of d that was stored before its deletion, and waits for that deletion.
// A server that is briefly unready ends its watches, so the watch is read all the time and resumed while its version is recent.
func (d daemonSetRef) record() func() []*appsv1.DaemonSet {
	t := d.t
	t.Helper()
	client, err := dynamic.NewForConfig(d.cluster.admin)
	require.NoError(t, err)
	// The events of the other DaemonSets keep the version recent, so there is no selector.
	collection := client.Resource(schema.GroupVersionResource{Group: d.group, Version: "v1", Resource: "daemonsets"}).Namespace(d.namespace)
	start := d.do(call{path: d.collection() + "?limit=1"}).text("metadata.resourceVersion")
	var versions []*appsv1.DaemonSet
	ctx, cancel := context.WithCancel(t.Context())
	var watching errgroup.Group
	watching.Go(func() error {
		defer cancel()
		_, err := watchtools.Until(ctx, start, &cache.ListWatch{WatchFuncWithContext: collection.Watch}, func(event watch.Event) (bool, error) {
			if event.Type == watch.Error {
				return false, apierrors.FromObject(event.Object)
			}
			object := event.Object.(*unstructured.Unstructured)
			if selected := object.GetName() == d.name; !selected || event.Type == watch.Deleted {
				return selected, nil
			}
			versions = append(versions, &appsv1.DaemonSet{})
			return false, runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, versions[len(versions)-1])
		})
		return err
	})
	return func() []*appsv1.DaemonSet {
		t.Helper()
		defer time.AfterFunc(require.Timeout, cancel).Stop()
		if err := watching.Wait(); err != nil {
			t.Fatalf("watching %s until its deletion: %v", d.path(), err)
		}
		return versions
	}
}

func testVerdicts(t *testing.T, source daemonSetRef) {
	for _, d := range source.twins() {
		history := d.record()
		d.do(call{method: http.MethodPost, path: d.collection(),
			body: strings.Replace(d.manifest("finalizers: [example.com/hold]"), "agent:1", brokenImage, 1)})
		d.awaitPods(2, 0, inProgress)
		d.setImage("agent:1")
		d.awaitPods(2, 2, finished)
		d.setImage(brokenImage)
		d.awaitPods(1, 1, inProgress)
		d.setImage("agent:2")
		d.awaitPods(2, 2, finished)
		d.delete("Background")
		if got := verdictOn(t, d.get()); got != kstatus.TerminatingStatus {
			t.Errorf("%s is %s after its deletion, want Terminating", d.path(), got)
		}
		d.do(call{method: http.MethodPatch, path: d.path(), contentType: "application/json-patch+json",
			body: `[{"op": "remove", "path": "/metadata/finalizers/0"}]`})

		// A tool can read any of these versions. None may end its wait early.
		for _, ds := range history() {
			rolledOut := ds.Spec.Template.Spec.Containers[0].Image != brokenImage && ds.Status.ObservedGeneration == ds.Generation &&
				ds.Status.UpdatedNumberScheduled == 2 && ds.Status.NumberAvailable == 2
			if !rolledOut && ds.DeletionTimestamp == nil {
				d.expectVerdict(ds, inProgress)
			}
		}
	}
}

func testOnDeleteVerdicts(_ *testing.T, source daemonSetRef) {
	for _, d := range source.twins() {
		d.create("")
		d.patch("{spec: {updateStrategy: {type: OnDelete, rollingUpdate: null}}}")
		d.awaitPods(2, 2, finished)
		d.setImage("agent:2")
		// kstatus waits until somebody deletes the pods.
		d.awaitPods(0, 2, inProgress)
		d.do(call{method: http.MethodDelete, path: d.podsPath()})
		d.awaitPods(2, 2, finished)
	}
}

// The response to a write is what a tool reads if it is faster than the controller.
func testFirstVerdict(t *testing.T, source daemonSetRef) {
	apply := func(d daemonSetRef, metadata string) reply {
		return d.do(call{method: http.MethodPatch, path: d.path() + "?fieldManager=test", contentType: applyPatch, body: d.manifest(metadata)})
	}
	expectWarning := func(a reply, want string) {
		t.Helper()
		if got := a.header.Get("Warning"); !strings.Contains(got, want) {
			t.Errorf("warning = %q, want %q", got, want)
		}
	}
	unlisted := apply(source.in("unlisted"), "")
	source.expectVerdict(source.decode(unlisted), inProgress) // another controller may still take over
	expectWarning(unlisted, "not projected: This DaemonSet is only stored")

	source.native().create("")
	source.expectError(source.cluster.admin, source.applyCall(source.manifest("")), http.StatusConflict, "already exists")
	source.expectVerdict(source.decode(apply(source, exportedRecord)), inProgress)
	source.awaitProblem("NameConflict", "")
	source.expectError(source.cluster.admin, source.patchCall("", "{spec: {revisionHistoryLimit: 3}}"), http.StatusForbidden, "it reports NameConflict")
	expectWarning(source.patch("{}"), "not projected: A native DaemonSet of this name exists")
	source.awaitProblem("NameConflict", "")
	source.expectWarnings(source.patchCall(dryRun, adoptPatch))
	source.expectVerdict(source.decode(source.patch(adoptPatch)), inProgress)
	source.awaitRollout()

	// A label does not change the generation, but the host can still refuse it on the copy.
	source.expectVerdict(source.decode(apply(source, "labels: {team: a}")), inProgress)
	source.awaitRollout()
	source.expectVerdict(source.decode(apply(source, "labels: {team: a}, annotations: {note: x}")), inProgress)
	source.awaitRollout()
	source.expectVerdict(source.decode(apply(source, "labels: {team: a}, annotations: {note: x}")), finished)
}

// Nobody needs to act on a conflict with a DaemonSet that is being deleted.
func testTerminatingConflict(_ *testing.T, source daemonSetRef) {
	native := source.native()
	native.create("finalizers: [example.com/hold]")
	native.delete("Background")
	source.expectError(source.cluster.admin, source.createCall(""), http.StatusConflict, "object is being deleted")
	source.restore()
	source.awaitProblem("CopyFailed", "is being deleted")
	// These changes would run once the name is free.
	source.expectError(source.cluster.developer, source.patchCall("", hostNetworkPatch), http.StatusForbidden, "not on the host network")
	source.expectError(source.cluster.admin, source.imageCall("agent:latest"), http.StatusUnprocessableEntity, "pin the image")
	mustSend(source.t, source.cluster.developer, source.imageCall("agent:2"))
	native.patch("{metadata: {finalizers: null}}")
	source.awaitRollout()
}
