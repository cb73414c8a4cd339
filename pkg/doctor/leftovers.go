// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"context"
	"fmt"
	"net/url"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/pinnace-io/pinnace/internal/kube/leftovers"
)

const leftoverPageSize = 500

// leftoverObjects reports objects that have outlived their namespace, which happens if it is deleted while there is no APIService.
func leftoverObjects(ctx context.Context, insp *inspection) ([]Finding, error) {
	// Ignore the error, because earlier checks have already reported it.
	groups, _ := insp.reachable(ctx)
	resources := deletedWithNamespace(groups)
	if len(resources) == 0 {
		return nil, nil
	}
	list, err := insp.Kube.CoreV1().Namespaces().List(ctx, metav1.ListOptions{})
	if err != nil {
		return nil, err
	}
	namespaces := map[string]*corev1.Namespace{}
	for _, namespace := range list.Items {
		namespaces[namespace.Name] = &namespace
	}
	var missing, recreated []string
	for _, resource := range resources {
		err := insp.eachObject(ctx, resource, func(object *metav1.PartialObjectMetadata) {
			name := fmt.Sprintf("%s %q", resource.GroupResource(), object.Namespace+"/"+object.Name)
			if namespace := namespaces[object.Namespace]; namespace == nil {
				missing = append(missing, name)
			} else if leftovers.Is(object, namespace) {
				recreated = append(recreated, name)
			}
		})
		if err != nil {
			return nil, err
		}
	}
	return leftoverFindings(missing, recreated), nil
}

func leftoverFindings(missing, recreated []string) (out []Finding) {
	if len(missing) > 0 {
		out = append(out, Finding{
			Status: Warning, Message: "these objects are in a namespace that does not exist: " + summarizeNames(missing),
			Remedy: "create the namespace to keep them, or create it and delete it again to delete them",
		})
	}
	if len(recreated) > 0 {
		out = append(out, Finding{
			Status:  Warning,
			Message: "these objects outlived an earlier namespace of the same name, or were restored into a new one: " + summarizeNames(recreated),
			Remedy:  "delete those that you do not want; a change, such as an annotation or an adoption, marks an object as reviewed",
		})
	}
	if len(out) == 0 {
		out = append(out, Finding{Status: OK, Message: "no object has outlived its namespace"})
	}
	return out
}

// deletedWithNamespace returns the resources whose objects the namespace controller would have deleted, each in one version.
func deletedWithNamespace(groups []group) (out []schema.GroupVersionResource) {
	for _, g := range groups {
		for _, r := range g.Resources {
			deletable := slices.Contains(r.Verbs, "list") && slices.Contains(r.Verbs, "delete")
			if r.Namespaced && deletable && g.servedAs.Version == g.HubVersion(r) {
				out = append(out, g.servedAs.WithResource(r.Plural))
			}
		}
	}
	return out
}

func (insp *inspection) eachObject(ctx context.Context, resource schema.GroupVersionResource, visit func(*metav1.PartialObjectMetadata)) error {
	path := fmt.Sprintf("/apis/%s/%s?limit=%d", resource.GroupVersion(), resource.Resource, leftoverPageSize)
	for next := path; ; {
		var page metav1.PartialObjectMetadataList
		if _, err := insp.read(ctx, next, &page); err != nil {
			return err
		}
		for _, object := range page.Items {
			visit(&object)
		}
		if page.Continue == "" {
			return nil
		}
		next = path + "&continue=" + url.QueryEscape(page.Continue)
	}
}
