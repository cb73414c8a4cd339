// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"crypto/tls"
	"errors"
	"slices"
	"strings"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	pinnacecertificatesv1 "github.com/pinnace-io/pinnace/client/apis/certificates/v1"
	pinnacescheme "github.com/pinnace-io/pinnace/client/clientset/scheme"
)

// Issuer signs the approved CSRs for one signer name. The approver decides who may get which certificate.
type Issuer struct {
	// SignerName selects the CSRs to sign, such as example.com/workload. Other CSRs are ignored.
	SignerName string
	// Group is the API group of the CSRs: certificates.k8s.io, or its renamed form in aggregated mode.
	Group string
	// CA is the signing certificate and key.
	CA tls.Certificate
	// Lifetime is the certificate lifetime, unless the CSR requests a shorter one or the CA expires first.
	Lifetime time.Duration

	client client.Client
}

// NewManager returns a manager that runs the issuer.
func (i *Issuer) NewManager(config *rest.Config, options ctrl.Options) (manager.Manager, error) {
	scheme, err := newScheme(i.Group)
	if err != nil {
		return nil, err
	}
	options.Scheme = scheme
	requests := inGroup(i.Group, &certificatesv1.CertificateSigningRequest{})
	// Watch only this signer's CSRs.
	options.Cache.ByObject = map[client.Object]cache.ByObject{
		requests: {Field: fields.OneTermEqualSelector("spec.signerName", i.SignerName)},
	}
	m, err := ctrl.NewManager(config, options)
	if err != nil {
		return nil, err
	}
	i.client = m.GetClient()
	return m, ctrl.NewControllerManagedBy(m).For(requests).Complete(i)
}

// newScheme has client-go's types, and those of Pinnace if the group is a renamed one.
func newScheme(group string) (*runtime.Scheme, error) {
	scheme := runtime.NewScheme()
	if err := clientgoscheme.AddToScheme(scheme); err != nil || group == certificatesv1.GroupName {
		return scheme, err
	}
	return scheme, pinnacescheme.AddToSchemeWithSuffix(scheme, strings.TrimPrefix(group, "certificates."))
}

// inGroup returns the same CSR as the Go type of the given group, which is how a client selects the group.
func inGroup(group string, request *certificatesv1.CertificateSigningRequest) client.Object {
	if group == certificatesv1.GroupName {
		return request
	}
	return (*pinnacecertificatesv1.CertificateSigningRequest)(request)
}

// Reconcile signs an approved CSR that has neither a certificate nor a Failed condition. A CSR that violates the signing policy
// gets the Failed condition. Other errors, such as update conflicts, are retried.
func (i *Issuer) Reconcile(ctx context.Context, name reconcile.Request) (reconcile.Result, error) {
	request := &certificatesv1.CertificateSigningRequest{}
	if err := i.client.Get(ctx, name.NamespacedName, inGroup(i.Group, request)); err != nil {
		return reconcile.Result{}, client.IgnoreNotFound(err)
	}
	if !has(request, certificatesv1.CertificateApproved) || has(request, certificatesv1.CertificateFailed) || len(request.Status.Certificate) > 0 {
		return reconcile.Result{}, nil
	}
	certificate, err := i.sign(request.Spec)
	var refusal refusalError
	if err != nil && !errors.As(err, &refusal) {
		return reconcile.Result{}, err
	}
	if refusal != "" {
		request.Status.Conditions = append(request.Status.Conditions, certificatesv1.CertificateSigningRequestCondition{
			Type: certificatesv1.CertificateFailed, Status: corev1.ConditionTrue, Reason: "SignerValidationFailure", Message: refusal.Error(),
		})
	}
	request.Status.Certificate = certificate
	log.FromContext(ctx).Info("Processing CSR", "requestor", request.Spec.Username, "refused", refusal != "")
	return reconcile.Result{}, i.client.Status().Update(ctx, inGroup(i.Group, request))
}

// has reports whether a CSR has a condition. API validation ensures that the status of Approved and Failed is always True.
func has(request *certificatesv1.CertificateSigningRequest, condition certificatesv1.RequestConditionType) bool {
	return slices.ContainsFunc(request.Status.Conditions, func(c certificatesv1.CertificateSigningRequestCondition) bool { return c.Type == condition })
}
