// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	admissionv1 "k8s.io/api/admission/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/cli/doctor"
)

const hostNetworkPatch = "{spec: {template: {spec: {hostNetwork: true}}}}"

func refusalTests() map[string]func(*testing.T, daemonSetRef) {
	return map[string]func(*testing.T, daemonSetRef){
		"author":      testAuthorsAdmission,
		"raced":       testRefusalAfterConflict,
		"first-copy":  testDeletionDuringFirstCopy,
		"lagging":     testVerdictWhileCopyLags,
		"replaced":    testReplacementAfterConflict,
		"appeared":    testAdoptingWhatAppearsLater,
		"claimed":     testDeletionThatDetaches,
		"unreachable": testUnreachableWebhook,
		"gated":       testFieldBehindFeatureGate,
		"largest":     testLargestSource,
		"rolebinding": testRemovedRoleBinding,
	}
}

// testTwinRequests sends the same random requests for a source and a native DaemonSet, as an administrator and as a developer.
func testTwinRequests(t *testing.T, source daemonSetRef) {
	source = source.in("demo")
	twins := source.twins()
	source.addWebhook(func(request *admissionv1.AdmissionRequest) (time.Duration, *metav1.Status) {
		if slices.Contains(request.UserInfo.Groups, "developers") && strings.Contains(string(request.Object.Raw), "agent:3") {
			return 0, &metav1.Status{Message: "developers may not use this image", Code: http.StatusTeapot}
		}
		return 0, nil
	})
	random := rand.New(rand.NewPCG(*twinSeed, 0))
	pick := func(values ...string) string { return values[random.IntN(len(values))] }
	seen := map[int]bool{}
	for step := range 60 * *twinRounds {
		user := []*rest.Config{source.cluster.admin, source.cluster.developer}[random.IntN(2)]
		image, labels := pick("agent:1", "agent:2", "agent:3", "agent:latest"), pick("", "", "labels: {tier: system}")
		if image == "agent:latest" {
			user = source.cluster.admin // if two policies refuse a request, kube-apiserver reports either
		}
		network, query := pick("", "", "hostNetwork: true, "), pick("", "", "", "&dryRun=All")
		kind := pick("create", "apply", "update", "image", "unchanged", "delete", "deletecollection")
		var got []string
		for _, d := range twins {
			manifest := strings.NewReplacer("agent:1", image, "containers:", network+"containers:").Replace(d.manifest(labels))
			request := map[string]call{
				"create": creation(d.collection(), manifest), "apply": d.applyCall(manifest),
				"update": {method: http.MethodPut, path: d.path(), body: manifest},
				"image":  d.imageCall(image), "unchanged": d.patchCall("", "{}"), "delete": d.deleteCall(""),
				"deletecollection": {method: http.MethodDelete, path: d.collection() + "?fieldSelector=metadata.name=" + d.name},
			}[kind]
			if !strings.Contains(request.path, "?") {
				request.path += "?"
			}
			request.path += query
			a := send(t, user, request)
			seen[a.code] = true
			got = append(got, fmt.Sprint(a.code, " ", strings.NewReplacer(d.name, "NAME", d.group, "apps").Replace(a.text("message"))))
		}
		if got[0] != got[1] {
			t.Fatalf("-twin-seed=%d, step %d, %s%s of %s %s%s: the source got %q, and the native DaemonSet %q",
				*twinSeed, step, kind, query, image, network, labels, got[0], got[1])
		}
		if a := send(t, source.cluster.admin, call{path: twins[1].path()}); a.code == http.StatusNotFound {
			source.expectAbsent()
			continue
		}
		source.awaitCopy()
		want, have := twins[1].get(), source.native().get()
		if diff := cmp.Diff(want.Spec.Template.Spec, have.Spec.Template.Spec); diff != "" || want.Labels["tier"] != have.Labels["tier"] {
			t.Fatalf("step %d: labels %v and %v, pod spec (-native +copy):\n%s", step, want.Labels, have.Labels, diff)
		}
	}
	for _, code := range []int{200, 201, 403, 404, 409, 418, 422} {
		if !seen[code] {
			t.Errorf("no step got %d", code)
		}
	}
}

// awaitCopy waits until the controller has written the last change, but not for the pods.
func (d daemonSetRef) awaitCopy() {
	d.t.Helper()
	d.cluster.await(d.t, d.path(), "the copy", func(a reply) bool {
		return projectedCondition(d.decode(a)).Status == "True" && !strings.Contains(string(a.raw), `"reason":"Pending"`)
	})
}

func testAuthorsAdmission(t *testing.T, source daemonSetRef) {
	const network = "not on the host network"
	const tier = "tiers are for administrators"
	source = source.in("demo")
	developer := source.cluster.developer
	onHostNetwork := func(d daemonSetRef, metadata string) call {
		return creation(d.collection(), strings.Replace(d.manifest(metadata), "containers:", "hostNetwork: true, containers:", 1))
	}
	// Anyone can claim to restore a backup.
	for _, d := range []daemonSetRef{source, source.in("unbound")} {
		d.expectError(developer, onHostNetwork(d, exportedRecord), http.StatusForbidden, network)
	}
	source.expectError(developer, onHostNetwork(source, ""), http.StatusForbidden, network)
	source.native().create("")
	for _, metadata := range []string{adopting, exportedRecord} {
		source.expectError(developer, onHostNetwork(source, metadata), http.StatusForbidden, network)
	}
	latest := strings.Replace(source.manifest(exportedRecord), "agent:1", "agent:latest", 1)
	source.expectError(developer, creation(source.collection(), latest), http.StatusUnprocessableEntity, "pin the image")
	source.expectAbsent()

	mustSend(t, developer, source.createCall(adopting))
	source.expectError(developer, source.patchCall("/status", "{metadata: {labels: {tier: system}}}"), http.StatusUnprocessableEntity, tier)
	source.patch("{metadata: {labels: {tier: system}}}")
	source.awaitRollout()
	for _, policy := range []string{"Background", "Foreground", "Orphan"} {
		source.expectError(developer, source.deleteCall("?propagationPolicy="+policy), http.StatusUnprocessableEntity, tier)
	}
	// These requests change nothing that the copy gets.
	mustSend(t, developer, source.patchCall("/status", "{status: {numberReady: 1}}"))
	mustSend(t, developer, source.patchCall("", "{metadata: {finalizers: [example.com/hold]}}"))
	mustSend(t, developer, source.patchCall("", "{metadata: {finalizers: null}}"))
	source.expect("agent:1", 1)
}

// Another write changes the source while the request waits for its verdict, so storage merges the patch into new content.
func testRefusalAfterConflict(_ *testing.T, source daemonSetRef) {
	source = source.in("demo")
	source.start()
	source.onFirstCall(source.patchCall("", hostNetworkPatch))
	source.expectError(source.cluster.developer, source.imageCall("agent:2"), http.StatusForbidden, "not on the host network")
	source.expect("agent:1", 2)
}

// The host can judge the deletion only once the copy exists.
func testDeletionDuringFirstCopy(t *testing.T, source daemonSetRef) {
	creating := make(chan struct{}, 10)
	source.addWebhook(func(request *admissionv1.AdmissionRequest) (time.Duration, *metav1.Status) {
		switch {
		case request.Operation == admissionv1.Delete && request.UserInfo.Username != "admin":
			return 0, &metav1.Status{Message: "protected"}
		case request.Operation == admissionv1.Create && isControllerWrite(request):
			creating <- struct{}{}
			return 2 * time.Second, nil
		}
		return 0, nil
	})
	source.create("")
	select {
	case <-creating:
	case <-t.Context().Done():
	}
	source.expectError(source.cluster.admin, source.deleteCall(""), http.StatusBadRequest, "protected")
	source.awaitRollout()
}

// Each request follows the last one before the copy has its change.
func testVerdictWhileCopyLags(t *testing.T, source daemonSetRef) {
	source = source.in("demo")
	c := source.cluster
	source.start()
	source.addWebhook(func(request *admissionv1.AdmissionRequest) (time.Duration, *metav1.Status) {
		switch {
		case request.Operation == admissionv1.Update && isControllerWrite(request):
			return time.Second, nil
		case request.Operation == admissionv1.Delete && strings.Contains(string(request.OldObject.Raw), `"protected":"true"`):
			return 0, &metav1.Status{Message: "protected"}
		}
		return 0, nil
	})
	source.patch("{metadata: {labels: {tier: system}}}")
	// The garbage collector does not wait for the copy, and anyone can send its user agent.
	for _, agent := range []string{"generic-garbage-collector", "kubectl"} {
		deletion := source.deleteCall("")
		deletion.header = http.Header{"User-Agent": {agent}}
		source.expectError(c.developer, deletion, http.StatusUnprocessableEntity, "tiers are for administrators")
	}
	source.patch(`{metadata: {labels: {protected: "true"}}}`)
	source.expectError(c.admin, source.deleteCall(""), http.StatusBadRequest, "protected")
	source.patch("{metadata: {labels: null}}")
	mustSend(t, c.developer, source.deleteCall(""))
}

// onFirstCall sends an administrator's request during the developer's first verdict.
func (d daemonSetRef) onFirstCall(concurrent call) {
	var raced atomic.Bool
	d.addWebhook(func(request *admissionv1.AdmissionRequest) (time.Duration, *metav1.Status) {
		if request.UserInfo.Username == "dev" && !raced.Swap(true) {
			d.expectSuccess(concurrent)
		}
		return 0, nil
	})
}

// The retry has the same new content, but another old object.
func testReplacementAfterConflict(_ *testing.T, source daemonSetRef) {
	source = source.in("demo")
	source.start()
	source.onFirstCall(source.patchCall("", "{metadata: {labels: {tier: system}}}"))
	replace := call{method: http.MethodPut, path: source.path(), body: strings.Replace(source.manifest(""), "agent:1", "agent:2", 1)}
	source.expectError(source.cluster.developer, replace, http.StatusUnprocessableEntity, "tiers are for administrators")
}

func testAdoptingWhatAppearsLater(t *testing.T, source daemonSetRef) {
	source = source.in("demo")
	native := source.native()
	source.onFirstCall(native.createCall("labels: {tier: system}"))
	mustSend(t, source.cluster.developer, source.createCall(adopting))
	source.awaitProblem("NameConflict", "")
	if labels := native.get().Labels; labels["tier"] != "system" {
		t.Errorf("the native DaemonSet was overwritten: %v", labels)
	}
}

// A claim spares the copy, but can be gone by the time that the controller acts.
func testDeletionThatDetaches(t *testing.T, source daemonSetRef) {
	source = source.in("demo")
	source.create("labels: {tier: system}, finalizers: [example.com/hold]")
	source.awaitRollout()
	source.native().patch("{metadata: {labels: {app.kubernetes.io/instance: x}}}")
	developer := source.cluster.developer
	source.expectError(developer, source.deleteCall(""), http.StatusUnprocessableEntity, "tiers are for administrators")
	source.native().patch("{metadata: {labels: {app.kubernetes.io/instance: null}}}")
	source.delete("Background")
	source.expectError(developer, source.patchCall("", "{metadata: {labels: null}}"), http.StatusUnprocessableEntity, "tiers are for administrators")
	mustSend(t, developer, source.patchCall("", "{metadata: {finalizers: ["+projectionPrefix+"native-daemonset]}}"))
}

func testUnreachableWebhook(t *testing.T, source daemonSetRef) {
	c := source.cluster
	// Doctor tries one DaemonSet of each namespace, and no other runs in this one.
	source = source.in("webhooks")
	source.start()
	for _, test := range []struct {
		name, failurePolicy string
		code                int
		doctor              []doctor.Status
	}{
		{"fail.example.com", "Fail", http.StatusInternalServerError, []doctor.Status{doctor.Problem}},
		{"ignore.example.com", "Ignore", http.StatusOK, []doctor.Status{doctor.Warning}},
		{exemptWebhook, "Fail", http.StatusOK, nil},
	} {
		t.Run(test.name, func(t *testing.T) {
			source := c.source(t, source.name).in(source.namespace)
			source.addNamedWebhook(test.name, test.failurePolicy, func(request *admissionv1.AdmissionRequest) (time.Duration, *metav1.Status) {
				if request.UserInfo.Username == "admin" {
					panic(http.ErrAbortHandler) // only Pinnace calls with this user
				}
				return 0, nil
			})
			var a reply
			c.await(t, source.path(), "the webhooks of the last case to go", func(reply) bool {
				a = send(t, c.admin, source.patchCall(dryRun, "{}"))
				return a.code == test.code
			})
			if text := a.text("message") + a.header.Get("Warning"); test.doctor != nil && !strings.Contains(text, "--daemonset-exempt-webhooks") {
				t.Errorf("the response %q does not name the way out", text)
			}
			var got []doctor.Status
			for _, finding := range c.findings(t, test.name+`\"`) {
				got = append(got, finding.Status)
			}
			if diff := cmp.Diff(test.doctor, got); diff != "" {
				t.Errorf("doctor's findings (-want +got):\n%s", diff)
			}
		})
	}
}

// The host has the gate ContainerStopSignals, and Pinnace does not.
func testFieldBehindFeatureGate(t *testing.T, source daemonSetRef) {
	withSignal := strings.NewReplacer("containers:", "os: {name: linux}, containers:", "image:", "lifecycle: {stopSignal: SIGUSR1}, image:")
	native := source.native()
	native.do(creation(native.collection(), withSignal.Replace(native.manifest(""))))
	source.do(creation(source.collection(), withSignal.Replace(source.manifest(adopting))))
	source.awaitRollout()
	native.expect("agent:1", 1)
	if lifecycle := native.get().Spec.Template.Spec.Containers[0].Lifecycle; lifecycle == nil || lifecycle.StopSignal == nil {
		t.Errorf("the copy has lost its stop signal: %v", lifecycle)
	}
}

func testLargestSource(t *testing.T, source daemonSetRef) {
	create := func(size int) reply {
		// No node has this label, so no pod repeats the size.
		sized := strings.NewReplacer("containers:", "nodeSelector: {none: here}, containers:", "image:", "args: ["+strings.Repeat("x", size)+"], image:")
		return send(t, source.cluster.admin, creation(source.collection(), sized.Replace(source.manifest(""))))
	}
	for size := 1536 << 10; ; size -= 1 << 10 {
		a := create(size)
		if a.code == http.StatusCreated {
			break
		}
		if a.code != http.StatusRequestEntityTooLarge || size < 1500<<10 {
			t.Fatalf("an argument of %d bytes got %d: %.300s", size, a.code, a.raw)
		}
	}
	source.awaitCopy()
	source.expectError(source.cluster.admin, source.patchCall("/status", "{status: {conditions: [{type: Big, message: "+strings.Repeat("x", 14<<10)+"}]}}"),
		http.StatusRequestEntityTooLarge, "leaves room")
	source.remove()
}

func testRemovedRoleBinding(t *testing.T, source daemonSetRef) {
	source = source.in("revoked")
	c := source.cluster
	source.start()
	c.kubectl(t, "", "delete", "-n=revoked", "rolebinding/pinnace:daemonsets")
	c.await(t, source.path(), "the loss of the permission", func(reply) bool {
		return send(t, c.admin, source.deleteCall(dryRun)).code == http.StatusForbidden
	})
	source.expectError(c.admin, source.imageCall("agent:2"), http.StatusForbidden, "cannot get")
	source.orphan()
	source.native().expect("agent:1", 1)
}
