// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

const (
	servingDir = "pki/authorities/pinnace-serving"
	claimFile  = "pki/database.json"
)

func (s *restorableServer) wantNoStart(t *testing.T, flag string, moreArgs ...string) {
	t.Helper()
	_, output := ts.RunFailing(t, s.commandLine(moreArgs...)...)
	wantMessages(t, output, `"pinnace restore"`, `"pinnace accept-loss `+flag+`"`)
}

// moveAway renames a file of the data directory. The result puts it back, which fails if a server has created it meanwhile.
func (s *restorableServer) moveAway(t *testing.T, name string) (putBack func()) {
	t.Helper()
	path, kept := filepath.Join(s.dir, name), filepath.Join(t.TempDir(), "kept")
	require.NoError(t, os.Rename(path, kept))
	return func() {
		t.Helper()
		require.NoError(t, os.Rename(kept, path))
	}
}

// exchange puts a copy of a directory in the place of one in the data directory.
func (s *restorableServer) exchange(t *testing.T, name, other string) (putBack func()) {
	t.Helper()
	restore := s.moveAway(t, name)
	require.NoError(t, os.CopyFS(filepath.Join(s.dir, name), os.DirFS(other)))
	return func() {
		t.Helper()
		require.NoError(t, os.RemoveAll(filepath.Join(s.dir, name)))
		restore()
	}
}

// overwriteKey copies the certificate and the key of another server's CA, but leaves rotation.json.
func (s *restorableServer) overwriteKey(t *testing.T, dir string, other *restorableServer) {
	t.Helper()
	for _, name := range []string{"ca.crt", "ca.key"} {
		require.NoError(t, os.WriteFile(filepath.Join(s.dir, dir, name), readFile(t, other.dir, dir, name), 0o600))
	}
}

func (s *restorableServer) revokeAdmin(t *testing.T) credential {
	t.Helper()
	admin := newCredential(t, readFile(t, s.dir, "pki/admin.crt"), readFile(t, s.dir, "pki/admin.key"))
	s.mustRevoke(t, admin)
	require.Until(t, "a new administrator", func() bool {
		current, err := os.ReadFile(filepath.Join(s.dir, "pki/admin.crt"))
		return err == nil && !bytes.Equal(current, admin.certPEM)
	})
	return admin
}

// newReplica copies the files that the manual names.
func (s *restorableServer) newReplica(t *testing.T) *restorableServer {
	t.Helper()
	replica := &restorableServer{dir: t.TempDir(), args: s.args}
	require.NoError(t, os.Mkdir(filepath.Join(replica.dir, "pki"), 0o700))
	for _, name := range []string{"pki/ca.crt", "pki/ca.key", "pki/rotation.json"} {
		require.NoError(t, os.WriteFile(filepath.Join(replica.dir, name), readFile(t, s.dir, name), 0o600))
	}
	return replica
}

func etcdFlag(etcd *clientv3.Client) string { return "--etcd-servers=" + etcd.Endpoints()[0] }

func TestLostDatabaseRevivesNoCertificate(t *testing.T) {
	t.Parallel()
	s := startRestorableServer(t)
	admin := s.revokeAdmin(t)
	s.kill(t)
	external := etcdFlag(ts.StartEtcd(t))

	s.refuses(t, "add "+moveFlag, external)
	s.wantNoStart(t, "--database", "--etcd-prefix=/other")
	putBack := s.moveAway(t, "etcd")
	s.wantNoStart(t, "--database")
	putBack()

	t.Log("Keys without a claim, as of an earlier release")
	putBack = s.moveAway(t, claimFile)
	s.refuses(t, "add "+moveFlag, external)
	putBack()

	t.Log("Accepting another loss does not help")
	s.run(t, "accept-loss", "--keys")
	s.refuses(t, "add "+moveFlag, external)

	s.start(t)
	s.withCredential(admin).wantUnauthorized(t)
	_, output := ts.RunFailing(t, "accept-loss", "--database", "--data-dir="+s.dir)
	wantMessages(t, output, "in use")
	s.kill(t)

	wantMessages(t, s.run(t, "accept-loss", "--database"), "valid again")
	s.args = []string{external}
	s.start(t)
	require.NoError(t, s.withCredential(admin).login(t.Context()))
	s.kill(t)

	t.Log("The command applies once, and the previous database now lacks revocations too")
	s.args = nil
	s.wantNoStart(t, "--database")
}

func TestLostKeyReplacesNoCA(t *testing.T) {
	t.Parallel()
	other := startRestorableServer(t)
	other.kill(t)
	s := startRestorableServer(t)
	outdated := t.TempDir()
	require.NoError(t, os.CopyFS(outdated, os.DirFS(filepath.Join(s.dir, servingDir))))
	s.replaceKey(t, "pinnace-serving")
	key, roots := s.awaitKeys(t, "pinnace-serving", active)[0].ID, s.trustBundle(t, servingSigner)
	s.kill(t)

	for _, name := range []string{servingDir, "pki"} {
		putBack := s.moveAway(t, name)
		s.wantNoStart(t, "--keys")
		putBack()
	}
	for _, replacement := range []string{filepath.Join(other.dir, servingDir), outdated} {
		putBack := s.exchange(t, servingDir, replacement)
		s.wantNoStart(t, "--keys --database")
		putBack()
	}
	putBack := s.exchange(t, "pki", filepath.Join(other.dir, "pki"))
	s.wantNoStart(t, "--database")
	s.moveAway(t, claimFile)
	s.wantNoStart(t, "--keys --database")
	putBack()

	t.Log("A CA that is not configured blocks nothing, but is remembered")
	putBack = s.moveAway(t, servingDir)
	s.args = []string{signersFlag(t, "signers: []")}
	s.start(t)
	s.kill(t)
	s.args = []string{"--signers-config="}
	s.wantNoStart(t, "--keys")
	putBack()

	t.Log("A missing certificate is no loss")
	require.NoError(t, os.Remove(filepath.Join(s.dir, "pki/authorities/pinnace-client/ca.crt")))
	s.start(t)
	require.NoError(t, ts.DiffError(key, s.awaitKeys(t, "pinnace-serving", active)[0].ID))
	require.NoError(t, ts.DiffError(roots, s.trustBundle(t, servingSigner)))
	s.kill(t)

	s.moveAway(t, servingDir)
	s.run(t, "accept-loss", "--keys")
	s.start(t)
	require.Until(t, "a new root", func() bool { return !bytes.Equal(roots, s.trustBundle(t, servingSigner)) })
	s.kill(t)
	s.moveAway(t, servingDir)
	s.wantNoStart(t, "--keys")
}

func TestUnknownKeyNeedsBothLosses(t *testing.T) {
	t.Parallel()
	old := startRestorableServer(t)
	admin := old.revokeAdmin(t)
	old.kill(t)
	s := startRestorableServer(t)
	s.kill(t)
	for _, name := range []string{"pki/ca.crt", "pki/ca.key", "pki/rotation.json"} {
		require.NoError(t, os.WriteFile(filepath.Join(s.dir, name), readFile(t, old.dir, name), 0o600))
	}
	for _, name := range []string{"serving.crt", "serving.key", "admin.crt", "admin.key"} {
		s.moveAway(t, "pki/"+name)
	}
	wantMessages(t, s.run(t, "accept-loss", "--keys"), "lack the revocations")
	s.wantNoStart(t, "--keys --database")
	s.run(t, "accept-loss", "--keys", "--database")
	s.start(t)
	require.NoError(t, s.withCredential(admin).login(t.Context()))
}

// From the first rotation on, rotation.json names a CA's key. That must not make a key that overwrites it look like its successor.
func TestOverwrittenKeyIsNoSuccessor(t *testing.T) {
	t.Parallel()
	for authority, dir := range map[string]string{"pinnace": "pki", "pinnace-serving": servingDir} {
		t.Run(authority, func(t *testing.T) {
			t.Parallel()
			other := startRestorableServer(t)
			other.kill(t)
			s := startRestorableServer(t)
			s.patchAuthority(t, authority, `{"rotateKeyID":%q,"publishFor":"1h"}`, s.awaitKeys(t, authority, active)[0].ID)
			s.awaitKeys(t, authority, active, pending)
			s.kill(t)
			s.overwriteKey(t, dir, other)
			for range 2 {
				s.wantNoStart(t, "--keys --database")
			}
			s.run(t, "accept-loss", "--keys", "--database")
			for range 2 {
				s.start(t)
				s.kill(t)
			}
		})
	}
}

// A restore keeps a key that a user has swapped in, perhaps after a leak, so the error must name the step before it.
func TestRestoreAfterOverwrittenKey(t *testing.T) {
	t.Parallel()
	other := startRestorableServer(t)
	other.kill(t)
	s := startRestorableServer(t)
	s.patchAuthority(t, "pinnace", `{"rotateKeyID":%q,"publishFor":"1h"}`, s.awaitKeys(t, "pinnace", active)[0].ID)
	s.awaitKeys(t, "pinnace", active, pending)
	archive := s.backUp(t)
	for _, dir := range []string{"pki", servingDir} { // with and without rotation.json
		s.kill(t)
		want := readFile(t, s.dir, dir, "ca.crt")
		s.overwriteKey(t, dir, other)
		_, output := ts.RunFailing(t, append([]string{"standalone", "--secure-port=0", "--data-dir=" + s.dir}, s.args...)...)
		wantMessages(t, output, `move the present key away and run "pinnace restore"`)
		s.moveAway(t, dir+"/ca.key")
		s.run(t, "restore", archive, "--overwrite")
		s.start(t)
		if !bytes.Equal(readFile(t, s.dir, dir, "ca.crt"), want) {
			t.Errorf("%s lacks the backup's CA", dir)
		}
	}
}

func TestOverwrittenKeyStaysOutOfEtcd(t *testing.T) {
	t.Parallel()
	other := startRestorableServer(t)
	other.kill(t)
	s := startRestorableServer(t, etcdFlag(ts.StartEtcd(t)))
	s.kill(t)
	// A new replica gets the CA from etcd.
	sharedCA := func() []byte {
		replica := s.newReplica(t)
		replica.start(t)
		replica.kill(t)
		return readFile(t, replica.dir, servingDir, "ca.crt")
	}
	want := readFile(t, s.dir, servingDir, "ca.crt")
	s.overwriteKey(t, servingDir, other)
	s.wantNoStart(t, "--keys --database")
	if !bytes.Equal(sharedCA(), want) {
		t.Fatal("a replica that did not start has replaced the key of the others")
	}

	s.run(t, "accept-loss", "--keys", "--database")
	s.start(t)
	if !bytes.Equal(sharedCA(), readFile(t, other.dir, servingDir, "ca.crt")) {
		t.Error("the accepted key has not reached the other replicas")
	}
}

func TestMissingKeyIsNoticedWithoutItsRecord(t *testing.T) {
	t.Parallel()
	for _, way := range []string{"restore", "accepted loss of the database"} {
		t.Run(way, func(t *testing.T) {
			t.Parallel()
			s := startRestorableServer(t, signersFlag(t, "signers: []"))
			archive := s.backUp(t)
			s.kill(t)
			s.args = []string{"--signers-config="}
			s.start(t)
			s.kill(t)
			s.moveAway(t, servingDir)
			if way == "restore" {
				s.run(t, "restore", archive, "--overwrite")
			} else {
				s.moveAway(t, "etcd")
				s.run(t, "accept-loss", "--database")
			}
			s.wantNoStart(t, "--keys")
			s.run(t, "accept-loss", "--keys")
			s.start(t)
		})
	}
}

func TestRestoreDropsAnAcceptance(t *testing.T) {
	t.Parallel()
	s := startRestorableServer(t)
	s.kill(t)
	wantMessages(t, s.run(t, "accept-loss", "--database"), "if the CA keys had another database")
	s.run(t, "restore", s.backUp(t), "--overwrite")
	s.moveAway(t, "etcd")
	s.wantNoStart(t, "--database")
}

func TestCopyFromBeforeARestoreIsRefused(t *testing.T) {
	t.Parallel()
	s := startRestorableServer(t)
	archive := s.backUp(t)
	s.kill(t)
	restore := func() {
		s.run(t, "restore", archive, "--overwrite")
		s.start(t)
		s.kill(t)
	}
	restore()
	outdated := t.TempDir()
	require.NoError(t, os.CopyFS(outdated, os.DirFS(filepath.Join(s.dir, "etcd"))))
	restore()
	s.exchange(t, "etcd", outdated)
	s.wantNoStart(t, "--database")

	s.run(t, "bump-revision")
	s.start(t)
	s.kill(t)
	claim := string(readFile(t, s.dir, claimFile))
	s.start(t)
	require.NoError(t, ts.DiffError(claim, string(readFile(t, s.dir, claimFile))))
}

func TestProvidedCAIsNotReplacedByAGeneratedOne(t *testing.T) {
	t.Parallel()
	ca, err := servercerts.NewCA(servercerts.CertificateConfig{Name: "corp", NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(time.Hour)})
	require.NoError(t, err)
	files := fmt.Sprintf("certificateFile: %q, keyFile: %q", writeFile(t, ca.CertPEM), writeFile(t, ca.KeyPEM))
	s := startRestorableServer(t, signersFlag(t, "authorities: [{name: corp, "+files+"}]"))
	s.kill(t)
	s.wantNoStart(t, "--keys", signersFlag(t, "authorities: [{name: corp}]"))
}

func TestRestoreEndsALoss(t *testing.T) {
	t.Parallel()
	s := startRestorableServer(t)
	revoked := s.issue(t, loginSigner, "mallory")
	s.mustRevoke(t, revoked)
	archive := s.backUp(t)
	s.kill(t)
	for _, lost := range []string{"etcd", "pki"} {
		s.moveAway(t, lost)
		s.run(t, "restore", archive, "--overwrite")
		s.start(t)
		s.withCredential(revoked).wantUnauthorized(t)
		s.kill(t)
	}

	t.Log("A restore keeps a CA that has been replaced since the backup")
	s.moveAway(t, servingDir)
	s.run(t, "accept-loss", "--keys")
	s.start(t)
	s.kill(t)
	roots := readFile(t, s.dir, servingDir, "ca.crt")
	s.run(t, "restore", archive, "--overwrite")
	s.start(t)
	require.NoError(t, ts.DiffError(roots, readFile(t, s.dir, servingDir, "ca.crt")))
}

func TestReplicasAndLosses(t *testing.T) {
	t.Parallel()
	etcd := ts.StartEtcd(t)
	first := startRestorableServer(t, etcdFlag(etcd))
	revoked := first.issue(t, loginSigner, "mallory")
	first.mustRevoke(t, revoked)
	empty := etcdFlag(ts.StartEtcd(t))

	t.Log("A new replica needs the CA, and its database")
	(&restorableServer{dir: t.TempDir(), args: first.args}).wantNoStart(t, "--keys")
	second := first.newReplica(t)
	second.wantNoStart(t, "--database", "--etcd-prefix=/other")
	second.start(t)
	second.withCredential(revoked).wantUnauthorized(t)
	require.NoError(t, ts.DiffError(readFile(t, first.dir, servingDir, "ca.crt"), readFile(t, second.dir, servingDir, "ca.crt")))
	first.kill(t)
	second.kill(t)

	t.Log("A move to another etcd leaves an outdated copy behind")
	first.args = []string{snapshotOf(t, etcd, true)()}
	first.start(t)
	first.kill(t)
	first.args = second.args
	first.wantNoStart(t, "--database")

	t.Log("A snapshot of an earlier release, which has no record, counts only if it was restored")
	_, err := etcd.Delete(t.Context(), "/registry/pki.pinnace.dev/database/binding")
	require.NoError(t, err)
	second.wantNoStart(t, "--database")
	restored := []string{snapshotOf(t, etcd, true)()}
	for _, replica := range []*restorableServer{first, second} {
		replica.args = restored
		replica.start(t)
		replica.withCredential(revoked).wantUnauthorized(t)
		replica.kill(t)
	}
	wantMessages(t, first.process.Stderr.String(), "renewals are on hold")

	t.Log("One command is enough for all replicas")
	first.args = []string{empty}
	second.args = first.args
	second.wantNoStart(t, "--database")
	first.run(t, "accept-loss", "--database")
	first.start(t)
	second.start(t)
}
