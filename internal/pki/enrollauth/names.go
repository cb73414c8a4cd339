// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package enrollauth

import (
	"crypto/x509"
	"crypto/x509/pkix"
	"fmt"

	"github.com/pinnace-io/pinnace/internal/certs/x509name"
)

// Names returns the names of a certificate or a request as they appear in the spec of an EnrollmentToken.
func Names(rawSubject []byte, extensions []pkix.Extension) (subject string, subjectAltNames []string, _ error) {
	name, err := x509name.ParseDN(rawSubject)
	if err != nil {
		return "", nil, err
	}
	sans, _, err := x509name.ParseSANs(extensions)
	for _, san := range sans {
		text := san.String()
		if san.IsStandard() {
			text = san.Type + ":" + text
		}
		subjectAltNames = append(subjectAltNames, text)
	}
	return name.String(), subjectAltNames, err
}

// RequestTemplate returns the template of a request for the names in the spec of an EnrollmentToken. The SANs are in
// ExtraExtensions.
func RequestTemplate(subject string, subjectAltNames []string) (*x509.CertificateRequest, error) {
	template := &x509.CertificateRequest{}
	name, err := x509name.ParseDNText(subject)
	if err == nil {
		template.RawSubject, err = name.Marshal()
	}
	if err != nil {
		return nil, fmt.Errorf("subject: %w", err)
	}
	if len(subjectAltNames) == 0 {
		return template, nil
	}
	sans := make([]x509name.SAN, len(subjectAltNames))
	for i, text := range subjectAltNames {
		if sans[i], err = x509name.ParseSANText(text); err != nil {
			return nil, fmt.Errorf("subjectAltNames[%d]: %w", i, err)
		}
	}
	extension, err := x509name.SANExtension(sans, false)
	template.ExtraExtensions = []pkix.Extension{extension}
	return template, err
}
