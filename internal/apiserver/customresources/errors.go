// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package customresources

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"k8s.io/apiextensions-apiserver/pkg/apihelpers"
	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	structuralschema "k8s.io/apiextensions-apiserver/pkg/apiserver/schema"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/cel"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/cel/model"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/validation"
	listers "k8s.io/apiextensions-apiserver/pkg/client/listers/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/admission"
	celconfig "k8s.io/apiserver/pkg/apis/cel"
	"k8s.io/apiserver/pkg/cel/common"
	"k8s.io/kube-openapi/pkg/validation/spec"
	"k8s.io/utils/lru"

	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

// errorLimiter is the admission plugin that rejects a custom resource with more than strategy.MaxErrors validation errors, and
// reports the first ones. The time that upstream takes to collect and print errors grows with the square of their number. The
// plugin must be the last one that mutates, so that it sees the object that upstream would validate.
type errorLimiter struct {
	definitions listers.CustomResourceDefinitionLister
	// validators maps a schemaKey to a *validator.
	validators *lru.Cache
}

// Handles implements admission.Interface.
func (*errorLimiter) Handles(operation admission.Operation) bool {
	return operation == admission.Create || operation == admission.Update
}

// Admit implements admission.MutationInterface. It changes nothing, but the validating phase would run too late.
func (l *errorLimiter) Admit(ctx context.Context, a admission.Attributes, _ admission.ObjectInterfaces) error {
	object, isCustom := a.GetObject().(*unstructured.Unstructured)
	if !isCustom || countValues(object.Object) <= strategy.MaxErrors {
		return nil
	}
	crd, err := l.definitions.Get(a.GetResource().GroupResource().String())
	if err != nil {
		return nil // the CRD was just deleted
	}
	v, err := l.validatorFor(crd, a.GetKind().Version)
	if err != nil {
		return err
	}
	old, _ := a.GetOldObject().(*unstructured.Unstructured)
	if errs := v.validate(ctx, object, old); len(errs) > strategy.MaxErrors {
		return newTruncatedInvalid(a.GetKind().GroupKind(), object.GetName(), strategy.TruncateErrors(errs))
	}
	return nil
}

// newTruncatedInvalid is like apierrors.NewInvalid, but prints only the first error in the message, which is much faster.
func newTruncatedInvalid(kind schema.GroupKind, name string, errs field.ErrorList) error {
	invalid := apierrors.NewInvalid(kind, name, errs[:1])
	status := &invalid.ErrStatus
	status.Message += fmt.Sprintf(", and at least %d more errors", len(errs))
	for _, err := range errs[1:] {
		status.Details.Causes = append(status.Details.Causes, metav1.StatusCause{Type: metav1.CauseType(err.Type), Message: err.ErrorBody(), Field: err.Field})
	}
	return invalid
}

// countValues returns the number of list items and map entries in a decoded JSON value.
func countValues(value any) (count int) {
	switch value := value.(type) {
	case []any:
		for _, item := range value {
			count += 1 + countValues(item)
		}
	case map[string]any:
		for _, entry := range value {
			count += 1 + countValues(entry)
		}
	}
	return count
}

// validator holds the schema of one CRD version.
type validator struct {
	schema     *spec.Schema
	structural *structuralschema.Structural
	// rules is nil if the schema has no CEL rules.
	rules *cel.Validator
}

func (l *errorLimiter) validatorFor(crd *apiextensionsv1.CustomResourceDefinition, version string) (*validator, error) {
	key := schemaKey{crd.UID, crd.Generation, version}
	if found, ok := l.validators.Get(key); ok {
		return found.(*validator), nil
	}
	v, props := &validator{}, &apiextensions.JSONSchemaProps{}
	// The version may just have been removed. The empty schema then accepts everything.
	declared, err := apihelpers.GetSchemaForVersion(crd, version)
	if err == nil && declared != nil && declared.OpenAPIV3Schema != nil {
		if err := apiextensionsv1.Convert_v1_JSONSchemaProps_To_apiextensions_JSONSchemaProps(declared.OpenAPIV3Schema, props, nil); err != nil {
			return nil, fmt.Errorf("converting the schema of %s: %w", crd.Name, err)
		}
	}
	if _, v.schema, err = validation.NewSchemaValidator(props); err != nil {
		return nil, fmt.Errorf("reading the schema of %s: %w", crd.Name, err)
	}
	// Only a CRD from v1beta1 can have a schema that is not structural, and it has no rules.
	if v.structural, err = structuralschema.NewStructural(props); err == nil {
		v.rules = cel.NewValidator(v.structural, true, celconfig.PerCallLimit)
	}
	l.validators.Add(key, v)
	return v, nil
}

// validate returns the errors of object in linear time, and may stop after strategy.MaxErrors. For a create, old is nil.
func (v *validator) validate(ctx context.Context, object, old *unstructured.Unstructured) field.ErrorList {
	errs := appendSchemaErrors(nil, nil, v.schema, object.Object)
	if len(errs) > strategy.MaxErrors {
		// An object that was stored under an earlier schema may keep its invalid values.
		if old != nil && len(appendSchemaErrors(nil, nil, v.schema, old.Object)) > strategy.MaxErrors {
			return nil
		}
		return errs
	}
	if v.rules == nil {
		return errs
	}
	var before any
	var options []cel.Option
	if old != nil {
		before = old.Object
		options = append(options, cel.WithRatcheting(common.NewCorrelatedObject(object.Object, before, &model.Structural{Structural: v.structural})))
	}
	broken, _ := v.rules.Validate(ctx, nil, v.structural, object.Object, before, celconfig.RuntimeCELCostBudget, options...)
	return broken
}

// appendSchemaErrors validates each value on its own, so that upstream never has many errors to merge.
func appendSchemaErrors(errs field.ErrorList, path *field.Path, node *spec.Schema, value any) field.ErrorList {
	if node == nil || len(errs) > strategy.MaxErrors {
		return errs
	}
	shallow := *node
	shallow.Items, shallow.Properties, shallow.AdditionalProperties = nil, nil, nil
	errs = append(errs, validation.ValidateCustomResource(path, value, validation.NewSchemaValidatorFromOpenAPI(&shallow))...)
	switch value := value.(type) {
	case []any:
		for i := 0; i < len(value) && node.Items != nil; i++ {
			errs = appendSchemaErrors(errs, path.Index(i), node.Items.Schema, value[i])
		}
	case map[string]any:
		for _, name := range slices.Sorted(maps.Keys(value)) {
			if property, ok := node.Properties[name]; ok {
				errs = appendSchemaErrors(errs, path.Child(name), &property, value[name])
			} else if node.AdditionalProperties != nil {
				errs = appendSchemaErrors(errs, path.Child(name), node.AdditionalProperties.Schema, value[name])
			}
		}
	}
	return errs
}
