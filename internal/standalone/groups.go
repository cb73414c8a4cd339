// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package standalone holds the kinds that standalone mode adds to those of pkg/registry. It serves ServiceAccounts unless the
// test kinds bring kube-apiserver's, and webhook configurations only together with custom resources.
//
// They are declared and generated like the kinds in pkg/apis and pkg/registry, but in a tree of their own.
package standalone

import (
	"errors"
	"maps"
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/registry/rest"

	"github.com/pinnace-io/pinnace/internal/standalone/generated/openapi"
	optional "github.com/pinnace-io/pinnace/internal/standalone/registry"
	"github.com/pinnace-io/pinnace/pkg/registry"
)

// AddTo returns groups with the optional kinds added. Those of the core group join that group.
func AddTo(groups []registry.Group) []registry.Group { return add(groups, optional.Groups()) }

// AddWebhooksTo is like AddTo, but leaves out ServiceAccounts.
func AddWebhooksTo(groups []registry.Group) []registry.Group {
	return add(groups, slices.DeleteFunc(optional.Groups(), func(group registry.Group) bool { return group.Name == "" }))
}

// AddServiceAccountsTo is like AddTo, but leaves out webhook configurations.
func AddServiceAccountsTo(groups []registry.Group) []registry.Group {
	return add(groups, slices.DeleteFunc(optional.Groups(), func(group registry.Group) bool { return group.Name != "" }))
}

func add(groups, additions []registry.Group) []registry.Group {
	groups = slices.Clone(groups)
	for _, added := range additions {
		if at := slices.IndexFunc(groups, func(g registry.Group) bool { return g.Name == added.Name }); at >= 0 && added.Name == "" {
			groups[at] = union{groups[at], added}.group()
		} else {
			added.Definitions = openapi.GetOpenAPIDefinitions
			groups = append(groups, added)
		}
	}
	return groups
}

// Provides reports whether the storage function of a group comes from AddTo.
func Provides(group registry.Group) bool {
	return slices.ContainsFunc(AddTo(registry.Groups()), func(ours registry.Group) bool {
		return reflect.ValueOf(ours.Storage).Pointer() == reflect.ValueOf(group.Storage).Pointer()
	})
}

// union holds two declarations of one API group that have different kinds.
type union struct{ base, added registry.Group }

func (u union) group() registry.Group {
	group := u.base
	group.Resources = slices.Concat(u.base.Resources, u.added.Resources)
	group.Install, group.Storage = u.install, u.storage
	group.Definitions = openapi.GetOpenAPIDefinitions // the server always has those of its built-in groups
	return group
}

func (u union) install(scheme *runtime.Scheme, gv schema.GroupVersion) error {
	return errors.Join(u.base.Install(scheme, gv), u.added.Install(scheme, gv))
}

func (u union) storage(deps registry.Deps) (map[string]rest.Storage, error) {
	endpoints, err := u.base.Storage(deps)
	if err != nil {
		return nil, err
	}
	added, err := u.added.Storage(deps)
	if err != nil {
		for _, endpoint := range endpoints {
			endpoint.Destroy()
		}
		return nil, err
	}
	maps.Copy(endpoints, added)
	return endpoints, nil
}
