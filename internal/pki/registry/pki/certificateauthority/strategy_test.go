// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certificateauthority

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clocktesting "k8s.io/utils/clock/testing"

	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

func TestValidate(t *testing.T) {
	const id = "0123456789abcdef"
	ca := &pkiv1alpha1.CertificateAuthority{
		Name: "web",
		Spec: pkiv1alpha1.CertificateAuthoritySpec{RotateKeyID: id, PublishFor: &metav1.Duration{}, RetireKeyIDs: []string{id}},
	}
	if errs := NewStrategy().Validate(t.Context(), ca); len(errs) > 0 {
		t.Error(errs)
	}
	ca.Spec = pkiv1alpha1.CertificateAuthoritySpec{RotateKeyID: "now", PublishFor: &metav1.Duration{Duration: -time.Hour}, RetireKeyIDs: []string{id, ""}}
	ca.Spec.ReplaceKeyIDs = []string{"all", id}
	var got []string
	for _, err := range NewStrategy().ValidateUpdate(t.Context(), ca, ca) {
		got = append(got, err.Field)
	}
	if diff := cmp.Diff([]string{"spec.rotateKeyID", "spec.publishFor", "spec.retireKeyIDs[1]", "spec.replaceKeyIDs[0]"}, got); diff != "" {
		t.Errorf("invalid fields (-want +got):\n%s", diff)
	}
}

func TestColumns(t *testing.T) {
	created := metav1.Date(2030, time.January, 1, 0, 0, 0, 0, time.UTC)
	columns := NewColumns(clocktesting.NewFakePassiveClock(created.Add(time.Minute)))
	got := columns.Cells(&pkiv1alpha1.CertificateAuthority{
		Name: "web", CreationTimestamp: created,
		Status: pkiv1alpha1.CertificateAuthorityStatus{Generated: true, Keys: []pkiv1alpha1.AuthorityKey{
			{Phase: pkiv1alpha1.KeyActive, NotAfter: metav1.NewTime(created.AddDate(1, 0, 0))}, {Phase: pkiv1alpha1.KeyPending},
		}},
	})
	want := []any{"web", true, "Active,Pending", "2031-01-01T00:00:00Z", "60s", "<none>"}
	if diff := cmp.Diff(want, got); diff != "" || len(columns.Definitions()) != len(want) {
		t.Errorf("%d columns, with cells (-want +got):\n%s", len(columns.Definitions()), diff)
	}
}
