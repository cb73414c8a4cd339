// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package testserver

import (
	"context"
	"fmt"
	"os"
	"runtime"
	"testing"
	"time"

	encryptionconfig "k8s.io/apiserver/pkg/server/options/encryptionconfig/controller"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

// KubeconfigEnv is the environment variable that selects an existing server, such as a kube-apiserver, to test.
const KubeconfigEnv = "PINNACE_TEST_KUBECONFIG"

// shared holds the state that all tests in a package use. Main sets it before any test starts.
var shared struct { //nolint:gochecknoglobals // TestMain has no other way to pass state to tests
	config *rest.Config
	binary func() (string, error)
}

// Main starts the shared server, runs the tests and returns the exit code for TestMain.
func Main(ctx context.Context, m *testing.M) int {
	code, err := run(ctx, m)
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	return code
}

func run(ctx context.Context, m *testing.M) (int, error) {
	// Poll the encryption config every second. The default of one minute would stall the key rotation test.
	encryptionconfig.EncryptionConfigFileChangePollDuration = time.Second
	if External() {
		config, err := clientcmd.BuildConfigFromFlags("", os.Getenv(KubeconfigEnv))
		if err != nil {
			return 0, fmt.Errorf("loading %s: %w", KubeconfigEnv, err)
		}
		config.QPS = -1
		shared.config = config
		return m.Run(), nil
	}
	dir, err := os.MkdirTemp("", "pinnace-binary-")
	if err != nil {
		return 0, err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	shared.binary = buildOnce(ctx, dir)
	// Disable the controllers, because the expected responses come from a kube-apiserver that ran without
	// kube-controller-manager.
	environment := &envtest.Environment{Args: []string{"--controllers="}}
	if shared.config, err = environment.Start(ctx); err != nil {
		return 0, fmt.Errorf("starting the shared server: %w", err)
	}
	code := m.Run()
	if err := environment.Stop(ctx); err != nil {
		return 0, fmt.Errorf("stopping the shared server: %w", err)
	}
	return code, nil
}

// Config returns an administrator's client config for the shared server. Callers must not modify it.
func Config() *rest.Config { return shared.config }

// External reports whether KubeconfigEnv selects the shared server.
func External() bool { return os.Getenv(KubeconfigEnv) != "" }

// SkipIfExternal skips a test that applies only to a Pinnace server started by the tests.
func SkipIfExternal(t testing.TB, reason string) {
	t.Helper()
	if External() {
		t.Skipf("%s is set: %s", KubeconfigEnv, reason)
	}
}

// SkipUnlessLinux skips the test on other systems. feature names the Linux feature that the test needs.
func SkipUnlessLinux(t *testing.T, feature string) {
	t.Helper()
	if runtime.GOOS != "linux" {
		t.Skipf("not applicable: only Linux has %s", feature)
	}
}

// StartEnvironment starts an in-process server for one test and stops it when the test ends.
func StartEnvironment(t *testing.T, environment *envtest.Environment) *rest.Config {
	t.Helper()
	config, err := environment.Start(t.Context())
	require.NoError(t, err)
	t.Cleanup(func() {
		if err := environment.Stop(context.WithoutCancel(t.Context())); err != nil {
			t.Error(err)
		}
	})
	return config
}
