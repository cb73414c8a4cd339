// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package serving

import (
	"net"
	"testing"
)

func TestPublicAddress(t *testing.T) {
	t.Parallel()
	for _, address := range []net.IP{net.IPv4(127, 0, 0, 1), net.IPv4(192, 0, 2, 7), net.ParseIP("2001:db8::7")} {
		if got := PublicAddress(address); !got.Equal(address) {
			t.Errorf("PublicAddress(%s) = %s, want the same address", address, got)
		}
	}
	for _, all := range []net.IP{net.IPv4zero, net.IPv6unspecified} {
		if got := PublicAddress(all); got == nil || got.IsUnspecified() {
			t.Errorf("%s is published as %s, which clients cannot connect to", all, got)
		}
	}
}
