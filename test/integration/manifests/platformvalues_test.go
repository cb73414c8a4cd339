// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package manifests

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/client-go/util/jsonpath"

	"github.com/pinnace-io/pinnace/internal/apiserver/storage/capacity"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestChartPlatformValues(t *testing.T) {
	t.Parallel()
	manifests := renderChart(t, demoValues, "--values=testdata/platform-values.yaml")
	all := normalize(t, manifests)
	for key, object := range all {
		if object.GetLabels()["owner"] != "platform" {
			t.Errorf("%s lacks the common label", key)
		}
	}
	const (
		server = "Deployment/pinnace-system/pinnace"
		etcd   = "StatefulSet/pinnace-system/pinnace-etcd"
		backup = "CronJob/pinnace-system/pinnace-backup"
		egress = "NetworkPolicy/pinnace-system/pinnace-egress"
		own    = "{..template.metadata.labels['owner','tier']} {..sidecar} {..nodeSelector.*} [{..tolerations..operator}] [{..priorityClassName}]"
		shared = "{..schedulerName} {..dnsConfig..name} {..template.spec.securityContext.runAsNonRoot} {..containers..readOnlyRootFilesystem}"
		spread = "{.spec.selector.matchLabels.*} {..topologySpreadConstraints..topologyKey} {..topologySpreadConstraints..matchLabels.*}"
	)
	for _, test := range []struct{ key, path, want string }{
		{server, own, "platform api api shared [Exists] [system-cluster-critical]"},
		{etcd, own, "platform storage storage fast [] []"},
		{backup, own, "platform api backup shared [Exists] []"},
		{server, shared, "custom ndots true false"},
		{etcd, shared, "custom ndots true false"},
		{backup, shared, "custom ndots true false"},
		{server, spread, "pinnace rack pinnace"},
		{etcd, spread, "pinnace-etcd rack pinnace-etcd"},
		{server, "{..note} {..strategy} {..revisionHistoryLimit} {..readinessProbe['failureThreshold','periodSeconds']}", `deployment {"type":"Recreate"} 0 5 2`},
		{etcd, "{..containers[0].args[-2:]}", "--quota-backend-bytes=3221225472 --log-level=warn"},
		{backup, "{..resources}", `{"limits":{"memory":"1Gi"}}`},
		{egress, "{..podSelector..values[*]} {.spec.egress[*].ports[*].port}", "pinnace pinnace-backup 53 53 5353 5353 2379 6443"},
		{"NetworkPolicy/pinnace-system/pinnace-etcd", "{.spec.egress[1]..port} {.spec.egress[1]..protocol}", "53 53 5353 5353 UDP TCP UDP TCP"},
		{"PodDisruptionBudget/pinnace-system/pinnace", "{..minAvailable}{..maxUnavailable}", "50%"},
		{"Service/pinnace-system/pinnace", "{..exposed} {.spec.selector.*}", "true pinnace"},
		{"ServiceAccount/pinnace-system/pinnace", "{..note}", "account"},
		{"ServiceMonitor/pinnace-system/pinnace", "{..interval} {..authorization.credentials['name','key']} [{..bearerTokenFile}]", "1m metrics token []"},
	} {
		path := jsonpath.New("").AllowMissingKeys(true)
		require.NoError(t, path.Parse(test.path))
		var got strings.Builder
		require.NoError(t, path.Execute(&got, all[test.key].Object))
		if diff := cmp.Diff(test.want, got.String()); diff != "" {
			t.Errorf("%s %s (-want +got):\n%s", test.key, test.path, diff)
		}
	}
	if args := containerOf(t, manifests, "pinnace").Args; !slices.Contains(args, "--daemonset-recommended-labels") {
		t.Errorf("daemonSetRecommendedLabels is not among the arguments %q", args)
	}
	expectRejected(t, "the chart's selectors use it", `--set=etcd.podLabels.app\.kubernetes\.io/name=other`)
	expectRejected(t, "/networkPolicy/egress/0", "--set=networkPolicy.egress[0].port=443")
	expectRejected(t, "/serviceMonitor/authorization", "--set=serviceMonitor.authorization.type=Bearer")
	expectRejected(t, "/commonLabels/team", "--set=commonLabels.team=two words")
	expectRejected(t, "set only one of", "--set=podDisruptionBudget.minAvailable=1,podDisruptionBudget.maxUnavailable=1")
	expectRejected(t, "standalone.etcdQuotaBytes", "--set=mode=standalone,etcd.quotaBytes=3221225472")
}

// Pinnace defragments only an etcd that is its own.
func TestServerRecognizesTheBundledEtcd(t *testing.T) {
	t.Parallel()
	for arg, want := range map[string]bool{"--namespace=other": true, "--set=etcd.external.servers={https://etcd.kube-system.svc:2379}": false} {
		_, servers, _ := strings.Cut(strings.Join(containerOf(t, renderChart(t, arg), "pinnace").Args, " "), "--etcd-servers=")
		if got := capacity.IsBundled(strings.Split(strings.Fields(servers)[0], ",")); got != want {
			t.Errorf("%s: got %t, want %t", arg, got, want)
		}
	}
}
