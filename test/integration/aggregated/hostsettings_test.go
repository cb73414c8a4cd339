// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// TestHostSettings runs Pinnace behind a host whose feature gates and Pod Security configuration differ from Pinnace's, and which
// has quotas. The phases share that host, and restart Pinnace.
func TestHostSettings(t *testing.T) {
	t.Parallel()
	needCluster(t)
	c := &projectionCluster{Cluster: &kube.Cluster{Args: kube.KubeadmArgs(
		"--feature-gates="+hostGates(),
		"--admission-control-config-file="+writeSignersFile(t, `
apiVersion: apiserver.config.k8s.io/v1
kind: AdmissionConfiguration
plugins:
- name: PodSecurity
  configuration: {apiVersion: pod-security.admission.config.k8s.io/v1, kind: PodSecurityConfiguration, exemptions: {namespaces: [exempt]}}`))}}
	require.NoError(t, c.Start(t.Context()))
	t.Cleanup(func() { require.NoError(t, c.Stop(cleanupContext(t))) })
	var err error
	c.admin, err = c.User("admin", "system:masters")
	require.NoError(t, err)
	for _, name := range []string{"agents", "exempt", "limited", "unlisted", "unlisted-limited", "unpermitted"} {
		mustSend(t, c.admin, creation("/api/v1/namespaces", "{metadata: {name: "+name+", labels: {pod-security.kubernetes.io/warn: baseline}}}"))
	}
	const projected = "--daemonset-namespaces=agents,exempt,limited"
	c.pinnaceKubeconfig = flagValue(installed(t, c.Cluster, projected), "kubeconfig", "")

	t.Run("projected", func(t *testing.T) {
		c.serve(t, projected)
		require.NoError(t, c.StartControllerManager(cleanupContext(t), "--controllers=resourcequota-controller"))
		c.runAll(t, map[string]func(*testing.T, daemonSetRef){
			"exemption":   testPodSecurityExemption,
			"gates":       testHostGates,
			"quota":       testQuota,
			"quota-races": testQuotaWithConcurrentCreations,
		})
		c.source(t, "agent").in("unpermitted").limitSources(1)
	})
	t.Run("without the permissions for quotas", c.testQuotaPermissions)
}

// hostGates turns on a gate that Pinnace has off, and the reverse. An older host may lack the first.
func hostGates() string {
	if otherVersion() {
		return "StrictIPCIDRValidation=false"
	}
	return "StrictIPCIDRValidation=false,TaintTolerationComparisonOperators=true,UserNamespacesHostNetworkSupport=true"
}

// withPod returns the manifest of d with further fields in its pod spec and its container.
func (d daemonSetRef) withPod(pod, container string) string {
	return strings.NewReplacer("containers:", pod+"containers:", "image:", container+"image:").Replace(d.manifest(""))
}

func testPodSecurityExemption(t *testing.T, source daemonSetRef) {
	for namespace, want := range map[string]int{"exempt": 0, "agents": 1, "unlisted": 1} {
		d := source.in(namespace)
		warnings := d.do(creation(d.collection(), d.withPod("hostPID: true, ", ""))).header.Values("Warning")
		if got := strings.Count(fmt.Sprint(warnings), "would violate PodSecurity"); got != want {
			t.Errorf("%s: got the warnings %q, want %d about Pod Security", namespace, warnings, want)
		}
	}
}

// testHostGates compares the responses for a source with those for a native DaemonSet.
func testHostGates(t *testing.T, source daemonSetRef) {
	type verdict struct {
		Accepted bool
		Causes   any
		Warnings []string
	}
	for name, test := range map[string]struct {
		pod, container string
		accepted       bool
	}{
		"operator":     {`tolerations: [{key: tier, operator: Gt, value: "1"}], `, "", true},
		"bad-operand":  {`tolerations: [{key: tier, operator: Gt, value: one}], `, "", false},
		"host-network": {"hostNetwork: true, hostUsers: false, ", "", true},
		"legacy-ip":    {`hostAliases: [{ip: 192.0.2.010, hostnames: [a]}], `, "", true},
		// The host drops these fields, and so does not find them invalid.
		"dropped":             {"", "lifecycle: {stopSignal: SIGUSR1}, ", true},
		"dropped-declarative": {"evictionResponders: [{name: ''}], ", "", true},
		"warning":             {"nodeSelector: {beta.kubernetes.io/os: linux}, ", "", true},
		"invalid":             {"volumes: [{name: a, projected: {sources: [{}]}}, {name: a}], ", "ports: [{containerPort: 0}], ", false},
	} {
		verdicts := func(d daemonSetRef) (all []verdict) {
			manifest := d.withPod(test.pod, test.container)
			record := func(c call) {
				a := send(t, d.cluster.admin, c)
				all = append(all, verdict{a.code < http.StatusMultipleChoices, a.field("details.causes"), a.header.Values("Warning")})
			}
			record(creation(d.collection()+"?dryRun=All", manifest))
			d.create("")
			record(call{method: http.MethodPut, path: d.path(), body: manifest})
			return all
		}
		want := verdicts(source.cluster.source(t, name+"-native").native())
		if !otherVersion() && want[0].Accepted != test.accepted {
			t.Errorf("%s: the host responds with %+v", name, want[0])
		}
		if diff := cmp.Diff(want, verdicts(source.cluster.source(t, name))); diff != "" {
			t.Errorf("%s: creation and update (-native +source):\n%s", name, diff)
		}
	}
	legacy := source.cluster.source(t, "legacy-ip")
	source.cluster.await(t, legacy.native().path(), "the alias", func(a reply) bool { return a.text("spec.template.spec.hostAliases.0.ip") == "192.0.2.010" })

	unlisted := source.in("unlisted")
	unlisted.expectError(source.cluster.admin, creation(unlisted.collection(), unlisted.withPod(`tolerations: [{key: tier, operator: Gt, value: "1"}], `, "")),
		http.StatusUnprocessableEntity, "tolerations[0].operator")
}
