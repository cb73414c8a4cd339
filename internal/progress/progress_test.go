// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package progress_test

import (
	"bytes"
	"testing"

	"k8s.io/klog/v2"
	"k8s.io/klog/v2/textlogger"

	"github.com/pinnace-io/pinnace/internal/progress"
)

func TestIsEntry(t *testing.T) {
	t.Parallel()
	var entry bytes.Buffer
	plain := textlogger.NewLogger(textlogger.NewConfig(textlogger.Output(&entry)))
	for _, test := range []struct {
		name   string
		logger klog.Logger
		value  string
		want   bool
	}{
		{"progress", progress.Logger(klog.NewContext(t.Context(), plain)), "widgets", true},
		{"no name", plain, "widgets", false},
		{"another name", plain.WithName("progressive"), "widgets", false},
		{"the name in a value", plain, ` logger="progress"`, false},
	} {
		entry.Reset()
		test.logger.Info("Reading", "resource", test.value)
		if got := progress.IsEntry(entry.Bytes()); got != test.want {
			t.Errorf("%s: IsEntry(%q) = %t, want %t", test.name, entry.String(), got, test.want)
		}
	}
}
