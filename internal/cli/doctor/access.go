// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"context"
	"path"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"
	authorizationv1 "k8s.io/api/authorization/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/authentication/serviceaccount"
)

// concurrentReviews keeps an installation with many namespaces or signers within the timeout of a check.
const concurrentReviews = 16

type permission struct {
	group, resource, subresource string
	namespace, name              string // empty matches all namespaces or names
	verbs                        []string
}

// missingPermissions holds permissions with only their denied verbs.
type missingPermissions []permission

func (m missingPermissions) verbs() (verbs []string) {
	for _, p := range m {
		verbs = appendNew(verbs, p.verbs...)
	}
	return verbs
}

func (m missingPermissions) String() string {
	var objects []string
	for _, p := range m {
		object := path.Join(p.resource, p.subresource, p.name)
		if p.name == "" && p.namespace != "" {
			object += " in " + p.namespace
		}
		objects = appendNew(objects, object)
	}
	return strings.Join(m.verbs(), ", ") + " " + summarizeNames(objects)
}

// appendNew appends the items that the list does not have yet.
func appendNew[T comparable](list []T, items ...T) []T {
	for _, item := range items {
		if !slices.Contains(list, item) {
			list = append(list, item)
		}
	}
	return list
}

// reviewAccess returns the permissions that the server's service account lacks.
func (insp *inspection) reviewAccess(ctx context.Context, needs []permission) (missingPermissions, error) {
	missing := missingPermissions(slices.Clone(needs))
	reviews, ctx := errgroup.WithContext(ctx)
	reviews.SetLimit(concurrentReviews)
	for i, need := range needs {
		reviews.Go(func() (err error) {
			missing[i].verbs, err = insp.deniedVerbs(ctx, need)
			return err
		})
	}
	if err := reviews.Wait(); err != nil {
		return nil, err
	}
	return slices.DeleteFunc(missing, func(p permission) bool { return len(p.verbs) == 0 }), nil
}

// deniedVerbs sends a SubjectAccessReview for each verb.
func (insp *inspection) deniedVerbs(ctx context.Context, p permission) (denied []string, _ error) {
	namespace, name, _ := strings.Cut(insp.account, ":")
	for _, verb := range p.verbs {
		review := &authorizationv1.SubjectAccessReview{Spec: authorizationv1.SubjectAccessReviewSpec{
			User: serviceaccount.MakeUsername(namespace, name), Groups: append(serviceaccount.MakeGroupNames(namespace), "system:authenticated"),
			ResourceAttributes: &authorizationv1.ResourceAttributes{
				Verb: verb, Group: p.group, Resource: p.resource, Subresource: p.subresource, Namespace: p.namespace, Name: p.name,
			},
		}}
		response, err := insp.Kube.AuthorizationV1().SubjectAccessReviews().Create(ctx, review, metav1.CreateOptions{})
		if err != nil {
			return nil, err
		}
		if !response.Status.Allowed {
			denied = append(denied, verb)
		}
	}
	return denied, nil
}
