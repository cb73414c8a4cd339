// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package progress marks the log entries that report long work or an administrator's change, which the server prints at any verbosity.
package progress

import (
	"bytes"
	"context"

	"k8s.io/klog/v2"
)

const loggerName = "progress"

// Logger returns the logger for progress. The context's logger must have no name.
func Logger(ctx context.Context) klog.Logger {
	return klog.FromContext(ctx).WithName(loggerName)
}

// IsEntry reports whether Logger wrote an entry in the text format.
func IsEntry(entry []byte) bool {
	return bytes.Contains(entry, []byte(` logger="`+loggerName+`"`))
}
