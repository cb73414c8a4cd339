// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package crd

import (
	"context"
	"fmt"
	"maps"
	"slices"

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
