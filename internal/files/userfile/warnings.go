// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package userfile

import (
	"context"
	"fmt"

	"k8s.io/klog/v2"
)

// maxLoggedWarnings keeps a large generated file from flooding the log.
const maxLoggedWarnings = 100

// Warnings describe content that a parser skipped or corrected. They never quote a secret.
type Warnings []string

// Addf adds a warning about a line.
func (w *Warnings) Addf(line int, format string, args ...any) {
	*w = append(*w, fmt.Sprintf("line %d: ", line)+fmt.Sprintf(format, args...))
}

// Log logs the warnings about a file. It uses the error level because logr has no warning level.
func (w Warnings) Log(ctx context.Context, path string) {
	logger := klog.FromContext(ctx).WithValues("file", path)
	for i, warning := range w {
		if i == maxLoggedWarnings {
			logger.Error(nil, "Omitting further warnings about file", "count", len(w)-i)
			return
		}
		logger.Error(nil, "Loaded file with a warning", "warning", warning)
	}
}
