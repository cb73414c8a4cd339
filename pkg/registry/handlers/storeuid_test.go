// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package handlers_test

import (
	"strings"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// An apply would take a row without a UID for a missing object, and overwrite it.
func TestRowsNeedAUID(t *testing.T) {
	f := newFixture(t, nil)
	_, err := f.good.Create(f.ctx, colored("old", "red"))
	require.NoError(t, err)
	if err := f.put(colored("old", "blue")); err == nil || !strings.Contains(err.Error(), "without metadata.uid") {
		t.Errorf("got %v, want an error about the UID", err)
	}
	f.wantRevision(2)
}
