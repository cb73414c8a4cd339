// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package docs

import (
	"bufio"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

const testClusterPage = "docs/tutorials/test-cluster.md"

// runWithTestClusters runs steps in the checkout, and checks that they leave no files.
func runWithTestClusters(t *testing.T, steps ...consoleStep) {
	t.Helper()
	t.Parallel()
	require.Long(t)
	ts.SkipIfExternal(t, "the test is about Pinnace")
	require.Programs(t, "bash", "kubectl", "helm", "ct")
	steps = append([]consoleStep{{command: cliSetup(t) + "; export TMPDIR=" + t.TempDir()}}, steps...)
	steps = append(steps, consoleStep{command: `find "$TMPDIR" "$HOME" -mindepth 1`})
	for i, output := range runSession(t, filepath.Join("..", "..", ".."), steps) {
		checkStep(t, testClusterPage, steps[i], output)
	}
}

func TestTestClusterPage(t *testing.T) {
	require.FullRun(t)
	text, err := os.ReadFile(filepath.Join("..", "..", "..", testClusterPage))
	require.NoError(t, err)
	// On a busy machine, wait for the stall instead of a fixed time.
	const stall = `until kubectl get pods -o yaml | grep -q "free ports"; do sleep 0.2; done; `
	steps, err := parseConsole(strings.Replace(string(text), "kubectl rollout status daemonset/proxy --timeout=3s",
		stall+"kubectl rollout status daemonset/proxy --timeout=3s", 1))
	require.NoError(t, err)
	runWithTestClusters(t, steps...)
}

func TestTestClusterSummary(t *testing.T) {
	runWithTestClusters(t, consoleStep{
		command: `HELM_KUBECONTEXT=other KUBERNETES_SERVICE_PORT=1 pinnace test-cluster --nodes=1 sh -ec '
			test -z "$HELM_KUBECONTEXT$KUBERNETES_SERVICE_PORT"
			kubectl run good --image=a --privileged
			kubectl create deployment bad --image=repo/app:
			kubectl wait pod/good --for=condition=Ready --timeout=2m
			until kubectl get pods | grep InvalidImageName; do sleep 0.2; done
			kubectl wait deployment/bad "--for=jsonpath={.status.updatedReplicas}=1" --timeout=2m
			exit 9' >/dev/null; echo $?`,
		output: `Not ready in the test cluster:
  Deployment default/bad: 0 of 1 available, 1 up to date
    InvalidImageName: couldn't parse image name "repo/app:": invalid reference format
9
`,
	})
}

func TestTestClusterSummaryOfSources(t *testing.T) {
	require.FullRun(t)
	runWithTestClusters(t, consoleStep{
		command: `pinnace test-cluster --aggregated --daemonset-namespaces=agents sh -ec '
			kubectl create namespace demo
			kubectl create -k artifacts/examples/kustomize/renamed 2>&1' >/dev/null; echo $?`,
		output: `Not ready in the test cluster:
  DaemonSet.apps.pinnace.dev demo/agent: not projected
    This DaemonSet is only stored and runs no pods, because its namespace is not listed in Pinnace's --daemonset-namespaces.
0
`,
	}, consoleStep{
		command: `pinnace test-cluster --aggregated sh -ec '
			kubectl explain daemonsets.spec --api-version=apps.pinnace.dev/v1
			kubectl create namespace demo
			kubectl create -k artifacts/examples/kustomize/renamed 2>&1' >/dev/null; echo $?`,
		output: `Not ready in the test cluster:
  DaemonSet.apps.pinnace.dev demo/agent: not projected
    This DaemonSet is only stored and runs no pods, because its namespace is not listed in Pinnace's --daemonset-namespaces.
0
`,
	})
}

func TestTestClusterSummaryAfterSuccess(t *testing.T) {
	require.FullRun(t)
	const badImage = `a pod would fail with InvalidImageName: couldn't parse image name "app:": invalid reference format`
	runWithTestClusters(t, consoleStep{
		command: `pinnace test-cluster --nodes=1 sh -ec '
			kubectl create -f test/integration/docs/testdata/unready.yaml
			kubectl create deployment idle --image=a --replicas=0
			kubectl create cronjob yearly --image=app: --schedule=@yearly
			kubectl wait pod/gated pod/probed --for=condition=Initialized --timeout=2m' >/dev/null; echo $?`,
		output: `Not ready in the test cluster:
  Pod default/gated: Running
    ReadinessGatesNotReady: the condition "example.com/a" is not True
  Pod default/lost: Pending
    node typo does not exist
  Pod default/probed: Running
    ContainersNotReady: containers with unready status: [c]; Readiness probe errored and resulted in unknown state: port "http" not found
Without pods in the test cluster:
  Deployment default/idle: it has 0 replicas
  CronJob default/yearly: it has not been due yet
Assumed, because the test cluster runs no containers:
  These workloads started no pod, and count as working:
    CronJob default/yearly (it has not been due yet; ` + badImage + `)
    DaemonSet default/agent (no node matches its nodeSelector gpu=a; ` + badImage + `)
0
`,
	})
}

func TestTestClusterSummaryAfterCleanup(t *testing.T) {
	require.FullRun(t)
	chart := filepath.Join(t.TempDir(), "web")
	runWithTestClusters(t, consoleStep{
		// These are the steps of "helm install --atomic", without a timeout that a busy machine could reach first.
		command: `helm create ` + chart + ` >/dev/null; pinnace test-cluster --nodes=1 sh -ec '
			helm install web ` + chart + ` -n tests --create-namespace --set=nodeSelector.disk=ssd
			until kubectl get pods -n tests -o yaml | grep -q Unschedulable; do sleep 0.2; done
			helm uninstall web -n tests --wait
			kubectl create configmap held -n tests
			kubectl patch configmap held -n tests -p "metadata: {finalizers: [example.com/cleanup]}"
			kubectl delete namespace tests --wait=false
			kubectl wait configmap/held -n tests "--for=jsonpath={.metadata.deletionTimestamp}" --timeout=2m
			exit 9' >/dev/null; echo $?`,
		output: `Had pods that never started, and were deleted or rolled back:
  Deployment tests/web
    Unschedulable: 0/1 nodes are available: 1 node(s) didn't match Pod's node affinity/selector
Not deleted yet:
  ConfigMap tests/held: waits for the finalizers example.com/cleanup
  Namespace tests: waits for its objects
9
`,
	})
}

func TestTestClusterReportsAssumptions(t *testing.T) {
	require.FullRun(t)
	const create = ` kubectl run web --image=a --overrides='{"spec": {"containers": [
		{"name": "web", "image": "a", "envFrom": [{"secretRef": {"name": "typo"}}]}]}}' >/dev/null; echo $?`
	const report = `Assumed, because the test cluster runs no containers:
  These objects are missing; pods wait for all but pull secrets, unless --strict-references=false:
    Secret default/typo (for Pod default/web)
`
	runWithTestClusters(t,
		consoleStep{command: "pinnace test-cluster --strict-references=false" + create, output: report + "0\n"},
		consoleStep{
			command: "pinnace test-cluster --strict-references=false --fail-on-assumptions" + create,
			output:  report + "error: --fail-on-assumptions is set, and the result rests on assumptions\n1\n",
		},
		consoleStep{command: "pinnace test-cluster --fail-on-assumptions kubectl run web --image=a; echo $?", output: "pod/web created\n0\n"},
	)
}

func TestTestClusterFailsHelmTests(t *testing.T) {
	chart := filepath.Join(t.TempDir(), "web")
	runWithTestClusters(t, consoleStep{
		command: `helm create ` + chart + ` >/dev/null; pinnace test-cluster --nodes=1 sh -ec '
			helm install web ` + chart + ` --wait
			helm test web 2>&1' >/dev/null; echo $?`,
		output: `Not ready in the test cluster:
  Pod default/web-test-connection: Failed
    HelmTestNotRun: Pod was rejected: a test cluster runs no containers; to count Helm tests as passed, pass --assume-helm-tests
1
`,
	})
}

func TestTestClusterPrintsNoUnrelatedLogs(t *testing.T) {
	runWithTestClusters(t, consoleStep{
		command: "pinnace test-cluster --emulated-version=1.34 echo ready 2>&1 | grep -v '^Still waiting'",
		output:  "ready\n",
	}, consoleStep{
		command: "pinnace test-cluster --server-flag=runtime-config=foo/v1=true true 2>&1; echo $?",
		output:  "error: --runtime-config: foo/v1 cannot be served: this server lacks it, or its feature gate is off\n1\n",
	})
}

func TestTestClusterKeepsItsDirectory(t *testing.T) {
	require.FullRun(t)
	path := t.TempDir()
	dir := " --data-dir=" + path
	runWithTestClusters(t, consoleStep{
		command: "pinnace test-cluster --nodes=1 --emulated-version=1.35 --server-flag=service-node-port-range=80-90" + dir + " true; " +
			"pinnace test-cluster" + dir + ` sh -c 'kubectl get nodes -o name; kubectl get --raw /version | grep -o "v1[.0-9]*"'`,
		output: "warning: the cluster last ran with --service-node-port-range=80-90, and now runs without --service-node-port-range\n" +
			"node/node-1\nv1.35.0\n",
	}, consoleStep{
		// The directories of v0.6.0 lack this file.
		command: "rm " + path + "/server-flags.json; pinnace test-cluster" + dir + " true",
		output:  "warning: the cluster was created as Kubernetes v1.35.0, and now runs as v1.37; --emulated-version selects the version\n",
	}, consoleStep{
		command: "pinnace standalone --secure-port=0" + dir + " 2>&1 | grep -o 'belongs to a test cluster'",
		output:  "belongs to a test cluster\n",
	})
}

// Kubernetes' Python client uses a cluster that serves until it is interrupted.
func TestTestClusterWithPython(t *testing.T) {
	t.Parallel()
	require.FullRun(t)
	const python = "/usr/bin/python3" // the one that finds the system's packages
	if exec.Command(python, "-c", "import kubernetes").Run() != nil {
		t.Skip("python3-kubernetes not found: install it")
	}
	cluster := exec.CommandContext(t.Context(), ts.Binary(t), "test-cluster")
	cluster.Env = append(os.Environ(), "TMPDIR="+t.TempDir())
	cluster.Stderr = t.Output()
	stdout, err := cluster.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, cluster.Start())
	line, err := bufio.NewReader(stdout).ReadString('\n')
	require.NoError(t, err)
	kubeconfig := strings.TrimSpace(line)

	output, err := exec.CommandContext(t.Context(), python, "-c", `
import sys
from kubernetes import client, config, watch
config.load_kube_config(sys.argv[1])
core = client.CoreV1Api()
core.create_namespaced_pod("default", {"metadata": {"name": "a"}, "spec": {"containers": [{"name": "a", "image": "a"}]}})
for event in watch.Watch().stream(core.list_namespaced_pod, "default", timeout_seconds=120):
    if event["object"].status.phase == "Running":
        print("running on one of", len(core.list_node().items))
        break
`, kubeconfig).CombinedOutput()
	if err != nil || !strings.Contains(string(output), "running on one of 3") {
		t.Errorf("the client failed with error %v:\n%s", err, output)
	}
	require.NoError(t, cluster.Process.Signal(syscall.SIGINT))
	require.NoError(t, cluster.Wait())
	if _, err := os.Stat(filepath.Dir(kubeconfig)); err == nil {
		t.Error("the data directory remains")
	}
}
