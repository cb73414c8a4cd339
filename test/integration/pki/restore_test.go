// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

// restorableServer is a server process that is backed up and restored.
type restorableServer struct {
	server
	process *ts.Process
	dir     string
	args    []string
}

func startRestorableServer(t *testing.T, args ...string) *restorableServer {
	t.Helper()
	s := &restorableServer{dir: t.TempDir(), args: args}
	s.start(t)
	return s
}

func (s *restorableServer) start(t *testing.T) {
	t.Helper()
	s.process = ts.StartProcess(t, s.dir, s.args...)
	s.server = connect(s.process.Config)
}

func (s *restorableServer) kill(t *testing.T) {
	t.Helper()
	_ = s.process.Stop(t, syscall.SIGKILL) // the error only reports the signal
}

func (s *restorableServer) run(t *testing.T, args ...string) string {
	t.Helper()
	output, err := exec.CommandContext(t.Context(), ts.Binary(t), append(args, "--data-dir="+s.dir)...).CombinedOutput()
	if err != nil {
		t.Fatalf("pinnace %v: %v: %s", args, err, output)
	}
	return string(output)
}

func (s *restorableServer) backUp(t *testing.T) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "backup.tar.gz")
	s.run(t, "backup", file)
	return file
}

func (s *restorableServer) replaceKey(t *testing.T, authority string) {
	t.Helper()
	old := s.awaitKeys(t, authority, active)[0].ID
	s.patchAuthority(t, authority, `{"rotateKeyID":%q,"publishFor":"0s","retireKeyIDs":[%[1]q]}`, old)
	require.Eventually(t, func() error {
		if s.awaitKeys(t, authority, active)[0].ID == old {
			return errors.New("the old key still signs")
		}
		return nil
	})
}

func wantMessages(t *testing.T, output string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(output, part) {
			t.Errorf("the output lacks %q:\n%s", part, output)
		}
	}
}

func encryptionFlag(t *testing.T, resources string) string {
	t.Helper()
	return "--encryption-provider-config=" + writeFile(t, []byte(`apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources:
- resources: [`+resources+`]
  providers: [{secretbox: {keys: [{name: first, secret: MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY=}]}}, {identity: {}}]`))
}

func TestRestoreKeepsRevocationsAndRetirements(t *testing.T) {
	t.Parallel()
	require.FullRun(t)
	const authority = "pinnace-serving"
	for _, variant := range []string{"twice", "on restart with encryption", "from the database file", "after another server's backup"} {
		t.Run(variant, func(t *testing.T) {
			t.Parallel()
			var args []string
			if variant == "on restart with encryption" {
				args = []string{encryptionFlag(t, `"*.*"`), "--etcd-prefix=/other"}
			}
			s := startRestorableServer(t, args...)
			ada, bob, retired := s.issue(t, loginSigner, "ada"), s.issue(t, loginSigner, "bob"), s.issue(t, servingSigner, "old.test")
			admin := awaitAdmin(t, s.dir, "pinnace-ca")
			archive := s.backUp(t)
			if variant == "on restart with encryption" {
				s.run(t, "restore", archive, "--overwrite", "--on-restart")
			}

			s.replaceKey(t, authority)
			current := s.issue(t, servingSigner, "new.test")
			s.mustRevoke(t, ada)
			s.mustRevoke(t, admin)
			s.kill(t)
			// Put back the database file from the backup, so that all later writes exist only in the write-ahead log.
			db := filepath.Join(s.dir, "etcd/member/snap/db")
			if variant != "twice" {
				require.NoError(t, os.WriteFile(db, snapshotIn(t, archive), 0o600))
			}

			switch variant {
			case "twice":
				output := s.run(t, "restore", archive, "--overwrite")
				wantMessages(t, output, "2 revocations, 1 certificate record.", `CA "pinnace-serving" no longer trusts`)
				output += s.run(t, "restore", archive, "--overwrite")
				if strings.Contains(output, "warning") {
					t.Errorf("unexpected warning:\n%s", output)
				}
			case "from the database file":
				s.run(t, "restore", "--from-db", db, "--overwrite")
			case "after another server's backup":
				other := startRestorableServer(t)
				wantMessages(t, s.run(t, "restore", other.backUp(t), "--overwrite"), "no key in common", "may be valid again")
				if !bytes.Equal(readFile(t, s.dir, "pki/ca.crt"), readFile(t, other.dir, "pki/ca.crt")) {
					t.Error("the other server's CA was not restored")
				}
				other.kill(t)
				s.run(t, "restore", archive, "--overwrite")
			}

			s.start(t)
			s.withCredential(ada).wantUnauthorized(t)
			s.withCredential(admin).wantUnauthorized(t)
			if variant == "after another server's backup" { // the data that it set aside may not be the latest
				s.withCredential(bob).wantUnauthorized(t)
				s.succeeds(t, "certificate resume-renewals")
			}
			require.NoError(t, s.withCredential(bob).login(t.Context()))
			// Retry, because the server may have been killed before it replaced the revoked key in admin.kubeconfig.
			require.Eventually(t, func() error {
				config, err := clientcmd.BuildConfigFromFlags("", filepath.Join(s.dir, "admin.kubeconfig"))
				require.NoError(t, err)
				s.server = connect(config)
				return s.login(t.Context())
			})
			if roots := s.trustBundle(t, servingSigner); verify(retired, roots) == nil || verify(current, roots) != nil {
				t.Errorf("the bundle must have only the new root:\n%s", roots)
			}
			wantIssuer(t, s.issue(t, servingSigner, "later.test"), "pinnace-serving-ca-2")
			_, err := s.pki.IssuedCertificates().Get(t.Context(), current.serial(), metav1.GetOptions{})
			require.NoError(t, err)
		})
	}
}

func TestRestoreSaysWhatMayComeBack(t *testing.T) {
	t.Parallel()
	s := startRestorableServer(t, signersFlag(t, "authorities: [{name: devices}]"))
	archive := s.backUp(t)
	s.kill(t)
	const (
		revoked = "certificates that were revoked after the backup"
		retired = "CA keys that were retired"
	)

	require.NoError(t, os.WriteFile(filepath.Join(s.dir, "etcd/member/snap/db"), bytes.Repeat([]byte("garbage "), 8192), 0o600))
	require.NoError(t, os.WriteFile(filepath.Join(s.dir, "pki/rotation.json"), []byte("garbage"), 0o600))
	wantMessages(t, s.run(t, "restore", archive, "--overwrite"), "cannot read all of the replaced database", "rotation.json is invalid", revoked, retired)

	s.dir, s.args = t.TempDir(), []string{"--signers-config="}
	wantMessages(t, s.run(t, "restore", writeFile(t, gunzip(t, archive))), revoked, retired, "these CAs are unused: devices")
	s.start(t)
	s.kill(t)
	wantMessages(t, s.process.Stderr.String(), "CAs that are not in use", "devices")
}

func gunzip(t *testing.T, file string) []byte {
	t.Helper()
	reader, err := gzip.NewReader(bytes.NewReader(readFile(t, file)))
	require.NoError(t, err)
	content, err := io.ReadAll(reader)
	require.NoError(t, err)
	return content
}

// snapshotIn returns the database in an archive, without its checksum.
func snapshotIn(t *testing.T, archive string) []byte {
	t.Helper()
	for reader := tar.NewReader(bytes.NewReader(gunzip(t, archive))); ; {
		header, err := reader.Next()
		require.NoError(t, err)
		if header.Name == "snapshot.db" {
			content, err := io.ReadAll(io.LimitReader(reader, header.Size-sha256.Size))
			require.NoError(t, err)
			return content
		}
	}
}

func TestBackupHasNoPlaintextOfEncryptedSecrets(t *testing.T) {
	t.Parallel()
	const (
		plaintext = "correct horse battery staple"
		count     = 20
	)
	secret := func(n int) *corev1.Secret {
		return &corev1.Secret{Name: fmt.Sprint("secret-", n), StringData: map[string]string{"password": strings.Repeat(plaintext, n*n)}}
	}
	s := startRestorableServer(t)
	for n := range count {
		_, err := s.kube.CoreV1().Secrets("default").Create(t.Context(), secret(n), metav1.CreateOptions{})
		require.NoError(t, err)
	}
	s.kill(t)
	s.args = []string{encryptionFlag(t, "secrets")}
	s.start(t)
	for n := range count {
		_, err := s.kube.CoreV1().Secrets("default").Update(t.Context(), secret(n), metav1.UpdateOptions{})
		require.NoError(t, err)
	}
	online := s.backUp(t)
	s.kill(t)
	for name, archive := range map[string]string{"running": online, "stopped": s.backUp(t)} {
		if bytes.Contains(gunzip(t, archive), []byte(plaintext)) {
			t.Errorf("the backup of the %s server has plaintext", name)
		}
	}

	s.run(t, "restore", online, "--overwrite")
	s.start(t)
	list, err := s.kube.CoreV1().Secrets("default").List(t.Context(), metav1.ListOptions{})
	require.NoError(t, err)
	if len(list.Items) != count {
		t.Errorf("restored %d Secrets, want %d", len(list.Items), count)
	}
}
