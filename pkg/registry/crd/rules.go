// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package crd

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	structuralschema "k8s.io/apiextensions-apiserver/pkg/apiserver/schema"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/defaulting"
	"k8s.io/apimachinery/pkg/api/operation"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apimachinery/pkg/util/yaml"
	genericregistry "k8s.io/apiserver/pkg/registry/generic/registry"
	"k8s.io/apiserver/pkg/registry/rest"

	"github.com/pinnace-io/pinnace/pkg/apis/resource"
	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

// RulesConfig describes the rules of a kind.
type RulesConfig struct {
	// Group and Kind name the kind, and Hub is the version of the Go type that its store holds.
	Group, Kind, Hub string
	// Install registers the group's Go types and conversions.
	Install func(*runtime.Scheme, schema.GroupVersion) error
	// Schemas has a structural schema, in JSON or YAML, for each version that has rules.
	Schemas map[string]string
}

// Rules validates a kind against schemas, including list types and CEL rules, with ratcheting. Unlike Kind, it neither prunes nor
// defaults, and it does not change how objects are stored and served.
type Rules struct {
	compile func() (*compiledRules, error)
}

var _ resource.Rules = &Rules{}

type compiledRules struct {
	goTypes
	versions map[string]*version
}

// NewRules returns Rules. The schemas are compiled on first use, and Configure reports any error.
func NewRules(config RulesConfig) *Rules {
	return &Rules{compile: sync.OnceValues(func() (*compiledRules, error) {
		hub := schema.GroupVersionKind{Group: config.Group, Version: config.Hub, Kind: config.Kind}
		types, err := newGoTypes(config.Install, hub)
		if err != nil {
			return nil, err
		}
		c := &compiledRules{types, map[string]*version{}}
		for name, text := range config.Schemas {
			declared := apiextensionsv1.CustomResourceDefinitionVersion{Name: name, Schema: &apiextensionsv1.CustomResourceValidation{}}
			if err = yaml.Unmarshal([]byte(text), &declared.Schema.OpenAPIV3Schema); err == nil {
				c.versions[name], err = compileVersion(declared, hub.GroupKind(), false)
			}
			if err != nil {
				return nil, fmt.Errorf("compiling the rules of version %s: %w", name, err)
			}
		}
		return c, nil
	})}
}

// Remember implements resource.Rules.
func (r *Rules) Remember(object runtime.Object, document *unstructured.Unstructured) {
	c, err := r.compile()
	version := document.GroupVersionKind().Version
	if err != nil || c.types[version] == nil {
		return
	}
	if body, err := encodeBody(document.Object); err == nil {
		(&origin{name: c.hub.Kind, version: version, body: body}).attach(object)
	}
}

// Configure adds the rules to the validation of a store's strategies.
func (r *Rules) Configure(store *genericregistry.Store) error {
	c, err := r.compile()
	if err != nil {
		return fmt.Errorf("%s: %w", store.DefaultQualifiedResource, err)
	}
	store.CreateStrategy = createRules{store.CreateStrategy, rulesValidation{declarative{store.CreateStrategy}, c}}
	store.UpdateStrategy = r.Subresource("", store.UpdateStrategy)
	return nil
}

// Subresource adds the rules to the update strategy of the named subresource. Call it after Configure has succeeded.
func (r *Rules) Subresource(_ string, next rest.RESTUpdateStrategy) rest.RESTUpdateStrategy {
	c, _ := r.compile()
	return updateRules{next, rulesValidation{declarative{next}, c}}
}

type createRules struct {
	rest.RESTCreateStrategy
	rulesValidation
}

type updateRules struct {
	rest.RESTUpdateStrategy
	rulesValidation
}

var _, _ rest.DeclarativeValidationStrategy = createRules{}, updateRules{}

type rulesValidation struct {
	declarative
	c *compiledRules
}

// ValidateDeclaratively is the last step of validation, so it can leave out the fields that already have an error. It checks the
// request's version first, so that errors name the fields that the client sent.
func (r rulesValidation) ValidateDeclaratively(
	ctx context.Context, object, old runtime.Object, errs field.ErrorList, op operation.Type, config rest.DeclarativeValidationConfig,
) field.ErrorList {
	errs = r.declarative.ValidateDeclaratively(ctx, object, old, errs, op, config)
	reported := sets.New[string]()
	for _, err := range errs {
		reported.Insert(err.Field)
	}
	version := r.c.requestVersion(ctx)
	more, err := r.c.validate(ctx, object, old, version)
	if err == nil && len(errs)+len(more) == 0 && version != r.c.hub.Version {
		more, err = r.c.validate(ctx, object, old, r.c.hub.Version)
	}
	if err != nil {
		return append(errs, field.Invalid(nil, field.OmitValueType{}, err.Error()))
	}
	return strategy.TruncateErrors(append(errs, slices.DeleteFunc(more, func(err *field.Error) bool {
		// The kind's strategy decides which names and namespaces are valid.
		return reported.Has(err.Field) || strings.HasPrefix(err.Field, "metadata.")
	})...))
}

// validate applies the rules of one version. old is nil for a new object.
func (c *compiledRules) validate(ctx context.Context, object, old runtime.Object, name string) (field.ErrorList, error) {
	v, ok := c.versions[name]
	if !ok {
		return nil, nil
	}
	spelling, err := c.spelling(object, v)
	if err != nil {
		return nil, err
	}
	document, err := c.document(object, v, spelling)
	if err != nil {
		return nil, err
	}
	if old == nil {
		// A client cannot set the status of a new object, so an empty status is no error.
		if isZero(document.Object["status"]) {
			delete(document.Object, "status")
		}
		return v.main.Validate(ctx, document), nil
	}
	// With the same spelling, values that are equal in Go are equal for ratcheting and transition rules.
	oldDocument, err := c.document(old, v, spelling)
	if err != nil {
		return nil, err
	}
	fillRequired(document.Object, oldDocument.Object, v.structural)
	return v.main.ValidateUpdate(ctx, document, oldDocument), nil
}

// fillRequired sets a required field to zero in both documents if both lack it. Ratcheting alone would excuse the field only while
// none of its siblings changes, and the object may be older than the rule. Ignoring the error would leave the CEL rules unchecked.
func fillRequired(value, old any, s *structuralschema.Structural) {
	if s == nil {
		return
	}
	items, _ := value.([]any)
	oldItems, _ := old.([]any)
	for i := range min(len(items), len(oldItems)) {
		fillRequired(items[i], oldItems[i], s.Items)
	}
	fields, _ := value.(map[string]any)
	oldFields, _ := old.(map[string]any)
	if fields == nil || oldFields == nil {
		return
	}
	if s.ValueValidation != nil {
		for _, key := range s.ValueValidation.Required {
			if fields[key] == nil && oldFields[key] == nil {
				fields[key], oldFields[key] = zeroOf(s.Properties[key].Type), zeroOf(s.Properties[key].Type)
			}
		}
	}
	for key, child := range fields {
		fillRequired(child, oldFields[key], propertyOf(s, key))
	}
}

func zeroOf(schemaType string) any {
	switch schemaType {
	case "object":
		return map[string]any{}
	case "array":
		return []any{}
	case "boolean":
		return false
	case "integer", "number":
		return int64(0)
	}
	return ""
}

func (c *compiledRules) document(object runtime.Object, v *version, spelling []byte) (*unstructured.Unstructured, error) {
	body, err := c.respell(object, v.Name, spelling, change{})
	if err != nil {
		return nil, err
	}
	defaulting.PruneNonNullableNullsWithoutDefaults(body, v.structural)
	return c.complete(body, withoutManagedFields(object), v.Name)
}

// spelling returns the body that the client sent. After a server-side apply, there is none, and zero values are taken as absent.
func (c *compiledRules) spelling(object runtime.Object, v *version) ([]byte, error) {
	if o := originOf(object); c.describes(o, v.Name) {
		return o.body, nil
	}
	body, err := c.render(object, v.Name)
	if err != nil {
		return nil, err
	}
	dropZeros(body, v.structural)
	return encodeBody(body)
}

// dropZeros removes the fields that hold a zero value. It keeps a required number, boolean or object, for which zero is a usual
// value. s may be nil.
func dropZeros(value any, s *structuralschema.Structural) {
	items, _ := value.([]any)
	for _, item := range items {
		dropZeros(item, itemsOf(s))
	}
	fields, _ := value.(map[string]any)
	for key, child := range fields {
		required := s != nil && s.ValueValidation != nil && slices.Contains(s.ValueValidation.Required, key)
		if isZero(child) && (!required || child == nil || child == "") {
			delete(fields, key)
		}
		dropZeros(child, propertyOf(s, key))
	}
}
