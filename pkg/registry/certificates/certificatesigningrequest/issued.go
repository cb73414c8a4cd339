// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certificatesigningrequest

import (
	"context"
	"strings"
	"sync"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	genericregistry "k8s.io/apiserver/pkg/registry/generic/registry"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/apiserver/pkg/util/dryrun"
	"k8s.io/client-go/util/cert"
	"k8s.io/component-base/metrics"
	"k8s.io/component-base/metrics/legacyregistry"
)

// StatusEndpoint is the endpoint /status.
type StatusEndpoint interface {
	rest.Storage
	rest.Patcher
	rest.ResetFieldsStrategy
	rest.TableConvertor
}

// CountIssued returns an endpoint that counts the certificates which are put into requests that ask for a duration, and those
// among them that have it.
func CountIssued(status StatusEndpoint) StatusEndpoint {
	return issuedCounter{StatusEndpoint: status, issued: processIssued()}
}

// issuedCounter counts what passes the endpoint.
type issuedCounter struct {
	StatusEndpoint
	issued issued
}

// Update implements rest.Updater. It counts what was written: the store may try several times, first with an object that is out of date.
func (c issuedCounter) Update(ctx context.Context, name string, info rest.UpdatedObjectInfo, validateCreate rest.ValidateObjectFunc, validateUpdate rest.ValidateObjectUpdateFunc, forceAllowCreate bool, options *metav1.UpdateOptions) (runtime.Object, bool, error) {
	var newest, before runtime.Object
	counting := func(ctx context.Context, obj, old runtime.Object) error {
		if validateUpdate != nil {
			if err := validateUpdate(ctx, obj, old); err != nil {
				return err
			}
		}
		if !dryrun.IsDryRun(options.DryRun) && !genericregistry.ShouldDeleteDuringUpdate(ctx, name, obj, old) {
			newest, before = obj, old
		}
		return nil
	}
	updated, created, err := c.StatusEndpoint.Update(ctx, name, info, validateCreate, counting, forceAllowCreate, options)
	if err == nil && newest != nil {
		c.issued.count(ctx, newest, before)
	}
	return updated, created, err
}

// issued are kube-apiserver's metrics of certificates that were issued to requests which ask for a duration.
type issued struct {
	requested, honored *metrics.CounterVec
}

// processIssued are the metrics that /metrics shows.
//
//nolint:gochecknoglobals // the registry of metrics is the process's, and takes each name once
var processIssued = sync.OnceValue(func() issued {
	i := newIssued()
	legacyregistry.MustRegister(i.requested, i.honored)
	return i
})

func newIssued() issued {
	counter := func(name, help string) *metrics.CounterVec {
		return metrics.NewCounterVec(&metrics.CounterOpts{
			Namespace:      "apiserver",
			Subsystem:      "certificates_registry",
			Name:           name,
			Help:           help + ", by signer; signers outside kubernetes.io are counted together",
			StabilityLevel: metrics.ALPHA,
		}, []string{"signerName"})
	}
	return issued{
		requested: counter("csr_requested_duration_total", "Number of issued CSRs with a requested duration"),
		honored:   counter("csr_honored_duration_total", "Number of issued CSRs whose requested duration was honored"),
	}
}

// count counts the update of a request through /status if it is one that issues the certificate.
func (i issued) count(ctx context.Context, obj, old runtime.Object) {
	newCSR, ok := obj.(*certificatesv1.CertificateSigningRequest)
	if !ok {
		return
	}
	oldCSR, ok := old.(*certificatesv1.CertificateSigningRequest)
	if !ok {
		return
	}
	if len(newCSR.Status.Certificate) == 0 || len(oldCSR.Status.Certificate) > 0 || oldCSR.Spec.ExpirationSeconds == nil {
		return
	}
	signer := signerLabel(oldCSR.Spec.SignerName)
	i.requested.WithLabelValues(signer).Inc()
	chain, err := cert.ParseCertsPEM(newCSR.Status.Certificate)
	if err != nil {
		utilruntime.HandleErrorWithContext(ctx, err, "Failed to determine the certificate's duration", "csr", oldCSR.Name)
		return
	}
	asked := time.Duration(*oldCSR.Spec.ExpirationSeconds) * time.Second
	if honored(asked, chain[0].NotAfter.Sub(chain[0].NotBefore)) {
		i.honored.WithLabelValues(signer).Inc()
	}
}

// signerLabel bounds the number of values that the label may have: anybody can name a signer.
func signerLabel(name string) string {
	if strings.HasPrefix(name, "kubernetes.io/") {
		return name
	}
	return "other"
}

// honored tells whether a certificate lives about as long as was asked for. Signers set its begin back, and have steps.
func honored(asked, got time.Duration) bool {
	return (got - asked).Abs() < 5*time.Minute+asked/20
}
