// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certificaterevocation

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

type spec = pkiv1alpha1.CertificateRevocationSpec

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

func TestValidateSpec(t *testing.T) {
	wantFields(t, ValidateSpec(spec{Certificate: "PEM", Reason: pkiv1alpha1.ReasonSuperseded}))
	wantFields(t, ValidateSpec(spec{SerialNumber: "0a", Authority: "web"}))
	wantFields(t, ValidateSpec(spec{Authority: "web"}), "spec")
	wantFields(t, ValidateSpec(spec{Certificate: "PEM", SerialNumber: "0a"}), "spec.certificate")
	wantFields(t, ValidateSpec(spec{Certificate: strings.Repeat("x", maxCertificateBytes+1)}), "spec.certificate")
	wantFields(t, ValidateSpec(spec{SerialNumber: "0a", Reason: "certificateHold"}), "spec.reason")
	for _, serial := range []string{"a", "0A", "000a", "0a:0b", strings.Repeat("ab", 65)} {
		wantFields(t, ValidateSpec(spec{SerialNumber: serial}), "spec.serialNumber")
	}
}

func TestStrategy(t *testing.T) {
	s, old := NewStrategy(), &pkiv1alpha1.CertificateRevocation{Name: "0a.web", Spec: spec{SerialNumber: "0a"}}
	s.PrepareForCreate(t.Context(), old)
	if old.Spec.Reason != pkiv1alpha1.ReasonUnspecified {
		t.Errorf("reason = %q, want unspecified", old.Spec.Reason)
	}
	wantFields(t, s.Validate(t.Context(), old))

	changed := old.DeepCopy()
	changed.Labels = map[string]string{"incident": "7"}
	wantFields(t, s.ValidateUpdate(t.Context(), changed, old))
	changed.OwnerReferences, changed.Finalizers = make([]metav1.OwnerReference, 1), []string{"example.com/keep"}
	changed.Spec.SerialNumber, changed.Status.SerialNumber = "0b", "0b"
	wantFields(t, s.ValidateUpdate(t.Context(), changed, old), "metadata.ownerReferences", "metadata.finalizers", "spec", "status")
}
