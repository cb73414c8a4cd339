// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"crypto/tls"
	"errors"
	"slices"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/rest"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

// Issuer signs the approved CertificateSigningRequests of one signer. Who may have which certificate is for the approver to say.
type Issuer struct {
	// SignerName is whom requests are for, such as example.com/workload. All others are left alone.
	SignerName string
	// Group has the requests: certificates.k8s.io, or what Pinnace calls it behind a kube-apiserver that serves that itself.
	Group string
	// CA signs.
	CA tls.Certificate
	// Life is how long a certificate is valid, unless the request asks for less or the CA ends before.
	Life time.Duration

	client client.Client
}

// NewManager returns a manager that runs the issuer.
func (i *Issuer) NewManager(config *rest.Config, options ctrl.Options) (manager.Manager, error) {
	requests := &certificatesv1.CertificateSigningRequest{}
	options.Scheme = newScheme(i.Group)
	// The server sends the requests of this signer only.
	options.Cache.ByObject = map[client.Object]cache.ByObject{
		requests: {Field: fields.OneTermEqualSelector("spec.signerName", i.SignerName)},
	}
	m, err := ctrl.NewManager(config, options)
	if err != nil {
		return nil, err
	}
	i.client = m.GetClient()
	return m, ctrl.NewControllerManagedBy(m).For(requests).Complete(reconcile.AsReconciler(i.client, i))
}

// newScheme registers the CSR types under the given API group.
func newScheme(group string) *runtime.Scheme {
	scheme, version := runtime.NewScheme(), schema.GroupVersion{Group: group, Version: "v1"}
	scheme.AddKnownTypes(version, &certificatesv1.CertificateSigningRequest{}, &certificatesv1.CertificateSigningRequestList{})
	metav1.AddToGroupVersion(scheme, version)
	return scheme
}

// Reconcile gives a request its certificate if it is approved, and has neither got one nor been refused. What this signer doesn't
// sign gets the condition Failed. Other errors are tried again, such as the conflict when somebody else has changed the request.
func (i *Issuer) Reconcile(ctx context.Context, request *certificatesv1.CertificateSigningRequest) (reconcile.Result, error) {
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
	return reconcile.Result{}, i.client.Status().Update(ctx, request)
}

// has tells whether a request has a condition, which is always true when it is there.
func has(request *certificatesv1.CertificateSigningRequest, condition certificatesv1.RequestConditionType) bool {
	return slices.ContainsFunc(request.Status.Conditions, func(c certificatesv1.CertificateSigningRequestCondition) bool { return c.Type == condition })
}
