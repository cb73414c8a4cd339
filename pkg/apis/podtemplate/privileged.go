// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package podtemplate

import (
	"fmt"

	"k8s.io/kubernetes/pkg/capabilities"
)

// AllowPrivileged sets whether templates may have privileged containers, like kube-apiserver's --allow-privileged.
// Upstream's setting is process-wide and can be set only once, so a later call with a different value fails. If
// validation runs before the first call, privileged containers are rejected.
//
// A server does not need this call: its --allow-privileged applies through the context of [Template.Validate].
func AllowPrivileged(allow bool) error {
	capabilities.Setup(allow, 0)
	if got := capabilities.Get().AllowPrivileged; got != allow {
		return fmt.Errorf("--allow-privileged=%t conflicts with an earlier server or call in this process, which set it to %t; the setting is process-wide", allow, got)
	}
	return nil
}
