// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package daemonset

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

func manifest(t *testing.T, name string, changes ...ts.Mutation) string {
	t.Helper()
	out, err := yaml.Marshal(ts.DaemonSet(t, name, changes...))
	require.NoError(t, err)
	return string(out)
}

func ports(list string) ts.Mutation { return container("ports: " + list) }

func wantPorts(t *testing.T, namespace, name, want string) {
	t.Helper()
	ts.WantField(t, ts.MustSend(t, ts.Get(ts.DaemonSetPath(namespace, name))), "spec.template.spec.containers.0.ports", want)
}

// A strategic merge identifies a port by its number, whereas server-side apply also uses the protocol.
func TestKubectlApplyPortsOfTwoProtocols(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	k := ts.NewKubectl(t, ns)
	first := manifest(t, "d", ports("[{containerPort: 53, name: t}, {containerPort: 53, protocol: UDP, name: u}]"))
	k.MustRun(t, first, "apply", "-f", "-")
	k.MustRun(t, manifest(t, "d", ports("[{containerPort: 53, name: t}, {containerPort: 53, protocol: UDP, name: uu}]")), "apply", "-f", "-")
	wantPorts(t, ns, "d", "[{containerPort: 53, protocol: TCP, name: uu}, {containerPort: 53, protocol: UDP, name: u}]")
	k.MustRun(t, first, "apply", "--server-side", "--force-conflicts", "-f", "-")
	wantPorts(t, ns, "d", "[{containerPort: 53, protocol: TCP, name: t}, {containerPort: 53, protocol: UDP, name: u}]")
}

// TestKubectlApplyPortTwice applies a list in which two ports temporarily have the same merge key.
func TestKubectlApplyPortTwice(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	k := ts.NewKubectl(t, ns)
	distinct, same := manifest(t, "d", ports("[{containerPort: 8080}, {containerPort: 8081}]")), manifest(t, "d", ports("[{containerPort: 8080}, {containerPort: 8080}]"))
	for _, step := range []struct{ manifest, want string }{
		{distinct, "[{containerPort: 8080, protocol: TCP}, {containerPort: 8081, protocol: TCP}]"},
		{same, "[{containerPort: 8080, protocol: TCP}]"},
		{distinct, "[{containerPort: 8081, protocol: TCP}]"},
		{distinct, "[{containerPort: 8080, protocol: TCP}, {containerPort: 8081, protocol: TCP}]"},
	} {
		k.MustRun(t, step.manifest, "apply", "-f", "-")
		wantPorts(t, ns, "d", step.want)
	}
}

// Port names must be unique, although they are not the merge key.
func TestKubectlApplyPortNames(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	k := ts.NewKubectl(t, ns)
	k.MustRun(t, manifest(t, "d", ports("[{containerPort: 8080, name: m}, {containerPort: 8181, name: other}]")), "apply", "-f", "-")
	k.MustRun(t, manifest(t, "d", ports("[{containerPort: 8081, name: m}, {containerPort: 8181, name: other}]")), "apply", "-f", "-")
	wantPorts(t, ns, "d", "[{containerPort: 8081, protocol: TCP, name: m}, {containerPort: 8181, protocol: TCP, name: other}]")
	k.WantOutput(t, "daemonset.apps/d patched", "patch", "ds", "d", "--type=json", "-p",
		`[{"op":"add","path":"/spec/template/spec/containers/0/ports/-","value":{"containerPort":8282,"name":"x"}}]`)
	before := ts.MustSend(t, ts.Get(ts.DaemonSetPath(ns, "d")))
	out := k.Run(t, manifest(t, "d", ports("[{containerPort: 8383, name: x}, {containerPort: 8181, name: other}]")), "apply", "-f", "-")
	if want := `The DaemonSet "d" is invalid: spec.template.spec.containers[0].ports[1].name: Duplicate value: "x"`; out.Code != 1 || !strings.Contains(out.Stderr, want) {
		t.Errorf("got exit code %d and %s%s", out.Code, out.Stdout, out.Stderr)
	}
	ts.WantUnchanged(t, before, ts.MustSend(t, ts.Get(ts.DaemonSetPath(ns, "d"))))
}

// TestKubectlRollout runs the rollout commands without a DaemonSet controller.
func TestKubectlRollout(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	k := ts.NewKubectl(t, ns)
	created := ts.CreateDaemonSet(t, ns, "x")
	k.WantOutput(t, "daemonset.apps/x restarted", "rollout", "restart", "ds/x")
	restarted := ts.MustSend(t, ts.Get(ts.DaemonSetPath(ns, "x")))
	ts.WantField(t, restarted, "metadata.generation", "2")
	ts.WantField(t, restarted, `metadata.annotations.deprecated\.daemonset\.template\.generation`, `"2"`)
	// A second restart within the same second would send the same time, which must change nothing.
	at := restarted.Text(`spec.template.metadata.annotations.kubectl\.kubernetes\.io/restartedAt`)
	again := fmt.Sprintf(`{"spec":{"template":{"metadata":{"annotations":{"kubectl.kubernetes.io/restartedAt":%q}}}}}`, at)
	ts.WantUnchanged(t, restarted, ts.MustSend(t, ts.Patch(ts.MergePatch, ts.DaemonSetPath(ns, "x"), again)))
	k.WantOutput(t, "Waiting for daemon set spec update to be observed...", "rollout", "status", "ds/x", "--watch=false")
	k.WantError(t, "error: no last revision to roll back to", "rollout", "undo", "ds/x")
	k.WantOutput(t, "No rollout history found.", "rollout", "history", "ds/x")
	k.WantError(t, "pausing is not supported", "rollout", "pause", "ds/x")
	k.WantError(t, "NotFound", "scale", "ds/x", "--replicas=2")
	k.WantError(t, `error: unable to find container named "nope"`, "set", "image", "ds/x", "nope=img:2")
	k.WantOutput(t, "daemonset.apps/x image updated", "set", "image", "ds/x", "c=img:2")
	ts.WantField(t, ts.MustSend(t, ts.Get(ts.DaemonSetPath(ns, "x"))), "spec.template.spec.containers.0.image", "img:2")

	generation := fmt.Sprintf(`{"status":{"observedGeneration":%v}}`, ts.MustSend(t, ts.Get(ts.DaemonSetPath(ns, "x"))).Field("metadata.generation"))
	ts.MustSend(t, ts.Patch(ts.MergePatch, ts.DaemonSetPath(ns, "x")+"/status", generation))
	k.WantOutput(t, `daemon set "x" successfully rolled out`, "rollout", "status", "ds/x")
	k.WantOutput(t, "daemonset.apps/x patched", "patch", "ds", "x", "-p", `{"spec":{"updateStrategy":{"$retainKeys":["type"],"type":"OnDelete"}}}`)
	k.WantError(t, "error: rollout status is only available for RollingUpdate strategy type", "rollout", "status", "ds/x")
	if uid := ts.MustSend(t, ts.Get(ts.DaemonSetPath(ns, "x"))).Field("metadata.uid"); uid != created.Field("metadata.uid") {
		t.Errorf("the uid is %v", uid)
	}
}

// TestKubectlRolloutHistory lists ControllerRevisions that mimic the DaemonSet controller's, and rolls back to one of them.
func TestKubectlRolloutHistory(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	k := ts.NewKubectl(t, ns)
	created := ts.CreateDaemonSet(t, ns, "x")
	for i := range 2 {
		snapshot := ts.ToObject(t, created.Object)["spec"].(map[string]any)["template"].(map[string]any)
		snapshot["$patch"] = "replace"
		snapshot["spec"].(map[string]any)["containers"].([]any)[0].(map[string]any)["image"] = fmt.Sprintf("old:%d", i+1)
		createRevision(t, ns, fmt.Sprintf("x-%d", i+1), ts.Metadata(fmt.Sprintf(`{labels: {app: x}, annotations: {kubernetes.io/change-cause: cause %d},
			ownerReferences: [{apiVersion: apps/v1, kind: DaemonSet, name: x, uid: %s, controller: true}]}`, i+1, created.Text("metadata.uid"))),
			ts.Merge(fmt.Sprintf("revision: %d", i+1)), func(_ *testing.T, object map[string]any) {
				object["data"] = map[string]any{"spec": map[string]any{"template": snapshot}}
			})
	}
	history := strings.Join(strings.Fields(k.MustRun(t, "", "rollout", "history", "ds/x")), " ")
	if want := "daemonset.apps/x REVISION CHANGE-CAUSE 1 cause 1 2 cause 2"; history != want {
		t.Errorf("the history is %q, want %q", history, want)
	}
	k.WantOutput(t, "old:1", "rollout", "history", "ds/x", "--revision=1")
	k.WantOutput(t, "daemonset.apps/x rolled back (server dry run)", "rollout", "undo", "ds/x", "--to-revision=1", "--dry-run=server")
	ts.WantField(t, ts.MustSend(t, ts.Get(ts.DaemonSetPath(ns, "x"))), "spec.template.spec.containers.0.image", "img:1")
	k.WantOutput(t, "daemonset.apps/x rolled back", "rollout", "undo", "ds/x", "--to-revision=2")
	wantDaemonSet(t, ts.Send(t, ts.Get(ts.DaemonSetPath(ns, "x"))), http.StatusOK, ns, ts.Metadata("{name: x, generation: 2, annotations: {deprecated.daemonset.template.generation: '2'}}"),
		container("image: 'old:2'"))
	before := ts.MustSend(t, ts.Get(ts.DaemonSetPath(ns, "x")))
	k.MustRun(t, "", "rollout", "undo", "ds/x", "--to-revision=2") // the DaemonSet is already at this revision
	ts.WantUnchanged(t, before, ts.MustSend(t, ts.Get(ts.DaemonSetPath(ns, "x"))))
	k.WantOutput(t, "daemonset.apps/x rolled back", "rollout", "undo", "ds/x")
	ts.WantField(t, ts.MustSend(t, ts.Get(ts.DaemonSetPath(ns, "x"))), "spec.template.spec.containers.0.image", "old:1")
	k.WantError(t, "error: unable to find specified revision 7 in history", "rollout", "undo", "ds/x", "--to-revision=7")
}

// TestKubectlDeleteCascade checks kubectl delete --cascade on a server that runs no garbage collector.
func TestKubectlDeleteCascade(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	k := ts.NewKubectl(t, ns)
	for cascade, finalizers := range map[string]string{"foreground": "[foregroundDeletion]", "orphan": "[orphan]", "background": "", "": ""} {
		name := "d-" + ts.OrDefault(cascade, "default")
		ts.CreateDaemonSet(t, ns, name)
		arguments := []string{"delete", "ds", name, "--wait=false"}
		if cascade != "" {
			arguments = append(arguments, "--cascade="+cascade)
		}
		k.WantOutput(t, `daemonset.apps "`+name+`" deleted`, arguments...)
		left := ts.Send(t, ts.Get(ts.DaemonSetPath(ns, name)))
		if finalizers == "" {
			ts.WantFailure(t, left, ts.DaemonSetNotFound(name))
		} else {
			wantDaemonSet(t, left, http.StatusOK, ns, deleting(finalizers), ts.Metadata("name: "+name))
		}
	}
	ts.CreateDaemonSet(t, ns, "dry")
	k.WantOutput(t, "(server dry run)", "delete", "ds", "dry", "--dry-run=server")
	ts.WantCode(t, ts.Send(t, ts.Get(ts.DaemonSetPath(ns, "dry"))), http.StatusOK)
}

// Pruning must affect only objects that were created with client-side apply.
func TestKubectlPrune(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	k := ts.NewKubectl(t, ns)
	set := ts.Metadata("labels: {set: '1'}")
	a, b := manifest(t, "a", set), manifest(t, "b", set)
	prune := []string{"apply", "-f", "-", "--prune", "-l", "set=1", "--prune-allowlist=apps/v1/DaemonSet"}
	k.MustRun(t, a+"\n---\n"+b, "apply", "-f", "-", "-l", "set=1")

	dry := k.MustRun(t, a, append(slices.Clone(prune), "--dry-run=server")...)
	if !strings.Contains(dry, "daemonset.apps/b pruned (server dry run)") || strings.Contains(dry, "daemonset.apps/a pruned") {
		t.Errorf("the dry run printed %s", dry)
	}
	ts.WantCode(t, ts.Send(t, ts.Get(ts.DaemonSetPath(ns, "b"))), http.StatusOK)
	if out := k.MustRun(t, a, prune...); !strings.Contains(out, "daemonset.apps/b pruned") {
		t.Errorf("kubectl printed %s", out)
	}
	ts.WantFailure(t, ts.Send(t, ts.Get(ts.DaemonSetPath(ns, "b"))), ts.DaemonSetNotFound("b"))

	k.MustRun(t, b, "apply", "--server-side", "-f", "-")
	if out := k.MustRun(t, a, prune...); strings.Contains(out, "pruned") {
		t.Errorf("kubectl printed %s", out)
	}
	ts.WantCode(t, ts.Send(t, ts.Get(ts.DaemonSetPath(ns, "b"))), http.StatusOK)
}

// TestKubectlApplyMigrates switches from client-side to server-side apply. kubectl migrates its fields with a JSON patch of
// managedFields that tests the resourceVersion.
func TestKubectlApplyMigrates(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	k := ts.NewKubectl(t, ns)
	first, second := manifest(t, "d"), manifest(t, "d", container("image: 'img:2'"))
	k.MustRun(t, first, "create", "-f", "-")
	k.MustRun(t, first, "apply", "-f", "-")
	for _, arguments := range [][]string{{"apply", "--server-side", "-f", "-"}, {"apply", "--server-side", "--force-conflicts", "-f", "-"}} {
		k.MustRun(t, second, arguments...)
		ds := ts.MustSend(t, ts.Get(ts.DaemonSetPath(ns, "d")))
		ts.WantField(t, ds, "spec.template.spec.containers.0.image", "img:2")
		if diff := cmp.Diff([]string{"kubectl-create/Update", "kubectl-last-applied/Apply", "kubectl/Apply"}, slices.Sorted(slices.Values(owners(ds)))); diff != "" {
			t.Errorf("the managers differ (-want +got):\n%s", diff)
		}
	}
}

func TestKubectlDaemonSet(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	k := ts.NewKubectl(t, ns)
	ts.CreateDaemonSet(t, ns, "d", pod("nodeSelector: {disk: ssd}"))
	columns := func(arguments ...string) [][]string {
		t.Helper()
		var out [][]string
		for line := range strings.Lines(k.MustRun(t, "", arguments...)) {
			out = append(out, strings.Fields(line))
		}
		return out
	}
	narrow := columns("get", "ds")
	if diff := cmp.Diff([]string{"NAME", "DESIRED", "CURRENT", "READY", "UP-TO-DATE", "AVAILABLE", "NODE", "SELECTOR", "AGE"}, narrow[0]); diff != "" {
		t.Errorf("the columns differ (-want +got):\n%s", diff)
	}
	if diff := cmp.Diff([]string{"d", "0", "0", "0", "0", "0", "disk=ssd"}, narrow[1][:7]); diff != "" {
		t.Errorf("the row differs (-want +got):\n%s", diff)
	}
	wide := columns("get", "daemonsets.apps", "d", "-o", "wide")
	if diff := cmp.Diff([]string{"AGE", "CONTAINERS", "IMAGES", "SELECTOR"}, wide[0][8:]); diff != "" {
		t.Errorf("the wide columns differ (-want +got):\n%s", diff)
	}
	if diff := cmp.Diff([]string{"c", "img:1", "app=x"}, wide[1][8:]); diff != "" {
		t.Errorf("the wide row differs (-want +got):\n%s", diff)
	}
	k.WantOutput(t, "daemonset.apps/d", "get", "all", "-o", "name")
	k.WantError(t, `"spec.x" is not a known field selector: only "metadata.name", "metadata.namespace"`, "get", "ds", "--field-selector", "spec.x=1")
	out := k.Run(t, "apiVersion: apps/v1\nkind: DaemonSet\nmetadata: {generateName: x-}\n", "apply", "-f", "-")
	if out.Code != 1 || !strings.Contains(out.Stderr, "cannot use generate name with apply") {
		t.Errorf("got exit code %d and %s%s", out.Code, out.Stdout, out.Stderr)
	}
	k.WantOutput(t, "daemonset.apps/d condition met", "wait", "ds/d", "--for=jsonpath={.spec.revisionHistoryLimit}=10", "--timeout=2m")
	k.WantOutput(t, "FIELD: maxSurge <IntOrString>", "explain", "ds.spec.updateStrategy.rollingUpdate.maxSurge")
	unknown := k.Run(t, "", "patch", "ds", "d", "--type=merge", "-p", `{"spec":{"replicas":1}}`)
	if unknown.Code != 0 || !strings.Contains(unknown.Stderr, `Warning: unknown field "spec.replicas"`) || !strings.Contains(unknown.Stdout, "daemonset.apps/d patched (no change)") {
		t.Errorf("got exit code %d and %s%s", unknown.Code, unknown.Stdout, unknown.Stderr)
	}
}

func TestKubectlNamespace(t *testing.T) {
	t.Parallel()
	name := ts.UniqueName("ns")
	k := ts.NewKubectl(t, name)
	k.WantOutput(t, "namespace/"+name+" created", "create", "namespace", name)
	k.WantError(t, `Error from server (AlreadyExists): namespaces "`+name+`" already exists`, "create", "ns", name)
	k.WantOutput(t, "namespace/"+name+" labeled", "label", "ns", name, "a=b")
	ts.WantNamespace(t, ts.Send(t, ts.Get(ts.NamespacePath(name))), http.StatusOK, name, ts.Metadata("labels: {a: b}"))
	k.WantOutput(t, "Active", "get", "ns", name)
	k.WantOutput(t, `namespace "`+name+`" deleted`, "delete", "ns", name, "--wait=false")
	k.WantOutput(t, "Terminating", "get", "ns", name)
	ts.WantNamespace(t, ts.FinalizeNamespace(t, name, "", ts.SpecFinalizers("[]"), ts.Metadata("labels: {a: b}")), http.StatusOK, name, ts.Terminating(), ts.Metadata("labels: {a: b}"), ts.Merge("spec: {finalizers: null}"))
	k.WantError(t, `Error from server (NotFound): namespaces "`+name+`" not found`, "get", "ns", name)
}
