// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package dependency

import (
	"errors"

	"k8s.io/client-go/rest"
)

// ErrNoHost is the error of Host.Config in standalone mode.
var ErrNoHost = errors.New("there is no host cluster in standalone mode")

// Host is the cluster that a server extends in aggregated mode. Every server provides one before it opens the other
// dependencies. In standalone mode, it is the zero value.
type Host struct{ config *rest.Config }

// NewHost returns the Host that config connects to.
func NewHost(config *rest.Config) Host { return Host{config} }

// Config returns a copy of the configuration from --kubeconfig or from the pod's service account, or ErrNoHost.
func (h Host) Config() (*rest.Config, error) {
	if h.config == nil {
		return nil, ErrNoHost
	}
	return rest.CopyConfig(h.config), nil
}
