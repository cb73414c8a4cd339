// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"net/http"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func (d daemonSetRef) expectPods(uids []string) {
	d.t.Helper()
	if diff := cmp.Diff(uids, d.podUIDs()); diff != "" {
		d.t.Errorf("the pods of %s changed (-before +after):\n%s", d.path(), diff)
	}
}

func testRequiredAnnotation(_ *testing.T, source daemonSetRef) {
	source.native().awaitPolicy("name an owner")
	source.create("annotations: {owner: a}")
	source.awaitRollout()
	source.expectError(source.cluster.admin, source.patchCall("", "{metadata: {annotations: {owner: null}}}"), http.StatusUnprocessableEntity, "name an owner")
	source.patch("{metadata: {annotations: {owner: b}}}")
	source.awaitRollout()
	source.native().expect("agent:1", 1)
}

func testAdditionsToCopy(t *testing.T, source daemonSetRef) {
	source = source.in("demo")
	native := source.native()
	metadata := func(entry string) string {
		return "{metadata: {labels: {" + entry + "}, annotations: {" + entry + "}}}"
	}
	template := func(patch string) string { return "{spec: {template: " + patch + "}}" }
	expect := func(key, onCopy, inTemplate string) {
		t.Helper()
		source.sync()
		ds := native.get()
		got := []string{ds.Labels[key], ds.Annotations[key], ds.Spec.Template.Labels[key], ds.Spec.Template.Annotations[key]}
		if diff := cmp.Diff([]string{onCopy, onCopy, inTemplate, inTemplate}, got); diff != "" {
			t.Errorf("label and annotation %q of the copy and its template (-want +got):\n%s", key, diff)
		}
	}
	source.create("labels: {own: a}, annotations: {own: a}")
	source.patch(template(metadata("own: a")))
	expect("own", "a", "a")
	source.awaitCopyPolicy()
	for _, change := range []string{"labels: {own: b}", "labels: {own: null}", "annotations: {own: b}", "annotations: {own: null}"} {
		native.expectError(source.cluster.admin, native.patchCall("", template("{metadata: {"+change+"}}")), http.StatusForbidden, "is a copy")
	}

	// Reloader sets an annotation in the template to a new value for each restart.
	for _, value := range []string{"first", "second"} {
		native.patch(metadata("added: " + value))
		native.patch(template(metadata("added: " + value)))
		expect("added", value, value)
	}
	pods := source.podUIDs()
	source.patch(metadata("own: null"))
	expect("own", "", "a")
	expect("added", "second", "second")
	source.expectPods(pods)

	source.patch(template(metadata("own: null")))
	expect("own", "", "")
	expect("added", "second", "")

	// A copy that v0.6.0 wrote does not list its keys.
	native.patch("{metadata: {annotations: {" + projectionPrefix + "copied-keys: null}}}")
	for _, value := range []string{"third", "fourth"} {
		native.patch(template("{metadata: {annotations: {added: " + value + "}}}"))
	}
}

// mutate adds a policy that sets a field of d, which exists already, on each update.
func (d daemonSetRef) mutate(path, value string) {
	d.t.Helper()
	name := randomName(d.t)
	d.do(call{method: http.MethodPost, path: admissionAPI + "mutatingadmissionpolicies", body: `{metadata: {name: ` + name + `}, spec: {
		reinvocationPolicy: Never, matchConstraints: {resourceRules: [
		{apiGroups: [apps], apiVersions: [v1], resources: [daemonsets], resourceNames: [` + d.name + `], operations: [UPDATE]}]},
		mutations: [{patchType: JSONPatch, jsonPatch: {expression: '[JSONPatch{op: "add", path: "` + path + `", value: "` + value + `"}]'}}]}}`})
	d.do(call{method: http.MethodPost, path: admissionAPI + "mutatingadmissionpolicybindings",
		body: "{metadata: {name: " + name + "}, spec: {policyName: " + name + "}}"})
	require.Until(d.t, "the mutating policy", func() bool {
		a := send(d.t, d.cluster.admin, d.patchCall("?dryRun=All", "{}"))
		return a.code == http.StatusForbidden || strings.Contains(string(a.raw), value)
	})
}

func testRestartAfterNewMutation(t *testing.T, source daemonSetRef) {
	source = source.in("demo")
	native := source.native()
	source.start()
	source.awaitCopyPolicy()
	native.mutate("/spec/template/metadata/labels/cost-center", "platform")
	source.restart()

	native.mutate("/spec/template/spec/containers/0/image", "mirror/agent:1")
	source.cluster.followManual(t, "Changes to the copy", "-n agents", "-n demo", "/agent", "/"+source.name)
	source.awaitRollout()
	source.expectRunning("mirror/agent:1")

	// A tracking key from admission does not mean that a tool has taken over the copy.
	native.mutate("/metadata/labels/app.kubernetes.io~1managed-by", "some-policy")
	native.patch("{metadata: {annotations: {note: x}}}")
	source.remove()
	native.expectAbsent()
}

func testReturnToNative(t *testing.T, source daemonSetRef) {
	for name, mode := range map[string]string{"client": "--server-side=false", "server": "--server-side=true"} {
		source := source.cluster.source(t, source.name+"-"+name).in("demo")
		apply := func(d daemonSetRef) {
			cmd := exec.CommandContext(t.Context(), d.cluster.Kubectl(), "--kubeconfig="+d.cluster.Kubeconfig(), "--cache-dir="+t.TempDir(),
				"apply", mode, "-n=demo", "--prune", "--applyset="+d.name, "-f=-")
			cmd.Env = append(os.Environ(), "KUBECTL_APPLYSET=true")
			cmd.Stdin = strings.NewReader("---\n" + d.manifest(""))
			if out, err := cmd.CombinedOutput(); err != nil {
				t.Fatalf("%s: %v: %s", cmd, err, out)
			}
		}
		apply(source)
		source.awaitRollout()
		pods := source.podUIDs()
		apply(source.native())
		source.cluster.awaitGone(t, source.path())
		source.native().expect("agent:1", 1)
		source.expectPods(pods)
	}
}

func testClaimedCopy(t *testing.T, source daemonSetRef) {
	for name, patch := range map[string]string{
		"label":      "{metadata: {labels: {app.kubernetes.io/instance: x}}}",
		"annotation": "{metadata: {annotations: {config.k8s.io/owning-inventory: x}}}",
		"reverted":   "{metadata: {labels: {kapp.k14s.io/app: x}}, spec: {minReadySeconds: 1}}",
	} {
		source := source.cluster.source(t, source.name+"-"+name)
		source.start()
		pods := source.podUIDs()
		source.native().patch(patch)
		source.sync()
		source.remove()
		if labels := source.native().get().Labels; labels[projectionPrefix+"source-uid"] != "" {
			t.Errorf("%s is still a copy: %v", source.name, labels)
		}
		source.expectPods(pods)
	}
}
