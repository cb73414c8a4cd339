// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"archive/tar"
	"bufio"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"fmt"
	"hash"
	"io"
	"slices"
	"time"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/files/datadir"
)

// An archive is a gzipped tar file with these entries, in order: the manifest, the files below pki/, the snapshot, and
// their checksums in the format of sha256sum(1). clusterarchive.go describes the archive of an aggregated installation.
const (
	manifestName  = "backup.json"
	snapshotName  = "snapshot.db"
	checksumsName = "SHA256SUMS"

	formatVersion = 1
	// maxFileBytes is the maximum size of each archive entry other than the snapshot.
	maxFileBytes = 16 << 20
	bufferBytes  = 256 << 10
)

// Manifest describes an archive.
type Manifest struct {
	FormatVersion  int       `json:"formatVersion"`
	PinnaceVersion string    `json:"pinnaceVersion"`
	CreatedAt      time.Time `json:"createdAt"`
	// ScheduleID identifies the backup schedule that wrote the archive and may delete it. It is empty in a manual backup.
	ScheduleID string `json:"scheduleID,omitempty"`
	// Cluster is set only in the archive of an aggregated installation.
	Cluster *ClusterManifest `json:"cluster,omitempty"`
}

// Contents summarizes a verified archive.
type Contents struct {
	Manifest
	// DatabaseBytes is the size of the etcd snapshot, or 0 if there is none.
	DatabaseBytes int64
	// PKIFiles is the number of certificate and key files.
	PKIFiles int
	// Authorities are the names of the signers' CAs.
	Authorities []string
	// ExternalKeys names the CAs that have a key in a device. The archive has only a reference to that.
	ExternalKeys []string
	// Objects is the number of API objects in the archive of an aggregated installation, and Secrets holds its Secrets by name.
	Objects int
	Secrets map[string][]byte
}

// noteExternalKey adds a CA to ExternalKeys if one of its files refers to such a key.
func (c *Contents) noteExternalKey(authority string, file []byte) {
	if bytes.Contains(file, []byte(certs.ExternalKeyLabel)) && !slices.Contains(c.ExternalKeys, authority) {
		c.ExternalKeys = append(c.ExternalKeys, authority)
	}
}

type checksums struct {
	names  []string
	hashes []hash.Hash
}

// add registers an archive entry. It returns the hash to which the caller must write the entry's content.
func (c *checksums) add(name string) io.Writer {
	sum := sha256.New()
	c.names, c.hashes = append(c.names, name), append(c.hashes, sum)
	return sum
}

func (c *checksums) text() []byte {
	var text bytes.Buffer
	for i, name := range c.names {
		fmt.Fprintf(&text, "%x  %s\n", c.hashes[i].Sum(nil), name)
	}
	return text.Bytes()
}

// archiveWriter writes an archive, which is invalid until finish has returned.
type archiveWriter struct {
	// Writer receives the content of the current entry.
	io.Writer
	buffer  *bufio.Writer
	gzip    *gzip.Writer
	tar     *tar.Writer
	sums    checksums
	modTime time.Time
}

func newArchiveWriter(w io.Writer, modTime time.Time) *archiveWriter {
	buffer := bufio.NewWriterSize(w, bufferBytes)
	compressor, _ := gzip.NewWriterLevel(buffer, gzip.BestSpeed) // fails only for an invalid level
	return &archiveWriter{buffer: buffer, gzip: compressor, tar: tar.NewWriter(compressor), modTime: modTime}
}

func (a *archiveWriter) begin(name string, size int64) error {
	a.Writer = io.MultiWriter(a.tar, a.sums.add(name))
	return a.tar.WriteHeader(&tar.Header{Typeflag: tar.TypeReg, Name: name, Size: size, Mode: datadir.FileMode, ModTime: a.modTime})
}

func (a *archiveWriter) add(name string, content []byte) error {
	if err := a.begin(name, int64(len(content))); err != nil {
		return err
	}
	_, err := a.Write(content)
	return err
}

func (a *archiveWriter) finish() error {
	if err := a.add(checksumsName, a.sums.text()); err != nil {
		return err
	}
	if err := a.tar.Close(); err != nil {
		return err
	}
	if err := a.gzip.Close(); err != nil {
		return err
	}
	return a.buffer.Flush()
}
