// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/etcdutl/v3/snapshot"
	"go.etcd.io/etcd/server/v3/embed"
	"go.uber.org/zap"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

const onHold = "self-renewal is on hold"

func startForRollback(t *testing.T, args ...string) *restorableServer {
	t.Helper()
	s := startRestorableServer(t, append([]string{signersFlag(t, enrollmentSigners), "--enable-bootstrap-token-auth"}, args...)...)
	s.awaitKeys(t, "devices", active)
	return s
}

func (s *restorableServer) resumeRenewals(t *testing.T, args ...string) (string, error) {
	t.Helper()
	args = append([]string{"certificate", "resume-renewals", "--kubeconfig=" + filepath.Join(s.dir, "admin.kubeconfig")}, args...)
	output, err := exec.CommandContext(t.Context(), ts.Binary(t), args...).CombinedOutput()
	return string(output), err
}

func (s server) deleteBootstrapToken(t *testing.T) {
	t.Helper()
	secrets := s.kube.CoreV1().Secrets(metav1.NamespaceSystem)
	require.NoError(t, secrets.Delete(t.Context(), "bootstrap-token-abcdef", metav1.DeleteOptions{}))
}

func (s server) asKubelet() server { return connect(ts.WithToken(s.config, "abcdef.0123456789abcdef")) }

// snapshotOf saves a snapshot. The result restores it, with the manual's revision bump or without, and returns the flag for the new etcd.
func snapshotOf(t *testing.T, etcd *clientv3.Client, bump bool) (restore func() string) {
	t.Helper()
	reader, err := etcd.Snapshot(t.Context())
	require.NoError(t, err)
	defer reader.Close()
	content, err := io.ReadAll(reader)
	require.NoError(t, err)
	file, tool := writeFile(t, content), snapshot.NewV3(zap.NewNop())
	return func() string {
		status, err := tool.Status(file)
		require.NoError(t, err)
		restored := ts.StartEtcd(t, func(c *embed.Config) {
			require.NoError(t, tool.Restore(snapshot.RestoreConfig{
				SnapshotPath: file, Name: c.Name, OutputDataDir: c.Dir, PeerURLs: []string{c.AdvertisePeerUrls[0].String()},
				InitialCluster: c.InitialCluster, InitialClusterToken: c.InitialClusterToken,
				RevisionBump: uint64(time.Now().Unix()*1e6 - status.Revision), MarkCompacted: bump,
			}))
		})
		return "--etcd-servers=" + restored.Endpoints()[0]
	}
}

func TestGoingBackRevivesNothing(t *testing.T) {
	t.Parallel()
	require.FullRun(t)
	for _, way := range []string{"copied directory", "empty directory", "overwrite after that", "lost database", "external etcd"} {
		t.Run(way, func(t *testing.T) {
			t.Parallel()
			var etcd *clientv3.Client
			var args []string
			if way == "external etcd" {
				etcd = ts.StartEtcd(t)
				args = []string{"--etcd-prefix=/other", "--etcd-servers=" + etcd.Endpoints()[0]}
			}
			s := startForRollback(t, args...)
			token, stolen, honest := s.createToken(t, webOrder()), s.enroll(t, webOrder()), s.enroll(t, webOrder())
			s.withBootstrapToken(t)

			var goBack func() (output string)
			switch way {
			case "copied directory":
				s.kill(t)
				copied := filepath.Join(t.TempDir(), "copy")
				require.NoError(t, exec.CommandContext(t.Context(), "cp", "-a", s.dir, copied).Run())
				s.start(t)
				goBack = func() string {
					s.dir = copied
					return s.run(t, "bump-revision")
				}
			case "external etcd":
				restore := snapshotOf(t, etcd, true)
				goBack = func() string {
					s.args[len(s.args)-1] = restore()
					return ""
				}
			default:
				archive := s.backUp(t)
				goBack = func() string {
					if way == "lost database" {
						require.NoError(t, os.RemoveAll(filepath.Join(s.dir, "etcd")))
						return s.run(t, "restore", archive, "--overwrite")
					}
					s.dir = t.TempDir()
					if output := s.run(t, "restore", archive); way == "empty directory" {
						return output
					}
					return s.run(t, "restore", archive, "--overwrite")
				}
			}
			s.withToken(token).mustRequest(t, webOrder())
			s.deleteBootstrapToken(t)
			s.mustRevoke(t, stolen.credential)
			s.kill(t)
			if output := goBack(); etcd == nil {
				wantMessages(t, output, "warning: ", "repeat the revocations", "resume-renewals")
			}

			s.start(t)
			_, err := s.withToken(token).request(t, webOrder())
			wantStatus(t, err, http.StatusUnauthorized, "")
			s.asKubelet().wantUnauthorized(t)
			s.wantNoRenewal(t, stolen, http.StatusServiceUnavailable, onHold)
			later, laterToken := s.mustRenew(t, s.enroll(t, webOrder())), s.createToken(t, webOrder())

			// A restart neither ends the hold nor repeats the restore.
			s.kill(t)
			wantMessages(t, s.process.Stderr.String(), "may have undone revocations", "resume-renewals")
			s.start(t)
			s.mustRenew(t, later)
			s.withToken(laterToken).mustRequest(t, webOrder())
			label := []byte(`{"metadata":{"labels":{"a":"b"}}}`)
			_, err = s.pki.IssuedCertificates().Patch(t.Context(), honest.serial(), types.MergePatchType, label, metav1.PatchOptions{})
			require.NoError(t, err)
			if output, err := s.resumeRenewals(t, "--as=mallory"); err == nil || !strings.Contains(output, "forbidden") {
				t.Errorf("a user without permissions got %v: %s", err, output)
			}
			s.wantNoRenewal(t, honest, http.StatusServiceUnavailable, "resume-renewals")
			s.fails(t, "doctor", onHold)
			s.succeeds(t, "certificate list", onHold)
			s.wantMetric(t, "pinnace_renewal_hold 1")

			s.mustRevoke(t, stolen.credential)
			for _, want := range []string{"can renew themselves again", "is not on hold"} {
				output, err := s.resumeRenewals(t)
				require.NoError(t, err)
				wantMessages(t, output, want)
			}
			s.mustRenew(t, honest)
			s.wantNoRenewal(t, stolen, http.StatusUnauthorized, "revoked")
			s.wantMetric(t, "pinnace_renewal_hold 0")
		})
	}
}

func TestOverwriteRevivesNothing(t *testing.T) {
	t.Parallel()
	s := startForRollback(t)
	stolen, honest, deleted := s.enroll(t, webOrder()), s.enroll(t, webOrder()), s.enroll(t, webOrder())
	s.withBootstrapToken(t)
	archive := s.backUp(t)
	restore := func() string {
		s.kill(t)
		defer s.start(t)
		return s.run(t, "restore", archive, "--overwrite")
	}

	// The replaced database knows what has ended, so everything else keeps working.
	s.mustRevoke(t, stolen.credential)
	restore()
	s.wantNoRenewal(t, stolen, http.StatusUnauthorized, "revoked")
	s.mustRenew(t, honest)
	require.NoError(t, s.asKubelet().login(t.Context()))

	s.deleteBootstrapToken(t)
	require.NoError(t, s.pki.IssuedCertificates().Delete(t.Context(), deleted.serial(), metav1.DeleteOptions{}))
	wantMessages(t, restore(), "Bootstrap tokens", "1 of them may allow self-renewal")
	s.asKubelet().wantUnauthorized(t)
	s.wantNoRenewal(t, deleted, http.StatusServiceUnavailable, onHold)
}
