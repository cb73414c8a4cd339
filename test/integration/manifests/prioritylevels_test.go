// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package manifests

import (
	"encoding/json"
	"encoding/pem"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	admissionv1 "k8s.io/api/admission/v1"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	flowcontrolv1 "k8s.io/api/flowcontrol/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const (
	levelKinds  = " prioritylevelconfigurations,flowschemas -l=app.kubernetes.io/name=pinnace"
	reviewLevel = "pinnace-reviews pinnace-reviews"
	bothLevels  = "pinnace-projection pinnace-reviews pinnace-projection pinnace-reviews"
	// withProjection needs the second level.
	withProjection = " --set=daemonSetNamespaces={default}"
)

// commands returns a runner of kubectl and helm for the cluster.
func (k tools) commands(t *testing.T) testCluster {
	t.Helper()
	require.Programs(t, "helm", "kubectl")
	c := testCluster{dir: t.TempDir()}
	require.NoError(t, os.Symlink(k.cluster.Kubeconfig(), filepath.Join(c.dir, "kubeconfig")))
	return c
}

// wantLevels compares the names of Pinnace's levels, followed by those of its FlowSchemas.
func (c testCluster) wantLevels(t *testing.T, want string) {
	t.Helper()
	if diff := cmp.Diff(want, c.run(t, "kubectl get -o=jsonpath={.items[*].metadata.name}"+levelKinds)); diff != "" {
		t.Errorf("levels and FlowSchemas (-want +got):\n%s", diff)
	}
}

// refuseDanglingFlowSchemas adds a webhook that refuses a FlowSchema whose level does not exist, as GKE does.
func refuseDanglingFlowSchemas(t *testing.T, k tools) {
	t.Helper()
	flowControl := k.admin.FlowcontrolV1()
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var review admissionv1.AdmissionReview
		var schema flowcontrolv1.FlowSchema
		if json.NewDecoder(r.Body).Decode(&review) != nil || json.Unmarshal(review.Request.Object.Raw, &schema) != nil {
			return // the request was canceled
		}
		review.Response = &admissionv1.AdmissionResponse{UID: review.Request.UID, Allowed: true}
		if _, err := flowControl.PriorityLevelConfigurations().Get(r.Context(), schema.Spec.PriorityLevelConfiguration.Name, metav1.GetOptions{}); err != nil {
			review.Response.Allowed = false
			review.Response.Result = &metav1.Status{Message: err.Error()}
		}
		_ = json.NewEncoder(w).Encode(review)
	}))
	t.Cleanup(server.Close)
	_, err := k.admin.AdmissionregistrationV1().ValidatingWebhookConfigurations().Create(t.Context(), &admissionregistrationv1.ValidatingWebhookConfiguration{
		Name: "flow-control",
		Webhooks: []admissionregistrationv1.ValidatingWebhook{{
			Name: "flow-control.example.com", AdmissionReviewVersions: []string{"v1"},
			SideEffects: new(admissionregistrationv1.SideEffectClassNone), TimeoutSeconds: new(int32(30)),
			ClientConfig: admissionregistrationv1.WebhookClientConfig{
				URL: &server.URL, CABundle: pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}),
			},
			Rules: []admissionregistrationv1.RuleWithOperations{{
				Operations: []admissionregistrationv1.OperationType{admissionregistrationv1.Create, admissionregistrationv1.Update},
				APIGroups:  []string{flowcontrolv1.GroupName}, APIVersions: []string{"v1"}, Resources: []string{"flowschemas"},
			}},
		}},
	}, metav1.CreateOptions{})
	require.NoError(t, err)
	dangling := &flowcontrolv1.FlowSchema{Name: "dangling"}
	dangling.Spec.PriorityLevelConfiguration.Name = "absent"
	require.Until(t, "a refusal of the webhook", func() bool {
		_, err := flowControl.FlowSchemas().Create(t.Context(), dangling, metav1.CreateOptions{DryRun: []string{metav1.DryRunAll}})
		return err != nil && strings.Contains(err.Error(), "denied the request")
	})
}

func TestPriorityLevels(t *testing.T) {
	t.Parallel()
	require.FullRun(t)
	k := newTools(t)
	c := k.commands(t)
	const (
		release = " pinnace -n=default "
		install = "helm upgrade --install" + release + chart
	)
	step := func(name string, run func(*testing.T)) {
		t.Run(name, func(t *testing.T) {
			run(t)
			c.run(t, "helm uninstall --ignore-not-found"+release)
			c.wantLevels(t, "")
		})
	}
	step("upgrade of a release that has them", func(t *testing.T) {
		c.run(t, "helm install"+release+releasedChart+withProjection)
		const uids = "kubectl get -o=jsonpath={..uid}" + levelKinds
		before := c.run(t, uids)
		c.run(t, install+" --reuse-values")
		c.run(t, "helm rollback"+release)
		if after := c.run(t, uids); after != before {
			t.Errorf("the UIDs changed from %q to %q", before, after)
		}
	})
	refuseDanglingFlowSchemas(t, k)
	step("installation", func(t *testing.T) {
		c.run(t, install)
		c.wantLevels(t, reviewLevel)
		c.run(t, install+withProjection)
		c.wantLevels(t, bothLevels)
		c.run(t, install+" --set=priorityLevels.enabled=false")
		c.wantLevels(t, "")
		c.run(t, "helm rollback"+release)
		c.wantLevels(t, bothLevels)
	})
	step("upgrade of a release that lacks them", func(t *testing.T) {
		c.run(t, "helm install"+release+releasedChart+withProjection+",priorityLevels.enabled=false")
		if notes := c.run(t, install+" --reuse-values"); !strings.Contains(notes, "priorityLevels.enabled=true") {
			t.Errorf("the notes do not mention the missing levels:\n%s", notes)
		}
		c.run(t, install+withProjection)
		c.wantLevels(t, bothLevels)
		c.run(t, "helm rollback"+release+"1")
	})
	step("an administrator has applied some", func(t *testing.T) {
		const reviews = " -f=" + artifacts + "/components/priority-levels/reviews.yaml"
		c.run(t, "kubectl apply"+reviews)
		c.run(t, install+withProjection)
		c.wantLevels(t, bothLevels)
		c.run(t, "helm uninstall"+release)
		c.wantLevels(t, reviewLevel)
		c.run(t, "kubectl delete"+reviews)
	})
	step("installer without permission", func(t *testing.T) { checkInstallerWithoutPermission(t, c, install) })
	step("helm template", func(t *testing.T) {
		k.apply(t, renderChart(t, "-s=templates/priority-levels.yaml"))
		c.wantLevels(t, reviewLevel)
		c.run(t, "kubectl delete"+levelKinds)
	})
	c.run(t, "kubectl create namespace demo")
	overlays, err := filepath.Glob(artifacts + "/overlays/[rt]*")
	require.NoError(t, err)
	for _, dir := range append(overlays, artifacts+"/components/priority-levels") {
		step(filepath.Base(dir), func(t *testing.T) {
			c.run(t, "kubectl apply -k="+dir)
			c.wantLevels(t, bothLevels)
			c.run(t, "kubectl delete --selector=app.kubernetes.io/name -k="+dir)
		})
	}
}

func checkInstallerWithoutPermission(t *testing.T, c testCluster, install string) {
	install += " --kube-as-user=installer"
	grant := func(name, rule string) {
		c.run(t, "kubectl create clusterrole "+name+" "+rule)
		c.run(t, "kubectl create clusterrolebinding "+name+" --user=installer --clusterrole="+name)
	}
	awaitPermission := func(access string) {
		require.Eventually(t, func() error {
			_, err := c.try(t, "", "kubectl auth can-i --as=installer "+access)
			return err
		})
	}
	grant("installer", "--verb=* --resource=secrets,services,statefulsets,networkpolicies,configmaps,serviceaccounts,deployments,"+
		"poddisruptionbudgets,apiservices,roles,rolebindings,clusterroles,clusterrolebindings")
	awaitPermission("create secrets")
	c.refuses(t, "", install, "set priorityLevels.enabled=false")
	if releases := c.run(t, "kubectl get secrets -n=default -l=owner=helm -o=name"); releases != "" {
		t.Errorf("the refused installation has left %s", releases)
	}
	c.run(t, install+" --set=priorityLevels.enabled=false")
	c.refuses(t, "", install+" --reset-values", "set priorityLevels.enabled=false")

	// A template cannot test the permission to write.
	grant("reader", "--verb=get --resource=flowschemas,prioritylevelconfigurations")
	awaitPermission("get flowschemas")
	c.refuses(t, "", install+" --reset-values", `resource "prioritylevelconfigurations"`)
	c.run(t, install+" --set=priorityLevels.enabled=false")
}

// kube-apiserver returns missing namespaces as null, and Argo CD then reports a difference for ever.
func TestFlowSchemaRulesListNamespaces(t *testing.T) {
	t.Parallel()
	manifests := renderChart(t, "--set=daemonSetNamespaces={a},policyParameters[0].resource=configmaps")
	for _, name := range []string{"pinnace-reviews", "pinnace-projection"} {
		for _, rule := range objectOf[flowcontrolv1.FlowSchema](t, manifests, "FlowSchema//"+name).Spec.Rules[0].ResourceRules {
			if len(rule.Namespaces) == 0 {
				t.Errorf("%s: the rule for %q has no namespaces", name, rule.Resources)
			}
		}
	}
}

func TestChartHasPriorityLevelsByDefault(t *testing.T) {
	t.Parallel()
	for set, want := range map[string][]string{
		"mode=renamed":                 {"PriorityLevelConfiguration", "FlowSchema"},
		"mode=takeover":                {"PriorityLevelConfiguration", "FlowSchema"},
		"mode=standalone":              nil,
		"priorityLevels.enabled=false": nil,
	} {
		var got []string
		for _, object := range objects(t, renderChart(t, "--set="+set)) {
			if object.GroupVersionKind().Group == flowcontrolv1.GroupName {
				got = append(got, object.GetKind())
			}
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s: kinds, in their order (-want +got):\n%s", set, diff)
		}
	}
}
