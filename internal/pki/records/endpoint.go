// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package records

import (
	"context"
	"crypto/x509"
	"encoding/pem"

	certificatesv1 "k8s.io/api/certificates/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/apiserver/pkg/util/dryrun"

	"github.com/pinnace-io/pinnace/internal/etcd/sizelimit"
	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
	"github.com/pinnace-io/pinnace/pkg/registry/certificates/certificatesigningrequest"
)

const notStored = "the certificate was not stored: "

// WithRecording wraps the CSR /status endpoint so that it creates an IssuedCertificate record before it stores a certificate from
// any signer. If the record cannot be written, the CSR update fails. If the CSR update fails afterwards, the record remains,
// unless one of the server's own signers has issued a certificate for which the CSR has no room.
func WithRecording(status certificatesigningrequest.StatusEndpoint, recorder Recorder) certificatesigningrequest.StatusEndpoint {
	return recordingEndpoint{StatusEndpoint: status, recorder: recorder}
}

type recordingEndpoint struct {
	certificatesigningrequest.StatusEndpoint
	recorder Recorder
}

// Update implements rest.Updater. The store calls validateUpdate last, so only an update that is valid and admitted is recorded.
func (e recordingEndpoint) Update(
	ctx context.Context, name string, info rest.UpdatedObjectInfo, validateCreate rest.ValidateObjectFunc, validateUpdate rest.ValidateObjectUpdateFunc,
	forceAllowCreate bool, options *metav1.UpdateOptions,
) (runtime.Object, bool, error) {
	var recorded *x509.Certificate
	validateAndRecord := func(ctx context.Context, obj, old runtime.Object) error {
		if validateUpdate != nil {
			if err := validateUpdate(ctx, obj, old); err != nil {
				return err
			}
		}
		csr, oldCSR := obj.(*certificatesv1.CertificateSigningRequest), old.(*certificatesv1.CertificateSigningRequest)
		if len(csr.Status.Certificate) == 0 || len(oldCSR.Status.Certificate) > 0 || dryrun.IsDryRun(options.DryRun) {
			return nil
		}
		var certificates []*x509.Certificate
		if block, _ := pem.Decode(csr.Status.Certificate); block != nil {
			certificates, _ = x509.ParseCertificates(block.Bytes) // parse it the same way as CSR validation
		}
		if len(certificates) == 0 {
			return apierrors.NewBadRequest("status.certificate does not start with a certificate")
		}
		recorded = certificates[0]
		return e.record(ctx, recorded, csr)
	}
	updated, created, err := e.StatusEndpoint.Update(ctx, name, info, validateCreate, validateAndRecord, forceAllowCreate, options)
	// An external signer has its certificate in any case, and gets the same response as from kube-apiserver.
	if signer, ok := request.UserFrom(ctx); ok && requestctx.IsServerUser(signer) && recorded != nil {
		if err = sizelimit.Explain(err); apierrors.IsRequestEntityTooLargeError(err) {
			e.recorder.discard(ctx, recorded)
		}
	}
	return updated, created, err
}

func (e recordingEndpoint) record(ctx context.Context, certificate *x509.Certificate, csr *certificatesv1.CertificateSigningRequest) error {
	var issuedBy string
	if signer, ok := request.UserFrom(ctx); ok {
		issuedBy = signer.GetName()
		// Renewal and revocation trust the records of the server's own signers, so its name alone must not yield one.
		if issuedBy == user.APIServerUser && !requestctx.IsServerUser(signer) {
			issuedBy += " (a client)"
		}
	}
	record := newRecord(certificate, csr, issuedBy)
	// An external signer can store any certificate, so only the server's own signers grant self-renewal.
	if issuedBy == user.APIServerUser && e.recorder.SelfRenewal != nil {
		if lifetime, allowed := e.recorder.SelfRenewal(csr.Spec.SignerName); allowed {
			AllowSelfRenewal(record, certificate, csr, lifetime)
		}
	}
	if err := e.recorder.Record(ctx, certificate, record, nil); err != nil {
		// Always return 503. If an error such as NotFound were passed on, the client would assume that it refers to the CSR.
		return apierrors.NewServiceUnavailable(notStored + err.Error())
	}
	AuditIssued(ctx, record)
	return nil
}
