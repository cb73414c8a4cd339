// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

//go:build linux

package cluster

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"
)

// Process is a program that can be stopped and started again. It is killed when the test ends.
type Process struct {
	cluster       *Cluster
	name, program string
	args          []string
	log           *os.File

	command *exec.Cmd
	exited  chan struct{}
	// logStart is the size of the log when the process last started.
	logStart int64
	// mayExit is true if the test has injected a fault that is expected to terminate the process.
	mayExit bool
}

func (c *Cluster) startProcess(name, program string, args ...string) *Process {
	log, err := os.Create(filepath.Join(c.LogDir, name+".log"))
	c.check(err)
	p := &Process{cluster: c, name: name, program: program, args: args, log: log}
	p.Start()
	c.processes = append(c.processes, p)
	c.t.Cleanup(func() {
		_ = p.command.Process.Kill() // it may have exited
		<-p.exited
		c.check(log.Close())
	})
	return p
}

// Start starts the program without waiting for it to be ready.
func (p *Process) Start() {
	info, err := p.log.Stat()
	p.cluster.check(err)
	p.logStart = info.Size()
	command, exited := exec.Command(p.program, p.args...), make(chan struct{})
	// Wrap the log file so that exec gives the process a pipe. FailWrites affects only files, so logging keeps working.
	output := io.MultiWriter(p.log)
	command.Stdout, command.Stderr = output, output
	command.SysProcAttr = dieWithParent()
	p.cluster.check(command.Start())
	p.command, p.exited, p.mayExit = command, exited, false
	go func() {
		defer close(exited)
		_ = command.Wait() // the result is in ProcessState
	}()
}

// RunToExit starts the stopped program with extra arguments, waits for it to exit by itself, and returns its output.
func (p *Process) RunToExit(extra ...string) string {
	usual := p.args
	p.args = slices.Concat(usual, extra)
	p.Start()
	p.args = usual
	p.awaitExit()
	return p.Output()
}

// Output returns what the process has logged since it last started.
func (p *Process) Output() string {
	log, err := os.ReadFile(p.log.Name())
	p.cluster.check(err)
	return string(log[p.logStart:])
}

// Signal sends a signal that the process should survive.
func (p *Process) Signal(signal syscall.Signal) { p.cluster.check(p.command.Process.Signal(signal)) }

// Stop sends a signal and waits for the process to exit.
func (p *Process) Stop(signal syscall.Signal) {
	p.Signal(signal)
	p.awaitExit()
}

// FailWrites makes every write to a file fail, and waits for the process to exit. Unlike filling a file system, this needs
// no privileges, and also affects the preallocated write-ahead log.
func (p *Process) FailWrites() {
	p.cluster.check(forbidWrites(p.command.Process.Pid))
	p.awaitExit()
}

func (p *Process) awaitExit() {
	p.mayExit = true
	p.cluster.Await(p.name+" to exit", func(context.Context) error {
		if p.running() {
			return fmt.Errorf("process %d is running", p.command.Process.Pid)
		}
		return nil
	})
}

func (p *Process) running() bool {
	select {
	case <-p.exited:
		return false
	default:
		return true
	}
}

func (p *Process) crashed() error {
	if p.mayExit || p.running() {
		return nil
	}
	log, err := os.ReadFile(p.log.Name())
	p.cluster.check(err)
	return fmt.Errorf("%s ended with %s:\n%s", p.name, p.command.ProcessState, bytes.TrimSpace(log[max(0, len(log)-4096):]))
}
