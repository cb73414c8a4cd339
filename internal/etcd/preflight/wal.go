// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package preflight

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"syscall"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/client/pkg/v3/fileutil"
	etcddatadir "go.etcd.io/etcd/server/v3/storage/datadir"
	"go.etcd.io/etcd/server/v3/storage/wal"
	"go.etcd.io/etcd/server/v3/storage/wal/walpb"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"github.com/pinnace-io/pinnace/internal/files/datadir"
)

type walState struct {
	// lastIndex is the index of the last entry, or 0 if the WAL has no entries.
	lastIndex uint64
	// commitIndex is the highest index known to be committed. No later entry can have been acknowledged to a client.
	commitIndex uint64
	// snapshot is the index of the snapshot from which etcd would start. The database has all entries up to that index.
	snapshot  uint64
	snapshots []uint64
	// legacyEntry is the index of the last entry that this etcd version cannot decode. It is set only if detectLegacy is true,
	// because decoding every entry is slow.
	legacyEntry  uint64
	detectLegacy bool
	visit        func(*raftpb.Entry)

	// emptySegment is the name of a segment file without records, if any. A crash cannot cause such a file, because etcd syncs
	// the header before it gives the file its final name.
	emptySegment string
	damage       *walDamage
}

// firstStartInterrupted reports whether etcd's first startup ended before its first commit. That commit makes the member a voter,
// so no write can have been acknowledged without it.
func (s *walState) firstStartInterrupted() bool { return s.commitIndex == 0 && s.snapshot == 0 }

type walDamage struct {
	file   string
	offset int64
	// err is walpb.ErrCRCMismatch unless the record is torn (partly written).
	err error
	// torn is true if an interrupted write could explain the damage: the record is in the last segment, and either
	// lacks a whole sector or extends past the end of the file.
	torn bool
	// commitIndex is the highest commit index recorded after the damaged record, or 0.
	commitIndex uint64
}

// errTorn marks damage that an interrupted write could have caused.
var errTorn = errors.New("torn record")

// readWAL scans all WAL segments. It returns an error for I/O failures, and reports corruption in the result. Set detectLegacy if
// an etcd version before 3.6 may have written the WAL. Those versions logged a v2 request at each startup.
//
// wal.Verify cannot be used instead, because it silently treats a torn record as the end of the log.
func readWAL(dir string, names []string, detectLegacy bool) (*walState, error) {
	return (&walState{detectLegacy: detectLegacy}).read(dir, names)
}

// ReadLog calls fn for each request in the WAL whose index is above appliedIndex. It returns an error if requests may be missing.
func ReadLog(dir string, appliedIndex uint64, fn func(*etcdserverpb.InternalRaftRequest)) error {
	names, err := walNames(dir)
	if err != nil {
		return err
	}
	log, err := (&walState{visit: func(entry *raftpb.Entry) {
		request := &etcdserverpb.InternalRaftRequest{}
		if entry.GetIndex() > appliedIndex && entry.GetType() == raftpb.EntryNormal && proto.Unmarshal(entry.GetData(), request) == nil {
			fn(request)
		}
	}}).read(dir, names)
	switch {
	case err != nil:
		return err
	case log.damage != nil && (!log.damage.torn || log.damage.commitIndex > log.lastIndex):
		return fmt.Errorf("write-ahead log %s is damaged at offset %d", log.damage.file, log.damage.offset)
	case log.emptySegment != "" || appliedIndex > log.lastIndex || log.snapshot > appliedIndex:
		return fmt.Errorf("write-ahead log %s is missing or does not match the database", etcddatadir.ToWALDir(dir))
	}
	return nil
}

func (s *walState) read(dir string, names []string) (*walState, error) {
	var crc uint32
	for n, name := range names {
		path := filepath.Join(etcddatadir.ToWALDir(dir), name)
		var err error
		if crc, err = s.readSegment(path, crc, n == len(names)-1); err != nil {
			return nil, fmt.Errorf("data directory %s cannot be read: write-ahead log %s: %w", dir, path, datadir.StripPath(err))
		}
		if s.damage != nil {
			break
		}
	}
	// Like wal.ValidSnapshotEntries, ignore snapshot records beyond the commit index.
	for _, index := range s.snapshots {
		if index <= s.commitIndex {
			s.snapshot = index
		}
	}
	return s, nil
}

// readSegment reads one WAL segment. It takes the cumulative checksum of the earlier segments and returns the updated checksum.
func (s *walState) readSegment(path string, crc uint32, last bool) (uint32, error) {
	file, err := os.Open(path)
	if err != nil {
		return 0, err
	}
	defer func() { _ = file.Close() }() // read-only
	decoder := wal.NewDecoder(fileutil.NewFileReader(file))
	decoder.UpdateCRC(crc)
	record := &walpb.Record{}
	for {
		err := decoder.Decode(record)
		if err == nil {
			err = s.applyRecord(decoder, record)
		}
		switch {
		case err == nil:
			continue
		case errors.Is(err, io.EOF):
			if decoder.LastOffset() == 0 {
				s.emptySegment = path
			}
			err = s.checkEnd(file, decoder.LastOffset(), last)
		case errors.Is(err, io.ErrUnexpectedEOF) && last:
			err = s.setDamage(file, decoder.LastOffset(), fmt.Errorf("%w: %w", errTorn, err))
		case !errors.As(err, new(*fs.PathError)): // not an I/O error
			s.damage = &walDamage{file: path, offset: decoder.LastOffset(), err: checksumError(err)}
			err = nil
		}
		return decoder.LastCRC(), err
	}
}

// checksumError wraps err as walpb.ErrCRCMismatch: an undecodable record cannot have a valid checksum.
func checksumError(err error) error {
	if errors.Is(err, walpb.ErrCRCMismatch) {
		return walpb.ErrCRCMismatch
	}
	return fmt.Errorf("%w: %w", walpb.ErrCRCMismatch, err)
}

func (s *walState) applyRecord(decoder wal.Decoder, record *walpb.Record) error {
	switch record.GetType() {
	case wal.CrcType:
		// The first record of a segment holds the cumulative checksum of the earlier segments.
		if crc := decoder.LastCRC(); crc != 0 {
			if err := record.Validate(crc); err != nil {
				return err
			}
		}
		decoder.UpdateCRC(record.GetCrc())
	case wal.EntryType:
		entry := &raftpb.Entry{}
		if err := proto.Unmarshal(record.Data, entry); err != nil {
			return err
		}
		s.lastIndex = entry.GetIndex()
		if s.visit != nil {
			s.visit(entry)
		}
		if s.detectLegacy && entry.GetType() == raftpb.EntryNormal && proto.Unmarshal(entry.GetData(), &etcdserverpb.InternalRaftRequest{}) != nil {
			s.legacyEntry = entry.GetIndex()
		}
	case wal.StateType:
		hard := &raftpb.HardState{}
		if err := proto.Unmarshal(record.Data, hard); err != nil {
			return err
		}
		s.commitIndex = max(s.commitIndex, hard.GetCommit())
	case wal.SnapshotType:
		snapshot := &walpb.Snapshot{}
		if err := proto.Unmarshal(record.Data, snapshot); err != nil {
			return err
		}
		s.snapshots = append(s.snapshots, snapshot.GetIndex())
		s.lastIndex = max(s.lastIndex, snapshot.GetIndex())
	}
	return nil
}

// checkEnd verifies that only preallocated zeros follow the last record. etcd would mistake a zeroed sector in the
// middle for the end of the log and erase the rest.
func (s *walState) checkEnd(file *os.File, offset int64, last bool) error {
	rest, err := nonZeroFrom(file, offset)
	if err != nil || rest < 0 {
		return err
	}
	if !last {
		s.damage = &walDamage{file: file.Name(), offset: offset, err: checksumError(io.ErrUnexpectedEOF)}
		return nil
	}
	return s.setDamage(file, offset, fmt.Errorf("%w: %d zero bytes are followed by more data", errTorn, rest-offset))
}

// setDamage records WAL damage that an interrupted write may have caused.
func (s *walState) setDamage(file *os.File, offset int64, err error) error {
	damage := &walDamage{file: file.Name(), offset: offset, err: err, torn: true}
	var readErr error
	damage.commitIndex, readErr = committedBeyond(file, offset)
	s.damage = damage
	return readErr
}

// seekData is Linux's SEEK_DATA from lseek(2). It skips preallocated space that was never written.
const seekData = 3

func nonZeroFrom(file *os.File, offset int64) (int64, error) {
	buffer := make([]byte, 64<<10)
	for {
		if runtime.GOOS == "linux" {
			if data, err := file.Seek(offset, seekData); err == nil {
				offset = data
			} else if errors.Is(err, syscall.ENXIO) {
				return -1, nil
			} // otherwise SEEK_DATA is unsupported: read everything
		}
		n, err := file.ReadAt(buffer, offset)
		// bytes.Count is vectorized, and a segment can end with 64 MB of zeros.
		if chunk := buffer[:n]; bytes.Count(chunk, []byte{0}) < n {
			return offset + int64(n-len(bytes.TrimLeft(chunk, "\x00"))), nil
		}
		if errors.Is(err, io.EOF) {
			return -1, nil
		}
		if err != nil {
			return 0, err
		}
		offset += int64(n)
	}
}

// committedBeyond returns the highest commit index that is recorded after offset. It tries to decode a HardState record at every
// multiple of 8 bytes, because WAL frames are 8-byte aligned and start with their length (see wal.encoder).
func committedBeyond(file *os.File, offset int64) (uint64, error) {
	start, err := nonZeroFrom(file, offset)
	if err != nil || start < 0 {
		return 0, err
	}
	info, err := file.Stat()
	if err != nil {
		return 0, err
	}
	rest := make([]byte, info.Size()-offset)
	if _, err := file.ReadAt(rest, offset); err != nil && !errors.Is(err, io.EOF) {
		return 0, err
	}
	var commitIndex uint64
	for at := 0; at+8 < len(rest); at += 8 {
		commitIndex = max(commitIndex, commitOfFrame(rest[at:]))
	}
	return commitIndex, nil
}

// maxStateFrame is an upper bound on the length of a HardState record.
const maxStateFrame = 128

// commitOfFrame returns the commit index in the WAL frame at the start of data, or 0 if the frame is not a HardState record.
func commitOfFrame(data []byte) uint64 {
	// The low 56 bits are the length; the top byte encodes the padding.
	length := binary.LittleEndian.Uint64(data) &^ (0xff << 56)
	if length == 0 || length > maxStateFrame || 8+length > uint64(len(data)) {
		return 0
	}
	record := &walpb.Record{}
	if proto.Unmarshal(data[8:8+length], record) != nil || record.GetType() != wal.StateType || record.GetCrc() == 0 {
		return 0
	}
	hard := &raftpb.HardState{}
	if proto.Unmarshal(record.Data, hard) != nil || hard.GetTerm() == 0 {
		return 0
	}
	return hard.GetCommit()
}

// copyFile copies a file and syncs the copy to disk. Only the owner can access the copy.
func copyFile(dstPath, srcPath string) (err error) {
	source, err := os.Open(srcPath)
	if err != nil {
		return err
	}
	defer func() { _ = source.Close() }() // read-only
	target, err := os.OpenFile(dstPath, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, datadir.FileMode)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, target.Close()) }()
	if _, err := io.Copy(target, source); err != nil {
		return err
	}
	return target.Sync()
}

func walNames(dir string) ([]string, error) {
	entries, err := os.ReadDir(etcddatadir.ToWALDir(dir))
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("data directory %s cannot be read: %s: %w", dir, etcddatadir.ToWALDir(dir), datadir.StripPath(err))
	}
	var names []string
	for _, entry := range entries { // sorted by name, which begins with the sequence number in hexadecimal
		if filepath.Ext(entry.Name()) == ".wal" {
			names = append(names, entry.Name())
		}
	}
	for n := range names {
		sequence, err := walSequence(names[n])
		if err != nil {
			return nil, fmt.Errorf("data directory %s is damaged: %s: %w", dir, filepath.Join(etcddatadir.ToWALDir(dir), names[n]), err)
		}
		if n > 0 {
			if before, _ := walSequence(names[n-1]); sequence != before+1 {
				return nil, damagedWALError(dir, "write-ahead log %s: segment %d is missing", etcddatadir.ToWALDir(dir), before+1)
			}
		}
	}
	return names, nil
}

func walSequence(name string) (uint64, error) {
	var sequence, index uint64
	if _, err := fmt.Sscanf(name, "%016x-%016x.wal", &sequence, &index); err != nil {
		return 0, fmt.Errorf("%w: invalid WAL segment name", wal.ErrFileNotFound)
	}
	return sequence, nil
}
