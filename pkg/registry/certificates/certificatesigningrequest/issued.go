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

// StatusEndpoint is the REST storage of /status.
type StatusEndpoint interface {
	rest.Storage
	rest.Patcher
	rest.ResetFieldsStrategy
	rest.TableConvertor
}

// CountIssued wraps the /status endpoint to record metrics for CSRs that set spec.expirationSeconds. The metrics count how many
// of those CSRs got a certificate, and how many of the certificates have the requested duration.
func CountIssued(status StatusEndpoint) StatusEndpoint {
	return issuedCounter{StatusEndpoint: status, issued: globalIssuedMetrics()}
}

type issuedCounter struct {
	StatusEndpoint
	issued issuedMetrics
}

// Update implements rest.Updater. The store retries an update that started from a stale object, so Update records metrics only
// for the attempt that was committed.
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

// issuedMetrics holds kube-apiserver's metrics for issued CSRs that set spec.expirationSeconds.
type issuedMetrics struct {
	requested, honored *metrics.CounterVec
}

// globalIssuedMetrics registers the metrics for /metrics on first use.
//
//nolint:gochecknoglobals // the metrics registry is global and rejects duplicate names
var globalIssuedMetrics = sync.OnceValue(func() issuedMetrics {
	i := newIssuedMetrics()
	legacyregistry.MustRegister(i.requested, i.honored)
	return i
})

func newIssuedMetrics() issuedMetrics {
	counter := func(name, help string) *metrics.CounterVec {
		return metrics.NewCounterVec(&metrics.CounterOpts{
			Namespace:      "apiserver",
			Subsystem:      "certificates_registry",
			Name:           name,
			Help:           help + ", by signer; signers outside kubernetes.io are counted together",
			StabilityLevel: metrics.ALPHA,
		}, []string{"signerName"})
	}
	return issuedMetrics{
		requested: counter("csr_requested_duration_total", "Number of issued CSRs with a requested duration"),
		honored:   counter("csr_honored_duration_total", "Number of issued CSRs whose requested duration was honored"),
	}
}

// count increments the metrics if an update adds the certificate to a CSR that sets spec.expirationSeconds.
func (i issuedMetrics) count(ctx context.Context, obj, old runtime.Object) {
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
	if isDurationHonored(asked, chain[0].NotAfter.Sub(chain[0].NotBefore)) {
		i.honored.WithLabelValues(signer).Inc()
	}
}

// signerLabel returns the metric label for a signer name. Clients can choose any signer name, so names outside kubernetes.io/
// share the label "other" to limit cardinality.
func signerLabel(name string) string {
	if strings.HasPrefix(name, "kubernetes.io/") {
		return name
	}
	return "other"
}

// isDurationHonored reports whether a certificate's duration is close to the requested one. The tolerance allows for signers that
// backdate certificates or round their duration.
func isDurationHonored(asked, got time.Duration) bool {
	return (got - asked).Abs() < 5*time.Minute+asked/20
}
