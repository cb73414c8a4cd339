// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package manifests

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/yaml"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const (
	chart      = artifacts + "/charts/pinnace"
	demoValues = "--values=../../../examples/mtls/values.yaml"
	// signersChecksum is an annotation of the chart's pods.
	signersChecksum = "checksum/signers"
)

// helmTemplate renders the chart, by default in pinnace-system. It skips the test if helm is not installed.
func helmTemplate(t *testing.T, args ...string) ([]byte, error) {
	t.Helper()
	helm, err := exec.LookPath("helm")
	if err != nil {
		t.Skip(err)
	}
	command := exec.CommandContext(t.Context(), helm, "template", "pinnace", chart, "--kube-version=1.33.0", "--namespace=pinnace-system")
	command.Args = append(command.Args, args...)
	var stderr bytes.Buffer
	command.Stderr = &stderr
	out, err := command.Output()
	if err != nil {
		return nil, fmt.Errorf("%w: %s", err, &stderr)
	}
	return out, nil
}

func renderChart(t *testing.T, args ...string) []byte {
	t.Helper()
	out, err := helmTemplate(t, args...)
	require.NoError(t, err)
	return out
}

// expectRejected checks that the chart fails to render, with an error that contains want.
func expectRejected(t *testing.T, want string, args ...string) {
	t.Helper()
	if _, err := helmTemplate(t, args...); err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("%q: got error %v, want one that contains %q", args, err, want)
	}
}

// normalize indexes objects by kind, namespace and name, and removes the intended differences between the chart and the overlays.
func normalize(t *testing.T, manifests []byte) map[string]unstructured.Unstructured {
	t.Helper()
	out := map[string]unstructured.Unstructured{}
	// An overlay has a hash of the signers in the name of their ConfigMap, and the chart in an annotation.
	manifests = regexp.MustCompile(`pinnace-signers-\w{10}\b`).ReplaceAll(manifests, []byte("pinnace-signers"))
	for _, object := range objects(t, manifests) {
		// Helm itself creates the namespace, and never deletes it.
		if object.GetKind() == "Namespace" || strings.HasSuffix(object.GetName(), "-namespace") {
			continue
		}
		unstructured.RemoveNestedField(object.Object, "spec", "template", "metadata", "annotations", signersChecksum)
		unstructured.RemoveNestedField(object.Object, "metadata", "annotations", "pinnace.dev/storage")
		if len(object.GetAnnotations()) == 0 {
			object.SetAnnotations(nil)
		}
		if text, found, _ := unstructured.NestedString(object.Object, "data", "signers.yaml"); found {
			require.NoError(t, unstructured.SetNestedMap(object.Object, objects(t, []byte(text))[0].Object, "data", "signers.yaml"))
		}
		out[object.GetKind()+"/"+object.GetNamespace()+"/"+object.GetName()] = object
	}
	return out
}

// objectOf returns the object with a key such as Service/pinnace-system/pinnace.
func objectOf[T any](t *testing.T, manifests []byte, key string) (out T) {
	t.Helper()
	object, found := normalize(t, manifests)[key]
	if !found {
		t.Fatalf("there is no %s", key)
	}
	require.NoError(t, runtime.DefaultUnstructuredConverter.FromUnstructuredWithValidation(object.Object, &out, true))
	return out
}

// inlineEtcdSettings replaces the external-etcd component's ConfigMap with literal flags, to match what the chart renders.
func inlineEtcdSettings(t *testing.T, all map[string]unstructured.Unstructured) {
	t.Helper()
	for key, configMap := range all {
		if !strings.HasPrefix(key, "ConfigMap/pinnace-system/pinnace-etcd-") {
			continue
		}
		delete(all, key)
		settings, _, _ := unstructured.NestedStringMap(configMap.Object, "data")
		expand := strings.NewReplacer("$(ETCD_SERVERS)", settings["servers"], "$(ETCD_PREFIX)", settings["prefix"])
		containers, found, err := unstructured.NestedFieldNoCopy(all["Deployment/pinnace-system/pinnace"].Object, "spec", "template", "spec", "containers")
		if !found {
			t.Fatalf("the Deployment has no containers: %v", err)
		}
		server := containers.([]any)[0].(map[string]any)
		delete(server, "env")
		args := server["args"].([]any)
		for i, arg := range args {
			args[i] = expand.Replace(arg.(string))
		}
	}
}

func TestChartMatchesOverlays(t *testing.T) {
	t.Parallel()
	assets, err := kube.Assets()
	if err != nil {
		t.Skip(err)
	}
	const external = "--set=etcd.external.servers={https://etcd.example:2379}"
	values := map[string][]string{
		"renamed":                 nil,
		"renamed-demo":            {demoValues},
		"renamed-external-etcd":   {external},
		"takeover":                {"--set=mode=takeover"},
		"takeover-external-etcd":  {"--set=mode=takeover", external},
		"standalone":              {"--namespace=pinnace-standalone", "--set=mode=standalone"},
		"standalone-nodeport":     {"--namespace=pinnace-standalone", "--set=mode=standalone,service.type=NodePort,service.nodePort=30743"},
		"crl":                     {"--set=crl.enabled=true"},
		"standalone-crl":          {"--namespace=pinnace-standalone", "--set=mode=standalone,crl.enabled=true"},
		"pod-logins":              {"--namespace=pinnace-standalone", "--set=mode=standalone,standalone.podLogins=true"},
		"monitored":               {"--set=serviceMonitor.enabled=true"},
		"without-priority-levels": {demoValues, "--set=priorityLevels.enabled=false"},
		"signers":                 {"--set-json", `signersConfig={"authorities":[{"name":"devices"}],"signers":[{"signerName":"example.com/device","authority":"devices"}]}`},
		"native-signers": {
			"--set-json", `signersConfig={"authorities":[{"name":"devices"}],"signers":[{"signerName":"example.com/device","authority":"devices","nativeRequests":true}]}`,
		},
	}
	dirs, err := filepath.Glob(artifacts + "/overlays/*")
	require.NoError(t, err)
	dirs = append(dirs, artifacts+"/standalone", "testdata/monitored", "testdata/signers", "testdata/native-signers", "testdata/crl", "testdata/standalone-crl",
		"testdata/without-priority-levels", "testdata/pod-logins")
	if len(dirs) != len(values) {
		t.Fatalf("got %d kustomizations, but chart values for %d: %v", len(dirs), len(values), dirs)
	}
	for _, dir := range dirs {
		t.Run(filepath.Base(dir), func(t *testing.T) {
			// Skip certificate generation in the chart, because the overlays rely on a script to create etcd's Secrets.
			got := normalize(t, renderChart(t, append(values[filepath.Base(dir)], "--set=etcd.generateCertificates=false")...))
			overlay, err := exec.CommandContext(t.Context(), filepath.Join(assets, "kubectl"), "kustomize", dir).Output()
			require.NoError(t, err)
			want := normalize(t, overlay)
			inlineEtcdSettings(t, want)
			if !bytes.Contains(overlay, []byte("--daemonset-namespaces")) {
				// An overlay has both levels, so that a copy of the daemonsets component needs none of its own.
				delete(want, "FlowSchema//pinnace-projection")
				delete(want, "PriorityLevelConfiguration//pinnace-projection")
			}
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("objects differ (-kustomize +helm):\n%s", diff)
			}
		})
	}
}

func TestChartRejectsInvalidValues(t *testing.T) {
	t.Parallel()
	for set, want := range map[string]string{
		"daemonsetNamespaces={demo}":                         "daemonsetNamespaces",
		"daemonSetNamespaces={*}":                            "daemonSetNamespaces",
		"mode=aggregated":                                    "renamed",
		"image.repository=pinnace:v1":                        "repository",
		"signersConfig.podSigners[0].signerName=a.example/b": "trustDomain",
		"signersConfig.signers[0].nativeRequests=no":         "nativeRequests",
		"signersConfig.podSigners[0].dnsNames={web.a.svc}":   "dnsNames",
		"mode=takeover,daemonSetNamespaces={demo}":           "requires mode=renamed",
		"mode=standalone,serviceMonitor.enabled=true":        "requires aggregated mode",
		"signersConfig.signers[0].signerName=a.example/b":    "must be one of signersConfig.authorities",
		"standalone.podLogins=true":                          "requires mode=standalone",
		"mode=standalone,defaultSigner=false":                "requires aggregated mode",
		"crl.enabled=true,crl.nodePort=30080":                "crl.nodePort requires",
		"certificateRecordRetention=30d":                     "certificateRecordRetention",
		"service.nodePort=30743":                             "requires service.type",
	} {
		t.Run(set, func(t *testing.T) { expectRejected(t, want, "--set="+set) })
	}
}

// The key ring of a provided intermediate is in a Secret.
func TestChartGrantsOneSecretForCAFiles(t *testing.T) {
	t.Parallel()
	out := renderChart(t, "--show-only=templates/rbac/signers.yaml", "--set=defaultSigner=false",
		"--set-json", `signersConfig.authorities=[{"name":"own","certificateFile":"/ca/tls.crt","keyFile":"/ca/tls.key"}]`)
	const rule = "resources: [secrets]\n  resourceNames: [\"pinnace-database\",\"pinnace-ca-own\"]\n  verbs: [get, create, patch]\n"
	if bytes.Count(out, []byte("secrets")) != 1 || !bytes.Contains(out, []byte(rule)) {
		t.Errorf("want %q as the only access to Secrets:\n%s", rule, out)
	}
}

func TestChartRefusesNativeKubernetesSigner(t *testing.T) {
	t.Parallel()
	_, err := helmTemplate(t, "--set-json", `signersConfig.signers=[{"signerName":"kubernetes.io/*","authority":"a","nativeRequests":true}]`)
	if want := "cannot have nativeRequests"; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got error %v, want one that contains %q", err, want)
	}
}

func TestChartOmitsEmptyPriorityClass(t *testing.T) {
	t.Parallel()
	out := renderChart(t, "--set=priorityClassName=")
	for _, workload := range []string{"pinnace", "pinnace-etcd"} {
		if class := containerOf(t, out, workload).pod.Spec.PriorityClassName; class != "" {
			t.Errorf("%s has the priority class %q, want none", workload, class)
		}
	}
}

func TestChartLeavesIDsToPlatform(t *testing.T) {
	t.Parallel()
	for _, set := range []string{"mode=renamed", "mode=standalone"} {
		out := renderChart(t, "--set=platformAssignsIDs=true,"+set)
		if lines := regexp.MustCompile(`(runAsUser|runAsGroup|fsGroup):.*`).FindAll(out, -1); lines != nil {
			t.Errorf("%s sets %q", set, lines)
		}
		if pods, nonRoot := bytes.Count(out, []byte(" containers:")), bytes.Count(out, []byte("runAsNonRoot: true")); nonRoot != pods {
			t.Errorf("%s: %d of %d pods require a non-root user", set, nonRoot, pods)
		}
	}
}

func TestChartUsesNamespaceAndSuffix(t *testing.T) {
	t.Parallel()
	out := renderChart(t, demoValues, "--namespace=other", "--set=apiGroupSuffix=example.org,serviceMonitor.enabled=true")
	out = bytes.ReplaceAll(out, []byte("projection.pinnace.dev/"), nil) // the prefix of labels does not follow the suffix
	if lines := regexp.MustCompile(`.*(pinnace-system|[.=]pinnace\.dev).*`).FindAll(out, -1); lines != nil {
		t.Errorf("the default namespace or group suffix remains in %q", lines)
	}
	if !bytes.Contains(out, []byte("--service=other/pinnace")) {
		t.Error("--service does not name the release's namespace")
	}
}

func TestChartCustomizesPod(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("testdata/custom-pod.yaml")
	require.NoError(t, err)
	got := containerOf(t, renderChart(t, "--values=testdata/custom-values.yaml"), "pinnace").pod
	var want corev1.Pod
	require.NoError(t, yaml.UnmarshalStrict(text, &want))
	// Ignore the fields that TestChartMatchesOverlays already checks.
	c := &got.Spec.Containers[0]
	delete(got.Annotations, signersChecksum)
	got.Spec.SecurityContext, c.SecurityContext, c.Ports, c.StartupProbe, c.ReadinessProbe = nil, nil, nil, nil, nil
	if diff := cmp.Diff(&want, got); diff != "" {
		t.Errorf("pod (-want +got):\n%s", diff)
	}
}
