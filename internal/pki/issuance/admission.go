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
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/registry/rest"

	"github.com/pinnace-io/pinnace/internal/pki/csr"
	"github.com/pinnace-io/pinnace/internal/pki/registry/pki/certificateissuance"
	"github.com/pinnace-io/pinnace/pkg/registry/certificates/certificatesigningrequest"
)

const (
	csrResource      = "certificatesigningrequests"
	issuanceResource = "certificateissuances"
)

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
	validated := certificateissuance.CSR(a.request).DeepCopy()
	if editor, ok := a.grant.(RequestEditor); ok {
		// Validation has checked the signature. The guards must see the names that the certificate will have.
		a.edited = editor.EditedRequest()
		a.request.Spec.Request = bytes.Clone(a.edited)
	}
	if a.grant != nil {
		// Admission has seen the CertificateIssuance only as a request of the grant's holder.
		issuance := write{by: a.requester, kind: a.pkiKind("CertificateIssuance"), resource: issuanceResource, name: a.request.Name, object: a.request}
		if err := a.admit(ctx, issuance, &a.request.Spec.ExpirationSeconds, func() error { return nil }); err != nil {
			return nil, err
		}
	}
	csr := certificateissuance.CSR(a.request).DeepCopy()
	return csr, a.admit(ctx, a.csrWrite(a.requester, "", csr, nil), &csr.Spec.ExpirationSeconds, func() error {
		admitted := *csr
		if a.edited != nil && bytes.Equal(csr.Spec.Request, a.edited) {
			admitted.Spec.Request = validated.Spec.Request
		}
		if !reflect.DeepEqual(admitted.Spec, validated.Spec) {
			if err := certificateissuance.ValidateCSR(ctx, a.request.Name, &admitted); err != nil {
				return err
			}
		}
		rest.FillObjectMetaSystemFields(csr)
		certificatesigningrequest.Strategy{}.PrepareForCreate(request.WithUser(ctx, a.requester), csr)
		return nil
	})
}

// admit passes a new object through admission, and calls prepare between its two phases. A grant limits the object's
// lifetime field before each phase, so that admission sees the request that will be signed.
func (a *attempt) admit(ctx context.Context, w write, seconds **int32, prepare func() error) error {
	limit := func() {
		if a.grant != nil {
			*seconds = a.grant.LimitLifetime(ctx, *seconds)
		}
	}
	limit()
	attributes := w.attributes(ctx, a.dryRun)
	if err := a.Admission.mutate(ctx, attributes); err != nil {
		return err
	}
	limit()
	if err := prepare(); err != nil {
		return err
	}
	return a.Admission.validate(ctx, attributes)
}

// admitUpdate lets admission refuse an update of a subresource. Admission that undoes the approval or changes the certificate
// also refuses it. Other changes have no effect.
func (a *attempt) admitUpdate(ctx context.Context, by user.Info, subresource string, request, old *certificatesv1.CertificateSigningRequest) error {
	mutated := request.DeepCopy()
	attributes := a.csrWrite(by, subresource, mutated, old).attributes(ctx, a.dryRun)
	if err := a.Admission.mutate(ctx, attributes); err != nil {
		return err
	}
	want, _ := csr.StateOf(request)
	if got, _ := csr.StateOf(mutated); got != want || !bytes.Equal(mutated.Status.Certificate, request.Status.Certificate) {
		return a.forbidden(fmt.Errorf("admission changed the result of an update of %s/%s", csrResource, subresource))
	}
	return a.Admission.validate(ctx, attributes)
}

// forbidden returns a 403 about the equivalent CSR.
func (a *attempt) forbidden(err error) error {
	return apierrors.NewForbidden(schema.GroupResource{Group: a.CSRGroup, Resource: csrResource}, a.request.Name, err)
}
