// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kubekinds_test

import (
	"testing"

	kubeoptions "k8s.io/kubernetes/pkg/kubeapiserver/options"

	"github.com/pinnace-io/pinnace/internal/files/userfile/configcheck"
)

// This test is not in package configcheck, because the go.sum of every custom server would then need the plugins' dependencies.
func TestAdmissionConfigurationCanNameEveryPlugin(t *testing.T) {
	t.Parallel()
	for _, name := range kubeoptions.AllOrderedPlugins {
		content := "apiVersion: apiserver.config.k8s.io/v1\nkind: AdmissionConfiguration\nplugins: [name: " + name + "]"
		if err := configcheck.Admission([]byte(content), nil); err != nil {
			t.Error(err)
		}
	}
}
