// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certfiles

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestSwapOfLinksInterruptedAtEachStep(t *testing.T) {
	t.Parallel()
	before, after := newPair(t), newPair(t)
	for done := range swapStepCount + 1 {
		s, targets := Set(filepath.Join(t.TempDir(), "web")), Set(filepath.Join(t.TempDir(), "target"))
		write(t, targets.Key(), before.KeyPEM, 0o640)
		write(t, targets.Certificate(), before.CertPEM, 0o644)
		write(t, s.NextKey(), after.KeyPEM, 0o600)
		relative, err := filepath.Rel(filepath.Dir(string(s)), targets.Key())
		links := map[string]string{s.Key(): relative, s.Certificate(): targets.Certificate()}
		for path, target := range links {
			err = errors.Join(err, os.Symlink(target, path))
		}
		for _, step := range s.swapSteps(filesFor(t, s, after))[:done] {
			err = errors.Join(err, step())
		}
		interrupted, pairErr := userfile.ReadKeyPair(s.Certificate(), s.Key())
		if err := errors.Join(err, pairErr, s.Prepare(t.Context())); err != nil {
			t.Fatalf("after %d steps: %v", done, err)
		}
		recovered, err := userfile.ReadKeyPair(targets.Certificate(), targets.Key())
		if err != nil || !recovered.Leaf.Equal(interrupted.Leaf) {
			t.Fatalf("after %d steps and recovery, the link targets hold a different key pair than before recovery: %v", done, err)
		}
		for path, want := range links {
			if got, err := os.Readlink(path); got != want {
				t.Errorf("after %d steps and recovery, %s links to %q, want %q: %v", done, path, got, want, err)
			}
		}
		if got := listing(t, targets)["target.key"]; got != 0o640 {
			t.Errorf("after %d steps and recovery, the key has mode %v, want 0640", done, got)
		}
	}
}

func TestSharedKeyIsNotSwapped(t *testing.T) {
	t.Parallel()
	pair, dir := newPair(t), t.TempDir()
	web, mail := Set(filepath.Join(dir, "web")), Set(filepath.Join(dir, "mail"))
	write(t, web.Key(), pair.KeyPEM, 0o600)
	write(t, web.Certificate(), pair.CertPEM, 0o644)
	write(t, mail.Certificate(), pair.CertPEM, 0o644)
	require.NoError(t, os.Symlink("web.key", mail.Key()))
	for _, s := range []Set{web, mail} {
		if err := s.CanSwap(); err == nil || !strings.Contains(err.Error(), "is also the key of") {
			t.Errorf("%s: got %v, want an error about the shared key", s, err)
		}
	}
}
