// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package docs

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestKubeletPage(t *testing.T) {
	t.Parallel()
	require.Long(t)
	assets, err := kube.Assets()
	if err != nil {
		t.Skip(err)
	}
	if _, err := os.Stat(filepath.Join(assets, "kubelet")); err != nil {
		t.Skipf(`run "make kube-binaries" without KUBEBUILDER_ASSETS: %v`, err)
	}
	page{path: authenticationPage, from: kubeletHeading, tools: []string{"openssl"}, programs: assets, usesCLI: true}.run(t)
}
