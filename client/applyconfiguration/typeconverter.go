// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package applyconfiguration finds the apply configurations of Pinnace's kinds, and gives their schemas to the fake clientset.
package applyconfiguration

import (
	appsv1 "k8s.io/api/apps/v1"
	certificatesv1 "k8s.io/api/certificates/v1"
	certificatesv1beta1 "k8s.io/api/certificates/v1beta1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"k8s.io/client-go/applyconfigurations"

	pinnaceappsv1 "github.com/pinnace-io/pinnace/client/apis/apps/v1"
	pinnacecertificatesv1 "github.com/pinnace-io/pinnace/client/apis/certificates/v1"
)

// newTypeConverter uses client-go's schemas for the renamed kinds, and deduces those of the pki kinds.
func newTypeConverter() managedfields.TypeConverter {
	// client-go finds a schema by the Go type that is registered for a kind.
	renamed := runtime.NewScheme()
	renamed.AddKnownTypes(pinnaceappsv1.SchemeGroupVersion, &appsv1.DaemonSet{}, &appsv1.ControllerRevision{})
	renamed.AddKnownTypes(pinnacecertificatesv1.SchemeGroupVersion, &certificatesv1.CertificateSigningRequest{}, &certificatesv1beta1.ClusterTrustBundle{})
	native, deduced := applyconfigurations.NewTypeConverter(renamed), managedfields.NewDeducedTypeConverter()
	return chooseByKind(renamed, native, deduced)
}

// converter is managedfields.TypeConverter. Its type parameters avoid naming a major version of structured-merge-diff, which
// differs between the supported versions of client-go.
type converter[Value, Option any] interface {
	ObjectToTyped(object runtime.Object, options ...Option) (Value, error)
	TypedToObject(value Value) (runtime.Object, error)
}

type byKind[Value, Option any] struct {
	converter[Value, Option]

	renamed *runtime.Scheme
	native  converter[Value, Option]
}

func chooseByKind[Value, Option any](renamed *runtime.Scheme, native, other converter[Value, Option]) byKind[Value, Option] {
	return byKind[Value, Option]{converter: other, renamed: renamed, native: native}
}

func (c byKind[Value, Option]) ObjectToTyped(object runtime.Object, options ...Option) (Value, error) {
	if c.renamed.Recognizes(object.GetObjectKind().GroupVersionKind()) {
		return c.native.ObjectToTyped(object, options...)
	}
	return c.converter.ObjectToTyped(object, options...)
}
