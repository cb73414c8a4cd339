// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package testcluster

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/pinnace-io/pinnace/internal/envtest/testkinds"
	"github.com/pinnace-io/pinnace/internal/files/datadir"
)

const logFile = "server.log"

// Directory is the data directory of a test cluster.
type Directory struct {
	Path      string
	Temporary bool
}

// OpenDirectory accepts a directory that is missing, empty or a test cluster's. For "", it creates a temporary one.
func OpenDirectory(path string) (d Directory, err error) {
	d.Temporary = path == ""
	if d.Temporary {
		if path, err = os.MkdirTemp("", "pinnace-test-cluster-"); err != nil {
			return d, err
		}
	}
	if d.Path, err = filepath.Abs(path); err != nil {
		return d, err
	}
	marker := filepath.Join(d.Path, datadir.TestClusterMarker)
	if info, err := os.Stat(marker); err == nil && info.Mode().IsRegular() {
		return d, nil
	}
	entries, err := os.ReadDir(d.Path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return d, err
	}
	if len(entries) > 0 {
		return d, fmt.Errorf("%s is not empty, and does not belong to a test cluster; use a new directory", d.Path)
	}
	if err := os.MkdirAll(d.Path, 0o700); err != nil {
		return d, err
	}
	return d, os.WriteFile(marker, []byte("This is the data directory of a test cluster.\n"), 0o600)
}

// Nodes returns the number of nodes in the last run, or 0.
func (d Directory) Nodes() int {
	content, _ := os.ReadFile(filepath.Join(d.Path, testkinds.NodeCountFile))
	count, _ := strconv.Atoi(string(content))
	return count
}

// OpenLog opens the file for the logs of the server and the controllers.
func (d Directory) OpenLog() (*os.File, error) {
	return os.OpenFile(filepath.Join(d.Path, logFile), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
}

// LastError returns the last error in the log, or "".
func (d Directory) LastError() (last string) {
	content, _ := os.ReadFile(filepath.Join(d.Path, logFile)) // there is none with --verbose
	for line := range strings.Lines(string(content)) {
		if strings.HasPrefix(line, "E") {
			last = strings.TrimSpace(line)
		}
	}
	return last
}

// Close removes a temporary directory.
func (d Directory) Close() error {
	if !d.Temporary {
		return nil
	}
	return os.RemoveAll(d.Path)
}
