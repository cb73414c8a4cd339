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
)

// takeoverFlags returns the flags that kind derives from artifacts/kind/takeover.yaml.
func takeoverFlags(t *testing.T) (apiServer, controllerManager []string) {
	t.Helper()
	data, err := os.ReadFile("../../../artifacts/kind/takeover.yaml")
	if err != nil {
		t.Fatal(err)
	}
	var config struct {
		RuntimeConfig        map[string]string
		FeatureGates         map[string]bool
		KubeadmConfigPatches []string
	}
	if err := yaml.Unmarshal(data, &config); err != nil {
		t.Fatal(err)
	}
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
		if err := yaml.Unmarshal([]byte(text), &patch); err != nil {
			t.Fatal(err)
		}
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
	cluster := &kube.Cluster{Args: kube.HostArgs(apiServerFlags...)}
	if err := cluster.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := cluster.Stop(context.WithoutCancel(t.Context())); err != nil {
			t.Error(err)
		}
	})
	config, err := cluster.User("admin", "system:masters")
	if err != nil {
		t.Fatal(err)
	}
	client := kubernetes.NewForConfigOrDie(config)
	eventually(t, func(ctx context.Context) error {
		_, err := client.CoreV1().Services("default").Get(ctx, "kubernetes", metav1.GetOptions{})
		return err
	})

	manifests, err := os.ReadFile("../../../artifacts/components/takeover/apiservices.yaml")
	if err != nil {
		t.Fatal(err)
	}
	for apiService := range strings.SplitSeq(string(manifests), "\n---\n") {
		mustSend(t, config, call{method: http.MethodPost, path: "/apis/apiregistration.k8s.io/v1/apiservices", body: apiService})
	}
	eventually(t, func(context.Context) error {
		if got := send(t, config, call{path: "/apis/certificates.k8s.io/v1"}); got.code != http.StatusServiceUnavailable {
			return fmt.Errorf("discovery returned %d, want 503", got.code)
		}
		return nil
	})

	if err := cluster.StartControllerManager(t.Context(), controllerManagerFlags...); err != nil {
		t.Fatal(err)
	}
	// /healthz passes before the controllers are built. The service account shows that they run.
	eventually(t, func(ctx context.Context) error {
		_, err := client.CoreV1().ServiceAccounts("default").Get(ctx, "default", metav1.GetOptions{})
		return err
	})
}
