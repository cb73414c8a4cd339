// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package issuance

import (
	"bytes"
	"context"
	"fmt"
	"reflect"

	certificatesv1 "k8s.io/api/certificates/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/registry/rest"

	"github.com/pinnace-io/pinnace/pkg/controllers/certificaterequests"
	"github.com/pinnace-io/pinnace/pkg/registry/certificates/certificatesigningrequest"
	"github.com/pinnace-io/pinnace/pkg/registry/pki/certificateissuance"
)

const csrResource = "certificatesigningrequests"

// Admission is the server's admission chain. It sees the three writes that a stored CSR would need, so that the plugins, webhooks
// and policies that guard CSRs also guard CertificateIssuances, without knowing that kind.
type Admission struct {
	// Chain may be nil.
	Chain   admission.Interface
	Objects admission.ObjectInterfaces
}

func (c Admission) mutate(ctx context.Context, a admission.Attributes) error {
	if chain, ok := c.Chain.(admission.MutationInterface); ok && chain.Handles(a.GetOperation()) {
		return chain.Admit(ctx, a, c.Objects)
	}
	return nil
}

func (c Admission) validate(ctx context.Context, a admission.Attributes) error {
	if chain, ok := c.Chain.(admission.ValidationInterface); ok && chain.Handles(a.GetOperation()) {
		return chain.Validate(ctx, a, c.Objects)
	}
	return nil
}

// admitCreate returns the CSR as the server would have stored it.
func (a *attempt) admitCreate(ctx context.Context) (*certificatesv1.CertificateSigningRequest, error) {
	validated := certificateissuance.CSR(a.request)
	csr := validated.DeepCopy()
	attributes := a.attributes(a.requester, "", csr, nil)
	if err := a.Admission.mutate(ctx, attributes); err != nil {
		return nil, err
	}
	if !reflect.DeepEqual(csr.Spec, validated.Spec) {
		if err := certificateissuance.ValidateCSR(ctx, a.request.Name, csr); err != nil {
			return nil, err
		}
	}
	rest.FillObjectMetaSystemFields(csr)
	certificatesigningrequest.Strategy{}.PrepareForCreate(request.WithUser(ctx, a.requester), csr)
	return csr, a.Admission.validate(ctx, attributes)
}

// admitUpdate lets admission refuse an update of a subresource. Admission that undoes the approval or changes the certificate
// also refuses it. Other changes have no effect.
func (a *attempt) admitUpdate(ctx context.Context, by user.Info, subresource string, csr, old *certificatesv1.CertificateSigningRequest) error {
	mutated := csr.DeepCopy()
	attributes := a.attributes(by, subresource, mutated, old)
	if err := a.Admission.mutate(ctx, attributes); err != nil {
		return err
	}
	want, _ := certificaterequests.StateOf(csr)
	if got, _ := certificaterequests.StateOf(mutated); got != want || !bytes.Equal(mutated.Status.Certificate, csr.Status.Certificate) {
		return a.forbidden(fmt.Errorf("admission changed the result of an update of %s/%s", csrResource, subresource))
	}
	return a.Admission.validate(ctx, attributes)
}

// forbidden returns a 403 about the equivalent CSR.
func (a *attempt) forbidden(err error) error {
	return apierrors.NewForbidden(schema.GroupResource{Group: a.CSRGroup, Resource: csrResource}, a.request.Name, err)
}

// attributes describes the creation of csr if old is nil, and otherwise an update.
func (a *attempt) attributes(by user.Info, subresource string, csr *certificatesv1.CertificateSigningRequest, old runtime.Object) admission.Attributes {
	var dryRun []string
	if a.dryRun {
		dryRun = []string{metav1.DryRunAll}
	}
	const metaVersion = "meta.k8s.io/v1"
	operation := admission.Create
	var options runtime.Object = &metav1.CreateOptions{TypeMeta: metav1.TypeMeta{APIVersion: metaVersion, Kind: "CreateOptions"}, DryRun: dryRun}
	if old != nil {
		operation, options = admission.Update, &metav1.UpdateOptions{TypeMeta: metav1.TypeMeta{APIVersion: metaVersion, Kind: "UpdateOptions"}, DryRun: dryRun}
	}
	served := schema.GroupVersion{Group: a.CSRGroup, Version: certificatesv1.SchemeGroupVersion.Version}
	return admission.NewAttributesRecord(csr, old, served.WithKind("CertificateSigningRequest"), "", csr.Name,
		served.WithResource(csrResource), subresource, operation, options, a.dryRun, by)
}
