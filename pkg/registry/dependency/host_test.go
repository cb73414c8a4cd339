// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package dependency

import (
	"errors"
	"testing"

	"k8s.io/client-go/rest"
)

func TestHostReturnsCopies(t *testing.T) {
	host := NewHost(&rest.Config{UserAgent: "original"})
	for range 2 {
		config, err := host.Config()
		if err != nil || config.UserAgent != "original" {
			t.Fatalf("got %v, %v, want the original", config, err)
		}
		config.UserAgent = "changed"
	}
	if _, err := (Host{}).Config(); !errors.Is(err, ErrNoHost) {
		t.Errorf("got %v, want ErrNoHost", err)
	}
}
