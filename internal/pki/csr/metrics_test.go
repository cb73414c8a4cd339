// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package csr

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/cache"
	"k8s.io/component-base/metrics"
	"k8s.io/component-base/metrics/testutil"

	"github.com/pinnace-io/pinnace/internal/pki/signers"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// Series must start at 0, because dashboards show the last value seen and a rate needs two samples.
func TestMetricsBeginWithZeros(t *testing.T) {
	t.Parallel()
	config, err := signers.Read([]byte(`{apiVersion: pinnace.dev/v1alpha1, kind: SignersConfiguration, authorities: [{name: own}], signers: [{signerName: example.com/device, authority: own}]}`))
	require.NoError(t, err)
	made, err := signing.New(t.Context(), config, signing.Options{Dir: t.TempDir()})
	require.NoError(t, err)
	m := NewMetrics()
	registry := metrics.NewKubeRegistry()
	registry.MustRegister(m.failures, m.duration)
	registry.CustomMustRegister(m.stateCollector)
	informer := cache.NewSharedIndexInformer(&cache.ListWatch{}, &certificatesv1.CertificateSigningRequest{}, 0, cache.Indexers{})
	defer m.SetSource(informer, func() *signing.Signers { return made })()
	m.InitSigners(made)

	check := func(want string) {
		t.Helper()
		if err := testutil.GatherAndCompare(registry, strings.NewReader(want), "pinnace_certificate_signing_failures_total", "pinnace_certificate_requests"); err != nil {
			t.Error(err)
		}
	}
	const failures = `
# HELP pinnace_certificate_signing_failures_total [ALPHA] Number of refused CertificateSigningRequests (with the reason of the Failed condition) and of failed attempts that are retried (reason=Error), by signer
# TYPE pinnace_certificate_signing_failures_total counter
`
	const requests = `
# HELP pinnace_certificate_requests [ALPHA] CertificateSigningRequests by signer and state: pending, denied, failed, unissued (approved, and without a certificate), issued
# TYPE pinnace_certificate_requests gauge
pinnace_certificate_requests{signer="example.com/device",state="denied"} 0
pinnace_certificate_requests{signer="example.com/device",state="failed"} 0
pinnace_certificate_requests{signer="example.com/device",state="issued"} 0
pinnace_certificate_requests{signer="example.com/device",state="pending"} 0
pinnace_certificate_requests{signer="other",state="denied"} 0
pinnace_certificate_requests{signer="other",state="failed"} 0
pinnace_certificate_requests{signer="other",state="issued"} 0
pinnace_certificate_requests{signer="other",state="pending"} 0
pinnace_certificate_requests{signer="other",state="unissued"} 0
`
	check(failures + `
pinnace_certificate_signing_failures_total{reason="Error",signer="example.com/device"} 0
pinnace_certificate_signing_failures_total{reason="SignerValidationFailure",signer="example.com/device"} 0
` + requests + `pinnace_certificate_requests{signer="example.com/device",state="unissued"} 0
`)
	// samples returns a gauge's values or a histogram's sample counts, keyed by label values.
	samples := func(metric string) map[string]float64 {
		families, err := registry.Gather()
		require.NoError(t, err)
		values := map[string]float64{}
		for _, family := range families {
			for _, sample := range family.GetMetric() {
				var labels []string
				for _, label := range sample.GetLabel() {
					labels = append(labels, label.GetValue())
				}
				if family.GetName() == "pinnace_certificate_"+metric {
					values[strings.Join(labels, " ")] = sample.GetGauge().GetValue() + float64(sample.GetHistogram().GetSampleCount())
				}
			}
		}
		return values
	}
	if diff := cmp.Diff(map[string]float64{"example.com/device": 0}, samples("issue_duration_seconds")); diff != "" {
		t.Errorf("certificates (-want +got):\n%s", diff)
	}
	none := map[string]float64{"example.com/device pending": 0, "example.com/device unissued": 0, "other pending": 0, "other unissued": 0}
	if diff := cmp.Diff(none, samples("requests_oldest_age_seconds")); diff != "" {
		t.Errorf("ages without requests (-want +got):\n%s", diff)
	}

	m.Failed(made.Find("example.com/device"), errors.New("unavailable"))
	approved := metav1.NewTime(time.Now().Add(-time.Hour))
	if err := informer.GetStore().Add(&certificatesv1.CertificateSigningRequest{
		Name: "robot", Spec: certificatesv1.CertificateSigningRequestSpec{SignerName: "example.com/device"},
		Status: certificatesv1.CertificateSigningRequestStatus{Conditions: []certificatesv1.CertificateSigningRequestCondition{
			{Type: certificatesv1.CertificateApproved, Status: corev1.ConditionTrue, LastUpdateTime: approved},
		}},
	}); err != nil {
		t.Fatal(err)
	}
	check(failures + `
pinnace_certificate_signing_failures_total{reason="Error",signer="example.com/device"} 1
pinnace_certificate_signing_failures_total{reason="SignerValidationFailure",signer="example.com/device"} 0
` + requests + `pinnace_certificate_requests{signer="example.com/device",state="unissued"} 1
`)
	if ages := samples("requests_oldest_age_seconds"); ages["example.com/device unissued"] < 3600 || ages["example.com/device pending"] != 0 {
		t.Errorf("got ages %v, want at least 3600 for unissued and 0 for pending", ages)
	}
}

func TestGaugesCountOnlyServedNativeCSRs(t *testing.T) {
	t.Parallel()
	config, err := signers.Read([]byte(`{apiVersion: pinnace.dev/v1alpha1, kind: SignersConfiguration, authorities: [{name: own}], signers: [
  {signerName: "example.com/*", authority: own, nativeRequests: true}, {signerName: example.com/excluded, authority: own}]}`))
	require.NoError(t, err)
	made, err := signing.New(t.Context(), config, signing.Options{Dir: t.TempDir()})
	require.NoError(t, err)
	withCSRs := func(signerNames ...string) cache.SharedInformer {
		informer := cache.NewSharedInformer(&cache.ListWatch{}, &certificatesv1.CertificateSigningRequest{}, 0)
		for _, name := range signerNames {
			require.NoError(t, informer.GetStore().Add(&certificatesv1.CertificateSigningRequest{
				Name: name, Spec: certificatesv1.CertificateSigningRequestSpec{SignerName: name},
			}))
		}
		return informer
	}
	m, registry := NewMetrics(), metrics.NewKubeRegistry()
	registry.CustomMustRegister(m.stateCollector)
	defer m.SetSource(withCSRs("example.com/a"), func() *signing.Signers { return made })()
	defer m.SetNativeSource(withCSRs("example.com/a", "example.com/excluded", "example.org/external"))()
	families, err := registry.Gather()
	require.NoError(t, err)
	got := map[string]float64{}
	for _, family := range families {
		for _, sample := range family.GetMetric() {
			if value := sample.GetGauge().GetValue(); family.GetName() == "pinnace_certificate_requests" && value > 0 {
				got[sample.GetLabel()[0].GetValue()] += value
			}
		}
	}
	if diff := cmp.Diff(map[string]float64{"example.com/*": 2}, got); diff != "" {
		t.Errorf("CSRs by signer (-want +got):\n%s", diff)
	}
}

func TestSuspendedCAIsReported(t *testing.T) {
	t.Parallel()
	config, err := signers.Read([]byte(`{apiVersion: pinnace.dev/v1alpha1, kind: SignersConfiguration, authorities: [{name: lost}, {name: web}]}`))
	require.NoError(t, err)
	made, err := signing.New(t.Context(), config, signing.Options{Dir: t.TempDir(), Suspended: map[string]error{"lost": errors.New("no key")}})
	require.NoError(t, err)
	m, registry := NewMetrics(), metrics.NewKubeRegistry()
	registry.CustomMustRegister(m.stateCollector)
	informer := cache.NewSharedInformer(&cache.ListWatch{}, &certificatesv1.CertificateSigningRequest{}, 0)
	defer m.SetSource(informer, func() *signing.Signers { return made })()
	require.NoError(t, testutil.GatherAndCompare(registry, strings.NewReader(`
# HELP pinnace_certificate_authority_suspended [ALPHA] 1 if a CA signs nothing because its key or its database is lost, otherwise 0
# TYPE pinnace_certificate_authority_suspended gauge
pinnace_certificate_authority_suspended{authority="lost"} 1
pinnace_certificate_authority_suspended{authority="web"} 0
`), "pinnace_certificate_authority_suspended"))
}
