// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/etcdutl/v3/snapshot"
	"go.etcd.io/etcd/server/v3/embed"
	"go.uber.org/zap"
	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

// The tests in this file follow "Move to external etcd" in docs/operations/standalone.md.
const moveFlag = "--move-embedded-etcd"

func (s *restorableServer) commandLine(moreArgs ...string) []string {
	return slices.Concat([]string{"standalone", "--secure-port=0", "--data-dir=" + s.dir}, s.args, moreArgs)
}

func (s *restorableServer) refuses(t *testing.T, message string, moreArgs ...string) {
	t.Helper()
	_, output := ts.RunFailing(t, s.commandLine(moreArgs...)...)
	wantMessages(t, output, message)
}

func (s *restorableServer) restartWith(t *testing.T, args ...string) {
	t.Helper()
	require.NoError(t, s.process.Stop(t, syscall.SIGTERM))
	s.args = args
	s.start(t)
}

func (s server) createSecrets(t *testing.T, count, size int) {
	t.Helper()
	var writers errgroup.Group
	writers.SetLimit(64)
	for i := range count {
		writers.Go(func() error {
			secret := &corev1.Secret{Name: fmt.Sprintf("s%d", i), StringData: map[string]string{"key": strings.Repeat("x", size) + strconv.Itoa(i)}}
			_, err := s.kube.CoreV1().Secrets("default").Create(t.Context(), secret, metav1.CreateOptions{})
			return err
		})
	}
	require.NoError(t, writers.Wait())
}

// secrets returns the UID and the data of each Secret, and the range of their resource versions.
func (s server) secrets(t *testing.T) (contents map[string]string, lowest, listedAt int64) {
	t.Helper()
	list, err := s.kube.CoreV1().Secrets("").List(t.Context(), metav1.ListOptions{})
	require.NoError(t, err)
	listedAt, err = strconv.ParseInt(list.ResourceVersion, 10, 64)
	require.NoError(t, err)
	contents, lowest = map[string]string{}, listedAt
	for _, secret := range list.Items {
		contents[secret.Name] = string(secret.UID) + string(secret.Data["key"])
		version, err := strconv.ParseInt(secret.ResourceVersion, 10, 64)
		require.NoError(t, err)
		lowest = min(lowest, version)
	}
	return contents, lowest, listedAt
}

// rememberSecrets returns a function that compares another server with s.
func (s server) rememberSecrets(t *testing.T) (wantSame func(server)) {
	t.Helper()
	want, _, listedAt := s.secrets(t)
	return func(moved server) {
		t.Helper()
		got, lowest, _ := moved.secrets(t)
		if diff := cmp.Diff(want, got); diff != "" || lowest <= listedAt {
			t.Errorf("the resource versions begin at %d, after %d; Secrets (-before +after):\n%.2000s", lowest, listedAt, diff)
		}
		// Only the first of these resources has a watch cache.
		from := metav1.ListOptions{ResourceVersion: strconv.FormatInt(listedAt, 10), TimeoutSeconds: new(int64(10))}
		secrets, err := moved.kube.CoreV1().Secrets("").Watch(t.Context(), from)
		wantExpired(t, secrets, err)
		events, err := moved.kube.CoreV1().Events("").Watch(t.Context(), from)
		wantExpired(t, events, err)
	}
}

func wantExpired(t *testing.T, watcher watch.Interface, err error) {
	t.Helper()
	if err == nil {
		defer watcher.Stop()
		event := <-watcher.ResultChan()
		err = apierrors.FromObject(event.Object)
	}
	if !apierrors.IsResourceExpired(err) {
		t.Errorf("a watch from before the move got %v, want 410", err)
	}
}

func keysBelow(t *testing.T, etcd *clientv3.Client, prefix string) int64 {
	t.Helper()
	response, err := etcd.Get(t.Context(), prefix, clientv3.WithPrefix(), clientv3.WithCountOnly())
	require.NoError(t, err)
	return response.Count
}

func TestMoveToExternalEtcd(t *testing.T) {
	t.Parallel()
	require.Long(t)
	s, etcd := startForRollback(t, encryptionFlag(t, `"*.*"`)), ts.StartEtcd(t)
	embedded := s.args
	s.createSecrets(t, 300, 10)
	event := &corev1.Event{Name: "note", InvolvedObject: corev1.ObjectReference{Namespace: "default"}}
	_, err := s.kube.CoreV1().Events("default").Create(t.Context(), event, metav1.CreateOptions{})
	require.NoError(t, err)
	s.replaceKey(t, "devices")
	roots, admin := s.trustBundle(t, deviceSigner), s.admin(t)
	ada, bob, machine := s.issue(t, loginSigner, "ada"), s.issue(t, loginSigner, "bob"), s.enroll(t, webOrder())
	unused := s.createToken(t, webOrder())
	s.mustRevoke(t, bob)
	wantSameSecrets := s.rememberSecrets(t)
	require.NoError(t, s.process.Stop(t, syscall.SIGTERM))

	s.refuses(t, "add "+moveFlag, etcdFlag(etcd))
	s.refuses(t, "set --etcd-prefix=/registry", etcdFlag(etcd), moveFlag, "--etcd-prefix=/other")
	s.args = append(slices.Clone(embedded), etcdFlag(etcd), moveFlag)
	s.start(t)
	replica := s.newReplica(t)
	replica.start(t)
	for _, moved := range []*restorableServer{s, replica} {
		wantSameSecrets(moved.server)
		moved.wantLogins(t, http.StatusOK, map[string]credential{"admin": admin, "ada": ada})
		moved.wantLogins(t, http.StatusUnauthorized, map[string]credential{"bob": bob})
		machine = moved.mustRenew(t, machine)
		if diff := cmp.Diff(string(roots), string(moved.trustBundle(t, deviceSigner))); diff != "" {
			t.Errorf("the roots have changed:\n%s", diff)
		}
	}
	replica.withToken(unused).mustRequest(t, webOrder())
	if stored, err := etcd.Get(t.Context(), "/registry/events/default/note"); err != nil || stored.Count != 1 || stored.Kvs[0].Lease == 0 {
		t.Errorf("got %v, %v, want an Event that expires", stored, err)
	}

	t.Log("The flag does nothing a second time, and the keys refuse the embedded database")
	s.mustRevoke(t, ada)
	s.restartWith(t, s.args...)
	s.wantLogins(t, http.StatusUnauthorized, map[string]credential{"ada": ada})
	require.NoError(t, s.process.Stop(t, syscall.SIGTERM))
	s.args = embedded
	s.refuses(t, "was moved to external etcd")
	s.putBackMoved(t)
	s.wantNoStart(t, "--database")
	s.refuses(t, "already has this server's database", etcdFlag(etcd), moveFlag)
}

func (s *restorableServer) putBackMoved(t *testing.T) {
	t.Helper()
	moved, err := filepath.Glob(filepath.Join(s.dir, "etcd/moved-*"))
	if err != nil || len(moved) != 1 {
		t.Fatalf("got %v, %v, want one embedded database", moved, err)
	}
	require.NoError(t, os.Rename(moved[0], filepath.Join(s.dir, "etcd/member")))
}

func TestMoveToAPrefixInUse(t *testing.T) {
	t.Parallel()
	require.Long(t)
	etcd := ts.StartEtcd(t)
	other, s := startRestorableServer(t, etcdFlag(etcd)), startRestorableServer(t)
	s.createSecrets(t, 3, 700<<10)
	wantSameSecrets := s.rememberSecrets(t)
	require.NoError(t, s.process.Stop(t, syscall.SIGTERM))
	s.refuses(t, "is in use: choose another --etcd-prefix", etcdFlag(etcd), moveFlag)
	s.refuses(t, "requires --etcd-servers", moveFlag)

	s.args = []string{etcdFlag(etcd), moveFlag, "--etcd-prefix=/registry-2"}
	s.start(t)
	wantSameSecrets(s.server)
	if secrets, _, _ := other.secrets(t); len(secrets) > 0 {
		t.Errorf("the other server has %d Secrets", len(secrets))
	}
}

// After a restore, the revision is the time in microseconds, and the server is on hold.
func TestMoveOfARestoredServer(t *testing.T) {
	t.Parallel()
	require.FullRun(t)
	s, etcd := startForRollback(t), ts.StartEtcd(t)
	s.createSecrets(t, 3, 10)
	oldAdmin, held, heldMachine := s.admin(t), s.issue(t, loginSigner, "ada"), s.enroll(t, webOrder())
	archive := s.backUp(t)
	s.kill(t)
	s.dir = t.TempDir()
	s.run(t, "restore", archive)
	s.refuses(t, "start the server once without --etcd-servers", etcdFlag(etcd), moveFlag)
	s.start(t)
	awaitNextSecond()
	admin, later, laterMachine := s.admin(t), s.issue(t, loginSigner, "bob"), s.enroll(t, webOrder())
	wantSameSecrets := s.rememberSecrets(t)
	require.NoError(t, s.process.Stop(t, syscall.SIGTERM))

	_, output := ts.RunFailing(t, s.commandLine(etcdFlag(etcd), moveFlag)...)
	_, advice, _ := strings.Cut(output, "--bump-revision=")
	var bump uint64
	if _, err := fmt.Sscan(advice, &bump); err != nil || keysBelow(t, etcd, "/") > 0 {
		t.Fatalf("want the advice to bump the revision, and no writes: %v: %s", err, output)
	}
	s.args = append(s.args, etcdFlag(bumpedEtcd(t, etcd, bump)), moveFlag)
	s.start(t)
	wantSameSecrets(s.server)
	s.wantLogins(t, http.StatusOK, map[string]credential{"admin": admin, "issued after the restore": later})
	s.wantLogins(t, http.StatusUnauthorized, map[string]credential{"earlier admin": oldAdmin, "held": held})
	s.mustRenew(t, laterMachine)
	s.wantNoRenewal(t, heldMachine, http.StatusServiceUnavailable, onHold)
	s.succeeds(t, "certificate resume-renewals")
	s.restartWith(t, s.args...)
	s.wantLogins(t, http.StatusOK, map[string]credential{"admin": admin, "held": held})
}

// bumpedEtcd does what "etcdctl snapshot save" and "etcdutl snapshot restore" do.
func bumpedEtcd(t *testing.T, etcd *clientv3.Client, bump uint64) *clientv3.Client {
	t.Helper()
	file, dir, tool := filepath.Join(t.TempDir(), "snapshot.db"), t.TempDir(), snapshot.NewV3(zap.NewNop())
	_, err := tool.Save(t.Context(), clientv3.Config{Endpoints: etcd.Endpoints(), Logger: zap.NewNop()}, file)
	require.NoError(t, err)
	require.NoError(t, tool.Restore(snapshot.RestoreConfig{
		SnapshotPath: file, OutputDataDir: dir, RevisionBump: bump, MarkCompacted: true,
		Name: embed.DefaultName, PeerURLs: []string{"http://127.0.0.1:0"}, InitialCluster: embed.DefaultName + "=http://127.0.0.1:0",
	}))
	return ts.StartEtcd(t, func(config *embed.Config) { config.Dir = dir })
}

// runMoveUntil kills the server as soon as it has written a key with the prefix. It returns the server's log.
func (s *restorableServer) runMoveUntil(t *testing.T, etcd *clientv3.Client, prefix string) string {
	t.Helper()
	var log strings.Builder
	written := etcd.Watch(t.Context(), prefix, clientv3.WithPrefix(), clientv3.WithFilterDelete(), clientv3.WithCreatedNotify())
	<-written
	command := exec.CommandContext(t.Context(), ts.Binary(t), s.commandLine(etcdFlag(etcd), moveFlag)...)
	command.Stderr = &log
	require.NoError(t, command.Start())
	select {
	case <-written:
	case <-time.After(5 * time.Minute):
		t.Errorf("the server has not written %s", prefix)
	}
	require.NoError(t, command.Process.Kill())
	_ = command.Wait() // the error only reports the signal
	return log.String()
}

func TestInterruptedMove(t *testing.T) {
	t.Parallel()
	require.Long(t)
	s, etcd := startRestorableServer(t), ts.StartEtcd(t)
	s.createSecrets(t, 500, 40<<10)
	require.NoError(t, s.process.Stop(t, syscall.SIGTERM))
	s.runMoveUntil(t, etcd, "/registry/rollback.pinnace.dev/move-revision")
	s.runMoveUntil(t, etcd, "/registry/secrets/")
	s.refuses(t, "is not complete", etcdFlag(etcd))
	(&restorableServer{dir: t.TempDir()}).refuses(t, "is not complete", etcdFlag(etcd), moveFlag)

	t.Log("The embedded database is still in force, and the next attempt has its changes")
	s.start(t)
	require.NoError(t, s.kube.CoreV1().Secrets("default").DeleteCollection(t.Context(), metav1.DeleteOptions{}, metav1.ListOptions{}))
	s.createSecrets(t, 2, 10)
	wantSameSecrets := s.rememberSecrets(t)
	s.restartWith(t, etcdFlag(etcd), moveFlag)
	wantSameSecrets(s.server)

	t.Log("A crash right after the keys have changed sides")
	require.NoError(t, s.process.Stop(t, syscall.SIGTERM))
	s.putBackMoved(t)
	_, err := etcd.Put(t.Context(), "/registry/rollback.pinnace.dev/move", string(readFile(t, s.dir, claimFile)))
	require.NoError(t, err)
	(&restorableServer{dir: s.dir}).wantNoStart(t, "--database")
	s.start(t)
	wantSameSecrets(s.server)
}

func TestMoveOfALargeDatabase(t *testing.T) {
	t.Parallel()
	require.FullRun(t)
	if _, missing := kube.Assets(); missing != nil {
		t.Skip(missing)
	}
	// In this process, the race detector would slow etcd to a few hundred writes a second.
	cluster := &kube.Cluster{EtcdOnly: true, Durable: true}
	require.NoError(t, cluster.Start(t.Context()))
	t.Cleanup(func() { _ = cluster.Stop(context.WithoutCancel(t.Context())) })
	s, etcd := startRestorableServer(t, encryptionFlag(t, "secrets")), cluster.Etcd()
	s.createSecrets(t, 100_000, 500)
	wantSameSecrets := s.rememberSecrets(t)
	require.NoError(t, s.process.Stop(t, syscall.SIGTERM))
	started := time.Now()
	// A server shares its keys only after the move.
	log := s.runMoveUntil(t, etcd, "/registry/keyrings.pinnace.dev/")
	t.Logf("The move took %s:\n%s", time.Since(started), log)
	wantMessages(t, log, "Copying 100", "Moved the database")
	s.args = append(s.args, etcdFlag(etcd))
	s.start(t)
	wantSameSecrets(s.server)
}
