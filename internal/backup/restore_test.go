// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"archive/tar"
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/pinnace-io/pinnace/internal/files/datadir"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestVerifyDetectsAnyTruncationOrChangedByte(t *testing.T) {
	archive := archiveOf(t, tree{"pki/ca.key": "key"})
	_, err := Verify(t.Context(), bytes.NewReader(archive), nil)
	require.NoError(t, err)
	for n := range archive {
		if _, err := Verify(t.Context(), bytes.NewReader(archive[:n]), nil); err == nil {
			t.Errorf("accepted the first %d of %d bytes", n, len(archive))
		}
		changed := bytes.Clone(archive)
		changed[n] ^= 0xff
		if _, err := Verify(t.Context(), bytes.NewReader(changed), nil); err == nil {
			// Verify may accept a change that does not affect the content, such as to gzip's timestamp. Check the content.
			dir := t.TempDir()
			_, err := Restorer{DataDir: dir}.FromArchive(t.Context(), bytes.NewReader(changed))
			require.NoError(t, err)
			wantTree(t, dir, tree{"pki/ca.key": "key"})
		}
	}
}

func TestInvalidArchiveChangesNothing(t *testing.T) {
	build := func(manifest string, add func(*archiveWriter) error) []byte {
		var archive bytes.Buffer
		a := newArchiveWriter(&archive, time.Unix(0, 0))
		if manifest != "" {
			require.NoError(t, a.add(manifestName, []byte(manifest)))
		}
		require.NoError(t, a.add("pki/ca.key", []byte("new")))
		require.NoError(t, add(a))
		require.NoError(t, a.finish())
		return archive.Bytes()
	}
	file := func(name string) func(*archiveWriter) error {
		return func(a *archiveWriter) error { return a.add(name, make([]byte, 32<<10)) }
	}
	header := func(h tar.Header) func(*archiveWriter) error {
		return func(a *archiveWriter) error { return a.tar.WriteHeader(&h) }
	}
	const v1 = `{"formatVersion":1}`
	valid := build(v1, file("pki/ca.crt"))
	for want, archive := range map[string][]byte{
		"is empty":                         nil,
		"use --from-db":                    make([]byte, 4096),
		"for a tar of a data directory":    build("", file("pki/ca.crt")),
		"unsupported format 2":             build(`{"formatVersion":2}`, file("pki/ca.crt")),
		"it is truncated":                  valid[:len(valid)-1],
		"more data follows":                slices.Concat(valid, valid),
		"do not match SHA256SUMS":          build(v1, header(tar.Header{Name: "pki/unlisted"})),
		`unexpected entry "pki/link"`:      build(v1, header(tar.Header{Name: "pki/link", Typeflag: tar.TypeSymlink, Linkname: "ca.key"})),
		`unexpected entry "pki/../../x"`:   build(v1, file("pki/../../x")),
		`unexpected entry "etcd/member"`:   build(v1, file("etcd/member")),
		`unexpected entry "pki/ca.key"`:    build(v1, file("pki/ca.key")),
		"damaged, or not an etcd database": build(v1, file(snapshotName)),
	} {
		old := tree{"pki/ca.key": "old", "etcd/member/db": "old"}
		dir := old.writeTo(t, t.TempDir())
		_, err := Restorer{DataDir: dir, Overwrite: true}.FromArchive(t.Context(), bytes.NewReader(archive))
		wantError(t, err, want)
		wantTree(t, dir, old)
	}
}

func TestRestoreReplacesOnlyOnRequest(t *testing.T) {
	archive := archiveOf(t, tree{"pki/ca.key": "new", "pki/authorities/web/ca.key": "web", "pki/.tmp-ca.key-1": "partial"})
	old := tree{"pki/ca.key": "old", "etcd/member/db": "old", "tokens.csv": "unrelated"}
	dir := old.writeTo(t, t.TempDir())
	restore := func(r Restorer) error {
		r.DataDir = dir
		_, err := r.FromArchive(t.Context(), bytes.NewReader(archive))
		return err
	}
	wantError(t, restore(Restorer{}), "pass --overwrite")
	wantError(t, restore(Restorer{OnRestart: true}), "pass --overwrite")
	require.NoError(t, restore(Restorer{OnRestart: true, Overwrite: true}))
	wantError(t, restore(Restorer{Overwrite: true}), "already pending")
	require.NoError(t, CancelPending(t.Context(), dir))
	wantError(t, CancelPending(t.Context(), dir), "no restore is pending")
	require.NoError(t, ApplyPending(t.Context(), dir))
	wantTree(t, dir, old)

	require.NoError(t, restore(Restorer{Overwrite: true}))
	wantTree(t, dir, tree{
		"pki/ca.key": "new", "pki/authorities/web/ca.key": "web", "replaced/pki/ca.key": "old", "etcd/member/db": "old", "tokens.csv": "unrelated",
	})
}

func TestOnlyReplacedDirectoriesMustShareTheMount(t *testing.T) {
	archive := archiveOf(t, tree{"pki/ca.key": "new"})
	restoreWithLink := func(name string) error {
		dir := t.TempDir()
		require.NoError(t, os.Symlink("unmounted", filepath.Join(dir, name))) // a dangling symlink simulates a separate mount
		_, err := Restorer{DataDir: dir}.FromArchive(t.Context(), bytes.NewReader(archive))
		return err
	}
	require.NoError(t, restoreWithLink("etcd"))
	wantError(t, restoreWithLink("pki"), "separate mount")
}

func TestMistakenRestoreCreatesNothing(t *testing.T) {
	archive := archiveOf(t, tree{"pki/ca.key": "new"})
	dir := tree{"backup": string(archive)}.writeTo(t, t.TempDir())
	file, err := os.Open(filepath.Join(dir, "backup"))
	require.NoError(t, err)
	defer func() { require.NoError(t, file.Close()) }()
	target := filepath.Join(dir, "typo")

	_, err = Restorer{DataDir: target, OnRestart: true}.FromArchive(t.Context(), file)
	wantError(t, err, "no server has used")
	_, err = Restorer{DataDir: target}.FromDatabase(t.Context(), file)
	wantError(t, err, "omit --from-db")
	if _, err := os.Stat(target); err == nil {
		t.Errorf("%s was created", target)
	}
}

func TestCrashBeforeCommitKeepsOldData(t *testing.T) {
	dir := tree{"pki/ca.key": "old", "run/LOCK": "", stagingDir + "/pki/ca.key": "new"}.writeTo(t, t.TempDir())
	require.NoError(t, ApplyPending(t.Context(), dir))
	wantTree(t, dir, tree{"pki/ca.key": "old"})
}

func TestCrashAfterAnySwapStepIsCompleted(t *testing.T) {
	for steps, interrupted := 0, true; interrupted; steps++ {
		dir := tree{"pki/ca.key": "old", "etcd/db": "old"}.writeTo(t, t.TempDir())
		swapping := tree{"pki/ca.key": "new", "etcd/db": "new"}.writeTo(t, filepath.Join(dir, swappingDir))
		for range steps {
			require.NoError(t, swapStep(dir, filepath.Join(dir, "replaced-1")))
		}
		interrupted = datadir.Exists(swapping)
		require.NoError(t, ApplyPending(t.Context(), dir))
		wantTree(t, dir, tree{"pki/ca.key": "new", "etcd/db": "new", "replaced/pki/ca.key": "old", "replaced/etcd/db": "old"})
	}
}

func TestSymlinkedKeysAreRestoredAsFiles(t *testing.T) {
	dir := tree{"pki/ca.key": "key", "elsewhere/ca.key": "web"}.writeTo(t, t.TempDir())
	require.NoError(t, os.Symlink("../elsewhere", filepath.Join(dir, "pki", "web")))
	var archive bytes.Buffer
	_, err := Create(t.Context(), dir, &archive, nil)
	require.NoError(t, err)
	restored := t.TempDir()
	_, err = Restorer{DataDir: restored}.FromArchive(t.Context(), &archive)
	require.NoError(t, err)
	wantTree(t, restored, tree{"pki/ca.key": "key", "pki/web/ca.key": "web"})
}
