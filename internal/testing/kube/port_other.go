// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

//go:build !linux

package kube

import (
	"errors"
	"net"
)

// Port is a port that was recently free. Reserving it works only on Linux.
type Port struct {
	Number int
}

// HoldPort returns an unused port.
func HoldPort() (*Port, error) {
	listener, err := net.ListenTCP("tcp4", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		return nil, err
	}
	address, ok := listener.Addr().(*net.TCPAddr)
	if !ok {
		return nil, errors.Join(errors.New("the listener has no TCP address"), listener.Close())
	}
	return &Port{Number: address.Port}, listener.Close()
}

// Close does nothing.
func (p *Port) Close() error { return nil }
