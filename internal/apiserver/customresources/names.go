// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package customresources

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"

	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
)

// QualifyResourceNames decorates the named admission plugins, which select resources by name alone because a built-in group can be
// renamed. They see a custom resource as <plural>.<group>, so that daemonsets.example.com is not taken for a DaemonSet.
func QualifyResourceNames(plugins []string, served []scheme.Served) admission.Decorator {
	builtin := newReservedGroups(served)
	return admission.DecoratorFunc(func(plugin admission.Interface, name string) admission.Interface {
		if !slices.Contains(plugins, name) {
			return plugin
		}
		return qualifyingPlugin{plugin, builtin}
	})
}

type qualifyingPlugin struct {
	admission.Interface
	builtin reservedGroups
}

// Admit implements admission.MutationInterface.
func (p qualifyingPlugin) Admit(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces) error {
	if mutating, ok := p.Interface.(admission.MutationInterface); ok {
		return mutating.Admit(ctx, p.qualify(a), o)
	}
	return nil
}

// Validate implements admission.ValidationInterface.
func (p qualifyingPlugin) Validate(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces) error {
	if validating, ok := p.Interface.(admission.ValidationInterface); ok {
		return validating.Validate(ctx, p.qualify(a), o)
	}
	return nil
}

func (p qualifyingPlugin) qualify(a admission.Attributes) admission.Attributes {
	if p.builtin[a.GetResource().Group] {
		return a
	}
	return qualifiedAttributes{a}
}

type qualifiedAttributes struct{ admission.Attributes }

// GetResource implements admission.Attributes.
func (a qualifiedAttributes) GetResource() schema.GroupVersionResource {
	resource := a.Attributes.GetResource()
	return schema.GroupVersionResource{Version: resource.Version, Resource: resource.GroupResource().String()}
}
