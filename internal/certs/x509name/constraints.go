// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package x509name

import (
	"crypto/x509"
	"encoding/asn1"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"
)

// Constraints are the name constraints of a CA certificate (RFC 5280, 4.2.1.10).
//
// Check them in addition to calling x509.Certificate.Verify, which accepts more than OpenSSL does. Verify ignores the subject and
// unknown SAN types, and lets an email or URI constraint match subdomains. IP ranges are checked only by Verify.
type Constraints struct {
	permitted, excluded []SAN
}

type generalSubtree struct {
	Base    asn1.RawValue
	Minimum int `asn1:"optional,tag:0"`
	Maximum int `asn1:"optional,tag:1,default:-1"`
}

// ParseConstraints parses the value of a nameConstraints extension.
func ParseConstraints(der []byte) (*Constraints, error) {
	var raw struct {
		Permitted []generalSubtree `asn1:"optional,tag:0"`
		Excluded  []generalSubtree `asn1:"optional,tag:1"`
	}
	if err := unmarshal(der, &raw, ""); err != nil {
		return nil, fmt.Errorf("malformed name constraints: %w", err)
	}
	var bases []SAN
	for _, subtree := range slices.Concat(raw.Permitted, raw.Excluded) {
		if subtree.Minimum != 0 || subtree.Maximum != -1 {
			return nil, errors.New("name constraints must not have a minimum or maximum")
		}
		bases = append(bases, parseGeneralName(subtree.Base))
	}
	return &Constraints{permitted: bases[:len(raw.Permitted)], excluded: bases[len(raw.Permitted):]}, nil
}

// Check returns an error if the certificate has a name that the CA's constraints do not allow.
func (c *Constraints) Check(certificate *x509.Certificate, isLeaf bool) error {
	subject, err := ParseDN(certificate.RawSubject)
	if err != nil {
		return err
	}
	names, _, err := ParseSANs(certificate.Extensions)
	if err != nil {
		return err
	}
	if len(subject) > 0 {
		names = append(names, SAN{Type: DirectoryName, Value: subject.String(), raw: asn1.RawValue{Tag: tagDirectoryName}, directory: subject})
	}
	values := subject.Values()
	for _, address := range values[EmailAddress] {
		names = append(names, EmailSAN(address))
	}
	for _, name := range values[CommonName] {
		// Check the common name as a DNS name, because clients use it as the host name if there is no DNS SAN.
		if isLeaf && len(certificate.DNSNames) == 0 && looksLikeHost(name) {
			names = append(names, newSAN(CommonName, name, tagDNS, nil))
		}
	}
	for _, name := range names {
		if err := c.check(name); err != nil {
			return fmt.Errorf("%s %.100q %w", name.Type, name.Value, err)
		}
	}
	return nil
}

func looksLikeHost(name string) bool {
	labels := strings.Split(strings.TrimPrefix(name, "*."), ".")
	return len(labels) > 1 && !slices.ContainsFunc(labels, func(label string) bool { return !isLabel(label) })
}

func (c *Constraints) check(name SAN) error {
	applies := func(base SAN) bool {
		constrainsMailbox := base.Type == Email && name.Type == oidSMTPUTF8Mailbox
		return base.raw.Tag == name.raw.Tag || constrainsMailbox
	}
	hasPermitted := slices.ContainsFunc(c.permitted, applies)
	constrained := hasPermitted || slices.ContainsFunc(c.excluded, applies)
	if name.Type == IP || !constrained {
		return nil
	}
	within := matcher(name)
	matches := func(base SAN) bool { return applies(base) && within(base) }
	switch {
	case within == nil:
		return errors.New("cannot be checked by all clients")
	case slices.ContainsFunc(c.excluded, matches):
		return errors.New("is excluded")
	case hasPermitted && !slices.ContainsFunc(c.permitted, matches):
		return errors.New("is not permitted")
	}
	return nil
}

// matcher returns a function that reports whether the SAN matches a given constraint of the same type. It returns nil if TLS
// clients disagree on how to match this SAN.
func matcher(name SAN) func(base SAN) bool {
	switch name.Type {
	case DirectoryName:
		return func(base SAN) bool {
			length := len(base.directory)
			return base.Type == DirectoryName && length <= len(name.directory) && name.directory[:length].Equal(base.directory)
		}
	case DNS, CommonName:
		return func(base SAN) bool {
			return base.Value == "" || matchHost(name.Value, base.Value) || matchHost(name.Value, "."+base.Value)
		}
	case Email:
		local, host, _ := strings.Cut(name.Value, "@")
		return func(base SAN) bool {
			if baseLocal, baseHost, isMailbox := strings.Cut(base.Value, "@"); isMailbox {
				return local == baseLocal && strings.EqualFold(host, baseHost)
			}
			return matchHost(host, base.Value)
		}
	case URI:
		if host, ok := unambiguousHost(name.Value); ok {
			return func(base SAN) bool { return matchHost(host, base.Value) }
		}
	}
	return nil
}

// matchHost reports whether the host equals the constraint. A constraint that starts with a dot matches all subdomains.
func matchHost(host, constraint string) bool {
	host, constraint = strings.ToLower(host), strings.ToLower(constraint)
	isSubdomain := strings.HasPrefix(constraint, ".") && strings.HasSuffix(host, constraint)
	return host == constraint || isSubdomain
}

// unambiguousHost returns the host of a URI, or false if a client with a simplistic URI parser could find a different host.
func unambiguousHost(text string) (string, bool) {
	_, rest, _ := strings.Cut(text, "://")
	host, _, hasPort := strings.Cut(rest, ":")
	if !hasPort {
		host, _, _ = strings.Cut(rest, "/")
	}
	uri, err := url.Parse(text)
	return host, err == nil && host != "" && host == uri.Hostname()
}
