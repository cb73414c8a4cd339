// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package csr

import (
	"context"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	certificatesv1 "k8s.io/api/certificates/v1"
	metav1validation "k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes/fake"

	"github.com/pinnace-io/pinnace/internal/pki/signers"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
	"github.com/pinnace-io/pinnace/internal/testing/gen"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func signersOf(t *testing.T, list string) *signing.Signers {
	t.Helper()
	config, err := signers.Read([]byte(`{apiVersion: pinnace.dev/v1alpha1, kind: SignersConfiguration, authorities: [{name: own}], signers: [` + list + `]}`))
	require.NoError(t, err)
	made, err := signing.New(t.Context(), config, signing.Options{Dir: t.TempDir()})
	require.NoError(t, err)
	return made
}

const manualSigner = `{signerName: example.com/manual, authority: own}`

func TestSummarize(t *testing.T) {
	t.Parallel()
	made := signersOf(t, manualSigner+`, {signerName: example.com/auto, authority: own, approval: [{name: all, expression: "true"}]}`)
	transform := Summarize(func() *signing.Signers { return made })
	auto, manual, external := gen.WithSigner("example.com/auto"), gen.WithSigner("example.com/manual"), gen.WithSigner("example.com/external")
	for name, test := range map[string]struct {
		of    []gen.CSROption
		whole bool
	}{
		"pending with approval rules": {[]gen.CSROption{auto}, true},
		"pending without":             {[]gen.CSROption{manual}, false},
		"approved":                    {[]gen.CSROption{manual, gen.Approved()}, true},
		"approved for another signer": {[]gen.CSROption{external, gen.Approved()}, false},
		"denied":                      {[]gen.CSROption{auto, gen.Denied()}, false},
		"failed":                      {[]gen.CSROption{auto, gen.Approved(), gen.Failed()}, false},
		"issued":                      {[]gen.CSROption{auto, gen.Approved(), gen.WithCertificate(gen.RobotCertificate())}, false},
		"unparsable certificate":      {[]gen.CSROption{auto, gen.Approved(), gen.WithCertificate([]byte("sixteen letters."))}, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			csr := gen.CSR("robot", test.of...)
			csr.Annotations = map[string]string{"note": strings.Repeat("x", 2000)}
			var cached any = csr.DeepCopy()
			for range 2 { // an informer may transform an object again
				var err error
				cached, err = transform(cached)
				require.NoError(t, err)
			}
			got := cached.(*certificatesv1.CertificateSigningRequest)
			if test.whole {
				if diff := cmp.Diff(csr, got); diff != "" {
					t.Errorf("the CSR changed (-want +got):\n%s", diff)
				}
				return
			}
			if got.Size() > 300 {
				t.Errorf("the summary has %d bytes", got.Size())
			}
			if len(metav1validation.ValidateLabels(got.Labels, nil)) == 0 {
				t.Error("a server would store the summary")
			}
			read := func(csr *certificatesv1.CertificateSigningRequest) []any {
				state, since := StateOf(csr)
				notBefore, notAfter, ok := ValidityOf(csr)
				return []any{state, since, notBefore, notAfter, ok, SizeOf(csr), csr.Spec.SignerName}
			}
			if diff := cmp.Diff(read(csr), read(got)); diff != "" {
				t.Errorf("the summary differs (-whole +summary):\n%s", diff)
			}
		})
	}
}

// A CSR that was cached before its signer was configured reaches the handler whole.
func TestQueueRestoresSummary(t *testing.T) {
	t.Parallel()
	var current atomic.Pointer[signing.Signers]
	current.Store(signersOf(t, ""))
	csr := gen.CSR("robot", gen.WithSigner("example.com/manual"), gen.Approved())
	client := fake.NewClientset(csr)
	factory := informers.NewSharedInformerFactoryWithOptions(client, 0, informers.WithTransform(Summarize(current.Load)))
	changed, handled := make(chan struct{}), make(chan *certificatesv1.CertificateSigningRequest, 10)
	queue := Config{
		Requests: client.CertificatesV1().CertificateSigningRequests(), Informer: factory.Certificates().V1().CertificateSigningRequests().Informer(),
		Signers: current.Load, Changed: changed,
	}.Queue("test", Unissued)
	queue.Workers, queue.Handle = 1, func(_ context.Context, work Work) (time.Duration, error) {
		handled <- work.CSR
		return 0, nil
	}
	factory.StartWithContext(t.Context())
	var running sync.WaitGroup
	running.Go(func() { queue.Run(t.Context()) })
	t.Cleanup(running.Wait)

	require.Until(t, "the first call", func() bool { return len(handled) > 0 })
	if !isSummary(<-handled) {
		t.Error("the CSR of an external signer was cached whole")
	}
	current.Store(signersOf(t, manualSigner))
	changed <- struct{}{}
	require.Until(t, "the second call", func() bool { return len(handled) > 0 })
	if diff := cmp.Diff(csr.Spec, (<-handled).Spec); diff != "" {
		t.Errorf("spec (-want +got):\n%s", diff)
	}
}
