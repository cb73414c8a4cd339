// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package manifests

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

// Helm removes a value that is null, as a key without content in a values file is. The schema does not require these.
func TestChartRendersWithoutOptionalValues(t *testing.T) {
	t.Parallel()
	const (
		features = "crl.enabled=true,acme.enabled=true"
		missing  = "--set=securePort=null,crl.containerPort=null,acme.containerPort=null,priorityLevels=null,apiService=null," +
			"serviceAccount=null,podDisruptionBudget=null,etcd.podDisruptionBudget=null,monitoring=null"
	)
	for _, set := range []string{
		"mode=renamed",
		"mode=takeover,serviceMonitor.enabled=true,backup.schedule=@daily,backup.volume.nfs.server=nas," + features,
		"mode=standalone," + features,
		"hostNetwork=true,policyParameters[0].resource=configmaps," + features,
	} {
		arg := "--set=etcd.generateCertificates=false," + set
		if diff := cmp.Diff(string(renderChart(t, arg)), string(renderChart(t, arg, missing))); diff != "" {
			t.Errorf("%s (-with the defaults +without them):\n%s", set, diff)
		}
	}
}
