// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package fieldmanager provides the type converter that tracks managedFields, and bounds the cost of tracking them.
package fieldmanager

import (
	"fmt"

	autoscalingv1 "k8s.io/api/autoscaling/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/managedfields"
	openapibuilder3 "k8s.io/kube-openapi/pkg/builder3"
	"k8s.io/kube-openapi/pkg/common"
	openapiutil "k8s.io/kube-openapi/pkg/util"
	"sigs.k8s.io/structured-merge-diff/v6/typed"

	"github.com/pinnace-io/pinnace/internal/apiserver/endpoints/documents"
	"github.com/pinnace-io/pinnace/internal/apiserver/fieldmanager/unvalidated"
	"github.com/pinnace-io/pinnace/internal/apiserver/patch"
	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
)

// NewTypeConverter builds the field manager's type converter from the OpenAPI schemas of the given groups. It also registers
// those schemas with the patch cost estimator.
func NewTypeConverter(config *common.OpenAPIV3Config, s *scheme.Scheme, groups []scheme.Served, costs *patch.CostEstimator) (managedfields.TypeConverter, error) {
	var kinds []schema.GroupVersionKind
	hasCRD := map[schema.GroupKind]bool{}
	for _, group := range groups {
		kinds = append(kinds, trackedKinds(s, group)...)
		for _, resource := range group.Resources {
			hasCRD[group.As.WithKind(resource.Kind).GroupKind()] = resource.CRD != nil
		}
	}
	// Add the Scale kind only if it has an OpenAPI definition. A subresource named "scale" may serve the whole object instead.
	scale := autoscalingv1.SchemeGroupVersion.WithKind("Scale")
	if _, defined := config.Definitions[autoscalingv1.Scale{}.OpenAPIModelName()]; defined && s.Recognizes(scale) {
		kinds = append(kinds, scale)
	}
	var names []string
	var crdObjects []runtime.Object
	objects := map[schema.GroupVersionKind]runtime.Object{}
	for _, kind := range kinds {
		served, err := s.New(kind) // the served Go type, which may differ from the hub type
		if err != nil {
			return nil, fmt.Errorf("could not build the OpenAPI models: %w", err)
		}
		served.GetObjectKind().SetGroupVersionKind(kind)
		if hasCRD[kind.GroupKind()] {
			names, crdObjects = append(names, documents.Model(kind).OpenAPIModelName()), append(crdObjects, served)
		} else {
			names, objects[kind] = append(names, openapiutil.GetCanonicalTypeName(served)), served
		}
	}
	models, err := openapibuilder3.BuildOpenAPIDefinitionsForResources(config, names...)
	if err != nil {
		return nil, fmt.Errorf("could not build the OpenAPI models: %w", err)
	}
	converter, err := managedfields.NewTypeConverter(models, false)
	if err != nil {
		return nil, fmt.Errorf("building the managedFields type converter: %w", err)
	}
	fast, err := unvalidated.New(converter, objects)
	if err != nil {
		return nil, fmt.Errorf("building the managedFields type converter: %w", err)
	}
	for _, empty := range objects {
		if err := costs.Register(converter, empty); err != nil {
			return nil, err
		}
	}
	for _, empty := range crdObjects {
		if err := costs.Register(emptyDocumentConverter{converter}, empty); err != nil {
			return nil, err
		}
	}
	return sizeLimitedConverter{fast, costs}, nil
}

// emptyDocumentConverter finds the schema of an empty Go object, whose zero values need not conform to its CRD.
type emptyDocumentConverter struct{ managedfields.TypeConverter }

func (c emptyDocumentConverter) ObjectToTyped(object runtime.Object, options ...typed.ValidationOptions) (*typed.TypedValue, error) {
	return c.TypeConverter.ObjectToTyped(documents.New(object.GetObjectKind().GroupVersionKind()), options...)
}

// trackedKinds returns the kinds that managedFields can refer to. Unserved versions are included, because the field manager drops
// an entry if it has no schema for the entry's version.
func trackedKinds(s *scheme.Scheme, group scheme.Served) []schema.GroupVersionKind {
	var kinds []schema.GroupVersionKind
	for _, resource := range group.Resources {
		hub := group.HubVersion(resource)
		kinds = append(kinds, group.WithVersion(hub).WithKind(resource.Kind))
		for _, version := range group.Versions {
			if kind := group.WithVersion(version.Name).WithKind(resource.Kind); version.Name != hub && s.Recognizes(kind) {
				kinds = append(kinds, kind)
			}
		}
	}
	return kinds
}
