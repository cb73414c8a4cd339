// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package customkinds tells the garbage collector and the namespace controller which custom resources exist.
//
// The API cannot always answer that. Discovery lags behind the CustomResourceDefinitions, a list fails while a conversion webhook
// is down, and a kind that is not served has no endpoints although its objects are still stored. A Catalog therefore reads the
// definitions through the API, and looks for objects directly in etcd. It never writes.
package customkinds

import (
	"context"
	"slices"

	clientv3 "go.etcd.io/etcd/client/v3"
	apidiscoveryv2 "k8s.io/api/apidiscovery/v2"
	"k8s.io/apiextensions-apiserver/pkg/apihelpers"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apiextensionsclient "k8s.io/apiextensions-apiserver/pkg/client/clientset/clientset/typed/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apiserver/pkg/storage/value"
)

// Catalog describes the custom resources of one server.
type Catalog struct {
	// Definitions reads CRDs. It is nil if the server does not serve custom resources.
	Definitions apiextensionsclient.CustomResourceDefinitionInterface
	// KV and Prefix locate the server's data.
	KV     clientv3.KV
	Prefix string
	// Transformers returns the server's encryption settings, or nil if it has none.
	Transformers func() value.ResourceTransformers
	// Compiled reports whether an API group is compiled into the server. A CRD in such a group has no effect.
	Compiled func(group string) bool
	// Extensions returns the versions of extension API servers, by group. It is nil without an aggregation layer.
	Extensions func() map[string][]apidiscoveryv2.APIVersionDiscovery
}

// DefinitionResource returns the resource of the CRDs themselves.
func DefinitionResource() schema.GroupVersionResource {
	return apiextensionsv1.SchemeGroupVersion.WithResource("customresourcedefinitions")
}

// Serving reports whether the server serves custom resources. The receiver may be nil.
func (c *Catalog) Serving() bool { return c != nil && c.Definitions != nil }

// IsCustom reports whether the resources that discovery lists in a group are custom resources. The receiver may be nil.
func (c *Catalog) IsCustom(group string) bool { return c.Serving() && !c.reserved(group) }

func (c *Catalog) reserved(group string) bool {
	return group == apiextensionsv1.GroupName || c.Compiled(group)
}

// Definition is the part of a CRD that controllers need.
type Definition struct {
	// UID and Generation identify the state of the CRD that the other fields describe.
	UID        types.UID
	Generation int64
	// Resource has a served version. It is the storage version if possible, which needs no conversion.
	Resource   schema.GroupVersionResource
	Kind       string
	Namespaced bool
	// Versions lists all versions, including those that are not served.
	Versions []string
	// Proxied is true for a kind of an extension API server. It has no CRD, and its objects are in another database.
	Proxied bool
}

// Served returns the current definition of a resource, or nil if no version of it is served.
func (c *Catalog) Served(ctx context.Context, resource schema.GroupResource) (*Definition, error) {
	if !c.IsCustom(resource.Group) {
		return nil, nil
	}
	crd, err := c.Definitions.Get(ctx, resource.String(), metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return definitionOf(crd), nil
}

func definitionOf(crd *apiextensionsv1.CustomResourceDefinition) *Definition {
	// The server handles requests under either condition.
	if !apihelpers.IsCRDConditionTrue(crd, apiextensionsv1.NamesAccepted) && !apihelpers.IsCRDConditionTrue(crd, apiextensionsv1.Established) {
		return nil
	}
	versions := crd.Spec.Versions
	at := slices.IndexFunc(versions, func(v apiextensionsv1.CustomResourceDefinitionVersion) bool { return v.Served && v.Storage })
	if at < 0 {
		at = slices.IndexFunc(versions, func(v apiextensionsv1.CustomResourceDefinitionVersion) bool { return v.Served })
	}
	if at < 0 {
		return nil
	}
	d := &Definition{
		UID:        crd.UID,
		Generation: crd.Generation,
		Resource:   schema.GroupVersionResource{Group: crd.Spec.Group, Version: versions[at].Name, Resource: crd.Spec.Names.Plural},
		Kind:       crd.Status.AcceptedNames.Kind,
		Namespaced: crd.Spec.Scope == apiextensionsv1.NamespaceScoped,
	}
	for _, version := range versions {
		d.Versions = append(d.Versions, version.Name)
	}
	return d
}

// WhyNotServed explains to an administrator why the stored objects of a resource have no endpoint.
func (c *Catalog) WhyNotServed() string {
	if !c.Serving() {
		return "the server runs without --enable-custom-resources"
	}
	return "its CustomResourceDefinition serves no version"
}
