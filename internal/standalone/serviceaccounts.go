// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package standalone

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/apiserver/pkg/storage/storagebackend"

	"github.com/pinnace-io/pinnace/internal/kube/storageargs"
	standaloneregistry "github.com/pinnace-io/pinnace/internal/standalone/registry"
	"github.com/pinnace-io/pinnace/pkg/apis/resource"
	"github.com/pinnace-io/pinnace/pkg/registry"
)

const serviceAccounts = "serviceaccounts"

// WithoutServiceAccounts returns groups without ServiceAccounts, for a server whose test kinds bring kube-apiserver's.
func WithoutServiceAccounts(groups []registry.Group) []registry.Group {
	groups = slices.Clone(groups)
	if at := slices.IndexFunc(groups, isCoreGroup); at >= 0 {
		groups[at] = CoreWithoutServiceAccounts()
	}
	return groups
}

func isCoreGroup(group registry.Group) bool { return group.Name == corev1.GroupName }

func coreGroup() registry.Group {
	groups := standaloneregistry.Groups()
	return groups[slices.IndexFunc(groups, isCoreGroup)]
}

// CoreWithoutServiceAccounts returns the core group that WithoutServiceAccounts puts in.
func CoreWithoutServiceAccounts() registry.Group {
	core := coreGroup()
	core.Resources = slices.DeleteFunc(core.Resources, func(r resource.Resource) bool { return r.Plural == serviceAccounts })
	core.Storage = storageWithoutServiceAccounts
	return core
}

func storageWithoutServiceAccounts(deps registry.Deps) (map[string]rest.Storage, error) {
	deps.RESTOptions = skipServiceAccounts{deps.RESTOptions}
	endpoints, err := coreGroup().Storage(deps)
	delete(endpoints, serviceAccounts)
	return endpoints, err
}

// skipServiceAccounts opens no storage for ServiceAccounts, so that their keys get no second watch cache.
type skipServiceAccounts struct{ generic.RESTOptionsGetter }

// GetRESTOptions implements generic.RESTOptionsGetter.
func (s skipServiceAccounts) GetRESTOptions(r schema.GroupResource, example runtime.Object) (generic.RESTOptions, error) {
	if r.Resource != serviceAccounts {
		return s.RESTOptionsGetter.GetRESTOptions(r, example)
	}
	return generic.RESTOptions{
		StorageConfig: &storagebackend.ConfigForResource{GroupResource: r}, ResourcePrefix: r.Resource, Decorator: storageargs.Fixed(nil),
	}, nil
}
