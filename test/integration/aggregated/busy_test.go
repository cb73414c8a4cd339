// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"fmt"
	"net/http"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const (
	releasedChart      = "../upgrade/testdata/released-chart.tgz"
	requestCertificate = "certificate request web --dns=web.example.test --approve"
	// downAPIService belongs to another server, which has no pods.
	downAPIService = "v1beta1.metrics.example.com"
)

// TestBusyCluster follows one Helm release in a cluster that runs other software. Each phase depends on the earlier ones.
func TestBusyCluster(t *testing.T) {
	t.Parallel()
	c := startBusyCluster(t, 3)
	for _, phase := range []struct {
		name string
		run  func(*testing.T)
	}{
		{"other software", c.installOtherSoftware},
		{"install the released chart", c.testInstall},
		{"upgrade", c.testUpgrade},
		{"restart behind a failing webhook", c.testRestart},
		{"unreadable parameter", c.testUnreadableParameter},
		// The remaining phases delete namespaces, which any unavailable APIService blocks.
		{"remove the other server", func(t *testing.T) { c.objects.kubectl(t, "", "delete", "apiservices/"+downAPIService) }},
		{"recreated namespace", c.testRecreatedNamespace},
		{"outages", c.testOutages},
	} {
		if !t.Run(phase.name, phase.run) {
			return
		}
	}
}

// apply applies a file of testdata/busy. Its webhooks get an address that refuses connections.
func (c *busyCluster) apply(t *testing.T, file string) {
	t.Helper()
	closed, err := kube.HoldPort()
	require.NoError(t, err)
	t.Cleanup(func() { _ = closed.Close() })
	manifests, err := os.ReadFile("testdata/busy/" + file)
	require.NoError(t, err)
	c.objects.kubectl(t, strings.ReplaceAll(string(manifests), "CLOSED_PORT", fmt.Sprint(closed.Number)), "apply", "--validate=false", "--filename=-")
}

func (c *busyCluster) installOtherSoftware(t *testing.T) {
	c.apply(t, "definitions.yaml")
	c.objects.kubectl(t, "", "wait", "--for=condition=Established", "customresourcedefinitions", "--all")
	c.apply(t, "others.yaml")
	c.objects.kubectl(t, "", "wait", "--for=condition=Available=False", "apiservices/"+downAPIService)
	c.objects.kubectl(t, "", "wait", "--for=jsonpath={.status.used.pods}=0", "resourcequotas", "--all", "--all-namespaces")
}

// wantServing has a CSR signed and runs a DaemonSet.
func (c *busyCluster) wantServing(t *testing.T, daemonSet string) {
	t.Helper()
	c.awaitCommand(t, requestCertificate, 0, "Issued certificate")
	c.objects.source(t, daemonSet).start()
}

func (c *busyCluster) testInstall(t *testing.T) {
	// The chart runs this build here, but grants only the permissions of its own release.
	c.helm(t, "install", "pinnace", releasedChart, "--set=etcd.external.servers={"+c.etcd.EtcdEndpoint()+"},etcd.external.clientSecret=",
		"--set=daemonSetNamespaces={agents,recreated},extraArgs={--shutdown-delay-duration=2s,--disable-admission-plugins=ResourceQuota}")
	c.awaitServing(t)
	c.wantServing(t, "installed")
}

func (c *busyCluster) testUpgrade(t *testing.T) {
	source := c.objects.source(t, "installed")
	pods := source.do(call{path: source.podsPath()}).field("items")
	// Both charts have the same image here, so the flag is what replaces the pods.
	c.upgrade(t, "--set=extraArgs={--shutdown-delay-duration=2s,"+documentedAuditFlag(t)+"}")
	c.awaitReadyPods(t, 2)
	c.wantServing(t, "upgraded")
	mustSend(t, c.config, creation(renamedCSRsPath, string(clientCSRs(t)("audited"))))
	for resource, name := range map[string]string{"daemonsets": "upgraded", "certificatesigningrequests": "audited"} {
		c.awaitLog(t, `"verb":"create"`, `"username":"admin"`, `"resource":"`+resource+`"`, `"name":"`+name+`"`)
	}
	source.awaitCopyPolicy()
	if diff := cmp.Diff(pods, source.do(call{path: source.podsPath()}).field("items")); diff != "" {
		t.Errorf("the upgrade changed the daemon pods (-before +after):\n%s", diff)
	}
	c.awaitCommand(t, "doctor", 0, "warning", downAPIService)
	c.awaitCommand(t, "doctor", 0, "--requestheader-uid-headers")
	// The policies about other kinds must not even make Pinnace try to read their parameters.
	for line := range strings.Lines(c.kubelet.logs()) {
		if strings.Contains(line, "is forbidden: User") {
			t.Errorf("a request of the service account was refused: %s", line)
		}
	}
}

// documentedAuditFlag returns the flag with which the manual turns on the audit log.
func documentedAuditFlag(t *testing.T) string {
	t.Helper()
	setting := regexp.MustCompile(`extraArgs: \[(.*?)\]`).FindStringSubmatch(manualSection(t, "aggregated.md", "Auditing"))
	if setting == nil {
		t.Fatal("the manual gives no extraArgs for auditing")
	}
	return setting[1]
}

// testRestart replaces the pods while the host refuses every write that they can make in it.
func (c *busyCluster) testRestart(t *testing.T) {
	c.apply(t, "failing-webhook.yaml")
	probe := creation("/api/v1/namespaces/"+releaseNamespace+"/secrets?dryRun=All", "{metadata: {name: probe}}")
	c.awaitCode(t, http.StatusInternalServerError, probe)
	c.restartPods(t)
	c.awaitCommand(t, requestCertificate, 0, "Issued certificate")
	source := c.objects.source(t, "restarted")
	source.expectError(c.config, source.createCall(""), http.StatusInternalServerError, "failing.example.com") // as for apps/v1

	c.objects.kubectl(t, "", "delete", "validatingwebhookconfigurations/failing")
	c.awaitCode(t, http.StatusCreated, source.createCall(""))
	source.awaitRollout()
}

// testUnreadableParameter binds a policy that matches every resource, and that only a match condition narrows to Pods.
func (c *busyCluster) testUnreadableParameter(t *testing.T) {
	c.apply(t, "wildcard-policy.yaml")
	source := c.objects.source(t, "constrained")
	create := call{method: http.MethodPost, path: source.collection() + "?dryRun=All", body: source.manifest("")}
	const permission = `cannot list resource "requiredlabels" in API group "constraints.example.com"`
	if a := c.awaitCode(t, http.StatusUnprocessableEntity, create); !hasLine(a.text("message"), "required-labels", permission) {
		t.Errorf("the denial does not name the policy and the permission: %s", a.raw)
	}
	source.native().do(call{method: http.MethodPost, path: source.native().collection() + "?dryRun=All", body: source.native().manifest("")})
	source.do(call{path: source.collection()})
	c.awaitLog(t, "cannot list resource", "requiredlabels")
	c.awaitCommand(t, "doctor", 1, "problem", "required-labels", "requiredlabels")
	c.awaitReadyPods(t, 2)

	c.upgrade(t, `--set-json=policyParameters=[{"apiGroup": "constraints.example.com", "resource": "*"}]`)
	// Each replica repeats a refused list after a short delay.
	for range 10 {
		c.awaitCode(t, http.StatusCreated, create)
	}
	c.awaitCommand(t, requestCertificate, 0, "Issued certificate")
	c.awaitCommand(t, "doctor", 0, "ok", "policies")
}

// testRecreatedNamespace deletes a namespace while Pinnace has no APIServices, and creates it again.
func (c *busyCluster) testRecreatedNamespace(t *testing.T) {
	source := c.objects.source(t, "agent").in("recreated")
	unwanted := c.objects.source(t, "unwanted").in("recreated")
	source.start()
	unwanted.start()
	c.objects.kubectl(t, "", "create", "namespace", "abandoned")
	abandoned := c.objects.source(t, "stored").in("abandoned")
	abandoned.create("")
	source.do(creation(fmt.Sprintf(revisionsIn, "recreated"), "{metadata: {name: history}, revision: 1, data: {a: b}}"))

	c.objects.kubectl(t, "", "delete", "apiservices", "--selector=app.kubernetes.io/name=pinnace")
	c.objects.deleteNamespace(t, "recreated")
	c.objects.deleteNamespace(t, "abandoned")
	c.objects.kubectl(t, "", "create", "namespace", "recreated")
	c.upgrade(t)

	message := projectedCondition(source.awaitProblem("OutlivedNamespace", "has been deleted")).Message
	unwanted.awaitProblem("OutlivedNamespace", "")
	source.native().expectAbsent()
	c.awaitCommand(t, "doctor", 0, "warning", "leftovers", "recreated/history", "abandoned/stored", "recreated/agent", keepAnnotation)
	abandoned.remove()

	// A write is not a request to start it.
	unwanted.expectError(c.config, unwanted.imageCall("agent:2"), http.StatusForbidden, keepAnnotation)
	unwanted.patch("{metadata: {annotations: {argocd.argoproj.io/tracking-id: a}}}")
	unwanted.resync()
	unwanted.awaitProblem("OutlivedNamespace", "")
	unwanted.remove()
	unwanted.native().expectAbsent()

	_, adopt, _ := strings.Cut(message, "kubectl ")
	c.objects.kubectl(t, "", strings.Fields(adopt)...)
	source.awaitRollout()
	source.do(call{method: http.MethodDelete, path: fmt.Sprintf(revisionsIn, "recreated") + "/history"})
	c.awaitCommand(t, "doctor", 0, "ok", "leftovers")
}
