// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kubegroups

// LongRunningSubresources returns the subresources that kube-apiserver exempts from its request timeout, in any API group.
func LongRunningSubresources() []string {
	return []string{"attach", "exec", "log", "portforward", "proxy"}
}
