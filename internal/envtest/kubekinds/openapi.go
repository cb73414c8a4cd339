// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kubekinds

import (
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/managedfields"
	openapinamer "k8s.io/apiserver/pkg/endpoints/openapi"
	aggregatorscheme "k8s.io/kube-aggregator/pkg/apiserver/scheme"
	"k8s.io/kube-openapi/pkg/validation/spec"
	"k8s.io/kubernetes/pkg/api/legacyscheme"
	"k8s.io/kubernetes/pkg/generated/openapi"
	"sigs.k8s.io/structured-merge-diff/v6/typed"

	coreserver "github.com/pinnace-io/pinnace/internal/server"
)

func newOpenAPI() *coreserver.ForeignOpenAPI {
	namer := sync.OnceValue(func() *openapinamer.DefinitionNamer {
		return openapinamer.NewDefinitionNamer(legacyscheme.Scheme, aggregatorscheme.Scheme)
	})
	return &coreserver.ForeignOpenAPI{
		Definitions: openapi.GetOpenAPIDefinitions,
		Name:        func(name string) (string, spec.Extensions) { return namer().GetDefinitionName(name) },
	}
}

// sharedConverter tracks the managedFields of all kinds. It keeps much less in memory than the schemas that it is built from.
//
//nolint:gochecknoglobals // it depends only on global schemes, so the servers of a process share it
var sharedConverter = sync.OnceValues(func() (managedfields.TypeConverter, error) {
	return managedfields.NewTypeConverter(newModels(), false)
})

// newModels returns the schemas of all kinds except lists, and those that they refer to. It replaces package builder3,
// which copies every schema to wrap its references. The type converter does not need that.
func newModels() map[string]*spec.Schema {
	describe := newOpenAPI().Name
	definitions := openapi.GetOpenAPIDefinitions(func(name string) spec.Ref { return spec.MustCreateRef(name) })
	models := map[string]*spec.Schema{}
	var add func(name string)
	add = func(name string) {
		definition, defined := definitions[name]
		if !defined || models[name] != nil {
			return
		}
		_, kinds := describe(name)
		for key, value := range kinds {
			definition.Schema.AddExtension(key, value)
		}
		models[name] = &definition.Schema
		for _, dependency := range definition.Dependencies {
			add(dependency)
		}
	}
	for name := range definitions {
		if _, kinds := describe(name); kinds != nil && !strings.HasSuffix(name, "List") {
			add(name)
		}
	}
	return models
}

// typeConverter waits for sharedConverter.
type typeConverter struct{}

// newTypeConverter builds the converter beside the rest of the startup.
func newTypeConverter() managedfields.TypeConverter {
	go func() { _, _ = sharedConverter() }() // each use returns the error
	return typeConverter{}
}

func (typeConverter) ObjectToTyped(object runtime.Object, options ...typed.ValidationOptions) (*typed.TypedValue, error) {
	converter, err := sharedConverter()
	if err != nil {
		return nil, err
	}
	return converter.ObjectToTyped(object, options...)
}

func (typeConverter) TypedToObject(value *typed.TypedValue) (runtime.Object, error) {
	converter, err := sharedConverter()
	if err != nil {
		return nil, err
	}
	return converter.TypedToObject(value)
}
