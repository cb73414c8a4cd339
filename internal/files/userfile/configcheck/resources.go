// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package configcheck

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/client-go/kubernetes/scheme"

	"github.com/pinnace-io/pinnace/internal/kube/kubegroups"
)

const (
	wildcard  = "*"
	ownDomain = "pinnace.dev"
	// unregistered are the resources of kube-apiserver that client-go has no type for, and the removed ones that files for several
	// releases still name.
	unregistered = `customresourcedefinitions.apiextensions.k8s.io apiservices.apiregistration.k8s.io
		podsecuritypolicies.policy podsecuritypolicies.extensions clustercidrs.networking.k8s.io
		podschedulingcontexts.resource.k8s.io resourceclasses.resource.k8s.io
		resourceclaimparameters.resource.k8s.io resourceclassparameters.resource.k8s.io`
	kubeSubresources = "approval attach binding ephemeralcontainers eviction exec finalize log portforward proxy resize rollback scale status token"
)

// Resources knows which names of resources can match a request or a stored object.
type Resources struct {
	// plurals has the API groups whose resources are all known. Any other group may come from a CRD.
	plurals map[string]sets.Set[string]
	// renamed maps the original name of a served resource, and that of its group's wildcard, to the group that it is served in.
	renamed map[schema.GroupResource]string
	// served maps the plural of each resource of this server to its original group.
	served map[string]string
}

// KubeResources returns the resources of kube-apiserver, whether or not this server has them.
func KubeResources() *Resources {
	r := &Resources{plurals: map[string]sets.Set[string]{}, renamed: map[schema.GroupResource]string{}, served: map[string]string{}}
	// A test in the same process may have added its own kinds to client-go's scheme.
	kinds := runtime.NewScheme()
	utilruntime.Must(scheme.AddToScheme(kinds))
	for kind := range kinds.AllKnownTypes() {
		object, _ := kinds.New(kind) // the kind is known
		if _, hasMetadata := object.(metav1.Object); hasMetadata {
			plural, _ := meta.UnsafeGuessKindToResource(kind)
			r.add(plural.GroupResource())
		}
	}
	for name := range strings.FieldsSeq(unregistered) {
		r.add(schema.ParseGroupResource(name))
	}
	return r
}

// AddServed adds a resource of this server, by its original name. suffix is the value of --api-group-suffix.
func (r *Resources) AddServed(resource schema.GroupResource, suffix string) {
	r.add(resource)
	r.served[resource.Resource] = resource.Group
	if group := kubegroups.WithSuffix(resource.Group, suffix); group != resource.Group {
		r.add(schema.GroupResource{Group: group, Resource: resource.Resource})
		r.renamed[resource] = group
		r.renamed[schema.GroupResource{Group: resource.Group, Resource: wildcard}] = group
	}
}

func (r *Resources) add(resource schema.GroupResource) {
	if r.plurals[resource.Group] == nil {
		r.plurals[resource.Group] = sets.New[string]()
	}
	r.plurals[resource.Group].Insert(resource.Resource)
}

// isOnlyInKube reports whether kube-apiserver has a resource of that name, and this server has none.
func (r *Resources) isOnlyInKube(plural string) bool {
	_, isServed := r.served[plural]
	return !isServed && slices.ContainsFunc(slices.Collect(maps.Values(r.plurals)), func(plurals sets.Set[string]) bool { return plurals.Has(plural) })
}

// mismatch returns why no resource can have this name, or "". The group and the plural can be "*".
func (r *Resources) mismatch(group, plural string) string {
	if plural != wildcard && len(validation.IsDNS1123Label(plural)) > 0 {
		return `is not the name of a resource; put each lowercase plural in a list item of its own`
	}
	plurals, known := r.plurals[group]
	switch {
	case !known:
		return r.groupMismatch(group, plural)
	case plural == wildcard, plurals.Has(plural):
		return ""
	}
	for _, other := range slices.Sorted(maps.Keys(r.plurals)) {
		if r.plurals[other].Has(plural) {
			return fmt.Sprintf("%s is in the API group %q, not in %q", plural, other, group)
		}
	}
	return fmt.Sprintf(`the API group %q has no such resource; use a plural that "kubectl api-resources" lists`, group)
}

func (r *Resources) groupMismatch(group, plural string) string {
	if _, isSingular := r.served[plural+"s"]; group == wildcard && isSingular {
		return fmt.Sprintf("use the plural %q", plural+"s")
	} else if group == wildcard {
		return ""
	}
	if right, isServed := r.served[plural]; isServed && isReserved(group) && group != kubegroups.WithSuffix(right, ownDomain) {
		return fmt.Sprintf("%s is in the API group %q, not in %q", plural, right, group)
	}
	// The group of a CRD must have a dot.
	if !strings.Contains(group, ".") || len(validation.IsDNS1123Subdomain(group)) > 0 {
		return fmt.Sprintf(`there is no API group %q; use the group's full name without a version, which is empty for the core group`, group)
	}
	version, rest, _ := strings.Cut(group, ".")
	for _, known := range slices.Sorted(maps.Keys(r.plurals)) {
		hasVersion := rest == known && strings.IndexAny(version, "123456789") == 1 && version[0] == 'v'
		if (hasVersion || isTypo(group, known)) && (plural == wildcard || r.plurals[known].Has(plural)) {
			return fmt.Sprintf("there is no API group %q; use %q", group, known)
		}
	}
	return ""
}

// isReserved is true for the groups in which no other project repeats the name of a built-in resource. Those of metrics do.
func isReserved(group string) bool {
	inDomain := func(domain string) bool { return strings.HasSuffix("."+group, "."+domain) }
	return inDomain(ownDomain) || (inDomain("k8s.io") && !inDomain("metrics.k8s.io"))
}

// isTypo reports whether one character is added, missing or replaced in a name, or two neighbors are swapped.
func isTypo(name, right string) bool {
	for name != "" && right != "" && name[0] == right[0] {
		name, right = name[1:], right[1:]
	}
	for name != "" && right != "" && name[len(name)-1] == right[len(right)-1] {
		name, right = name[:len(name)-1], right[:len(right)-1]
	}
	swapped := len(name) == 2 && len(right) == 2 && name[0] == right[1] && name[1] == right[0]
	return swapped || max(len(name), len(right)) == 1
}

// subresourceMismatch is like mismatch, for a subresource.
func subresourceMismatch(group, name string) string {
	switch {
	case name == wildcard, slices.Contains(strings.Fields(kubeSubresources), name):
		return ""
	case kubegroups.Contains(group), len(validation.IsDNS1123Label(name)) > 0:
		return fmt.Sprintf("there is no subresource %q", name)
	}
	return ""
}
