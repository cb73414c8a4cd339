// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package apiversion

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

func TestOf(t *testing.T) {
	gv := schema.GroupVersion{Group: "certificates.pinnace.dev", Version: "v1"}
	const other = "certificates.other.example/v1"
	for _, test := range []struct{ own, managed, want string }{
		{"", "", gv.String()},
		{other, "", other},
		{"", other, other},
		{"certificates.k8s.io/v1", other, other},
		{"certificates.k8s.io/v1", "certificates.k8s.io/v1", gv.String()},
		{"apps.other.example/v1", "certificates.other.example/v2", gv.String()},
		{"certificates/v1", "v1", gv.String()},
	} {
		if got := Of(metav1.TypeMeta{APIVersion: test.own}, []metav1.ManagedFieldsEntry{{APIVersion: test.managed}}, gv); got != test.want {
			t.Errorf("apiVersion %q, managed fields of %q: got %q, want %q", test.own, test.managed, got, test.want)
		}
	}
}
