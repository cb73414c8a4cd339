// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package manifests

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// "helm upgrade --reuse-values" replaces the chart's defaults with the installed release's, so every newer value is nil.
func TestChartRendersWithReleasedValues(t *testing.T) {
	t.Parallel()
	released, err := os.ReadFile("testdata/released-values.yaml")
	require.NoError(t, err)
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, os.DirFS(chart)))
	require.NoError(t, os.WriteFile(filepath.Join(dir, "values.yaml"), released, 0o600))
	const features = "crl.enabled=true,acme.enabled=true"
	for _, set := range []string{
		"mode=renamed",
		"mode=takeover,serviceMonitor.enabled=true,backup.schedule=@daily,backup.volume.nfs.server=nas," + features,
		"mode=standalone," + features,
		"hostNetwork=true,policyParameters[0].resource=configmaps," + features,
	} {
		// Such an upgrade keeps the release's etcd image.
		arg := "--set=etcd.generateCertificates=false,etcd.image=etcd:released," + set
		got, err := helmTemplateOf(t, dir, arg)
		require.NoError(t, err)
		if diff := cmp.Diff(string(renderChart(t, arg)), string(got)); diff != "" {
			t.Errorf("%s (-current defaults +released defaults):\n%s", set, diff)
		}
	}
}
