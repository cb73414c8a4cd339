// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package crd serves a kind as kube-apiserver serves it from a CustomResourceDefinition, while Go code gets typed objects.
// registry-gen generates the calls to it. Pruning, defaulting, validation, columns, selectors and OpenAPI schemas come from
// k8s.io/apiextensions-apiserver.
//
// A Go type cannot tell an absent field from a zero, so every object keeps a reference to the JSON document from which it was
// decoded. Clients, etcd, webhooks and the validators get that document, with the changes that Go code has made since. The
// reference is part of the object's TypeMeta, so copies keep it. An object whose TypeMeta was overwritten is validated and served as
// its Go type encodes it.
//
// [Rules] uses the same validators for a kind that has no CustomResourceDefinition.
package crd

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"sync"

	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	structuralschema "k8s.io/apiextensions-apiserver/pkg/apiserver/schema"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/defaulting"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/validation"
	"k8s.io/apiextensions-apiserver/pkg/registry/customresource"
	"k8s.io/apiextensions-apiserver/pkg/registry/customresource/tableconvertor"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/yaml"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/kube-openapi/pkg/common"
	"k8s.io/utils/ptr"

	"github.com/pinnace-io/pinnace/pkg/apis/resource"
)

// Config describes a kind.
type Config struct {
	// Manifest is an apiextensions.k8s.io/v1 CustomResourceDefinition in JSON or YAML.
	Manifest string
	// Hub is the version of the Go type that the kind's store holds.
	Hub string
	// Install registers the group's Go types. Between two versions with the same fields in their Go types, only apiVersion is
	// converted. Other versions use the registered conversions.
	Install func(*runtime.Scheme, schema.GroupVersion) error
	// Normalize is optional; see resource.Resource.
	Normalize func(runtime.Object) error
}

// Kind is a kind that a CustomResourceDefinition describes.
type Kind struct {
	compile func() (*compiled, error)
}

var _ resource.CRD = &Kind{}

// New returns a Kind. The manifest is compiled on first use, and Configure reports any error.
func New(config Config) *Kind {
	return &Kind{compile: sync.OnceValues(func() (*compiled, error) {
		c, err := compile(config)
		if err != nil {
			return nil, fmt.Errorf("compiling the CustomResourceDefinition: %w", err)
		}
		return c, nil
	})}
}

type compiled struct {
	goTypes
	manifest    *apiextensionsv1.CustomResourceDefinition
	versions    map[string]*version
	definitions map[string]common.OpenAPIDefinition
	normalize   func(runtime.Object) error
}

// version holds the parts of k8s.io/apiextensions-apiserver for one version. They work on documents.
type version struct {
	apiextensionsv1.CustomResourceDefinitionVersion
	// structural is the same pointer in versions with equal schemas.
	structural *structuralschema.Structural
	main       rest.RESTCreateUpdateStrategy
	// status is nil without the subresource.
	status     rest.RESTUpdateStrategy
	attributes storage.AttrFunc
	table      rest.TableConvertor
	// embedsResources is true if the schema uses x-kubernetes-embedded-resource.
	embedsResources bool
	// origins maps the hashes of bodies that need no pruning or defaults to weak pointers to their origins.
	origins sync.Map
}

func compile(config Config) (*compiled, error) {
	manifest := &apiextensionsv1.CustomResourceDefinition{}
	if err := yaml.Unmarshal([]byte(config.Manifest), manifest); err != nil {
		return nil, err
	}
	names := &manifest.Spec.Names
	names.ListKind = names.Kind + "List"
	types, err := newGoTypes(config.Install, schema.GroupVersionKind{Group: manifest.Spec.Group, Version: config.Hub, Kind: names.Kind})
	if err != nil {
		return nil, err
	}
	c := &compiled{
		goTypes: types, manifest: manifest, normalize: config.Normalize,
		versions: map[string]*version{}, definitions: map[string]common.OpenAPIDefinition{},
	}
	for name := range types.types {
		at := slices.IndexFunc(manifest.Spec.Versions, func(v apiextensionsv1.CustomResourceDefinitionVersion) bool { return v.Name == name })
		if at < 0 {
			return nil, fmt.Errorf("%s has no version %s", manifest.Name, name)
		}
		v, err := compileVersion(manifest.Spec.Versions[at], types.hub.GroupKind(), manifest.Spec.Scope == apiextensionsv1.NamespaceScoped)
		if err == nil {
			err = c.addDefinitions(name)
		}
		if err != nil {
			return nil, fmt.Errorf("version %s of %s: %w", name, manifest.Name, err)
		}
		for _, other := range c.versions {
			if reflect.DeepEqual(other.Schema, v.Schema) {
				v.structural = other.structural
			}
		}
		c.versions[name] = v
	}
	return c, nil
}

func compileVersion(declared apiextensionsv1.CustomResourceDefinitionVersion, kind schema.GroupKind, namespaced bool) (*version, error) {
	if declared.Schema == nil || declared.Schema.OpenAPIV3Schema == nil {
		return nil, fmt.Errorf("%s has no schema", kind.Kind)
	}
	if declared.Subresources == nil {
		declared.Subresources = &apiextensionsv1.CustomResourceSubresources{}
	}
	var props apiextensions.JSONSchemaProps
	if err := apiextensionsv1.Convert_v1_JSONSchemaProps_To_apiextensions_JSONSchemaProps(declared.Schema.OpenAPIV3Schema, &props, nil); err != nil {
		return nil, err
	}
	var subresources apiextensions.CustomResourceSubresources
	if err := apiextensionsv1.Convert_v1_CustomResourceSubresources_To_apiextensions_CustomResourceSubresources(declared.Subresources, &subresources, nil); err != nil {
		return nil, err
	}
	structural, err := structuralschema.NewStructural(&props)
	if err != nil {
		return nil, err
	}
	// The validators below share the default values with the structural schema.
	structural = structural.DeepCopy()
	if err := defaulting.PruneDefaults(structural); err != nil {
		return nil, err
	}
	validator, _, err := validation.NewSchemaValidator(&props)
	if err != nil {
		return nil, err
	}
	var statusValidator validation.SchemaValidator
	if status, ok := props.Properties["status"]; ok {
		if statusValidator, _, err = validation.NewSchemaValidator(&status); err != nil {
			return nil, err
		}
	}
	columns := declared.AdditionalPrinterColumns
	if len(columns) == 0 {
		columns = []apiextensionsv1.CustomResourceColumnDefinition{{
			Name: "Age", Type: "date", JSONPath: ".metadata.creationTimestamp", Description: metav1.ObjectMeta{}.SwaggerDoc()["creationTimestamp"],
		}}
	}
	table, err := tableconvertor.New(columns)
	if err != nil {
		return nil, err
	}
	main := customresource.NewStrategy(
		nil, namespaced, kind.WithVersion(declared.Name), validator, statusValidator, structural, subresources.Status, subresources.Scale, declared.SelectableFields)
	v := &version{CustomResourceDefinitionVersion: declared, structural: structural, main: main, attributes: main.GetAttrs, table: table}
	(&structuralschema.Visitor{Structural: func(s *structuralschema.Structural) (changed bool) {
		v.embedsResources = v.embedsResources || s.XEmbeddedResource
		return false
	}}).Visit(structural)
	if subresources.Status != nil {
		v.status = customresource.NewStatusStrategy(main)
	}
	return v, nil
}

// requestVersion returns the version that a request uses, or the hub if the request is for another group.
func (t goTypes) requestVersion(ctx context.Context) string {
	if info, ok := request.RequestInfoFrom(ctx); ok && info.APIGroup == t.hub.Group && t.types[info.APIVersion] != nil {
		return info.APIVersion
	}
	return t.hub.Version
}

// lookup returns a compiled version. Its error for an unknown version makes the field manager drop the entries of that version.
func (k *Kind) lookup(name string) (*compiled, *version, error) {
	c, err := k.compile()
	if err != nil {
		return nil, nil, err
	}
	v, ok := c.versions[name]
	if !ok {
		return nil, nil, runtime.NewNotRegisteredErrForKind(c.scheme.Name(), c.hub.GroupKind().WithVersion(name))
	}
	return c, v, nil
}

// Serves implements resource.CRD. Subresources other than status and scale exist in every served version.
func (k *Kind) Serves(version, subresource string) bool {
	_, v, err := k.lookup(version)
	return err == nil && v.Served && (subresource != "status" || v.status != nil) && (subresource != "scale" || v.Subresources.Scale != nil)
}

// Selects implements resource.CRD.
func (k *Kind) Selects(version, label string) bool {
	_, v, err := k.lookup(version)
	return err == nil && slices.Contains(v.SelectableFields, apiextensionsv1.SelectableField{JSONPath: "." + label})
}

// Deprecation reports whether the manifest deprecates a version. The warning is empty if the manifest has no text for it.
func (k *Kind) Deprecation(version string) (warning string, deprecated bool) {
	_, v, err := k.lookup(version)
	if err != nil {
		return "", false
	}
	return ptr.Deref(v.DeprecationWarning, ""), v.Deprecated
}
