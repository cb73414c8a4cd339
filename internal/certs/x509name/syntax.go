// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package x509name

import (
	"errors"
	"fmt"
	"net"
	"net/mail"
	"net/url"
	"strings"

	"golang.org/x/net/idna"
	"golang.org/x/net/publicsuffix"
)

// Limits in bytes (RFC 1035, 2.3.4, and RFC 5321, 4.5.3.1.1).
const (
	maxDNSName   = 253
	maxDNSLabel  = 63
	maxLocalPart = 64
)

func validateDNSName(name string) error {
	if domain, isWildcard := strings.CutPrefix(name, "*."); isWildcard {
		name = "x." + domain
	}
	return validateHost(name)
}

func validateHost(host string) error {
	if len(host) > maxDNSName {
		return fmt.Errorf("a host name must be at most %d bytes", maxDNSName)
	}
	host = strings.Map(lowerASCII, host)
	for label := range strings.SplitSeq(host, ".") {
		switch {
		case label == "" || len(label) > maxDNSLabel:
			return fmt.Errorf("each DNS label must be 1 to %d bytes", maxDNSLabel)
		case !isLabel(label):
			return errors.New("each DNS label must consist of letters, digits, '_' and inner '-'")
		case strings.HasPrefix(label, "xn--"):
			if _, err := idna.Lookup.ToUnicode(label); err != nil {
				return fmt.Errorf("%q is not a valid internationalized label", label)
			}
		}
	}
	// Allow underscores in subdomains, where they are common, but not in the registered domain, which can never contain one.
	if domain, err := publicsuffix.EffectiveTLDPlusOne(host); err == nil && strings.Contains(domain, "_") {
		return fmt.Errorf("the domain %q must not contain '_'", domain)
	}
	return nil
}

func isLabel(label string) bool {
	return label != "" && consistsOf(label, alphanumeric+"-_") && strings.Trim(label, "-") == label
}

func validateEmail(address string) error {
	local, domain, _ := strings.Cut(address, "@")
	if parsed, err := mail.ParseAddress(address); err != nil || parsed.Address != address || len(local) > maxLocalPart {
		return errors.New("must be an address such as user@example.com")
	}
	return validateHost(domain)
}

func validateURI(text string) error {
	uri, err := url.Parse(text)
	if err == nil {
		_, err = url.PathUnescape(text) // Parse does not check the escapes of queries and opaque parts
	}
	switch {
	case err != nil || !consistsOf(text, alphanumeric+"-._~:/?#[]@!$&'()*+,;=%"):
		return errors.New("must follow the syntax of RFC 3986")
	case !uri.IsAbs():
		return errors.New("must be an absolute URI")
	case uri.Opaque != "", net.ParseIP(uri.Hostname()) != nil:
		return nil
	case !strings.Contains(uri.Hostname(), "."):
		return errors.New("the host must be a fully qualified domain name or an IP address")
	}
	return validateHost(uri.Hostname())
}
