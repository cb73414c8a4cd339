// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"net/http"
	"path/filepath"
	"testing"

	utilversion "k8s.io/apimachinery/pkg/util/version"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/internal/version"
)

// TestNewerHost follows one Helm release behind the kube-apiserver of a later Kubernetes release. Each phase depends on the earlier ones.
func TestNewerHost(t *testing.T) {
	if !otherVersion() {
		t.Skip(`not applicable: "make test-newer-host" builds the host`)
	}
	c := newerHost{startBusyCluster(t, 1)}
	hostVersion := utilversion.MustParseGeneric(mustSend(t, c.config, call{path: "/version"}).text("gitVersion"))
	if own := version.Get().Kubernetes; hostVersion.Minor() <= utilversion.MustParseGeneric(own).Minor() {
		t.Fatalf("the host has version %s, want a later minor version than %s", hostVersion, own)
	}
	for _, phase := range []struct {
		name string
		run  func(*testing.T)
	}{
		{"install the chart", c.testChart},
		{"request and revoke a certificate", c.testCertificate},
		{"give a pod a certificate", c.testPodCertificate},
		{"project a DaemonSet", c.testProjection},
		{"apply the host's policies", c.testPolicies},
		{"doctor", func(t *testing.T) { c.awaitCommand(t, "doctor", 0, "ok", "readiness") }},
		{"delete a namespace", func(t *testing.T) { c.objects.deleteNamespace(t, "agents") }},
		{"uninstall", func(t *testing.T) { c.helm(t, "uninstall", "pinnace") }},
	} {
		if !t.Run(phase.name, phase.run) {
			return
		}
	}
}

type newerHost struct{ *busyCluster }

func (c newerHost) testChart(t *testing.T) {
	c.objects.kubectl(t, "", "create", "namespace", "agents")
	c.install(t, "--set=daemonSetNamespaces={agents},extraArgs={--shutdown-delay-duration=2s}")
	c.awaitReadyPods(t, 2)
}

func (c newerHost) testCertificate(t *testing.T) {
	name := filepath.Join(t.TempDir(), "web")
	c.awaitCommand(t, "certificate request "+name+" --dns=web.example.test --approve", 0, "Issued certificate")
	c.awaitCommand(t, "certificate revoke "+name+".crt", 0, "Revoked certificate")
	c.awaitCommand(t, "certificate list --state=revoked", 0, "web.example.test", "Revoked")
}

// testPodCertificate sends the request of a kubelet to the chart's default pod signer.
func (c newerHost) testPodCertificate(t *testing.T) {
	const core = "/api/v1/namespaces/agents"
	node := mustSend(t, c.config, call{path: "/api/v1/nodes"})
	nodeName := node.text("items.0.metadata.name")
	account := c.awaitCode(t, http.StatusOK, call{path: core + "/serviceaccounts/default"})
	pod := c.awaitCode(t, http.StatusCreated, creation(core+"/pods", fmt.Sprintf(`{metadata: {name: web}, spec: {
		nodeName: %s, containers: [{name: main, image: app}],
		volumes: [{name: tls, projected: {sources: [{podCertificate: {signerName: pinnace.dev/pods, keyType: ECDSAP256, credentialBundlePath: tls.pem}}]}}]}}`,
		nodeName)))
	request, _ := pemRequest(t, "")
	stub, _ := pem.Decode(request)
	create := creation("/apis/certificates.k8s.io/v1/namespaces/agents/podcertificaterequests", fmt.Sprintf(`{metadata: {name: web}, spec: {
		signerName: pinnace.dev/pods, podName: web, podUID: %q, serviceAccountName: default, serviceAccountUID: %q,
		nodeName: %s, nodeUID: %q, stubPKCS10Request: %s}}`,
		pod.text("metadata.uid"), account.text("metadata.uid"), nodeName, node.text("items.0.metadata.uid"), base64.StdEncoding.EncodeToString(stub.Bytes)))
	mustSend(t, c.config, create)

	issued := awaitText(t, c.config, create.path+"/web", "status.conditions.0.type", "Issued")
	bundle := c.awaitCode(t, http.StatusOK, call{path: hostBundles + "pinnace.dev:pods:pinnace-pods"})
	leaf := verifyClientCertificate(t, []byte(issued.text("status.certificateChain")), []byte(bundle.text("spec.trustBundle")))
	if got, want := fmt.Sprint(leaf.URIs), "[spiffe://cluster.local/ns/agents/sa/default]"; got != want {
		t.Errorf("got URIs %s, want %s", got, want)
	}
	mustSend(t, c.config, call{method: http.MethodDelete, path: core + "/pods/web?gracePeriodSeconds=0"})
}

func (c newerHost) testProjection(t *testing.T) {
	source := c.objects.source(t, "agent")
	source.start()
	source.setImage("agent:2")
	source.awaitRollout()
	source.native().expect("agent:2", 2)
	source.awaitCopyPolicy()
	source.remove()
	c.objects.awaitGone(t, source.native().path())
	require.Until(t, "the deletion of the daemon pods", func() bool { return source.do(call{path: source.podsPath()}).field("items.0") == nil })
}

// testPolicies checks that the host's rules for apps/v1 reach a source.
func (c newerHost) testPolicies(t *testing.T) {
	const match = "matchConstraints: {resourceRules: [{apiGroups: [apps], apiVersions: [v1], resources: [daemonsets], operations: [CREATE]}]}"
	for resource, spec := range map[string]string{
		"mutatingadmissionpolicies": match + `, reinvocationPolicy: Never, mutations: [{patchType: ApplyConfiguration,
			applyConfiguration: {expression: "Object{spec: Object.spec{minReadySeconds: 7}}"}}]`,
		"mutatingadmissionpolicybindings":   "policyName: rule",
		"validatingadmissionpolicies":       match + `, validations: [{expression: "object.metadata.name != 'forbidden'", message: not this name}]`,
		"validatingadmissionpolicybindings": "policyName: rule, validationActions: [Deny]",
	} {
		mustSend(t, c.config, creation(admissionAPI+resource, "{metadata: {name: rule}, spec: {"+spec+"}}"))
	}
	dryRun := func(d daemonSetRef) call { return creation(d.collection()+"?dryRun=All", d.manifest("")) }
	forbidden, allowed := c.objects.source(t, "forbidden"), c.objects.source(t, "allowed")
	c.awaitCode(t, http.StatusUnprocessableEntity, dryRun(forbidden.native()))
	if a := c.awaitCode(t, http.StatusUnprocessableEntity, dryRun(forbidden)); !hasLine(a.text("message"), "not this name") {
		t.Errorf("the denial lacks the policy's message: %s", a.raw)
	}

	require.Until(t, "the host to load the mutating policy", func() bool {
		return allowed.decode(allowed.do(dryRun(allowed.native()))).Spec.MinReadySeconds == 7
	})
	allowed.create("")
	c.objects.await(t, allowed.native().path(), "a mutated copy", func(a reply) bool {
		return a.code == http.StatusOK && allowed.decode(a).Spec.MinReadySeconds == 7
	})
}
