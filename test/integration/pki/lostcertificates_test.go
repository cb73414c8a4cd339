// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"bytes"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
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

func TestOneCommandAcceptsALostKeyFile(t *testing.T) {
	t.Parallel()
	for _, dir := range []string{servingDir, "pki"} {
		t.Run(filepath.Base(dir), func(t *testing.T) {
			t.Parallel()
			s := startRestorableServer(t)
			s.kill(t)
			root, intact := readFile(t, s.dir, dir, "ca.crt"), readFile(t, s.dir, "pki/authorities/pinnace-client/ca.crt")
			s.moveAway(t, dir+"/ca.key")
			_, output := ts.RunFailing(t, "standalone", "--secure-port=0", "--data-dir="+s.dir)
			wantMessages(t, output, dir+"/ca.key in the data directory is missing", `"pinnace accept-loss --keys"`)
			if strings.Contains(output, "--signers-config") {
				t.Errorf("the error names a flag that was not passed: %s", output)
			}

			s.run(t, "accept-loss", "--keys")
			s.start(t)
			s.succeeds(t, "certificate request --approve --dns=new.test "+filepath.Join(t.TempDir(), "new"))
			archive := s.backUp(t)
			s.kill(t)
			wantMessages(t, s.process.Stderr.String(), "Applied", "accept-loss", "ca.crt.lost-")
			if bytes.Equal(root, readFile(t, s.dir, dir, "ca.crt")) {
				t.Error("the CA still has the root of the lost key")
			}
			require.NoError(t, ts.DiffError(intact, readFile(t, s.dir, "pki/authorities/pinnace-client/ca.crt")))
			kept, err := filepath.Glob(filepath.Join(s.dir, dir, "ca.crt.lost-*"))
			require.NoError(t, err)
			require.NoError(t, ts.DiffError(1, len(kept)))
			content, err := os.ReadFile(kept[0])
			require.NoError(t, err)
			require.NoError(t, ts.DiffError(root, content))

			s.run(t, "restore", archive, "--overwrite")
			s.start(t)
		})
	}
}
