// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package simulation

import (
	"net/netip"
	"sync"
)

// Like podRange, these are reserved for tests by RFC 2544.
const (
	nodeRange         = "198.19.0.0/17"
	loadBalancerRange = "198.19.128.0/17"
)

// addressPool hands out the addresses of a range in order, and starts again at its end.
type addressPool struct {
	prefix netip.Prefix

	mu   sync.Mutex
	last netip.Addr
}

func newAddressPool(cidr string) *addressPool {
	prefix := netip.MustParsePrefix(cidr)
	return &addressPool{prefix: prefix, last: prefix.Addr()}
}

// skip continues after an address that a stored object has.
func (p *addressPool) skip(text string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if address, _ := netip.ParseAddr(text); p.prefix.Contains(address) && p.last.Less(address) {
		p.last = address
	}
}

func (p *addressPool) next() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.last = p.last.Next()
	if !p.prefix.Contains(p.last) {
		p.last = p.prefix.Addr().Next()
	}
	return p.last.String()
}
