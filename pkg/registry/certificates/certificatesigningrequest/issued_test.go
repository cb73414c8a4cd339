// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certificatesigningrequest

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"math/big"
	"slices"
	"testing"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/component-base/metrics"
	"k8s.io/component-base/metrics/testutil"

	"github.com/pinnace-io/pinnace/internal/testing/gen"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// status is a fake /status endpoint. Each call simulates an update from its old field to its obj field.
type status struct {
	StatusEndpoint
	obj, old runtime.Object
}

func (s status) Update(ctx context.Context, _ string, _ rest.UpdatedObjectInfo, _ rest.ValidateObjectFunc, validate rest.ValidateObjectUpdateFunc, _ bool, _ *metav1.UpdateOptions) (runtime.Object, bool, error) {
	return s.obj, false, validate(ctx, s.obj, s.old)
}

func certificateOf(t *testing.T, duration time.Duration) []byte {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	require.NoError(t, err)
	begin := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	template := &x509.Certificate{SerialNumber: big.NewInt(1), NotBefore: begin, NotAfter: begin.Add(duration)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	require.NoError(t, err)
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
}

func TestCountIssued(t *testing.T) {
	t.Parallel()
	const asked = 1000 * time.Second
	requested := []gen.CSROption{gen.WithSigner("kubernetes.io/kubelet-serving"), gen.WithExpirationSeconds(int32(asked.Seconds()))}
	issue := func(duration time.Duration) []gen.CSROption {
		return append(slices.Clip(requested), gen.WithCertificate(certificateOf(t, duration)))
	}
	terminating := func(csr *certificatesv1.CertificateSigningRequest) {
		csr.DeletionTimestamp = &metav1.Time{Time: time.Now()}
	}
	reject := func(context.Context, runtime.Object, runtime.Object) error { return errors.New("refused") }

	type counts struct{ requested, honored float64 }
	tests := map[string]struct {
		old, new []gen.CSROption
		validate rest.ValidateObjectUpdateFunc
		dryRun   bool
		// signer defaults to kubernetes.io/kubelet-serving.
		signer string
		want   counts
	}{
		"exactly the requested duration":   {old: requested, new: issue(asked), want: counts{1, 1}},
		"a little longer":                  {old: requested, new: issue(asked + 349*time.Second), want: counts{1, 1}},
		"a little shorter":                 {old: requested, new: issue(asked - 349*time.Second), want: counts{1, 1}},
		"longer":                           {old: requested, new: issue(asked + 350*time.Second), want: counts{1, 0}},
		"shorter":                          {old: requested, new: issue(asked - 350*time.Second), want: counts{1, 0}},
		"unparsable certificate":           {old: requested, new: append(issue(asked), gen.WithCertificate([]byte("text"))), want: counts{1, 0}},
		"another signer":                   {old: append(issue(asked)[:2:2], gen.WithSigner("example.com/robots"), gen.WithCertificate(nil)), new: issue(asked), signer: "other", want: counts{1, 1}},
		"no certificate":                   {old: requested, new: requested},
		"no requested duration":            {old: requested[:1], new: issue(asked)},
		"already issued":                   {old: issue(asked), new: issue(asked)},
		"a dry run":                        {old: requested, new: issue(asked), dryRun: true},
		"rejected update":                  {old: requested, new: issue(asked), validate: reject},
		"update that completes a deletion": {old: append(requested[:2:2], terminating), new: issue(asked)},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			issued := registered()
			endpoint := issuedCounter{StatusEndpoint: status{old: gen.CSR("robot", test.old...), obj: gen.CSR("robot", test.new...)}, issued: issued}
			options := &metav1.UpdateOptions{}
			if test.dryRun {
				options.DryRun = []string{metav1.DryRunAll}
			}
			_, _, err := endpoint.Update(t.Context(), "robot", nil, nil, test.validate, false, options)
			if (err != nil) != (test.validate != nil) {
				t.Errorf("error is %v", err)
			}
			signer := test.signer
			if signer == "" {
				signer = "kubernetes.io/kubelet-serving"
			}
			got := counts{value(t, issued.requested, signer), value(t, issued.honored, signer)}
			if got != test.want {
				t.Errorf("counted %+v, want %+v", got, test.want)
			}
		})
	}
}

func TestCountIssuedIgnoresOtherKinds(t *testing.T) {
	t.Parallel()
	issued := registered()
	csr := gen.CSR("robot", gen.WithExpirationSeconds(1000))
	for _, s := range []status{{obj: &corev1.Pod{}, old: csr}, {obj: csr, old: &corev1.Pod{}}} {
		if _, _, err := (issuedCounter{StatusEndpoint: s, issued: issued}).Update(t.Context(), "robot", nil, nil, nil, false, &metav1.UpdateOptions{}); err != nil {
			t.Error(err)
		}
	}
}

// registered returns new metrics that are registered in a new registry. An unregistered metric ignores increments.
func registered() issuedMetrics {
	i := newIssuedMetrics()
	metrics.NewKubeRegistry().MustRegister(i.requested, i.honored)
	return i
}

func value(t *testing.T, counter *metrics.CounterVec, signer string) float64 {
	t.Helper()
	got, err := testutil.GetCounterMetricValue(counter.WithLabelValues(signer))
	require.NoError(t, err)
	return got
}
