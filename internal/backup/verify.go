// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"archive/tar"
	"bufio"
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"strings"

	"github.com/pinnace-io/pinnace/internal/files/datadir"
)

var errNotAnArchive = errors.New(`not an archive written by "pinnace backup" (decrypt or decompress it if you have added a layer; for an etcd snapshot or database file, use --from-db; ` +
	`for a tar of a data directory, unpack it and run "pinnace bump-revision")`)

// Verify reads an archive to its end and checks its structure and checksums.
func Verify(ctx context.Context, r io.Reader, progress Progress) (Contents, error) {
	a, err := openArchive(r)
	if err != nil {
		return Contents{}, err
	}
	if a.manifest.Cluster != nil {
		return a.readCluster(ctx, func(object) error { return nil })
	}
	return a.readDataDir(ctx, progress, func(_ string, _ int64, content io.Reader) error {
		_, err := io.Copy(io.Discard, content)
		return err
	})
}

type entryFunc func(name string, size int64, content io.Reader) error

// readDataDir calls handleEntry for the snapshot and for each PKI file. Checksums are verified only at the end, so the content
// must not be trusted unless readDataDir succeeds.
func (a *archiveReader) readDataDir(ctx context.Context, progress Progress, handleEntry entryFunc) (Contents, error) {
	if a.manifest.Cluster != nil {
		return Contents{}, errors.New("the archive is from an aggregated installation, not from a data directory: restore it with --service=NAMESPACE/NAME")
	}
	contents := Contents{Manifest: a.manifest}
	seen := map[string]bool{}
	for {
		header, err := a.tar.Next()
		if err != nil {
			return Contents{}, damagedArchiveError(err)
		}
		name := header.Name
		switch {
		case header.Typeflag != tar.TypeReg, seen[name], path.Clean(name) != name:
			return Contents{}, damagedArchiveError(fmt.Errorf("unexpected entry %q", name))
		case name == checksumsName:
			return contents, a.verifyEnd()
		case name == snapshotName && header.Size > 0:
			contents.DatabaseBytes = header.Size
		case strings.HasPrefix(name, datadir.PKIDir+"/") && header.Size <= maxFileBytes:
			contents.PKIFiles++
			if ok, _ := path.Match(path.Join(datadir.PKIDir, datadir.AuthoritiesDir, "*/ca.key"), name); ok {
				contents.Authorities = append(contents.Authorities, path.Base(path.Dir(name)))
			}
		default:
			return Contents{}, damagedArchiveError(fmt.Errorf("unexpected entry %q", name))
		}
		seen[name] = true
		content := io.TeeReader(a, a.sums.add(name))
		var file bytes.Buffer
		if name != snapshotName {
			content = io.TeeReader(content, &file)
		}
		if err := handleEntry(name, header.Size, progress.reader(ctx, content, header.Size)); err != nil {
			return Contents{}, err
		}
		contents.noteExternalKey(path.Base(path.Dir(name)), file.Bytes())
	}
}

type archiveReader struct {
	plain    io.Reader
	tar      *tar.Reader
	sums     checksums
	manifest Manifest
}

// tarHeadBytes is the number of bytes in a tar header up to the end of its magic number.
const tarHeadBytes = 262

func isTar(head []byte) bool {
	return len(head) == tarHeadBytes && bytes.HasSuffix(head, []byte("ustar"))
}

// openArchive opens an archive, which may be compressed, and reads its manifest.
func openArchive(r io.Reader) (*archiveReader, error) {
	buffered := bufio.NewReaderSize(r, bufferBytes)
	var plain io.Reader = buffered
	head, err := buffered.Peek(tarHeadBytes)
	if (err == nil || errors.Is(err, io.EOF)) && !isTar(head) {
		plain, err = gzip.NewReader(buffered)
	}
	switch {
	case errors.Is(err, io.EOF):
		return nil, errors.New("the archive is empty")
	case errors.Is(err, gzip.ErrHeader):
		return nil, errNotAnArchive
	case err != nil:
		return nil, damagedArchiveError(err)
	}
	a := &archiveReader{plain: plain, tar: tar.NewReader(plain)}
	header, err := a.tar.Next()
	if err != nil {
		return nil, damagedArchiveError(err)
	}
	if header.Name != manifestName || header.Size > maxFileBytes {
		return nil, errNotAnArchive
	}
	text, err := io.ReadAll(io.TeeReader(a, a.sums.add(manifestName)))
	if err != nil {
		return nil, err
	}
	if err := json.Unmarshal(text, &a.manifest); err != nil {
		return nil, damagedArchiveError(err)
	}
	if m := a.manifest; m.FormatVersion != m.wantedFormat() {
		return nil, fmt.Errorf("the archive has the unsupported format %d: restore it with the version of Pinnace that wrote it, %q", m.FormatVersion, m.PinnaceVersion)
	}
	return a, nil
}

// Read reads the content of the current entry.
func (a *archiveReader) Read(p []byte) (int, error) {
	n, err := a.tar.Read(p)
	if err != nil && !errors.Is(err, io.EOF) {
		err = damagedArchiveError(err)
	}
	return n, err
}

// verifyEnd compares the checksums in the current entry with those of all earlier entries. It also checks that no data follows.
func (a *archiveReader) verifyEnd() error {
	recorded, err := io.ReadAll(io.LimitReader(a, maxFileBytes))
	if err != nil {
		return err
	}
	if !bytes.Equal(recorded, a.sums.text()) {
		return damagedArchiveError(errors.New("its files do not match " + checksumsName))
	}
	if _, err := a.tar.Next(); err == nil {
		return damagedArchiveError(errors.New("an entry follows " + checksumsName))
	} else if !errors.Is(err, io.EOF) {
		return damagedArchiveError(err)
	}
	// Read to the end, so that gzip verifies its own checksum. This also detects a second archive that was appended to the file.
	rest, err := io.ReadAll(io.LimitReader(a.plain, maxFileBytes))
	if err != nil {
		return damagedArchiveError(err)
	}
	if len(bytes.Trim(rest, "\x00")) > 0 {
		return damagedArchiveError(errors.New("more data follows its end"))
	}
	return nil
}

// damagedArchiveError wraps err to say that the archive is damaged. An I/O error is returned unchanged.
func damagedArchiveError(err error) error {
	switch {
	case errors.As(err, new(*fs.PathError)):
		return err
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		return errTruncated
	}
	return fmt.Errorf("the archive is damaged: %w", err)
}

var errTruncated = errors.New("the archive is damaged: it is truncated")
