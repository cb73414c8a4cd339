// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package endpoints

import "k8s.io/apiserver/pkg/registry/rest"

// endpoint is all that the library asks of the endpoint of a resource.
type endpoint interface {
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

// nameless is an endpoint without short names.
type nameless struct{ endpoint }

var _ rest.CategoriesProvider = nameless{}

// Categories implements rest.CategoriesProvider: "kubectl get all" shows a renamed kind beside the cluster's own.
func (n nameless) Categories() []string {
	if provider, ok := n.endpoint.(rest.CategoriesProvider); ok {
		return provider.Categories()
	}
	return nil
}

// HideShortNames leaves them to the cluster's own kinds, for a group that is served beside those: kubectl warns whoever uses a name
// that two kinds have. An endpoint that can do less than those of the generator keeps its names, rather than lose what it can do.
func HideShortNames(storage map[string]rest.Storage) {
	for name, s := range storage {
		if _, short := s.(rest.ShortNamesProvider); !short {
			continue
		}
		if e, ok := s.(endpoint); ok {
			storage[name] = nameless{e}
		}
	}
}
