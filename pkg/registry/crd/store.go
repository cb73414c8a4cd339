// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package crd

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"maps"
	"slices"

	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/objectmeta"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/registry/generic"
	genericregistry "k8s.io/apiserver/pkg/registry/generic/registry"
	"k8s.io/apiserver/pkg/storage"
)

// Configure makes a store enforce the CustomResourceDefinition, and store documents. Call it before CompleteWithOptions.
//
// The store's own strategies run after the status is reset, and validate only objects that conform to the schema. Its own table
// convertor, if any, replaces the printer columns. The fields of options.AttrFunc are added to the selectable fields.
func (k *Kind) Configure(store *genericregistry.Store, options *generic.StoreOptions) error {
	c, err := k.compile()
	if err != nil {
		return fmt.Errorf("%s: %w", store.DefaultQualifiedResource, err)
	}
	if options.AttrFunc == nil {
		options.AttrFunc = storage.DefaultClusterScopedAttr
		if store.CreateStrategy.NamespaceScoped() {
			options.AttrFunc = storage.DefaultNamespaceScopedAttr
		}
	}
	options.AttrFunc, store.PredicateFunc = c.withSelectableFields(options.AttrFunc), nil
	options.RESTOptions = optionsGetter{options.RESTOptions, k}
	store.CreateStrategy = createStrategy{store.CreateStrategy, c}
	store.UpdateStrategy = k.Subresource("", store.UpdateStrategy)
	if store.TableConvertor == nil {
		store.TableConvertor = tableConvertor{c}
	}
	return nil
}

// withSelectableFields adds the fields of all versions, because they share one watch cache. If two versions have the same field,
// its value comes from the hub.
func (c *compiled) withSelectableFields(next storage.AttrFunc) storage.AttrFunc {
	names := slices.DeleteFunc(slices.Sorted(maps.Keys(c.versions)), func(name string) bool { return name == c.hub.Version })
	names = slices.DeleteFunc(append(names, c.hub.Version), func(name string) bool { return len(c.versions[name].SelectableFields) == 0 })
	return func(object runtime.Object) (labels.Set, fields.Set, error) {
		labelSet, fieldSet, err := next(object)
		if err != nil {
			return nil, nil, err
		}
		for _, name := range names {
			document, err := c.document(withoutManagedFields(object), c.versions[name])
			if err != nil {
				return nil, nil, err
			}
			_, more, err := c.versions[name].attributes(document)
			if err != nil {
				return nil, nil, err
			}
			fieldSet = generic.MergeFieldsSets(fieldSet, more)
		}
		return labelSet, fieldSet, nil
	}
}

// tableConvertor shows the printer columns of the request's version.
type tableConvertor struct{ *compiled }

func (c tableConvertor) ConvertToTable(ctx context.Context, object, options runtime.Object) (*metav1.Table, error) {
	v, documents, items := c.versions[c.requestVersion(ctx)], &unstructured.UnstructuredList{}, []runtime.Object{object}
	if list, ok := object.(metav1.ListInterface); ok {
		documents.SetResourceVersion(list.GetResourceVersion())
		documents.SetContinue(list.GetContinue())
		documents.SetRemainingItemCount(list.GetRemainingItemCount())
		var err error
		if items, err = meta.ExtractList(object); err != nil {
			return nil, err
		}
	} else {
		documents.SetResourceVersion(objectMeta(object).ResourceVersion)
	}
	for _, item := range items {
		document, err := c.document(withoutManagedFields(item), v)
		if err != nil {
			return nil, err
		}
		documents.Items = append(documents.Items, *document)
	}
	table, err := v.table.ConvertToTable(ctx, documents, options)
	if err != nil {
		return nil, err
	}
	for i := range table.Rows {
		table.Rows[i].Object.Object = items[i]
	}
	return table, nil
}

// optionsGetter replaces the storage codec.
type optionsGetter struct {
	generic.RESTOptionsGetter
	kind *Kind
}

func (g optionsGetter) GetRESTOptions(resource schema.GroupResource, example runtime.Object) (generic.RESTOptions, error) {
	c, err := g.kind.compile()
	if err != nil {
		return generic.RESTOptions{}, err
	}
	options, err := g.RESTOptionsGetter.GetRESTOptions(resource, example)
	if err != nil {
		return options, err
	}
	config, stored := *options.StorageConfig, c.hub
	if config.EncodeVersioner != nil {
		stored, _ = config.EncodeVersioner.KindForGroupVersionKinds([]schema.GroupVersionKind{c.hub})
	}
	if _, _, err := g.kind.lookup(stored.Version); err != nil {
		return options, fmt.Errorf("the storage version: %w", err)
	}
	config.Codec = storageCodec{config.Codec, g.kind, stored.Version}
	options.StorageConfig = &config
	return options, nil
}

// storageCodec stores documents. The embedded codec reads everything else, such as protobuf from before the kind had a schema.
type storageCodec struct {
	runtime.Codec
	kind    *Kind
	version string
}

func (s storageCodec) Identifier() runtime.Identifier { return "document," + s.Codec.Identifier() }

func (s storageCodec) Encode(object runtime.Object, w io.Writer) error {
	encoded, err := s.kind.AppendJSON(nil, object, s.version)
	if err == nil {
		_, err = w.Write(append(encoded, '\n'))
	}
	return err
}

func (s storageCodec) Decode(data []byte, defaults *schema.GroupVersionKind, into runtime.Object) (runtime.Object, *schema.GroupVersionKind, error) {
	if !bytes.HasPrefix(data, []byte("{")) {
		return s.Codec.Decode(data, defaults, into)
	}
	document, err := parseBody(data)
	if err != nil {
		return nil, nil, err
	}
	kind := (&unstructured.Unstructured{Object: document}).GroupVersionKind()
	c, v, err := s.kind.lookup(kind.Version)
	if err != nil {
		return s.Codec.Decode(data, defaults, into)
	}
	metadata, _, err := v.coerce(document, objectmeta.ObjectMetaOptions{DropMalformedFields: true})
	if err != nil {
		return nil, &kind, err
	}
	metadata.Generation = max(metadata.Generation, 1)
	object, err := c.newHub(document, metadata, v.Name, nil)
	if err != nil {
		return nil, &kind, err
	}
	// Do not serve a document that Go code sees only in part: a view could not hide the rest.
	if problem := originOf(object).problem(); problem != nil {
		return nil, &kind, fmt.Errorf("stored %s %q: %w", kind.Kind, metadata.Name, problem)
	}
	if err := c.applyGoDefaults(object, v.Name); err != nil {
		return nil, &kind, err
	}
	if into == nil {
		return object, &kind, nil
	}
	assign(into, object)
	return into, &kind, nil
}
