// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package records

import (
	"bytes"
	"context"
	"crypto/sha1"
	"crypto/sha256"
	"crypto/x509"
	"encoding/json"
	"errors"
	"iter"
	"math/big"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/types"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/etcd/paging"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// Find returns the record of a certificate, or nil.
func (c Client) Find(ctx context.Context, certificate *x509.Certificate) (*pkiv1alpha1.IssuedCertificate, error) {
	for _, name := range certs.RecordNames(certificate) {
		record, err := c.API.Get(ctx, name, metav1.GetOptions{})
		switch {
		case apierrors.IsNotFound(err):
		case err != nil:
			return nil, err
		case bytes.Equal(record.Spec.Certificate, certificate.Raw):
			return record, nil
		}
	}
	return nil, nil
}

// FindFingerprint returns the record of the certificate with the given SHA-1 or SHA-256 fingerprint, or nil. The fingerprint must
// be in the format that certs.Serial returns.
func (c Client) FindFingerprint(ctx context.Context, fingerprint string) (*pkiv1alpha1.IssuedCertificate, error) {
	matches := func(sum []byte) bool { return certs.Serial(new(big.Int).SetBytes(sum)) == fingerprint }
	for record, err := range c.Scan(ctx, fields.Everything()) {
		if err != nil {
			return nil, err
		}
		if short, long := sha1.Sum(record.Spec.Certificate), sha256.Sum256(record.Spec.Certificate); matches(short[:]) || matches(long[:]) {
			return record, nil
		}
	}
	return nil, nil
}

// LastUse returns until when an unrevoked certificate of a CA is valid or can renew itself, or the zero time if there
// is none.
func LastUse(
	records iter.Seq2[*pkiv1alpha1.IssuedCertificate, error], ca *x509.Certificate, gracePeriod func(signerName string) time.Duration,
) (last time.Time, _ error) {
	issuer := Name(ca.RawSubject)
	for record, err := range records {
		if err != nil {
			return time.Time{}, err
		}
		end := record.Spec.NotAfter.Time
		if end.After(ca.NotAfter) {
			end = ca.NotAfter
		}
		if record.Spec.SelfRenewal != nil {
			end = end.Add(gracePeriod(record.Spec.SignerName))
		}
		if record.Spec.Issuer != issuer || record.Status.RevocationTime != nil || !end.After(last) {
			continue
		}
		// Verify the signature, because an external signer can store a certificate with any issuer name.
		if certificate, err := certs.ParseStored(record.Spec.Certificate); err == nil && certificate.CheckSignatureFrom(ca) == nil {
			last = end
		}
	}
	return last, nil
}

// Scan yields the matching records in order of name. It ends after an error.
func (c Client) Scan(ctx context.Context, selector fields.Selector) iter.Seq2[*pkiv1alpha1.IssuedCertificate, error] {
	return func(yield func(*pkiv1alpha1.IssuedCertificate, error) bool) {
		options := metav1.ListOptions{FieldSelector: selector.String()}
		for pager := (paging.Pager{}); ; {
			options.Limit = pager.Limit()
			page, err := c.API.List(ctx, options)
			// A scan need not be consistent, so continue at a newer revision if etcd has compacted the original one.
			if status, ok := errors.AsType[*apierrors.StatusError](err); ok && apierrors.IsResourceExpired(err) && status.Status().Continue != "" {
				options.Continue = status.Status().Continue
				continue
			}
			if err != nil {
				yield(nil, err)
				return
			}
			for i := range page.Items {
				pager.Add(len(page.Items[i].Spec.Certificate))
				if !yield(&page.Items[i], nil) {
					return
				}
			}
			options.Continue = page.Continue
			if options.Continue == "" {
				return
			}
		}
	}
}

// MarkRevoked copies a revocation to the status of a record.
func (c Client) MarkRevoked(ctx context.Context, name string, revocation *pkiv1alpha1.CertificateRevocation) error {
	patch, err := json.Marshal(map[string]pkiv1alpha1.IssuedCertificateStatus{
		"status": {RevocationTime: &revocation.CreationTimestamp, RevocationReason: revocation.Spec.Reason},
	})
	if err == nil {
		_, err = c.API.Patch(ctx, name, types.MergePatchType, patch, metav1.PatchOptions{}, "status")
	}
	return err
}
