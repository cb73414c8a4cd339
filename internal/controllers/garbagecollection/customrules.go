// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package garbagecollection

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/pinnace-io/pinnace/internal/apiserver/customkinds"
)

// kindOf returns the served kind that an owner reference names, or nil.
//
// All versions of a custom kind have the same objects, so a reference can outlive the version that it names. The version must be
// in the definition, though, unless the collector has seen the owner.
func (c *Collector) kindOf(reference metav1.OwnerReference) *kind {
	name := schema.FromAPIVersionAndKind(reference.APIVersion, reference.Kind)
	builtin := c.kinds[name]
	if builtin != nil && !c.catalog.Proxies() {
		return builtin
	}
	// An extension API server can have a group of the same name as a built-in one.
	custom := c.custom.kind(name.GroupKind())
	if builtin != nil && !custom.proxied() && c.seenCustomOwner(reference) == nil {
		return builtin
	}
	if custom != nil && !slices.Contains(custom.definition.Versions, name.Version) && c.seenCustomOwner(reference) == nil {
		return nil
	}
	return custom
}

// seenCustomOwner returns the custom object that a reference names, if the collector has seen it.
func (c *Collector) seenCustomOwner(reference metav1.OwnerReference) *object {
	owner := c.graph.lastSeen(reference.UID)
	if owner == nil || owner.kind.definition == nil || owner.name != reference.Name ||
		owner.kind.GroupKind() != schema.FromAPIVersionAndKind(reference.APIVersion, reference.Kind).GroupKind() {
		return nil
	}
	return owner
}

// checkUnservedOwner returns nil only if an owner whose kind is not served is known to be deleted: the collector has seen it, and
// it is no longer stored.
func (c *Collector) checkUnservedOwner(ctx context.Context, reference metav1.OwnerReference, namespace string) error {
	owner := c.seenCustomOwner(reference)
	if owner == nil || owner.kind.proxied() || (owner.kind.namespaced && owner.namespace != namespace) {
		return errUnresolvable
	}
	stored, err := c.catalog.Contains(ctx, owner.kind.resource.GroupResource(), owner.namespace, owner.name)
	if stored {
		return errUnresolvable
	}
	return err
}

// confirmDefinition checks that a custom kind still has the definition that the collector knows. Call it after an owner was not
// found. The owner may exist in another resource if a different CRD has taken over the name of the kind.
func (c *Collector) confirmDefinition(ctx context.Context, k *kind) error {
	crd, err := c.metadata.Resource(customkinds.DefinitionResource()).Get(ctx, k.resource.GroupResource().String(), metav1.GetOptions{})
	if ignoreNotFound(err) != nil {
		return err
	}
	if err != nil || crd.UID != k.definition.UID || crd.Generation != k.definition.Generation {
		return errKindUnavailable
	}
	return nil
}

// confirmServer checks that an owner was looked for in the right server. Both a test server and the Pinnace behind it have the
// pki group, and requests reach the former until it has noticed the APIService.
func (c *Collector) confirmServer(ctx context.Context, k *kind) error {
	apiServices := schema.GroupVersionResource{Group: "apiregistration.k8s.io", Version: "v1", Resource: "apiservices"}
	_, err := c.metadata.Resource(apiServices).Get(ctx, k.Version+"."+k.Group, metav1.GetOptions{})
	if ignoreNotFound(err) != nil {
		return err
	}
	if registered := err == nil; registered != k.proxied() {
		return errKindUnavailable
	}
	return nil
}

// addCustomDependents adds the custom dependents of an owner that the graph may lack. It reads them from storage, so a kind that
// cannot be listed delays only the owners of its own objects. It returns the kinds for which the graph is recent enough instead.
func (c *Collector) addCustomDependents(ctx context.Context, owner *object, dependents map[types.UID]*object) (synced []*kind, _ error) {
	resources, err := c.catalog.Stored(ctx)
	if err != nil {
		return nil, err
	}
	for _, resource := range resources {
		source := c.custom.get(resource)
		if source != nil && c.hasSeen(source, owner) {
			synced = append(synced, source.kind)
			continue
		}
		stored, err := c.catalog.Dependents(ctx, resource, owner.namespace, owner.uid)
		if err != nil {
			return nil, err
		}
		for _, m := range stored {
			if source != nil {
				dependents[m.UID] = newObject(source.kind, m)
			} else if dependent := newObject(nil, m); owner.phase == orphaning || dependent.blocks(owner.uid) {
				return nil, c.unservedDependentError(dependent, resource)
			}
		}
	}
	return synced, nil
}

// checkOptionalDependents fails if an owner has a dependent of a built-in kind that is turned off. Such a dependent cannot be
// orphaned. It would keep its reference, and be collected as soon as its kind is served again.
func (c *Collector) checkOptionalDependents(ctx context.Context, owner *object) error {
	if c.catalog == nil || c.catalog.Serving() {
		return nil
	}
	for _, resource := range customkinds.OptionalResources() {
		if slices.ContainsFunc(c.sources, func(s *source) bool { return s.kind.resource.GroupResource() == resource }) {
			continue // a custom server has compiled it in
		}
		stored, err := c.catalog.Dependents(ctx, resource, owner.namespace, owner.uid)
		if err != nil {
			return err
		}
		if len(stored) > 0 {
			return c.unservedDependentError(newObject(nil, stored[0]), resource)
		}
	}
	return nil
}

func (c *Collector) unservedDependentError(dependent *object, resource schema.GroupResource) error {
	return fmt.Errorf("waiting for the dependent %q of the resource %s, because %s", dependent, resource, c.catalog.WhyNotServed())
}

// removeCustomOwner removes an owner reference from a custom object, which does not accept strategic merge patches. The patch
// does not depend on the resourceVersion, so that it succeeds for an object that is updated constantly.
func (c *Collector) removeCustomOwner(ctx context.Context, o *object, owner types.UID) error {
	live, err := c.read(ctx, o)
	if live == nil || err != nil || !newObject(o.kind, live).refersTo(owner) {
		return err
	}
	type operation struct {
		Op    string    `json:"op"`
		Path  string    `json:"path"`
		Value types.UID `json:"value,omitempty"`
	}
	operations := []operation{{"test", "/metadata/uid", o.uid}}
	for i, reference := range slices.Backward(live.OwnerReferences) {
		if reference.UID == owner {
			path := fmt.Sprint("/metadata/ownerReferences/", i)
			operations = append(operations, operation{"test", path + "/uid", owner}, operation{"remove", path, ""})
		}
	}
	body, err := json.Marshal(operations)
	if err != nil {
		return err
	}
	_, err = c.resource(o).Patch(ctx, o.name, types.JSONPatchType, body, metav1.PatchOptions{FieldManager: fieldManager})
	return ignoreNotFound(err)
}
