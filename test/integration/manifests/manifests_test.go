// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package manifests tests the manifests in artifacts/: a real kube-apiserver accepts every object without a warning, the service
// account has exactly the permissions that Pinnace needs, and etcd starts with its configured arguments.
package manifests

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/yaml"
	"k8s.io/client-go/kubernetes"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/internal/version"
)

const artifacts = "../../../artifacts"

// tools holds a cluster and an administrator's kubectl.
type tools struct {
	cluster *kube.Cluster
	admin   kubernetes.Interface
}

// newTools starts a cluster with certificates.k8s.io/v1 disabled, as takeover mode requires. It skips the test if the Kubernetes
// binaries are missing.
func newTools(t *testing.T) tools {
	t.Helper()
	if _, err := kube.Assets(); err != nil {
		t.Skip(err)
	}
	out := tools{cluster: &kube.Cluster{Dir: t.TempDir(), Args: kube.TakeoverArgs(
		// The test cluster disables the ServiceAccount admission plugin by default. Enable it to check the pods' service
		// accounts.
		"--disable-admission-plugins=",
	)}}
	require.NoError(t, out.cluster.Start(t.Context()))
	t.Cleanup(func() {
		if err := out.cluster.Stop(context.WithoutCancel(t.Context())); err != nil {
			t.Error(err)
		}
	})
	config, err := out.cluster.User("admin", "system:masters")
	require.NoError(t, err)
	if out.admin, err = kubernetes.NewForConfig(config); err != nil {
		t.Fatal(err)
	}
	return out
}

// run runs kubectl with input on stdin. It returns the output, and an error that includes stderr.
func (k tools) run(t *testing.T, input []byte, args ...string) ([]byte, error) {
	t.Helper()
	// Cleanup functions also call this, after the test's context is canceled.
	command := exec.CommandContext(context.WithoutCancel(t.Context()), k.cluster.Kubectl(), args...)
	command.Env = append(os.Environ(), "KUBECONFIG="+k.cluster.Kubeconfig(), "KUBECACHEDIR="+filepath.Join(k.cluster.Dir, "cache"))
	var complaints bytes.Buffer
	command.Stdin, command.Stderr = bytes.NewReader(input), &complaints
	out, err := command.Output()
	if err != nil {
		err = fmt.Errorf("kubectl %s: %w: %s", strings.Join(args, " "), err, complaints.Bytes())
	}
	return out, err
}

// apply runs kubectl apply, which must succeed without a warning.
func (k tools) apply(t *testing.T, manifests []byte) {
	t.Helper()
	if _, err := k.run(t, manifests, "apply", "--warnings-as-errors", "--filename=-"); err != nil {
		t.Fatal(err)
	}
}

func (k tools) render(t *testing.T, dir string) []byte {
	t.Helper()
	out, err := k.run(t, nil, "kustomize", dir)
	require.NoError(t, err)
	return out
}

func (k tools) install(t *testing.T, dir string) []byte {
	t.Helper()
	manifests := k.render(t, dir)
	k.apply(t, manifests)
	// Delete the APIServices afterwards. They have no backend, so they would slow down later kubectl commands.
	t.Cleanup(func() {
		if _, err := k.run(t, nil, "delete", "apiservices", "--selector=app.kubernetes.io/name=pinnace"); err != nil {
			t.Error(err)
		}
	})
	return manifests
}

func objects(t *testing.T, manifests []byte) []unstructured.Unstructured {
	t.Helper()
	var out []unstructured.Unstructured
	decoder := yaml.NewYAMLOrJSONDecoder(bytes.NewReader(manifests), 4096)
	for {
		var object unstructured.Unstructured
		switch err := decoder.Decode(&object.Object); {
		case errors.Is(err, io.EOF):
			return out
		case err != nil:
			t.Fatal(err)
		case object.IsList():
			list, err := object.ToList()
			require.NoError(t, err)
			out = append(out, list.Items...)
		case len(object.Object) > 0:
			out = append(out, object)
		}
	}
}

// podOf returns the pod that a workload would create, or nil for other objects. Volume claims are replaced with empty volumes.
func podOf(t *testing.T, object unstructured.Unstructured) *corev1.Pod {
	t.Helper()
	var workload struct {
		Spec appsv1.StatefulSetSpec `json:"spec"`
	}
	require.NoError(t, runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, &workload))
	template := workload.Spec.Template
	if len(template.Spec.Containers) == 0 {
		return nil
	}
	for _, claim := range workload.Spec.VolumeClaimTemplates {
		template.Spec.Volumes = append(template.Spec.Volumes, corev1.Volume{
			Name: claim.Name, EmptyDir: &corev1.EmptyDirVolumeSource{}})
	}
	out := &corev1.Pod{ObjectMeta: template.ObjectMeta, Spec: template.Spec}
	out.Namespace, out.GenerateName = object.GetNamespace(), object.GetName()+"-"
	return out
}

// TestCluster groups the checks that need a cluster, so that they share one.
func TestCluster(t *testing.T) {
	t.Parallel()
	k := newTools(t)
	overlays, err := filepath.Glob(filepath.Join(artifacts, "overlays", "*"))
	if err != nil || len(overlays) == 0 {
		t.Fatalf("there are no overlays: %v", err)
	}
	// The renamed-demo overlay adds permissions that are never removed, so apply it after checking the other overlays.
	demo := filepath.Join(artifacts, "overlays", "renamed-demo")
	for _, dir := range append(overlays, filepath.Join(artifacts, "standalone")) {
		if dir == demo {
			continue
		}
		t.Run("accepts "+filepath.Base(dir), func(t *testing.T) { checkAccepted(t, k, dir) })
	}
	for overlay, apiServices := range apiServicePermissions() {
		t.Run("grants only the expected permissions in "+overlay, func(t *testing.T) { checkPermissions(t, k, overlay, apiServices) })
	}
	t.Run("admits the host network in a privileged namespace", func(t *testing.T) { checkHostNetworkAdmitted(t, k) })
	t.Run("grants all the permissions that Pinnace needs", func(t *testing.T) { checkPermissionsSuffice(t, k) })
	t.Run("accepts renamed-demo", func(t *testing.T) {
		k.apply(t, []byte(`{"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "demo"}}`))
		checkAccepted(t, k, demo)
	})
}

// checkAccepted applies a kustomization and creates a pod for each workload. Pod Security admission rejects only pods, not
// workloads.
func checkAccepted(t *testing.T, k tools, dir string) {
	workloads := 0
	for _, object := range objects(t, k.install(t, dir)) {
		stays := object.GetKind() == "Namespace" || slices.Contains(object.GetFinalizers(), "pinnace.dev/protected")
		if _, labeled := object.GetLabels()["app.kubernetes.io/name"]; labeled == stays {
			t.Errorf("%s %s: an uninstallation must select every object but the Namespace and its policy", object.GetKind(), object.GetName())
		}
		pod := podOf(t, object)
		if pod == nil {
			continue
		}
		workloads++
		if err := k.create(t, pod, metav1.DryRunAll); err != nil {
			t.Errorf("cannot create a pod for %s %s: %v", object.GetKind(), object.GetName(), err)
		}
	}
	if workloads == 0 {
		t.Error("there are no workloads")
	}
}

// create creates a pod. It first creates the default ServiceAccount, which kube-controller-manager would normally create.
func (k tools) create(t *testing.T, pod *corev1.Pod, dryRun ...string) error {
	t.Helper()
	account := &corev1.ServiceAccount{Name: "default"}
	_, err := k.admin.CoreV1().ServiceAccounts(pod.Namespace).Create(t.Context(), account, metav1.CreateOptions{})
	if err != nil && !apierrors.IsAlreadyExists(err) {
		t.Fatal(err)
	}
	_, err = k.admin.CoreV1().Pods(pod.Namespace).Create(t.Context(), pod, metav1.CreateOptions{DryRun: dryRun})
	return err
}

// TestServiceMonitor only renders the manifest, because the cluster lacks the ServiceMonitor CRD.
func TestServiceMonitor(t *testing.T) {
	t.Parallel()
	assets, err := kube.Assets()
	if err != nil {
		t.Skip(err)
	}
	kubectl := filepath.Join(assets, "kubectl")
	out, err := exec.CommandContext(t.Context(), kubectl, "kustomize", "testdata/monitored").Output()
	require.NoError(t, err)
	kinds := map[string]int{}
	for _, object := range objects(t, out) {
		kinds[object.GetKind()]++
	}
	if kinds["ServiceMonitor"] != 1 || kinds["Deployment"] != 1 {
		t.Errorf("object counts are %v, want one ServiceMonitor and one Deployment", kinds)
	}
}

func TestEtcdImageVersion(t *testing.T) {
	t.Parallel()
	content, err := os.ReadFile(filepath.Join(artifacts, "components", "etcd", "statefulset.yaml"))
	require.NoError(t, err)
	image := containerOf(t, content, "pinnace-etcd").Image
	if want := version.Get().Etcd; !strings.HasSuffix(image, ":"+want) {
		t.Errorf("the image is %s, want version %s", image, want)
	}
}
