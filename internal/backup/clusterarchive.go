// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"archive/tar"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"
)

// The archive of an aggregated installation has these entries, in order: the manifest, secrets/<name>, objects/<number>.jsonl,
// and the checksums. The objects are sorted by key. They are split over several entries because a tar header holds the entry's
// size, which would otherwise require a copy of the database in memory.
const (
	clusterFormatVersion = 2
	secretsDir           = "secrets/"
	objectsDir           = "objects/"
	objectsEntryBytes    = 1 << 20
)

// ClusterManifest describes the aggregated installation that an archive came from.
type ClusterManifest struct {
	// Service is the namespace/name of the installation's Service.
	Service     string `json:"service"`
	GroupSuffix string `json:"apiGroupSuffix"`
	EtcdPrefix  string `json:"etcdPrefix"`
	// Revision is the etcd revision of all objects in the archive.
	Revision int64 `json:"revision"`
	// Lineage changes when a hold begins. It is empty until then, and in an archive of v0.5.0 or earlier.
	Lineage string `json:"lineage,omitempty"`
	// MarkersSince is the time up to which ACME markers may have been lost. It is nil in an archive of v0.6.0 or earlier.
	MarkersSince *time.Time `json:"markersSince,omitempty"`
	// KeyRanges are the key prefixes that the archive covers completely, relative to EtcdPrefix.
	KeyRanges []string `json:"keyRanges"`
}

func (m Manifest) wantedFormat() int {
	if m.Cluster != nil {
		return clusterFormatVersion
	}
	return formatVersion
}

// object is an API object as etcd stores it. Key is relative to the etcd prefix, and need not be valid UTF-8.
type object struct {
	Key   []byte `json:"key"`
	Value []byte `json:"value"`
}

func inRanges(ranges []string, key []byte) bool {
	return slices.ContainsFunc(ranges, func(prefix string) bool { return bytes.HasPrefix(key, []byte(prefix)) })
}

// writeArchive writes the Secrets, and the objects at the manifest's revision.
func (d Database) writeArchive(ctx context.Context, w io.Writer, manifest Manifest, secrets map[string][]byte) error {
	text, err := json.Marshal(manifest)
	if err != nil {
		return err
	}
	archive := newArchiveWriter(w, manifest.CreatedAt)
	if err := archive.add(manifestName, append(text, '\n')); err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(secrets)) {
		if err := archive.add(secretsDir+name, secrets[name]); err != nil {
			return err
		}
	}
	var lines bytes.Buffer
	var entries int
	flush := func() error {
		defer lines.Reset()
		entries++
		return archive.add(fmt.Sprintf("%s%06d.jsonl", objectsDir, entries), lines.Bytes())
	}
	for stored, err := range d.scan(ctx, manifest.Cluster.KeyRanges, manifest.Cluster.Revision) {
		if err == nil {
			err = json.NewEncoder(&lines).Encode(stored)
		}
		if err == nil && lines.Len() >= objectsEntryBytes {
			err = flush()
		}
		if err != nil {
			return err
		}
	}
	if err := flush(); err != nil {
		return err
	}
	return archive.finish()
}

// ErrNotCluster means that an archive is intended for a data directory.
var ErrNotCluster = errors.New("the archive is from a data directory, not from an aggregated installation: restore it with --data-dir instead of --service")

// readCluster calls handleObject for each object, in the order of the keys. Checksums are verified only at the end.
func (a *archiveReader) readCluster(ctx context.Context, handleObject func(object) error) (Contents, error) {
	contents := Contents{Manifest: a.manifest, Secrets: map[string][]byte{}}
	var lastKey []byte
	for ctx.Err() == nil {
		header, err := a.tar.Next()
		if err != nil {
			return Contents{}, damagedArchiveError(err)
		}
		if header.Name == checksumsName {
			return contents, a.verifyEnd()
		}
		secret, isSecret := strings.CutPrefix(header.Name, secretsDir)
		knownDir := isSecret || strings.HasPrefix(header.Name, objectsDir)
		if header.Typeflag != tar.TypeReg || header.Size > maxFileBytes || !knownDir {
			return Contents{}, damagedArchiveError(fmt.Errorf("unexpected entry %q", header.Name))
		}
		content, err := io.ReadAll(io.TeeReader(a, a.sums.add(header.Name)))
		if err != nil {
			return Contents{}, err
		}
		if isSecret {
			contents.Secrets[secret] = content
			var decoded struct{ Data map[string][]byte }
			_ = json.Unmarshal(content, &decoded) // a restore reports an invalid Secret
			for _, file := range decoded.Data {
				contents.noteExternalKey(strings.TrimSuffix(strings.TrimPrefix(secret, "ca-"), ".json"), file)
			}
			continue
		}
		for line := range bytes.Lines(content) {
			var o object
			if err := json.Unmarshal(line, &o); err != nil {
				return Contents{}, damagedArchiveError(fmt.Errorf("%q: %w", header.Name, err))
			}
			if bytes.Compare(o.Key, lastKey) <= 0 || !inRanges(a.manifest.Cluster.KeyRanges, o.Key) {
				return Contents{}, damagedArchiveError(fmt.Errorf("unexpected key %q", o.Key))
			}
			lastKey = o.Key
			contents.DatabaseBytes += int64(len(o.Value))
			if !isMarkerOrDispute(string(o.Key)) {
				contents.Objects++
			}
			if err := handleObject(o); err != nil {
				return Contents{}, err
			}
		}
	}
	return Contents{}, context.Cause(ctx)
}
