// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package standin

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/pinnace-io/pinnace/internal/envtest/standin/etcdrole"
	"github.com/pinnace-io/pinnace/internal/files/atomicfile"
	"github.com/pinnace-io/pinnace/internal/printable"
)

// Command is the subcommand that the scripts run. Its arguments are the role, the ID of the test process, and the role's flags.
const Command = etcdrole.Command

// The roles are also the names of the scripts.
const (
	RoleEtcd      = etcdrole.Role
	RoleAPIServer = "kube-apiserver"
)

// Assets describes a directory for KUBEBUILDER_ASSETS.
type Assets struct {
	// BaseDir is the directory under which Write creates it.
	BaseDir string
	// Executable is the pinnace binary. It is copied, because "go run" deletes it and a rebuild changes it.
	Executable string
	// ServerFlags are passed to the server after the flags from envtest.
	ServerFlags []string
	// Kubectl is the absolute path of kubectl, or "" if there is none.
	Kubectl string
	// Etcd, if set, is a real etcd that a Run uses instead of the stand-in.
	Etcd string
	// Version is the value of VersionVariable in a Run, and EmulatedVersion the --emulated-version that overrides it. Both can be "".
	Version, EmulatedVersion string
	// Copies names directories below BaseDir/k8s that also get the scripts. Suites look there without KUBEBUILDER_ASSETS.
	Copies []string
	// Kept is called for each of them that holds other programs, and is therefore left alone.
	Kept func(dir string)
}

// Write creates the directory if necessary and returns its absolute path. Concurrent calls are safe.
//
// The path contains digests of the binary and the scripts. A running test therefore never sees them change, and the cached results
// of "go test", which depend on KUBEBUILDER_ASSETS, are not reused for a different server.
func (a Assets) Write() (string, error) {
	base, err := filepath.Abs(a.BaseDir)
	if err != nil {
		return "", err
	}
	binary, err := os.ReadFile(a.Executable)
	if err != nil {
		return "", err
	}
	program := filepath.Join(base, "envtest-"+digest(binary), "server")
	if err := writeExecutable(program, binary); err != nil {
		return "", err
	}
	etcd, server, kubectl := roleScript(program, RoleEtcd, nil), roleScript(program, RoleAPIServer, a.ServerFlags), a.kubectlScript()
	dir := filepath.Join(filepath.Dir(program), digest([]byte(etcd+server+kubectl)))
	for _, name := range a.Copies {
		target := filepath.Join(base, "k8s", name)
		if holdsOtherPrograms(target) {
			a.Kept(target)
		} else if err := a.writeScripts(target, program); err != nil {
			return "", err
		}
	}
	return dir, a.writeScripts(dir, program)
}

func (a Assets) writeScripts(dir, program string) error {
	err := errors.Join(
		writeExecutable(filepath.Join(dir, RoleEtcd), []byte(roleScript(program, RoleEtcd, nil))),
		writeExecutable(filepath.Join(dir, RoleAPIServer), []byte(roleScript(program, RoleAPIServer, a.ServerFlags))),
	)
	kubectl := filepath.Join(dir, "kubectl")
	if err != nil || kubectl == a.Kubectl { // with dir in PATH, a new script would run itself
		return err
	}
	return writeExecutable(kubectl, []byte(a.kubectlScript()))
}

// IsStandIn reports whether a program is one of the scripts, as in the environment of an outer command.
func IsStandIn(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Size() > 0 && !isOtherProgram(path)
}

func scriptNames() []string { return []string{RoleEtcd, RoleAPIServer, "kubectl"} }

// holdsOtherPrograms reports whether writeScripts would replace a file that it has not written.
func holdsOtherPrograms(dir string) bool {
	return slices.ContainsFunc(scriptNames(), func(name string) bool { return isOtherProgram(filepath.Join(dir, name)) })
}

func isOtherProgram(path string) bool {
	const maxScriptBytes = 1 << 20
	info, err := os.Lstat(path)
	if err != nil || info.Size() == 0 {
		return false
	}
	if !info.Mode().IsRegular() || info.Size() > maxScriptBytes {
		return true
	}
	content, err := os.ReadFile(path)
	return err != nil || !ownScript.Match(content)
}

var ownScript = regexp.MustCompile(`^#!/bin/sh\n((?s:.*)Pinnace|exec '.*kubectl.*' "\$@"\n$)`)

// roleScript answers --help without starting the binary, because envtest asks for it before each start. It passes
// --unsafe-no-fsync and --insecure-port only if the text lists them.
func roleScript(program, role string, flags []string) string {
	var listed string
	if role == RoleEtcd {
		listed = "\n  --unsafe-no-fsync"
	} else {
		flags = append([]string{"--" + endOfSuiteFlag}, flags...)
	}
	var quoted strings.Builder
	for _, flag := range flags {
		quoted.WriteString(" " + printable.ShellQuote(flag))
	}
	return fmt.Sprintf(`#!/bin/sh
case "$1" in -h | --help)
	echo "This is Pinnace's stand-in for %[1]s, for use by controller-runtime's envtest.%[5]s"
	exit 0
esac
exec %[2]s %[3]s %[1]s "$PPID" "$@"%[4]s
`, role, printable.ShellQuote(program), Command, &quoted, listed)
}

func (a Assets) kubectlScript() string {
	if a.Kubectl != "" {
		return "#!/bin/sh\n# Written by Pinnace.\nexec " + printable.ShellQuote(a.Kubectl) + " \"$@\"\n"
	}
	return `#!/bin/sh
echo "error: Pinnace does not include kubectl: install it and run the command again, or set TEST_ASSET_KUBECTL" >&2
exit 127
`
}

func digest(content []byte) string {
	sum := sha256.Sum256(content)
	return hex.EncodeToString(sum[:6])
}

// writeExecutable leaves an intact file alone, and replaces one that is damaged or has lost its mode in a CI cache.
func writeExecutable(path string, content []byte) error {
	if info, err := os.Stat(path); err == nil && info.Mode()&0o100 != 0 {
		if existing, err := os.ReadFile(path); err == nil && bytes.Equal(existing, content) {
			return nil
		}
	} else if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	return atomicfile.Write(path, content, 0o755)
}
