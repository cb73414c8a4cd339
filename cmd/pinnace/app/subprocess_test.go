// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"os"
	"os/exec"
	"os/signal"
	"syscall"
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
		got, err := runSubprocess(t.Context(), exec.Command(args[0], args[1:]...))
		if wantErr := want == 126 || want == 127; got != want || (err != nil) != wantErr {
			t.Errorf("%q: got %d and error %v, want %d", args, got, err, want)
		}
	}
}

// The command counts its interrupts until SIGTERM, which is passed on after them.
func TestInterruptArrivesOnce(t *testing.T) {
	const variable = "SUBPROCESS_TEST_TARGET"
	if os.Getenv(variable) != "" {
		// Stopping this process keeps a second interrupt from merging with the first.
		code, _ := runSubprocess(t.Context(), exec.Command("sh", "-c", `n=10; trap 'n=$((n + 1))' INT; trap 'exit $n' TERM
			kill -STOP $PPID; eval "kill -INT $`+variable+`"; kill -CONT $PPID
			until [ $n -gt 10 ]; do sleep 0.05; done
			sleep 0.2; kill -TERM $PPID; while :; do sleep 0.05; done`))
		os.Exit(code)
	}
	signal.Notify(make(chan os.Signal, 1), syscall.SIGINT) // a background job would pass on that it ignores the signal
	for _, target := range []string{"0", "$PPID"} {
		self := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$")
		self.Env, self.SysProcAttr = append(os.Environ(), variable+"="+target), &syscall.SysProcAttr{Setpgid: true}
		if code, err := exitCode(self.Run()); code != 11 {
			t.Errorf("kill -INT %s: got %d interrupts and error %v, want 1", target, code-10, err)
		}
	}
}
