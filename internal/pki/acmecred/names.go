// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package acmecred holds what the server and the commands both know about ACME credentials: which names they allow, and
// how their secrets are derived.
package acmecred

import (
	"errors"
	"net/netip"
	"strings"

	"github.com/pinnace-io/pinnace/internal/certs/x509name"
)

// ListenerRequest is the name of the request in the record of the ACME listener's own certificate.
const ListenerRequest = "acme-listener"

// IsIP reports whether a name is an IP address in the form that RFC 8738 requires.
func IsIP(name string) bool {
	address, err := netip.ParseAddr(name)
	return err == nil && address.Zone() == "" && !address.Is4In6() && address.String() == name
}

// IsDNSName reports whether a name is a lowercase DNS name, which may start with a wildcard label.
func IsDNSName(name string) bool {
	// Use the syntax that the signers accept. A backslash would start an escape sequence.
	if _, err := x509name.ParseSANText(x509name.DNS + ":" + name); err != nil || name != strings.ToLower(name) || strings.Contains(name, `\`) {
		return false
	}
	// Resolvers take a name that ends in a number for an IPv4 address.
	return strings.Trim(name[strings.LastIndex(name, ".")+1:], "0123456789") != ""
}

// Example returns one name that a pattern allows.
func Example(pattern string) string {
	if network, err := netip.ParsePrefix(pattern); err == nil {
		return network.Addr().String()
	} else if strings.HasPrefix(pattern, ".") || strings.HasPrefix(pattern, "*.") {
		return "www" + strings.TrimPrefix(pattern, "*")
	}
	return pattern
}

// ValidatePattern checks an entry of a credential's spec.names.
func ValidatePattern(pattern string) error {
	if network, err := netip.ParsePrefix(pattern); err == nil && network == network.Masked() && IsIP(network.Addr().String()) {
		return nil
	}
	isDNSPattern := !strings.HasPrefix(pattern, ".*") && IsDNSName(strings.TrimPrefix(pattern, "."))
	if IsIP(pattern) || isDNSPattern {
		return nil
	}
	return errors.New("must be a lowercase DNS name, *.DOMAIN, .DOMAIN, an IP address, or a network such as 10.0.0.0/8")
}

// Allows reports whether one of the patterns matches a DNS name or an IP address.
func Allows(patterns []string, name string) bool {
	isDNS := IsDNSName(name)
	for _, pattern := range patterns {
		_, parent, _ := strings.Cut(name, ".")
		network, err := netip.ParsePrefix(pattern)
		inNetwork := err == nil && IsIP(name) && network.Contains(netip.MustParseAddr(name))
		switch {
		case IsIP(name) && (name == pattern || inNetwork),
			isDNS && (name == pattern || pattern == "*."+parent),
			isDNS && strings.HasPrefix(pattern, ".") && strings.HasSuffix(name, pattern):
			return true
		}
	}
	return false
}

// ErrListener makes the status of a CA report that ACME is about to stop.
var ErrListener = errors.New("the ACME listener cannot get a certificate")
