// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package podtemplate

import (
	"fmt"

	"k8s.io/kubernetes/pkg/capabilities"
)

// AllowPrivileged says whether templates may have privileged containers, as the flag --allow-privileged of
// kube-apiserver does. Upstream keeps that for the process: the first call counts, and one that says something else
// fails. Without a call before the first validation they are refused.
func AllowPrivileged(allow bool) error {
	capabilities.Setup(allow, 0)
	if got := capabilities.Get().AllowPrivileged; got != allow {
		return fmt.Errorf("--allow-privileged=%t conflicts with an earlier server in this process, which set it to %t; the setting is process-wide", allow, got)
	}
	return nil
}
