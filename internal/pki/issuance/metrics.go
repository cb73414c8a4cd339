// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package issuance

import (
	"errors"
	"net/http"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/component-base/metrics"
	"k8s.io/component-base/metrics/legacyregistry"

	"github.com/pinnace-io/pinnace/internal/pki/csr"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// otherSigners labels requests for which no signer was found. Clients choose the names, so they cannot be label values.
const otherSigners = "other"

//nolint:gochecknoglobals // the metrics registry is global and rejects duplicate names
var issuances = sync.OnceValue(func() *metrics.CounterVec {
	counter := metrics.NewCounterVec(&metrics.CounterOpts{
		Namespace: "pinnace", Name: "certificate_issuances_total", StabilityLevel: metrics.ALPHA,
		Help: "Number of valid CertificateIssuances, by signer and result: Issued, Repeated, ApprovalRequired, SignerNotServed, RefusedBySigner, Denied or Error",
	}, []string{"signer", "result"})
	legacyregistry.MustRegister(counter)
	return counter
})

func initMetrics() {
	issuances().WithLabelValues(otherSigners, string(pkiv1alpha1.CauseSignerNotServed))
}

// count records the result of a request, also in the metrics that the controllers keep for CSRs.
func (a *attempt) count(err error) {
	signer, result, shared := otherSigners, "Error", csr.GlobalMetrics()
	if found := a.Signers.Find(a.request.Spec.SignerName); found != nil {
		signer = found.Name()
	}
	if a.repeated {
		result = "Repeated"
	} else if err == nil {
		result = "Issued"
		shared.Issued(a.signer, a.result.Certificate, time.Since(a.began))
		if a.rule != "" {
			shared.Approved(a.signer, a.rule)
		}
	} else if r, ok := errors.AsType[*refusal](err); ok {
		result = string(r.cause)
	} else if r, ok := errors.AsType[*signing.Refusal](err); ok {
		result = string(pkiv1alpha1.CauseRefusedBySigner)
		shared.Failed(a.signer, r)
	} else if status, ok := err.(apierrors.APIStatus); ok && status.Status().Code < http.StatusTooManyRequests {
		result = "Denied"
	} else if a.signer != nil {
		shared.Failed(a.signer, err)
	}
	issuances().WithLabelValues(signer, result).Inc()
}
