// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package envtest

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

type program struct {
	path string
	// The first element of args is the subcommand: "standalone" or "aggregated".
	args []string
	// stopTimeout is the time between SIGTERM and SIGKILL.
	stopTimeout time.Duration
}

// start starts the subprocess. Canceling ctx does not stop the subprocess, but it is killed when this process exits.
func (p program) start(ctx context.Context) (*instance, error) {
	running, stop := context.WithCancel(context.WithoutCancel(ctx))
	printed := &output{ready: make(chan serverInfo, 1)}
	command := exec.CommandContext(running, p.path, p.args...)
	command.Cancel = func() error { return command.Process.Signal(syscall.SIGTERM) }
	command.WaitDelay = p.stopTimeout
	command.SysProcAttr = dieWithParent()
	command.Stdout, command.Stderr = printed, printed

	i := &instance{stop: stop}
	i.ready = func(ctx context.Context) (serverInfo, error) {
		select {
		case info := <-printed.ready:
			return info, nil
		case <-ctx.Done():
			return serverInfo{}, fmt.Errorf("%s is not ready: %w%s", p, ctx.Err(), printed.tail())
		}
	}
	i.run(func() error {
		// Linux sends Pdeathsig when the thread that started the subprocess exits, so keep this thread alive.
		runtime.LockOSThread()
		defer runtime.UnlockOSThread()
		err := command.Run()
		if command.ProcessState != nil && command.ProcessState.Success() {
			return nil // ignore err: Run returns the context's error even after a clean shutdown
		}
		return fmt.Errorf("%s: %w%s", p, err, printed.tail())
	})
	return i, nil
}

func (p program) String() string { return p.path + " " + p.args[0] }

// maxOutput is the number of trailing output bytes that are kept for error messages.
const maxOutput = 16 << 10

// output buffers the end of a subprocess's output, and watches it for the ready message.
type output struct {
	// The ready channel receives the parsed ready message.
	ready chan serverInfo

	mu    sync.Mutex
	text  []byte
	found bool
}

func (o *output) Write(text []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.text = append(o.text, text...)
	if !o.found {
		var info serverInfo
		if info, o.found = parseReadyMessage(string(o.text)); o.found {
			o.ready <- info
		}
	}
	o.text = o.text[max(0, len(o.text)-maxOutput):]
	return len(text), nil
}

// parseReadyMessage parses the lines that pinnace prints when it is ready: the address, then the kubeconfig or the served groups.
func parseReadyMessage(text string) (info serverInfo, found bool) {
	_, text, found = strings.Cut(text, "\n  address ")
	lines := strings.SplitN(text, "\n", 3)
	if !found || len(lines) < 3 {
		return info, false
	}
	info.url = strings.TrimSpace(lines[0])
	name, value, _ := strings.Cut(strings.TrimSpace(lines[1]), " ")
	value = strings.TrimSpace(value)
	if name == "serves" {
		info.groupVersions = strings.Split(value, ", ")
	} else {
		info.kubeconfig = value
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
