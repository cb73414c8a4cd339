// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package recovery

import (
	"context"
	"fmt"
	"path"
	"slices"
	"strings"

	authorizationv1 "k8s.io/api/authorization/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	apiregistrationv1 "k8s.io/kube-aggregator/pkg/apis/apiregistration/v1"
)

// checkPermissions returns an error that names every permission that the user lacks for a restore. The cluster-wide ones are
// those of checkServing, which runs only after the data has changed.
func (in Installation) checkPermissions(ctx context.Context, pkiGroup, trustBundleGroup string) error {
	var needs []authorizationv1.ResourceAttributes
	add := func(object authorizationv1.ResourceAttributes, verbs ...string) {
		for _, verb := range verbs {
			object.Verb = verb
			needs = append(needs, object)
		}
	}
	namespace := in.Service.Namespace
	add(authorizationv1.ResourceAttributes{Namespace: namespace, Resource: "services", Name: in.Service.Name}, "get", "patch")
	add(authorizationv1.ResourceAttributes{Namespace: namespace, Group: "apps", Resource: "deployments"}, "list")
	add(authorizationv1.ResourceAttributes{Namespace: namespace, Resource: "pods"}, "create", "get", "list", "delete")
	// Without "get", RemoteExec falls back to SPDY.
	add(authorizationv1.ResourceAttributes{Namespace: namespace, Resource: "pods", Subresource: "exec"}, "create")
	add(authorizationv1.ResourceAttributes{Namespace: namespace, Resource: "secrets"}, "get", "create", "update", "delete")
	add(authorizationv1.ResourceAttributes{Group: apiregistrationv1.GroupName, Resource: "apiservices"}, "list")
	add(authorizationv1.ResourceAttributes{Group: pkiGroup, Resource: "certificaterevocations"}, "list")
	add(authorizationv1.ResourceAttributes{Group: pkiGroup, Resource: "certificateauthorities"}, "get")
	add(authorizationv1.ResourceAttributes{Group: pkiGroup, Resource: "certificateauthorities", Subresource: "crl"}, "get")
	for _, group := range slices.Compact([]string{trustBundleGroup, nativeTrustBundleGroup}) {
		add(authorizationv1.ResourceAttributes{Group: group, Resource: "clustertrustbundles"}, "list")
	}

	var missing []string
	for _, need := range needs {
		review := &authorizationv1.SelfSubjectAccessReview{Spec: authorizationv1.SelfSubjectAccessReviewSpec{ResourceAttributes: &need}}
		review, err := in.Client.AuthorizationV1().SelfSubjectAccessReviews().Create(ctx, review, metav1.CreateOptions{})
		if err != nil {
			return fmt.Errorf("checking your permissions: %w", err)
		}
		if review.Status.Allowed {
			continue
		}
		scope := "cluster-wide"
		if need.Namespace != "" {
			scope = "in namespace " + need.Namespace
		}
		resource := schema.GroupResource{Group: need.Group, Resource: need.Resource}
		missing = append(missing, fmt.Sprintf("%s %s %s", need.Verb, path.Join(resource.String(), need.Subresource), scope))
	}
	if len(missing) > 0 {
		return fmt.Errorf("nothing was changed, because you lack permissions that a restore needs: %s", strings.Join(missing, ", "))
	}
	return nil
}
