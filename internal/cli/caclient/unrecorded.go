// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package caclient

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/tools/pager"

	"github.com/pinnace-io/pinnace/internal/files/userfile"
	pkiclient "github.com/pinnace-io/pinnace/internal/pki/client"
	certrecords "github.com/pinnace-io/pinnace/internal/pki/records"
	"github.com/pinnace-io/pinnace/pkg/apis/certificates"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// ErrRevocationsForbidden means that EachRevoked has visited only the certificates that have records.
var ErrRevocationsForbidden = errors.New("you may not list certificaterevocations")

// certificateID identifies a certificate as a CRL does.
type certificateID struct{ serial, issuer string }

// EachRevoked is EachRecord for revoked certificates. After the records, it visits the certificates that have none, such as
// those of pods. It describes each in an IssuedCertificate without a name.
func EachRevoked(
	ctx context.Context, pki pkiclient.Interface, filter Filter, now time.Time, visit func(*pkiv1alpha1.IssuedCertificate) error,
) error {
	seen := sets.New[certificateID]()
	err := EachRecord(ctx, pki, Filter{State: pkiv1alpha1.StateRevoked}, now, func(record *pkiv1alpha1.IssuedCertificate) error {
		seen.Insert(certificateID{record.Spec.SerialNumber, record.Spec.Issuer})
		if !filter.matches(record, now) {
			return nil
		}
		return visit(record)
	})
	if err != nil {
		return err
	}
	revocations, err := revocationsExcept(ctx, pki, seen)
	if apierrors.IsForbidden(err) {
		return ErrRevocationsForbidden
	} else if err != nil {
		return fmt.Errorf("listing the revocations: %w", err)
	}
	keys, err := ReadKeys(ctx, pki)
	if err != nil && !apierrors.IsForbidden(err) {
		return err
	}
	for _, revocation := range revocations {
		ids := revokedIDs(revocation)
		if seen.HasAny(ids...) {
			continue
		}
		seen.Insert(ids...)
		record := describeRevoked(revocation)
		// Only a record names the signer, so any signer of the CA may have issued this certificate.
		signers := keys.signersOf(revocation.Status.Authority)
		if len(signers) == 1 {
			record.Spec.SignerName = signers[0]
		}
		others := filter
		if slices.ContainsFunc(signers, filter.mayMatchSigner) {
			others.Signer = ""
		}
		if !others.matches(record, now) {
			continue
		}
		if err := visit(record); err != nil {
			return err
		}
	}
	return nil
}

// revocationsExcept returns the revocations of all other certificates. One certificate can have several, so those that say
// most about it come first.
func revocationsExcept(ctx context.Context, pki pkiclient.Interface, ids sets.Set[certificateID]) ([]*pkiv1alpha1.CertificateRevocation, error) {
	var compromised, known, unknown []*pkiv1alpha1.CertificateRevocation
	pages := pager.New(func(ctx context.Context, options metav1.ListOptions) (runtime.Object, error) {
		return pki.CertificateRevocations().List(ctx, options)
	})
	err := pages.EachListItemWithAlloc(ctx, metav1.ListOptions{}, func(object runtime.Object) error {
		switch revocation := object.(*pkiv1alpha1.CertificateRevocation); {
		case ids.HasAny(revokedIDs(revocation)...):
		case revocation.Spec.Certificate == "":
			unknown = append(unknown, revocation)
		case revocation.Spec.Reason == pkiv1alpha1.ReasonKeyCompromise:
			compromised = append(compromised, revocation)
		default:
			known = append(known, revocation)
		}
		return nil
	})
	return slices.Concat(compromised, known, unknown), err
}

func revokedIDs(revocation *pkiv1alpha1.CertificateRevocation) (ids []certificateID) {
	for _, issuer := range revocation.Status.Issuers {
		ids = append(ids, certificateID{revocation.Status.SerialNumber, certrecords.Name(issuer)})
	}
	return ids
}

func describeRevoked(revocation *pkiv1alpha1.CertificateRevocation) *pkiv1alpha1.IssuedCertificate {
	record := &pkiv1alpha1.IssuedCertificate{Spec: pkiv1alpha1.IssuedCertificateSpec{SerialNumber: revocation.Status.SerialNumber}}
	if certificate := leafOf(revocation.Spec.Certificate); certificate != nil {
		record = certrecords.Describe(certificate)
		record.CreationTimestamp = record.Spec.NotBefore
	}
	record.Status = pkiv1alpha1.IssuedCertificateStatus{RevocationTime: &revocation.CreationTimestamp, RevocationReason: revocation.Spec.Reason}
	return record
}

// leafOf returns the first certificate of a PEM chain, or nil.
func leafOf(chain string) *x509.Certificate {
	certificates, _, err := userfile.StoredCertificates([]byte(chain))
	if err != nil || len(certificates) == 0 {
		return nil
	}
	return certificates[0]
}

func (k Keys) signersOf(authority string) []string {
	for _, candidate := range k.list.Items {
		if candidate.Name == authority {
			return candidate.Status.SignerNames
		}
	}
	return nil
}

// mayMatchSigner reports whether a configured signer, which can be a whole domain, overlaps with the filter's.
func (f Filter) mayMatchSigner(name string) bool {
	return f.Signer == name || f.Signer == certificates.SignerWildcard(name) || certificates.SignerWildcard(f.Signer) == name
}
