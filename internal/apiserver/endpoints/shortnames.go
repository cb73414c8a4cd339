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

// withoutShortNames hides the ShortNames method of a storage.
type withoutShortNames struct{ resourceStorage }

var _ rest.CategoriesProvider = withoutShortNames{}

// Categories implements rest.CategoriesProvider, so that "kubectl get all" includes a renamed resource.
func (s withoutShortNames) Categories() []string {
	if provider, ok := s.resourceStorage.(rest.CategoriesProvider); ok {
		return provider.Categories()
	}
	return nil
}

// HideShortNames removes the short names from the resources of a renamed group, because kubectl warns if the host cluster uses
// the same short name. Storage that does not implement resourceStorage is left unchanged, because a wrapper would hide its other
// methods.
func HideShortNames(storage map[string]rest.Storage) {
	for name, s := range storage {
		if _, short := s.(rest.ShortNamesProvider); !short {
			continue
		}
		if e, ok := s.(resourceStorage); ok {
			storage[name] = withoutShortNames{e}
		}
	}
}
