// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"path/filepath"
	"regexp"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// The new root has the subject of the lost one.
func TestCertificatesOfALostKeyAreRetired(t *testing.T) {
	t.Parallel()
	s := startRestorableServer(t)
	request := func(name string) {
		s.succeeds(t, "certificate request --approve --dns="+name+" "+filepath.Join(t.TempDir(), name))
	}
	request("old.test")
	key := func() string { return s.awaitKeys(t, "pinnace-serving", active)[0].ID }
	lost := key()
	s.kill(t)
	s.moveAway(t, servingDir)
	s.run(t, "accept-loss", "--keys")
	s.start(t)
	require.Until(t, "a new key", func() bool { return key() != lost })
	request("new.test")
	s.succeeds(t, "certificate list --state=retired", "old.test", "Retired")
	if got := s.succeeds(t, "certificate list --state=valid --signer="+servingSigner); !regexp.MustCompile(`^.*\n.*new.test .*\n$`).MatchString(got) {
		t.Errorf("want only the new certificate to be valid:\n%s", got)
	}
}
