// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kubekinds_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/rest"
	kubeoptions "k8s.io/kubernetes/pkg/kubeapiserver/options"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	"github.com/pinnace-io/pinnace/pkg/envtest"
	"github.com/pinnace-io/pinnace/pkg/envtest/allkinds"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

func TestAllKinds(t *testing.T) {
	t.Parallel()
	start(t, &envtest.Environment{}).each(map[string]func(client){
		"discovery": testDiscovery, "OpenAPI": testOpenAPI, "tokens": testTokens, "policies": testPolicies, "quota": testQuota,
		"no kubelet": testNoKubelet, "garbage": testGarbage, "namespace deletion": testNamespaceDeletion, "Service": testServiceReturns,
	})
}

// Both forms of discovery equal kube-apiserver's, in order and content, apart from the listed groups.
func testDiscovery(c client) {
	onlyInPinnace := []string{"pki.pinnace.dev"}
	if _, err := kube.Assets(); err != nil {
		c.Skip(err)
	}
	cluster := &kube.Cluster{}
	require.NoError(c, cluster.Start(c.Context()))
	defer func() { require.NoError(c, cluster.Stop(context.WithoutCancel(c.Context()))) }()
	upstream, err := cluster.User("admin", "system:masters")
	require.NoError(c, err)
	type document struct {
		Groups    []*metav1.APIGroup
		Resources map[string][]metav1.APIResource
	}
	for _, legacy := range []bool{false, true} {
		read := func(config *rest.Config) document {
			client := discovery.NewDiscoveryClientForConfigOrDie(config)
			client.UseLegacyDiscovery = legacy
			groups, lists, err := client.ServerGroupsAndResourcesWithContext(c.Context())
			require.NoError(c, err)
			d := document{Resources: map[string][]metav1.APIResource{}}
			d.Groups = slices.DeleteFunc(groups, func(g *metav1.APIGroup) bool { return slices.Contains(onlyInPinnace, g.Name) })
			for _, list := range lists {
				if group, _, _ := strings.Cut(list.GroupVersion, "/"); !slices.Contains(onlyInPinnace, group) {
					d.Resources[list.GroupVersion] = list.APIResources
				}
			}
			return d
		}
		if diff := cmp.Diff(read(upstream), read(c.config)); diff != "" {
			c.Errorf("discovery, legacy=%t (-kube-apiserver +Pinnace):\n%s", legacy, diff)
		}
	}
}

func testOpenAPI(c client) {
	for _, path := range []string{"/openapi/v2", "/openapi/v3/apis/apps/v1"} {
		c.send("GET", path, "") // with the race detector, building the document can outlast the request that starts it
		document := string(c.must("GET", path, "").Raw)
		for _, kind := range []string{"Deployment", "DaemonSet"} {
			if !strings.Contains(document, `[{"group":"apps","kind":"`+kind+`","version":"v1"}]`) {
				c.Errorf("%s has no schema for %s", path, kind)
			}
		}
	}
}

func (c client) withToken(account, spec string) client {
	c.must("POST", core+"serviceaccounts", "metadata: {name: "+account+"}")
	return client{c.T, ts.WithToken(c.config, c.must("POST", core+"serviceaccounts/"+account+"/token", "spec: "+spec).Text("status.token"))}
}

func testTokens(c client) {
	c.must("POST", core+"secrets", "metadata: {name: bound}")
	robot := c.withToken("robot", "{boundObjectRef: {apiVersion: v1, kind: Secret, name: bound}}")
	robot.want("GET", core+"pods", "", `system:serviceaccount:default:robot\" cannot list`)
	c.must("POST", "/apis/rbac.authorization.k8s.io/v1/namespaces/default/rolebindings",
		"{metadata: {name: robot}, roleRef: {kind: ClusterRole, name: view}, subjects: [{kind: ServiceAccount, name: robot}]}")
	robot.await("GET", core+"pods", "", "PodList")
	robot.want("POST", core+"serviceaccounts/robot/token", "{}", "Forbidden")
	c.must("DELETE", core+"secrets/bound", "")
	robot.want("GET", core+"pods", "", "Unauthorized")
	c.withToken("other", "{audiences: [elsewhere]}").want("GET", "/api", "", "Unauthorized")
}

// Policies apply to both upstream's kinds and Pinnace's.
func testPolicies(c client) {
	const api = "/apis/admissionregistration.k8s.io/v1/"
	const match = `matchConstraints: {objectSelector: {matchLabels: {policy: x}},
		resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [configmaps, limitranges]}]}`
	c.must("POST", api+"validatingadmissionpolicies", "{metadata: {name: x}, spec: {"+match+`,
		validations: [{expression: "object.metadata.name != 'bad'"}]}}`)
	c.must("POST", api+"validatingadmissionpolicybindings", "{metadata: {name: x}, spec: {policyName: x, validationActions: [Deny]}}")
	c.must("POST", api+"mutatingadmissionpolicies", "{metadata: {name: x}, spec: {"+match+`, reinvocationPolicy: Never, mutations: [
		{patchType: ApplyConfiguration, applyConfiguration: {expression: "Object{metadata: Object.metadata{labels: {'seen': 'yes'}}}"}}]}}`)
	c.must("POST", api+"mutatingadmissionpolicybindings", "{metadata: {name: x}, spec: {policyName: x}}")
	for _, resource := range []string{"configmaps", "limitranges"} {
		c.await("POST", core+resource+"?dryRun=All", "metadata: {name: good, labels: {policy: x}}", `"seen":"yes"`)
		c.await("POST", core+resource+"?dryRun=All", "metadata: {name: bad, labels: {policy: x}}", "failed expression")
	}
}

func testQuota(c client) {
	const (
		namespace = "/api/v1/namespaces/quota/"
		none      = `{pods: "0", configmaps: "0"}`
	)
	c.must("POST", "/api/v1/namespaces", "metadata: {name: quota}")
	c.must("POST", namespace+"resourcequotas", "{metadata: {name: x}, spec: {hard: "+none+"}}")
	c.must("PATCH", namespace+"resourcequotas/x/status", "status: {hard: "+none+", used: "+none+"}")
	c.await("POST", namespace+"pods?dryRun=All", "{metadata: {name: x}, spec: {"+container+"}}", "exceeded quota")
	c.want("POST", namespace+"configmaps", "metadata: {name: x}", "exceeded quota")
}

func testNoKubelet(c client) {
	c.must("POST", core+"pods", "{metadata: {name: p}, spec: {nodeName: a, "+container+"}}")
	for path := range strings.FieldsSeq("pods/p/log pods/p/exec pods/p/attach pods/p/portforward pods/p/proxy/ services/kubernetes/proxy/") {
		c.want("GET", core+path, "", "has no kubelet")
	}
	c.want("GET", "/api/v1/nodes/a/proxy/", "", "has no kubelet")
}

func testServiceReturns(c client) {
	c.must("DELETE", core+"services/kubernetes", "")
	c.must("DELETE", "/apis/networking.k8s.io/v1/servicecidrs/kubernetes", "")
	c.await("GET", core+"services/kubernetes", "", `"clusterIP":"10.0.0.1"`)
	c.await("POST", core+"services", "{metadata: {name: later}, spec: {ports: [{port: 80}]}}", `"clusterIP":"10.0.0.`)
}

func testGarbage(c client) {
	owned := func(owner ts.Response) string {
		return fmt.Sprintf("metadata: {name: g, ownerReferences: [{apiVersion: %s, kind: %s, name: g, uid: %s}]}",
			owner.Text("apiVersion"), owner.Text("kind"), owner.Text("metadata.uid"))
	}
	const budgets = "/apis/policy/v1/namespaces/default/poddisruptionbudgets"
	class := c.must("POST", "/apis/node.k8s.io/v1/runtimeclasses", "{metadata: {name: g}, handler: g}")
	c.must("POST", budgets, owned(c.must("POST", core+"configmaps", owned(class))))
	c.must("DELETE", "/apis/node.k8s.io/v1/runtimeclasses/g", "")
	c.awaitGone(budgets + "/g")
}

// A scheduled pod and a claim would wait for a kubelet and for a controller.
func testNamespaceDeletion(c client) {
	const namespace = "/api/v1/namespaces/deleted"
	c.must("POST", "/api/v1/namespaces", "metadata: {name: deleted}")
	// In a cluster, a pod is refused until a controller has created the namespace's service account.
	c.await("POST", namespace+"/pods", "{metadata: {name: x}, spec: {nodeName: a, "+container+"}}", `"kind":"Pod"`)
	c.must("POST", namespace+"/persistentvolumeclaims", "{metadata: {name: x}, "+claimSpec+"}")
	service := c.must("POST", namespace+"/services", "{metadata: {name: x}, spec: {ports: [{port: 80}]}}")
	c.must("DELETE", namespace, "")
	c.awaitGone(namespace)
	c.awaitGone(namespace + "/pods/x")
	c.awaitGone("/apis/networking.k8s.io/v1/ipaddresses/" + service.Text("spec.clusterIP"))
}

const claimSpec = "spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}"

func TestRestartKeepsAllocationsAndTokens(t *testing.T) {
	t.Parallel()
	service := func(name, ip, port string) string {
		return "{metadata: {name: " + name + "}, spec: {type: NodePort, clusterIP: " + ip + ", ports: [{port: 80, nodePort: " + port + "}]}}"
	}
	first := &envtest.Environment{DataDir: t.TempDir()}
	c := start(t, first)
	c.must("POST", core+"services", service("a", "10.0.0.7", "30007"))
	token := c.withToken("robot", "{}").config.BearerToken
	require.NoError(t, first.Stop(t.Context()))

	c = start(t, &envtest.Environment{DataDir: first.DataDir})
	c.want("POST", core+"services", service("b", "10.0.0.7", "30008"), "IP is already allocated")
	c.want("POST", core+"services", service("b", "10.0.0.8", "30007"), "port is already allocated")
	c.must("DELETE", core+"services/a", "")
	c.must("POST", core+"services", service("b", "10.0.0.7", "30007"))
	client{t, ts.WithToken(c.config, token)}.must("GET", "/api", "")
}

func TestInvalidFlags(t *testing.T) {
	t.Parallel()
	for flag, want := range map[string]string{
		"--simulated-nodes=-1":                               "between 0 and 250",
		"--service-cluster-ip-range=10.0.0.0/30":             "at least 8 addresses",
		"--service-cluster-ip-range=10.0.0.0/24,10.1.0.0/24": "one range for each IP family",
		"--kubernetes-service-node-port=1":                   "30000-32767",
		"--runtime-config=networking.k8s.io/v1=false":        "cannot be disabled",
		"--runtime-config=/v1/pods=false":                    "cannot be disabled",
		"--runtime-config=apps/v1beta1=true":                 "apps/v1beta1 cannot be served",
		"--proxy-client-cert-file=a.crt":                     "must be set together",
		"--enable-custom-resources=false":                    "requires standalone mode",
	} {
		e := &envtest.Environment{Kinds: allkinds.Kinds{}, Args: []string{flag}}
		if _, err := e.Start(t.Context()); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got error %v, want %q", flag, err, want)
		}
		require.NoError(t, e.Stop(t.Context()))
	}
}

// A plugin that a new Kubernetes release adds must be registered, or listed here and in the manual.
func TestAdmissionPluginsMatchUpstream(t *testing.T) {
	o, err := options.NewStandalone()
	require.NoError(t, err)
	o.ServeTestKinds(allkinds.Kinds{})
	want := slices.DeleteFunc(slices.Clone(kubeoptions.AllOrderedPlugins), func(name string) bool {
		return name == "AlwaysDeny"
	})
	if diff := cmp.Diff(want, o.Admission.RecommendedPluginOrder); diff != "" {
		t.Errorf("plugins (-kube-apiserver +Pinnace):\n%s", diff)
	}
}

// The program links the kinds, but its servers must not have them. A list of Pods shows nothing, because kubectl gets an empty one.
func TestProductionLacksTheKinds(t *testing.T) {
	t.Parallel()
	require.Long(t)
	c := client{t, ts.StartProcess(t, t.TempDir(), "--enable-custom-resources").Config}
	for _, path := range []string{core + "pods?watch=true&timeoutSeconds=1", core + "services", apps + "deployments", "/apis/batch/v1"} {
		ts.WantCode(t, c.send("GET", path, ""), 404)
	}
}
