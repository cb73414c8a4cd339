// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package standin

import (
	"github.com/spf13/pflag"
)

// addIgnoredFlags adds the flags of kube-apiserver that cannot change a result. They have its types, so that a malformed value fails.
func addIgnoredFlags(flags *pflag.FlagSet) {
	// These concern connections to kubelets. A request that would need one fails.
	flags.String("kubelet-certificate-authority", "", "")
	flags.String("kubelet-client-certificate", "", "")
	flags.String("kubelet-client-key", "", "")
	flags.Uint("kubelet-port", 0, "")
	flags.StringSlice("kubelet-preferred-address-types", nil, "")
	flags.Uint("kubelet-read-only-port", 0, "")
	flags.Duration("kubelet-timeout", 0, "")
	flags.Int64("max-connection-bytes-per-sec", 0, "")

	// These only tune the server.
	flags.Int("apiserver-count", 0, "")
	flags.Int("default-watch-cache-size", 0, "")
	flags.Duration("etcd-count-metric-poll-period", 0, "")
	flags.Duration("etcd-db-metric-poll-interval", 0, "")
	flags.Duration("etcd-healthcheck-timeout", 0, "")
	flags.Duration("etcd-readycheck-timeout", 0, "")
	flags.Int64("lease-reuse-duration-seconds", 0, "")
	flags.Bool("permit-address-sharing", false, "")
	flags.Bool("permit-port-sharing", false, "")
}
