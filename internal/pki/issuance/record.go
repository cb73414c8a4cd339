// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package issuance

import (
	"context"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	typed "github.com/pinnace-io/pinnace/pkg/generated/clientset/typed/pki/v1alpha1"
)

// record stores the record of the signed certificate. The certificate may be released only if the result is nil.
func (a *attempt) record(ctx context.Context, record *pkiv1alpha1.IssuedCertificate) error {
	if a.dryRun {
		return a.Recorder.CheckKey(ctx, a.result.Certificate)
	}
	recorder := a.Recorder
	recorder.Records.API = directRecords{recorder.Records.API, a.Config}
	return recorder.Record(ctx, a.result.Certificate, record, func() error {
		if err := a.checkKeyTrusted(ctx, a.signer); err != nil || a.grant == nil {
			return err
		}
		return a.grant.Commit(ctx, record)
	})
}

// directRecords creates a record as part of the current request, whose audit event and response get what admission adds.
type directRecords struct {
	typed.IssuedCertificateInterface
	config *Config
}

func (d directRecords) Create(
	ctx context.Context, record *pkiv1alpha1.IssuedCertificate, options metav1.CreateOptions,
) (*pkiv1alpha1.IssuedCertificate, error) {
	return d.config.CreateRecord(ctx, record, options)
}

// CreateRecord creates a record as the server's user by calling admission and the store, which saves a request.
func (c *Config) CreateRecord(
	ctx context.Context, record *pkiv1alpha1.IssuedCertificate, options metav1.CreateOptions,
) (*pkiv1alpha1.IssuedCertificate, error) {
	record = record.DeepCopy()
	attributes := write{
		by: requestctx.ServerUser(), kind: c.pkiKind("IssuedCertificate"), resource: "issuedcertificates", name: record.Name, object: record,
	}.attributes(ctx, false)
	if err := c.Admission.mutate(ctx, attributes); err != nil {
		return nil, err
	}
	validate := func(ctx context.Context, _ runtime.Object) error { return c.Admission.validate(ctx, attributes) }
	_, err := c.RecordStore.Create(requestctx.WithServerUser(ctx), record, validate, &options)
	return record, err
}
