// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package crdimport

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/pkg/apis/resource"
)

// source is a resource that a CustomResourceDefinition serves.
type source struct {
	resource resource.Resource
	// version is the version in which the objects are read.
	version   schema.GroupVersion
	hasStatus bool
	store     store
	// objects holds the converted objects, by storage key.
	objects map[string]runtime.Object
}

func (s *source) name() string { return s.resource.Plural + "." + s.version.Group }

// read sets s.objects. It fails if the objects can still change, or if the server would not return all of their content.
func (i *Importer) read(ctx context.Context, s *source) error {
	gvr := s.version.WithResource(s.resource.Plural)
	// Check before the list begins, so that it includes the last write.
	first, err := i.Host.Resource(gvr).List(ctx, metav1.ListOptions{Limit: 1})
	if err == nil && len(first.Items) > 0 {
		err = i.checkFrozen(ctx, s, &first.Items[0])
	}
	if err != nil {
		return err
	}
	s.objects = map[string]runtime.Object{}
	return i.forEach(ctx, gvr, func(original *unstructured.Unstructured) error {
		object, err := i.convert(s, original)
		if err != nil {
			return fmt.Errorf("object %s: %w", klog.KObj(original), err)
		}
		key, err := s.store.key(object)
		s.objects[key] = object
		return err
	})
}

// checkFrozen fails unless an admission policy denies changes to an object. A change after the import would be lost.
func (i *Importer) checkFrozen(ctx context.Context, s *source, object *unstructured.Unstructured) error {
	client := i.Host.Resource(s.version.WithResource(s.resource.Plural)).Namespace(object.GetNamespace())
	endpoints := [][]string{nil}
	if s.hasStatus {
		endpoints = append(endpoints, []string{"status"})
	}
	for _, subresource := range endpoints {
		_, err := client.Patch(ctx, object.GetName(), types.MergePatchType, []byte("{}"), metav1.PatchOptions{DryRun: []string{metav1.DryRunAll}}, subresource...)
		if err == nil {
			return errors.New("the cluster still accepts changes, which the import would miss: " +
				"deny writes to the resource and its subresources with a ValidatingAdmissionPolicy")
		}
		if !strings.Contains(err.Error(), "ValidatingAdmissionPolicy") {
			return fmt.Errorf("checking with a dry run that writes are denied: %w", err)
		}
	}
	return nil
}

// convert returns the server's form of an object. It fails if storing and reading that would lose or change a value.
func (i *Importer) convert(s *source, original *unstructured.Unstructured) (runtime.Object, error) {
	original.SetResourceVersion("")
	data, err := original.MarshalJSON()
	if err != nil {
		return nil, err
	}
	object, _, err := s.store.codec.Decode(data, nil, s.resource.New())
	if err != nil {
		return nil, err
	}
	if data, err = runtime.Encode(s.store.codec, object); err != nil {
		return nil, err
	}
	stored, _, err := s.store.codec.Decode(data, nil, s.resource.New())
	if err != nil {
		return nil, err
	}
	if s.resource.CRD != nil {
		data, err = s.resource.CRD.AppendJSON(nil, stored, s.version.Version)
	} else {
		data, err = runtime.Encode(i.Scheme.Codecs.LegacyCodec(s.version), stored)
	}
	if err != nil {
		return nil, err
	}
	var served map[string]any
	if err := json.Unmarshal(data, &served); err != nil {
		return nil, err
	}
	if path := firstLoss(original.Object, served, nil); path != nil {
		return nil, fmt.Errorf("the server would drop or change %s: build it with +pinnace:crd from the cluster's definition", path)
	}
	return object, nil
}

// firstLoss returns the path of a JSON value in want that got lacks or differs in, or nil. Additional fields are no loss.
func firstLoss(want, got any, path *field.Path) *field.Path {
	switch want := want.(type) {
	case map[string]any:
		got, ok := got.(map[string]any)
		if !ok {
			return path
		}
		for _, name := range slices.Sorted(maps.Keys(want)) {
			if loss := firstLoss(want[name], got[name], path.Child(name)); loss != nil {
				return loss
			}
		}
	case []any:
		got, ok := got.([]any)
		if !ok || len(got) != len(want) {
			return path
		}
		for n := range want {
			if loss := firstLoss(want[n], got[n], path.Index(n)); loss != nil {
				return loss
			}
		}
	default:
		if want != got {
			return path
		}
	}
	return nil
}
