// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package intern

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	certificatesv1 "k8s.io/api/certificates/v1"
)

func TestTransform(t *testing.T) {
	t.Parallel()
	transform := new(Pool).Transform(func(object any) (any, error) { return object, nil })
	want := &certificatesv1.CertificateSigningRequest{Spec: certificatesv1.CertificateSigningRequestSpec{Groups: []string{"a", "b"}}}
	first, second := want.DeepCopy(), want.DeepCopy()
	for _, csr := range []*certificatesv1.CertificateSigningRequest{first, second} {
		got, err := transform(csr)
		if diff := cmp.Diff(want, got); err != nil || diff != "" {
			t.Errorf("error %v (-want +got):\n%s", err, diff)
		}
	}
	if &first.Spec.Groups[0] != &second.Spec.Groups[0] {
		t.Error("equal groups are not shared")
	}
}
