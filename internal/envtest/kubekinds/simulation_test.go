// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kubekinds_test

import (
	"testing"

	"github.com/pinnace-io/pinnace/pkg/envtest"
	"github.com/pinnace-io/pinnace/pkg/envtest/allkinds"
)

func TestSimulatedNodes(t *testing.T) {
	t.Parallel()
	start(t, &envtest.Environment{Kinds: allkinds.Kinds{SimulatedNodes: 2}}).each(map[string]func(client){
		"Deployment": testDeployment, "StatefulSet": testStatefulSet, "Job": testJobs, "DaemonSet": testDaemonSet,
		"Pod": testPod, "namespace deletion": testNamespaceDeletion, "stopped pods": testStoppedPods, "node CSR": testNodeCSR,
	})
}

func workload(name, more string) string {
	return "{metadata: {name: " + name + "}, spec: {selector: {matchLabels: {app: " + name + "}}, " +
		"template: {metadata: {labels: {app: " + name + "}}, spec: {" + container + "}}, " + more + "}}"
}

func inState(state string) string {
	return "metadata: {annotations: {" + allkinds.PodStateAnnotation + ": " + state + "}}"
}

func testDeployment(c client) {
	c.must("POST", apps+"deployments", workload("web", "replicas: 2"))
	c.await("GET", apps+"deployments/web", "", `"availableReplicas":2`)
	c.must("PATCH", apps+"deployments/web", "spec: {template: {metadata: {labels: {version: b}}}}")
	c.await("GET", apps+"deployments/web", "", `"observedGeneration":2,"replicas":2,"updatedReplicas":2,"readyReplicas":2`)
	const budgets = "/apis/policy/v1/namespaces/default/poddisruptionbudgets"
	c.must("POST", budgets, "{metadata: {name: web}, spec: {maxUnavailable: 1, selector: {matchLabels: {app: web}}}}")
	c.await("GET", budgets+"/web", "", `"disruptionsAllowed":1`)
	c.must("DELETE", apps+"deployments/web", "")
	c.await("GET", core+"pods?labelSelector=app=web", "", `"items":[]`)
}

func testStatefulSet(c client) {
	c.must("POST", apps+"statefulsets", workload("db", "replicas: 2, volumeClaimTemplates: [{metadata: {name: data}, "+claimSpec+"}]"))
	c.await("GET", apps+"statefulsets/db", "", `"readyReplicas":2`)
	c.must("PATCH", core+"pods/db-1", inState(allkinds.PodNotReady))
	c.await("GET", apps+"statefulsets/db", "", `"readyReplicas":1`)
	c.must("PATCH", core+"pods/db-1", inState(allkinds.PodFailed)) // the controller replaces it
	c.await("GET", apps+"statefulsets/db", "", `"readyReplicas":2`)
}

func testJobs(c client) {
	const jobs = "/apis/batch/v1/namespaces/default/jobs"
	for result, metadata := range map[string]string{"Complete": "metadata: {}", "Failed": inState(allkinds.PodFailed)} {
		job := c.must("POST", jobs,
			"{metadata: {generateName: j}, spec: {backoffLimit: 0, template: {"+metadata+", spec: {restartPolicy: Never, "+container+"}}}}")
		c.await("GET", jobs+"/"+job.Text("metadata.name"), "", `"type":"`+result+`","status":"True"`)
	}
}

func testDaemonSet(c client) {
	c.must("POST", apps+"daemonsets", workload("agent", ""))
	c.await("GET", apps+"daemonsets/agent", "", `"numberReady":2`)
	c.must("POST", "/api/v1/nodes", "metadata: {name: added}")
	c.await("GET", apps+"daemonsets/agent", "", `"numberReady":3`)
	c.must("DELETE", "/api/v1/nodes/added", "")
	c.await("GET", core+"pods?fieldSelector=spec.nodeName=added", "", `"items":[]`)
}

func testPod(c client) {
	c.must("POST", core+"pods", "{metadata: {name: p}, spec: {restartPolicy: Never, nodeSelector: {disk: ssd}, "+
		"initContainers: [{name: i, image: i}], "+container+"}}")
	c.await("GET", core+"pods/p", "", "Unschedulable")
	c.must("PATCH", "/api/v1/nodes/node-2", "metadata: {labels: {disk: ssd}}")
	c.await("GET", core+"pods?fieldSelector=metadata.name=p,spec.nodeName=node-2,status.phase=Running", "", `"podIP":"198.18.`)
	c.must("PATCH", core+"pods/p", inState(allkinds.PodPending))
	c.await("GET", core+"pods/p", "", `"phase":"Pending"`)
	c.must("PATCH", core+"pods/p", inState("Broken"))
	c.await("GET", core+"pods/p", "", "InvalidAnnotation")
	c.must("PATCH", core+"pods/p", inState("null"))
	c.await("GET", core+"pods/p", "", `"phase":"Running"`)
}

func testStoppedPods(c client) {
	const template = "metadata: {finalizers: [example.com/a], labels: {app: stopped}, annotations: {" + allkinds.PodStateAnnotation +
		": Ready}, generateName: stopped}, spec: {restartPolicy: Never, " + container + "}"
	const pods = core + "pods?labelSelector=app=stopped"
	for _, test := range []struct{ path, body, want string }{
		{core + "pods", "{" + template + "}", "Succeeded"},
		{batch + "jobs", "{metadata: {name: stopped}, spec: {backoffLimit: 0, template: {" + template + "}}}", "Failed"},
	} {
		c.must("POST", test.path, test.body)
		c.await("GET", pods, "", running)
		pod := core + "pods/" + c.must("GET", pods, "").Text("items.0.metadata.name")
		c.must("DELETE", pod, "")
		c.await("GET", pod, "", `"deletionGracePeriodSeconds":0`)
		c.want("GET", pod, "", `"phase":"`+test.want)
		c.must("PATCH", pod, "metadata: {finalizers: null}")
	}
}
