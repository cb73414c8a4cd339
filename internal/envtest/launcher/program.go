// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package launcher

import (
	"context"
	"fmt"
	"os/exec"
	"runtime"
	"strings"
	"sync"
	"syscall"
	"time"
)

// Program describes a server that runs as a subprocess.
type Program struct {
	Path string
	// The first element of Args is the subcommand: "standalone" or "aggregated".
	Args []string
	// Env is added to the environment of this process.
	Env []string
	// StopTimeout is the time between SIGTERM and SIGKILL.
	StopTimeout time.Duration
}

// Start starts the subprocess, which is killed when this process exits. If it cannot be run, Stop returns the cause.
func (p Program) Start(ctx context.Context) (*Server, error) {
	printed := &output{ready: make(chan Endpoint, 1)}
	run := func(ctx context.Context) error { return p.run(ctx, printed) }
	s := launch(ctx, run, func(ctx context.Context) (Endpoint, error) {
		select {
		case endpoint := <-printed.ready:
			return endpoint, nil
		case <-ctx.Done():
			return Endpoint{}, fmt.Errorf("%s is not ready: %w%s", p.name(), ctx.Err(), printed.tail())
		}
	})
	s.killsItself = true
	return s, nil
}

func (p Program) run(ctx context.Context, printed *output) error {
	command := exec.CommandContext(ctx, p.Path, p.Args...)
	command.Cancel = func() error { return command.Process.Signal(syscall.SIGTERM) }
	command.Env = append(command.Environ(), p.Env...)
	command.WaitDelay = p.StopTimeout
	command.SysProcAttr = dieWithParent()
	command.Stdout = printed
	command.Stderr = printed
	// Linux sends Pdeathsig when the thread that started the subprocess exits, so keep this thread alive.
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	err := command.Run()
	if command.ProcessState != nil && command.ProcessState.Success() {
		return nil // ignore err: Run returns the context's error even after a clean shutdown
	}
	return fmt.Errorf("%s: %w%s", p.name(), err, printed.tail())
}

func (p Program) name() string { return p.Path + " " + p.Args[0] }

// maxOutput is the number of trailing output bytes that are kept for error messages.
const maxOutput = 16 << 10

// output buffers the end of a subprocess's output, and watches it for the ready message.
type output struct {
	// The ready channel receives the parsed ready message.
	ready chan Endpoint

	mu    sync.Mutex
	text  []byte
	found bool
}

func (o *output) Write(text []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.text = append(o.text, text...)
	if !o.found {
		var info Endpoint
		if info, o.found = parseReadyMessage(string(o.text)); o.found {
			o.ready <- info
		}
	}
	o.text = o.text[max(0, len(o.text)-maxOutput):]
	return len(text), nil
}

// parseReadyMessage parses the lines that pinnace prints when it is ready: the address, then the kubeconfig or the served groups.
func parseReadyMessage(text string) (info Endpoint, found bool) {
	_, text, found = strings.Cut(text, "\n  address ")
	lines := strings.SplitN(text, "\n", 3)
	if !found || len(lines) < 3 {
		return info, false
	}
	info.URL = strings.TrimSpace(lines[0])
	name, value, _ := strings.Cut(strings.TrimSpace(lines[1]), " ")
	value = strings.TrimSpace(value)
	if name == "serves" {
		info.GroupVersions = strings.Split(value, ", ")
	} else {
		info.Kubeconfig = value
	}
	return info, true
}

// tail returns a newline and the buffered output, for appending to an error. It returns "" if there is no output.
func (o *output) tail() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	if text := strings.TrimSpace(string(o.text)); text != "" {
		return "\n" + text
	}
	return ""
}
