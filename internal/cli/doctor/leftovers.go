// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"context"
	"fmt"
	"net/url"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/tools/pager"

	"github.com/pinnace-io/pinnace/internal/aggregated/leftovers"
)

// maxLeftoverNames is larger than for other findings, because no other command lists these objects.
const maxLeftoverNames = 50

// leftoverObjects reports objects that have outlived their namespace, which happens if it is deleted while there is no APIService.
func leftoverObjects(ctx context.Context, insp *inspection) ([]Finding, error) {
	// Ignore the error, because earlier checks have already reported it.
	groups, _ := insp.reachable(ctx)
	resources := deletedWithNamespace(groups)
	if len(resources) == 0 {
		return nil, nil
	}
	namespaces := map[string]*corev1.Namespace{}
	var found []string
	visit := func(resource schema.GroupResource, object *metav1.PartialObjectMetadata) error {
		namespace, known := namespaces[object.Namespace]
		if !known {
			var err error
			if namespace, err = leftovers.GetNamespace(ctx, insp.Kube.CoreV1().Namespaces(), object.Namespace); err != nil {
				return err
			}
			namespaces[object.Namespace] = namespace
		}
		if leftovers.Is(object, namespace) {
			found = append(found, fmt.Sprintf("%s %q", resource, object.Namespace+"/"+object.Name))
		}
		return nil
	}
	// One list saves a request for each namespace that existed before the objects are listed.
	list, err := insp.Kube.CoreV1().Namespaces().List(ctx, metav1.ListOptions{})
	if err != nil {
		return nil, err
	}
	for _, namespace := range list.Items {
		namespaces[namespace.Name] = &namespace
	}
	for _, resource := range resources {
		if err := eachObject(ctx, insp, resource, &metav1.PartialObjectMetadataList{}, visit); err != nil {
			return nil, err
		}
	}
	if len(found) == 0 {
		return []Finding{{Status: OK, Message: "no object has outlived its namespace"}}, nil
	}
	return []Finding{{
		Status:  Warning,
		Message: "these objects outlived their namespace, or were restored into a new one: " + joinAtMost(found, maxLeftoverNames),
		Remedy: "only users with cluster-wide access can read or change them. Delete them; to give one to the users of its namespace, " +
			"create that if it is missing, and run " + leftovers.KeepCommand("NAMESPACE", "RESOURCE/NAME"),
	}}, nil
}

// deletedWithNamespace returns the resources whose objects the namespace controller would have deleted, each in one version.
func deletedWithNamespace(groups []group) (out []schema.GroupVersionResource) {
	for _, g := range groups {
		for _, r := range g.Resources {
			if r.Namespaced && leftovers.Possible(r.Verbs) && g.servedAs.Version == g.HubVersion(r) {
				out = append(out, g.servedAs.WithResource(r.Plural))
			}
		}
	}
	return out
}

// eachObject visits the objects of a resource. It decodes each page into a copy of emptyList, whose items must have the type T.
func eachObject[T runtime.Object](
	ctx context.Context, insp *inspection, resource schema.GroupVersionResource, emptyList runtime.Object, visit func(schema.GroupResource, T) error,
) error {
	pages := pager.New(func(ctx context.Context, options metav1.ListOptions) (runtime.Object, error) {
		path := fmt.Sprintf("/apis/%s/%s?limit=%d", resource.GroupVersion(), resource.Resource, options.Limit)
		if options.Continue != "" {
			path += "&continue=" + url.QueryEscape(options.Continue)
		}
		page := emptyList.DeepCopyObject()
		_, err := insp.read(ctx, path, page)
		return page, err
	})
	return pages.EachListItem(ctx, metav1.ListOptions{}, func(object runtime.Object) error { return visit(resource.GroupResource(), object.(T)) })
}
