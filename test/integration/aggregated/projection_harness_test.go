// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"golang.org/x/sync/errgroup"
	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const (
	projectionPrefix = "projection.pinnace.dev/"
	adoptPatch       = `{metadata: {annotations: {` + projectionPrefix + `adopt: "true"}}}`
	adopting         = `annotations: {` + projectionPrefix + `adopt: "true"}`
	exportedRecord   = `annotations: {` + projectionPrefix + `record: exported}`
	// Projection is enabled for the namespace "unbound", but that namespace has no RoleBinding for Pinnace.
	enableProjection = "--daemonset-namespaces=agents,demo,webhooks,revoked,recreated,unbound,deleted-enabled,deleted-disabled,deleted-uninstalled"
	projectionEtcd   = "/pinnace"
)

// projectionCluster is a cluster with the real DaemonSet controller and two simulated nodes. Pinnace runs in aggregated mode with
// only the permissions from the manifests.
type projectionCluster struct {
	*kube.Cluster
	admin *rest.Config
	// developer may write both kinds in every namespace, and is subject to the policies about its group.
	developer         *rest.Config
	pinnaceKubeconfig string
	// auditLog is the path of the audit log that records Pinnace's writes to native DaemonSets.
	auditLog string
}

func startProjectionCluster(t *testing.T) *projectionCluster {
	t.Helper()
	needCluster(t)
	dir := t.TempDir()
	c := &projectionCluster{pinnaceKubeconfig: filepath.Join(dir, "kubeconfig"), auditLog: filepath.Join(dir, "audit.log")}
	policy := filepath.Join(dir, "audit.yaml")
	require.NoError(t, os.WriteFile(policy, []byte(`
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [ResponseComplete]
rules:
- level: Metadata
  users: ["system:serviceaccount:pinnace-system:pinnace"]
  verbs: [create, update]
  resources: [{group: apps}]
`), 0o600))
	c.Cluster = &kube.Cluster{Args: kube.KubeadmArgs("--shutdown-send-retry-after=true", "--feature-gates=ContainerStopSignals=true",
		"--audit-policy-file="+policy, "--audit-log-path="+c.auditLog)}
	require.NoError(t, c.Start(t.Context()))
	t.Cleanup(func() { require.NoError(t, c.Stop(cleanupContext(t))) })
	var err error
	c.admin, err = c.User("admin", "system:masters")
	require.NoError(t, err)
	stopNodes, err := c.SimulateNodes(t.Context(), 2)
	require.NoError(t, err)
	t.Cleanup(stopNodes)

	for _, name := range []string{"pinnace-system", "agents", "webhooks", "revoked", "recreated", "unbound", "unlisted", "deleted-enabled", "deleted-disabled", "deleted-uninstalled"} {
		mustSend(t, c.admin, call{method: http.MethodPost, path: "/api/v1/namespaces",
			body: "{metadata: {name: " + name + ", labels: {pod-security.kubernetes.io/enforce: baseline}}}"})
	}
	// The namespace demo allows privileged pods, and has the shipped policy for copies.
	mustSend(t, c.admin, call{method: http.MethodPost, path: "/api/v1/namespaces", body: "{metadata: {name: demo}}"})
	manifest, err := os.ReadFile("../../../artifacts/components/daemonsets/rbac.yaml")
	require.NoError(t, err)
	rbac := string(manifest)
	documents := strings.Split(rbac, "---")
	binding := documents[len(documents)-1]
	for _, name := range []string{"agents", "webhooks", "revoked", "recreated", "deleted-enabled", "deleted-disabled", "deleted-uninstalled"} {
		rbac += "---" + strings.Replace(binding, "demo", name, 1)
	}
	args := []string{"create", "--validate=false", "-f", "-", "-f", "testdata/projection-policies.yaml"}
	for _, file := range []string{"aggregated/rbac/serviceaccount", "aggregated/rbac/admission", "aggregated/rbac/delegation",
		"aggregated/rbac/serving-secret", "components/renamed/rbac", "components/daemonsets/policy"} {
		args = append(args, "-f", "../../../artifacts/"+file+".yaml")
	}
	c.kubectl(t, rbac, args...)
	token, err := c.ServiceAccountToken(t.Context(), "pinnace-system", "pinnace")
	require.NoError(t, err)
	require.NoError(t, kube.WriteKubeconfig(c.pinnaceKubeconfig, token))
	c.awaitPermission(t, token, "{group: apiregistration.k8s.io, resource: apiservices, verb: get, name: v1.apps.pinnace.dev}")
	c.developer, err = c.User("dev", "developers")
	require.NoError(t, err)
	c.awaitPermission(t, c.developer, "{group: apps, resource: daemonsets, verb: create, namespace: demo}")
	return c
}

// serve runs Pinnace until the end of t, and then deletes its APIServices.
func (c *projectionCluster) serve(t *testing.T, args ...string) {
	t.Helper()
	server, err := startAggregated(t.Context(), c.Cluster, append([]string{
		"--kubeconfig=" + c.pinnaceKubeconfig, "--etcd-servers=" + c.EtcdEndpoint(), "--etcd-prefix=" + projectionEtcd}, args...)...)
	require.NoError(t, err)
	t.Cleanup(func() {
		if err := server.Stop(cleanupContext(t)); err != nil {
			t.Error(err)
		}
	})
}

// startControllers must follow serve, or the garbage collector would learn of the renamed kinds only after 30 seconds.
func (c *projectionCluster) startControllers(t *testing.T) {
	t.Helper()
	require.NoError(t, c.StartControllerManager(t.Context(), "--use-service-account-credentials=true", "--kube-api-qps=500", "--kube-api-burst=500",
		"--concurrent-daemonset-syncs=10",
		"--controllers=daemonset-controller,garbage-collector-controller,namespace-controller,serviceaccount-controller"))
}

// followManual runs the first sh block after a heading of docs/operations/daemonsets.md, with pairs of old and new text replaced.
func (c *projectionCluster) followManual(t *testing.T, heading string, replacements ...string) {
	t.Helper()
	page, err := os.ReadFile("../../../docs/operations/daemonsets.md")
	require.NoError(t, err)
	_, section, _ := strings.Cut(string(page), "# "+heading+"\n")
	_, script, found := strings.Cut(section, "```sh\n")
	script, _, _ = strings.Cut(script, "```")
	if !found {
		t.Fatalf("the manual has no commands under %q", heading)
	}
	c.shell(t, strings.NewReplacer(replacements...).Replace(script))
}

// shell runs a script in the repository's root, as an administrator.
func (c *projectionCluster) shell(t *testing.T, script string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "sh", "-ec", script)
	cmd.Dir = "../../.."
	cmd.Env = []string{"PATH=" + c.Assets + ":" + os.Getenv("PATH"), "HOME=" + t.TempDir(), "KUBECONFIG=" + c.Kubeconfig()}
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v: %s", script, err, out)
	}
}

func (c *projectionCluster) kubectl(t *testing.T, stdin string, args ...string) string {
	t.Helper()
	out, err := c.tryKubectl(t, stdin, args...)
	if err != nil {
		t.Fatalf("kubectl %q: %v: %s", args, err, out)
	}
	return out
}

func (c *projectionCluster) tryKubectl(t *testing.T, stdin string, args ...string) (string, error) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), c.Kubectl(), append([]string{"--kubeconfig=" + c.Kubeconfig(), "--cache-dir=" + t.TempDir()}, args...)...)
	cmd.Stdin = strings.NewReader(stdin)
	out, err := cmd.CombinedOutput()
	return string(out), err
}

// user returns the client config of a new user with permissions in the namespace "agents". The user may do anything with Pinnace
// DaemonSets, but only nativeVerbs with apps/v1 DaemonSets.
func (c *projectionCluster) user(t *testing.T, nativeVerbs string) *rest.Config {
	t.Helper()
	const rbac = "/apis/rbac.authorization.k8s.io/v1/namespaces/agents/"
	name := randomName(t)
	mustSend(t, c.admin, call{method: http.MethodPost, path: rbac + "roles", body: `{metadata: {name: ` + name + `}, rules: [
		{apiGroups: [apps.pinnace.dev], resources: ["*"], verbs: ["*"]}, {apiGroups: [apps], resources: [daemonsets], verbs: [` + nativeVerbs + `]}]}`})
	mustSend(t, c.admin, call{method: http.MethodPost, path: rbac + "rolebindings",
		body: fmt.Sprintf("{metadata: {name: %s}, roleRef: {kind: Role, name: %[1]s}, subjects: [{kind: User, name: %[1]s}]}", name)})
	config, err := c.User(name)
	require.NoError(t, err)
	c.awaitPermission(t, config, "{group: apps.pinnace.dev, resource: daemonsets, verb: get, namespace: agents}")
	return config
}

func (c *projectionCluster) awaitPermission(t *testing.T, config *rest.Config, attributes string) {
	t.Helper()
	require.Eventually(t, func() error {
		a := send(t, config, call{method: http.MethodPost, path: "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews",
			body: "{spec: {resourceAttributes: " + attributes + "}}"})
		if allowed, _ := a.field("status.allowed").(bool); !allowed {
			return fmt.Errorf("not allowed: %s", a.raw)
		}
		return nil
	})
}

func (c *projectionCluster) await(t *testing.T, path, what string, done func(reply) bool) (last reply) {
	t.Helper()
	require.Eventually(t, func() error {
		if last = send(t, c.admin, call{path: path}); !done(last) {
			return fmt.Errorf("waiting for %s of %s: %s", what, path, last.raw)
		}
		return nil
	})
	return last
}

func (c *projectionCluster) awaitGone(t *testing.T, path string) {
	t.Helper()
	c.await(t, path, "the deletion", func(a reply) bool { return a.code == http.StatusNotFound })
}

func (c *projectionCluster) deleteNamespace(t *testing.T, name string) {
	t.Helper()
	mustSend(t, c.admin, call{method: http.MethodDelete, path: "/api/v1/namespaces/" + name})
	c.awaitGone(t, "/api/v1/namespaces/"+name)
}

// runAll runs subtests concurrently, and passes each a Pinnace DaemonSet with the subtest's name. The subtests mostly wait, so it
// uses goroutines instead of t.Parallel, which shares -parallel with the other tests. With all of them at once, their polling
// would starve the servers.
func (c *projectionCluster) runAll(t *testing.T, tests map[string]func(*testing.T, daemonSetRef)) {
	var running errgroup.Group
	running.SetLimit(4 * runtime.GOMAXPROCS(0))
	for name, test := range tests {
		running.Go(func() error {
			t.Run(name, func(t *testing.T) { test(t, c.source(t, name)) })
			return nil
		})
	}
	_ = running.Wait() // the subtests report their own failures
}

// daemonSetRef refers to a Pinnace or apps/v1 DaemonSet. Its methods act as an administrator, and fail the test on error.
type daemonSetRef struct {
	t                      *testing.T
	cluster                *projectionCluster
	group, namespace, name string
}

func (c *projectionCluster) source(t *testing.T, name string) daemonSetRef {
	return daemonSetRef{t: t, cluster: c, group: renamedApps, namespace: "agents", name: name}
}

func (d daemonSetRef) native() daemonSetRef { d.group = "apps"; return d }

func (d daemonSetRef) in(namespace string) daemonSetRef { d.namespace = namespace; return d }

func (d daemonSetRef) collection() string {
	return "/apis/" + d.group + "/v1/namespaces/" + d.namespace + "/daemonsets"
}

func (d daemonSetRef) path() string { return d.collection() + "/" + d.name }

func (d daemonSetRef) podsPath() string {
	return "/api/v1/namespaces/" + d.namespace + "/pods?labelSelector=app%3D" + d.name
}

func (d daemonSetRef) etcdKey() string {
	return projectionEtcd + "/" + d.group + "/daemonsets/" + d.namespace + "/" + d.name
}

// manifest returns the YAML of a DaemonSet with the image agent:1. metadata holds additional metadata fields.
func (d daemonSetRef) manifest(metadata string) string {
	return fmt.Sprintf(`{apiVersion: %s/v1, kind: DaemonSet, metadata: {name: %s, %s}, spec: {selector: {matchLabels: {app: %[2]s}},
		template: {metadata: {labels: {app: %[2]s}}, spec: {containers: [{name: agent, image: "agent:1"}]}}}}`, d.group, d.name, metadata)
}

// ownedByNamespace returns YAML for an owner reference that makes the DaemonSet's Namespace its controller.
func (d daemonSetRef) ownedByNamespace() string {
	uid := d.do(call{path: "/api/v1/namespaces/" + d.namespace}).text("metadata.uid")
	return fmt.Sprintf("ownerReferences: [{apiVersion: v1, kind: Namespace, name: %s, uid: %q, controller: true}]", d.namespace, uid)
}

func (d daemonSetRef) decode(a reply) *appsv1.DaemonSet {
	d.t.Helper()
	ds := &appsv1.DaemonSet{}
	if err := json.Unmarshal(a.raw, ds); err != nil {
		d.t.Fatalf("%v: %s", err, a.raw)
	}
	return ds
}

func (d daemonSetRef) do(c call) reply {
	d.t.Helper()
	return mustSend(d.t, d.cluster.admin, c)
}

func (d daemonSetRef) get() *appsv1.DaemonSet {
	d.t.Helper()
	return d.decode(d.do(call{path: d.path()}))
}

func (d daemonSetRef) create(metadata string) {
	d.t.Helper()
	d.do(d.createCall(metadata))
}

// restore creates d as a backup tool would, which Pinnace stores despite a name conflict or a missing RoleBinding.
func (d daemonSetRef) restore() {
	d.t.Helper()
	d.create(exportedRecord)
}

func (d daemonSetRef) createCall(metadata string) call {
	return call{method: http.MethodPost, path: d.collection(), body: d.manifest(metadata)}
}

func (d daemonSetRef) start() {
	d.t.Helper()
	d.create("")
	d.awaitRollout()
}

// patchCall returns a merge patch request for d. suffix is appended to the path, and is a subresource or a query string.
func (d daemonSetRef) patchCall(suffix, body string) call {
	return call{method: http.MethodPatch, path: d.path() + suffix, contentType: mergePatch, body: body}
}

func (d daemonSetRef) patch(body string) reply {
	d.t.Helper()
	return d.do(d.patchCall("", body))
}

func (d daemonSetRef) imageCall(image string) call {
	return d.patchCall("", `{spec: {template: {spec: {containers: [{name: agent, image: "`+image+`"}]}}}}`)
}

func (d daemonSetRef) setImage(image string) {
	d.t.Helper()
	d.do(d.imageCall(image))
}

func (d daemonSetRef) delete(policy string) {
	d.t.Helper()
	d.do(call{method: http.MethodDelete, path: d.path() + "?propagationPolicy=" + policy})
}

// remove deletes the DaemonSet with background propagation and waits until it is gone.
func (d daemonSetRef) remove() {
	d.t.Helper()
	d.delete("Background")
	d.cluster.awaitGone(d.t, d.path())
}

// orphan deletes the DaemonSet without its pods, and waits until it is gone.
func (d daemonSetRef) orphan() {
	d.t.Helper()
	d.delete("Orphan")
	d.cluster.awaitGone(d.t, d.path())
}

func (d daemonSetRef) await(what string, done func(*appsv1.DaemonSet) bool) *appsv1.DaemonSet {
	d.t.Helper()
	return d.decode(d.cluster.await(d.t, d.path(), what, func(a reply) bool { return a.code == http.StatusOK && done(d.decode(a)) }))
}

func projectedCondition(ds *appsv1.DaemonSet) appsv1.DaemonSetCondition {
	for _, condition := range ds.Status.Conditions {
		if condition.Type == "Projected" {
			return condition
		}
	}
	return appsv1.DaemonSetCondition{}
}

func (d daemonSetRef) awaitRollout() *appsv1.DaemonSet {
	d.t.Helper()
	return d.await("the rollout", func(ds *appsv1.DaemonSet) bool {
		return projectedCondition(ds).Status == "True" && ds.Status.ObservedGeneration == ds.Generation &&
			ds.Status.UpdatedNumberScheduled == 2 && ds.Status.NumberAvailable == 2 && verdictOn(d.t, ds) == finished
	})
}

// awaitProblem waits until d is not projected for the reason. Deployment tools must give up, unless Pinnace retries.
func (d daemonSetRef) awaitProblem(reason, message string) *appsv1.DaemonSet {
	d.t.Helper()
	want := failed
	if reason == "CopyFailed" {
		want = inProgress
	}
	return d.await(reason+": "+message, func(ds *appsv1.DaemonSet) bool {
		condition := projectedCondition(ds)
		if condition.Status != "False" || condition.Reason != reason || !strings.Contains(condition.Message, message) {
			return false
		}
		got := verdictOn(d.t, ds)
		if got == finished {
			d.t.Fatalf("%s is not projected (%s), but the verdict is %v", d.path(), reason, got)
		}
		return got == want
	})
}

// resync clears the status conditions so that the projection controller sets them again. When the conditions reappear, the
// controller has seen all earlier writes.
func (d daemonSetRef) resync() {
	d.t.Helper()
	d.do(d.patchCall("/status", "{status: {conditions: null}}"))
}

func (d daemonSetRef) awaitEvent(reason, message string) {
	d.t.Helper()
	path := fmt.Sprintf("/api/v1/namespaces/%s/events?fieldSelector=involvedObject.apiVersion=%s/v1,involvedObject.uid=%s,reason=%s",
		d.namespace, d.group, d.get().UID, reason)
	d.cluster.await(d.t, path, message, func(a reply) bool { return strings.Contains(a.text("items.0.message"), message) })
}

// expect checks the DaemonSet's image and generation. The generation reveals whether the DaemonSet was changed and then changed
// back, or has started terminating.
func (d daemonSetRef) expect(image string, generation int64) {
	d.t.Helper()
	ds := d.get()
	if got := ds.Spec.Template.Spec.Containers[0].Image; got != image || ds.Generation != generation {
		d.t.Errorf("%s has image %s at generation %d, want %s at %d", d.path(), got, ds.Generation, image, generation)
	}
}

func (d daemonSetRef) expectAbsent() {
	d.t.Helper()
	d.expectError(d.cluster.admin, call{path: d.path()}, http.StatusNotFound, d.name)
}

func (d daemonSetRef) expectError(config *rest.Config, c call, code int, message string) {
	d.t.Helper()
	if a := send(d.t, config, c); a.code != code || !strings.Contains(a.text("message"), message) {
		d.t.Errorf("%s %s %.200s: got %d %.500s, want %d with %q", c.method, c.path, c.body, a.code, a.raw, code, message)
	}
}
