// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package datadir

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	etcddatadir "go.etcd.io/etcd/server/v3/storage/datadir"
)

// TestClusterMarker is the file that tells a test cluster's data from a server's, which its controllers must never act on.
const TestClusterMarker = "test-cluster"

// Subdirectories of a server's data directory.
const (
	EtcdDir = "etcd"
	PKIDir  = "pki"
	// AuthoritiesDir is a subdirectory of PKIDir. It contains one directory for each CA that the server generated for its
	// signers.
	AuthoritiesDir = "authorities"
	// RunDir holds the backup socket and other state that needs no backup.
	RunDir = "run"
)

// Exists reports whether path exists. A path that cannot be examined counts as existing, so that the caller's next
// operation reports the cause.
func Exists(path string) bool {
	_, err := os.Lstat(path)
	return !errors.Is(err, fs.ErrNotExist)
}

// HasDatabase reports whether embedded etcd has stored anything in a server's data directory.
func HasDatabase(dataDir string) bool {
	dir := filepath.Join(dataDir, EtcdDir)
	return Exists(etcddatadir.ToMemberDir(dir)) || Exists(formerDir(dir))
}

const (
	// MoveFlag is the server's flag that moves the embedded database to external etcd.
	MoveFlag = "--move-embedded-etcd"
	// MovedPrefix starts the name under which that database stays in EtcdDir. No restore consults it.
	MovedPrefix = "moved-"
)

// WasMoved reports whether a data directory has the remains of an embedded database that a move has replaced.
func WasMoved(dataDir string) bool {
	entries, _ := os.ReadDir(filepath.Join(dataDir, EtcdDir)) // it may not exist
	return slices.ContainsFunc(entries, func(entry os.DirEntry) bool { return strings.HasPrefix(entry.Name(), MovedPrefix) })
}

// HasCA reports whether a server's data directory has the certificate or the key of the server's CA.
func HasCA(dataDir string) bool {
	return Exists(filepath.Join(dataDir, PKIDir, "ca.key")) || Exists(filepath.Join(dataDir, PKIDir, "ca.crt"))
}

// Authorities returns the names of the signers' CAs in a server's data directory.
func Authorities(dataDir string) (names []string) {
	dir := filepath.Join(dataDir, PKIDir, AuthoritiesDir)
	entries, _ := os.ReadDir(dir)
	for _, entry := range entries {
		if files, _ := os.ReadDir(filepath.Join(dir, entry.Name())); len(files) > 0 {
			names = append(names, entry.Name())
		}
	}
	return names
}
