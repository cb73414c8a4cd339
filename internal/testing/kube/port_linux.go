// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kube

import (
	"errors"
	"os"
	"syscall"
)

// Port reserves a port on 127.0.0.1 by binding a socket that never listens. The kernel then does not assign the port as
// an ephemeral one, but a server can still bind it explicitly, because Go listeners set SO_REUSEADDR. A server can
// therefore restart on the same port.
type Port struct {
	Number int
	socket int
}

// HoldPort reserves an unused port until Port.Close is called.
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

// Close releases the reservation. A server that is listening on the port is not affected.
func (p *Port) Close() error { return os.NewSyscallError("close", syscall.Close(p.socket)) }
