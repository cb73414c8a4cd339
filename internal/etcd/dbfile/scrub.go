// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package dbfile

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"hash"
	"io"
	"os"
	"slices"

	etcddatadir "go.etcd.io/etcd/server/v3/storage/datadir"
	"go.etcd.io/etcd/server/v3/storage/schema"
	"google.golang.org/protobuf/encoding/protowire"
)

// These constants describe the binary layout of bbolt's pages and of mvccpb.KeyValue.
const (
	pageHeaderBytes   = 16
	elementBytes      = 16
	bucketHeaderBytes = 16
	branchPage        = 1
	bucketElement     = 1
	metaPageSize      = 24
	metaRoot          = 32
	metaFreelist      = 48
	metaBytes         = 80
	keyField          = 1
	valueField        = 5
)

// Scrubber copies a snapshot of a running etcd. It zeroes free pages and the values of superseded revisions, because
// both can hold deleted objects, and the plaintext of objects that have since been encrypted.
//
// Scrubber needs no temporary file, because it finds the bytes to zero by reading the live database file. The snapshot's open
// transaction prevents etcd from changing the pages that Scrubber reads.
type Scrubber struct {
	w    io.Writer
	file *os.File
	// size is the length of the database. In the snapshot, a SHA-256 checksum follows it.
	size, position int64
	sum            hash.Hash

	pageSize int64
	used     []bool
	// superseded holds the byte ranges of superseded values, ordered by offset.
	superseded []span
	// seen holds a digest of each etcd key that the scan has visited.
	seen map[[16]byte]struct{}
}

type span struct{ from, to int64 }

// NewScrubber returns a Scrubber that writes to w. dir is the data directory of the running etcd, and size is the snapshot's
// length in bytes.
func NewScrubber(w io.Writer, dir string, size int64) (*Scrubber, error) {
	file, err := os.Open(etcddatadir.ToBackendFileName(dir))
	return &Scrubber{w: w, file: file, size: size - sha256.Size, sum: sha256.New()}, err
}

// Close closes the database file.
func (s *Scrubber) Close() error { return s.file.Close() }

// Write implements io.Writer. The first call must include bbolt's first meta page.
func (s *Scrubber) Write(p []byte) (int, error) {
	if s.position == 0 {
		if err := s.scan(p); err != nil {
			return 0, fmt.Errorf("%s is damaged: %w", s.file.Name(), err)
		}
	}
	start := s.position
	s.position += int64(len(p))
	out := bytes.Clone(p[:max(0, min(s.position, s.size)-start)])
	end := start + int64(len(out))
	erase := func(from, to int64) { clear(out[max(from, start)-start : min(to, end)-start]) }
	for page := start / s.pageSize; page*s.pageSize < end && len(out) > 0; page++ {
		if !s.used[page] {
			erase(page*s.pageSize, (page+1)*s.pageSize)
		}
	}
	for len(s.superseded) > 0 && s.superseded[0].from < end {
		erase(s.superseded[0].from, s.superseded[0].to)
		if s.superseded[0].to > end {
			break
		}
		s.superseded = s.superseded[1:]
	}
	s.sum.Write(out)
	if s.position > s.size {
		out = append(out, s.sum.Sum(nil)[max(0, start-s.size):s.position-s.size]...)
	}
	return s.w.Write(out)
}

// scan walks the pages reachable from a meta page, and records the used pages and superseded values.
func (s *Scrubber) scan(meta []byte) (err error) {
	defer func() {
		if recovered := recover(); recovered != nil { // an offset is out of range
			err = fmt.Errorf("invalid page: %v", recovered)
		}
	}()
	meta = meta[:metaBytes]
	s.pageSize = uint32At(meta, metaPageSize)
	s.used, s.seen = make([]bool, s.size/s.pageSize), map[[16]byte]struct{}{}
	s.used[0], s.used[1] = true, true
	if freelist := uint64At(meta, metaFreelist); freelist > 0 { // the page ID is -1 if there is no freelist
		if _, err := s.readPage(freelist); err != nil {
			return err
		}
	}
	err = s.walkPage(uint64At(meta, metaRoot), false)
	slices.SortFunc(s.superseded, func(a, b span) int { return cmp.Compare(a.from, b.from) })
	s.seen = nil
	return err
}

// readPage returns a page with its overflow pages, and marks them as used.
func (s *Scrubber) readPage(id int64) ([]byte, error) {
	page := make([]byte, s.pageSize)
	if _, err := s.file.ReadAt(page, id*s.pageSize); err != nil {
		return nil, err
	}
	if uint64At(page, 0) != id || s.used[id] {
		return nil, fmt.Errorf("page %d is invalid", id)
	}
	overflow := uint32At(page, 12)
	for n := range overflow + 1 {
		s.used[id+n] = true
	}
	page = append(page, make([]byte, overflow*s.pageSize)...)
	_, err := s.file.ReadAt(page[s.pageSize:], (id+1)*s.pageSize)
	return page, err
}

func (s *Scrubber) walkPage(id int64, revisions bool) error {
	page, err := s.readPage(id)
	if err != nil {
		return err
	}
	return s.walk(page, id*s.pageSize, revisions)
}

// walk visits a page's elements in reverse order, so that it sees each key's newest revision first. offset is the position of the
// page in the file.
func (s *Scrubber) walk(page []byte, offset int64, revisions bool) (err error) {
	flags, count := binary.NativeEndian.Uint16(page[8:]), binary.NativeEndian.Uint16(page[10:])
	for i := int64(count) - 1; i >= 0 && err == nil; i-- {
		element := pageHeaderBytes + i*elementBytes
		if flags == branchPage {
			err = s.walkPage(uint64At(page, element+8), revisions)
			continue
		}
		keyAt := element + uint32At(page, element+4)
		valueAt := keyAt + uint32At(page, element+8)
		value := page[valueAt : valueAt+uint32At(page, element+12)]
		isRevisions := bytes.Equal(page[keyAt:valueAt], schema.Key.Name())
		switch isBucket := uint32At(page, element)&bucketElement != 0; {
		case isBucket && uint64At(value, 0) == 0: // a small bucket is stored inline
			err = s.walk(value[bucketHeaderBytes:], offset+valueAt+bucketHeaderBytes, isRevisions)
		case isBucket:
			err = s.walkPage(uint64At(value, 0), isRevisions)
		case revisions:
			err = s.addRevision(value, offset+valueAt)
		}
	}
	return err
}

func (s *Scrubber) addRevision(record []byte, offset int64) error {
	superseded := false
	for len(record) > 0 {
		field, _, length := protowire.ConsumeField(record)
		if length < 0 {
			return protowire.ParseError(length)
		}
		content, _ := protowire.ConsumeBytes(record[protowire.SizeTag(field):length])
		record, offset = record[length:], offset+int64(length)
		if field == keyField {
			sum := sha256.Sum256(content)
			_, superseded = s.seen[[16]byte(sum[:])]
			s.seen[[16]byte(sum[:])] = struct{}{}
		} else if field == valueField && superseded {
			s.superseded = append(s.superseded, span{offset - int64(len(content)), offset})
		}
	}
	return nil
}

func uint32At(b []byte, at int64) int64 { return int64(binary.NativeEndian.Uint32(b[at:])) }
func uint64At(b []byte, at int64) int64 { return int64(binary.NativeEndian.Uint64(b[at:])) }
