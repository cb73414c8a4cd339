// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"context"
	"fmt"
	"net/url"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/pinnace-io/pinnace/internal/aggregated/leftovers"
)

const (
	leftoverPageSize = 500
	// maxLeftoverNames is larger than for other findings, because no other command lists these objects.
	maxLeftoverNames = 50
)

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
		if err := eachObject(ctx, insp, resource, visit); err != nil {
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

func eachObject[T metav1.PartialObjectMetadata | appsv1.DaemonSet](
	ctx context.Context, insp *inspection, resource schema.GroupVersionResource, visit func(schema.GroupResource, *T) error,
) error {
	path := fmt.Sprintf("/apis/%s/%s?limit=%d", resource.GroupVersion(), resource.Resource, leftoverPageSize)
	for next := path; ; {
		var page struct {
			metav1.ListMeta `json:"metadata"`
			Items           []T `json:"items"`
		}
		if _, err := insp.read(ctx, next, &page); err != nil {
			return err
		}
		for _, object := range page.Items {
			if err := visit(resource.GroupResource(), &object); err != nil {
				return err
			}
		}
		if page.Continue == "" {
			return nil
		}
		next = path + "&continue=" + url.QueryEscape(page.Continue)
	}
}
