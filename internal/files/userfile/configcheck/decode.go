// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package configcheck finds the mistakes in a security configuration that k8s.io/apiserver ignores, or reports without their
// place. Each error names its entry.
package configcheck

import (
	"encoding/json/v2"
	"errors"
	"fmt"
	"reflect"
	"strconv"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/apis/apiserver/install"
	auditinstall "k8s.io/apiserver/pkg/apis/audit/install"
	"sigs.k8s.io/yaml"
)

// Decode strictly decodes a configuration of k8s.io/apiserver, and applies its defaults. T is the internal version of the kind.
func Decode[T any](content []byte) (*T, error) {
	kind := reflect.TypeFor[T]().Name()
	// The decoder's own error would quote the whole file.
	var meta metav1.TypeMeta
	if yaml.Unmarshal(content, &meta) != nil || meta.Kind == "" || meta.GroupVersionKind().Version == "" {
		return nil, errors.New("apiVersion or kind is missing or invalid")
	}
	scheme := runtime.NewScheme()
	install.Install(scheme)
	auditinstall.Install(scheme)
	versioned, err := scheme.New(meta.GroupVersionKind())
	if err != nil {
		return nil, fmt.Errorf("apiVersion %q has no kind %q; this file must have the kind %s", meta.APIVersion, meta.Kind, kind)
	}
	decoded, err := runtime.Decode(serializer.NewCodecFactory(scheme, serializer.EnableStrict).UniversalDecoder(), content)
	if strict, ok := runtime.AsStrictDecodingError(err); ok {
		return nil, errors.Join(strict.Errors()...)
	}
	if err != nil {
		return nil, locate(err, content, versioned)
	}
	configuration, ok := any(decoded).(*T)
	if !ok {
		return nil, fmt.Errorf("kind must be %s, found %s", kind, meta.Kind)
	}
	return configuration, nil
}

// locate adds the entry to an error about the type of a value. The Kubernetes decoder omits the indexes of lists.
func locate(err error, content []byte, into runtime.Object) error {
	converted, _ := yaml.YAMLToJSON(content) // Decode has parsed it
	mismatch, ok := errors.AsType[*json.SemanticError](json.Unmarshal(converted, into))
	if !ok {
		return err
	}
	var path *field.Path
	for token := range mismatch.JSONPointer.Tokens() {
		if index, err := strconv.Atoi(token); err == nil {
			path = path.Index(index)
		} else {
			path = path.Child(token)
		}
	}
	return fmt.Errorf("%s: %w", path, err)
}
