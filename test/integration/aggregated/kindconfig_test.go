// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"sigs.k8s.io/yaml"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// takeoverFlags returns the flags that kind derives from artifacts/kind/takeover.yaml.
func takeoverFlags(t *testing.T) (apiServer, controllerManager []string) {
	t.Helper()
	data, err := os.ReadFile("../../../artifacts/kind/takeover.yaml")
	require.NoError(t, err)
	var config struct {
		RuntimeConfig        map[string]string
		FeatureGates         map[string]bool
		KubeadmConfigPatches []string
	}
	require.NoError(t, yaml.Unmarshal(data, &config))
	for api, value := range config.RuntimeConfig {
		apiServer = append(apiServer, fmt.Sprintf("--runtime-config=%s=%s", api, value))
	}
	for gate, enabled := range config.FeatureGates {
		flag := fmt.Sprintf("--feature-gates=%s=%t", gate, enabled)
		apiServer, controllerManager = append(apiServer, flag), append(controllerManager, flag)
	}
	for _, text := range config.KubeadmConfigPatches {
		var patch struct {
			ControllerManager struct{ ExtraArgs map[string]string }
		}
		require.NoError(t, yaml.Unmarshal([]byte(text), &patch))
		for name, value := range patch.ControllerManager.ExtraArgs {
			controllerManager = append(controllerManager, fmt.Sprintf("--%s=%s", name, value))
		}
	}
	return apiServer, controllerManager
}

// The control plane creates Pinnace's pods, so it has to start while Pinnace is down.
func TestTakeoverHostStartsWithoutPinnace(t *testing.T) {
	t.Parallel()
	needCluster(t)
	apiServerFlags, controllerManagerFlags := takeoverFlags(t)
	cluster := &kube.Cluster{Args: kube.KubeadmArgs(apiServerFlags...)}
	err := cluster.Start(t.Context())
	t.Cleanup(func() {
		if err := cluster.Stop(context.WithoutCancel(t.Context())); err != nil {
			t.Error(err)
		}
	})
	// Confirm the reason for which this host skips the takeover tests.
	if want := "cannot set feature gate PodCertificateRequest to false"; !shared.allowsTakeover && (err == nil || !strings.Contains(err.Error(), want)) {
		t.Fatalf("got %v, want %q", err, want)
	}
	needTakeover(t)
	require.NoError(t, err)
	config, err := cluster.User("admin", "system:masters")
	require.NoError(t, err)
	client := kubernetes.NewForConfigOrDie(config)
	require.Eventually(t, func() error {
		_, err := client.CoreV1().Services("default").Get(t.Context(), "kubernetes", metav1.GetOptions{})
		return err
	})

	manifests, err := os.ReadFile("../../../artifacts/components/takeover/apiservices.yaml")
	require.NoError(t, err)
	for apiService := range strings.SplitSeq(string(manifests), "\n---\n") {
		mustSend(t, config, call{method: http.MethodPost, path: "/apis/apiregistration.k8s.io/v1/apiservices", body: apiService})
	}
	require.Eventually(t, func() error {
		if got := send(t, config, call{path: "/apis/certificates.k8s.io/v1"}); got.code != http.StatusServiceUnavailable {
			return fmt.Errorf("discovery returned %d, want 503", got.code)
		}
		return nil
	})

	require.NoError(t, cluster.StartControllerManager(t.Context(), controllerManagerFlags...))
	// /healthz passes before the controllers start, so wait until a controller has created the default service account.
	require.Eventually(t, func() error {
		_, err := client.CoreV1().ServiceAccounts("default").Get(t.Context(), "default", metav1.GetOptions{})
		return err
	})
}
