// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package upgrade

import (
	"bufio"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

func testClusterFixture(release string) string {
	return filepath.Join("testdata", release, "test-cluster.zip")
}

var clusterWorkloads = snapshot{
	resources: []string{
		"nodes", "pods", "services", "serviceaccounts", "persistentvolumes", "persistentvolumeclaims", "jobs.batch",
		"deployments.apps", "replicasets.apps", "statefulsets.apps", "daemonsets.apps", "controllerrevisions.apps",
	},
	// A controller may write an object again without changing it.
	ignoredFields: []string{"metadata.resourceVersion", "metadata.managedFields"},
}

// startTestCluster runs "pinnace test-cluster" on the directory "data".
func (r *recorder) startTestCluster(t *testing.T, flags ...string) (_ *rest.Config, stop func()) {
	t.Helper()
	command := r.command(t, r.program, append([]string{"test-cluster", "--data-dir=data"}, flags...)...)
	command.Dir = r.dir
	command.Stderr = t.Output()
	stdout, err := command.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, command.Start())
	// After a failure, the end of the test's context kills the process.
	wait := sync.OnceValue(command.Wait)
	t.Cleanup(func() { _ = wait() })
	line, err := bufio.NewReader(stdout).ReadString('\n')
	require.NoError(t, err)
	r.kubeconfig = strings.TrimSpace(line)
	config, err := clientcmd.BuildConfigFromFlags("", r.kubeconfig)
	require.NoError(t, err)
	config.QPS = -1
	return config, func() {
		require.NoError(t, command.Process.Signal(os.Interrupt))
		require.NoError(t, wait())
	}
}

// recordTestCluster archives the directory of a test cluster with testdata/workloads.yaml, its API responses, and a ServiceAccount token.
func recordTestCluster(t *testing.T) {
	t.Helper()
	r := &recorder{dir: t.TempDir(), program: *recordWith}
	config, stop := r.startTestCluster(t, "--nodes=2", "--emulated-version=1.36")
	r.kubectl(t, "apply", "--server-side", "--filename=testdata/workloads.yaml")
	for object, condition := range map[string]string{
		"deployment/web":  "jsonpath={.status.availableReplicas}=2",
		"statefulset/db":  "jsonpath={.status.availableReplicas}=1",
		"daemonset/agent": "jsonpath={.status.numberAvailable}=2",
		"job/migration":   "condition=Complete",
		"service/web":     "jsonpath={.status.loadBalancer.ingress}",
	} {
		r.kubectl(t, "wait", object, "--for="+condition, "--timeout=2m")
	}
	r.writeFile(t, "token", r.kubectl(t, "create", "token", "default", "--duration=438000h"))
	objects := clusterWorkloads.take(t, config)
	delete(objects, "services/default/kubernetes") // it has the server's port
	r.write(t, "objects.json", objects)
	stop()
	require.NoError(t, os.Remove(filepath.Join(r.dir, "data", "server.log")))
	pack(t, testClusterFixture(*recordRelease), r.dir)
}

func TestReleasedTestCluster(t *testing.T) {
	eachRelease(t, releasesWithGrantStates, func(t *testing.T, release string) {
		r := &recorder{dir: unpack(t, testClusterFixture(release)), program: ts.Binary(t)}
		setCertificateAge(t, filepath.Join(r.dir, serverPKI), time.Hour)
		config, stop := r.startTestCluster(t)
		client := kubernetes.NewForConfigOrDie(config)
		version, err := client.Discovery().ServerVersion()
		require.NoError(t, err)
		if releasesWithMarkers.includes(t, release) && !strings.HasPrefix(version.GitVersion, "v1.36.") {
			t.Errorf("the cluster runs as %s, want the v1.36 of its settings", version.GitVersion)
		}

		// Once a new pod runs, the controllers have also seen the released objects.
		pod := &corev1.Pod{
			Name: "added", Labels: map[string]string{"app": "added"},
			Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "added", Image: "example.com/added:v1"}}},
		}
		_, err = client.CoreV1().Pods(metav1.NamespaceDefault).Create(t.Context(), pod, metav1.CreateOptions{})
		require.NoError(t, err)
		want := map[string]int{"web Running": 2, "db Running": 1, "agent Running": 2, "migration Succeeded": 1, "added Running": 1}
		awaitPods(t, client, want)
		clusterWorkloads.check(t, config, readFile(t, r.dir, "objects.json"))

		nodes, err := client.CoreV1().Nodes().List(t.Context(), metav1.ListOptions{})
		require.NoError(t, err)
		if len(nodes.Items) != 2 {
			t.Errorf("the cluster has %d nodes, want the 2 that it had", len(nodes.Items))
		}

		account := kubernetes.NewForConfigOrDie(ts.WithToken(config, string(readFile(t, r.dir, "token"))))
		if err := account.RESTClient().Get().AbsPath("/api").Do(t.Context()).Error(); err != nil {
			t.Errorf("a login with the released ServiceAccount token: %v", err)
		}

		_, err = client.AppsV1().Deployments(metav1.NamespaceDefault).
			Patch(t.Context(), "web", types.MergePatchType, []byte(`{"spec":{"replicas":3}}`), metav1.PatchOptions{})
		require.NoError(t, err)
		want["web Running"] = 3
		checkDistinctAddresses(t, awaitPods(t, client, want))
		stop()
	})
}

// awaitPods waits for the numbers of pods, by their label "app" and their phase.
func awaitPods(t *testing.T, client kubernetes.Interface, want map[string]int) []corev1.Pod {
	t.Helper()
	var pods []corev1.Pod
	require.Eventually(t, func() error {
		list, err := client.CoreV1().Pods(metav1.NamespaceDefault).List(t.Context(), metav1.ListOptions{})
		require.NoError(t, err)
		pods = list.Items
		got := map[string]int{}
		for _, pod := range pods {
			got[pod.Labels["app"]+" "+string(pod.Status.Phase)]++
		}
		return ts.DiffError(want, got)
	})
	return pods
}

func checkDistinctAddresses(t *testing.T, pods []corev1.Pod) {
	t.Helper()
	owners := map[string]string{}
	for _, pod := range pods {
		if pod.Status.Phase != corev1.PodRunning {
			continue
		}
		if other, taken := owners[pod.Status.PodIP]; taken {
			t.Errorf("the pods %s and %s both have the address %q", other, pod.Name, pod.Status.PodIP)
		}
		owners[pod.Status.PodIP] = pod.Name
	}
}
