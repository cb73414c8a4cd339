// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"net/http"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer/protobuf"
)

// An object is a DaemonSet or CSR as its clients know it.
type object struct {
	side    *side
	subject subject
	name    string
	// node holds the key and request of a CSR.
	node nodeRequest
	// response is the body of the latest response, from which an update starts.
	response []byte
	changes  int
}

func (o *object) collection() string {
	if o.subject == csr {
		return o.side.issuer.path()
	}
	return o.side.groups.daemonSets(metav1.NamespaceDefault)
}

func (o *object) path() string { return o.collection() + "/" + o.name }

// encode returns a value as protobuf, in the side's API group.
func (o *object) encode(value runtime.Object) ([]byte, error) {
	kinds, _, err := o.side.scheme.ObjectKinds(value)
	if err != nil {
		return nil, err
	}
	value.GetObjectKind().SetGroupVersionKind(kinds[0])
	return runtime.Encode(protobuf.NewSerializer(o.side.scheme, o.side.scheme), value)
}

type apiObject interface {
	runtime.Object
	metav1.Object
}

// update decodes the latest response into value and calls change. Like client-go, it then sends the whole object as protobuf, with
// its resourceVersion and managedFields.
func (o *object) update(value apiObject, subresource, manager string, change func() error) (request, error) {
	if err := runtime.DecodeInto(o.side.decoder, o.response, value); err != nil {
		return request{}, fmt.Errorf("decoding %s: %w", o.name, err)
	}
	if err := change(); err != nil {
		return request{}, err
	}
	if o.side.projected && o.subject != csr {
		value.SetResourceVersion("") // the latest response is out of date
	}
	body, err := o.encode(value)
	return request{method: http.MethodPut, path: o.path() + subresource + "?fieldManager=" + manager,
		contentType: protobufType, accept: protobufType, body: body}, err
}

func get(accept string) func(*object) (request, error) {
	return func(o *object) (request, error) {
		return request{method: http.MethodGet, path: o.path(), accept: accept}, nil
	}
}

// remove is "kubectl delete".
func remove(o *object) (request, error) {
	return request{method: http.MethodDelete, path: o.path(), contentType: jsonType, accept: jsonType, body: []byte(`{"propagationPolicy":"Background"}`)}, nil
}
