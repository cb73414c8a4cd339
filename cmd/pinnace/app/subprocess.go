// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"os/signal"
	"syscall"
)

// The exit codes that shells use.
const (
	exitNotExecutable = 126
	exitNotFound      = 127
	exitSignalBase    = 128
)

// runSubprocess runs a command and returns the exit code that a shell would report. It returns an error if the command did not run.
//
// It passes signals on, and sends SIGTERM if ctx is done. From the call on, those signals no longer reach other handlers or
// end this process, so that the caller can always clean up.
func runSubprocess(ctx context.Context, command *exec.Cmd) (int, error) {
	signals := takeSignals()
	if ctx.Err() != nil {
		return exitSignalBase + int(syscall.SIGINT), errors.New("interrupted before the command started")
	}
	var group groupProbe
	group.start()
	defer group.stop()
	err := command.Start()
	if errors.Is(err, exec.ErrNotFound) || errors.Is(err, fs.ErrNotExist) {
		return exitNotFound, err
	} else if err != nil {
		return exitNotExecutable, err
	}
	// Sending a signal fails only if the command has exited.
	stop := context.AfterFunc(ctx, func() { _ = command.Process.Signal(syscall.SIGTERM) })
	defer stop()
	exited := make(chan error, 1)
	go func() { exited <- command.Wait() }()
	for {
		select {
		case received := <-signals:
			// After Ctrl-C the command has the signal too, and many programs skip their cleanup on a second one.
			reachedGroup := group.stop()
			group.start()
			fromKeyboard := reachedGroup && (received == syscall.SIGINT || received == syscall.SIGQUIT)
			if !fromKeyboard {
				_ = command.Process.Signal(received)
			}
		case err := <-exited:
			return exitCode(err)
		}
	}
}

func takeSignals() <-chan os.Signal {
	passed := []os.Signal{syscall.SIGINT, syscall.SIGTERM, syscall.SIGHUP, syscall.SIGQUIT, syscall.SIGUSR1, syscall.SIGUSR2}
	signals := make(chan os.Signal, len(passed))
	for _, each := range passed {
		if !signal.Ignored(each) { // under nohup, the command must inherit that
			signal.Reset(each)
			signal.Notify(signals, each)
		}
	}
	return signals
}

// groupProbe is an idle process in this process group. It shows whether a signal went to the whole group, which Go does not report.
type groupProbe struct {
	shell *exec.Cmd
	input io.Closer
}

// start tolerates a failure, such as a missing shell. Every signal is then passed on.
func (p *groupProbe) start() {
	p.shell = exec.Command("/bin/sh", "-c", "trap 'exit 1' INT QUIT; read line; exit 0")
	p.input, _ = p.shell.StdinPipe()
	_ = p.shell.Start()
}

// stop reports whether a signal has ended the probe.
func (p *groupProbe) stop() bool {
	if p.input != nil {
		_ = p.input.Close()
	}
	_, signaled := errors.AsType[*exec.ExitError](p.shell.Wait())
	return signaled
}

func exitCode(err error) (int, error) {
	if err == nil {
		return 0, nil
	}
	exit, ok := errors.AsType[*exec.ExitError](err)
	if !ok {
		return 1, err
	}
	if status, ok := exit.Sys().(syscall.WaitStatus); ok && status.Signaled() {
		return exitSignalBase + int(status.Signal()), nil
	}
	return exit.ExitCode(), nil
}
