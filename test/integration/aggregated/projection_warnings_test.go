// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"bytes"
	"fmt"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	admissionv1 "k8s.io/api/admission/v1"
	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/component-base/metrics/legacyregistry"

	"github.com/pinnace-io/pinnace/internal/cli/doctor"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const dryRun = "?dryRun=All"

func (d daemonSetRef) deleteCall(query string) call {
	return call{method: http.MethodDelete, path: d.path() + query}
}

func (d daemonSetRef) applyCall(manifest string) call {
	return call{method: http.MethodPatch, path: d.path() + "?fieldManager=test", contentType: applyPatch, body: manifest}
}

// expectWarnings sends a request that must succeed, with one warning for each text.
func (d daemonSetRef) expectWarnings(c call, want ...string) {
	d.t.Helper()
	if got := d.do(c).header.Values("Warning"); !slices.EqualFunc(got, want, strings.Contains) {
		d.t.Errorf("%s %s: got the warnings %q, want %q", c.method, c.path, got, want)
	}
}

// awaitReported checks the metric, which this process's server exports, and doctor.
func (d daemonSetRef) awaitReported(reason string, status doctor.Status) {
	d.t.Helper()
	d.awaitMetric(reason)
	if found := d.findings(); len(found) != 1 || found[0].Status != status || !strings.Contains(found[0].Message, reason) || found[0].Remedy == "" {
		d.t.Errorf("doctor reports %+v, want one %s for %s", found, status, reason)
	}
}

func (d daemonSetRef) awaitMetric(reason string) {
	d.t.Helper()
	series := regexp.MustCompile(fmt.Sprintf(`pinnace_daemonset_projection_problems\{namespace=%q,reason=%q\} [1-9]`, d.namespace, reason))
	require.Until(d.t, series.String(), func() bool {
		metrics := httptest.NewRecorder()
		legacyregistry.Handler().ServeHTTP(metrics, httptest.NewRequest(http.MethodGet, "/metrics", nil))
		return series.Match(metrics.Body.Bytes())
	})
}

func (d daemonSetRef) findings() []doctor.Finding {
	return d.cluster.findings(d.t, d.namespace+"/"+d.name+" ")
}

// findings returns doctor's findings whose message has the text.
func (c *projectionCluster) findings(t *testing.T, text string) []doctor.Finding {
	clients, err := doctor.NewClients(c.admin)
	require.NoError(t, err)
	report := doctor.Examine(t.Context(), clients, doctor.Config{
		Service: types.NamespacedName{Namespace: "pinnace-system", Name: "pinnace"}, ServingSecret: "pinnace-serving", Timeout: require.Timeout,
	})
	return slices.DeleteFunc(report.Findings, func(f doctor.Finding) bool { return !strings.Contains(f.Message, text) })
}

func testRejectedCopy(t *testing.T, source daemonSetRef) {
	const refusal = "this image is banned"
	admin := source.cluster.admin
	banned := strings.Replace(source.manifest(""), "agent:1", "agent:2", 1)
	source.native().awaitPolicy(refusal)
	for _, query := range []string{dryRun, ""} {
		source.expectError(admin, creation(source.collection()+query, banned), http.StatusUnprocessableEntity, refusal)
	}
	source.expectAbsent()
	source.do(source.applyCall(source.manifest("")))
	source.awaitRollout()
	source.expectError(admin, source.applyCall(banned), http.StatusUnprocessableEntity, refusal)
	source.expect("agent:1", 1)
	source.expectVerdict(source.get(), finished)

	// The cluster can change its mind between the dry run and the write.
	source.addWebhook(func(request *admissionv1.AdmissionRequest) (time.Duration, *metav1.Status) {
		if !isControllerWrite(request) || !bytes.Contains(request.Object.Raw, []byte("agent:3")) {
			return 0, nil
		}
		return 0, &metav1.Status{Message: "not anymore"}
	})
	source.setImage("agent:3")
	if s := source.awaitProblem("CopyFailed", "not anymore").Status; s.ObservedGeneration != 1 || s.UpdatedNumberScheduled != 0 || s.NumberReady != 2 {
		t.Errorf("got %+v, want generation 1 observed, and two ready pods, of which none is updated", s)
	}
	source.awaitEvent("CopyFailed", "not anymore")
	source.awaitReported("CopyFailed", doctor.Problem)
	source.setImage("agent:4")
	source.awaitRollout()
	source.native().expect("agent:4", 2)
	if found := source.findings(); len(found) > 0 {
		t.Errorf("doctor still reports %+v", found)
	}
}

func testHostWarnings(t *testing.T, source daemonSetRef) {
	const asked = "the host was asked"
	create := call{method: http.MethodPost, path: source.collection() + dryRun, body: source.manifest("")}
	require.Until(t, "the host's warning", func() bool { return strings.Contains(source.do(create).header.Get("Warning"), asked) })
	source.native().expectAbsent()
	if a := send(t, source.cluster.user(t, "get"), create); a.code != http.StatusForbidden || a.header.Get("Warning") != "" {
		t.Errorf("without the native permission, got %d and the warning %q", a.code, a.header.Get("Warning"))
	}
	source.do(source.applyCall(source.manifest("")))
	source.awaitRollout()
	source.expectWarnings(source.applyCall(source.manifest("")), asked)
	source.expectWarnings(source.patchCall("/status", "{status: {numberReady: 1}}"))
	source.expectWarnings(source.patchCall(dryRun, "{spec: {template: {spec: {hostPID: true}}}}"), "would violate PodSecurity", asked)
	if a := send(t, source.cluster.admin, create); a.code != http.StatusConflict || strings.Contains(a.header.Get("Warning"), "not projected") {
		t.Errorf("a second creation got %d and the warning %q", a.code, a.header.Get("Warning"))
	}
	for _, policy := range []string{"Background", "Foreground", "Orphan"} {
		source.expectError(source.cluster.admin, source.deleteCall("?propagationPolicy="+policy), http.StatusUnprocessableEntity, "never delete this")
	}
	source.expect("agent:1", 1)
	source.native().expect("agent:1", 1)
}

func testDeletionWarnings(_ *testing.T, source daemonSetRef) {
	source = source.in("demo")
	native := source.native()
	native.do(native.applyCall(strings.Replace(native.manifest(""), "agent:1", "agent:0", 1)))
	source.expectWarnings(source.applyCall(source.manifest(exportedRecord)), "of this name exists")
	source.expectWarnings(source.deleteCall(dryRun), "keep running, because it is not known to be a copy")
	source.patch(adoptPatch)
	source.awaitRollout()
	source.expectWarnings(source.deleteCall(dryRun))
	for _, query := range []string{"&propagationPolicy=Orphan", "&orphanDependents=true"} {
		source.expectWarnings(source.deleteCall(dryRun+query), `keep running, because the deletion orphans it. Pruning, as by \"kubectl apply --prune\"`)
	}
	native.patch("{metadata: {labels: {app.kubernetes.io/instance: x}}}")
	source.expectWarnings(source.deleteCall(dryRun), "app.kubernetes.io/instance")
	source.expectWarnings(call{method: http.MethodDelete, path: source.collection() + dryRun + "&fieldSelector=metadata.name=" + source.name}, "keep running")
	native.patch("{metadata: {labels: {" + projectionPrefix + "source-uid: null}}}")
	source.expectWarnings(source.deleteCall(dryRun), "source-uid was removed")
	source.remove()
	native.expectNoTraceOfProjection()
}

func (d daemonSetRef) expectNoTraceOfProjection() {
	d.t.Helper()
	if raw := d.do(call{path: d.path()}).raw; bytes.Contains(raw, []byte("pinnace")) {
		d.t.Errorf("the former copy still mentions Pinnace: %s", raw)
	}
}

// An apply to the copy cannot remove a field that Pinnace has written.
func testFieldsLeftByApplyToCopy(t *testing.T, source daemonSetRef) {
	for _, serverSide := range []string{"true", "false"} {
		source := source.cluster.source(t, source.name+"-"+serverSide).in("demo")
		apply := func(d daemonSetRef, fields string) {
			manifest := strings.Replace(d.manifest("labels: {app.kubernetes.io/instance: x}"), "containers:", fields+"containers:", 1)
			d.cluster.kubectl(t, "---\n"+manifest, "apply", "-n=demo", "--validate=false", "--server-side="+serverSide, "-f=-")
		}
		apply(source, "hostPID: true, ")
		source.awaitRollout()
		apply(source.native(), "")
		source.expectWarnings(source.deleteCall(dryRun), "keep running", "apply that again")
		source.remove()
		source.native().expect("agent:1", 1)
		apply(source.native(), "")
		if source.native().get().Spec.Template.Spec.HostPID {
			t.Errorf("%s still has hostPID", source.name)
		}
	}
}

// testRepairOfFormerCopy follows the manual for a DaemonSet that v0.7.0 has detached.
func testRepairOfFormerCopy(t *testing.T, source daemonSetRef) {
	native := source.in("demo").native()
	before := strings.Replace(native.manifest(""), "containers:", "hostPID: true, containers:", 1)
	native.do(call{method: http.MethodPost, path: native.collection() + "?fieldManager=pinnace-projection", body: before})
	native.do(native.applyCall(native.manifest("")))
	native.cluster.followManual(t, "Repair a former copy", "-n agents", "-n demo", "/agent", "/"+native.name, "manager=helm", "manager=test")
	native.expect("agent:1", 1)
	native.expectNoTraceOfProjection()
	after := strings.Replace(native.manifest(""), "agent:1", "agent:2", 1)
	if native.decode(native.do(native.applyCall(after))).Spec.Template.Spec.HostPID {
		t.Error("the DaemonSet still has hostPID")
	}
}

func testRecommendedLabels(_ *testing.T, source daemonSetRef) {
	wanted := labels.SelectorFromSet(source.awaitRollout().Labels)
	source.native().await("the labels", func(ds *appsv1.DaemonSet) bool { return wanted.Matches(labels.Set(ds.Labels)) })
	source.native().expect("agent:1", 1)
	source.remove()
	source.native().expectAbsent()
}
