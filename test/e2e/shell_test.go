// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"
)

const (
	commandTimeout   = 10 * time.Minute
	pollTimeout      = 5 * time.Minute
	progressInterval = 30 * time.Second
)

// kubeconfigFile is the name that the documented commands export, so that every step uses the same file.
const kubeconfigFile = "kind.kubeconfig"

// shell runs bash scripts for one step. Its working directory, bin/e2e/<scenario>, has the cluster's kubeconfig and links to
// the directories that the documented commands use.
type shell struct {
	*testing.T
	ctx       context.Context
	timeout   time.Duration
	root, dir string
}

func newShell(t *testing.T, scenario string) *shell {
	root, err := filepath.Abs("../..")
	sh := &shell{T: t, ctx: interrupted, timeout: commandTimeout, root: root, dir: filepath.Join(root, "bin", "e2e", scenario)}
	sh.check(err)
	sh.check(os.MkdirAll(filepath.Join(sh.dir, "logs"), 0o700))
	for _, dir := range []string{"artifacts", "examples", "test/e2e/testdata"} {
		if err := os.Symlink(filepath.Join("../../..", dir), filepath.Join(sh.dir, filepath.Base(dir))); !errors.Is(err, fs.ErrExist) {
			sh.check(err)
		}
	}
	return sh
}

func (sh *shell) check(err error) {
	sh.Helper()
	if err != nil {
		sh.Fatal(err)
	}
}

// try returns a script's trimmed standard output, and appends everything that it prints to logs/commands.txt.
func (sh *shell) try(script string) (string, error) {
	log, err := os.OpenFile(filepath.Join(sh.dir, "logs", "commands.txt"), os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		return "", err
	}
	defer log.Close()
	fmt.Fprintf(log, "\n%s $ %s\n", time.Now().Format(time.TimeOnly), script)

	ctx, cancel := context.WithTimeout(sh.ctx, sh.timeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, "bash", "-c", `source "$ROOT/test/e2e/functions.sh"; `+script)
	cmd.Dir = sh.dir
	tools := filepath.Join(sh.root, "bin", ".ci-tools", "bin")
	for _, variable := range cmd.Environ() {
		// Drop the HELM_* variables, because some of them, such as HELM_KUBEAPISERVER, would override the kubeconfig.
		if !strings.HasPrefix(variable, "HELM_") {
			cmd.Env = append(cmd.Env, variable)
		}
	}
	cmd.Env = append(cmd.Env, "ROOT="+sh.root, "PATH="+tools+":"+os.Getenv("PATH"), "CLUSTER=pinnace-e2e-"+filepath.Base(sh.dir),
		"KUBECONFIG="+filepath.Join(sh.dir, kubeconfigFile), "KUBECACHEDIR="+filepath.Join(sh.dir, "cache"), "KUBERC=off")
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	var stdout, stderr bytes.Buffer
	cmd.Stdout, cmd.Stderr = io.MultiWriter(&stdout, log), io.MultiWriter(&stderr, log)
	if err = cmd.Run(); err != nil {
		err = fmt.Errorf("%w\n%s%s", errors.Join(ctx.Err(), err), &stdout, &stderr)
	}
	return strings.TrimSpace(stdout.String()), err
}

// announce logs the action that is about to start. It then logs the elapsed time periodically, until the returned function is
// called.
func (sh *shell) announce(what string) (done func()) {
	fmt.Fprintln(sh.Output(), time.Now().Format(time.TimeOnly), what)
	started, stop := time.Now(), make(chan struct{})
	go func() {
		for {
			select {
			case <-stop:
				return
			case <-time.After(progressInterval):
				fmt.Fprintf(sh.Output(), "... %s; output is in %s/logs/commands.txt\n", time.Since(started).Round(time.Second), sh.dir)
			}
		}
	}()
	return func() { stop <- struct{}{} }
}

func (sh *shell) run(script string) string {
	sh.Helper()
	defer sh.announce("$ " + script)()
	out, err := sh.try(script)
	sh.check(err)
	return out
}

func (sh *shell) expect(script, want string) {
	sh.Helper()
	if got := sh.run(script); got != want {
		sh.Fatalf("got %q, want %q", got, want)
	}
}

func (sh *shell) expectError(script, want string) {
	sh.Helper()
	defer sh.announce("$ " + script)()
	if _, err := sh.try(script); err == nil || !strings.Contains(err.Error(), want) {
		sh.Fatalf("got error %v, want one that contains %q", err, want)
	}
}

func (sh *shell) retry(script string) string {
	sh.Helper()
	defer sh.announce("waiting for success of $ " + script)()
	return sh.poll(script, func(string) bool { return true })
}

// eventually repeats a script until it succeeds and prints the expected output.
func (sh *shell) eventually(script, want string) {
	sh.Helper()
	defer sh.announce(fmt.Sprintf("waiting for %q from $ %s", want, script))()
	sh.poll(script, func(got string) bool { return got == want })
}

func (sh *shell) poll(script string, accept func(string) bool) string {
	sh.Helper()
	for deadline := time.Now().Add(pollTimeout); ; time.Sleep(2 * time.Second) {
		out, err := sh.try(script)
		if err == nil && accept(out) {
			return out
		}
		sh.check(sh.ctx.Err())
		if time.Now().After(deadline) {
			sh.Fatalf("timed out with output %q and error %v", out, err)
		}
	}
}

// preserves fails the test if the script's output differs before and after the action.
func (sh *shell) preserves(script string, action func()) {
	sh.Helper()
	before := sh.run(script)
	if before == "" {
		sh.Fatal("the script printed nothing to compare")
	}
	action()
	if after := sh.retry(script); after != before {
		sh.Fatalf("the output changed from %q to %q", before, after)
	}
}

// docs returns the nth "sh" code block under a second- or third-level heading of a documentation page. The first block is number 1.
func (sh *shell) docs(page, heading string, n int) string {
	sh.Helper()
	return sh.block(filepath.Join(sh.root, "docs", page), heading, n)
}

// block is like docs, but takes the path of any Markdown file.
func (sh *shell) block(file, heading string, n int) string {
	sh.Helper()
	text, err := os.ReadFile(file)
	sh.check(err)
	_, section, found := strings.Cut(string(text), "\n## "+heading+"\n")
	if !found {
		_, section, _ = strings.Cut(string(text), "\n### "+heading+"\n")
		section, _, _ = strings.Cut(section, "\n### ")
	}
	section, _, _ = strings.Cut(section, "\n## ")
	blocks := regexp.MustCompile("(?s)\n```sh\n(.*?)\n```").FindAllStringSubmatch(section, -1)
	if len(blocks) < n {
		sh.Fatalf("%s has no sh block %d under %q", file, n, heading)
	}
	return blocks[n-1][1]
}

func documented(page, heading string, n int) func(*shell) {
	return func(sh *shell) { sh.run(sh.docs(page, heading, n)) }
}
