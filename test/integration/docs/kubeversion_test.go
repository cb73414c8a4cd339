// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package docs

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestTestClusterReportsTheEmulatedVersion(t *testing.T) {
	chart := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(chart, "Chart.yaml"),
		[]byte("{apiVersion: v2, name: a, version: 1.0.0, kubeVersion: '>=1.36.0-0'}"), 0o600))
	runWithTestClusters(t, consoleStep{
		command: `pinnace test-cluster --nodes=1 --emulated-version=1.34 sh -c '
			helm install a ` + chart + ` 2>&1 | grep -o "incompatible with Kubernetes v1.34.0"
			kubectl get --raw /version | grep -o "\"minor\": *\"34\"" | tr -d " "
			kubectl get nodes --no-headers | grep -o "v1.*"'`,
		output: "incompatible with Kubernetes v1.34.0\n\"minor\":\"34\"\nv1.34.0\n",
	})
}
