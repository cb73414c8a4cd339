// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"time"

	"github.com/pinnace-io/pinnace/internal/files/datadir"
)

// maxSecretReads limits how often a backup reads the Secrets again because they have changed.
const maxSecretReads = 5

// ClusterSource backs up an aggregated installation while it runs.
type ClusterSource struct {
	Database Database
	// Service is the namespace/name of the installation's Service.
	Service string
	// ReadSecrets returns the encoded Secrets by their names in the archive.
	ReadSecrets func(context.Context) (map[string][]byte, error)
}

// Write writes an archive to w. It includes all changes that etcd acknowledged before the call.
func (s ClusterSource) Write(ctx context.Context, w io.Writer) error {
	manifest, secrets, err := s.prepare(ctx, time.Now())
	if err != nil {
		return err
	}
	return s.Database.writeArchive(ctx, w, manifest, secrets)
}

// prepare chooses a revision, and returns the Secrets as they were at that revision. A CA rotation changes both, so it reads the
// Secrets before and after it reads the revision.
func (s ClusterSource) prepare(ctx context.Context, now time.Time) (_ Manifest, secrets map[string][]byte, _ error) {
	d, manifest := s.Database, newManifest(now)
	ranges, err := d.keyRanges(ctx)
	if err != nil {
		return Manifest{}, nil, err
	}
	cluster := &ClusterManifest{Service: s.Service, GroupSuffix: d.GroupSuffix, EtcdPrefix: d.Prefix, KeyRanges: ranges}
	manifest.FormatVersion, manifest.Cluster = clusterFormatVersion, cluster
	for read := range maxSecretReads {
		previous := secrets
		if secrets, err = s.ReadSecrets(ctx); err != nil {
			return Manifest{}, nil, err
		}
		if read > 0 && maps.EqualFunc(previous, secrets, bytes.Equal) {
			return manifest, secrets, nil
		}
		if cluster.Revision, err = d.settledRevision(ctx); err != nil {
			return Manifest{}, nil, err
		}
		base, since, err := d.readBaseline(ctx, manifest.CreatedAt)
		if err != nil {
			return Manifest{}, nil, err
		}
		cluster.MarkersSince = &since
		cluster.Lineage = base.Lineage
	}
	return Manifest{}, nil, errors.New("the Secrets keep changing: try again")
}

// WriteScheduled writes a verified archive into dir, and then deletes the oldest ones, so that keep remain. 0 keeps all. Like
// Schedule, it deletes only archives of the same database and Secrets, so a new installation cannot delete those of a lost one.
func (s ClusterSource) WriteScheduled(ctx context.Context, dir string, keep int, now time.Time, progress Progress) error {
	if err := os.MkdirAll(dir, datadir.DirMode); err != nil {
		return err
	}
	manifest, secrets, err := s.prepare(ctx, now)
	if err != nil {
		return err
	}
	database, err := s.Database.id(ctx)
	if err != nil { // a full database rejects writes, but can still be backed up
		progress.printf("warning: no old backup is deleted, because the database has no ID: %v", err)
		database = rand.Text()
	}
	sum := sha256.New()
	for _, name := range slices.Sorted(maps.Keys(secrets)) {
		sum.Write(secrets[name])
	}
	manifest.ScheduleID = fmt.Sprintf("%s-%x", database, sum.Sum(nil))
	schedule := Schedule{Dir: dir, Retention: keep}
	times, err := schedule.list(manifest.ScheduleID)
	if err != nil {
		return err
	}
	file := File{Path: schedule.path(now)}
	if err := file.Write(ctx, func(w io.Writer) error { return s.Database.writeArchive(ctx, w, manifest, secrets) }); err != nil {
		return err
	}
	contents, err := verifyFile(ctx, file.Path)
	if err != nil {
		return errors.Join(fmt.Errorf("verifying %s: %w", file.Path, err), os.Remove(file.Path))
	}
	progress.printf("Wrote %s, with %d objects and %d Secrets", file.Path, contents.Objects, len(contents.Secrets))
	return schedule.prune(slices.DeleteFunc(times, now.Before))
}

func verifyFile(ctx context.Context, path string) (Contents, error) {
	file, err := os.Open(path)
	if err != nil {
		return Contents{}, err
	}
	defer func() { _ = file.Close() }() // read-only
	return Verify(ctx, file, nil)
}

// id returns the ID of the database, and creates it if there is none.
func (d Database) id(ctx context.Context) (string, error) {
	key := d.stateKey(databaseIDKey)
	stored, err := d.KV.Get(ctx, key)
	if err != nil {
		return "", err
	}
	if len(stored.Kvs) > 0 {
		return string(stored.Kvs[0].Value), nil
	}
	id := rand.Text()
	_, err = d.KV.Put(ctx, key, id)
	return id, err
}

// ListScheduled writes a table of the scheduled archives in dir, oldest first. Archives of the same database and Secrets have the
// same series, which lets a user tell a lost installation from its replacement.
func ListScheduled(dir string, w io.Writer) error {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	table := fmt.Appendf(nil, "%-*s  %-8s  BYTES\n", len(nameLayout), "NAME", "SERIES")
	for _, entry := range entries {
		created, nameErr := time.Parse(nameLayout, entry.Name())
		if info, err := entry.Info(); err == nil && nameErr == nil {
			series := "unknown"
			if id := scheduleID(Schedule{Dir: dir}.path(created)); id != "" {
				series = fmt.Sprintf("%.4x", sha256.Sum256([]byte(id)))
			}
			table = fmt.Appendf(table, "%s  %-8s  %d\n", entry.Name(), series, info.Size())
		}
	}
	_, err = w.Write(table)
	return err
}
