// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package crd

import (
	"bytes"
	"context"

	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/defaulting"
	"k8s.io/apimachinery/pkg/api/operation"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/registry/rest"

	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

// Subresource wraps the update strategy of a subresource that writes the whole object. For "status", only the status can change.
// Call it after Configure has succeeded.
func (k *Kind) Subresource(name string, next rest.RESTUpdateStrategy) rest.RESTUpdateStrategy {
	c, _ := k.compile()
	return updateStrategy{next, c, name}
}

// createStrategy runs the strategy of a custom resource on the document, and then the embedded strategy on the Go object.
type createStrategy struct {
	rest.RESTCreateStrategy
	c *compiled
}

var _ rest.DeclarativeValidationStrategy = createStrategy{}

func (s createStrategy) PrepareForCreate(ctx context.Context, object runtime.Object) {
	v := s.c.versions[s.c.requestVersion(ctx)]
	s.c.edit(object, v, nil, func(document *unstructured.Unstructured) error {
		v.main.PrepareForCreate(ctx, document)
		return nil
	})
	keepOrigin(object, func() { s.RESTCreateStrategy.PrepareForCreate(ctx, object) })
	if !s.c.unchanged(object, originOf(object)) {
		s.c.edit(object, v, nil, func(*unstructured.Unstructured) error { return nil })
	}
}

func (s createStrategy) Validate(ctx context.Context, object runtime.Object) field.ErrorList {
	v := s.c.versions[s.c.requestVersion(ctx)]
	return s.c.validate(object, v, func(document *unstructured.Unstructured) field.ErrorList { return v.main.Validate(ctx, document) })
}

// ValidateDeclaratively is the last step of validation, so it can run the embedded strategy only if all else is valid.
func (s createStrategy) ValidateDeclaratively(
	ctx context.Context, object, old runtime.Object, errs field.ErrorList, op operation.Type, config rest.DeclarativeValidationConfig,
) field.ErrorList {
	if len(errs) > 0 {
		return strategy.TruncateErrors(errs)
	}
	return declarative{s.RESTCreateStrategy}.ValidateDeclaratively(ctx, object, old, s.RESTCreateStrategy.Validate(ctx, object), op, config)
}

func (s createStrategy) DeclarativeValidationConfig(ctx context.Context, object, old runtime.Object) rest.DeclarativeValidationConfig {
	return declarative{s.RESTCreateStrategy}.DeclarativeValidationConfig(ctx, object, old)
}

func (s createStrategy) WarningsOnCreate(ctx context.Context, object runtime.Object) []string {
	// The warnings of custom resources are about metadata, so they need no document.
	return append(s.c.versions[s.c.hub.Version].main.WarningsOnCreate(ctx, object), s.RESTCreateStrategy.WarningsOnCreate(ctx, object)...)
}

// updateStrategy is like createStrategy, for the updates through one endpoint.
type updateStrategy struct {
	rest.RESTUpdateStrategy
	c           *compiled
	subresource string
}

var _ rest.DeclarativeValidationStrategy = updateStrategy{}

func (s updateStrategy) upstream(ctx context.Context) (*version, rest.RESTUpdateStrategy) {
	v := s.c.versions[s.c.requestVersion(ctx)]
	if s.subresource == "status" && v.status != nil {
		return v, v.status
	}
	return v, v.main
}

// AllowUnconditionalUpdate is true only for a Scale, as for a custom resource.
func (updateStrategy) AllowUnconditionalUpdate(ctx context.Context) bool {
	info, ok := request.RequestInfoFrom(ctx)
	return ok && info.Subresource == "scale"
}

func (s updateStrategy) PrepareForUpdate(ctx context.Context, object, old runtime.Object) {
	v, upstream := s.upstream(ctx)
	oldDocument, oldErr := s.c.document(withoutManagedFields(old), v)
	// prepare resets the fields that the endpoint cannot change, and sets the generation.
	prepare := func(document *unstructured.Unstructured) error {
		if oldErr == nil {
			document.SetGeneration(oldDocument.GetGeneration())
			upstream.PrepareForUpdate(ctx, document, oldDocument)
		}
		return oldErr
	}
	// In another subresource, the embedded strategy decides which fields can change.
	if s.subresource == "" || s.subresource == "status" {
		s.c.edit(object, v, old, prepare)
	}
	keepOrigin(object, func() { s.RESTUpdateStrategy.PrepareForUpdate(ctx, object, old) })
	if (s.subresource == "" || s.subresource == "status") && s.c.unchanged(object, originOf(object)) {
		return
	}
	s.c.edit(object, v, old, func(document *unstructured.Unstructured) error {
		prepared := document.DeepCopy()
		err := prepare(prepared)
		document.SetGeneration(prepared.GetGeneration())
		return err
	})
}

func (s updateStrategy) ValidateUpdate(ctx context.Context, object, old runtime.Object) field.ErrorList {
	v, upstream := s.upstream(ctx)
	oldDocument, err := s.c.document(withoutManagedFields(old), v)
	if err != nil {
		return field.ErrorList{field.InternalError(nil, err)}
	}
	return s.c.validate(object, v, func(document *unstructured.Unstructured) field.ErrorList {
		return upstream.ValidateUpdate(ctx, document, oldDocument)
	})
}

func (s updateStrategy) ValidateDeclaratively(
	ctx context.Context, object, old runtime.Object, errs field.ErrorList, op operation.Type, config rest.DeclarativeValidationConfig,
) field.ErrorList {
	if len(errs) > 0 {
		return strategy.TruncateErrors(errs)
	}
	return declarative{s.RESTUpdateStrategy}.ValidateDeclaratively(ctx, object, old, s.RESTUpdateStrategy.ValidateUpdate(ctx, object, old), op, config)
}

func (s updateStrategy) DeclarativeValidationConfig(ctx context.Context, object, old runtime.Object) rest.DeclarativeValidationConfig {
	return declarative{s.RESTUpdateStrategy}.DeclarativeValidationConfig(ctx, object, old)
}

func (s updateStrategy) WarningsOnUpdate(ctx context.Context, object, old runtime.Object) []string {
	_, upstream := s.upstream(ctx)
	return append(upstream.WarningsOnUpdate(ctx, object, old), s.RESTUpdateStrategy.WarningsOnUpdate(ctx, object, old)...)
}

// declarative forwards to a strategy's declarative validation, if it has one.
type declarative struct{ strategy runtime.ObjectTyper }

func (d declarative) ValidateDeclaratively(
	ctx context.Context, object, old runtime.Object, errs field.ErrorList, op operation.Type, config rest.DeclarativeValidationConfig,
) field.ErrorList {
	if next, ok := d.strategy.(rest.DeclarativeValidationStrategy); ok {
		return next.ValidateDeclaratively(ctx, object, old, errs, op, config)
	}
	return errs
}

func (d declarative) DeclarativeValidationConfig(ctx context.Context, object, old runtime.Object) rest.DeclarativeValidationConfig {
	if next, ok := d.strategy.(rest.DeclarativeValidationStrategy); ok {
		return next.DeclarativeValidationConfig(ctx, object, old)
	}
	return rest.DeclarativeValidationConfig{}
}

// validate checks an object's document. It reports a value that the Go type cannot hold only if the schema allows it.
func (c *compiled) validate(object runtime.Object, v *version, check func(*unstructured.Unstructured) field.ErrorList) field.ErrorList {
	o := originOf(object)
	if o != nil && o.fatal != nil && (o.body == nil || o.fatal.Field == "kind" || o.fatal.Field == "apiVersion") {
		return field.ErrorList{o.fatal}
	}
	document, err := c.document(withoutManagedFields(object), v)
	if err != nil {
		return field.ErrorList{field.Invalid(nil, field.OmitValueType{}, err.Error())}
	}
	errs := check(document)
	if problem := o.problem(); len(errs) == 0 && problem != nil {
		return field.ErrorList{problem}
	}
	return errs
}

// edit changes the document of an object that is being written, and decodes the object again. old may be nil. After an error, the
// object fails validation.
func (c *compiled) edit(object runtime.Object, v *version, old runtime.Object, modify func(*unstructured.Unstructured) error) {
	if o := originOf(object); o != nil && o.fatal != nil {
		return
	}
	if err := c.tryEdit(object, v, old, modify); err != nil {
		(&origin{name: c.hub.Kind, version: v.Name, fatal: field.Invalid(nil, field.OmitValueType{}, err.Error())}).attach(object)
	}
}

func (c *compiled) tryEdit(object runtime.Object, v *version, old runtime.Object, modify func(*unstructured.Unstructured) error) error {
	body, err := c.writtenBody(object, v, old)
	if err != nil {
		return err
	}
	document, err := c.complete(body, withoutManagedFields(object), v.Name)
	if err != nil {
		return err
	}
	if err := modify(document); err != nil {
		return err
	}
	edited := shallowCopy(object)
	if c.hasBody(object, document, v) {
		*objectMeta(edited) = metav1.ObjectMeta{}
		metadata, _ := document.Object["metadata"].(map[string]any)
		err = runtime.DefaultUnstructuredConverter.FromUnstructured(metadata, objectMeta(edited))
	} else {
		edited, err = c.fromDocument(document, v)
	}
	if err != nil {
		return err
	}
	objectMeta(edited).ManagedFields = objectMeta(object).ManagedFields
	assign(object, edited)
	return nil
}

// hasBody reports whether decoding a document would change only the metadata of an object, which is so after most edits.
func (c *compiled) hasBody(object runtime.Object, document *unstructured.Unstructured, v *version) bool {
	o := originOf(object)
	if o == nil || o.version != v.Name || c.types[v.Name] != c.types[c.hub.Version] {
		return false
	}
	encoded, err := encodeBody(document.Object)
	return err == nil && bytes.Equal(encoded, o.body) && c.unchanged(object, o)
}

// writtenBody is like body, but takes more care with the changes of Go code. A value that was copied from the old object keeps its
// spelling, a false or 0 is not replaced by a default, and new fields get their defaults.
func (c *compiled) writtenBody(object runtime.Object, v *version, old runtime.Object) (map[string]any, error) {
	if encoded := c.verbatim(object, v); encoded != nil {
		return parseBody(encoded)
	}
	spelling, changes := []byte("{}"), change{schema: v.structural}
	if old != nil {
		if o := originOf(old); c.describes(o, v.Name) {
			replacement, err := c.respell(object, v.Name, o.body, change{})
			if err != nil {
				return nil, err
			}
			spelling, changes.replacement = o.body, replacement
		}
	}
	var body map[string]any
	var err error
	if o := originOf(object); c.describes(o, v.Name) {
		body, err = c.respell(object, v.Name, o.body, changes)
	} else if changes.replacement != nil {
		body, err = c.respell(object, v.Name, spelling, changes)
	} else {
		body, err = c.render(object, v.Name)
	}
	if err == nil {
		spelling, err = encodeBody(body)
	}
	if err != nil {
		return nil, err
	}
	// An explicit zero is wrong for a pointer that became nil. The Go type shows the difference, so a second pass removes it.
	if body, err = c.respell(object, v.Name, spelling, change{}); err != nil {
		return nil, err
	}
	v.prune(body, false)
	defaulting.Default(body, v.structural)
	return body, nil
}
