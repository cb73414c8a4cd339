// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kubekinds_test

import (
	"fmt"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/envtest"
	"github.com/pinnace-io/pinnace/pkg/envtest/allkinds"
)

const (
	batch     = "/apis/batch/v1/namespaces/default/"
	running   = `"phase":"Running"`
	succeeded = `"phase":"Succeeded"`
)

func newCluster(nodes int, args ...string) *envtest.Environment {
	return &envtest.Environment{Kinds: allkinds.Kinds{ClusterNodes: nodes}, Args: args}
}

func TestCluster(t *testing.T) {
	t.Parallel()
	start(t, newCluster(2)).each(map[string]func(client){
		"Deployment": testDeployment, "StatefulSet": testStatefulSet, "Job": testJobs, "DaemonSet": testDaemonSet, "Pod": testPod,
		"namespace deletion": testNamespaceDeletion, "broken pods": testBrokenPods, "no pods": testRefusedPods,
		"anti-affinity": testAntiAffinity, "image": testImageChange, "node failure": testNodeFailure, "Service": testLoadBalancer,
		"volume": testVolume, "finished Jobs": testFinishedJobs, "CronJob": testCronJob, "Helm": testHelmTestsFail, "webhook": testServiceWebhook,
		"stopped pods": testStoppedPods, "node CSR": testNodeCSR,
	})
}

func (c client) createPod(name, spec string) {
	c.Helper()
	c.must("POST", core+"pods", fmt.Sprintf("{metadata: {name: %s, labels: {app: %[1]s}}, spec: {%s}}", name, spec))
}

func replicated(name string, replicas int, spec string) string {
	return fmt.Sprintf(`{metadata: {name: %s}, spec: {replicas: %d, selector: {matchLabels: {app: %[1]s}},
		template: {metadata: {labels: {app: %[1]s}}, spec: {%[3]s}}}}`, name, replicas, spec)
}

func withCPUs(count int) string {
	return fmt.Sprintf("containers: [{name: c, image: i, resources: {requests: {cpu: %d}}}]", count)
}

const needsSecret = "containers: [{name: c, image: i, env: [{name: A, valueFrom: {secretKeyRef: {name: later, key: a}}}]}]"

func testBrokenPods(c client) {
	claim := mounting("persistentVolumeClaim: {claimName: missing}")
	for i, pod := range []struct{ spec, want string }{
		{withCPUs(500), "Insufficient cpu"},
		{claim, `\"missing\" not found`},
		{claim + ", nodeName: node-1", "missing or not bound"},
		{`containers: [{name: c, image: "repo/app:"}]`, "InvalidImageName"},
		{needsSecret, `secret \"later\" not found`},
		{mounting("configMap: {name: later}"), `configmap \"later\" not found`},
	} {
		name := fmt.Sprint("broken-", i)
		c.createPod(name, pod.spec)
		c.await("GET", core+"pods/"+name, "", pod.want)
		c.want("GET", core+"pods/"+name, "", `"phase":"Pending"`)
	}
	c.createPod("public-image", container+", imagePullSecrets: [{name: later}]")
	c.await("GET", core+"pods/public-image", "", running)
}

func testRefusedPods(c client) {
	const (
		namespace = "/api/v1/namespaces/limited/"
		sets      = "/apis/apps/v1/namespaces/limited/replicasets"
	)
	c.must("POST", "/api/v1/namespaces", "metadata: {name: limited}")
	c.must("POST", sets, replicated("a", 1, container+", serviceAccountName: missing"))
	c.await("GET", sets+"/a", "", `serviceaccount \"missing\" not found`)
	// A new quota misses an object that the controllers have not cached yet. They restore only one that they have cached.
	const rootCA = namespace + "configmaps/kube-root-ca.crt"
	c.await("PATCH", rootCA, "data: {ca.crt: edited}", `"ca.crt":"edited"`)
	c.await("GET", rootCA, "", "BEGIN CERTIFICATE")
	c.must("POST", namespace+"resourcequotas", `{metadata: {name: q}, spec: {hard: {pods: "1", count/configmaps: "5", secrets: "0"}}}`)
	c.await("GET", namespace+"resourcequotas/q", "", `"used":{"count/configmaps":"1","pods":"0","secrets":"0"}`)
	// Admission enforces the quota once its own cache has that status.
	c.await("POST", namespace+"secrets?dryRun=All", "metadata: {name: probe}", "exceeded quota")
	c.must("POST", sets, replicated("b", 3, container))
	c.await("GET", sets+"/b", "", "exceeded quota")
	c.await("GET", sets+"/b", "", `"readyReplicas":1`)
}

func testAntiAffinity(c client) {
	c.must("POST", apps+"replicasets", replicated("apart", 3, container+`, affinity: {podAntiAffinity: {
		requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: apart}}}]}}`))
	c.await("GET", core+"pods?labelSelector=app=apart", "", "didn't match pod anti-affinity rules")
	c.await("GET", apps+"replicasets/apart", "", `"readyReplicas":2`)
	c.must("DELETE", apps+"replicasets/apart", "")
}

func testImageChange(c client) {
	c.createPod("image", container+", automountServiceAccountToken: false")
	c.await("GET", core+"pods/image", "", running)
	c.must("PATCH", core+"pods/image", `spec: {containers: [{name: c, image: "img:2"}]}`)
	c.await("GET", core+"pods/image", "", `"ready":true,"restartCount":0,"image":"img:2"`)
	c.must("PATCH", core+"pods/image", `spec: {containers: [{name: c, image: "img:"}]}`)
	c.await("GET", core+"pods/image", "", "InvalidImageName")
}

func testNodeFailure(c client) {
	const node = "/api/v1/nodes/failing"
	c.must("POST", "/api/v1/nodes", "metadata: {name: failing}")
	c.await("GET", node, "", `"allocatable":{"cpu":"32"`)
	c.want("GET", node, "", `"type":"InternalIP","address":"198.19.`)
	for _, name := range []string{"deleted", "evicted"} {
		c.createPod(name, container+", nodeName: failing")
		c.await("GET", core+"pods/"+name, "", running)
	}
	c.must("PATCH", node+"/status", `status: {conditions: [{type: Ready, status: "False"}]}`)
	c.await("GET", node, "", `"key":"node.kubernetes.io/not-ready","effect":"NoExecute"`)
	c.await("GET", core+"pods/deleted", "", `"type":"Ready","status":"False"`)
	c.must("DELETE", core+"pods/deleted", "")
	c.await("GET", core+"pods/evicted", "", `"type":"Ready","status":"False"`)
	c.want("GET", core+"pods/deleted", "", running)

	c.must("PATCH", node+"/status", `status: {conditions: [{type: Ready, status: "True"}]}`)
	c.awaitGone(core + "pods/deleted")
	c.await("GET", core+"pods/evicted", "", `"type":"Ready","status":"True"`)
	c.must("PATCH", node, "spec: {taints: [{key: a, effect: NoExecute}]}")
	c.awaitGone(core + "pods/evicted")
	c.must("DELETE", node, "")
}

func testLoadBalancer(c client) {
	c.createPod("backend", container)
	c.must("POST", core+"services", "{metadata: {name: lb}, spec: {type: LoadBalancer, selector: {app: backend}, ports: [{port: 80}]}}")
	c.await("GET", core+"services/lb", "", `"ingress":[{"ip":"198.19.128.`)
	c.await("GET", core+"endpoints/lb", "", `"addresses":[{"ip":"198.18.`)
	c.await("GET", "/apis/discovery.k8s.io/v1/endpointslices?labelSelector=kubernetes.io/service-name=lb", "", `"ready":true`)
}

func testVolume(c client) {
	claim := c.must("POST", core+"persistentvolumeclaims", "{metadata: {name: v}, "+claimSpec+"}")
	c.await("GET", core+"persistentvolumeclaims/v", "", `"phase":"Bound"`)
	volume := "/api/v1/persistentvolumes/pvc-" + claim.Text("metadata.uid")
	c.must("GET", volume, "")
	c.must("DELETE", core+"persistentvolumeclaims/v", "")
	c.awaitGone(volume)
}

// The third pod fits only if a finished one has released its CPUs.
func testFinishedJobs(c client) {
	c.must("POST", batch+"jobs",
		"{metadata: {name: large}, spec: {completions: 3, parallelism: 3, template: {spec: {restartPolicy: Never, "+withCPUs(30)+"}}}}")
	c.await("GET", batch+"jobs/large", "", `"succeeded":3`)
	c.must("PATCH", batch+"jobs/large", "spec: {ttlSecondsAfterFinished: 0}")
	c.awaitGone(batch + "jobs/large")
}

// A missed run starts at once.
func testCronJob(c client) {
	c.must("POST", batch+"cronjobs",
		`{metadata: {name: c}, spec: {schedule: "@yearly", jobTemplate: {spec: {template: {spec: {restartPolicy: Never, `+container+"}}}}}}")
	c.must("PATCH", batch+"cronjobs/c/status", `status: {lastScheduleTime: "2020-01-01T00:00:00Z"}`)
	c.await("GET", batch+"jobs", "", `"kind":"CronJob"`)
}

// createHooks creates a Pod and a Job for Helm's events.
func (c client) createHooks(name, events string) {
	c.Helper()
	metadata := fmt.Sprintf("metadata: {name: %s, annotations: {helm.sh/hook: %q}}", name, events)
	const spec = "spec: {restartPolicy: Never, " + container + "}"
	c.must("POST", core+"pods", "{"+metadata+", "+spec+"}")
	c.must("POST", batch+"jobs", "{"+metadata+", spec: {template: {"+spec+"}}}")
}

func testHelmTestsFail(c client) {
	c.createHooks("hook", "pre-install")
	c.await("GET", core+"pods/hook", "", succeeded)
	c.await("GET", batch+"jobs/hook", "", `"type":"Complete"`)
	for name, events := range map[string]string{"test": "test", "legacy": "post-install, test-success"} {
		c.createHooks(name, events)
		c.await("GET", core+"pods/"+name, "", `"phase":"Failed"`)
		c.want("GET", core+"pods/"+name, "", "--assume-helm-tests")
		c.await("GET", batch+"jobs/"+name, "", `"type":"Failed"`) // without the minutes of its retries
		c.want("GET", batch+"jobs/"+name, "", "--assume-helm-tests")
	}
	c.must("POST", core+"pods", `{metadata: {name: chosen, annotations: {helm.sh/hook: test, simulation.pinnace.dev/pod-state: Succeeded}},
		spec: {restartPolicy: Never, `+container+"}}")
	c.await("GET", core+"pods/chosen", "", succeeded)
}

func testHelmHooks(c client) {
	for _, hook := range []string{"pre-install", "test"} {
		c.createHooks(hook, hook)
		c.await("GET", core+"pods/"+hook, "", succeeded)
		c.await("GET", core+"pods?labelSelector=job-name="+hook, "", succeeded)
	}
}

const webhookConfigurations = "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations"

func webhookFor(resource, clientConfig string) string {
	return `{name: ` + resource + `.example.com, sideEffects: None, admissionReviewVersions: [v1], clientConfig: ` + clientConfig + `,
		rules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [` + resource + `]}]}`
}

func testServiceWebhook(c client) {
	c.must("POST", core+"services", "{metadata: {name: hook}, spec: {ports: [{port: 443}]}}")
	c.must("POST", webhookConfigurations, "{metadata: {name: a}, webhooks: ["+webhookFor("limitranges", "{service: {namespace: default, name: hook}}")+"]}")
	c.await("POST", core+"limitranges?dryRun=All", "metadata: {name: a}", "pass --skip-service-webhooks")
}

func TestClusterFlagsAndRestart(t *testing.T) {
	t.Parallel()
	first := newCluster(2)
	first.DataDir = t.TempDir()
	c := start(t, first)
	c.createPod("optional", mounting("configMap: {name: missing, optional: true}")+", nodeName: node-2")
	c.createPod("unmounted", container+", volumes: [{name: v, secret: {secretName: missing}}]")
	c.await("GET", core+"pods/unmounted", "", running)
	c.await("GET", core+"pods/optional", "", running)
	c.createPod("strict", needsSecret+", nodeName: node-1")
	c.await("GET", core+"pods/strict", "", "CreateContainerConfigError")
	c.must("POST", core+"secrets", "metadata: {name: later}")
	c.await("GET", core+"pods/strict", "", "has no key")
	c.must("PATCH", core+"secrets/later", "stringData: {a: b}")
	c.await("GET", core+"pods/strict", "", running)
	used := c.must("GET", core+"pods/strict", "").Text("status.podIP")
	testServiceWebhook(c)
	require.NoError(t, first.Stop(t.Context()))

	second := newCluster(1, "--skip-service-webhooks", "--controllers=*,-scheduler")
	second.DataDir = first.DataDir
	c = start(t, second)
	c.must("POST", core+"limitranges", "metadata: {name: a}")
	c.createPod("unscheduled", container)
	c.awaitGone(core + "pods/optional") // with node-2
	for _, name := range []string{"a", "b"} {
		c.createPod(name, container+", nodeName: node-1")
		c.await("GET", core+"pods/"+name, "", running)
		if c.must("GET", core+"pods/"+name, "").Text("status.podIP") == used {
			t.Errorf("two pods have the address %s", used)
		}
	}
	c.want("GET", core+"pods?fieldSelector=spec.nodeName=", "", `"name":"unscheduled"`)
}
