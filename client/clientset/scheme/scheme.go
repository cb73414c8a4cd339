// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package scheme registers the types of apps.pinnace.dev, certificates.pinnace.dev and pki.pinnace.dev.
//
// A scheme can hold them beside client-go's types. It cannot also hold the pki types of the server's module.
package scheme

import (
	"fmt"
	"net/url"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/apimachinery/pkg/util/validation"

	pinnaceappsv1 "github.com/pinnace-io/pinnace/client/apis/apps/v1"
	pinnacecertificatesv1 "github.com/pinnace-io/pinnace/client/apis/certificates/v1"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/client/apis/pki/v1alpha1"
)

// DefaultSuffix is the --api-group-suffix of the chart and the manifests.
const DefaultSuffix = "pinnace.dev"

//nolint:gochecknoglobals // generated clients refer to these variables
var (
	// Scheme has the types under DefaultSuffix.
	Scheme = newScheme()
	// Codecs encodes and decodes the types of Scheme.
	Codecs = serializer.NewCodecFactory(Scheme)
	// ParameterCodec encodes the options of a request to a group with any suffix.
	ParameterCodec runtime.ParameterCodec = parameterCodec{runtime.NewParameterCodec(Scheme)}
)

func newScheme() *runtime.Scheme {
	scheme := runtime.NewScheme()
	metav1.AddToGroupVersion(scheme, metav1.Unversioned)
	utilruntime.Must(AddToScheme(scheme))
	return scheme
}

// AddToScheme registers the types of all three groups.
func AddToScheme(scheme *runtime.Scheme) error {
	builder := runtime.NewSchemeBuilder(pinnaceappsv1.AddToScheme, pinnacecertificatesv1.AddToScheme, pkiv1alpha1.AddToScheme)
	return builder.AddToScheme(scheme)
}

// AddToSchemeWithSuffix replaces AddToScheme for a server with another --api-group-suffix. Each suffix needs its own scheme.
func AddToSchemeWithSuffix(scheme *runtime.Scheme, suffix string) error {
	if len(validation.IsDNS1123Subdomain(suffix)) > 0 || !strings.Contains(suffix, ".") || suffix == "k8s.io" {
		return fmt.Errorf("API group suffix %q must be a domain such as %s; for the native groups, use client-go", suffix, DefaultSuffix)
	}
	for kind, goType := range Scheme.AllKnownTypes() {
		if strings.HasPrefix(goType.PkgPath(), "k8s.io/") {
			continue // AddToGroupVersion registers options and events
		}
		object, err := Scheme.New(kind)
		if err != nil {
			return err
		}
		renamed := WithSuffix(kind.GroupVersion(), suffix)
		if known, _, err := scheme.ObjectKinds(object); err == nil && known[0].Group != renamed.Group {
			return fmt.Errorf("the scheme already has %s in the group %s; each suffix needs its own scheme", kind.Kind, known[0].Group)
		}
		scheme.AddKnownTypes(renamed, object)
		metav1.AddToGroupVersion(scheme, renamed)
	}
	return nil
}

// WithSuffix returns the name of one of the three groups on a server with another --api-group-suffix.
func WithSuffix(gv schema.GroupVersion, suffix string) schema.GroupVersion {
	gv.Group = strings.TrimSuffix(gv.Group, DefaultSuffix) + suffix
	return gv
}

type parameterCodec struct{ runtime.ParameterCodec }

// EncodeParameters ignores the group, which Scheme may not know. All groups have the same options.
func (c parameterCodec) EncodeParameters(options runtime.Object, _ schema.GroupVersion) (url.Values, error) {
	return c.ParameterCodec.EncodeParameters(options, metav1.Unversioned)
}
