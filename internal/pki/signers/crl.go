// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signers

import (
	"net/url"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"
)

const oidCRLDistributionPoints = "2.5.29.31"

func (s Signer) validateCRLBaseURL(path *field.Path) field.ErrorList {
	if s.CRLBaseURL == "" {
		return nil
	}
	if slices.Contains(s.Extensions, oidCRLDistributionPoints) {
		return field.ErrorList{field.Forbidden(path, "may not be set if extensions lets requests choose their CRL distribution points")}
	}
	parsed, err := url.Parse(s.CRLBaseURL)
	unsupported := func(r rune) bool { return r <= ' ' || r > '~' || r == '?' || r == '#' }
	if err != nil || (parsed.Scheme != "http" && parsed.Scheme != "https") || parsed.Hostname() == "" || parsed.User != nil ||
		strings.ContainsFunc(s.CRLBaseURL, unsupported) {
		return field.ErrorList{field.Invalid(path, s.CRLBaseURL, `must be an ASCII URL such as "http://pki.example.com:8080", without credentials, query or fragment`)}
	}
	return nil
}
