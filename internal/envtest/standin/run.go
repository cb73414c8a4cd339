// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package standin

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// startedFileVariable names a file that each server creates. A flag would make the scripts differ between runs.
const startedFileVariable = "PINNACE_ENVTEST_STARTED_FILE"

// Run is the use of the stand-ins by one command.
type Run struct {
	assets Assets
	// dir has the scripts. Its name identifies the binary and the flags, so "go test" can reuse exactly their results.
	dir string
	// temporary is removed after the command.
	temporary string
}

// NewRun writes scripts that start the executable itself, because the caller runs for as long as the tests do. If BaseDir is empty
// or cannot be written, they go to a temporary directory, and no result is cached.
func (a Assets) NewRun() (Run, error) {
	id, err := a.runID()
	if err != nil {
		return Run{}, err
	}
	base, err := filepath.Abs(os.TempDir())
	if err != nil {
		return Run{}, err
	}
	r := Run{assets: a, dir: filepath.Join(a.BaseDir, "envtest-runs", id)}
	if r.temporary, err = os.MkdirTemp(base, "pinnace-envtest-"); err != nil {
		return Run{}, err
	}
	if a.BaseDir != "" && a.writeScripts(r.dir, a.Executable) == nil {
		return r, nil
	}
	r.dir = filepath.Join(r.temporary, filepath.Base(r.temporary))
	if err := a.writeScripts(r.dir, a.Executable); err != nil {
		return Run{}, errors.Join(err, r.Close())
	}
	return r, nil
}

func (a Assets) runID() (string, error) {
	binary, err := os.Open(a.Executable)
	if err != nil {
		return "", err
	}
	defer func() { _ = binary.Close() }()
	hash := sha256.New()
	if _, err := io.Copy(hash, binary); err != nil {
		return "", err
	}
	return digest(fmt.Appendf(hash.Sum(nil), "%q", []string{
		roleScript(a.Executable, RoleEtcd, nil), roleScript(a.Executable, RoleAPIServer, a.ServerFlags), a.kubectlScript(), a.Etcd,
	})), nil
}

// Environment returns the variables that select the stand-ins. envtest prefers TEST_ASSET_* to KUBEBUILDER_ASSETS, which
// most Makefiles overwrite.
func (r Run) Environment() []string {
	etcd := r.assets.Etcd
	if etcd == "" {
		etcd = filepath.Join(r.dir, RoleEtcd)
	}
	variables := []string{
		"KUBEBUILDER_ASSETS=" + r.dir,
		"TEST_ASSET_ETCD=" + etcd,
		"TEST_ASSET_KUBE_APISERVER=" + filepath.Join(r.dir, RoleAPIServer),
		"ENVTEST_USE_ENV=true", // controller-runtime's setup-envtest then downloads nothing
		"GODEBUG=" + withCacheKey(os.Getenv("GODEBUG"), r.dir),
		startedFileVariable + "=" + r.startedFile(),
	}
	if r.assets.Kubectl != "" {
		variables = append(variables, "TEST_ASSET_KUBECTL="+filepath.Join(r.dir, "kubectl"))
	}
	return variables
}

// Used reports whether a test has started a server, in this run or in an earlier one of the same command in the same working
// directory. "go test" then has results on this server that it can reuse.
func (r Run) Used(command []string) bool {
	workDir, _ := os.Getwd() // without it, the command alone identifies the run
	marker := filepath.Join(r.dir, "used-"+digest(fmt.Appendf(nil, "%q", append([]string{workDir}, command...))))
	if _, err := os.Stat(r.startedFile()); err == nil {
		_ = os.WriteFile(marker, nil, 0o600) // without it, a later run only warns
		return true
	}
	_, err := os.Stat(marker)
	return err == nil
}

// Close removes the temporary files.
func (r Run) Close() error { return os.RemoveAll(r.temporary) }

func (r Run) startedFile() string { return filepath.Join(r.temporary, "started") }

// markStarted ignores a failure, because a server can outlive the command that has started its test.
func markStarted() {
	if path := os.Getenv(startedFileVariable); path != "" {
		_ = os.WriteFile(path, nil, 0o600)
	}
}

// cacheKeySetting is a GODEBUG setting that nothing reads. "go test" records the variables that a test reads only from m.Run on, so
// it misses a server that starts in TestMain. GODEBUG is part of every cache key.
const cacheKeySetting = "pinnaceenvtest="

// withCacheKey returns a value of GODEBUG that identifies a directory of stand-ins.
func withCacheKey(godebug, dir string) string {
	settings := slices.DeleteFunc(strings.Split(godebug, ","), func(setting string) bool {
		return setting == "" || strings.HasPrefix(setting, cacheKeySetting)
	})
	return strings.Join(append(settings, cacheKeySetting+digest([]byte(dir))), ",")
}

// CachesSafely reports whether this process's environment keeps "go test" from reusing a result of a server other than dir's.
func CachesSafely(dir string) bool {
	godebug := os.Getenv("GODEBUG")
	return godebug == withCacheKey(godebug, dir) || strings.Contains(os.Getenv("GOFLAGS"), "-count")
}

// IsStandIn reports whether a program is one of the scripts, as in the environment of an outer command.
func IsStandIn(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Size() > 0 && !isOtherProgram(path)
}
