// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package standin

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
)

// startedFileVariable names a file that each server creates. A flag would make the scripts differ between runs.
const startedFileVariable = "PINNACE_ENVTEST_STARTED_FILE"

// emulatedVersionVariable passes Assets.EmulatedVersion to a setup-envtest that the command runs.
const emulatedVersionVariable = "PINNACE_ENVTEST_EMULATED_VERSION"

// RunEmulatedVersion returns the --emulated-version of the Run from which this process descends, or "".
func RunEmulatedVersion() string { return os.Getenv(emulatedVersionVariable) }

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
	if strings.ContainsAny(base, " \t$") { // MAKEFILES has no way to quote these
		base = "/tmp"
	}
	r := Run{assets: a, dir: filepath.Join(a.BaseDir, "envtest-runs", id)}
	if r.temporary, err = os.MkdirTemp(base, "pinnace-envtest-"); err != nil {
		return Run{}, err
	}
	if err := os.WriteFile(r.prelude(), []byte(makePrelude), 0o600); err != nil {
		return Run{}, errors.Join(err, r.Close())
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
		roleScript(a.Executable, RoleEtcd, nil), roleScript(a.Executable, RoleAPIServer, a.ServerFlags), a.kubectlScript(), a.Version,
	})), nil
}

// Environment returns the variables that select the stand-ins. envtest prefers TEST_ASSET_* to KUBEBUILDER_ASSETS, which
// most Makefiles overwrite.
func (r Run) Environment() []string {
	variables := []string{
		"KUBEBUILDER_ASSETS=" + r.dir,
		"TEST_ASSET_ETCD=" + r.etcd(),
		"TEST_ASSET_KUBE_APISERVER=" + filepath.Join(r.dir, RoleAPIServer),
		"ENVTEST_USE_ENV=true", // controller-runtime's setup-envtest then downloads nothing
		"GODEBUG=" + withSetting(r.cacheKey()),
		"MAKEFILES=" + strings.TrimSpace(os.Getenv("MAKEFILES")+" "+r.prelude()),
		startedFileVariable + "=" + r.startedFile(),
		emulatedVersionVariable + "=" + r.assets.EmulatedVersion,
	}
	if r.assets.Version != "" {
		variables = append(variables, VersionVariable+"="+r.assets.Version)
	}
	if r.assets.Kubectl != "" {
		variables = append(variables, "TEST_ASSET_KUBECTL="+filepath.Join(r.dir, "kubectl"))
	}
	return variables
}

func (r Run) etcd() string { return cmp.Or(r.assets.Etcd, filepath.Join(r.dir, RoleEtcd)) }

func (r Run) cacheKey() string { return cacheKey(r.dir, "", r.assets.Etcd) }

// Outcome says what a command has done with the stand-ins.
type Outcome int

// The values of Outcome.
const (
	// Started means that the tests have run on the servers that the cache key names.
	Started Outcome = iota
	// StartedWithoutKey means that the command has replaced GODEBUG, TEST_ASSET_ETCD or VersionVariable, so its results are cached wrongly.
	StartedWithoutKey
	// StartedEarlier means that only an earlier run of the command in this directory has started a server. "go test" can reuse that.
	StartedEarlier
	NeverStarted
)

// Outcome must be called after the command has ended.
func (r Run) Outcome(command []string) Outcome {
	marker := r.marker(command)
	starts, err := os.ReadFile(r.startedFile())
	if err != nil {
		if _, err := os.Stat(marker); err == nil {
			return StartedEarlier
		}
		return NeverStarted
	}
	_ = os.WriteFile(marker, nil, 0o600) // without it, a later run only warns
	for start := range strings.Lines(string(starts)) {
		if start != describeStart(r.cacheKey(), r.etcd(), "") && start != describeStart(r.cacheKey(), r.etcd(), r.assets.Version) {
			return StartedWithoutKey
		}
	}
	return Started
}

// marker returns the file that shows that a command has started a server in this directory.
func (r Run) marker(command []string) string {
	workDir, _ := os.Getwd() // without it, the command alone identifies the run
	return filepath.Join(r.dir, "used-"+digest(fmt.Appendf(nil, "%q", append([]string{workDir}, command...))))
}

// Close removes the temporary files.
func (r Run) Close() error { return os.RemoveAll(r.temporary) }

func (r Run) startedFile() string { return filepath.Join(r.temporary, "started") }

func (r Run) prelude() string { return filepath.Join(r.temporary, "prelude.mk") }

// describeStart gets the version selector only if that has made the server emulate an earlier release, and make has not added it
// to the cache key.
func describeStart(key, etcd, selector string) string {
	return fmt.Sprintf("%q %q %q\n", key, etcd, selector)
}

// markStarted ignores a failure, because a server can outlive the command that has started its test.
func (s *APIServer) markStarted() {
	if !InRun() {
		return
	}
	var selector string
	if s.options.Test.ReportsEmulatedVersion && !keyedByMake(s.flags.requestedVersion) {
		selector = s.flags.requestedVersion
	}
	_ = appendToRun("", describeStart(currentKey(), os.Getenv("TEST_ASSET_ETCD"), selector))
	if release, err := SelectRelease(s.flags.requestedVersion); err == nil {
		_ = appendToRun(servedSuffix, minorOf(release).String()+"\n")
	}
}
