// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	controlplane "sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/pinnace-io/pinnace/pkg/envtest"
)

// alphaPolicy matches only v1alpha1, so the server must convert a v1 request before it evaluates the policy.
const alphaPolicy = `
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: inland}
spec:
  matchConstraints:
    resourceRules:
    - {apiGroups: [fleet.example.com], apiVersions: [v1alpha1], resources: [ships], operations: [CREATE]}
  validations:
  - {expression: "object.spec.destination != 'Madrid'", message: Madrid has no port}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: inland}
spec: {policyName: inland, validationActions: [Deny]}
`

func TestAggregatedMode(t *testing.T) {
	t.Parallel()
	assets := os.Getenv("KUBEBUILDER_ASSETS")
	if assets == "" {
		t.Skip("KUBEBUILDER_ASSETS must be set to a directory containing etcd, kube-apiserver and kubectl")
	}
	s := newTestServer(t, &envtest.Environment{Cluster: startKubeAPIServer(t), Extension: serverOptions(), Args: []string{"--api-group-suffix=", closedPortsFlag}})
	cache := t.TempDir()
	kubectl := func(t *testing.T, stdin string, args ...string) string {
		t.Helper()
		cmd := exec.CommandContext(t.Context(), filepath.Join(assets, "kubectl"), append(args, "--kubeconfig="+s.KubeconfigPath, "--cache-dir="+cache)...)
		cmd.Stdin, cmd.Stderr = strings.NewReader(stdin), t.Output()
		out, err := cmd.Output()
		noError(t, err)
		return string(out)
	}

	s.checkVersions(t, "v1", "v1alpha1")
	s.apply(t, "v1alpha1", "vega", "Oslo")
	checkEqual(t, "warnings", []string{alphaWarning}, s.takeWarnings())
	checkShip(t, nextShip(t, s.watch(t, "v1", "vega", "")), "v1", "Oslo")

	t.Run("controller", func(t *testing.T) {
		kubectl(t, "", "scale", "ship/vega", "--replicas=4")
		s.waitForReconcile(t, "vega")
		checkEqual(t, "crew", "4", kubectl(t, "", "get", "ship/vega", "--output=jsonpath={.status.crew}"))
		_, err := s.kube.CoordinationV1().Leases("fleet-system").Get(t.Context(), "fleet-controllers", metav1.GetOptions{})
		noError(t, err)
	})
	s.testHandlers(t)
	t.Run("admission", func(t *testing.T) {
		if _, err := s.tryApply(t, "v1alpha1", "lost", "Atlantis"); !apierrors.IsForbidden(err) {
			t.Errorf("sailing to a closed port: got %v, want Forbidden", err)
		}
		kubectl(t, alphaPolicy, "create", "--validate=false", "--filename=-")
		pollUntil(t, "the policy rejects a v1 Ship", func() bool {
			_, err := s.ships("v1").Create(t.Context(), untypedShip("v1", "inland", "Madrid"), metav1.CreateOptions{DryRun: []string{metav1.DryRunAll}})
			return err != nil && strings.Contains(err.Error(), "Madrid has no port")
		})
	})
	t.Run("quota", func(t *testing.T) {
		const count = "count/ships.fleet.example.com"
		kubectl(t, "", "create", "quota", "ships", "--hard="+count+"=1")
		// This cluster has no controller that would count.
		kubectl(t, "", "patch", "quota/ships", "--subresource=status", `--patch={"status":{"hard":{"`+count+`":"1"},"used":{"`+count+`":"1"}}}`)
		defer kubectl(t, "", "delete", "quota/ships")
		pollUntil(t, "the quota rejects a Ship", func() bool {
			_, err := s.ships("v1").Create(t.Context(), untypedShip("v1", "second", "Oslo"), metav1.CreateOptions{DryRun: []string{metav1.DryRunAll}})
			return apierrors.IsForbidden(err) && strings.Contains(err.Error(), "exceeded quota")
		})
	})
	t.Run("the caBundle of a second version is restored", func(t *testing.T) {
		const name = "apiservice/v1alpha1.fleet.example.com"
		kubectl(t, "", "patch", name, "--type=merge", `--patch={"spec":{"caBundle":null}}`)
		kubectl(t, "", "wait", name, "--for=jsonpath={.spec.caBundle}", "--timeout=2m")
	})
	t.Run("doctor", func(t *testing.T) {
		pollUntil(t, "doctor finds both versions and no problems", func() bool {
			report, code := runFleet(t, "doctor", "--kubeconfig="+s.KubeconfigPath)
			t.Log(report)
			return code == 0 && strings.Contains(report, "registered for v1.fleet.example.com and v1alpha1.fleet.example.com") &&
				strings.Contains(report, "fleet reads from its etcd")
		})
	})
}

func startKubeAPIServer(t *testing.T) *rest.Config {
	t.Helper()
	cluster := &controlplane.Environment{UseExistingCluster: new(false), ControlPlaneStartTimeout: 2 * time.Minute, ControlPlaneStopTimeout: 2 * time.Minute}
	flags, err := envtest.FrontProxy(t.TempDir())
	noError(t, err)
	for name, value := range flags {
		cluster.ControlPlane.GetAPIServer().Configure().Set(name, value)
	}
	config, err := cluster.Start()
	noError(t, err)
	t.Cleanup(func() { noError(t, cluster.Stop()) })
	return config
}
