// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package testserver

import (
	"fmt"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// Timeout bounds each wait for a watch event or a command. It is long so that tests pass on a busy machine.
const Timeout = require.Timeout

// DiffError returns an error that shows how got differs from want, or nil if they are equal.
func DiffError(want, got any) error {
	if diff := cmp.Diff(want, got); diff != "" {
		return fmt.Errorf("(-want +got):\n%s", diff)
	}
	return nil
}
