// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certificatesigning_test

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	certificatesv1 "k8s.io/api/certificates/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes/fake"
	clienttesting "k8s.io/client-go/testing"
	"k8s.io/client-go/tools/record"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/pinnace-io/pinnace/internal/testing/gen"
	"github.com/pinnace-io/pinnace/pkg/apis/signers"
	"github.com/pinnace-io/pinnace/pkg/controllers/certificaterequests"
	"github.com/pinnace-io/pinnace/pkg/controllers/certificatesigning"
	"github.com/pinnace-io/pinnace/pkg/pki/signing"
)

// A failure that may pass is tried again until it has: a CA that has expired, a server that doesn't answer, another writer.
func TestTryingAgain(t *testing.T) {
	t.Parallel()
	config, err := signers.Read([]byte(`{"apiVersion": "pinnace.dev/v1alpha1", "kind": "SignersConfiguration",
		"authorities": [{"name": "robots"}], "signers": [{"signerName": "example.com/robot", "authority": "robots"}]}`))
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	good, err := signing.New(t.Context(), config, signing.Options{Dir: dir})
	if err != nil {
		t.Fatal(err)
	}
	expired, err := signing.New(t.Context(), config, signing.Options{Dir: dir, Clock: clocktesting.NewFakePassiveClock(time.Now().AddDate(20, 0, 0))})
	if err != nil {
		t.Fatal(err)
	}

	client := fake.NewClientset()
	var writes atomic.Int32
	client.PrependReactor("update", "certificatesigningrequests", func(clienttesting.Action) (bool, runtime.Object, error) {
		switch writes.Add(1) {
		case 1:
			return true, nil, errors.New("the connection is gone")
		case 2:
			return true, nil, apierrors.NewConflict(certificatesv1.Resource("certificatesigningrequests"), "robot", errors.New("another was faster"))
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
	var asked atomic.Int32
	controller := certificatesigning.New(certificaterequests.Config{
		Requests: client.CertificatesV1().CertificateSigningRequests(), Informer: informer,
		Signers: func() *signing.Signers {
			if asked.Add(1) == 1 {
				return expired
			}
			return good
		},
		Events: certificaterequests.NewEvents(events), Metrics: certificaterequests.NewMetrics(),
	})
	ctx, end := context.WithCancel(t.Context())
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		controller.Run(ctx)
	}()
	defer func() { end(); <-ended }()

	var told []string
	for _, most := range []int{len("Warning SigningFailed"), len("Normal Issued")} {
		select {
		case event := <-events.Events:
			told = append(told, event[:most])
		case <-time.After(time.Minute):
			t.Fatalf("after a minute there is only %q", told)
		}
	}
	if diff := cmp.Diff([]string{"Warning SigningFailed", "Normal Issued"}, told); diff != "" {
		t.Errorf("events (-want +got):\n%s", diff)
	}
	csr, err := client.CertificatesV1().CertificateSigningRequests().Get(t.Context(), "robot", metav1.GetOptions{})
	if err != nil || len(csr.Status.Certificate) == 0 || writes.Load() != 3 {
		t.Errorf("after %d writes the certificate is %q, %v", writes.Load(), csr.Status.Certificate, err)
	}
}
