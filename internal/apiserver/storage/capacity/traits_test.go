// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package capacity_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	_ "github.com/pinnace-io/pinnace/internal/apiserver/customresources" // declares the traits of definitions
	"github.com/pinnace-io/pinnace/internal/builtingroups"
	"github.com/pinnace-io/pinnace/internal/kube/storagetraits"
)

// The tests of priorityOf check which writes the rules select. They depend on this file's imports for the declarations.
func TestDeclaredTraits(t *testing.T) {
	type summary struct{ NoWatchCache, NoListCache, IndexWatchesByName, NoCountPolling, Essential, Maintenance bool }
	want := map[string]summary{
		"ACMEAccount":               {Essential: true},
		"ACMECredential":            {NoListCache: true},
		"CertificateAuthority":      {Essential: true},
		"CertificateRevocation":     {NoWatchCache: true, Essential: true},
		"CertificateSigningRequest": {IndexWatchesByName: true},
		"ClusterRole":               {Essential: true},
		"ClusterRoleBinding":        {Essential: true},
		"ClusterTrustBundle":        {Essential: true},
		"CustomResourceDefinition":  {Maintenance: true},
		"EnrollmentToken":           {NoListCache: true},
		"IssuedCertificate":         {NoWatchCache: true, NoCountPolling: true, Essential: true},
		"Lease":                     {Essential: true, Maintenance: true},
		"Namespace":                 {Essential: true},
		"Role":                      {Essential: true},
		"RoleBinding":               {Essential: true},
	}
	objects := map[string]runtime.Object{"CustomResourceDefinition": &apiextensions.CustomResourceDefinition{}, "no example": nil}
	for _, group := range builtingroups.Standalone() {
		for _, r := range group.Resources {
			custom := &unstructured.Unstructured{}
			custom.SetGroupVersionKind(group.GroupVersion().WithKind(r.Kind))
			objects[r.Kind], objects["custom "+r.Kind] = r.New(), custom
		}
	}
	got := map[string]summary{}
	for kind, object := range objects {
		o := storagetraits.Of(object)
		s := summary{o.NoWatchCache, o.NoListCache, o.IndexWatchesByName, o.NoCountPolling, o.Essential != nil, o.Maintenance != nil}
		if s != (summary{}) {
			got[kind] = s
		}
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("traits (-want +got):\n%s", diff)
	}
}
