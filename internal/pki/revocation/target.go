// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package revocation

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha1"
	"crypto/x509"
	"fmt"
	"math/big"
	"slices"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/client-go/util/cert"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	cacontroller "github.com/pinnace-io/pinnace/internal/pki/ca/controller"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	certrecords "github.com/pinnace-io/pinnace/internal/pki/records"
	"github.com/pinnace-io/pinnace/internal/printable"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

const (
	// adminLifetime is an upper bound on the lifetime of the administrator's certificates.
	adminLifetime = 366 * 24 * time.Hour
	// maxSerialBits is the bit length of the largest positive serial number that fits in the 20 octets allowed by RFC 5280.
	maxSerialBits = 159
	// A serial number with no letters and at least minDecimalDigits digits is treated as decimal. A random hexadecimal number of
	// that length almost certainly contains a letter.
	minDecimalDigits = 24
	// fingerprintTimeout ends the search for a fingerprint, which reads all records but only explains a user's error.
	fingerprintTimeout = 5 * time.Second
)

// target is the certificate that a revocation refers to.
type target struct {
	// chain is the certificate followed by its issuers, or nil if only the serial number is known. record is the certificate's
	// IssuedCertificate object, or nil if there is none.
	chain  []*x509.Certificate
	record *pkiv1alpha1.IssuedCertificate
	// nameSuffix follows the serial number in the revocation's name. It is the issuer's key ID if the certificate is known, and
	// the CA's name otherwise. A user who revoked by serial number can therefore revoke again with the full certificate, without
	// a name conflict. Only that second revocation can block an administrator's key, which the server reads from the certificate.
	nameSuffix string
	// signers lists every signer that may have issued the certificate. The user needs the revoke verb on each.
	signers []string
	status  pkiv1alpha1.CertificateRevocationStatus
	// searchErr is why the renewals of a certificate without a record are unknown. It does not prevent the revocation.
	searchErr error
}

// resolve finds the certificate that a validated spec refers to. It returns a *field.Error if the spec identifies none.
func (c Config) resolve(ctx context.Context, spec pkiv1alpha1.CertificateRevocationSpec) (target, error) {
	path := field.NewPath("spec")
	if spec.Certificate != "" {
		chain, _, err := userfile.StoredCertificates([]byte(spec.Certificate))
		if err != nil {
			return target{}, field.Invalid(path.Child("certificate"), field.OmitValueType{}, err.Error())
		}
		return c.resolveCertificate(ctx, chain, spec.Reason, path.Child("certificate"))
	}

	authority, known := c.Catalog.Get(spec.Authority)
	if spec.Authority != "" && !known {
		return target{}, field.NotFound(path.Child("authority"), spec.Authority)
	}
	if known && len(authority.Ring.Keys) == 0 { // the revocation would have no issuer
		return target{}, apierrors.NewServiceUnavailable(fmt.Sprintf("CA %q is suspended: %v", authority.Name, authority.Suspended))
	}
	return c.resolveSerial(ctx, spec, authority, path.Child("serialNumber"))
}

// originNoRecord marks the field errors that the response reports with pkiv1alpha1.CauseNoRecord.
const originNoRecord = "noRecord"

// resolveSerial finds the certificate with the spec's serial number. If the spec names no CA, the authority argument is zero.
func (c Config) resolveSerial(ctx context.Context, spec pkiv1alpha1.CertificateRevocationSpec, authority cacontroller.Authority, path *field.Path) (target, error) {
	invalid := func(format string, args ...any) (target, error) {
		return target{}, field.Invalid(path, spec.SerialNumber, fmt.Sprintf(format, args...))
	}
	noRecord := func(advice string) (target, error) {
		return target{}, field.Invalid(path, spec.SerialNumber, "no record has this serial number"+advice).WithOrigin(originNoRecord)
	}
	records, err := c.findSerial(ctx, spec.SerialNumber)
	decimal, isDecimal := new(big.Int).SetString(spec.SerialNumber, 10)
	isDecimal = isDecimal && len(spec.SerialNumber) >= minDecimalDigits
	if err == nil && len(records) == 0 && isDecimal {
		records, err = c.findSerial(ctx, certs.Serial(decimal))
	}
	if err != nil {
		return target{}, err
	}
	var found []*x509.Certificate
	for _, record := range records {
		switch certificate, err := certs.ParseStored(record.Spec.Certificate); {
		case err != nil:
		case spec.Authority == "" || issuerIn(authority, certificate) != nil:
			found = append(found, certificate)
		case record.Spec.IssuedBy == user.APIServerUser && !hasIssuer(c.unknownCertificate(authority, spec.SerialNumber).status, certificate.RawIssuer):
			// Another CA issued this certificate, so a revocation under the requested CA would have no effect on it.
			return invalid("this certificate was issued by %q, which is not a key of authority %q", record.Spec.Issuer, spec.Authority)
		}
	}
	// Detect a fingerprint that was given by mistake. A SHA-1 fingerprint is as long as a valid serial number.
	if len(records) == 0 && !isDecimal && len(spec.SerialNumber) >= 2*(sha1.Size-1) {
		scanCtx, cancel := context.WithTimeout(ctx, fingerprintTimeout)
		defer cancel()
		if record, err := c.Records.FindFingerprint(scanCtx, spec.SerialNumber); err != nil && scanCtx.Err() == nil {
			return target{}, err
		} else if record != nil {
			return invalid("this is not a serial number, but the fingerprint of the certificate with serial number %s", record.Spec.SerialNumber)
		}
	}
	number, _ := new(big.Int).SetString(spec.SerialNumber, 16) // validation has checked the syntax
	switch {
	case len(found) == 1:
		return c.resolveCertificate(ctx, found, spec.Reason, path)
	case len(found) > 1:
		return invalid("%d certificates have this serial number; give the certificate itself", len(found))
	case isDecimal:
		return noRecord(", which appears to be decimal; give the certificate itself, or the hexadecimal form " + certs.Serial(decimal))
	case number.BitLen() > maxSerialBits:
		return noRecord(", and its encoding exceeds 20 octets; if it is a fingerprint, give the certificate itself")
	case spec.Authority == "":
		return noRecord("; give the certificate itself or, if you are sure of the number, name the authority that issued it")
	}
	t := c.unknownCertificate(authority, spec.SerialNumber)
	renewal, searchErr := c.findRenewal(ctx, t, spec.Reason)
	t.searchErr = searchErr
	t.addRenewals(renewal)
	return t, nil
}

// findSerial returns the records of a serial number. Only a long one is the name of its record.
func (c Config) findSerial(ctx context.Context, serial string) ([]*pkiv1alpha1.IssuedCertificate, error) {
	if !certs.IsRecordName(serial) {
		return c.Index.find(ctx, hasSerial(serial))
	}
	record, err := c.Records.API.Get(ctx, serial, metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		return nil, nil
	}
	return []*pkiv1alpha1.IssuedCertificate{record}, err
}

// unknownCertificate returns the target for a serial number that has no IssuedCertificate record. The revocation applies to that
// serial number under every CA key that is not Pending, until the last of those keys expires.
func (c Config) unknownCertificate(authority cacontroller.Authority, serial string) target {
	t := target{
		nameSuffix: authority.Name,
		status:     pkiv1alpha1.CertificateRevocationStatus{SerialNumber: serial, Authority: authority.Name},
	}
	for _, key := range authority.Ring.Keys {
		if key.Phase != keyring.Pending {
			t.status.Issuers = append(t.status.Issuers, key.Certificate().RawSubject)
			if key.NotAfter().After(t.status.NotAfter.Time) {
				t.status.NotAfter = metav1.NewTime(key.NotAfter())
			}
		}
	}
	// Revocations match certificates by issuer name, so the user needs permission for every CA that uses one of these issuer names.
	named := func(ca *x509.Certificate) bool { return hasIssuer(t.status, ca.RawSubject) }
	for _, other := range c.Catalog.All() {
		if slices.ContainsFunc(other.Ring.Keys, func(key keyring.Key) bool { return named(key.Certificate()) }) {
			t.signers = append(t.signers, signersOf(other)...)
		}
	}
	if c.ClientCA != nil {
		cas, _ := cert.ParseCertsPEM(c.ClientCA.CurrentCABundleContent()) // c.ClientCA has already validated the bundle
		if slices.ContainsFunc(cas, named) {
			t.signers = append(t.signers, certificatesv1.KubeAPIServerClientSignerName)
		}
	}
	return t
}

// resolveCertificate returns the target for a certificate, which must be signed by a known CA. Otherwise a forged
// certificate could revoke a real one by copying its issuer and serial number.
func (c Config) resolveCertificate(ctx context.Context, chain []*x509.Certificate, reason pkiv1alpha1.RevocationReason, path *field.Path) (t target, err error) {
	certificate := chain[0]
	invalid := func(format string, args ...any) (target, error) {
		return target{}, field.Invalid(path, field.OmitValueType{}, fmt.Sprintf(format, args...))
	}
	if bytes.Equal(certificate.RawSubject, certificate.RawIssuer) && certificate.IsCA {
		return invalid("%q is a root CA, which cannot be revoked; rotate the CA and retire its key", certrecords.Name(certificate.RawSubject))
	}
	t = target{chain: chain, status: pkiv1alpha1.CertificateRevocationStatus{
		SerialNumber: certs.Serial(certificate.SerialNumber), Subject: certrecords.Name(certificate.RawSubject),
		Issuers: [][]byte{certificate.RawIssuer}, NotAfter: metav1.NewTime(certificate.NotAfter),
	}}
	// Ignore errors from an unreadable IssuedCertificate, so that the certificate can still be revoked.
	if t.record, err = c.Records.Find(ctx, certificate); err != nil && !IsUnreadable(err) {
		return target{}, err
	}

	// Do not stop at the first match, because several configured CAs can share one key.
	for _, authority := range c.Catalog.All() {
		if issuer := issuerIn(authority, certificate); issuer != nil {
			t.nameSuffix, t.status.Authority = certs.KeyID(issuer), cmp.Or(t.status.Authority, authority.Name)
			t.signers = append(t.signers, signersOf(authority)...)
		}
	}
	now := c.Clock.Now()
	if t.status.Authority == keyring.OwnAuthority && isAdmin(certificate) {
		// Revoke the administrator's key too. Even if this certificate has expired, a renewed certificate for the key may be valid.
		t.status.AdminKeyID = certs.KeyID(certificate)
		if last := now.Add(adminLifetime); last.After(certificate.NotAfter) {
			t.status.NotAfter = metav1.NewTime(last)
		}
	}
	renewal, searchErr := c.findRenewal(ctx, t, reason)
	t.searchErr = searchErr
	// A compromised key and later renewals can be revoked even after the certificate has expired or its CA was removed.
	reachesOthers := reason == pkiv1alpha1.ReasonKeyCompromise || renewal != nil || searchErr != nil
	if now.After(t.status.NotAfter.Time) && !reachesOthers {
		return invalid("the certificate already expired at %s", printable.Time(certificate.NotAfter))
	}
	if t.status.Authority == "" {
		issuer := c.clientIssuer(chain)
		if issuer == nil && t.record != nil && t.record.Spec.IssuedBy == user.APIServerUser {
			if reachesOthers {
				t.nameSuffix, t.signers = certs.Hash(certificate.RawIssuer), []string{t.record.Spec.SignerName}
				t.addRenewals(renewal)
				return t, nil
			}
			return invalid("the key of its issuer %q was retired or removed from the configuration, so the server no longer trusts it or signs its CRL",
				certrecords.Name(certificate.RawIssuer))
		} else if issuer == nil {
			return invalid("the issuer %q is not one of this server's CAs, so a revocation here would have no effect; ask that CA to revoke the certificate",
				certrecords.Name(certificate.RawIssuer))
		}
		t.nameSuffix, t.signers = certs.KeyID(issuer), []string{certificatesv1.KubeAPIServerClientSignerName}
		return t, nil
	}
	// Authorize against the IssuedCertificate's signer name only if this server issued the certificate. An external signer can
	// copy any certificate into its own CSR, and the IssuedCertificate would then name the wrong signer.
	if t.record != nil && t.record.Spec.IssuedBy == user.APIServerUser {
		t.signers = []string{t.record.Spec.SignerName}
	}
	t.addRenewals(renewal)
	return t, nil
}

// issuerIn returns the CA certificate in the authority's key ring that signed the given certificate, or nil if there is none.
func issuerIn(authority cacontroller.Authority, certificate *x509.Certificate) *x509.Certificate {
	if key, found := authority.Ring.Issuer(certificate); found {
		return key.Certificate()
	}
	return nil
}

// signersOf returns the signers that may have issued a certificate from the given CA. It is used for certificates without an
// IssuedCertificate. For the server's own CA, the result always includes kubernetes.io/kube-apiserver-client, because that CA
// issues the admin certificate. For a CA without signers, the result is "*", which requires permission for all signers.
func signersOf(authority cacontroller.Authority) []string {
	var names []string
	for _, signer := range slices.Concat(authority.Signers, authority.PodSigners) {
		names = append(names, signer.Name)
	}
	if authority.Name == keyring.OwnAuthority {
		names = append(names, certificatesv1.KubeAPIServerClientSignerName)
	}
	if len(names) == 0 {
		return []string{"*"}
	}
	return names
}

// clientIssuer returns the chain's issuer if the chain can authenticate a client to this server, and nil otherwise.
func (c Config) clientIssuer(chain []*x509.Certificate) *x509.Certificate {
	if c.ClientCA == nil {
		return nil
	}
	options, ok := c.ClientCA.VerifyOptions()
	if !ok {
		return nil
	}
	options.CurrentTime = c.Clock.Now()
	return verifiedIssuer(chain, options)
}

// verifiedIssuer returns the issuer of a chain's first certificate, or nil if the chain is not trusted.
func verifiedIssuer(chain []*x509.Certificate, options x509.VerifyOptions) *x509.Certificate {
	options.Intermediates = x509.NewCertPool()
	for _, intermediate := range chain[1:] {
		options.Intermediates.AddCert(intermediate)
	}
	verified, err := chain[0].Verify(options)
	if err != nil || len(verified[0]) < 2 {
		return nil
	}
	return verified[0][1]
}
