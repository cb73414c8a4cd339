// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package resource

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/kube-openapi/pkg/common"
)

// CRD translates between the JSON documents of a kind that a CustomResourceDefinition describes and the kind's Go objects. Only
// pkg/registry/crd implements it, and only the server calls it. It is an interface so that a server without such kinds does not
// link that package.
type CRD interface {
	// Serves reports whether a version has an endpoint. The subresource is empty for the main endpoint.
	Serves(version, subresource string) bool
	// Selects reports whether a version has the field selector label.
	Selects(version, label string) bool
	// Definitions returns the OpenAPI schemas of the kind and its list in every version.
	Definitions(ref common.ReferenceCallback) map[string]common.OpenAPIDefinition
	// Decode decodes, prunes and defaults a request body. It returns the object even with a strict decoding error.
	Decode(decoder runtime.Decoder, data []byte, version string) (runtime.Object, *schema.GroupVersionKind, error)
	// Default adds the default values to a document.
	Default(document *unstructured.Unstructured)
	// FromDocument returns the Go object of a document.
	FromDocument(document *unstructured.Unstructured) (runtime.Object, error)
	// ToDocument returns the document of a Go object.
	ToDocument(object runtime.Object, version string) (*unstructured.Unstructured, error)
	// AppendJSON appends the encoding of ToDocument's result.
	AppendJSON(buffer []byte, object runtime.Object, version string) ([]byte, error)
}

// Rules are schema rules for a kind that is otherwise described by its Go type. Only pkg/registry/crd implements the interface.
type Rules interface {
	// Remember records the request body from which an object was decoded, so that the rules can tell an absent field from a zero.
	Remember(object runtime.Object, document *unstructured.Unstructured)
}
