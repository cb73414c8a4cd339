// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package standin

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
)

// startedFileFlag names a file that each server creates.
const startedFileFlag = "started-file"

// Temporary is a directory of stand-ins for one command. Its path is new, so "go test" reuses no result that depends on it.
type Temporary struct {
	dir        string
	hasKubectl bool
}

// WriteTemporary ignores BaseDir, and does not copy the executable: the caller runs for as long as the tests do.
func (a Assets) WriteTemporary() (Temporary, error) {
	base, err := filepath.Abs(os.TempDir())
	if err != nil {
		return Temporary{}, err
	}
	dir, err := os.MkdirTemp(base, "pinnace-envtest-")
	if err != nil {
		return Temporary{}, err
	}
	t := Temporary{dir: dir, hasKubectl: a.Kubectl != ""}
	a.ServerFlags = append(slices.Clip(a.ServerFlags), "--"+startedFileFlag+"="+t.startedFile())
	if err := a.writeScripts(dir, a.Executable); err != nil {
		return Temporary{}, errors.Join(err, t.Remove())
	}
	return t, nil
}

// Environment returns the variables that select the stand-ins. envtest prefers TEST_ASSET_* to KUBEBUILDER_ASSETS, which
// most Makefiles overwrite.
func (t Temporary) Environment() []string {
	variables := []string{
		"KUBEBUILDER_ASSETS=" + t.dir,
		"TEST_ASSET_ETCD=" + filepath.Join(t.dir, RoleEtcd),
		"TEST_ASSET_KUBE_APISERVER=" + filepath.Join(t.dir, RoleAPIServer),
	}
	if t.hasKubectl {
		variables = append(variables, "TEST_ASSET_KUBECTL="+filepath.Join(t.dir, "kubectl"))
	}
	return variables
}

// Used reports whether a test has started a server.
func (t Temporary) Used() bool {
	_, err := os.Stat(t.startedFile())
	return err == nil
}

// Remove deletes the directory.
func (t Temporary) Remove() error { return os.RemoveAll(t.dir) }

func (t Temporary) startedFile() string { return filepath.Join(t.dir, "started") }

func (s *APIServer) markStarted() error {
	if s.flags.startedFile == "" {
		return nil
	}
	return os.WriteFile(s.flags.startedFile, nil, 0o600)
}
