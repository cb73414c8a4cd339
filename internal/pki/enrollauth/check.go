// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package enrollauth

import "net/url"

// CheckPath is where a machine asks whether it has anything to do. The request is a GET without credentials. The
// response has an ETag and no body. It is 304 if the ETag is in If-None-Match, and 410 if the certificate is revoked.
const CheckPath = "/pki/renewal-check"

// Check is the query of a request for CheckPath.
type Check struct {
	// Serial identifies the machine's certificate.
	Serial string
	// Seed is a random value that the machine keeps. It spreads the times at which machines read their CRLs again.
	Seed string
	// Roots and CRLs name the signers whose roots and CRLs the machine keeps in files.
	Roots, CRLs []string
}

// Query encodes the check.
func (c Check) Query() url.Values {
	return url.Values{"serial": {c.Serial}, "seed": {c.Seed}, "roots": c.Roots, "crl": c.CRLs}
}

// ParseCheck decodes the result of Query.
func ParseCheck(query url.Values) Check {
	return Check{Serial: query.Get("serial"), Seed: query.Get("seed"), Roots: query["roots"], CRLs: query["crl"]}
}
