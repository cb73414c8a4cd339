// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/etcd"
	"github.com/pinnace-io/pinnace/internal/files/datadir"
)

const (
	// serverWait is how long Create waits for a server that is starting or stopping.
	serverWait      = 30 * time.Second
	serverWaitRetry = 200 * time.Millisecond
)

// Create writes an archive of dataDir to w, and verifies the archive while writing it. The server may be running or stopped. If
// it is stopped and its disk is full, Create first copies the database to one of scratchDirs or to the temporary directory.
func Create(ctx context.Context, dataDir string, w io.Writer, progress Progress, scratchDirs ...string) (Contents, error) {
	offline := offlineEtcd{scratchDirs: append(scratchDirs, os.TempDir()), freeBytes: datadir.FreeBytes, progress: progress}
	if !hasData(dataDir) {
		return Contents{}, fmt.Errorf("there is nothing to back up in %s: check --data-dir. For an aggregated installation, pass --service=NAMESPACE/NAME", dataDir)
	}
	for attempt := 0; ; attempt++ {
		conn, err := dial(ctx, dataDir)
		if err == nil {
			defer func() { _ = conn.Close() }()
			progress.printf("Backing up the running server in %s", dataDir)
			return CopyVerified(ctx, w, progress, func(w io.Writer) error { return download(ctx, conn, w) })
		}
		if !errors.Is(err, errNoServer) {
			return Contents{}, err
		}
		contents, err := createOffline(ctx, dataDir, w, offline)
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

func createOffline(ctx context.Context, dataDir string, w io.Writer, offline offlineEtcd) (contents Contents, err error) {
	if err := datadir.PrepareShared(klog.FromContext(ctx), dataDir); err != nil {
		return Contents{}, err
	}
	lock, err := datadir.Acquire(ctx, dataDir, serverWaitRetry)
	if err != nil {
		return Contents{}, err
	}
	defer func() { err = errors.Join(err, lock.Release()) }()
	offline.progress.printf("Backing up the stopped server in %s", dataDir)
	if _, err := finishSwap(dataDir); err != nil {
		return Contents{}, err
	}
	write := func(etcdDir string, e *etcd.Embedded) (err error) {
		source := Source{DataDir: dataDir, Etcd: e, etcdDir: etcdDir}
		contents, err = CopyVerified(ctx, w, offline.progress, func(w io.Writer) error { return source.writeArchive(ctx, w, newManifest(time.Now())) })
		return err
	}
	if datadir.HasDatabase(dataDir) {
		err = offline.withEtcd(ctx, filepath.Join(dataDir, datadir.EtcdDir), write)
	} else {
		err = write("", nil)
	}
	return contents, err
}

// CopyVerified calls writeArchive, copies its output to w, and verifies that output at the same time.
func CopyVerified(ctx context.Context, w io.Writer, progress Progress, writeArchive func(io.Writer) error) (Contents, error) {
	reader, writer := io.Pipe()
	produced := make(chan error, 1)
	go func() {
		produced <- writeArchive(io.MultiWriter(w, writer))
		_ = writer.Close()
	}()
	contents, err := Verify(ctx, reader, progress)
	_ = reader.CloseWithError(err)
	if cause := <-produced; cause != nil {
		return Contents{}, cause // Verify's error would only report a truncated archive
	}
	return contents, err
}

// hasData reports whether dataDir contains a database, a CA, or the data of an interrupted restore.
func hasData(dataDir string) bool {
	return datadir.HasDatabase(dataDir) || datadir.HasCA(dataDir) || datadir.Exists(filepath.Join(dataDir, swappingDir))
}
