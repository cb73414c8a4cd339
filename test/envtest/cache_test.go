// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package envtest

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
)

// Each suite has no dependencies, so that it compiles at once. It starts its server as far as the stand-in records that.
const (
	startServer = `
func startServer() {
	if path := os.Getenv("TEST_ASSET_KUBE_APISERVER"); path != "" {
		exec.Command(path, "--no-such-flag").CombinedOutput()
	}
}`
	suiteHeader     = "package suite\nimport (\"os\"; \"os/exec\"; \"testing\")\n"
	startsInMain    = suiteHeader + "func TestMain(m *testing.M) { startServer(); m.Run() }\nfunc Test(*testing.T) {}" + startServer
	startsInTheTest = suiteHeader + "func Test(*testing.T) { startServer() }" + startServer
)

// shell runs scripts in a new directory, as a user who has pinnace and Go, but no variable of an outer "pinnace envtest".
type shell struct {
	*WithT
	dir         string
	environment []string
}

func newShell(t *testing.T) shell {
	t.Helper()
	t.Parallel()
	s := shell{WithT: NewWithT(t), dir: t.TempDir()}
	bin, err := filepath.Abs(binDir)
	s.Expect(err).NotTo(HaveOccurred())
	goCache, err := exec.Command("go", "env", "GOCACHE").Output()
	s.Expect(err).NotTo(HaveOccurred())
	s.environment = slices.DeleteFunc(os.Environ(), func(variable string) bool {
		return strings.HasPrefix(variable, "TEST_ASSET_") || strings.HasPrefix(variable, "PINNACE_ENVTEST_")
	})
	s.environment = append(s.environment, "PATH="+bin+":"+os.Getenv("PATH"), "BIN="+bin, "KUBEBUILDER_ASSETS=", "GODEBUG=", "ENVTEST_USE_ENV=",
		"GOFLAGS=-vet=off", "GOWORK=off", "GOCACHE="+strings.TrimSpace(string(goCache)), "XDG_CACHE_HOME="+t.TempDir())
	return s
}

func (s shell) write(name, content string) {
	s.Expect(os.WriteFile(filepath.Join(s.dir, name), []byte(content), 0o700)).To(Succeed())
}

func (s shell) run(script string) string {
	command := exec.Command("sh", "-ec", script)
	command.Dir = s.dir
	command.Env = s.environment
	output, err := command.CombinedOutput()
	s.ExpectWithOffset(1, err).NotTo(HaveOccurred(), "%s: %s", script, output)
	return string(output)
}

func TestCachedResultsBelongToOneServer(t *testing.T) {
	for name, suite := range map[string]string{"TestMain": startsInMain, "test": startsInTheTest} {
		t.Run(name, func(t *testing.T) {
			s := newShell(t)
			s.write("go.mod", "module suite\n")
			s.write("suite_test.go", suite+"\nvar _ = `"+s.dir+"`\n") // no earlier run of this test has cached it
			for _, script := range []string{
				"go test .",
				"pinnace envtest -- go test .",
				"USE_EXISTING_CLUSTER=true pinnace envtest -- go test .",
				"pinnace envtest --server-flag=v=1 -- go test .",
				"ENVTEST_K8S_VERSION=1.35 pinnace envtest -- go test .",
				`eval "$(pinnace setup-envtest -p env --server-flag=v=1 2>/dev/null)"; go test .`,
			} {
				s.Expect(s.run(script)).NotTo(ContainSubstring("(cached)"), script)
				s.Expect(s.run(script)).To(And(ContainSubstring("(cached)"), Not(ContainSubstring("warning:"))), script)
			}
		})
	}
}

func TestCommandSaysWhereResultsAreFrom(t *testing.T) {
	s := newShell(t)
	s.write("suite", "#!/bin/sh\n[ -n \"$SKIP\" ] || $TEST_ASSET_KUBE_APISERVER --no-such-flag 2>&1 | cat >/dev/null\n")
	s.Expect(s.run("SKIP=1 pinnace envtest -- ./suite")).To(HavePrefix("warning: the command started no test server"))
	s.Expect(s.run("pinnace envtest -- ./suite")).To(BeEmpty())
	s.Expect(s.run("SKIP=1 pinnace envtest -- ./suite")).To(HavePrefix("note: this run needed no test server"))
	for _, variable := range []string{"GODEBUG=http2client=0", "TEST_ASSET_ETCD=other"} {
		s.Expect(s.run("pinnace envtest -- env " + variable + " ./suite")).To(HavePrefix("warning: the command replaced"))
	}
	s.Expect(s.run("pinnace envtest -- env ENVTEST_K8S_VERSION=1.35 ./suite")).To(BeEmpty())
	s.Expect(s.run("pinnace envtest -- sh -c 'export ENVTEST_K8S_VERSION=1.35; ./suite'")).To(HavePrefix("warning: the command replaced"))
}

func TestSetupSaysThatAPathCannotSeparateResults(t *testing.T) {
	s := newShell(t)
	const note = "can report a cached result of another server"
	s.Expect(s.run("pinnace setup-envtest")).To(ContainSubstring(note))
	s.Expect(s.run("GOFLAGS=-count=1 pinnace setup-envtest")).NotTo(ContainSubstring(note))
	s.Expect(s.run(`eval "$(pinnace setup-envtest -p env)"; pinnace setup-envtest`)).NotTo(ContainSubstring(note))
}

func TestCommandKeepsTheUsersPrograms(t *testing.T) {
	s := newShell(t)
	s.write("kubectl", "#!/bin/sh\necho own kubectl\n")
	s.Expect(s.run(`KUBEBUILDER_ASSETS=$PWD pinnace envtest -- sh -c '$TEST_ASSET_KUBECTL'`)).To(HavePrefix("own kubectl\n"))
	s.Expect(s.run(`TEST_ASSET_ETCD=$BIN/kube/etcd pinnace envtest -- printenv TEST_ASSET_ETCD`)).To(ContainSubstring("/kube/etcd\n"))
	s.Expect(s.run(`GODEBUG=http2client=0 pinnace envtest -- printenv GODEBUG ENVTEST_USE_ENV`)).To(MatchRegexp(`^http2client=0,.+\ntrue\n`))
	s.Expect(s.run(`env -u HOME -u XDG_CACHE_HOME pinnace envtest -- sh -c '$TEST_ASSET_ETCD --version'`)).To(HavePrefix("etcd Version"))
}

func TestUseClaimsOnlyAServedVersion(t *testing.T) {
	s := newShell(t)
	const use = "pinnace use --os=linux --arch=amd64 --bin-dir=. "
	s.Expect(s.run(use + "1.35.0 -p overview")).To(ContainSubstring("Version: 1.35.0"))
	s.Expect(s.run("ls k8s")).To(Equal("1.35.0-linux-amd64\npinnace\n"))
	s.Expect(s.run(use + "1.30.0 --emulated-version=1.37 -p overview")).To(ContainSubstring("Version: 1.37."))
	s.Expect(s.run("ls k8s")).To(MatchRegexp(`^1\.35\.0-linux-amd64\n1\.37\.\d+-linux-amd64\npinnace\n$`))
}

func TestUseTakesFlagsFirst(t *testing.T) {
	s := newShell(t)
	for _, args := range []string{"--use-env use", "-i use 1.37", "-v debug --verify=false -p path use", "setup-envtest -i use"} {
		s.Expect(s.run("pinnace "+args+" --bin-dir=. 2>/dev/null")).To(ContainSubstring("/envtest-"), args)
	}
}
