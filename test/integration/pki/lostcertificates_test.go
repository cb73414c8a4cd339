// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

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

// tableStates returns the column State of a table of IssuedCertificates, by name.
func (s server) tableStates(t *testing.T, path ...string) map[string]string {
	t.Helper()
	body, err := s.pki.RESTClient().Get().Resource("issuedcertificates").Suffix(path...).
		SetHeader("Accept", "application/json;as=Table;v=v1;g=meta.k8s.io").DoRaw(t.Context())
	require.NoError(t, err)
	var table metav1.Table
	require.NoError(t, json.Unmarshal(body, &table))
	column := slices.IndexFunc(table.ColumnDefinitions, func(c metav1.TableColumnDefinition) bool { return c.Name == "State" })
	states := map[string]string{}
	for _, row := range table.Rows {
		states[row.Cells[0].(string)] = row.Cells[column].(string)
	}
	return states
}

func TestTableShowsRetiredCertificates(t *testing.T) {
	t.Parallel()
	s := startRestorableServer(t)
	login, old := s.issue(t, loginSigner, "ada"), s.issue(t, servingSigner, "old")
	require.NoError(t, ts.DiffError(map[string]string{old.serial(): "Valid", login.serial(): "Valid"}, s.tableStates(t)))

	s.succeeds(t, "ca replace pinnace-serving")
	renewed := s.issue(t, servingSigner, "new")
	require.NoError(t, ts.DiffError(map[string]string{old.serial(): "Retired", login.serial(): "Valid", renewed.serial(): "Valid"}, s.tableStates(t)))
	require.NoError(t, ts.DiffError(map[string]string{old.serial(): "Retired"}, s.tableStates(t, old.serial())))
	require.NoError(t, ts.DiffError(map[string]string{old.serial(): "Retired"}, s.tableStates(t, old.serial(), "status")))
}

// The files are those that a server leaves if it is killed before it has written the new ca.crt.
func TestInterruptedReplacementOfALostKey(t *testing.T) {
	t.Parallel()
	s := startRestorableServer(t)
	s.kill(t)
	leaves := map[string][]byte{}
	for _, name := range []string{"serving.crt", "serving.key", "admin.crt", "admin.key"} {
		leaves[name] = readFile(t, s.dir, "pki", name)
	}
	s.moveAway(t, "pki/ca.key")
	s.run(t, "accept-loss", "--keys")
	s.start(t)
	s.kill(t)
	s.moveAway(t, "pki/ca.crt")
	require.NoError(t, os.RemoveAll(filepath.Join(s.dir, "pki/rotation.json")))
	for name, content := range leaves {
		require.NoError(t, os.WriteFile(filepath.Join(s.dir, "pki", name), content, 0o600))
	}
	s.start(t)
	require.NoError(t, s.withCredential(s.issue(t, loginSigner, "ada")).login(t.Context()))
}
