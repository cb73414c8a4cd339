// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcd

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"go.etcd.io/bbolt"
	"go.etcd.io/etcd/api/v3/version"
	clientv3 "go.etcd.io/etcd/client/v3"
	etcddatadir "go.etcd.io/etcd/server/v3/storage/datadir"
	"go.etcd.io/etcd/server/v3/storage/schema"
	"go.etcd.io/etcd/server/v3/storage/wal"
	"go.etcd.io/etcd/server/v3/storage/wal/walpb"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"github.com/pinnace-io/pinnace/internal/files/datadir"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestKilledWhileWriting(t *testing.T) {
	t.Parallel()
	require.Long(t)
	dir := newDir(t)
	stored := map[string]bool{}
	for range 3 {
		c := startChild(t, "write", dir)
		c.awaitReady(t)
		killAfter := len(stored) + 40
		for c.lines.Scan() {
			if number, ok := strings.CutPrefix(c.lines.Text(), "stored "); ok {
				stored["/test/"+number] = true
				if len(stored) == killAfter {
					time.AfterFunc(300*time.Millisecond, func() { _ = c.Process.Kill() })
				}
			}
		}
		if code := c.exitCode(t); code != -1 {
			t.Fatalf("the child was not killed, it ended with %d: %s", code, c.stderr)
		}
	}
	if len(stored) < 100 {
		t.Fatalf("got %d stored keys, want at least 100", len(stored))
	}
	ctx, log := captureLogs(t, 0)
	e, err := Start(ctx, EmbeddedConfig{DataDir: dir})
	require.NoError(t, err)
	t.Cleanup(func() { closeBackend(t, e) })
	got, err := e.client.Get(t.Context(), "/test/", clientv3.WithPrefix(), clientv3.WithKeysOnly())
	require.NoError(t, err)
	for _, kv := range got.Kvs {
		delete(stored, string(kv.Key))
	}
	if len(stored) > 0 {
		t.Errorf("%d keys that were acknowledged are lost", len(stored))
	}
	// SIGKILL can interrupt a write between two pages, which leaves a torn record.
	for line := range strings.Lines(log.String()) {
		if !strings.Contains(line, "The write-ahead log ends in a torn record") {
			t.Errorf("unexpected log entry: %s", line)
		}
	}
}

// etcd must start again, regardless of when during its first startup it was killed.
func TestKilledDuringFirstStart(t *testing.T) {
	t.Parallel()
	require.Long(t)
	discarded := 0
	for n := range 20 {
		dir := newDir(t)
		for range 1 + n%3 { // sometimes killed more than once
			c := startChild(t, "start", dir)
			delay := time.Duration(rand.Int64N(int64(200 * time.Millisecond)))
			time.Sleep(delay)
			require.NoError(t, c.Process.Kill())
			c.exitCode(t)
		}
		ctx, log := captureLogs(t, 0)
		e, err := Start(ctx, EmbeddedConfig{DataDir: dir, StartTimeout: require.Timeout})
		require.NoError(t, err)
		if strings.Contains(log.String(), "Previous initialization was interrupted") {
			discarded++
		}
		_, err = e.client.Put(t.Context(), "/key", "value")
		require.NoError(t, err)
		closeBackend(t, e)
	}
	t.Logf("%d of 20 directories were reinitialized", discarded)
}

// populatedDir returns a data directory that was closed after 20 writes, and the path of its only WAL segment.
func populatedDir(t *testing.T) (dir, segment string) {
	t.Helper()
	dir = newDir(t)
	e := start(t, inDir(dir))
	for n := range 20 {
		_, err := e.client.Put(t.Context(), fmt.Sprintf("/key/%02d", n), strings.Repeat("v", 600))
		require.NoError(t, err)
	}
	closeBackend(t, e)
	names, err := fs.Glob(os.DirFS(etcddatadir.ToWALDir(dir)), "*.wal")
	require.NoError(t, err)
	if len(names) != 1 {
		t.Fatalf("got WAL segments %v, want exactly one", names)
	}
	return dir, filepath.Join(etcddatadir.ToWALDir(dir), names[0])
}

type frame struct {
	offset int // position of the length field
	length int // size of the record
	record *walpb.Record
}

func (f frame) end() int { return f.offset + 8 + f.length }

func frames(t *testing.T, segment string) []frame {
	t.Helper()
	data, err := os.ReadFile(segment)
	require.NoError(t, err)
	var all []frame
	for at := 0; at+8 < len(data); {
		length := int(binary.LittleEndian.Uint64(data[at:]) &^ (0xff << 56))
		if length == 0 {
			break
		}
		f := frame{offset: at, length: length, record: &walpb.Record{}}
		require.NoError(t, proto.Unmarshal(data[at+8:at+8+length], f.record))
		all = append(all, f)
		at += 8 + (length+7)/8*8
	}
	return all
}

func lastEntry(t *testing.T, all []frame) frame {
	t.Helper()
	for _, a := range slices.Backward(all) {
		if a.record.GetType() == wal.EntryType {
			return a
		}
	}
	t.Fatal("the WAL contains no Raft entry")
	return frame{}
}

func overwrite(t *testing.T, path string, offset int, content []byte) {
	t.Helper()
	file, err := os.OpenFile(path, os.O_WRONLY, 0)
	require.NoError(t, err)
	_, err = file.WriteAt(content, int64(offset))
	require.NoError(t, errors.Join(err, file.Close()))
}

// setApplied sets the database's consistent index, which is the last WAL entry that it has applied.
func setApplied(t *testing.T, dir string, index uint64) {
	t.Helper()
	setMeta(t, dir, schema.MetaConsistentIndexKeyName, binary.BigEndian.AppendUint64(nil, index))
}

func setMeta(t *testing.T, dir string, key, value []byte) {
	t.Helper()
	db, err := bbolt.Open(etcddatadir.ToBackendFileName(dir), datadir.FileMode, nil)
	require.NoError(t, err)
	require.NoError(t, errors.Join(db.Update(func(tx *bbolt.Tx) error {
		return tx.Bucket(schema.Meta.Name()).Put(key, value)
	}), db.Close()))
}

func entryIndex(t *testing.T, f frame) uint64 {
	t.Helper()
	entry := &raftpb.Entry{}
	require.NoError(t, proto.Unmarshal(f.record.Data, entry))
	return entry.GetIndex()
}

func TestDamagedLog(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		damage func(t *testing.T, dir, segment string, all []frame) (offset int)
		want   string // %[1]s is the directory, %[2]s the segment, %[3]d the offset
	}{
		"the last 20 bytes of the last record are zero": {
			func(t *testing.T, _, segment string, all []frame) int {
				last := all[len(all)-1]
				damage := make([]byte, 20)
				if sector := (last.end() - 1) / 512 * 512; sector > last.offset && sector >= last.end()-20 {
					// Overwrite with ones. Here, zeros would cover all of the record's bytes in its last disk sector, and etcd
					// would treat that as a torn write.
					damage = bytes.Repeat([]byte{1}, 20)
				}
				overwrite(t, segment, last.end()-20, damage)
				return last.offset
			},
			"data directory %[1]s is damaged: write-ahead log %[2]s, record at offset %[3]d: walpb: crc mismatch",
		},
		"the last 20 bytes of the last entry are zero": {
			func(t *testing.T, _, segment string, all []frame) int {
				last := lastEntry(t, all)
				overwrite(t, segment, last.end()-20, make([]byte, 20))
				return last.offset
			},
			// This damage may look like a torn write, but it must be reported because the database has already applied the entry.
			"data directory %[1]s is damaged: write-ahead log %[2]s",
		},
		"a byte in the middle": {
			func(t *testing.T, _, segment string, all []frame) int {
				middle := all[len(all)/2]
				overwrite(t, segment, middle.end()-10, []byte("!"))
				return middle.offset
			},
			"data directory %[1]s is damaged: write-ahead log %[2]s, record at offset %[3]d: walpb: crc mismatch: restore the directory from a snapshot",
		},
		"a length in the middle": {
			func(t *testing.T, _, segment string, all []frame) int {
				middle := all[len(all)/2]
				overwrite(t, segment, middle.offset, []byte{0xff, 0xff, 0xff, 0xff, 0x7f})
				return middle.offset
			},
			"data directory %[1]s is damaged: write-ahead log %[2]s ends at offset %[3]d with entry ",
		},
		"a lost sector in the middle": {
			func(t *testing.T, _, segment string, all []frame) int {
				middle := all[len(all)/2]
				overwrite(t, segment, middle.offset, make([]byte, 512))
				return middle.offset
			},
			"data directory %[1]s is damaged: write-ahead log %[2]s ends at offset %[3]d with entry ",
		},
		"truncated behind the database": {
			func(t *testing.T, _, segment string, all []frame) int {
				middle := all[len(all)/2]
				require.NoError(t, os.Truncate(segment, int64(middle.offset+12)))
				return middle.offset
			},
			"data directory %[1]s is damaged: write-ahead log %[2]s ends at offset %[3]d with entry ",
		},
		"the log is gone": {
			func(t *testing.T, dir, _ string, _ []frame) int {
				require.NoError(t, os.RemoveAll(etcddatadir.ToWALDir(dir)))
				return 0
			},
			"data directory %[1]s is damaged: its write-ahead log %[1]s/member/wal is missing, so the most recent writes are lost: restore the directory from a snapshot",
		},
		"the log's segment is gone": {
			func(t *testing.T, _, segment string, _ []frame) int {
				require.NoError(t, os.Remove(segment))
				return 0
			},
			"data directory %[1]s is damaged: its write-ahead log %[1]s/member/wal is missing, ",
		},
		"a segment is missing between two": {
			func(t *testing.T, dir, _ string, _ []frame) int {
				writeFile(t, filepath.Join(etcddatadir.ToWALDir(dir), "0000000000000002-0000000000000063.wal"), "")
				return 0
			},
			"data directory %[1]s is damaged: write-ahead log %[1]s/member/wal: segment 1 is missing: restore the directory from a snapshot",
		},
		"a segment with another name": {
			func(t *testing.T, dir, _ string, _ []frame) int {
				writeFile(t, filepath.Join(etcddatadir.ToWALDir(dir), "a.wal"), "")
				return 0
			},
			"data directory %[1]s is damaged: %[1]s/member/wal/a.wal: wal: file not found: invalid WAL segment name",
		},
		"damage in a segment that is not the last": {
			func(t *testing.T, dir, segment string, all []frame) int {
				middle := all[len(all)/2]
				require.NoError(t, os.Truncate(segment, int64(middle.offset+12)))
				writeFile(t, filepath.Join(etcddatadir.ToWALDir(dir), "0000000000000001-0000000000000063.wal"), "")
				return middle.offset
			},
			"data directory %[1]s is damaged: write-ahead log %[2]s, record at offset %[3]d: walpb: crc mismatch: unexpected EOF: [wal] max entry size limit exceeded",
		},
		"a lost sector in a segment that is not the last": {
			func(t *testing.T, dir, segment string, all []frame) int {
				middle := all[len(all)/2]
				overwrite(t, segment, middle.offset, make([]byte, 512))
				writeFile(t, filepath.Join(etcddatadir.ToWALDir(dir), "0000000000000001-0000000000000063.wal"), "")
				return middle.offset
			},
			"data directory %[1]s is damaged: write-ahead log %[2]s, record at offset %[3]d: walpb: crc mismatch: unexpected EOF: restore the directory from a snapshot",
		},
		"the segment can't be read": {
			func(t *testing.T, _, segment string, _ []frame) int {
				require.NoError(t, os.Remove(segment))
				require.NoError(t, os.Mkdir(segment, 0o700))
				return -1
			},
			"data directory %[1]s cannot be read: write-ahead log %[2]s: is a directory",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir, segment := populatedDir(t)
			offset := tt.damage(t, dir, segment, frames(t, segment))
			// Use a child process, because etcd exits the process if Start does not detect the damage first.
			c := startChild(t, "start", dir)
			if code := c.exitCode(t); code != 1 {
				t.Fatalf("got exit status %d, want 1: %s", code, c.stderr)
			}
			want := fmt.Sprintf(strings.NewReplacer("%[2]s", segment, "%[3]d", strconv.Itoa(offset)).Replace(tt.want), dir)
			got := c.stderr.String()
			if !strings.HasPrefix(got, want) || strings.Count(got, "\n") != 1 {
				t.Errorf("got\n%swant\n%s", got, want)
			}
			if strings.Contains(want, segment) && offset >= 0 && !strings.Contains(got, "walpb: crc mismatch") {
				t.Errorf("want a CRC mismatch in the output:\n%s", got)
			}
			if db, err := os.Stat(etcddatadir.ToBackendFileName(dir)); err != nil || db.Size() < 16<<10 {
				t.Errorf("got database file %v and error %v, want the file left intact", db, err)
			}
		})
	}
}

// An unacknowledged write torn by a power loss is truncated and logged.
func TestTornLog(t *testing.T) {
	t.Parallel()
	for name, damage := range map[string]func(t *testing.T, segment string, all []frame) frame{
		"the last entry lacks a sector": func(t *testing.T, segment string, all []frame) frame {
			last := lastEntry(t, all)
			sector := (last.offset/512 + 1) * 512
			overwrite(t, segment, sector, make([]byte, last.end()-sector))
			zeroFrom(t, segment, last.end())
			return last
		},
		"the file ends in the last entry": func(t *testing.T, segment string, all []frame) frame {
			last := lastEntry(t, all)
			require.NoError(t, os.Truncate(segment, int64(last.end()-100)))
			return last
		},
		"the last entry lacks its first sector": func(t *testing.T, segment string, all []frame) frame {
			last := lastEntry(t, all)
			zeroFrom(t, segment, last.end())
			overwrite(t, segment, last.offset, make([]byte, 100))
			return last
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir, segment := populatedDir(t)
			last := damage(t, segment, frames(t, segment))
			index := entryIndex(t, last)
			// etcd commits its database only every 100 ms, so simulate an entry that had not been applied yet.
			setApplied(t, dir, index-1)

			ctx, log := captureLogs(t, 0)
			e, err := Start(ctx, EmbeddedConfig{DataDir: dir})
			require.NoError(t, err)
			t.Cleanup(func() { closeBackend(t, e) })
			for _, want := range []string{
				"The write-ahead log ends in a torn record, typically after a power loss", `log="` + segment + `"`,
				fmt.Sprintf("offset=%d lastEntry=%d", last.offset, index-1), `copy="` + segment + `.broken"`,
			} {
				if !strings.Contains(log.Errors(), want) {
					t.Errorf("want %q in the log:\n%s", want, log)
				}
			}
			copied, err := os.Stat(segment + ".broken")
			if err != nil || copied.Mode().Perm() != 0o600 {
				t.Errorf("got WAL backup %v and error %v, want a file with mode 0600", copied, err)
			}
			got, err := e.client.Get(t.Context(), "/key/", clientv3.WithPrefix(), clientv3.WithKeysOnly())
			require.NoError(t, err)
			if len(got.Kvs) < 19 {
				t.Errorf("got %d keys, want at least 19", len(got.Kvs))
			}
			_, err = e.client.Put(t.Context(), "/key/new", "value")
			require.NoError(t, err)
			closeBackend(t, e)
			again := start(t, inDir(dir))
			if got, err := again.client.Get(t.Context(), "/key/new"); err != nil || len(got.Kvs) != 1 {
				t.Errorf("after a restart, got %v and error %v, want the new key", got, err)
			}
		})
	}
}

func zeroFrom(t *testing.T, segment string, offset int) {
	t.Helper()
	info, err := os.Stat(segment)
	require.NoError(t, err)
	require.NoError(t, os.Truncate(segment, int64(offset)))
	require.NoError(t, os.Truncate(segment, info.Size()))
}

func TestTornLogThatCannotBeSaved(t *testing.T) {
	t.Parallel()
	dir, segment := populatedDir(t)
	last := lastEntry(t, frames(t, segment))
	require.NoError(t, os.Truncate(segment, int64(last.end()-100)))
	setApplied(t, dir, entryIndex(t, last)-1)
	require.NoError(t, os.Mkdir(segment+".broken", 0o700))
	_, err := Start(t.Context(), EmbeddedConfig{DataDir: dir})
	wantError(t, err, "data directory %s: write-ahead log %s ends in a torn record and cannot be backed up before truncation: is a directory", dir, segment)
}

func TestDamagedDatabase(t *testing.T) {
	if os.Getpagesize() != 4<<10 {
		t.Skip("the offsets assume 4 KiB pages")
	}
	t.Parallel()
	for name, tt := range map[string]struct {
		damage func(t *testing.T, dir string)
		want   string
	}{
		"truncated": {
			func(t *testing.T, dir string) {
				require.NoError(t, os.Truncate(etcddatadir.ToBackendFileName(dir), 16<<10))
			},
			"data directory %[1]s is damaged: %[1]s/member/snap/db: the file is truncated: 16384 bytes of ",
		},
		"not a database": {
			func(t *testing.T, dir string) {
				overwrite(t, etcddatadir.ToBackendFileName(dir), 0, []byte(strings.Repeat("x", 16<<10)))
			},
			"data directory %[1]s is damaged: %[1]s/member/snap/db: invalid database: restore the directory from a snapshot",
		},
		"corrupt pages": {
			func(t *testing.T, dir string) {
				info, err := os.Stat(etcddatadir.ToBackendFileName(dir))
				require.NoError(t, err)
				overwrite(t, etcddatadir.ToBackendFileName(dir), 8<<10, []byte(strings.Repeat("x", int(info.Size())-8<<10)))
			},
			"data directory %[1]s is damaged: %[1]s/member/snap/db: ",
		},
		"a newer etcd has written it": {
			func(t *testing.T, dir string) { setMeta(t, dir, schema.MetaStorageVersionName, []byte("3.9.0")) },
			"data directory %[1]s was written by etcd 3.9, this is etcd 3.7.5: use a newer Pinnace, or downgrade the data with that version's \"etcdutl migrate\"",
		},
		"a far newer etcd has written it": {
			func(t *testing.T, dir string) { setMeta(t, dir, schema.MetaStorageVersionName, []byte("4.0.0")) },
			"data directory %[1]s was written by etcd 4.0, this is etcd 3.7.5: ",
		},
		"an invalid version": {
			func(t *testing.T, dir string) { setMeta(t, dir, schema.MetaStorageVersionName, []byte("new")) },
			"data directory %[1]s is damaged: %[1]s/member/snap/db: new is not in dotted-tri format: restore the directory from a snapshot",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir, _ := populatedDir(t)
			tt.damage(t, dir)
			c := startChild(t, "start", dir)
			if code := c.exitCode(t); code != 1 {
				t.Fatalf("got exit status %d, want 1: %s", code, c.stderr)
			}
			if got, want := c.stderr.String(), fmt.Sprintf(tt.want, dir); !strings.HasPrefix(got, want) || strings.Count(got, "\n") != 1 {
				t.Errorf("got\n%swant\n%s", got, want)
			}
		})
	}
}

func TestMissingDatabase(t *testing.T) {
	t.Parallel()
	for name, damage := range map[string]func(t *testing.T, dir string){
		"missing": func(t *testing.T, dir string) { require.NoError(t, os.Remove(etcddatadir.ToBackendFileName(dir))) },
		"truncated": func(t *testing.T, dir string) {
			require.NoError(t, os.Truncate(etcddatadir.ToBackendFileName(dir), 5000))
		},
	} {
		t.Run(name+", complete WAL", func(t *testing.T) {
			t.Parallel()
			dir, _ := populatedDir(t)
			damage(t, dir)
			ctx, log := captureLogs(t, 0)
			e, err := Start(ctx, EmbeddedConfig{DataDir: dir})
			require.NoError(t, err)
			t.Cleanup(func() { closeBackend(t, e) })
			got, err := e.client.Get(t.Context(), "/key/", clientv3.WithPrefix(), clientv3.WithKeysOnly())
			if err != nil || len(got.Kvs) != 20 {
				t.Errorf("got %d keys and error %v, want 20 keys", len(got.Kvs), err)
			}
			if !strings.Contains(log.Errors(), "Database file is missing or truncated; rebuilding it from the write-ahead log") {
				t.Errorf("want a message about rebuilding the database, got:\n%s", log)
			}
		})
		t.Run(name+", WAL starts after a snapshot", func(t *testing.T) {
			t.Parallel()
			dir := newDir(t)
			e := start(t, inDir(dir))
			var writing sync.WaitGroup
			for range 16 {
				writing.Go(func() {
					for range snapshotCount/16 + 1 {
						if _, err := e.client.Put(t.Context(), "/key", "value"); err != nil {
							t.Error(err)
							return
						}
					}
				})
			}
			writing.Wait()
			closeBackend(t, e)
			damage(t, dir)
			_, err := Start(t.Context(), EmbeddedConfig{DataDir: dir})
			want := fmt.Sprintf("data directory %s is damaged: the database %s is missing or older than its log (it ends at entry 0, the log begins after ", dir, etcddatadir.ToBackendFileName(dir))
			if err == nil || !strings.HasPrefix(err.Error(), want) {
				t.Errorf("error:\n%v\nwant:\n%s", err, want)
			}
		})
	}
}

// The first startup can be interrupted after any step. Each case is the data directory that such an interruption leaves behind.
func TestUnfinishedFirstStart(t *testing.T) {
	t.Parallel()
	makeWAL := func(t *testing.T, dir string) {
		t.Helper()
		w, err := wal.Create(nil, etcddatadir.ToWALDir(dir), []byte("metadata"))
		require.NoError(t, err)
		require.NoError(t, w.Close())
	}
	makeDB := func(t *testing.T, dir string) {
		t.Helper()
		require.NoError(t, os.MkdirAll(filepath.Dir(etcddatadir.ToBackendFileName(dir)), 0o700))
		db, err := bbolt.Open(etcddatadir.ToBackendFileName(dir), datadir.FileMode, nil)
		require.NoError(t, err)
		require.NoError(t, db.Close())
	}
	for name, leave := range map[string]func(t *testing.T, dir string){
		"an empty member directory": func(t *testing.T, dir string) { require.NoError(t, os.MkdirAll(etcddatadir.ToMemberDir(dir), 0o700)) },
		"an empty database":         func(t *testing.T, dir string) { writeFile(t, etcddatadir.ToBackendFileName(dir), "") },
		"half a database": func(t *testing.T, dir string) {
			writeFile(t, etcddatadir.ToBackendFileName(dir), strings.Repeat("x", 4096))
		},
		"a database": makeDB,
		"an unfinished log": func(t *testing.T, dir string) {
			makeDB(t, dir)
			writeFile(t, filepath.Join(etcddatadir.ToWALDir(dir)+".tmp", "0000000000000000-0000000000000000.wal"), "x")
		},
		"an empty log directory": func(t *testing.T, dir string) { require.NoError(t, os.MkdirAll(etcddatadir.ToWALDir(dir), 0o700)) },
		"a log without entries":  func(t *testing.T, dir string) { makeDB(t, dir); makeWAL(t, dir) },
		"a log whose first entry is torn": func(t *testing.T, dir string) {
			makeDB(t, dir)
			makeWAL(t, dir)
			segment := filepath.Join(etcddatadir.ToWALDir(dir), "0000000000000000-0000000000000000.wal")
			all := frames(t, segment)
			end := (all[len(all)-1].end() + 7) / 8 * 8
			overwrite(t, segment, end, binary.LittleEndian.AppendUint64(nil, 1000))
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := newDir(t)
			leave(t, dir)
			ctx, log := captureLogs(t, 0)
			e, err := Start(ctx, EmbeddedConfig{DataDir: dir, StartTimeout: require.Timeout})
			require.NoError(t, err)
			closeBackend(t, e)
			if want := `"Previous initialization was interrupted before any data was stored; reinitializing" logger="etcd" removed="` + etcddatadir.ToMemberDir(dir); !strings.Contains(log.Errors(), want) {
				t.Errorf("got\n%swant\n%s", log, want)
			}
		})
	}
}

// etcd before 3.6 wrote a v2 request to the WAL at each startup. Later versions exit without explanation when they replay one.
func TestLegacyWAL(t *testing.T) {
	t.Parallel()
	dir := newDir(t)
	closeBackend(t, start(t, inDir(dir)))
	setMeta(t, dir, schema.MetaStorageVersionName, nil)
	log, err := wal.Open(nil, etcddatadir.ToWALDir(dir), &walpb.Snapshot{})
	require.NoError(t, err)
	_, state, entries, err := log.ReadAll()
	require.NoError(t, err)
	index := entries[len(entries)-1].GetIndex() + 1
	state.Commit = &index
	const request = "\x08\x01" + "\x12\x03PUT" + "\x1a\x0c/0/members/1"
	require.NoError(t, log.Save(state, []*raftpb.Entry{{Type: raftpb.EntryNormal.Enum(), Term: state.Term, Index: &index, Data: []byte(request)}}))
	require.NoError(t, log.Close())
	_, err = Start(t.Context(), EmbeddedConfig{DataDir: dir})
	wantError(t, err, "data directory %s was written by etcd before 3.6, whose write-ahead log etcd %s cannot read: take a snapshot with the old version, and restore it with \"etcdutl snapshot restore\"",
		dir, version.Version)
}
