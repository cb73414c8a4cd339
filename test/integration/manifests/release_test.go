// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package manifests

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

const releasedChart = "../upgrade/testdata/released-chart.tgz"

// olderChart lacks two immutable settings of later charts: podManagementPolicy, and that of etcd's Secrets.
const olderChart = "testdata/chart-v0.6.0.tgz"

// testCluster is a "pinnace test-cluster", which runs Kubernetes' own scheduler and controllers.
type testCluster struct{ dir string }

func startTestCluster(t *testing.T, nodes int, flags ...string) testCluster {
	t.Helper()
	require.Programs(t, "helm", "kubectl")
	c := testCluster{dir: t.TempDir()}
	command := exec.CommandContext(t.Context(), ts.Binary(t), "test-cluster", fmt.Sprint("--nodes=", nodes), "--data-dir="+c.dir+"/data")
	command.Args = append(command.Args, flags...)
	command.SysProcAttr = kube.DieWithParent()
	command.Cancel = func() error { return command.Process.Signal(syscall.SIGTERM) }
	stdout, err := command.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, command.Start())
	t.Cleanup(func() { _ = command.Wait() })
	var kubeconfig string
	_, err = fmt.Fscanln(stdout, &kubeconfig)
	require.NoError(t, err)
	require.NoError(t, os.Symlink(kubeconfig, filepath.Join(c.dir, "kubeconfig")))
	return c
}

// try runs kubectl or helm. The line is split at spaces.
func (c testCluster) try(t *testing.T, stdin, line string) (string, error) {
	t.Helper()
	words := strings.Fields(line)
	command := exec.CommandContext(t.Context(), words[0], append(words[1:], "--kubeconfig="+filepath.Join(c.dir, "kubeconfig"))...)
	command.Env = []string{"HOME=" + c.dir}
	var stderr strings.Builder
	command.Stdin = strings.NewReader(stdin)
	command.Stderr = &stderr
	out, err := command.Output()
	if err != nil {
		return "", fmt.Errorf("%s: %w: %s", line, err, &stderr)
	}
	return string(out), nil
}

func (c testCluster) run(t *testing.T, line string) string {
	t.Helper()
	out, err := c.try(t, "", line)
	require.NoError(t, err)
	return out
}

func (c testCluster) refuses(t *testing.T, stdin, line, message string) {
	t.Helper()
	if _, err := c.try(t, stdin, line); err == nil || !strings.Contains(err.Error(), message) {
		t.Errorf("%s: got the error %v, want one with %q", line, err, message)
	}
}

// placed waits until a workload has exactly that many pods, all scheduled, and returns their nodes.
func (c testCluster) placed(t *testing.T, namespace, workload string, pods int) (nodes []string) {
	t.Helper()
	require.Until(t, "the pods of "+workload, func() bool {
		nodes = strings.Fields(c.run(t, "kubectl get pods -o=jsonpath={..spec.nodeName} -l=app.kubernetes.io/name="+workload+" -n="+namespace))
		return len(nodes) == pods
	})
	return nodes
}

func TestChartSpreadsPods(t *testing.T) {
	t.Parallel()
	c := startTestCluster(t, 9, "--strict-references=false") // the test installs no Secrets
	nodes := strings.Fields(c.run(t, "kubectl get nodes -o=jsonpath={..metadata.name}"))
	const apart = `--set-json=etcd.affinity={},affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution=[` +
		`{"topologyKey":"kubernetes.io/hostname","labelSelector":{"matchLabels":{"app.kubernetes.io/name":"pinnace"}}}]`
	for _, test := range []struct {
		name string
		// zones has a letter for each usable node, or "-" for no zone.
		zones, values string
		// members and replicas count the zones in use, and the nodes that have none.
		members, replicas int
	}{
		{"three-zones", "aaabbbccc", "", 3, 2},
		{"uneven-zones", "aaaaaaabc", "", 3, 2},
		{"no-zones", "---", "", 3, 2},
		{"one-node", "-", "", 1, 1},
		{"required-anti-affinity", "---", apart, 3, 2},
	} {
		t.Run(test.name, func(t *testing.T) {
			domains := map[string]string{}
			for i, zone := range strings.Split(test.zones, "") {
				label := corev1.LabelTopologyZone + "=" + zone
				if zone == "-" {
					label, zone = corev1.LabelTopologyZone+"-", nodes[i]
				}
				domains[nodes[i]] = zone
				c.run(t, "kubectl label --overwrite node "+nodes[i]+" pool="+test.name+" "+label)
			}
			expect := func(workload string, pods, want int) {
				t.Helper()
				used := sets.New[string]()
				for _, node := range c.placed(t, test.name, workload, pods) {
					used.Insert(domains[node])
				}
				if len(used) != want {
					t.Errorf("%s runs in %q, want %d places", workload, sets.List(used), want)
				}
			}
			c.run(t, "kubectl create namespace "+test.name)
			_, err := c.try(t, string(renderChart(t, slices.Concat(strings.Fields(test.values), []string{
				"--namespace=" + test.name, "--set=nodeSelector.pool=" + test.name,
				"-s=templates/rbac/serviceaccount.yaml", "-s=templates/deployment.yaml", "-s=templates/etcd/statefulset.yaml",
			})...)), "kubectl create --validate=false -f=-")
			require.NoError(t, err)
			expect("pinnace-etcd", 3, test.members)
			expect("pinnace", 2, test.replicas)
			c.run(t, "kubectl rollout restart deployment/pinnace -n="+test.name)
			c.run(t, "kubectl rollout status deployment/pinnace --timeout=2m -n="+test.name)
			expect("pinnace", 2, test.replicas)
		})
	}
}

func TestReleases(t *testing.T) {
	t.Parallel()
	c := startTestCluster(t, 3)
	t.Run("standalone rollback", func(t *testing.T) {
		const release = " pinnace -n=rollback --timeout=2m "
		c.run(t, "helm install"+release+chart+" --create-namespace --set=mode=standalone --wait")
		c.run(t, "helm upgrade"+release+chart+" --reuse-values --set=nodeSelector.pool=none")
		require.Until(t, "a pod that cannot start", func() bool { return c.run(t, "kubectl get pods -n=rollback -o=jsonpath={..nodeSelector.pool}") != "" })
		c.run(t, "helm rollback"+release+"--wait")
		c.placed(t, "rollback", "pinnace", 1)
	})
	for name, earlier := range map[string]struct {
		chart, keepValues string
		hasPodSigner      bool
	}{
		"last":  {releasedChart, "--reuse-values", true},
		"older": {olderChart, "--reset-then-reuse-values", false},
	} {
		for _, mode := range []string{"standalone", "renamed"} {
			t.Run("from the "+name+" release in "+mode+" mode", func(t *testing.T) {
				release := " pinnace -n=" + name + "-" + mode + " "
				c.run(t, "helm install"+release+earlier.chart+" --create-namespace --set=mode="+mode)
				upgrade := "upgrade pinnace " + chart + " " + earlier.keepValues + " --set=commonLabels.team=a,podLabels.tier=b,etcd.podLabels.tier=c"
				c.expectPodSigner(t, name+"-"+mode, upgrade, earlier.hasPodSigner && mode == "renamed")
				c.run(t, "helm rollback"+release)
				c.run(t, "helm uninstall"+release)
			})
		}
	}
	t.Run("deleted namespace", func(t *testing.T) {
		const release = " pinnace -n=deleted " + chart
		c.refuses(t, "", "helm install"+release+" --create-namespace --set=daemonSetNamespaces={agents}", "remove it from daemonSetNamespaces")
		c.run(t, "kubectl create namespace agents")
		c.run(t, "helm install"+release+" --create-namespace --set=daemonSetNamespaces={agents,deleted}")
		c.run(t, "kubectl delete namespace agents --wait=false")
		c.run(t, "kubectl wait --for=delete --timeout=2m -n=agents rolebinding/pinnace:daemonsets")
		c.refuses(t, "", "helm upgrade --reuse-values"+release, `"agents" does not exist or is being deleted: create it, or remove it from daemonSetNamespaces`)
		c.refuses(t, "", "helm upgrade"+release+" --set=policyParameters[0].resource=configmaps,policyParameters[0].namespace=absent", "remove it from policyParameters")
		c.run(t, "helm upgrade"+release+" --set=daemonSetNamespaces={deleted}")
		c.run(t, "helm uninstall pinnace -n=deleted")
	})
	t.Run("repeated after a failure", func(t *testing.T) {
		const install = "helm upgrade --install pinnace -n=repeated " + chart + " --set=daemonSetNamespaces={later}"
		c.run(t, "kubectl create namespace repeated")
		c.run(t, "kubectl wait --for=create --timeout=2m -n=repeated serviceaccount/default")
		c.refuses(t, "", install, `"later" not found`)
		c.run(t, "kubectl create namespace later")
		c.run(t, install)
		if signers := c.run(t, "kubectl get configmap pinnace-signers -n=repeated -o=yaml"); !strings.Contains(signers, "pinnace.dev/client") ||
			!strings.Contains(signers, "pinnace.dev/pods") {
			t.Errorf("the release lacks the default signers: %s", signers)
		}
		c.run(t, "helm uninstall pinnace -n=repeated")
	})
	t.Run("downgrade", func(t *testing.T) {
		c.run(t, "helm install pinnace -n=downgrade --create-namespace "+chart)
		c.run(t, "helm upgrade pinnace -n=downgrade --set=etcd.generateCertificates=false "+releasedChart)
		c.run(t, "kubectl get secrets -n=downgrade pinnace-etcd-server pinnace-etcd-client")
	})
	t.Run("a second rendering", func(t *testing.T) {
		secrets := func() string { return string(renderChart(t, "--namespace=default", "-s=templates/etcd/secrets.yaml")) }
		_, err := c.try(t, secrets(), "kubectl apply -f=-")
		require.NoError(t, err)
		c.refuses(t, secrets(), "kubectl apply -f=-", "field is immutable")
	})
}

// A lookup that the installer may not make fails the whole release.
func TestInstallerNeedsOnlyTheKindsOfTheChart(t *testing.T) {
	t.Parallel()
	c := startTestCluster(t, 1)
	const kinds = " --verb=* --resource=secrets,services,statefulsets,networkpolicies"
	const aggregatedKinds = kinds + ",configmaps,serviceaccounts,deployments,poddisruptionbudgets,apiservices," +
		"roles,rolebindings,clusterroles,clusterrolebindings,validatingadmissionpolicies,validatingadmissionpolicybindings," +
		"flowschemas,prioritylevelconfigurations"
	c.run(t, "kubectl create namespace agents")
	c.run(t, "kubectl create role installer"+kinds)
	c.run(t, "kubectl create rolebinding installer --role=installer --user=confined")
	c.run(t, "kubectl create clusterrole installer"+aggregatedKinds)
	c.run(t, "kubectl create clusterrolebinding installer --clusterrole=installer --user=platform")

	t.Run("standalone", func(t *testing.T) {
		const release = " pinnace " + chart + " --kube-as-user=confined --set=mode=standalone"
		c.run(t, "helm install"+release)
		c.run(t, "helm upgrade"+release)
		if got := c.run(t, "kubectl get statefulset pinnace -o=jsonpath={.spec.podManagementPolicy}"); got != "Parallel" {
			t.Errorf("podManagementPolicy is %s, want Parallel", got)
		}
		c.run(t, "helm uninstall pinnace")
	})
	t.Run("renamed", func(t *testing.T) {
		const release = " pinnace " + chart + " --kube-as-user=platform --set=daemonSetNamespaces={agents}" +
			" --set=policyParameters[0].resource=configmaps,policyParameters[0].namespace=kube-public"
		c.run(t, "helm install"+release)
		c.run(t, "helm upgrade"+release)
		c.run(t, "kubectl get rolebinding pinnace:daemonsets -n=agents")
	})
}
