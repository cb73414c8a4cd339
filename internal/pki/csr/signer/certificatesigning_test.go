// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signer_test

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	certificatesv1 "k8s.io/api/certificates/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes/fake"
	clienttesting "k8s.io/client-go/testing"
	"k8s.io/client-go/tools/record"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/pinnace-io/pinnace/internal/pki/csr"
	"github.com/pinnace-io/pinnace/internal/pki/csr/signer"
	"github.com/pinnace-io/pinnace/internal/pki/signers"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
	"github.com/pinnace-io/pinnace/internal/testing/gen"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const robotSigners = `{"apiVersion": "pinnace.dev/v1alpha1", "kind": "SignersConfiguration",
	"authorities": [{"name": "robots"}], "signers": [{"signerName": "example.com/robot", "authority": "robots"}]}`

// Transient failures are retried: an expired CA, a connection error and a conflict.
func TestRetries(t *testing.T) {
	t.Parallel()
	config, err := signers.Read([]byte(robotSigners))
	require.NoError(t, err)
	dir := t.TempDir()
	good, err := signing.New(t.Context(), config, signing.Options{Dir: dir})
	require.NoError(t, err)
	expired, err := signing.New(t.Context(), config, signing.Options{Dir: dir, Clock: clocktesting.NewFakePassiveClock(time.Now().AddDate(20, 0, 0))})
	require.NoError(t, err)

	client := fake.NewClientset()
	var writes atomic.Int32
	client.PrependReactor("update", "certificatesigningrequests", func(clienttesting.Action) (bool, runtime.Object, error) {
		switch writes.Add(1) {
		case 1:
			return true, nil, errors.New("connection lost")
		case 2:
			return true, nil, apierrors.NewConflict(certificatesv1.Resource("certificatesigningrequests"), "robot", errors.New("modified"))
		}
		return false, nil, nil
	})
	if _, err := client.CertificatesV1().CertificateSigningRequests().Create(t.Context(), gen.CSR("robot", gen.Approved()), metav1.CreateOptions{}); err != nil {
		t.Fatal(err)
	}
	factory := informers.NewSharedInformerFactory(client, 0)
	informer := factory.Certificates().V1().CertificateSigningRequests().Informer()
	factory.StartWithContext(t.Context())
	events := record.NewFakeRecorder(10)
	var calls atomic.Int32
	controller := signer.New(csr.Config{
		Requests: client.CertificatesV1().CertificateSigningRequests(), Informer: informer,
		Signers: func() *signing.Signers {
			if calls.Add(1) == 1 {
				return expired
			}
			return good
		},
		Events: csr.NewEvents(events), Metrics: csr.NewMetrics(),
	})
	ctx, end := context.WithCancel(t.Context())
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		controller.Run(ctx)
	}()
	defer func() { end(); <-ended }()

	var got []string
	for _, length := range []int{len("Warning SigningFailed"), len("Normal Issued")} {
		select {
		case event := <-events.Events:
			got = append(got, event[:length])
		case <-time.After(time.Minute):
			t.Fatalf("timed out after the Events %q", got)
		}
	}
	if diff := cmp.Diff([]string{"Warning SigningFailed", "Normal Issued"}, got); diff != "" {
		t.Errorf("events (-want +got):\n%s", diff)
	}
	request, err := client.CertificatesV1().CertificateSigningRequests().Get(t.Context(), "robot", metav1.GetOptions{})
	if err != nil || len(request.Status.Certificate) == 0 || writes.Load() != 3 {
		t.Errorf("after %d writes the certificate is %q, %v", writes.Load(), request.Status.Certificate, err)
	}
}

// A resync can queue a CSR again before the informer shows its certificate. Signing it again would record a second certificate.
func TestStaleInformerCausesNoSecondCertificate(t *testing.T) {
	t.Parallel()
	config, err := signers.Read([]byte(robotSigners))
	require.NoError(t, err)
	set, err := signing.New(t.Context(), config, signing.Options{Dir: t.TempDir()})
	require.NoError(t, err)
	robot, external := gen.CSR("robot", gen.Approved()), gen.CSR("external", gen.Approved())
	robot.ResourceVersion, external.Spec.SignerName = "1", "example.com/external"
	client := fake.NewClientset(robot, external)
	client.PrependWatchReactor("*", clienttesting.DefaultWatchReactor(watch.NewFake(), nil)) // the informer sees no updates
	var writes atomic.Int32
	client.PrependReactor("update", "*", func(action clienttesting.Action) (bool, runtime.Object, error) {
		writes.Add(1)
		updated := action.(clienttesting.UpdateAction).GetObject().(*certificatesv1.CertificateSigningRequest).DeepCopy()
		updated.ResourceVersion = "2"
		return true, updated, nil
	})
	factory := informers.NewSharedInformerFactory(client, 0)
	informer := factory.Certificates().V1().CertificateSigningRequests().Informer()
	factory.StartWithContext(t.Context())
	changed := make(chan struct{})
	var handled atomic.Int32
	controller := signer.New(csr.Config{
		Requests: client.CertificatesV1().CertificateSigningRequests(), Informer: informer, Changed: changed,
		Signers: func() *signing.Signers {
			handled.Add(1)
			return set
		},
		Events: csr.NewEvents(&record.FakeRecorder{}), Metrics: csr.NewMetrics(),
	})
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var running sync.WaitGroup
	running.Go(func() { controller.Run(ctx) })

	// The CSR of the external signer is handled at every resync, so the count keeps growing.
	require.Eventually(t, func() error {
		changed <- struct{}{}
		if writes.Load() == 0 || handled.Load() < 10 {
			return errors.New("waiting for the certificate and several resyncs")
		}
		return nil
	})
	cancel()
	running.Wait()
	if got := writes.Load(); got != 1 {
		t.Errorf("the signer wrote %d certificates, want 1", got)
	}
}
