// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package crdimport

import (
	"context"
	"errors"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/tools/pager"

	"github.com/pinnace-io/pinnace/pkg/apis/resource"
)

// autoManagedLabel is "true" on an APIService whose spec kube-apiserver resets.
const autoManagedLabel = "kube-aggregator.kubernetes.io/automanaged"

// definition holds the fields of a CustomResourceDefinition that an import needs. Using the upstream type would link it into
// every server.
type definition struct {
	Spec struct {
		Group string `json:"group"`
		Scope string `json:"scope"`
		Names struct {
			Kind   string `json:"kind"`
			Plural string `json:"plural"`
		} `json:"names"`
		Versions []definedVersion `json:"versions"`
	} `json:"spec"`
}

type definedVersion struct {
	Name         string              `json:"name"`
	Served       bool                `json:"served"`
	Storage      bool                `json:"storage"`
	Subresources map[string]struct{} `json:"subresources"`
}

// routedAPIService returns the name of an APIService of the group that refers to a Service, or "".
func (i *Importer) routedAPIService(ctx context.Context) (string, error) {
	client := i.Host.Resource(schema.GroupVersionResource{Group: "apiregistration.k8s.io", Version: "v1", Resource: "apiservices"})
	for _, version := range i.Group.ServedVersions() {
		found, err := client.Get(ctx, version.Name+"."+i.Group.Name, metav1.GetOptions{})
		if apierrors.IsNotFound(err) {
			continue
		}
		if err != nil {
			return "", err
		}
		service, _, _ := unstructured.NestedString(found.Object, "spec", "service", "name")
		if service != "" && found.GetLabels()[autoManagedLabel] != "true" {
			return found.GetName(), nil
		}
	}
	return "", nil
}

// findSources returns the resources to import. It fails if the server cannot replace one of their definitions.
func (i *Importer) findSources(ctx context.Context) ([]source, error) {
	var sources []source
	var errs []error
	definitions := schema.GroupVersionResource{Group: "apiextensions.k8s.io", Version: "v1", Resource: "customresourcedefinitions"}
	err := i.forEach(ctx, definitions, func(object *unstructured.Unstructured) error {
		var d definition
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, &d); err != nil || d.Spec.Group != i.Group.Name {
			return err
		}
		d.Spec.Versions = slices.DeleteFunc(d.Spec.Versions, func(v definedVersion) bool { return !v.Served })
		if s, err := i.sourceOf(d); err != nil {
			errs = append(errs, fmt.Errorf("CustomResourceDefinition %s: %w", object.GetName(), err))
		} else if s != nil {
			sources = append(sources, *s)
		}
		return nil
	})
	return sources, errors.Join(append(errs, err)...)
}

// sourceOf returns nil if the server does not affect the definition, which must list only its served versions.
func (i *Importer) sourceOf(d definition) (*source, error) {
	versions, plural := d.Spec.Versions, d.Spec.Names.Plural
	index := slices.IndexFunc(i.Group.Resources, func(r resource.Resource) bool { return r.Plural == plural })
	if len(versions) == 0 || (index < 0 && !slices.ContainsFunc(versions, i.claims)) {
		return nil, nil
	}
	store, stored := i.stores[plural]
	if index < 0 || !stored {
		return nil, fmt.Errorf("the server must store %s too, because an APIService takes over every resource of its version", plural)
	}
	r := i.Group.Resources[index]
	if r.Kind != d.Spec.Names.Kind || r.Namespaced != (d.Spec.Scope == "Namespaced") {
		return nil, fmt.Errorf("the server's resource must have the kind %s and the scope %s", d.Spec.Names.Kind, d.Spec.Scope)
	}
	// The storage version can usually be read without a conversion webhook.
	read := versions[0]
	for _, v := range versions {
		if !i.serves(r, v, "") {
			return nil, fmt.Errorf("the server does not serve version %s of this resource", v.Name)
		}
		for name := range v.Subresources {
			if !i.serves(r, v, name) {
				return nil, fmt.Errorf("the server does not serve the subresource %s in version %s", name, v.Name)
			}
		}
		if v.Storage {
			read = v
		}
	}
	_, hasStatus := read.Subresources["status"]
	return &source{resource: r, version: schema.GroupVersion{Group: i.Group.Name, Version: read.Name}, hasStatus: hasStatus, store: store}, nil
}

// claims reports whether the server needs the APIService of a version.
func (i *Importer) claims(v definedVersion) bool {
	return slices.ContainsFunc(i.Group.ServedVersions(), func(served resource.Version) bool { return served.Name == v.Name })
}

func (i *Importer) serves(r resource.Resource, v definedVersion, subresource string) bool {
	return i.claims(v) && i.Scheme.Recognizes(schema.GroupVersionKind{Group: i.Group.Name, Version: v.Name, Kind: r.Kind}) &&
		(r.CRD == nil || r.CRD.Serves(v.Name, subresource)) &&
		(subresource == "" || slices.ContainsFunc(r.Subresources, func(s resource.Subresource) bool { return s.Name == subresource }))
}

// forEach visits a consistent list of the host's objects, one page at a time.
func (i *Importer) forEach(ctx context.Context, resource schema.GroupVersionResource, visit func(*unstructured.Unstructured) error) error {
	pages := pager.New(func(ctx context.Context, options metav1.ListOptions) (runtime.Object, error) {
		return i.Host.Resource(resource).List(ctx, options)
	})
	pages.PageSize, pages.PageBufferSize = 100, 0
	return pages.EachListItem(ctx, metav1.ListOptions{}, func(object runtime.Object) error { return visit(object.(*unstructured.Unstructured)) })
}
