// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package daemonset tests the DaemonSet and ControllerRevision APIs: defaults, validation, patches and kubectl.
package daemonset
