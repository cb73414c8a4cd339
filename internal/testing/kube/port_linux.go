// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kube

import (
	"errors"
	"os"
	"syscall"
)

// Port is a port of 127.0.0.1 for a server to come: a socket is bound to it that never listens. The system gives such a port to
// nobody who asks for any, not even to a client's end of a connection, and lets a server that asks for this one have it (both
// reuse addresses, as all of Go's listeners do). So a server can go away and come back.
type Port struct {
	Number int
	socket int
}

// HoldPort finds a port that nobody uses, and keeps others from it until Close.
func HoldPort() (_ *Port, err error) {
	socket, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM|syscall.SOCK_CLOEXEC, 0)
	if err != nil {
		return nil, os.NewSyscallError("socket", err)
	}
	p := &Port{socket: socket}
	defer func() {
		if err != nil {
			err = errors.Join(err, p.Close())
		}
	}()
	if err := syscall.SetsockoptInt(socket, syscall.SOL_SOCKET, syscall.SO_REUSEADDR, 1); err != nil {
		return nil, os.NewSyscallError("setsockopt", err)
	}
	if err := syscall.Bind(socket, &syscall.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}}); err != nil {
		return nil, os.NewSyscallError("bind", err)
	}
	address, err := syscall.Getsockname(socket)
	if err != nil {
		return nil, os.NewSyscallError("getsockname", err)
	}
	v4, ok := address.(*syscall.SockaddrInet4)
	if !ok {
		return nil, errors.New("the socket has no IPv4 address")
	}
	p.Number = v4.Port
	return p, nil
}

// Close lets go of the port. A server that listens there isn't disturbed.
func (p *Port) Close() error { return os.NewSyscallError("close", syscall.Close(p.socket)) }
