// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package enrollment

import (
	"crypto/x509"
	"crypto/x509/pkix"
	"net"
	"slices"
	"strings"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/apimachinery/pkg/util/duration"

	"github.com/pinnace-io/pinnace/internal/certs/x509name"
	"github.com/pinnace-io/pinnace/internal/cli/caclient"
)

// warnAboutNames warns about requested names that TLS clients will reject. It never corrects the request, so that the signer and
// the approver see exactly what the user requested.
func (o Options) warnAboutNames(order order) {
	request := order.request
	for _, name := range request.DNSNames {
		if ip := net.ParseIP(name); ip != nil && !slices.ContainsFunc(request.IPAddresses, ip.Equal) {
			o.Report("Warning: the request has the IP address %s as a DNS name, which TLS clients reject: make it an IP address (IP:%[1]s)", name)
		}
	}
	if !slices.Contains(order.usages, certificatesv1.UsageServerAuth) {
		return
	}
	if !hasHost(request) && len(request.URIs) == 0 {
		o.Report("Warning: most TLS clients reject a server certificate that has no DNS name or IP address among its alternative names")
		return
	}
	host, kind := request.Subject.CommonName, "an IP address (--ip)"
	if net.ParseIP(host) == nil {
		var err error
		if host, err = dnsName(host); err != nil {
			return
		}
		kind = "a DNS name (--dns)"
	}
	if names := (&x509.Certificate{DNSNames: request.DNSNames, IPAddresses: request.IPAddresses}); names.VerifyHostname(host) != nil {
		o.Report("Warning: TLS clients will reject the name %s, because it is only the common name: if they use it, also request it as %s",
			request.Subject.CommonName, kind)
	}
}

// warnAboutDifferences warns about a changed lifetime, and about requested names, usages and extensions that the
// certificate lacks.
func (o Options) warnAboutDifferences(group *caclient.Group, order order, certificate *x509.Certificate) {
	cause := "signer " + o.Signer
	if group.HasNoLogin() { // the token or the first certificate also limits the lifetime
		cause = "the server"
	}
	switch lifetime := lifetimeOf(certificate); {
	case lifetime < o.Duration-backdate:
		o.warn("%s shortened the lifetime to %s", cause, duration.HumanDuration(lifetime))
	case o.Duration > 0 && lifetime > o.Duration+backdate:
		o.warn("%s extended the lifetime to %s", cause, duration.HumanDuration(lifetime))
	case o.Duration == 0 && order.isRenewal && lifetime < lifetimeOf(order.previousCert)-backdate:
		o.warn("%s shortened the lifetime from %s to %s", cause,
			duration.HumanDuration(lifetimeOf(order.previousCert)), duration.HumanDuration(lifetime))
	}
	granted := contentsOf(certificate.RawSubject, certificate.Extensions)
	lacking := func(requested []string) []string {
		return slices.DeleteFunc(requested, func(item string) bool { return slices.Contains(granted, item) })
	}
	submitted := describeUsages(order.usages)
	var dropped, unsubmitted []string
	for _, item := range lacking(slices.Concat(contentsOf(order.request.RawSubject, order.request.Extensions), submitted)) {
		if strings.HasPrefix(item, usagePrefix) && !slices.Contains(submitted, item) {
			unsubmitted = append(unsubmitted, item)
		} else if !slices.Contains(dropped, item) {
			dropped = append(dropped, item)
		}
	}
	if len(dropped) > 0 {
		o.Report("Warning: signer %s left these out of the certificate: %s", o.Signer, strings.Join(dropped, ", "))
	}
	if len(unsubmitted) > 0 {
		o.Report(`Warning: the request file asks for more than the certificate has: %s. If the signer allows a usage, set it with "certificate request --usage"`,
			strings.Join(unsubmitted, ", "))
	}
}

func lifetimeOf(c *x509.Certificate) time.Duration { return c.NotAfter.Sub(c.NotBefore) }

const usagePrefix = "usage "

func describeUsages(usages []certificatesv1.KeyUsage) (items []string) {
	for _, usage := range usages {
		items = append(items, usagePrefix+string(usage))
	}
	return items
}

// contentsOf describes each name, usage and extension in a request or certificate, except extensions that a CA always sets.
func contentsOf(rawSubject []byte, extensions []pkix.Extension) (items []string) {
	subject, _ := x509name.ParseDN(rawSubject) // crypto/x509 has parsed these already
	sans, _, _ := x509name.ParseSANs(extensions)
	for _, attribute := range slices.Concat(subject...) {
		if attribute.Value != "" {
			items = append(items, "subject "+attribute.String())
		}
	}
	for _, san := range sans {
		items = append(items, "name "+strings.TrimPrefix(san.String(), san.Type+":")+" ("+san.Type+")")
	}
	known, unknown := usagesIn(extensions)
	items = append(items, describeUsages(slices.Concat(known, unknown))...)
	for _, extension := range extensions {
		switch oid := extension.Id.String(); oid {
		case oidSubjectKeyID, oidAuthorityKeyID, oidSubjectAltName, oidKeyUsage, oidExtendedKeyUsage, oidBasicConstraints:
		default:
			items = append(items, "extension "+oid)
		}
	}
	return items
}

// lostIn describes what an installed certificate has, but one for the template and the usages would lack.
func lostIn(installed *x509.Certificate, template *x509.CertificateRequest, usages []certificatesv1.KeyUsage) []string {
	kept := slices.Concat(contentsOf(template.RawSubject, template.ExtraExtensions), describeUsages(usages))
	purposes, _ := purposesIn(usagesOf(installed))
	names := templateOf(installed, false)
	had := slices.Concat(contentsOf(names.RawSubject, names.ExtraExtensions), describeUsages(purposes))
	return slices.DeleteFunc(had, func(item string) bool { return slices.Contains(kept, item) })
}
