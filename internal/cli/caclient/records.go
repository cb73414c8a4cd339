// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package caclient

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"iter"
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"time"

	"golang.org/x/net/idna"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/fields"

	"github.com/pinnace-io/pinnace/internal/certs"
	pkigroup "github.com/pinnace-io/pinnace/internal/pki/apis/pki"
	pkiclient "github.com/pinnace-io/pinnace/internal/pki/client"
	certrecords "github.com/pinnace-io/pinnace/internal/pki/records"
	"github.com/pinnace-io/pinnace/pkg/apis/certificates"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// Filter selects IssuedCertificate records. A field with its zero value matches every record.
type Filter struct {
	// Signer is a signer name, or a domain wildcard such as "example.com/*".
	Signer    string
	Requester string
	// ACME is the name of an ACME account or credential.
	ACME string
	// Name matches a substring of the subject or of a SAN, ignoring case. A domain name may be in Unicode or Punycode.
	Name string
	// DNSName matches a whole DNS name, as HasHost does.
	DNSName string
	// CommonName matches the whole common name, which is the user name of a login.
	CommonName string
	State      pkiv1alpha1.CertificateState
	// Native matches only the records of the host cluster's CSRs.
	Native bool
	// Since is the maximum time since a certificate was issued.
	Since time.Duration
	// ExpiresWithin is the maximum remaining lifetime of a certificate. Expired certificates do not match.
	ExpiresWithin time.Duration
	// Issuers are the server's CA keys. If the list is empty, no certificate is reported as Retired.
	Issuers certrecords.IssuerSet
}

// Issuers returns the server's CA keys, or none if the user may not list them.
func Issuers(ctx context.Context, pki pkiclient.Interface) (certrecords.IssuerSet, error) {
	keys, err := ReadKeys(ctx, pki)
	if apierrors.IsForbidden(err) {
		return nil, nil
	}
	return keys.Issuers(), err
}

func (f Filter) matches(record *pkiv1alpha1.IssuedCertificate, now time.Time) bool {
	spec, left := record.Spec, record.Spec.NotAfter.Sub(now)
	hasName := func(text string) bool {
		return strings.Contains(strings.ToLower(text), strings.ToLower(f.Name)) || strings.Contains(comparableName(text), comparableName(f.Name))
	}
	return (f.Signer == "" || f.Signer == spec.SignerName || f.Signer == certificates.SignerWildcard(spec.SignerName)) &&
		(f.Requester == "" || f.Requester == spec.Requester) &&
		(f.ACME == "" || f.ACME == spec.Request.ACMEAccount || f.ACME == spec.Request.ACMECredential) &&
		(!f.Native || spec.Request.Native) &&
		(f.Name == "" || hasName(spec.Subject) || slices.ContainsFunc(spec.SubjectAltNames, hasName)) &&
		(f.DNSName == "" || HasHost(spec.SubjectAltNames, f.DNSName)) &&
		(f.CommonName == "" || f.CommonName == commonNameOf(record)) &&
		(f.State == "" || f.State == f.Issuers.StateOf(record, now)) &&
		(f.Since == 0 || now.Sub(record.CreationTimestamp.Time) <= f.Since) &&
		(f.ExpiresWithin == 0 || (left >= 0 && left <= f.ExpiresWithin))
}

func commonNameOf(record *pkiv1alpha1.IssuedCertificate) string {
	certificate, err := certs.ParseStored(record.Spec.Certificate)
	if err != nil {
		return "" // a certificate that is too large for its record cannot be used
	}
	return certificate.Subject.CommonName
}

var internationalLabel = regexp.MustCompile(`xn--[a-z0-9-]+|[\pL\pM]*[^\x00-\x7f][\pL\pM]*`)

// comparableName normalizes a name for comparison. It lowercases the name, converts internationalized DNS labels to normalized
// Unicode, and puts IP addresses in canonical form.
func comparableName(text string) string {
	if address, err := netip.ParseAddr(text); err == nil {
		return address.Unmap().String()
	}
	return internationalLabel.ReplaceAllStringFunc(strings.ToLower(text), func(label string) string {
		if decoded, err := idna.Lookup.ToUnicode(label); err == nil {
			return decoded
		}
		return label
	})
}

// EachRecord calls visit for each matching IssuedCertificate, in name order. It keeps only one page of results in memory.
func EachRecord(ctx context.Context, pki pkiclient.Interface, filter Filter, now time.Time, visit func(*pkiv1alpha1.IssuedCertificate) error) error {
	for record, err := range candidates(ctx, certrecords.Client{API: pki.IssuedCertificates()}, filter.lookup()) {
		if err == nil && filter.matches(record, now) {
			err = visit(record)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// lookup returns the selector with which a server finds the filter's records in its index, or one that selects all.
func (f Filter) lookup() fields.Selector {
	// An international name has several spellings, and the index knows only the one in the certificate.
	if f.DNSName != "" && !internationalLabel.MatchString(strings.ToLower(f.DNSName)) {
		return fields.OneTermEqualSelector(pkigroup.DNSNameField, f.DNSName)
	}
	if f.CommonName != "" {
		return fields.OneTermEqualSelector(pkigroup.CommonNameField, f.CommonName)
	}
	return fields.Everything()
}

// candidates yields the records of a lookup. It yields all if the server is from an earlier release, or is still indexing.
func candidates(ctx context.Context, records certrecords.Client, lookup fields.Selector) iter.Seq2[*pkiv1alpha1.IssuedCertificate, error] {
	return func(yield func(*pkiv1alpha1.IssuedCertificate, error) bool) {
		mayFallBack := !lookup.Empty()
		for record, err := range records.Scan(ctx, lookup) {
			if mayFallBack && (apierrors.IsBadRequest(err) || apierrors.IsServiceUnavailable(err)) {
				records.Scan(ctx, fields.Everything())(yield)
				return
			}
			mayFallBack = false
			if !yield(record, err) {
				return
			}
		}
	}
}

// ErrNoRecord means that a certificate has no IssuedCertificate object that the user may read.
var ErrNoRecord = errors.New("the certificate has no record that you may read")

// Record returns the IssuedCertificate object for a certificate.
func (g *Group) Record(ctx context.Context, certificate *x509.Certificate) (*pkiv1alpha1.IssuedCertificate, error) {
	if g.pki == nil {
		return nil, ErrNoRecord
	}
	record, err := certrecords.Client{API: g.pki.IssuedCertificates()}.Find(ctx, certificate)
	switch {
	case err != nil && !apierrors.IsForbidden(err):
		return nil, fmt.Errorf("reading the certificate's record: %w", err)
	case record == nil:
		return nil, ErrNoRecord
	}
	return record, nil
}
