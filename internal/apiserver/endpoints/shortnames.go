// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package endpoints

import "k8s.io/apiserver/pkg/registry/rest"

// resourceStorage combines the interfaces that generated storage implements and that the API installer looks for.
type resourceStorage interface {
	rest.StorageWithReadiness
	rest.Scoper
	rest.SingularNameProvider
	rest.StorageVersionProvider
	rest.StandardStorage
	rest.Patcher
	rest.MayReturnFullObjectDeleter
	rest.CorruptObjectDeleterProvider
	rest.ResetFieldsStrategy
}

// renamedStorage replaces the short names of a storage.
type renamedStorage struct {
	resourceStorage
	shortNames []string
}

var (
	_ rest.ShortNamesProvider = renamedStorage{}
	_ rest.CategoriesProvider = renamedStorage{}
)

// ShortNames implements rest.ShortNamesProvider.
func (s renamedStorage) ShortNames() []string { return s.shortNames }

// Categories implements rest.CategoriesProvider, so that "kubectl get all" includes a renamed resource.
func (s renamedStorage) Categories() []string {
	if provider, ok := s.resourceStorage.(rest.CategoriesProvider); ok {
		return provider.Categories()
	}
	return nil
}

// PrefixShortNames gives the resources of a renamed group short names of their own, such as "pds" for "ds", because kubectl warns
// if the host cluster uses the same short name. Storage that does not implement resourceStorage is left unchanged, because a
// wrapper would hide its other methods.
func PrefixShortNames(storage map[string]rest.Storage) {
	for name, s := range storage {
		native, hasShortNames := s.(rest.ShortNamesProvider)
		resource, isResource := s.(resourceStorage)
		if !hasShortNames || !isResource {
			continue
		}
		renamed := renamedStorage{resourceStorage: resource}
		for _, short := range native.ShortNames() {
			renamed.shortNames = append(renamed.shortNames, "p"+short)
		}
		storage[name] = renamed
	}
}
