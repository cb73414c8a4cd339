// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package nativesigner

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/google/go-cmp/cmp"
	certificatesv1 "k8s.io/api/certificates/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/kubernetes/fake"
	"k8s.io/client-go/rest"
	clienttesting "k8s.io/client-go/testing"
	"k8s.io/client-go/tools/record"
	"k8s.io/client-go/util/cert"

	cacontroller "github.com/pinnace-io/pinnace/internal/pki/ca/controller"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/internal/pki/csr"
	certrecords "github.com/pinnace-io/pinnace/internal/pki/records"
	"github.com/pinnace-io/pinnace/internal/pki/signers"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
	"github.com/pinnace-io/pinnace/internal/testing/gen"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	pkifake "github.com/pinnace-io/pinnace/pkg/generated/clientset/fake"
)

func load(t *testing.T, native bool) (*signing.Signers, *cacontroller.Catalog) {
	t.Helper()
	config, err := signers.Read(fmt.Appendf(nil, `{apiVersion: pinnace.dev/v1alpha1, kind: SignersConfiguration,
  authorities: [{name: robots}], signers: [{signerName: example.com/robot, authority: robots, nativeRequests: %t}]}`, native))
	require.NoError(t, err)
	set, err := signing.New(t.Context(), config, signing.Options{Dir: t.TempDir()})
	require.NoError(t, err)
	ring, err := keyring.New(set.AuthorityKey("robots"))
	require.NoError(t, err)
	catalog := &cacontroller.Catalog{}
	catalog.Set(config, map[string]keyring.Ring{"robots": ring})
	return set, catalog
}

func newHost(t *testing.T, handler http.HandlerFunc) kubernetes.Interface {
	t.Helper()
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	return kubernetes.NewForConfigOrDie(&rest.Config{Host: server.URL, QPS: -1})
}

// serveDiscovery serves one resource in each given version of certificates.k8s.io, and reports the version of each patch.
func serveDiscovery(resources map[string]string, patched *string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		version := strings.Split(r.URL.Path, "/")[3]
		if r.Method == http.MethodPatch {
			*patched = version
		}
		if resources[version] == "" {
			w.WriteHeader(http.StatusNotFound)
			return
		}
		fmt.Fprintf(w, `{"resources": [{"name": %q}]}`, resources[version])
	}
}

func TestBundleVersion(t *testing.T) {
	const csrs = "certificatesigningrequests"
	_, catalog := load(t, true)
	for name, test := range map[string]struct {
		resources map[string]string
		want      string
		wantError bool
	}{
		"v1":               {resources: map[string]string{"v1": "clustertrustbundles", "v1beta1": "clustertrustbundles"}, want: "v1"},
		"v1beta1":          {resources: map[string]string{"v1": csrs, "v1beta1": "clustertrustbundles"}, want: "v1beta1"},
		"no bundles":       {resources: map[string]string{"v1": csrs}},
		"group is missing": {wantError: true},
	} {
		var got string
		err := NewBundles(newHost(t, serveDiscovery(test.resources, &got)).Discovery().RESTClient(), catalog).Publish(t.Context(), "robots")
		if got != test.want || (err != nil) != test.wantError {
			t.Errorf("%s: published in %q with error %v, want %q and an error: %t", name, got, err, test.want, test.wantError)
		}
	}
}

// Each step fails at a later point than the one before. No step may send an unrecorded certificate or add a second record.
func TestRetriesKeepOneRecord(t *testing.T) {
	set, catalog := load(t, true)
	var failing, patched string
	fail := func(step string) error {
		if failing == step {
			return apierrors.NewNotFound(certificatesv1.Resource("other"), step)
		}
		return nil
	}
	host := newHost(t, func(w http.ResponseWriter, r *http.Request) {
		if fail("bundle") != nil {
			w.WriteHeader(http.StatusNotFound)
			return
		}
		serveDiscovery(map[string]string{"v1": "clustertrustbundles"}, &patched)(w, r)
	})
	records := pkifake.NewSimpleClientset()
	records.PrependReactor("create", "*", func(clienttesting.Action) (bool, runtime.Object, error) {
		return failing == "record", nil, fail("record")
	})
	recorder := certrecords.Recorder{
		Records: certrecords.Client{API: records.PKIV1alpha1().IssuedCertificates()},
		CheckKey: func(context.Context, *x509.Certificate) error {
			if failing == "key" {
				return errors.New("the revocations cannot be read")
			}
			return nil
		},
	}
	csrs := fake.NewClientset()
	var sent int
	csrs.PrependReactor("update", "*", func(action clienttesting.Action) (bool, runtime.Object, error) {
		sent++
		request := action.(clienttesting.UpdateAction).GetObject().(*certificatesv1.CertificateSigningRequest)
		chain, err := cert.ParseCertsPEM(request.Status.Certificate)
		require.NoError(t, err)
		if found, err := recorder.Records.Find(t.Context(), chain[0]); found == nil || !found.Spec.Request.Native {
			t.Errorf("the host got a certificate with the record %v, %v", found, err)
		}
		switch failing {
		case "conflict":
			return true, nil, apierrors.NewConflict(certificatesv1.Resource("certificatesigningrequests"), request.Name, errors.New("modified"))
		case "timeout":
			return true, nil, context.DeadlineExceeded
		}
		return true, request, nil
	})
	events := record.NewFakeRecorder(10)
	client := newRecordingClient(csr.Config{
		Requests: csrs.CertificatesV1().CertificateSigningRequests(), Signers: func() *signing.Signers { return set },
		Events: csr.NewEvents(events), Metrics: csr.NewMetrics(),
	}, NewBundles(host.Discovery().RESTClient(), catalog), recorder)

	type totals struct{ Records, Sent, Events int }
	for _, step := range []struct {
		failing string
		want    totals
	}{
		{"bundle", totals{0, 0, 1}}, {"record", totals{0, 0, 2}}, {"key", totals{0, 0, 3}},
		{"conflict", totals{1, 1, 3}}, {"timeout", totals{1, 2, 4}},
		{"key", totals{1, 2, 5}}, // the record stays, because the host may have stored the certificate
		{"", totals{1, 3, 5}},
	} {
		failing = step.failing
		request := gen.CSR("robot", gen.Approved())
		chain, err := set.Find(request.Spec.SignerName).Sign(request)
		require.NoError(t, err)
		request.Status.Certificate = chain
		// The queue does not retry after NotFound.
		if _, err := client.UpdateStatus(t.Context(), request, metav1.UpdateOptions{}); (err == nil) != (failing == "") || apierrors.IsNotFound(err) {
			t.Errorf("failing %q: unexpected error %v", failing, err)
		}
		list, err := recorder.Records.API.List(t.Context(), metav1.ListOptions{})
		require.NoError(t, err)
		if diff := cmp.Diff(step.want, totals{len(list.Items), sent, len(events.Events)}); diff != "" {
			t.Errorf("failing %q (-want +got):\n%s", failing, diff)
		}
	}
}

// If the update were abandoned, the next leader would issue and record a second certificate.
func TestUpdateOutlastsLeadership(t *testing.T) {
	set, catalog := load(t, true)
	var patched string
	host := newHost(t, func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodPut {
			serveDiscovery(map[string]string{"v1": "clustertrustbundles"}, &patched)(w, r)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprint(w, "{}")
	})
	leading, resign := context.WithCancel(t.Context())
	defer resign()
	client := newRecordingClient(csr.Config{
		Requests: host.CertificatesV1().CertificateSigningRequests(), Signers: func() *signing.Signers { return set },
	}, NewBundles(host.Discovery().RESTClient(), catalog), certrecords.Recorder{
		Records:  certrecords.Client{API: pkifake.NewSimpleClientset().PKIV1alpha1().IssuedCertificates()},
		CheckKey: func(context.Context, *x509.Certificate) error { resign(); return nil },
	})
	request := gen.CSR("robot", gen.Approved())
	chain, err := set.Find(request.Spec.SignerName).Sign(request)
	require.NoError(t, err)
	request.Status.Certificate = chain
	_, err = client.UpdateStatus(leading, request, metav1.UpdateOptions{})
	require.NoError(t, err)
}

func TestWatchesOnlyWhileOptedIn(t *testing.T) {
	off, catalog := load(t, false)
	on, _ := load(t, true)
	var requests, open atomic.Int32
	host := newHost(t, func(_ http.ResponseWriter, r *http.Request) {
		requests.Add(1)
		open.Add(1)
		defer open.Add(-1)
		<-r.Context().Done()
	})
	var current atomic.Pointer[signing.Signers]
	current.Store(off)
	changed, ended := make(chan struct{}), make(chan struct{})
	events := record.NewBroadcaster()
	defer events.Shutdown()
	ctx, cancel := context.WithCancel(t.Context())
	defer func() { cancel(); <-ended }()
	go func() {
		defer close(ended)
		Controller{
			Client: host, Selector: fields.Everything(), Signers: current.Load, Changed: changed,
			Bundles: NewBundles(host.Discovery().RESTClient(), catalog), Metrics: csr.NewMetrics(),
		}.Run(ctx, events)
	}()
	changed <- struct{}{}
	if got := requests.Load(); got != 0 {
		t.Errorf("the host got %d requests without an opt-in", got)
	}
	for _, step := range []struct {
		set     *signing.Signers
		watches int32
	}{{on, 1}, {off, 0}} {
		current.Store(step.set)
		changed <- struct{}{}
		require.Eventually(t, func() error {
			if got := open.Load(); got != step.watches {
				return fmt.Errorf("%d watches are open, want %d", got, step.watches)
			}
			return nil
		})
	}
}

func TestFullCSRGetsNoRecord(t *testing.T) {
	set, catalog := load(t, true)
	var patched string
	host := newHost(t, serveDiscovery(map[string]string{"v1": "clustertrustbundles"}, &patched))
	for size, wantRecords := range map[int]int{1500 << 10: 1, 1535 << 10: 0} {
		request := gen.CSR("robot", gen.Approved())
		request.Status.Conditions[0].Message = strings.Repeat("x", size)
		records := certrecords.Client{API: pkifake.NewSimpleClientset().PKIV1alpha1().IssuedCertificates()}
		client := newRecordingClient(csr.Config{
			Requests: fake.NewClientset(request).CertificatesV1().CertificateSigningRequests(), Signers: func() *signing.Signers { return set },
		}, NewBundles(host.Discovery().RESTClient(), catalog), certrecords.Recorder{
			Records: records, CheckKey: func(context.Context, *x509.Certificate) error { return nil },
		})
		chain, err := set.Find(request.Spec.SignerName).Sign(request)
		require.NoError(t, err)
		request.Status.Certificate = chain
		if _, err := client.UpdateStatus(t.Context(), request, metav1.UpdateOptions{}); apierrors.IsRequestEntityTooLargeError(err) != (wantRecords == 0) {
			t.Errorf("%d bytes: unexpected result %v", size, err)
		}
		list, err := records.API.List(t.Context(), metav1.ListOptions{})
		require.NoError(t, err)
		if len(list.Items) != wantRecords {
			t.Errorf("%d bytes: got %d records, want %d", size, len(list.Items), wantRecords)
		}
	}
}
