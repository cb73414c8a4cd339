// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"context"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/pkg/doctor"
)

// olderHostEnv names a kube-apiserver binary from before Kubernetes 1.36. Without it, the current one emulates 1.34.
const olderHostEnv = "PINNACE_TEST_OLDER_KUBE_APISERVER"

func TestOlderHost(t *testing.T) {
	needCluster(t)
	cluster := &kube.Cluster{Args: kube.HostArgs(), APIServer: os.Getenv(olderHostEnv)}
	if cluster.APIServer == "" {
		cluster.Args = kube.HostArgs("--emulated-version=1.34")
	}
	if err := cluster.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	server, err := startAggregated(t.Context(), cluster)
	t.Cleanup(func() {
		if err := stop(cleanupContext(t), cluster, server); err != nil {
			t.Error(err)
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	config := server.Config
	if got := send(t, config, call{path: admissionAPI + "mutatingadmissionpolicies"}); got.code != http.StatusNotFound {
		t.Fatalf("the host is too new for this test: listing MutatingAdmissionPolicies returned %d", got.code)
	}
	create := call{method: http.MethodPost, path: renamed(nativeDaemonSetsPath("default")), body: renamed(nativeDaemonSet("a", "test: older"))}
	mustSend(t, config, create)

	t.Run("validating policies still apply", func(t *testing.T) {
		mustSend(t, config, call{method: http.MethodPost, path: admissionAPI + "validatingadmissionpolicies",
			body: "{metadata: {name: freeze}, spec: {matchConstraints: {resourceRules: " + rules + "}, validations: [{expression: 'false', message: frozen}]}}"})
		mustSend(t, config, call{method: http.MethodPost, path: admissionAPI + "validatingadmissionpolicybindings",
			body: "{metadata: {name: freeze}, spec: {policyName: freeze, validationActions: [Deny]}}"})
		var last string
		if wait.PollUntilContextTimeout(t.Context(), 100*time.Millisecond, patience, true, func(context.Context) (bool, error) {
			last = send(t, config, create).text("message")
			return strings.HasSuffix(last, "frozen"), nil
		}) != nil {
			t.Errorf("got %q, want a denial by the policy", last)
		}
	})

	t.Run("doctor finds the out-of-cluster server ready", func(t *testing.T) {
		clients, err := doctor.NewClients(config)
		if err != nil {
			t.Fatal(err)
		}
		report := doctor.Examine(t.Context(), clients, doctor.Config{
			Service: types.NamespacedName{Namespace: "pinnace-system", Name: "pinnace"}, ServingSecret: "pinnace-serving", Timeout: patience,
		})
		ready := doctor.Finding{Check: "readiness", Status: doctor.OK, Message: "Pinnace is ready"}
		if report.Problems > 0 || !slices.Contains(report.Findings, ready) {
			t.Errorf("got %+v, want no problems and %+v", report.Findings, ready)
		}
	})
}
