// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package subprocess

import (
	"os/exec"
	"testing"
)

func TestExitCodes(t *testing.T) {
	for want, args := range map[int][]string{
		0:   {"true"},
		3:   {"sh", "-c", "exit 3"},
		126: {"./subprocess.go"},
		127: {"no-such-program"},
		137: {"sh", "-c", "kill -KILL $$"},
		143: {"sh", "-c", "kill -TERM $PPID; exec sleep 60"},
	} {
		got, err := Run(t.Context(), exec.Command(args[0], args[1:]...))
		if wantErr := want == 126 || want == 127; got != want || (err != nil) != wantErr {
			t.Errorf("%q: got %d and error %v, want %d", args, got, err, want)
		}
	}
}
