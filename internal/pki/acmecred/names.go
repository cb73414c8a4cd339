// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package acmecred holds what the server and the commands both know about ACME credentials: which names they allow, and
// how their secrets are derived.
package acmecred

import (
	"errors"
	"net/netip"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"
)

// IsIP reports whether a name is an IP address in the form that RFC 8738 requires.
func IsIP(name string) bool {
	address, err := netip.ParseAddr(name)
	return err == nil && address.Zone() == "" && !address.Is4In6() && address.String() == name
}

// IsDNSName reports whether a name is a lowercase DNS name, which may start with a wildcard label.
func IsDNSName(name string) bool {
	labels := strings.Split(strings.TrimPrefix(name, "*."), ".")
	for _, label := range labels {
		if len(validation.IsDNS1123Label(label)) > 0 {
			return false
		}
	}
	// Resolvers take a name that ends in a number for an IPv4 address.
	return len(name) <= validation.DNS1123SubdomainMaxLength && strings.Trim(labels[len(labels)-1], "0123456789") != ""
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
