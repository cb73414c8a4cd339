// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcdrole

import (
	"context"
	"errors"
	"net"
	"os"
	"os/exec"
	"strconv"
	"sync"
	"syscall"

	"github.com/pinnace-io/pinnace/internal/envtest/testsettings"
)

// DatabaseRole is the role of a process that runs etcd without an API server.
const DatabaseRole = "database"

// Database tells a process how to run embedded etcd.
type Database struct {
	// DataDir is the data directory of a server. etcd's own is inside it.
	DataDir  string            `json:"dataDir"`
	Settings testsettings.Etcd `json:"settings"`
}

// owner tracks the one process that has the database open. That is usually the stand-in for kube-apiserver, which then
// needs no network to reach etcd.
type owner struct {
	// args are etcd's flags.
	args     []string
	children sync.WaitGroup

	mu sync.Mutex
	// address is where the process serves etcd's API, or "" if there is none.
	address string
}

// claim makes the process at the address the owner, unless there is one.
func (o *owner) claim(address string) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.address != "" {
		// An owner that has just exited may not have been released yet.
		if connection, err := net.Dial("tcp", o.address); err == nil {
			_ = connection.Close()
			return false
		}
	}
	o.address = address
	return true
}

func (o *owner) release(address string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.address == address {
		o.address = ""
	}
}

// dial connects to etcd's API. Without an owner, it starts one that runs until ctx is done.
func (o *owner) dial(ctx context.Context) (net.Conn, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.address == "" {
		if err := o.startChild(ctx); err != nil {
			return nil, err
		}
	}
	return net.Dial("tcp", o.address)
}

// startChild requires o.mu. The child inherits its listener, so that clients can connect before it is ready.
func (o *owner) startChild(ctx context.Context) error {
	program, err := os.Executable()
	if err != nil {
		return err
	}
	listener, err := listenOnLoopback()
	if err != nil {
		return err
	}
	defer listener.Close()
	socket, err := listener.File()
	if err != nil {
		return err
	}
	defer socket.Close()
	child := exec.CommandContext(ctx, program, append([]string{Command, DatabaseRole, strconv.Itoa(os.Getpid())}, o.args...)...)
	child.Stderr, child.ExtraFiles = os.Stderr, []*os.File{socket}
	child.Cancel = func() error { return child.Process.Signal(syscall.SIGTERM) }
	child.WaitDelay = detachTimeout
	if err := child.Start(); err != nil {
		return err
	}
	address := listener.Addr().String()
	o.address = address
	o.children.Go(func() {
		_ = child.Wait() // it prints its own errors
		o.release(address)
	})
	return nil
}

// InheritedDatabase returns the settings of a process in the DatabaseRole.
func InheritedDatabase(args []string) (Database, error) {
	const firstExtraFile = 3
	socket := os.NewFile(firstExtraFile, "listener")
	defer socket.Close()
	c, flagErr := parseFlags(args)
	listener, err := net.FileListener(socket)
	c.database.Settings.Listener = listener
	return c.database, errors.Join(flagErr, err)
}

func listenOnLoopback() (*net.TCPListener, error) {
	return net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
}
