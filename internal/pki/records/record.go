// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package records creates, finds and deletes the IssuedCertificate records of certificates.
package records

import (
	"bytes"
	"context"
	"crypto/x509"
	"crypto/x509/pkix"
	"fmt"
	"math"
	"strings"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/utils/ptr"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/certs/x509name"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	typed "github.com/pinnace-io/pinnace/pkg/generated/clientset/typed/pki/v1alpha1"
)

// These limits keep a record within etcd's size limit, even if an external signer stores a huge certificate in a CSR.
const (
	maxTextBytes        = 1024
	maxCertificateBytes = 256 << 10
)

// Client reads and writes records through the API.
type Client struct {
	API typed.IssuedCertificateInterface
}

// create records a certificate. It is idempotent: a certificate that is stored in several CSRs keeps its first record.
func (c Client) create(ctx context.Context, certificate *x509.Certificate, record *pkiv1alpha1.IssuedCertificate) error {
	names := certs.RecordNames(certificate)
	for i, name := range names {
		record.Name = name
		_, err := c.API.Create(ctx, record, metav1.CreateOptions{})
		if !apierrors.IsAlreadyExists(err) {
			return err
		}
		if i == len(names)-1 {
			break // this name includes the certificate's hash, so the existing object is for the same certificate
		}
		existing, err := c.API.Get(ctx, name, metav1.GetOptions{})
		if err != nil || bytes.Equal(existing.Spec.Certificate, certificate.Raw) {
			return err
		}
	}
	return nil
}

func (c Client) delete(ctx context.Context, certificate *x509.Certificate) error {
	record, err := c.Find(ctx, certificate)
	if record == nil {
		return err
	}
	return c.API.Delete(ctx, record.Name, *metav1.NewPreconditionDeleteOptions(string(record.UID)))
}

func newRecord(certificate *x509.Certificate, csr *certificatesv1.CertificateSigningRequest, issuedBy string) *pkiv1alpha1.IssuedCertificate {
	spec := pkiv1alpha1.IssuedCertificateSpec{
		SerialNumber: certs.Serial(certificate.SerialNumber),
		Subject:      Name(certificate.RawSubject),
		Issuer:       Name(certificate.RawIssuer),
		NotBefore:    encodableTime(certificate.NotBefore),
		NotAfter:     encodableTime(certificate.NotAfter),
		SignerName:   csr.Spec.SignerName,
		Requester:    truncate(csr.Spec.Username),
		IssuedBy:     truncate(issuedBy),
		Request:      pkiv1alpha1.RequestReference{Name: truncate(csr.Name), UID: csr.UID},
	}
	spec.SubjectAltNames = truncateSANs(AltNames(certificate.Extensions))
	if len(certificate.Raw) <= maxCertificateBytes {
		spec.Certificate = certificate.Raw
	}
	return &pkiv1alpha1.IssuedCertificate{Spec: spec}
}

// Describe returns a record that is not stored, and has only what the certificate itself says.
func Describe(certificate *x509.Certificate) *pkiv1alpha1.IssuedCertificate {
	return newRecord(certificate, &certificatesv1.CertificateSigningRequest{}, "")
}

// Direct returns the record of a certificate that was issued for the CertificateIssuance with the given name.
func Direct(certificate *x509.Certificate, csr *certificatesv1.CertificateSigningRequest, name string) *pkiv1alpha1.IssuedCertificate {
	record := newRecord(certificate, csr, user.APIServerUser)
	record.Spec.Request = pkiv1alpha1.RequestReference{Name: truncate(name), Direct: true}
	return record
}

// AllowSelfRenewal makes a certificate the first of a series of renewals, unless it is a CA. A CSR that requests no
// lifetime was granted defaultLifetime, even if the CA's expiry has shortened this certificate.
func AllowSelfRenewal(
	record *pkiv1alpha1.IssuedCertificate, certificate *x509.Certificate, csr *certificatesv1.CertificateSigningRequest, defaultLifetime time.Duration,
) {
	if certificate.IsCA {
		return
	}
	record.Spec.SelfRenewal = &pkiv1alpha1.SelfRenewal{
		Origin:    record.Spec.SerialNumber,
		Requester: pkiv1alpha1.Requester{Username: csr.Spec.Username, UID: csr.Spec.UID, Groups: csr.Spec.Groups, Extra: csr.Spec.Extra},
		// The signer can have shortened or extended the lifetime that was approved.
		ExpirationSeconds: max(ptr.Deref(csr.Spec.ExpirationSeconds, int32(min(defaultLifetime/time.Second, math.MaxInt32))), RequestedSeconds(certificate)),
	}
}

// Recover stores a record for a renewal whose own record a restore has lost. earlier is a record of its series.
func (c Client) Recover(ctx context.Context, certificate *x509.Certificate, earlier *pkiv1alpha1.IssuedCertificate) error {
	spec := certificatesv1.CertificateSigningRequestSpec{SignerName: earlier.Spec.SignerName, Username: earlier.Spec.Requester}
	record := Direct(certificate, &certificatesv1.CertificateSigningRequest{Spec: spec}, earlier.Spec.Request.Name)
	record.Spec.SelfRenewal = earlier.Spec.SelfRenewal.DeepCopy()
	record.Spec.SelfRenewal.Renews = earlier.Spec.SerialNumber
	return c.create(ctx, certificate, record)
}

// RequestedSeconds returns the spec.expirationSeconds that yields a certificate with the same validity, or the minimum
// for that field.
func RequestedSeconds(certificate *x509.Certificate) int32 {
	// Signers backdate a certificate. Below shortLifetime, that adds to the requested lifetime.
	const (
		shortLifetime = 8 * time.Hour
		minSeconds    = 600
	)
	lifetime := certificate.NotAfter.Sub(certificate.NotBefore)
	if lifetime < shortLifetime {
		lifetime -= certs.Backdate
	}
	return int32(min(max(lifetime/time.Second, minSeconds), math.MaxInt32))
}

// AltNames formats the subject alternative names in extensions as they appear in records, but does not truncate them.
func AltNames(extensions []pkix.Extension) (names []string) {
	sans, _, _ := x509name.ParseSANs(extensions) // record a certificate even if its SANs are malformed
	for _, san := range sans {
		text := san.String()
		if san.IsStandard() {
			text = san.Type + ":" + text
		}
		names = append(names, text)
	}
	return names
}

// Name formats a DER-encoded name as it appears in records.
func Name(der []byte) string {
	name, err := x509name.ParseDN(der)
	if err != nil {
		return truncate(fmt.Sprintf("#%x", der))
	}
	return truncate(name.String())
}

func truncateSANs(sans []string) (truncated []string) {
	for _, san := range sans[:min(len(sans), certs.MaxRecordedSANs)] {
		truncated = append(truncated, truncate(san))
	}
	return truncated
}

func truncate(text string) string {
	return strings.ToValidUTF8(text[:min(len(text), maxTextBytes)], "")
}

// encodableTime clamps t to the years 1 to 9999, which RFC 3339 can encode. Converting a certificate's time to UTC can
// move it outside that range.
func encodableTime(t time.Time) metav1.Time {
	if t = t.UTC(); t.Year() > 9999 {
		return metav1.Date(9999, time.December, 31, 23, 59, 59, 0, time.UTC)
	} else if t.Year() < 1 {
		return metav1.Time{}
	}
	return metav1.NewTime(t)
}
