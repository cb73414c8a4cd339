// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/types"
	applymetav1 "k8s.io/client-go/applyconfigurations/meta/v1"
	"k8s.io/client-go/discovery"

	"github.com/pinnace-io/pinnace/internal/cli/doctor"
	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// olderHostEnv is the environment variable with the path of a kube-apiserver older than Kubernetes 1.36. If it is not set, the
// current kube-apiserver emulates 1.34.
const olderHostEnv = "PINNACE_TEST_OLDER_KUBE_APISERVER"

func TestOlderHost(t *testing.T) {
	require.FullRun(t)
	needCluster(t)
	cluster := &kube.Cluster{Args: kube.KubeadmArgs(), APIServer: os.Getenv(olderHostEnv)}
	if cluster.APIServer == "" {
		// Ignore kube.APIServerVariable, because a newer kube-apiserver cannot emulate this version.
		cluster.APIServer, cluster.Args = filepath.Join(shared.cluster.Assets, "kube-apiserver"), kube.KubeadmArgs("--emulated-version=1.34")
	}
	require.NoError(t, cluster.Start(t.Context()))
	server, err := startAggregated(t.Context(), cluster)
	t.Cleanup(func() {
		if err := stop(cleanupContext(t), cluster, server); err != nil {
			t.Error(err)
		}
	})
	require.NoError(t, err)
	config := server.Config
	if got := send(t, config, call{path: admissionAPI + "mutatingadmissionpolicies"}); got.code != http.StatusNotFound {
		t.Fatalf("the host is too new for this test: listing MutatingAdmissionPolicies returned %d", got.code)
	}
	create := call{method: http.MethodPost, path: renamed(nativeDaemonSetsPath("default")), body: renamed(nativeDaemonSet("a", "test: older"))}
	mustSend(t, config, create)

	t.Run("signs native CSRs", func(t *testing.T) { testNativeCSRsWithoutBundles(t, config, cluster) })

	t.Run("no two OpenAPI definitions claim one kind", func(t *testing.T) {
		require.Until(t, "the host to merge the document", func() bool {
			return strings.Contains(string(mustSend(t, config, call{path: "/openapi/v2"}).raw), `"dev.pinnace.apps.v1.DaemonSet"`)
		})
		_, err := applymetav1.NewUnstructuredExtractor(discovery.NewDiscoveryClientForConfigOrDie(config))
		require.NoError(t, err)
	})

	t.Run("validating policies still apply", func(t *testing.T) {
		mustSend(t, config, call{method: http.MethodPost, path: admissionAPI + "validatingadmissionpolicies",
			body: "{metadata: {name: freeze}, spec: {matchConstraints: {resourceRules: " + rules + "}, validations: [{expression: 'false', message: frozen}]}}"})
		mustSend(t, config, call{method: http.MethodPost, path: admissionAPI + "validatingadmissionpolicybindings",
			body: "{metadata: {name: freeze}, spec: {policyName: freeze, validationActions: [Deny]}}"})
		require.Eventually(t, func() error {
			if message := send(t, config, create).text("message"); !strings.HasSuffix(message, "frozen") {
				return fmt.Errorf("got %q, want a denial by the policy", message)
			}
			return nil
		})
	})

	t.Run("doctor reports that a server outside the cluster is ready", func(t *testing.T) {
		clients, err := doctor.NewClients(config)
		require.NoError(t, err)
		report := doctor.Examine(t.Context(), clients, doctor.Config{
			Service: types.NamespacedName{Namespace: "pinnace-system", Name: "pinnace"}, ServingSecret: "pinnace-serving", Timeout: require.Timeout,
		})
		ready := doctor.Finding{Check: "readiness", Status: doctor.OK, Message: "Pinnace is ready"}
		if report.Problems > 0 || !slices.ContainsFunc(report.Findings, func(f doctor.Finding) bool { return cmp.Equal(f, ready) }) {
			t.Errorf("got %+v, want no problems and %+v", report.Findings, ready)
		}
	})
}
