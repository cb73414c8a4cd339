// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kubekinds_test

import (
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

func TestAssumptions(t *testing.T) {
	t.Parallel()
	environment := newCluster(2, "--strict-references=false", "--assume-helm-tests")
	c := start(t, environment)
	expect := func(want ...envtest.Assumption) {
		t.Helper()
		got, err := environment.Assumptions(t.Context())
		require.NoError(t, err)
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("assumptions (-want +got):\n%s", diff)
		}
	}
	expect()

	// This does not wait for the pods.
	c.must("POST", apps+"deployments", replicated("web", 1, needsSecret))
	expect(envtest.Assumption{Kind: "Reference", Subject: "Secret default/later", Detail: "for Deployment default/web"})
	c.await("GET", apps+"deployments/web", "", `"availableReplicas":1`)
	c.await("GET", core+"events?fieldSelector=type=Warning", "", `secret \"later\" not found`)
	c.must("POST", core+"secrets", "metadata: {name: later}")
	expect(envtest.Assumption{Kind: "Reference", Subject: `Secret default/later, key "a"`, Detail: "for Deployment default/web"})
	c.must("PATCH", core+"secrets/later", "stringData: {a: b}")
	expect()

	c.must("POST", apps+"daemonsets", strings.Replace(workload("agent", ""), container, container+", nodeSelector: {a: b}", 1))
	noPods := envtest.Assumption{Kind: "NoPods", Subject: "DaemonSet default/agent", Detail: "no node matches its nodeSelector a=b"}
	expect(noPods)
	c.must("PATCH", "/api/v1/nodes/node-1", "metadata: {labels: {a: b}}")
	expect()
	c.must("PATCH", apps+"daemonsets/agent", "spec: {template: {spec: {nodeName: node-2}}}")
	expect(noPods)
	c.must("DELETE", apps+"daemonsets/agent", "")

	c.each(map[string]func(client){"hooks": testHelmHooks, "Service": testServiceBackends, "shared volume": func(c client) {
		c.must("POST", core+"persistentvolumeclaims", "{metadata: {name: data}, "+claimSpec+"}")
		c.must("POST", apps+"deployments", replicated("db", 2, mounting("persistentVolumeClaim: {claimName: data}")+", affinity: {podAffinity: {}}"))
		c.await("GET", apps+"deployments/db", "", `"availableReplicas":2`)
	}})
	const service = "Service default/operator"
	expect([]envtest.Assumption{
		{Kind: "APIService", Subject: "v1.example.com", Detail: service},
		{Kind: "HelmHook", Subject: "Job default/pre-install"},
		{Kind: "HelmHook", Subject: "Pod default/pre-install"},
		{Kind: "HelmTest", Subject: "Job default/test"},
		{Kind: "HelmTest", Subject: "Pod default/test"},
		noPods,
		{Kind: "SharedVolume", Subject: "PersistentVolumeClaim default/data", Detail: "for Deployment default/db"},
		{Kind: "Webhook", Subject: "limitranges.example.com", Detail: service},
		{Kind: "Webhook", Subject: "podtemplates.example.com", Detail: service},
	}...)
}

func TestAssumptionsAboutJobs(t *testing.T) {
	t.Parallel()
	environment := newCluster(1, "--strict-references=false")
	c := start(t, environment)
	template := func(spec string) string { return "{template: {spec: {restartPolicy: Never, " + spec + "}}}" }

	// Helm creates a chart's Secrets only after its pre-install hook, which a real cluster would never finish.
	c.must("POST", batch+"jobs", "{metadata: {name: early}, spec: "+template(needsSecret)+"}")
	c.await("GET", batch+"jobs/early", "", `"succeeded":1`)
	c.must("POST", core+"secrets", "{metadata: {name: later}, stringData: {a: b}}")

	c.must("POST", core+"configmaps", "{metadata: {name: binary}, binaryData: {a: YQ==}}")
	c.must("POST", batch+"cronjobs", `{metadata: {name: yearly}, spec: {schedule: "@yearly", jobTemplate: {spec: `+
		template("containers: [{name: c, image: i, env: [{name: A, valueFrom: {configMapKeyRef: {name: binary, key: a}}}]}]")+"}}}")
	c.must("POST", batch+"jobs", "{metadata: {name: unawaited}, spec: "+template(container)+"}")
	got, err := environment.Assumptions(t.Context())
	require.NoError(t, err)
	if diff := cmp.Diff([]envtest.Assumption{
		{Kind: "Job", Subject: "Job default/early"},
		{Kind: "Job", Subject: "Job default/unawaited"},
		{Kind: "Reference", Subject: `ConfigMap default/binary, key "a"`, Detail: "for CronJob default/yearly"},
		{Kind: "Reference", Subject: "Secret default/later", Detail: "when Job default/early started"},
	}, got); diff != "" {
		t.Errorf("assumptions (-want +got):\n%s", diff)
	}
}

// Webhooks and APIServices work exactly while a ready pod is behind their Service.
func testServiceBackends(c client) {
	const (
		apiService = "/apis/apiregistration.k8s.io/v1/apiservices/v1.example.com"
		reference  = "namespace: default, name: operator"
		validated  = core + "limitranges?dryRun=All"
		mutated    = core + "podtemplates?dryRun=All"
		template   = "{metadata: {name: a}, template: {spec: {" + container + "}}}"
	)
	c.must("POST", "/apis/apiregistration.k8s.io/v1/apiservices", `{metadata: {name: v1.example.com},
		spec: {group: example.com, version: v1, groupPriorityMinimum: 1, versionPriority: 1, service: {`+reference+`}}}`)
	c.must("POST", webhookConfigurations, "{metadata: {name: a}, webhooks: ["+
		webhookFor("limitranges", "{service: {"+reference+", path: /validate}}")+", "+
		webhookFor("resourcequotas", "{service: {"+reference+", path: /unused}}")+"]}")
	// The caBundle is the placeholder that kubebuilder used to write.
	c.must("POST", strings.Replace(webhookConfigurations, "validating", "mutating", 1), "{metadata: {name: a}, webhooks: ["+
		strings.Replace(webhookFor("podtemplates", "{caBundle: Cg==, service: {"+reference+"}}"), "Versions: [v1]", "Versions: [v1beta1]", 1)+"]}")
	expectUnavailable := func(reason, message string) {
		c.Helper()
		c.await("GET", apiService, "", `"reason":"`+reason)
		c.await("POST", validated, "metadata: {name: a}", message)
		c.await("POST", mutated, template, message)
	}
	expectUnavailable("ServiceNotFound", "not found")
	c.must("POST", core+"services", "{metadata: {name: operator}, spec: {selector: {app: operator}, ports: [{port: 80}]}}")
	expectUnavailable("ServicePortError", "has no port 443")
	c.must("PATCH", core+"services/operator", "spec: {ports: [{port: 443, targetPort: typo}]}")
	c.createPod("operator", "containers: [{name: c, image: i, ports: [{name: https, containerPort: 9443}]}]")
	c.await("GET", core+"pods/operator", "", running)
	expectUnavailable("MissingEndpoints", "no endpoints available")

	c.must("PATCH", core+"services/operator", "spec: {ports: [{port: 443, targetPort: https}]}")
	c.must("POST", validated, "metadata: {name: a}")
	c.must("POST", mutated, template)
	c.await("GET", apiService, "", `"status":"True"`)
	c.must("POST", "/api/v1/namespaces", "metadata: {name: deleted}")
	c.must("DELETE", "/api/v1/namespaces/deleted", "")
	c.awaitGone("/api/v1/namespaces/deleted")

	c.must("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", `{metadata: {name: widgets.example.org}, spec: {
		group: example.org, scope: Cluster, names: {plural: widgets, kind: Widget}, versions: [
		{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}},
		{name: v1beta1, served: true, storage: false, schema: {openAPIV3Schema: {type: object}}}],
		conversion: {strategy: Webhook, webhook: {conversionReviewVersions: [v1], clientConfig: {service: {`+reference+`}}}}}}`)
	const widgets = "/apis/example.org/v1beta1/widgets"
	const widget = "{apiVersion: example.org/v1beta1, kind: Widget, metadata: {name: a}}"
	c.await("POST", widgets, widget, "a conversion cannot be assumed")
	if got := string(c.send("POST", widgets, widget).Raw); strings.Contains(got, "--skip-service-webhooks") {
		c.Errorf("the error advises a flag that does not help: %s", got)
	}

	c.must("PATCH", core+"pods/operator", "metadata: {annotations: {simulation.pinnace.dev/pod-state: NotReady}}")
	expectUnavailable("MissingEndpoints", "no endpoints available")

	// A local process is really called. This one has a certificate that the webhook does not trust.
	local := httptest.NewTLSServer(http.NotFoundHandler())
	defer local.Close()
	c.must("POST", core+"services", "{metadata: {name: local}, spec: {type: ExternalName, externalName: localhost}}")
	c.must("PATCH", webhookConfigurations+"/a", "webhooks: ["+webhookFor("limitranges",
		fmt.Sprintf("{service: {namespace: default, name: local, port: %d}}", local.Listener.Addr().(*net.TCPAddr).Port))+"]")
	c.await("POST", validated, "metadata: {name: a}", "x509: ")
}
