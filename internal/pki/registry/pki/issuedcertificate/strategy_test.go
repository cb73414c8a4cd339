// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package issuedcertificate

import (
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/endpoints/request"
	clocktesting "k8s.io/utils/clock/testing"

	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

var issued = time.Date(2030, time.January, 1, 0, 0, 0, 0, time.UTC)

func newRecord() *pkiv1alpha1.IssuedCertificate {
	return &pkiv1alpha1.IssuedCertificate{
		Name: "0a", CreationTimestamp: metav1.NewTime(issued),
		Spec: pkiv1alpha1.IssuedCertificateSpec{
			SerialNumber: "0a", SubjectAltNames: []string{"DNS:a", "DNS:b", "DNS:c", "DNS:d"}, Issuer: "CN=ca", NotAfter: metav1.NewTime(issued.Add(time.Hour)),
			SignerName: "example.com/web", Requester: "ada", Request: pkiv1alpha1.RequestReference{Name: "web"},
		},
	}
}

func wantFields(t *testing.T, errs field.ErrorList, want ...string) {
	t.Helper()
	var got []string
	for _, err := range errs {
		got = append(got, err.Field)
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("invalid fields (-want +got):\n%s\n%v", diff, errs)
	}
}

func TestStrategy(t *testing.T) {
	s, record := NewStrategy(), newRecord()
	server := request.WithUser(t.Context(), &user.DefaultInfo{Groups: []string{user.SystemPrivilegedGroup}})
	record.ManagedFields = make([]metav1.ManagedFieldsEntry, 1)
	s.PrepareForCreate(server, record)
	if diff := cmp.Diff(newRecord(), record); diff != "" {
		t.Errorf("prepared record (-want +got):\n%s", diff)
	}
	wantFields(t, s.Validate(server, record))
	wantFields(t, s.Validate(request.WithUser(t.Context(), &user.DefaultInfo{Name: "ada"}), record), "spec")

	record.Labels = map[string]string{"team": "a"}
	wantFields(t, s.ValidateUpdate(server, record, newRecord()))
	record.Spec.SerialNumber = "000a"
	record.OwnerReferences = []metav1.OwnerReference{{APIVersion: "v1", Kind: "Namespace", Name: "a", UID: "1"}}
	wantFields(t, s.Validate(server, record), "metadata.ownerReferences", "spec.serialNumber")
	wantFields(t, s.ValidateUpdate(server, record, newRecord()), "metadata.ownerReferences", "spec")
}

// A full list may have been cut, so the row must not claim an exact count.
func TestColumnsOfAFullRecord(t *testing.T) {
	record := newRecord()
	record.Spec.SubjectAltNames = slices.Repeat([]string{"DNS:a"}, 100)
	got := NewColumns(clocktesting.NewFakePassiveClock(issued)).Cells(record)[2]
	if want := "DNS:a,DNS:a,DNS:a + 97 or more..."; got != want {
		t.Errorf("the SANs are shown as %q, want %q", got, want)
	}
}

func TestColumns(t *testing.T) {
	record := newRecord()
	wantRow := func(elapsed time.Duration, state, age string) {
		t.Helper()
		columns := NewColumns(clocktesting.NewFakePassiveClock(issued.Add(elapsed)))
		want := []any{"0a", "<none>", "DNS:a,DNS:b,DNS:c + 1 more...", "example.com/web", "ada", "2030-01-01T01:00:00Z", state, age, "CN=ca", "web"}
		if diff := cmp.Diff(want, columns.Cells(record)); diff != "" || len(columns.Definitions()) != len(want) {
			t.Errorf("%d columns, with cells (-want +got):\n%s", len(columns.Definitions()), diff)
		}
	}
	wantRow(time.Hour, "Valid", "60m")
	wantRow(2*time.Hour, "Expired", "120m")
	record.Status.RevocationTime = &record.CreationTimestamp
	wantRow(2*time.Hour, "Revoked", "120m")
}
