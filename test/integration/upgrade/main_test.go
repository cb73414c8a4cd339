// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package upgrade

import (
	"context"
	"os"
	"testing"

	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

// TestMain lets the tests share one build of the pinnace binary.
func TestMain(m *testing.M) { os.Exit(ts.Main(context.Background(), m)) }
