// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package crd

import (
	"cmp"
	"fmt"

	structuralschema "k8s.io/apiextensions-apiserver/pkg/apiserver/schema"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/defaulting"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/objectmeta"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/pruning"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer/json"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

// Decode implements resource.CRD.
func (k *Kind) Decode(decoder runtime.Decoder, data []byte, version string) (runtime.Object, *schema.GroupVersionKind, error) {
	c, v, err := k.lookup(version)
	if err != nil {
		return nil, nil, err
	}
	document := &unstructured.Unstructured{}
	_, kind, err := decoder.Decode(data, nil, document)
	var strictErrs []error
	if strict, ok := runtime.AsStrictDecodingError(err); ok {
		strictErrs = strict.Errors()
	} else if err != nil {
		return nil, kind, err
	}
	serializer, isJSON := decoder.(*json.Serializer)
	metadata, unknown, err := v.coerce(document.Object, objectmeta.ObjectMetaOptions{ReturnUnknownFieldPaths: isJSON && serializer.IsStrict()})
	if err != nil {
		return nil, kind, err
	}
	// A custom resource of the wrong kind fails validation, unless the handler rejects its apiVersion first.
	var fatal *field.Error
	if apiVersion := c.hub.Group + "/" + version; document.GetKind() != c.hub.Kind {
		unknown, fatal = nil, field.Invalid(field.NewPath("kind"), document.GetKind(), "must be "+c.hub.Kind)
	} else if document.GetAPIVersion() != apiVersion {
		unknown, fatal = nil, field.Invalid(field.NewPath("apiVersion"), document.GetAPIVersion(), "must be "+apiVersion)
	}
	object, err := c.newHub(document.Object, metadata, version, fatal)
	if err != nil {
		return nil, kind, err
	}
	// A default can add metadata to an embedded resource, which is pruned only when the object is read from storage.
	if !v.embedsResources {
		c.shareOrigin(originOf(object), v)
	}
	if err := c.applyGoDefaults(object, version); err != nil {
		return nil, kind, err
	}
	for _, path := range unknown {
		strictErrs = append(strictErrs, fmt.Errorf(`unknown field "%s"`, path))
	}
	if len(strictErrs) > 0 {
		return object, kind, runtime.NewStrictDecodingError(strictErrs)
	}
	return object, kind, nil
}

// coerce prunes and defaults a document, and returns its metadata and the paths of the pruned fields.
func (v *version) coerce(document map[string]any, options objectmeta.ObjectMetaOptions) (*metav1.ObjectMeta, []string, error) {
	metadata, found, unknown, err := objectmeta.GetObjectMetaWithOptions(document, options)
	if err != nil {
		return nil, nil, err
	}
	if !found {
		metadata = &metav1.ObjectMeta{}
	}
	unknown = append(unknown, v.prune(document, options.ReturnUnknownFieldPaths)...)
	if v.embedsResources {
		err, embedded := objectmeta.CoerceWithOptions(nil, document, v.structural, false, objectmeta.CoerceOptions{
			DropInvalidFields: options.DropMalformedFields, ReturnUnknownFieldPaths: options.ReturnUnknownFieldPaths,
		})
		if err != nil {
			return nil, nil, err
		}
		unknown = append(unknown, embedded...)
	}
	defaulting.Default(document, v.structural)
	return metadata, unknown, nil
}

func (v *version) prune(document map[string]any, track bool) []string {
	unknown := pruning.PruneWithOptions(document, v.structural, true, structuralschema.UnknownFieldPathOptions{TrackUnknownFieldPaths: track})
	defaulting.PruneNonNullableNullsWithoutDefaults(document, v.structural)
	return unknown
}

// newHub returns the Go object of a document, with the document as its origin. fatal may be nil.
func (c *compiled) newHub(document map[string]any, metadata *metav1.ObjectMeta, version string, fatal *field.Error) (runtime.Object, error) {
	body, err := encodeBody(document)
	if err != nil {
		return nil, err
	}
	object, o := c.decode(body, metadata, version)
	o.kind, o.fatal = c, cmp.Or(fatal, o.fatal)
	return object, c.adopt(object, o)
}

// adopt ties a decoded object to its origin, and normalizes it.
func (c *compiled) adopt(object runtime.Object, o *origin) (err error) {
	o.attach(object)
	if c.normalize != nil && o.problem() == nil {
		keepOrigin(object, func() { err = c.normalize(object) })
	}
	return err
}

// applyGoDefaults calls the SetDefaults functions of a version's Go type.
func (c *compiled) applyGoDefaults(object runtime.Object, version string) error {
	if originOf(object).fatal != nil {
		return nil
	}
	tie := *typeMeta(object)
	versioned, err := c.convert(object, version)
	if err != nil {
		return err
	}
	c.scheme.Default(versioned)
	defaulted, err := c.convert(versioned, c.hub.Version)
	if err == nil {
		*typeMeta(defaulted) = tie
		assign(object, defaulted)
	}
	return err
}

// Default implements resource.CRD. It leaves an error to the conversion that follows it.
func (k *Kind) Default(document *unstructured.Unstructured) {
	c, v, err := k.lookup(document.GroupVersionKind().Version)
	if err != nil {
		return
	}
	defaulting.Default(document.Object, v.structural)
	object, err := k.FromDocument(document)
	if err != nil || c.applyGoDefaults(object, v.Name) != nil || c.unchanged(object, originOf(object)) {
		return
	}
	if defaulted, err := c.document(object, v); err == nil {
		document.Object = defaulted.Object
	}
}

// FromDocument implements resource.CRD.
func (k *Kind) FromDocument(document *unstructured.Unstructured) (runtime.Object, error) {
	c, v, err := k.lookup(document.GroupVersionKind().Version)
	if err != nil {
		return nil, err
	}
	return c.fromDocument(document, v)
}

func (c *compiled) fromDocument(document *unstructured.Unstructured, v *version) (runtime.Object, error) {
	var fatal *field.Error
	metadata, found, err := objectmeta.GetObjectMeta(document.Object, false)
	if err != nil {
		// Leave the error to validation, because the field manager would turn it into an internal error.
		fatal = field.Invalid(field.NewPath("metadata"), field.OmitValueType{}, err.Error())
		metadata, found, err = objectmeta.GetObjectMeta(document.Object, true)
	}
	if err != nil || !found {
		metadata = &metav1.ObjectMeta{}
	}
	return c.newHub(document.Object, metadata, v.Name, fatal)
}
