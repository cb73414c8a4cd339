// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package issuance

import (
	"context"
	"crypto"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/klog/v2"

	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	"github.com/pinnace-io/pinnace/pkg/pki/signing"
)

// discardTimeout limits the deletion of a record, which continues if the client has gone.
const discardTimeout = 10 * time.Second

// RecordStore is the REST storage of IssuedCertificates. Calling it directly saves a request.
type RecordStore interface {
	rest.Creater
	rest.GracefulDeleter
}

// Revocations is this replica's copy of the revocations.
type Revocations interface {
	// Confirm waits until the copy has every revocation that was acknowledged before the call.
	Confirm(ctx context.Context) error
	Compromised(key crypto.PublicKey) bool
}

func asServer(ctx context.Context) context.Context {
	return request.WithNamespace(request.WithUser(ctx, serverUser()), metav1.NamespaceNone)
}

// store writes the record. The certificate may be released only if the result is nil.
func (a *attempt) store(ctx context.Context, record *pkiv1alpha1.IssuedCertificate) error {
	if _, err := a.Records.Create(asServer(ctx), record, nil, &metav1.CreateOptions{}); err != nil {
		return storageError("the certificate could not be recorded", err)
	}
	err := a.recheck(ctx, record)
	if err != nil {
		a.discard(ctx, record)
	}
	return err
}

// recheck runs after the record is written. So a concurrent revocation either finds the record, or is seen here.
func (a *attempt) recheck(ctx context.Context, record *pkiv1alpha1.IssuedCertificate) error {
	if err := a.checkRevocations(ctx); err != nil {
		return err
	}
	if err := a.checkKeyTrusted(ctx, a.signer); err != nil || a.grant == nil {
		return err
	}
	return a.grant.Commit(ctx, record)
}

func (a *attempt) checkRevocations(ctx context.Context) error {
	if err := a.Revocations.Confirm(ctx); err != nil {
		return err
	}
	if a.Revocations.Compromised(a.result.Certificate.PublicKey) {
		return &signing.Refusal{Reason: signing.KeyCompromisedReason, Message: "a certificate for this key was revoked for keyCompromise; use a new key"}
	}
	return nil
}

// discard deletes the record of a certificate that is not released, because the record contains that certificate.
func (a *attempt) discard(ctx context.Context, record *pkiv1alpha1.IssuedCertificate) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), discardTimeout)
	defer cancel()
	if _, _, err := a.Records.Delete(asServer(ctx), record.Name, rest.ValidateAllObjectFunc, &metav1.DeleteOptions{}); err != nil {
		klog.FromContext(ctx).Error(err, "Failed to delete the record of a certificate that was not released", "record", record.Name)
	}
}
