// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package envtest

import "github.com/pinnace-io/pinnace/internal/envtest/launcher"

// FrontProxy writes a front-proxy CA and client certificate, valid for one year, to dir. kube-apiserver uses them to
// authenticate to extension API servers. FrontProxy returns the corresponding kube-apiserver flags, keyed by name
// without leading dashes. With controller-runtime's envtest, set them before calling its Start:
//
//	for name, value := range flags {
//		cluster.ControlPlane.GetAPIServer().Configure().Set(name, value)
//	}
//
// dir is created if necessary and must exist for as long as kube-apiserver runs. Anyone who can read it can
// impersonate any user to the extension API servers.
func FrontProxy(dir string) (map[string]string, error) {
	return launcher.FrontProxy(dir)
}
