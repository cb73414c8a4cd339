// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	admissionv1 "k8s.io/api/admission/v1"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/pinnace-io/pinnace/internal/sleep"
)

func mutatorTests() map[string]func(*testing.T, daemonSetRef) {
	return map[string]func(*testing.T, daemonSetRef){
		"injected":        testIdempotentMutators,
		"late-image":      testImageRuleBeforeInjector,
		"repeating":       testRepeatingInjector,
		"skipping":        testMutatorThatSkipsPinnace,
		"exempted":        testExemptInjector,
		"prefixed":        testRepeatingPrefix,
		"per-user":        testMutationPerUser,
		"adopted":         testAdoptionWithRepeatingMutator,
		"stamped":         testTimeStamps,
		"slow":            testSlowMutator,
		"bookkeeping":     testMutatorOfBookkeeping,
		"helm-injected":   testHelmWithMutators,
		"collected":       testGarbageCollectionWithMutators,
		"restored":        testRestoreWithMutators,
		"ending-injected": testNamespaceDeletionWithMutators,
	}
}

const (
	appendSidecar = `{op: add, path: /spec/template/spec/containers/-, value: {name: sidecar, image: "sidecar:1"}}`
	exemptAdvice  = "--daemonset-exempt-webhooks"
)

// injectSidecar is idempotent.
func injectSidecar(_ *admissionv1.AdmissionRequest, ds *appsv1.DaemonSet) string {
	if ds == nil || slices.ContainsFunc(ds.Spec.Template.Spec.Containers, func(c corev1.Container) bool { return c.Name == "sidecar" }) {
		return ""
	}
	return appendSidecar
}

// injectAtCreation does not look for the sidecar.
func injectAtCreation(request *admissionv1.AdmissionRequest, _ *appsv1.DaemonSet) string {
	if request.Operation != admissionv1.Create {
		return ""
	}
	return appendSidecar
}

// mirrorImages is idempotent.
func mirrorImages(_ *admissionv1.AdmissionRequest, ds *appsv1.DaemonSet) string {
	if ds == nil {
		return ""
	}
	var operations []string
	for i, container := range ds.Spec.Template.Spec.Containers {
		operations = append(operations, fmt.Sprintf(`{op: add, path: /spec/template/spec/containers/%d/image, value: "mirror/%s"}`,
			i, strings.TrimPrefix(container.Image, "mirror/")))
	}
	return strings.Join(operations, ",")
}

// prefixImage is not idempotent.
func prefixImage(_ *admissionv1.AdmissionRequest, ds *appsv1.DaemonSet) string {
	if ds == nil {
		return ""
	}
	return `{op: add, path: /spec/template/spec/containers/0/image, value: "mirror/` + ds.Spec.Template.Spec.Containers[0].Image + `"}`
}

// stampTime changes an annotation of the DaemonSet and of its pods in every request.
func stampTime(_ *admissionv1.AdmissionRequest, ds *appsv1.DaemonSet) string {
	if ds == nil {
		return ""
	}
	return fmt.Sprintf(`{op: add, path: /metadata/annotations/stamp, value: %q}, {op: add, path: /spec/template/metadata/annotations, value: {stamp: %[1]q}}`,
		time.Now().Format(time.RFC3339Nano))
}

func (d daemonSetRef) addIdempotentMutators() {
	d.t.Helper()
	d.addMutator("a-injector.example.com", injectSidecar)
	d.addMutator("b-mirror.example.com", mirrorImages)
}

func (d daemonSetRef) expectImages(want ...string) {
	d.t.Helper()
	d.awaitCopy()
	var got []string
	for _, container := range d.native().get().Spec.Template.Spec.Containers {
		got = append(got, container.Image)
	}
	if !slices.Equal(got, want) {
		d.t.Errorf("the copy of %s has the images %q, want %q", d.path(), got, want)
	}
}

func testIdempotentMutators(_ *testing.T, source daemonSetRef) {
	source.addIdempotentMutators()
	source.sendToTwins(applying("agent:1"))
	source.sendToTwins(applying("agent:1"))
	source.sendToTwins(patching("", "{metadata: {labels: {team: a}}}"))
	source.native().expect("mirror/agent:1", 1)
	source.sendToTwins(applying("agent:2"))
	source.expectImages("mirror/agent:2", "mirror/sidecar:1")
}

func testImageRuleBeforeInjector(_ *testing.T, source daemonSetRef) {
	source.addMutator("a-mirror.example.com", mirrorImages)
	source.addMutator("b-injector.example.com", injectSidecar)
	source.create("")
	source.expectImages("mirror/agent:1", "mirror/sidecar:1")
}

func testRepeatingInjector(_ *testing.T, source daemonSetRef) {
	source.addMutator("injector.example.com", injectAtCreation)
	for _, text := range []string{"Duplicate value", exemptAdvice} {
		source.expectError(source.cluster.developer, source.createCall(""), http.StatusUnprocessableEntity, text)
	}
	source.expectAbsent()
}

// This and the next test follow the refusal's advice.
func testMutatorThatSkipsPinnace(_ *testing.T, source daemonSetRef) {
	source.addMutator("injector.example.com", func(request *admissionv1.AdmissionRequest, ds *appsv1.DaemonSet) string {
		if request.UserInfo.Username == "system:serviceaccount:pinnace-system:pinnace" {
			return ""
		}
		return injectAtCreation(request, ds)
	})
	source.sendToTwins(applying("agent:1"))
	source.sendToTwins(applying("agent:2"))
	source.expectImages("agent:2", "sidecar:1")
}

func testExemptInjector(t *testing.T, source daemonSetRef) {
	source.addMutator(exemptWebhook, injectAtCreation)
	source.create("")
	source.patch("{metadata: {labels: {team: a}}}")
	source.expectImages("agent:1", "sidecar:1")

	prefixed := source.cluster.source(t, "prefixed-exempt")
	prefixed.create("")
	prefixed.expectImages("mirror/agent:1")
}

func testRepeatingPrefix(_ *testing.T, source daemonSetRef) {
	for _, text := range []string{`changes "spec.template.spec.containers[agent].image" twice`, exemptAdvice} {
		source.expectError(source.cluster.developer, source.createCall(""), http.StatusForbidden, text)
	}
	source.expectAbsent()
}

func testMutationPerUser(_ *testing.T, source daemonSetRef) {
	// With the second manifest, the author's pass changes nothing.
	for _, fields := range []string{"", `nodeSelector: {system: "false"}, `} {
		request := creation(source.collection(), strings.Replace(source.manifest(""), "containers:", fields+"containers:", 1))
		source.expectError(source.cluster.developer, request, http.StatusForbidden, `changes "spec.template.spec.nodeSelector.system" twice`)
	}
}

// The rule prefixes the image in every request of a user, and an adoption passes the rules twice.
func testAdoptionWithRepeatingMutator(_ *testing.T, source daemonSetRef) {
	source.addMutator("prefix.example.com", func(request *admissionv1.AdmissionRequest, ds *appsv1.DaemonSet) string {
		if strings.HasPrefix(request.UserInfo.Username, "system:") {
			return ""
		}
		return prefixImage(request, ds)
	})
	source.native().create("")
	source.create(adopting)
	source.awaitCopy()
	source.native().expect("mirror/agent:1", 1)
}

// Each request restarts the pods once, as for a native DaemonSet.
func testTimeStamps(t *testing.T, source daemonSetRef) {
	source.addMutator("stamp.example.com", stampTime)
	source.sendToTwins(applying("agent:1"))
	source.sendToTwins(applying("agent:2"))
	source.sendToTwins(patching("", "{metadata: {labels: {team: a}}}"))
	source.sync()
	source.native().expect("agent:2", source.twins()[1].get().Generation)
	source.delete("Foreground")
	source.cluster.awaitGone(t, source.path())
}

// The source's status changes during the author's call, so storage runs admission again.
func testSlowMutator(t *testing.T, source daemonSetRef) {
	source.start()
	var calls atomic.Int32
	source.addMutator("slow.example.com", func(request *admissionv1.AdmissionRequest, ds *appsv1.DaemonSet) string {
		if request.UserInfo.Username == "dev" {
			source.expectSuccess(source.patchCall("/status", fmt.Sprintf("{status: {collisionCount: %d}}", calls.Add(1))))
		}
		sleep.For(t.Context(), 5*time.Second)
		return injectSidecar(request, ds)
	})
	mustSend(t, source.cluster.developer, source.imageCall("agent:2"))
	source.expectImages("agent:2", "sidecar:1")
	if got := calls.Load(); got != 1 {
		t.Errorf("the webhook got the author's request %d times, want once", got)
	}
}

func testMutatorOfBookkeeping(t *testing.T, source daemonSetRef) {
	source.addMutator("wipe.example.com", func(request *admissionv1.AdmissionRequest, ds *appsv1.DaemonSet) string {
		if ds == nil || request.UserInfo.Username != "dev" {
			return ""
		}
		return `{op: add, path: /metadata/annotations, value: {note: a, ` + projectionPrefix + `adopt: "true"}}, {op: add, path: /metadata/finalizers, value: [example.com/hold]}`
	})
	source.native().create("")
	source.expectError(source.cluster.developer, source.createCall(""), http.StatusConflict, "already exists")
	source.create(adopting)
	mustSend(t, source.cluster.developer, source.imageCall("agent:2"))
	got := source.awaitRollout()
	if want := []string{"example.com/hold", projectionPrefix + "native-daemonset"}; !slices.Equal(got.Finalizers, want) || got.Annotations["note"] != "a" {
		t.Errorf("got the finalizers %q and the annotations %v, want %q and the note", got.Finalizers, got.Annotations, want)
	}
}

func testHelmWithMutators(_ *testing.T, source daemonSetRef) {
	source.addIdempotentMutators()
	for _, image := range []string{"agent:1", "agent:2"} {
		source.helm("upgrade", "--install", source.name, "testdata/agent-chart", "--wait", "--set=group="+source.group+",image="+image)
		source.expectImages("mirror/"+image, "mirror/sidecar:1")
	}
	source.helm("rollback", source.name, "1", "--wait")
	source.expectImages("mirror/agent:1", "mirror/sidecar:1")
	source.helm("uninstall", source.name, "--wait")
	source.native().expectAbsent()
}

func testGarbageCollectionWithMutators(t *testing.T, source daemonSetRef) {
	source.addIdempotentMutators()
	source.addMutator("stamp.example.com", stampTime)
	for _, policy := range []string{"Background", "Foreground", "Orphan"} {
		owner := source.do(creation("/api/v1/namespaces/agents/configmaps", "{metadata: {generateName: owner-}}"))
		path := "/api/v1/namespaces/agents/configmaps/" + owner.text("metadata.name")
		source.create(fmt.Sprintf("ownerReferences: [{apiVersion: v1, kind: ConfigMap, name: %s, uid: %q, blockOwnerDeletion: true}]",
			owner.text("metadata.name"), owner.text("metadata.uid")))
		source.awaitRollout()
		source.do(call{method: http.MethodDelete, path: path + "?propagationPolicy=" + policy})
		source.cluster.awaitGone(t, path)
		if policy != "Orphan" {
			source.cluster.awaitGone(t, source.path())
			source.native().expectAbsent()
		}
	}
	source.expectImages("mirror/agent:1", "mirror/sidecar:1")
}

// A backup tool creates both objects again, in either order.
func testRestoreWithMutators(_ *testing.T, source daemonSetRef) {
	source.addIdempotentMutators()
	source.start()
	exported, copied := source.export(), source.native().export()
	for _, requests := range [][]call{{copied, exported}, {exported}} {
		source.remove()
		for _, request := range requests {
			source.do(request)
		}
		source.expectImages("mirror/agent:1", "mirror/sidecar:1")
		source.native().expect("mirror/agent:1", 1)
	}
}

// Pinnace cannot reach the webhook anymore, which must not keep the namespace.
func testNamespaceDeletionWithMutators(t *testing.T, source daemonSetRef) {
	source = source.in("deleted-enabled")
	source.start()
	source.addMutator("gone.example.com", func(request *admissionv1.AdmissionRequest, _ *appsv1.DaemonSet) string {
		if !strings.Contains(string(request.OldObject.Raw), projectionPrefix) {
			panic(http.ErrAbortHandler) // only the author's request lacks Pinnace's keys
		}
		return ""
	})
	source.expectError(source.cluster.admin, source.deleteCall(""), http.StatusInternalServerError, exemptAdvice)
	source.cluster.deleteNamespace(t, source.namespace)
}
