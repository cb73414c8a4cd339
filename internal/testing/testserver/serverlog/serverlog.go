// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package serverlog filters a server's log for tests. It is separate because cmd/pinnace/app's tests cannot import testserver.
package serverlog

import "regexp"

var machineWarning = regexp.MustCompile(`(?m)^E\d{4} [^"\n]*"[^"\n]*(took too long|slow fdatasync|disk is too small for the etcd quota).*\n`)

// WithoutMachineWarnings removes from a server's log the warnings about a slow machine or a small disk, which a test
// does not control.
func WithoutMachineWarnings(log string) string { return machineWarning.ReplaceAllString(log, "") }
