// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"context"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-logr/logr/funcr"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// startSocket serves a data directory whose path is too long for a socket address.
func startSocket(ctx context.Context, t *testing.T, files tree, stall time.Duration) string {
	t.Helper()
	if runtime.GOOS != "linux" {
		t.Skip("long socket paths need /proc")
	}
	dir := files.writeTo(t, filepath.Join(t.TempDir(), strings.Repeat("long", 30)))
	var serving sync.WaitGroup
	serving.Go(func() { _ = Source{DataDir: dir, RequireCA: true}.serve(ctx, stall) })
	t.Cleanup(serving.Wait)
	require.Until(t, "the socket", func() bool {
		conn, err := dial(ctx, dir)
		return err == nil && conn.Close() == nil
	})
	return dir
}

func TestSocket(t *testing.T) {
	dir := startSocket(t.Context(), t, tree{"pki/ca.key": "key", "etcd/member/db": "", "run/" + socketName: "stale"}, stallTimeout)
	if contents, err := Create(t.Context(), dir, io.Discard, nil); err != nil || contents.PKIFiles != 1 || contents.DatabaseBytes != 0 {
		t.Errorf("got %+v, %v, want one PKI file and no database", contents, err)
	}
	for _, path := range []string{runDir(dir), filepath.Join(runDir(dir), socketName)} {
		info, err := os.Stat(path)
		require.NoError(t, err)
		if info.Mode().Perm()&0o077 != 0 {
			t.Errorf("%s has mode %s, want access only for the owner", path, info.Mode())
		}
	}
	require.NoError(t, os.RemoveAll(filepath.Join(dir, "pki")))
	_, err := Create(t.Context(), dir, io.Discard, nil)
	wantError(t, err, "the server could not write the backup: the CA is missing")
}

func TestStalledClientIsDisconnected(t *testing.T) {
	var timedOut atomic.Bool
	ctx := klog.NewContext(t.Context(), funcr.New(func(_, entry string) { timedOut.Store(strings.Contains(entry, "i/o timeout")) }, funcr.Options{}))
	incompressible := make([]byte, 8<<20)
	_, _ = rand.NewChaCha8([32]byte{}).Read(incompressible)
	conn, err := dial(ctx, startSocket(ctx, t, tree{"pki/ca.key": string(incompressible)}, 50*time.Millisecond))
	require.NoError(t, err)
	defer conn.Close()
	_, err = io.WriteString(conn, "GET "+archivePath+" HTTP/1.1\r\nHost: localhost\r\n\r\n")
	require.NoError(t, err)
	require.Until(t, "the server to give up", timedOut.Load)
}
