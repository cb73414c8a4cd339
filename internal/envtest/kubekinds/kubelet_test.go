// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kubekinds_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func mounting(source string) string {
	return "containers: [{name: c, image: i, volumeMounts: [{name: v, mountPath: /v}]}], volumes: [{name: v, " + source + "}]"
}

func withSubPath(expression, variables string) string {
	return fmt.Sprintf(`containers: [{name: c, image: i, env: [%s], volumeMounts: [{name: v, mountPath: /v, subPathExpr: %q}]}],
		volumes: [{name: v, emptyDir: {}}]`, variables, expression)
}

func withPort(more string) string {
	return "containers: [{name: probed, image: i, ports: [{name: web, containerPort: 80}], " + more + "}]"
}

func TestKubelet(t *testing.T) {
	t.Parallel()
	start(t, newCluster(3)).each(map[string]func(client){
		"spec": testPodSpecs, "later": testObstacleRemoved, "replaced": testRejectedReplicas, "shared volume": testSharedVolume,
	})
}

func testPodSpecs(c client) {
	const (
		pending = "Pending"
		failed  = "Failed"
		port    = "containers: [{name: c, image: i, ports: [{containerPort: 80, hostPort: 80}]}], nodeName: node-1"
		bundle  = "projected: {sources: [{clusterTrustBundle: {path: a, %s}}]}"
	)
	sysctl := func(name string) string {
		return container + `, securityContext: {sysctls: [{name: ` + name + `, value: "1"}]}`
	}
	c.must("POST", core+"persistentvolumeclaims",
		"{metadata: {name: block}, spec: {volumeMode: Block, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}")
	for i, pod := range []struct{ spec, phase, want string }{
		{container + ", securityContext: {runAsNonRoot: true, runAsUser: 0}", pending, "runAsUser breaks non-root policy"},
		{container + ", securityContext: {runAsNonRoot: true}, initContainers: [{name: chown, image: i, securityContext: {runAsUser: 0}}]",
			pending, `{"name":"chown","state":{"waiting":{"reason":"CreateContainerConfigError"`},
		{"securityContext: {runAsNonRoot: true}, containers: [{name: c, image: i, securityContext: {runAsNonRoot: false, runAsUser: 0}}]",
			"Running", ""},
		{sysctl("net.core.somaxconn"), failed, `"reason":"SysctlForbidden"`},
		{sysctl("net/ipv4/tcp_syncookies"), "Running", ""},
		{container + ", os: {name: windows}", failed, `"reason":"PodOSNotSupported"`},
		{withSubPath("$(A)", "{name: A, value: ..}"), pending, "must not contain '..'"},
		{withSubPath("$(B)", `{name: A, value: /tmp}, {name: B, value: "$(A)"}`), pending, "must not be an absolute path"},
		{withSubPath("$(TYPO)", "{name: A, value: a}"), pending, "missing value for TYPO"},
		{withSubPath("$(A)", "{name: A, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}"), "Running", ""},
		{withSubPath("$(KUBERNETES_SERVICE_HOST)", ""), "Running", ""},
		{mounting("gitRepo: {repository: a}"), pending, "has been disabled"},
		{mounting("glusterfs: {endpoints: a, path: b}"), pending, "no volume plugin matched"},
		{mounting(`image: {reference: "Repo/App:"}`), pending, "InvalidImageName"},
		{mounting(fmt.Sprintf(bundle, "name: missing")), pending, "while getting ClusterTrustBundle"},
		{mounting(fmt.Sprintf(bundle, "signerName: example.com/a, labelSelector: {}")), pending, "matched zero ClusterTrustBundles"},
		{mounting(fmt.Sprintf(bundle, "name: missing, optional: true")), "Running", ""},
		{mounting("downwardAPI: {items: [{path: a, resourceFieldRef: {containerName: typo, resource: limits.cpu}}]}"),
			pending, "container typo not found"},
		{mounting("persistentVolumeClaim: {claimName: block}"), pending, "has volumeMode Block, but is specified in volumeMounts"},
		{container + ", setHostnameAsFQDN: true, subdomain: " + strings.Repeat("a", 50), pending, "failed to construct FQDN"},
		{container + ", activeDeadlineSeconds: 1", failed, `"reason":"DeadlineExceeded"`},
		{withPort("readinessProbe: {httpGet: {port: web}}"), "Running", `"ready":true`},
		{withPort("livenessProbe: {httpGet: {port: http}}"), "Running", `"ready":true`},
		{withPort("readinessProbe: {httpGet: {port: http}}"), "Running", "unready status: [probed]; Readiness probe errored"},
		{withPort("startupProbe: {tcpSocket: {port: http}}"), "Running", "Startup probe errored"},
		{withPort("lifecycle: {postStart: {httpGet: {port: http}}}"), pending, "PostStartHookError"},
		{container + ", initContainers: [{name: s, image: i, restartPolicy: Always, startupProbe: {tcpSocket: {port: http}}}]",
			pending, "Startup probe errored"},
		{container + `, nodeSelector: {node-role.kubernetes.io/control-plane: ""}`, "Running", `"nodeName":"node-1"`},
		{port, "Running", ""},
		{port, failed, `"reason":"NodePorts"`},
		{withCPUs(500) + ", nodeName: node-1", failed, `"reason":"OutOfcpu"`},
		{container + ", nodeSelector: {a: b}, nodeName: node-1", failed, `"reason":"NodeAffinity"`},
		{container + ", nodeSelector: {beta.kubernetes.io/os: linux, beta.kubernetes.io/arch: amd64}", "Running", ""},
	} {
		name := fmt.Sprint("pod-", i)
		c.createPod(name, pod.spec)
		c.await("GET", core+"pods/"+name, "", pod.want)
		c.await("GET", core+"pods/"+name, "", fmt.Sprintf(`"phase":%q`, pod.phase))
	}
}

// Taint eviction is off, because it would delete the pods first.
func TestTaintedNodeRejectsEveryReplacement(t *testing.T) {
	t.Parallel()
	c := start(t, newCluster(1, "--controllers=*,-taint-eviction-controller"))
	c.must("PATCH", "/api/v1/nodes/node-1", "{metadata: {labels: {tainted: a}}, spec: {taints: [{key: a, effect: NoExecute}]}}")
	// The label keeps the probe off the node until the scheduler has seen the taint.
	c.createPod("probe", container+", nodeSelector: {tainted: a}")
	c.await("GET", core+"pods/probe", "", "untolerated taint")
	c.must("POST", apps+"replicasets", replicated("rejected", 1, container+", nodeName: node-1"))
	require.Until(t, "five rejected pods", func() bool {
		return strings.Count(string(c.must("GET", core+"pods", "").Raw), "Pod was rejected: Predicate TaintToleration") >= 5
	})
}

func testObstacleRemoved(c client) {
	c.createPod("later", withSubPath("$(A)", `{name: A, valueFrom: {fieldRef: {fieldPath: "metadata.annotations['a']"}}}`))
	c.await("GET", core+"pods/later", "", "missing value for A")
	c.must("PATCH", core+"pods/later", "metadata: {annotations: {a: b}}")
	c.await("GET", core+"pods/later", "", running)
	c.must("PATCH", core+"pods/later", "spec: {activeDeadlineSeconds: 1}")
	c.await("GET", core+"pods/later", "", `"reason":"DeadlineExceeded"`)
}

// A ReplicaSet replaces each rejected pod. Later ones wait for their rejection, and already show its reason.
func testRejectedReplicas(c client) {
	c.must("POST", apps+"replicasets", replicated("rejected", 1, container+", os: {name: windows}"))
	pods := core + "pods?labelSelector=app=rejected&fieldSelector=status.phase="
	c.await("GET", pods+"Failed", "", "Pod was rejected")
	c.await("GET", pods+"Pending", "", `"reason":"PodOSNotSupported"`)
	c.must("DELETE", apps+"replicasets/rejected", "")
}

func testSharedVolume(c client) {
	spec := mounting("persistentVolumeClaim: {claimName: shared}")
	c.must("POST", core+"persistentvolumeclaims", "{metadata: {name: shared}, "+claimSpec+"}")
	c.must("POST", apps+"replicasets", replicated("sharing", 3, spec))
	c.await("GET", apps+"replicasets/sharing", "", `"readyReplicas":3`)
	pods := c.must("GET", core+"pods?labelSelector=app=sharing", "")
	var free string
	for _, node := range []string{"node-1", "node-2", "node-3"} {
		switch count := strings.Count(string(pods.Raw), `"nodeName":"`+node); count {
		case 0:
			free = node
		case 3:
		default:
			c.Fatalf("%s has %d of the 3 pods, want all or none", node, count)
		}
	}

	c.createPod("elsewhere", spec+", nodeName: "+free)
	c.await("GET", core+"pods/elsewhere", "", "Multi-Attach error")
	c.must("DELETE", apps+"replicasets/sharing", "")
	c.await("GET", core+"pods/elsewhere", "", running)
}
