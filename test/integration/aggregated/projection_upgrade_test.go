// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"flag"
	"fmt"
	"net/http"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/google/go-cmp/cmp"
	admissionv1 "k8s.io/api/admission/v1"
	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

var releasedServer = flag.String("released-server", "", "the released pinnace binary from which TestProjectionUpgrade upgrades")

// TestProjectionUpgrade lets the last release project DaemonSets behind mutating webhooks. Neither the upgrade nor the first writes
// may restart a pod, and a new image must keep what the webhooks have added.
func TestProjectionUpgrade(t *testing.T) {
	if *releasedServer == "" {
		t.Skip("not applicable: -released-server is not set")
	}
	c := startProjectionCluster(t)
	c.startControllers(t)
	hooks := c.source(t, "upgraded").in("demo")
	developer := c.developer
	c.developer = nil // no server calls the webhooks yet
	hooks.addMutator("a-injector.example.com", injectWithMarker)
	hooks.addMutator("b-mirror.example.com", mirrorImages)
	hooks.addMutator("c-defaults.example.com", hardenAtCreation)
	c.source(t, "exempt").in("demo").addMutator(exemptWebhook, prefixImage)
	c.developer = developer

	first := map[string]func(daemonSetRef){
		"upgraded-apply":   func(d daemonSetRef) { d.do(applying("agent:1")(d)) },
		"upgraded-label":   func(d daemonSetRef) { d.patch("{metadata: {labels: {team: a}}}") },
		"upgraded-status":  func(d daemonSetRef) { d.do(d.patchCall("/status", "{metadata: {labels: {team: a}}}")) },
		"upgraded-history": func(d daemonSetRef) { d.patch("{spec: {revisionHistoryLimit: 3}}") },
		"upgraded-replace": func(d daemonSetRef) { d.do(call{method: http.MethodPut, path: d.path(), body: d.manifest("")}) },
		"upgraded-adopt":   func(d daemonSetRef) { d.patch(adoptPatch) },
	}
	pods := map[string][]string{}
	t.Run("released", func(t *testing.T) {
		released := c.serveReleased(t)
		for _, name := range []string{"exempt", "upgraded-detached"} {
			released.source(t, name).in("demo").start()
		}
		for name := range first {
			source, native := released.source(t, name).in("demo"), c.source(t, name).in("demo").native()
			source.do(applying("agent:1")(source))
			source.awaitRollout()
			native.patch("{spec: {template: {metadata: {annotations: {reloader: first}}}}}")
			native.await("the restart", func(ds *appsv1.DaemonSet) bool {
				return ds.Status.ObservedGeneration == 2 && ds.Status.UpdatedNumberScheduled == 2 && ds.Status.NumberAvailable == 2
			})
			pods[name] = native.podUIDs()
		}
	})
	c.serve(t, enableProjection, "--daemonset-exempt-webhooks="+exemptWebhook)
	tests := map[string]func(*testing.T, daemonSetRef){"exempt": testUpgradeWithExemptRule, "upgraded-detached": testUpgradeOfDetachedSource}
	for name, write := range first {
		tests[name] = func(t *testing.T, source daemonSetRef) {
			source = source.in("demo")
			want := source.native().get().Spec.Template
			source.sync()
			write(source)
			source.do(applying("agent:1")(source))
			source.sync()
			source.expectPods(pods[name])
			if diff := cmp.Diff(want, source.native().get().Spec.Template); diff != "" {
				t.Errorf("the copy's template (-before +after):\n%s", diff)
			}
			source.native().patch("{spec: {template: {metadata: {annotations: {reloader: second}}}}}") // it is still that tool's

			source.do(applying("agent:2")(source))
			source.awaitRollout()
			want.Spec.Containers[0].Image = "mirror/agent:2"
			if diff := cmp.Diff(want.Spec, source.native().get().Spec.Template.Spec); diff != "" {
				t.Errorf("the copy's pod spec with a new image (-want +got):\n%s", diff)
			}
		}
	}
	c.runAll(t, tests)
}

// The host prefixes the image in every write, so the source must not inherit the prefix.
func testUpgradeWithExemptRule(_ *testing.T, source daemonSetRef) {
	source = source.in("demo")
	source.do(applying("agent:1")(source))
	source.sync()
	source.native().expect("mirror/agent:1", 1)
	source.patch("{spec: {template: {spec: {hostname: a}}}}")
	source.expectImages("mirror/agent:1")
}

func testUpgradeOfDetachedSource(_ *testing.T, source daemonSetRef) {
	source = source.in("demo")
	source.native().patch("{metadata: {labels: {" + projectionPrefix + "source-uid: null}}}")
	source.awaitProblem("NameConflict", "")
	source.patch(adoptPatch)
	source.awaitRollout()
	source.native().expect("mirror/agent:1", 1) // the rules for a creation have made the same template again
}

// injectWithMarker recognizes its earlier work by an annotation of the DaemonSet.
func injectWithMarker(_ *admissionv1.AdmissionRequest, ds *appsv1.DaemonSet) string {
	if ds == nil || ds.Annotations["injected"] != "" {
		return ""
	}
	return appendSidecar + `, {op: add, path: /metadata/annotations/injected, value: "true"}`
}

// hardenAtCreation adds a field and a pod label, and changes a default.
func hardenAtCreation(request *admissionv1.AdmissionRequest, _ *appsv1.DaemonSet) string {
	if request.Operation != admissionv1.Create {
		return ""
	}
	return `{op: add, path: /spec/template/spec/securityContext/runAsNonRoot, value: true}, {op: add, path: /spec/template/metadata/labels/hardened, value: "true"},
		{op: add, path: /spec/template/spec/containers/0/imagePullPolicy, value: Always}`
}

// serveReleased runs the released server without an APIService until the end of t. The administrator of the result reaches only it.
func (c *projectionCluster) serveReleased(t *testing.T) *projectionCluster {
	t.Helper()
	const name = "pinnace.pinnace-system.svc"
	files, err := servercerts.Ensure(t.Context(), servercerts.Config{Dir: filepath.Join(t.TempDir(), "pki"), Names: []string{name}})
	require.NoError(t, err)
	port, err := kube.HoldPort()
	require.NoError(t, err)
	require.NoError(t, port.Close())
	var log strings.Builder
	cmd := exec.Command(*releasedServer, "aggregated", "--api-group-suffix=pinnace.dev", enableProjection, "--kubeconfig="+c.pinnaceKubeconfig,
		"--etcd-servers="+c.EtcdEndpoint(), "--etcd-prefix="+projectionEtcd, "--data-dir="+t.TempDir(), "--shutdown-delay-duration=0",
		"--bind-address=127.0.0.1", fmt.Sprint("--secure-port=", port.Number),
		"--tls-cert-file="+files.ServingCertFile, "--tls-private-key-file="+files.ServingKeyFile)
	cmd.Stderr = &log
	cmd.SysProcAttr = kube.DieWithParent()
	require.NoError(t, cmd.Start())
	t.Cleanup(func() {
		require.NoError(t, cmd.Process.Signal(syscall.SIGTERM))
		if err := cmd.Wait(); err != nil || t.Failed() {
			t.Errorf("the released server ended with %v:\n%s", err, &log)
		}
	})
	released := *c
	released.admin = rest.CopyConfig(c.admin)
	released.admin.Host = fmt.Sprint("https://127.0.0.1:", port.Number)
	released.admin.CAData = files.CA.CertPEM
	released.admin.ServerName = name
	client := kubernetes.NewForConfigOrDie(released.admin).RESTClient()
	require.Eventually(t, func() error { return client.Get().AbsPath("/readyz").Do(t.Context()).Error() })
	return &released
}
