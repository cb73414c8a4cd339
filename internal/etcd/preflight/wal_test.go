// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package preflight

import (
	"encoding/binary"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"go.etcd.io/etcd/client/pkg/v3/fileutil"
	etcddatadir "go.etcd.io/etcd/server/v3/storage/datadir"
	"go.etcd.io/etcd/server/v3/storage/wal"
	"go.etcd.io/etcd/server/v3/storage/wal/walpb"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"github.com/pinnace-io/pinnace/internal/files/datadir"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const (
	firstSegment = "0000000000000000-0000000000000000.wal"
	walEntries   = 20
)

func writeWAL(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	log, err := wal.Create(nil, etcddatadir.ToWALDir(dir), nil)
	require.NoError(t, err)
	term := uint64(1)
	for index := uint64(1); index <= walEntries; index++ {
		require.NoError(t, log.Save(&raftpb.HardState{Term: &term, Commit: &index}, []*raftpb.Entry{{Term: &term, Index: &index}}))
	}
	require.NoError(t, log.Close())
	return dir
}

func TestReadWAL(t *testing.T) {
	t.Parallel()
	dir := writeWAL(t)
	state, err := readWAL(dir, []string{firstSegment}, false)
	require.NoError(t, err)
	want := &walState{lastIndex: walEntries, commitIndex: walEntries, snapshots: []uint64{0}}
	if diff := cmp.Diff(want, state, cmp.AllowUnexported(walState{}, walDamage{})); diff != "" {
		t.Error(diff)
	}
	if _, err := readWAL(dir, []string{"0000000000000009-0000000000000000.wal"}, false); err == nil ||
		!strings.HasSuffix(err.Error(), "0000000000000009-0000000000000000.wal: no such file or directory") {
		t.Errorf("error: %v", err)
	}
}

func TestWALTruncatedInLengthField(t *testing.T) {
	t.Parallel()
	dir := writeWAL(t)
	segment := filepath.Join(etcddatadir.ToWALDir(dir), firstSegment)
	file, err := os.Open(segment)
	require.NoError(t, err)
	defer file.Close()
	var lastStart, end int64
	for decoder := wal.NewDecoder(fileutil.NewFileReader(file)); decoder.Decode(&walpb.Record{}) == nil; {
		lastStart, end = end, decoder.LastOffset()
	}
	require.NoError(t, os.Truncate(segment, lastStart+3))
	state, err := readWAL(dir, []string{filepath.Base(segment)}, false)
	require.NoError(t, err)
	if state.damage == nil || !state.damage.torn || !errors.Is(state.damage.err, io.ErrUnexpectedEOF) {
		t.Errorf("got damage %+v, want a torn record with io.ErrUnexpectedEOF", state.damage)
	}
}

func TestNonZeroFrom(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "file")
	content := make([]byte, 200<<10)
	content[150<<10] = 1
	require.NoError(t, os.WriteFile(path, content, datadir.FileMode))
	file, err := os.Open(path)
	require.NoError(t, err)
	for offset, want := range map[int64]int64{0: 150 << 10, 150 << 10: 150 << 10, 150<<10 + 1: -1, 300 << 10: -1} {
		if got, err := nonZeroFrom(file, offset); got != want || err != nil {
			t.Errorf("from %d: %d %v, want %d", offset, got, err, want)
		}
	}
	require.NoError(t, file.Close())
	if _, err := nonZeroFrom(file, 0); err == nil {
		t.Error("nonZeroFrom succeeded on a closed file")
	}
	if _, err := committedBeyond(file, 0); err == nil {
		t.Error("committedBeyond succeeded on a closed file")
	}
}

func TestCommitOfFrame(t *testing.T) {
	t.Parallel()
	record := func(kind int64, crc uint32, data []byte) []byte {
		content, err := proto.Marshal(&walpb.Record{Type: &kind, Crc: &crc, Data: data})
		require.NoError(t, err)
		return append(binary.LittleEndian.AppendUint64(nil, uint64(len(content))), content...)
	}
	term, vote, commit := uint64(2), uint64(3), uint64(4711)
	state, err := proto.Marshal(&raftpb.HardState{Term: &term, Vote: &vote, Commit: &commit})
	require.NoError(t, err)
	for name, tt := range map[string]struct {
		data []byte
		want uint64
	}{
		"a hard state":              {record(wal.StateType, 1, state), 4711},
		"an entry":                  {record(wal.EntryType, 1, state), 0},
		"a record without checksum": {record(wal.StateType, 0, state), 0},
		"a state without term":      {record(wal.StateType, 1, nil), 0},
		"an invalid state":          {record(wal.StateType, 1, []byte("x")), 0},
		"cut off":                   {record(wal.StateType, 1, state)[:12], 0},
		"zeros":                     {make([]byte, 100), 0},
		"no record":                 {append([]byte{4, 0, 0, 0, 0, 0, 0, 0}, "none"...), 0},
		"an impossible length":      {[]byte{0, 0, 0, 0, 1, 0, 0, 0, 0}, 0},
	} {
		if got := commitOfFrame(tt.data); got != tt.want {
			t.Errorf("%s: %d, want %d", name, got, tt.want)
		}
	}
}

func TestCopyFileErrors(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if err := copyFile(filepath.Join(dir, "to"), filepath.Join(dir, "from")); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("copyFile of a missing file = %v, want os.ErrNotExist", err)
	}
	if err := copyFile(filepath.Join(dir, "to"), dir); err == nil {
		t.Error("copyFile succeeded on a directory, want an error")
	}
}
