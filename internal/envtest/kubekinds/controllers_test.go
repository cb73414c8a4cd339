// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kubekinds_test

import (
	"encoding/base64"
	"fmt"
	"testing"
	"time"

	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

const (
	definitions = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
	storage     = "/apis/storage.k8s.io/v1/"
)

func TestClusterControllers(t *testing.T) {
	t.Parallel()
	c := start(t, newCluster(2))
	for name, test := range map[string]func(client){
		"autoscaler": testAutoscaler, "token Secret": testTokenSecret, "mirrored Endpoints": testMirroredEndpoints,
		"policy types": testPolicyTypes, "VolumeAttributesClass": testVolumeAttributesClass,
		"claim template": testClaimTemplate, "abandoned claim": testAbandonedClaim, "pods first": testPodsAreDeletedFirst,
		"Service range": testServiceRange, "ServiceCIDR": testServiceCIDR,
		"quota in flight": testQuotaKeepsCharges, "later kind": testLaterKind,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(client{t, c.config})
		})
	}
}

func TestClusterWithoutAutoscalers(t *testing.T) {
	t.Parallel()
	c := start(t, newCluster(1, "--runtime-config=autoscaling/v2=false"))
	c.createPod("a", container)
	c.await("GET", core+"pods/a", "", running)
}

func (c client) autoscale(name, apiVersion, kind string) {
	c.Helper()
	c.must("POST", "/apis/autoscaling/v2/namespaces/default/horizontalpodautoscalers", fmt.Sprintf(
		"{metadata: {name: %s}, spec: {minReplicas: 3, maxReplicas: 4, scaleTargetRef: {name: %[1]s, apiVersion: %s, kind: %s}}}",
		name, apiVersion, kind))
}

func testAutoscaler(c client) {
	for name, replicas := range map[string][2]int{"few": {1, 3}, "many": {6, 4}} {
		c.must("POST", apps+"deployments", replicated(name, replicas[0], container))
		c.autoscale(name, "apps/v1", "Deployment")
		c.await("GET", apps+"deployments/"+name+"/scale", "", fmt.Sprintf(`"spec":{"replicas":%d}`, replicas[1]))
	}
}

func testTokenSecret(c client) {
	c.must("POST", core+"serviceaccounts", "metadata: {name: legacy}")
	c.must("POST", core+"secrets", `{type: kubernetes.io/service-account-token,
		metadata: {name: legacy, annotations: {kubernetes.io/service-account.name: legacy}}}`)
	c.await("GET", core+"secrets/legacy", "", `"token":"`)
	c.want("GET", core+"secrets/legacy", "", `"ca.crt":"`)
	token, err := base64.StdEncoding.DecodeString(c.must("GET", core+"secrets/legacy", "").Text("data.token"))
	if err != nil {
		c.Fatal(err)
	}
	holder := client{c.T, ts.WithToken(c.config, string(token))}
	holder.want("GET", core+"pods", "", `system:serviceaccount:default:legacy\" cannot list`)
	c.must("DELETE", core+"serviceaccounts/legacy", "")
	c.awaitGone(core + "secrets/legacy")
	holder.await("GET", core+"pods", "", `"reason":"Unauthorized"`)
}

func testMirroredEndpoints(c client) {
	c.must("POST", core+"services", "{metadata: {name: manual}, spec: {ports: [{port: 80}]}}")
	c.must("POST", core+"endpoints", "{metadata: {name: manual}, subsets: [{addresses: [{ip: 192.0.2.7}], ports: [{port: 80}]}]}")
	c.await("GET", "/apis/discovery.k8s.io/v1/endpointslices?labelSelector=kubernetes.io/service-name=manual", "", "192.0.2.7")
}

func (c client) wantTypeWarning(group, resource string) {
	c.Helper()
	const policies = "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicies"
	c.must("POST", policies, fmt.Sprintf(`{metadata: {name: %s}, spec: {validations: [{expression: "object.spec.replicaz > 1"}],
		matchConstraints: {resourceRules: [{apiGroups: [%s], apiVersions: [v1], operations: [CREATE], resources: [%[1]s]}]}}}`,
		resource, group))
	c.await("GET", policies+"/"+resource, "", "undefined field 'replicaz'")
}

func testPolicyTypes(c client) {
	c.wantTypeWarning("apps", "deployments")
	c.wantTypeWarning("apps", "daemonsets")
}

func testVolumeAttributesClass(c client) {
	c.must("POST", storage+"volumeattributesclasses", "{metadata: {name: fast}, driverName: a, parameters: {a: b}}")
	c.must("DELETE", storage+"volumeattributesclasses/fast", "")
	c.awaitGone(storage + "volumeattributesclasses/fast")
}

const (
	devices        = "/apis/resource.k8s.io/v1/namespaces/default/"
	deviceRequests = "{devices: {requests: [{name: r, exactly: {deviceClassName: gpu}}]}}"
)

func testClaimTemplate(c client) {
	c.must("POST", devices+"resourceclaimtemplates", "{metadata: {name: gpu}, spec: {spec: "+deviceRequests+"}}")
	c.createPod("gpu", container+", resourceClaims: [{name: c, resourceClaimTemplateName: gpu}]")
	c.await("GET", core+"pods/gpu", "", `"resourceClaimName":"gpu-c-`)
	c.await("GET", core+"events?fieldSelector=involvedObject.name=gpu", "", "device class gpu does not exist")
}

func testAbandonedClaim(c client) {
	const claim = devices + "resourceclaims/abandoned"
	c.must("POST", devices+"resourceclaims",
		"{metadata: {name: abandoned, finalizers: [resource.kubernetes.io/delete-protection]}, spec: "+deviceRequests+"}")
	c.must("PATCH", claim+"/status", `status: {reservedFor: [{resource: pods, name: gone, uid: a}],
		allocation: {devices: {results: [{request: r, driver: a.example.com, pool: p, device: d}]}}}`)
	c.must("DELETE", claim, "")
	c.awaitGone(claim)
}

func testPodsAreDeletedFirst(c client) {
	const namespace = "/api/v1/namespaces/ordered"
	c.must("POST", "/api/v1/namespaces", "metadata: {name: ordered}")
	c.await("GET", namespace+"/serviceaccounts/default", "", `"uid"`)
	c.must("POST", namespace+"/configmaps", "metadata: {name: a}")
	c.must("POST", namespace+"/pods", "{metadata: {name: a, finalizers: [example.com/hold]}, spec: {"+container+"}}")
	c.must("DELETE", namespace, "")
	c.await("GET", namespace, "", "example.com/hold in 1 resource instances")
	c.must("GET", namespace+"/configmaps/a", "")
	c.must("GET", namespace+"/serviceaccounts/default", "")
	c.must("PATCH", namespace+"/pods/a", "metadata: {finalizers: null}")
	c.must("PATCH", namespace, "metadata: {labels: {check: again}}")
	c.awaitGone(namespace)
}

func testServiceRange(c client) {
	c.want("GET", core+"services/kubernetes", "", `"clusterIP":"10.96.0.1"`)
	for i, address := range []string{"10.96.0.53", "10.96.255.254"} {
		c.want("POST", core+"services?dryRun=All",
			fmt.Sprintf("{metadata: {name: fixed-%d}, spec: {clusterIP: %s, ports: [{port: 53}]}}", i, address), `"kind":"Service"`)
	}
	for i := range 300 {
		c.must("POST", core+"services", fmt.Sprintf("{metadata: {name: s-%d}, spec: {ports: [{port: 80}]}}", i))
	}
}

func testServiceCIDR(c client) {
	const ranges = "/apis/networking.k8s.io/v1/servicecidrs"
	c.must("POST", ranges, "{metadata: {name: more}, spec: {cidrs: [10.96.7.0/24]}}")
	c.await("GET", ranges+"/more", "", `"type":"Ready","status":"True"`)
}

// Admission charges a quota before the pod is stored. A recount in between would give the charge away.
func testQuotaKeepsCharges(c client) {
	const namespace = "/api/v1/namespaces/charged/"
	c.must("POST", "/api/v1/namespaces", "metadata: {name: charged}")
	c.await("GET", namespace+"serviceaccounts/default", "", `"uid"`)
	c.must("POST", namespace+"resourcequotas", `{metadata: {name: q}, spec: {hard: {pods: "1"}}}`)
	c.await("GET", namespace+"resourcequotas/q", "", `"used":{"pods":"0"}`)
	c.must("PATCH", namespace+"resourcequotas/q/status", `status: {used: {pods: "1"}}`)
	time.Sleep(11 * time.Second) // longer than the period of discovery
	c.want("POST", namespace+"pods", "{metadata: {name: a}, spec: {"+container+"}}", "exceeded quota")
}

// The controllers find a kind that is defined after they have read discovery.
func testLaterKind(c client) {
	const widgets = "/apis/example.com/v1/namespaces/default/widgets"
	c.must("POST", apps+"deployments", replicated("earlier", 1, container))
	c.autoscale("earlier", "apps/v1", "Deployment")
	c.await("GET", apps+"deployments/earlier/scale", "", `"spec":{"replicas":3}`)

	c.must("POST", core+"resourcequotas", `{metadata: {name: widgets}, spec: {hard: {count/widgets.example.com: "1"}}}`)
	c.await("GET", core+"resourcequotas/widgets", "", `"status":{"hard"`)
	c.must("POST", definitions, `{metadata: {name: widgets.example.com}, spec: {group: example.com, scope: Namespaced,
		names: {kind: Widget, plural: widgets}, versions: [{name: v1, served: true, storage: true,
		subresources: {scale: {specReplicasPath: .spec.replicas, statusReplicasPath: .status.replicas}},
		schema: {openAPIV3Schema: {type: object, properties: {spec: {type: object, properties: {replicas: {type: integer}}}}}}}]}}`)
	c.await("GET", core+"resourcequotas/widgets", "", `"used":{"count/widgets.example.com":"0"}`)
	c.await("POST", widgets, "{apiVersion: example.com/v1, kind: Widget, metadata: {name: w}, spec: {replicas: 1}}", `"uid"`)
	c.autoscale("w", "example.com/v1", "Widget")
	c.await("GET", widgets+"/w", "", `"spec":{"replicas":3}`)
	c.wantTypeWarning("example.com", "widgets")
}
