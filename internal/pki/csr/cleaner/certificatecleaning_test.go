// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package cleaner

import (
	"context"
	"crypto/rand"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	certificatesv1 "k8s.io/api/certificates/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes/fake"
	clienttesting "k8s.io/client-go/testing"

	"github.com/pinnace-io/pinnace/internal/pki/csr"
	"github.com/pinnace-io/pinnace/internal/pki/signers"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
	"github.com/pinnace-io/pinnace/internal/testing/gen"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func createdBy(created time.Time, user string) gen.CSROption {
	return func(csr *certificatesv1.CertificateSigningRequest) {
		csr.CreationTimestamp, csr.Spec.Username = metav1.NewTime(created), user
	}
}

func decided(kind certificatesv1.RequestConditionType, when time.Time) gen.CSROption {
	return gen.WithCondition(certificatesv1.CertificateSigningRequestCondition{Type: kind, Status: "True", LastUpdateTime: metav1.NewTime(when)})
}

var summarize = csr.Summarize(func() *signing.Signers { return new(signing.Signers) })

func TestDeletionTime(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 1, 2, 12, 0, 0, 0, time.UTC)
	retention := signing.Retention{Pending: time.Hour, Denied: 2 * time.Hour, Failed: 3 * time.Hour, Unissued: 4 * time.Hour, Issued: 5 * time.Hour}
	certificate := gen.WithCertificate(gen.RobotCertificate())
	long := retention
	long.Issued = 200 * 365 * 24 * time.Hour
	approved := certificatesv1.CertificateApproved
	late := gen.WithCertificate(gen.CertificateBetween(t, now.Add(-time.Minute), now.Add(time.Minute)))
	awaited := func(csr *certificatesv1.CertificateSigningRequest) {
		csr.Annotations = map[string]string{"pinnace.dev/awaited": "true"}
	}
	automatic := func(csr *certificatesv1.CertificateSigningRequest) { csr.Status.Conditions[0].Reason = "AutoApproved" }
	for name, test := range map[string]struct {
		of        []gen.CSROption
		retention signing.Retention
		end       time.Time
		reason    string
	}{
		"pending":  {nil, retention, now.Add(time.Hour), "pending"},
		"denied":   {[]gen.CSROption{decided(certificatesv1.CertificateDenied, now)}, retention, now.Add(2 * time.Hour), "denied"},
		"failed":   {[]gen.CSROption{decided(certificatesv1.CertificateFailed, now)}, retention, now.Add(3 * time.Hour), "failed"},
		"unissued": {[]gen.CSROption{decided(approved, now)}, retention, now.Add(4 * time.Hour), "unissued"},
		"issued":   {[]gen.CSROption{decided(approved, now), certificate}, retention, now.Add(5 * time.Hour), "issued"},

		"awaited and pending":                {[]gen.CSROption{awaited}, retention, now.Add(time.Hour), "pending"},
		"awaited and approved manually":      {[]gen.CSROption{awaited, decided(approved, now), certificate}, retention, now.AddDate(0, 0, 32), "issued"},
		"awaited and approved automatically": {[]gen.CSROption{awaited, decided(approved, now), automatic, certificate}, retention, now.Add(5 * time.Hour), "issued"},
		"awaited and expiring":               {[]gen.CSROption{awaited, decided(approved, now), late}, retention, now.Add(time.Minute), "expired"},

		"certificate expires before the retention ends": {
			[]gen.CSROption{decided(approved, now), certificate}, long, time.Date(2120, 1, 1, 0, 0, 0, 0, time.UTC), "expired",
		},
		"issued a day after approval":                {[]gen.CSROption{decided(approved, now.AddDate(0, 0, -1)), gen.WithCertificate(gen.CertificateBetween(t, now.Add(-time.Hour), now.AddDate(1, 0, 0)))}, retention, now.Add(5 * time.Hour), "issued"},
		"issued an hour after approval":              {[]gen.CSROption{decided(approved, now.Add(-61*time.Minute)), gen.WithCertificate(gen.CertificateBetween(t, now.Add(-5*time.Minute), now.AddDate(1, 0, 0)))}, retention, now.Add(55*time.Minute + 5*time.Hour), "issued"},
		"issued at once":                             {[]gen.CSROption{decided(approved, now), gen.WithCertificate(gen.CertificateBetween(t, now.Add(-5*time.Minute), now.AddDate(1, 0, 0)))}, retention, now.Add(5 * time.Hour), "issued"},
		"issued minutes after approval":              {[]gen.CSROption{decided(approved, now), gen.WithCertificate(gen.CertificateBetween(t, now.Add(-2*time.Minute), now.AddDate(1, 0, 0)))}, retention, now.Add(5*time.Hour + 3*time.Minute), "issued"},
		"issued late and expiring early":             {[]gen.CSROption{decided(approved, now.AddDate(0, 0, -1)), late}, retention, now.Add(time.Minute), "expired"},
		"issued without approval":                    {[]gen.CSROption{gen.WithCertificate(gen.CertificateBetween(t, now.AddDate(0, 0, -1), now.AddDate(1, 0, 0)))}, retention, now.Add(time.Hour), "pending"},
		"unparsable certificate":                     {[]gen.CSROption{decided(approved, now), gen.WithCertificate([]byte("text"))}, retention, now.Add(5 * time.Hour), "issued"},
		"approver's clock is ahead":                  {[]gen.CSROption{decided(approved, now.Add(10*time.Minute))}, retention, now.Add(4*time.Hour + 10*time.Minute), "unissued"},
		"approval time in the far future is ignored": {[]gen.CSROption{decided(approved, now.AddDate(1000, 0, 0))}, retention, now.Add(4 * time.Hour), "unissued"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			whole := gen.CSR("robot", append(test.of, createdBy(now, "ann"))...)
			summary, err := summarize(whole.DeepCopy())
			require.NoError(t, err)
			for form, csr := range map[string]*certificatesv1.CertificateSigningRequest{"whole": whole, "summary": summary.(*certificatesv1.CertificateSigningRequest)} {
				if end, reason := deletionTime(csr, test.retention, now); !end.Equal(test.end) || reason != test.reason {
					t.Errorf("%s: %s because of %s, want %s because of %s", form, end, reason, test.end, test.reason)
				}
			}
		})
	}
}

func TestEvictionOrder(t *testing.T) {
	t.Parallel()
	begin := time.Date(2026, 1, 2, 12, 0, 0, 0, time.UTC)
	minute := func(i int) time.Time { return begin.Add(time.Duration(i) * time.Minute) }
	requests := []*certificatesv1.CertificateSigningRequest{
		gen.CSR("ann-1", createdBy(minute(1), "ann")),
		gen.CSR("flood-2", createdBy(minute(2), "flood")),
		gen.CSR("flood-3", createdBy(minute(3), "flood")),
		gen.CSR("flood-4-approved", createdBy(minute(4), "flood"), decided(certificatesv1.CertificateApproved, minute(4))),
		gen.CSR("bob-5", createdBy(minute(5), "bob")),
		gen.CSR("ann-6", createdBy(minute(6), "ann")),
		gen.CSR("denied-8", createdBy(minute(0), "ann"), decided(certificatesv1.CertificateDenied, minute(8))),
		gen.CSR("just-issued", createdBy(minute(0), "cid"), decided(certificatesv1.CertificateApproved, minute(10)), gen.WithCertificate(gen.RobotCertificate())),
		gen.CSR("issued-7", createdBy(minute(0), "bob"), decided(certificatesv1.CertificateApproved, minute(7)), gen.WithCertificate(gen.RobotCertificate())),
	}
	var got []string
	for _, csr := range evictionOrder(requests, minute(10)) {
		got = append(got, csr.Name)
	}
	want := []string{"issued-7", "denied-8", "flood-2", "ann-1", "flood-3", "flood-4-approved", "bob-5", "ann-6", "just-issued"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("order (-want +got):\n%s", diff)
	}
}

func TestSelectVictims(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 1, 2, 12, 0, 0, 0, time.UTC)
	approved := decided(certificatesv1.CertificateApproved, now.AddDate(0, 0, -1))
	requests := []*certificatesv1.CertificateSigningRequest{
		gen.CSR("came-now", approved, gen.WithCertificate(gen.CertificateBetween(t, now.Add(-5*time.Minute), now.AddDate(1, 0, 0)))),
		gen.CSR("came-at-once", approved, gen.WithCertificate(gen.CertificateBetween(t, now.AddDate(0, 0, -1), now.AddDate(1, 0, 0)))),
		gen.CSR("pending", createdBy(now, "ann")),
	}
	for number, want := range [][]string{nil, {"came-at-once"}, {"came-at-once", "pending"}, {"came-at-once", "pending", "came-now"}} {
		var got []string
		for _, csr := range selectVictims(requests, number, now) {
			got = append(got, csr.Name)
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("evicting %d (-want +got):\n%s", number, diff)
		}
	}
}

// finalize makes the fake client honor finalizers on delete, as a server does.
func finalize(client *fake.Clientset) {
	resource := certificatesv1.SchemeGroupVersion.WithResource("certificatesigningrequests")
	client.PrependReactor("delete", resource.Resource, func(action clienttesting.Action) (bool, runtime.Object, error) {
		object, err := client.Tracker().Get(resource, "", action.(clienttesting.DeleteAction).GetName())
		if err != nil {
			return true, nil, err
		}
		csr := object.(*certificatesv1.CertificateSigningRequest).DeepCopy()
		if len(csr.Finalizers) == 0 {
			return false, nil, nil
		}
		csr.DeletionTimestamp = new(metav1.Now())
		return true, csr, client.Tracker().Update(resource, csr, "")
	})
}

// When one user creates too many CSRs, even with finalizers, the cleaner enforces the limit without evicting other users' CSRs.
func TestLimit(t *testing.T) {
	t.Parallel()
	require.Long(t)
	config, err := signers.Read([]byte("apiVersion: pinnace.dev/v1alpha1\nkind: SignersConfiguration\n"))
	require.NoError(t, err)
	made, err := signing.New(t.Context(), config, signing.Options{})
	require.NoError(t, err)
	client := fake.NewClientset()
	finalize(client)
	now := time.Now()
	create := func(name, user string, finalizers ...string) {
		t.Helper()
		request := gen.CSR(name, createdBy(now, user))
		request.UID, request.Finalizers = types.UID(name), finalizers
		if user == "eve" {
			request.Spec.Request = append(make([]byte, 1<<20), request.Spec.Request...)
		}
		if _, err := client.CertificatesV1().CertificateSigningRequests().Create(t.Context(), request, metav1.CreateOptions{}); err != nil {
			t.Fatal(err)
		}
	}
	flood := func(count int) {
		t.Helper()
		for range count {
			create(rand.Text(), "flood")
			create(rand.Text(), "flood", "example.com/never")
		}
	}
	create("ann", "ann")
	flood(75)
	factory := informers.NewSharedInformerFactory(client, 0)
	informer := factory.Certificates().V1().CertificateSigningRequests().Informer()
	require.NoError(t, informer.SetTransform(summarize))
	factory.StartWithContext(t.Context())
	controller := New(Config{Limit: 100,
		Requests: client.CertificatesV1().CertificateSigningRequests(), Informer: informer, Signers: func() *signing.Signers { return made },
		Metrics: csr.NewMetrics()})
	ctx, end := context.WithCancel(t.Context())
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		controller.Run(ctx)
	}()
	defer func() { end(); <-ended }()
	await := func() {
		t.Helper()
		var left []certificatesv1.CertificateSigningRequest
		require.Until(t, "at most 100 CSRs", func() bool {
			list, err := client.CertificatesV1().CertificateSigningRequests().List(t.Context(), metav1.ListOptions{})
			require.NoError(t, err)
			left = slices.DeleteFunc(list.Items, func(request certificatesv1.CertificateSigningRequest) bool { return request.DeletionTimestamp != nil })
			return len(left) <= 100
		})
		if !slices.ContainsFunc(left, func(request certificatesv1.CertificateSigningRequest) bool { return request.Name == "ann" }) {
			t.Error("another user's CSR was evicted")
		}
	}
	await()
	flood(25)
	await()
	// A 1 MiB CSR counts as more than 100 CSRs, so it exceeds the limit by itself.
	create("large", "eve")
	require.Until(t, "the eviction of the large CSR", func() bool {
		_, err := client.CertificatesV1().CertificateSigningRequests().Get(t.Context(), "large", metav1.GetOptions{})
		return apierrors.IsNotFound(err)
	})
	await()
}
