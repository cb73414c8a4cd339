// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package require

import (
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
)

// OldestKubectl is the minor version of the oldest kubectl that has the commands and the output of the README.
const OldestKubectl = 31

// Programs skips a test unless all the programs are in PATH, and kubectl is recent enough. "make test" reports the message.
func Programs(t testing.TB, names ...string) {
	t.Helper()
	installed(t, names...)
	if slices.Contains(names, "kubectl") {
		Kubectl(t, "kubectl", OldestKubectl)
	}
}

// Kubectl skips a test unless a kubectl program has at least the given minor version.
func Kubectl(t testing.TB, program string, minor int) {
	t.Helper()
	installed(t, program)
	command := exec.CommandContext(t.Context(), program, "version", "--client", "--kubeconfig="+os.DevNull)
	output, err := command.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v: %s", command, err, output)
	}
	version := regexp.MustCompile(`v1\.(\d+)`).FindStringSubmatch(string(output))
	if version == nil {
		return // a build from source has no version
	}
	if found, _ := strconv.Atoi(version[1]); found < minor {
		t.Skipf(`kubectl 1.%d is too old: install 1.%d or later, or run "make kube-binaries"`, found, minor)
	}
}

func installed(t testing.TB, names ...string) {
	t.Helper()
	var missing []string
	for _, name := range names {
		if _, err := exec.LookPath(name); err != nil {
			missing = append(missing, name)
		}
	}
	if len(missing) > 0 {
		t.Skipf("not installed: %s", strings.Join(missing, ", "))
	}
}

// WriteProgram writes an executable file. It blocks forks meanwhile, because running the file fails with ETXTBSY if another
// test's child process has inherited it.
func WriteProgram(t testing.TB, path string, content []byte) {
	t.Helper()
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	NoError(t, os.WriteFile(path, content, 0o700))
}
