// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"
	"time"

	"github.com/pinnace-io/pinnace/internal/etcd"
	"github.com/pinnace-io/pinnace/internal/etcd/dbfile"
	"github.com/pinnace-io/pinnace/internal/files/datadir"
	"github.com/pinnace-io/pinnace/internal/version"
)

// Source is a data directory that this process has locked.
type Source struct {
	DataDir string
	// Etcd is the embedded etcd server. It is nil if the server uses external etcd.
	Etcd *etcd.Embedded
	// RequireCA makes a backup fail if the server's own CA is missing. It is false in aggregated mode, which has no such CA.
	RequireCA bool

	// etcdDir is set only if etcd runs on a temporary copy of its data. It is the path of that copy.
	etcdDir string
}

func newManifest(now time.Time) Manifest {
	return Manifest{FormatVersion: formatVersion, PinnaceVersion: version.Get().Pinnace, CreatedAt: now.UTC().Truncate(time.Second)}
}

// writeArchive writes an archive to w. The archive includes all changes that etcd acknowledged before the call.
func (s Source) writeArchive(ctx context.Context, w io.Writer, manifest Manifest) error {
	if s.RequireCA && !datadir.HasCA(s.DataDir) {
		return fmt.Errorf("the CA is missing from %s", filepath.Join(s.DataDir, datadir.PKIDir))
	}
	text, err := json.Marshal(manifest)
	if err != nil {
		return err
	}
	archive := newArchiveWriter(w, manifest.CreatedAt)
	if err := archive.add(manifestName, append(text, '\n')); err != nil {
		return err
	}
	if datadir.Exists(filepath.Join(s.DataDir, datadir.PKIDir)) {
		if err := s.addPKI(ctx, archive, datadir.PKIDir); err != nil {
			return err
		}
	}
	if s.Etcd != nil {
		snapshot := &snapshotWriter{archive: archive, etcdDir: cmp.Or(s.etcdDir, filepath.Join(s.DataDir, datadir.EtcdDir))}
		err := s.Etcd.Snapshot(ctx, snapshot)
		if snapshot.Scrubber != nil {
			_ = snapshot.Close() // closes the database file, which was only read
		}
		if err != nil {
			return err
		}
	}
	return archive.finish()
}

// snapshotWriter adds an etcd snapshot to an archive. It erases deleted objects and old revisions from that copy.
type snapshotWriter struct {
	*dbfile.Scrubber
	archive *archiveWriter
	etcdDir string
}

// BeginSnapshot is called by etcd.Embedded.Snapshot before its first write.
func (s *snapshotWriter) BeginSnapshot(size int64) (err error) {
	if s.Scrubber, err = dbfile.NewScrubber(s.archive, s.etcdDir, size); err != nil {
		return err
	}
	return s.archive.begin(snapshotName, size)
}

func (s Source) addPKI(ctx context.Context, archive *archiveWriter, dir string) error {
	files, subdirs, err := readPKIDir(ctx, filepath.Join(s.DataDir, dir))
	if err != nil {
		return err
	}
	for _, file := range files {
		if err := archive.add(path.Join(dir, file.name), file.content); err != nil {
			return err
		}
	}
	for _, subdir := range subdirs {
		if err := s.addPKI(ctx, archive, path.Join(dir, subdir)); err != nil {
			return err
		}
	}
	return nil
}

type pkiFile struct {
	name    string
	content []byte
}

// readPKIDir reads the files in one directory. It takes the lock that internal/pki/servercerts holds during a renewal, so that each certificate
// matches its key. It follows symlinks, because a backup of the link alone would be useless.
func readPKIDir(ctx context.Context, dir string) (files []pkiFile, subdirs []string, err error) {
	lock, err := os.Open(filepath.Join(dir, datadir.LockName))
	if err == nil {
		defer func() { _ = lock.Close() }() // read-only
		err = datadir.Flock(ctx, lock, etcd.DefaultLockTimeout, nil)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, nil, fmt.Errorf("locking %s: %w", dir, err)
	}
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, nil, err
	}
	for _, entry := range entries {
		name := entry.Name()
		if name == datadir.LockName || name == "lost+found" || strings.HasPrefix(name, ".tmp-") {
			continue
		}
		file := filepath.Join(dir, name)
		switch info, err := os.Stat(file); {
		case err != nil:
			return nil, nil, err
		case info.IsDir():
			subdirs = append(subdirs, name)
		case !info.Mode().IsRegular() || info.Size() > maxFileBytes:
			return nil, nil, fmt.Errorf("%s is not a regular file of at most %d MiB: move it elsewhere", file, maxFileBytes>>20)
		default:
			content, err := os.ReadFile(file)
			if err != nil {
				return nil, nil, err
			}
			files = append(files, pkiFile{name, content})
		}
	}
	return files, subdirs, nil
}
