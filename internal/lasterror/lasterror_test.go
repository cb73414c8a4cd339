// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package lasterror

import (
	"errors"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestChanged(t *testing.T) {
	var last Tracker
	var got []bool
	for _, err := range []error{nil, errors.New("a"), errors.New("a"), errors.New("b"), nil, nil, errors.New("b")} {
		got = append(got, last.Changed(err))
	}
	if diff := cmp.Diff([]bool{false, true, false, true, true, false, true}, got); diff != "" {
		t.Errorf("changes (-want +got):\n%s", diff)
	}
}
