// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package codegen

import (
	"strings"
	"testing"

	"k8s.io/klog/v2"
)

func TestCatchFatal(t *testing.T) {
	err := catchFatal(func() error {
		klog.Fatal("invalid tag") //nolint:forbidigo // the upstream generators do this
		return nil
	})
	if err == nil || !strings.Contains(err.Error(), "invalid tag") {
		t.Errorf("got %v, want the logged message", err)
	}
}
