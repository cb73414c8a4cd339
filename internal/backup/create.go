// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"time"

	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/datadir"
	"github.com/pinnace-io/pinnace/pkg/etcd"
)

const (
	// serverWait is how long Create waits for a server that is starting or stopping.
	serverWait      = 30 * time.Second
	serverWaitRetry = 200 * time.Millisecond
	// offlineQuota is the largest quota that etcd accepts without a warning. An offline backup stores nothing.
	offlineQuota = 8 << 30
)

// Create writes an archive of dataDir to w, whether or not its server is running, and verifies it on the way.
func Create(ctx context.Context, dataDir string, w io.Writer, progress Progress) (Contents, error) {
	if !hasData(dataDir) {
		return Contents{}, fmt.Errorf("there is nothing to back up in %s: check --data-dir. In aggregated mode with external etcd, use \"etcdctl snapshot save\"", dataDir)
	}
	for attempt := 0; ; attempt++ {
		conn, err := dial(ctx, dataDir)
		if err == nil {
			defer func() { _ = conn.Close() }()
			progress.printf("Backing up the running server in %s", dataDir)
			return copyVerified(ctx, w, progress, func(w io.Writer) error { return download(ctx, conn, w) })
		}
		if !errors.Is(err, errNoServer) {
			return Contents{}, err
		}
		contents, err := createOffline(ctx, dataDir, w, progress)
		if !errors.As(err, new(*datadir.InUseError)) {
			return contents, err
		}
		if attempt == 0 {
			progress.printf("Waiting for the process in %s to open its backup socket or exit", dataDir)
		}
		if attempt >= int(serverWait/serverWaitRetry) {
			return Contents{}, fmt.Errorf("no backup socket after %s; the server may predate online backups: %w", serverWait, err)
		}
	}
}

// createOffline backs up a stopped server. It starts etcd, because after a crash the latest writes are only in the WAL.
func createOffline(ctx context.Context, dataDir string, w io.Writer, progress Progress) (_ Contents, err error) {
	if err := datadir.PrepareShared(klog.FromContext(ctx), dataDir); err != nil {
		return Contents{}, err
	}
	lock, err := datadir.Acquire(ctx, dataDir, serverWaitRetry)
	if err != nil {
		return Contents{}, err
	}
	defer func() { err = errors.Join(err, lock.Release()) }()
	progress.printf("Backing up the stopped server in %s", dataDir)
	if _, err := finishSwap(dataDir); err != nil {
		return Contents{}, err
	}
	source := Source{DataDir: dataDir}
	if datadir.HasDatabase(dataDir) {
		source.Etcd, err = etcd.Start(ctx, etcd.EmbeddedConfig{
			DataDir: filepath.Join(dataDir, datadir.EtcdDir), QuotaBackendBytes: offlineQuota, CompactionInterval: -1, DefragmentBytes: -1,
		})
		if err != nil {
			return Contents{}, err
		}
		defer func() { err = errors.Join(err, source.Etcd.Close(context.WithoutCancel(ctx))) }()
	}
	return copyVerified(ctx, w, progress, func(w io.Writer) error { return source.writeArchive(ctx, w, newManifest(time.Now())) })
}

// copyVerified sends the archive that produce writes both to w and through Verify.
func copyVerified(ctx context.Context, w io.Writer, progress Progress, produce func(io.Writer) error) (Contents, error) {
	reader, writer := io.Pipe()
	produced := make(chan error, 1)
	go func() {
		produced <- produce(io.MultiWriter(w, writer))
		_ = writer.Close()
	}()
	contents, err := Verify(ctx, reader, progress)
	_ = reader.CloseWithError(err)
	if cause := <-produced; cause != nil {
		return Contents{}, cause // Verify saw only the resulting truncation
	}
	return contents, err
}

// hasData reports whether dataDir has a database or a CA, or will have once an interrupted swap is finished.
func hasData(dataDir string) bool {
	return datadir.HasDatabase(dataDir) || datadir.HasCA(dataDir) || datadir.Exists(filepath.Join(dataDir, swappingDir))
}
