// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package caclient

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"math/big"
	"regexp"
	"slices"
	"strings"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/files/userfile/kubeconfig"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

var (
	// serialSyntax matches serial numbers as tools print them. "openssl x509 -text" prints long numbers with colons and short ones
	// as "4096 (0x1000)". Windows separates the bytes with spaces, and Vault with hyphens.
	serialSyntax = regexp.MustCompile(`^(?:serial(?: ?number)? ?[=:]\s*)?(?:\d+ \(0x([0-9a-f]+)\)|(?:0x)?([0-9a-f]+|[0-9a-f]{1,2}(?:[-: ][0-9a-f]{2})+))$`)
	// revocationSyntax matches the name of a revocation, as in the audit log.
	revocationSyntax = regexp.MustCompile(`^([0-9a-f]{2})+\.[0-9a-f]{16}(\.key-compromise|\.renewals)*$`)
	kubeconfigSyntax = regexp.MustCompile(`(?m)^\s*users\s*:|"users"\s*:`)
)

// ErrNoTarget means that an argument identifies no certificate.
var ErrNoTarget = errors.New("neither a file nor a hexadecimal serial number")

// ParseSerial returns the canonical form of a hexadecimal serial number.
func ParseSerial(text string) (string, bool) {
	// The Windows certificate dialog puts an invisible left-to-right mark before the number.
	match := serialSyntax.FindStringSubmatch(strings.ToLower(strings.Trim(text, " \t\r\n\u200e")))
	if match == nil {
		return "", false
	}
	number, ok := new(big.Int).SetString(strings.NewReplacer(":", "", " ", "", "-", "").Replace(match[1]+match[2]), 16)
	if !ok || number.BitLen() > 4*certs.MaxSerialDigits {
		return "", false
	}
	return certs.Serial(number), true
}

// RevocationTarget returns the revocation spec for a command-line argument. The argument is a certificate file, a kubeconfig file
// or a serial number.
func RevocationTarget(argument string) (pkiv1alpha1.CertificateRevocationSpec, error) {
	var spec pkiv1alpha1.CertificateRevocationSpec
	serial, isSerial := ParseSerial(argument)
	switch exists := !isMissing(argument); {
	case isSerial && exists:
		return spec, fmt.Errorf("%q is both a file and a serial number: write ./%[1]s or serial=%[1]s", argument)
	case isSerial:
		spec.SerialNumber = serial
		return spec, nil
	case !exists && revocationSyntax.MatchString(argument):
		spec.SerialNumber, _, _ = strings.Cut(argument, ".")
		return spec, nil
	case !exists:
		return spec, fmt.Errorf("%q is %w", argument, ErrNoTarget)
	}
	content, err := userfile.ReadCredential(argument)
	if err != nil {
		return spec, err
	}
	var certificates []*x509.Certificate
	if text, textErr := userfile.Text(content); textErr == nil && kubeconfigSyntax.MatchString(text) {
		certificates, err = clientCertificates(argument)
	} else {
		certificates, _, err = userfile.CertificatesOrDER(content)
	}
	if err == nil {
		certificates, err = leafFirst(certificates)
	}
	if err != nil {
		return spec, fmt.Errorf("%s: %w", argument, err)
	}
	// Send only the certificates, because the file may also contain a private key.
	spec.Certificate = string(userfile.EncodeCertificates(certificates...))
	return spec, nil
}

// CertificateOf returns the PEM certificate chain of the named CSR. It does not search the records for a deleted CSR, because other
// users' CSRs may have had the same name.
func (c *Client) CertificateOf(ctx context.Context, name string) (string, error) {
	group, csr, err := c.FindCSR(ctx, name)
	if err != nil {
		return "", err
	}
	if len(csr.Status.Certificate) == 0 {
		return "", fmt.Errorf("CSR %q in %s has no certificate", name, group.Name)
	}
	c.report("Using the certificate of CSR %q in %s, which %q requested", name, group.Name, csr.Spec.Username)
	return string(csr.Status.Certificate), nil
}

// clientCertificates returns the client certificate chain in a kubeconfig. It fails if several users have a certificate. It does
// not choose a user from the current context, because revoking the wrong certificate cannot be undone.
func clientCertificates(path string) ([]*x509.Certificate, error) {
	users, err := kubeconfig.Users(path)
	if err != nil {
		return nil, err
	}
	var names []string
	for name, user := range users {
		// admin.kubeconfig lists the same user twice, as NAME and as NAME@SERVER. Count that user only once.
		plain, _, qualified := strings.Cut(name, "@")
		other, found := users[plain]
		repeated := qualified && found && len(user.ClientCertificateData) > 0 && slices.Equal(other.ClientCertificateData, user.ClientCertificateData)
		if !repeated && (user.ClientCertificate != "" || len(user.ClientCertificateData) > 0) {
			names = append(names, name)
		}
	}
	if len(names) == 0 {
		return nil, errors.New("the kubeconfig has no client certificate")
	}
	if len(names) > 1 {
		slices.Sort(names)
		return nil, fmt.Errorf("several users have a client certificate (%s); extract one with kubectl config view --minify --flatten", strings.Join(names, ", "))
	}
	user := users[names[0]]
	content := user.ClientCertificateData
	if len(content) == 0 {
		if content, err = userfile.ReadCredential(user.ClientCertificate); err != nil {
			return nil, err
		}
	}
	certificates, _, err := userfile.CertificatesOrDER(content)
	return certificates, err
}

// leafFirst moves the only non-CA certificate to the front. It fails if the certificate to revoke is ambiguous.
func leafFirst(certificates []*x509.Certificate) ([]*x509.Certificate, error) {
	var leaves, issuers []*x509.Certificate
	for _, certificate := range certificates {
		switch {
		case slices.ContainsFunc(leaves, certificate.Equal), slices.ContainsFunc(issuers, certificate.Equal):
		case certificate.IsCA:
			issuers = append(issuers, certificate)
		default:
			leaves = append(leaves, certificate)
		}
	}
	if len(leaves) > 1 || (len(leaves) == 0 && len(issuers) > 1) {
		return nil, errors.New("cannot tell which of the file's certificates to revoke; give its serial number, or put it in its own file")
	}
	return append(leaves, issuers...), nil
}
