// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package crd

import (
	"encoding/json"
	"fmt"
	"hash/maphash"
	"maps"
	"reflect"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

// goTypes translates between documents and the Go objects of one kind. A "body" is a document without apiVersion, kind and
// metadata; the Go object alone holds the metadata.
type goTypes struct {
	scheme *runtime.Scheme
	hub    schema.GroupVersionKind
	// types has an entry for every version. A version whose type has the same fields as the hub's gets the hub's type.
	types map[string]reflect.Type
	seed  maphash.Seed
}

func newGoTypes(install func(*runtime.Scheme, schema.GroupVersion) error, hub schema.GroupVersionKind) (goTypes, error) {
	t := goTypes{scheme: runtime.NewScheme(), hub: hub, types: map[string]reflect.Type{}, seed: maphash.MakeSeed()}
	if err := install(t.scheme, hub.GroupVersion()); err != nil {
		return t, err
	}
	hubType, ok := t.scheme.AllKnownTypes()[hub]
	if !ok {
		return t, fmt.Errorf("no Go type is registered for %s", hub)
	}
	for kind, goType := range t.scheme.AllKnownTypes() {
		if kind.GroupKind() != hub.GroupKind() || kind.Version == runtime.APIVersionInternal {
			continue
		}
		object := reflect.New(goType).Interface().(runtime.Object)
		if typeMeta(object) == nil || objectMeta(object) == nil {
			return t, fmt.Errorf("%s must embed metav1.TypeMeta and metav1.ObjectMeta", goType)
		}
		if goType.ConvertibleTo(hubType) {
			goType = hubType
		}
		t.types[kind.Version] = goType
	}
	return t, nil
}

func (t goTypes) newObject(version string) runtime.Object {
	return reflect.New(t.types[version]).Interface().(runtime.Object)
}

// convert returns the object in the Go type of a version. The result may be the object itself.
func (t goTypes) convert(object runtime.Object, version string) (runtime.Object, error) {
	if reflect.TypeOf(object).Elem() == t.types[version] {
		return object, nil
	}
	converted := t.newObject(version)
	if err := t.scheme.Convert(object, converted, nil); err != nil {
		return nil, fmt.Errorf("converting to version %s: %w", version, err)
	}
	*typeMeta(converted) = metav1.TypeMeta{}
	return converted, nil
}

// decode returns the hub object of a body, and its origin, which is not yet attached. The origin records any error, so that
// validation can report the violations of the schema first.
func (t goTypes) decode(body []byte, metadata *metav1.ObjectMeta, version string) (runtime.Object, *origin) {
	o, versioned := &origin{name: t.hub.Kind, version: version, body: body}, t.newObject(version)
	if utiljson.Unmarshal(body, versioned) != nil {
		// An error can stop the decoder. Decode the fields separately, so that admission sees those that the endpoint keeps.
		var fields map[string]json.RawMessage
		_ = json.Unmarshal(body, &fields) // a body is a JSON object
		versioned = t.newObject(version)
		for _, name := range slices.Sorted(maps.Keys(fields)) {
			one, _ := json.Marshal(map[string]json.RawMessage{name: fields[name]})
			if err := utiljson.Unmarshal(one, versioned); err != nil && o.misfit == nil {
				o.misfit = t.locateMisfit(version, name, fields[name], err)
			}
		}
	}
	*objectMeta(versioned) = *metadata
	object, err := t.convert(versioned, t.hub.Version)
	if err == nil {
		o.sum, err = t.checksum(object)
	}
	if err != nil {
		object, o.fatal = t.newObject(t.hub.Version), field.Invalid(nil, field.OmitValueType{}, err.Error())
		*objectMeta(object) = *metadata
	}
	return object, o
}

// checksum covers everything in an object but its metadata.
func (t goTypes) checksum(object runtime.Object) (uint64, error) {
	var hash maphash.Hash
	hash.SetSeed(t.seed)
	err := json.NewEncoder(&hash).Encode(withoutMetadata(object))
	return hash.Sum64(), err
}

// unchanged reports whether an object still is what its origin, which may be nil, was decoded to.
func (t goTypes) unchanged(object runtime.Object, o *origin) bool {
	if o == nil {
		return false
	}
	sum, err := t.checksum(object)
	return o.fatal != nil || (err == nil && sum == o.sum)
}

// render returns the body of an object as the Go type of a version encodes it.
func (t goTypes) render(object runtime.Object, version string) (map[string]any, error) {
	versioned, err := t.convert(object, version)
	if err != nil {
		return nil, err
	}
	encoded, err := json.Marshal(withoutMetadata(versioned))
	if err != nil {
		return nil, err
	}
	body, err := parseBody(encoded)
	delete(body, "metadata")
	return body, err
}

// respell returns the body of an object in the spelling of another body of the same version. c may set replacement and schema.
func (t goTypes) respell(object runtime.Object, version string, spelling []byte, c change) (map[string]any, error) {
	decoded, _ := t.decode(spelling, objectMeta(object).DeepCopy(), version)
	var err error
	if c.document, err = parseBody(spelling); err != nil {
		return nil, err
	}
	if c.before, err = t.render(decoded, version); err != nil {
		return nil, err
	}
	if c.after, err = t.render(object, version); err != nil {
		return nil, err
	}
	return c.apply().(map[string]any), nil
}

// describes reports whether an origin, which may be nil, has the fields of a version.
func (t goTypes) describes(o *origin, version string) bool {
	return o != nil && t.types[o.version] == t.types[version]
}

// metadata returns an object's metadata in a version. A conversion may keep data in annotations.
func (t goTypes) metadata(object runtime.Object, version string) (*metav1.ObjectMeta, error) {
	if t.types[version] == t.types[t.hub.Version] {
		return objectMeta(object), nil
	}
	if o := originOf(object); o != nil && o.fatal != nil {
		return objectMeta(object), nil
	}
	versioned, err := t.convert(object, version)
	if err != nil {
		return nil, err
	}
	return objectMeta(versioned), nil
}

// complete turns the body of an object into its document.
func (t goTypes) complete(body map[string]any, object runtime.Object, version string) (*unstructured.Unstructured, error) {
	metadata, err := t.metadata(object, version)
	if err != nil {
		return nil, err
	}
	document := &unstructured.Unstructured{Object: body}
	document.SetGroupVersionKind(t.hub.GroupKind().WithVersion(version))
	body["metadata"], err = runtime.DefaultUnstructuredConverter.ToUnstructured(metadata)
	return document, err
}

func encodeBody(document map[string]any) ([]byte, error) {
	body := map[string]any{}
	maps.Copy(body, document)
	delete(body, "apiVersion")
	delete(body, "kind")
	delete(body, "metadata")
	return json.Marshal(body)
}

func parseBody(encoded []byte) (map[string]any, error) {
	var body map[string]any
	err := utiljson.Unmarshal(encoded, &body)
	return body, err
}

func assign(to, from runtime.Object) { reflect.ValueOf(to).Elem().Set(reflect.ValueOf(from).Elem()) }

func shallowCopy(object runtime.Object) runtime.Object {
	copied := reflect.New(reflect.TypeOf(object).Elem()).Interface().(runtime.Object)
	assign(copied, object)
	return copied
}

func withoutMetadata(object runtime.Object) runtime.Object {
	copied := shallowCopy(object)
	*typeMeta(copied), *objectMeta(copied) = metav1.TypeMeta{}, metav1.ObjectMeta{}
	return copied
}

// withoutManagedFields leaves out the largest part of the metadata, which no rule, column or selector needs.
func withoutManagedFields(object runtime.Object) runtime.Object {
	copied := shallowCopy(object)
	objectMeta(copied).ManagedFields = nil
	return copied
}
