// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package rbac_test

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"testing"

	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metainternalversion "k8s.io/apimachinery/pkg/apis/meta/internalversion"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/registry/rest"

	"github.com/pinnace-io/pinnace/internal/authz/rbac"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestGuardNeedsAllEndpoints(t *testing.T) {
	t.Parallel()
	err := rbac.Guard(map[string]rest.Storage{}, nil)
	if err == nil || !strings.Contains(err.Error(), "cannot add escalation checks to roles") {
		t.Errorf("got %v, want an error about the missing roles endpoint", err)
	}
}

// endpoint lists the interfaces that Guard requires.
type endpoint interface {
	rest.StandardStorage
	rest.Scoper
	rest.SingularNameProvider
	rest.StorageVersionProvider
	rest.StorageWithReadiness
	rest.CorruptObjectDeleterProvider
}

// fakeStore serves fixed objects. It accepts every write and stores nothing.
type fakeStore struct {
	endpoint
	objects map[string]runtime.Object
	// If an updated object does not exist, the "empty" field is used as the old object. The "list" field is an empty list.
	empty, list runtime.Object
}

func (s *fakeStore) Get(_ context.Context, name string, _ *metav1.GetOptions) (runtime.Object, error) {
	if obj, ok := s.objects[name]; ok {
		return obj, nil
	}
	return nil, apierrors.NewNotFound(schema.GroupResource{}, name)
}

func (s *fakeStore) List(context.Context, *metainternalversion.ListOptions) (runtime.Object, error) {
	items := make([]runtime.Object, 0, len(s.objects))
	for _, obj := range s.objects {
		items = append(items, obj)
	}
	list := s.list.DeepCopyObject()
	return list, meta.SetList(list, items)
}

func (s *fakeStore) Create(_ context.Context, obj runtime.Object, _ rest.ValidateObjectFunc, _ *metav1.CreateOptions) (runtime.Object, error) {
	return obj, nil
}

func (s *fakeStore) Update(ctx context.Context, name string, info rest.UpdatedObjectInfo, _ rest.ValidateObjectFunc, _ rest.ValidateObjectUpdateFunc, _ bool, _ *metav1.UpdateOptions) (runtime.Object, bool, error) {
	old, found := s.objects[name]
	if !found {
		old = s.empty
	}
	obj, err := info.UpdatedObject(ctx, old)
	return obj, !found, err
}

func clusterRole(name string, verbs ...string) *rbacv1.ClusterRole {
	rule := rbacv1.PolicyRule{Verbs: verbs, APIGroups: []string{"apps"}, Resources: []string{"daemonsets"}}
	return &rbacv1.ClusterRole{Name: name, Rules: []rbacv1.PolicyRule{rule}}
}

func clusterRoleBinding(name, role, subject string) *rbacv1.ClusterRoleBinding {
	return &rbacv1.ClusterRoleBinding{
		Name:     name,
		RoleRef:  rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: role},
		Subjects: []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: rbacv1.UserKind, Name: subject}},
	}
}

// withRepeatedEntries repeats each verb, group and resource in the role's first rule the given number of times.
func withRepeatedEntries(role *rbacv1.ClusterRole, count int) *rbacv1.ClusterRole {
	rule := &role.Rules[0]
	for _, words := range []*[]string{&rule.Verbs, &rule.APIGroups, &rule.Resources} {
		*words = slices.Repeat(*words, count)
	}
	return role
}

// withOwner adds an owner reference, a field that the garbage collector is allowed to change.
func withOwner[T metav1.Object](obj T) T {
	obj.SetOwnerReferences([]metav1.OwnerReference{{Name: "owner"}})
	return obj
}

// No create or update may bypass the escalation check. The parity scenarios authorization/escalation/* compare the responses with
// kube-apiserver's. Ann has the role "weak". Dan has the same permissions, with each entry repeated a thousand times.
func TestGuardChecksEveryWrite(t *testing.T) {
	t.Parallel()
	aggregated := clusterRole("aggregated", "get")
	aggregated.AggregationRule = &rbacv1.AggregationRule{ClusterRoleSelectors: []metav1.LabelSelector{{}}}
	endpoints := map[string]rest.Storage{
		"roles":        &fakeStore{empty: &rbacv1.Role{}, list: &rbacv1.RoleList{}},
		"rolebindings": &fakeStore{empty: &rbacv1.RoleBinding{}, list: &rbacv1.RoleBindingList{}},
		"clusterroles": &fakeStore{empty: &rbacv1.ClusterRole{}, list: &rbacv1.ClusterRoleList{}, objects: map[string]runtime.Object{
			"weak": clusterRole("weak", "get"), "long": withRepeatedEntries(clusterRole("long", "get"), 1000), "strong": clusterRole("strong", "get", "delete"), "aggregated": aggregated,
		}},
		"clusterrolebindings": &fakeStore{empty: &rbacv1.ClusterRoleBinding{}, list: &rbacv1.ClusterRoleBindingList{}, objects: map[string]runtime.Object{
			"weak": clusterRoleBinding("weak", "weak", "ann"), "strong": clusterRoleBinding("strong", "strong", "bob"),
			"long": clusterRoleBinding("long", "long", "dan"),
		}},
	}
	nothing := authorizer.AuthorizerFunc(func(context.Context, authorizer.Attributes) (authorizer.Decision, string, error) {
		return authorizer.DecisionNoOpinion, "", nil
	})
	require.NoError(t, rbac.Guard(endpoints, nothing))
	const (
		roles    = "clusterroles"
		bindings = "clusterrolebindings"
	)
	longName := withRepeatedEntries(clusterRole("new", "get"), 10)
	longName.Rules[0].ResourceNames = []string{strings.Repeat("x", 100_000)}
	for name, test := range map[string]struct {
		resource string
		obj      metav1.Object
		// create selects a POST instead of a PUT or PATCH.
		create, allowed bool
		// username defaults to "ann".
		username string
	}{
		"create a role with held permissions":         {resource: roles, obj: clusterRole("new", "get"), create: true, allowed: true},
		"create an escalating role":                   {resource: roles, obj: clusterRole("new", "delete"), create: true},
		"held permissions repeated 1,000 times":       {resource: roles, obj: withRepeatedEntries(clusterRole("new", "get"), 10), create: true, allowed: true},
		"too many permissions to compare":             {resource: roles, obj: withRepeatedEntries(clusterRole("new", "get"), 100), create: true},
		"large role by a user with large rules":       {resource: roles, obj: withRepeatedEntries(clusterRole("new", "get"), 10), create: true, allowed: true, username: "dan"},
		"too large a role by a user with large rules": {resource: roles, obj: withRepeatedEntries(clusterRole("new", "get"), 30), create: true, username: "dan"},
		"permission count would overflow":             {resource: roles, obj: withRepeatedEntries(clusterRole("new", "get"), 1<<20), create: true},
		"a long name, a thousand times":               {resource: roles, obj: longName, create: true},
		"create a role by update":                     {resource: roles, obj: clusterRole("new", "get"), allowed: true},
		"create an escalating role by update":         {resource: roles, obj: clusterRole("new", "delete")},
		"add an owner to a stronger role":             {resource: roles, obj: withOwner(clusterRole("strong", "get", "delete")), allowed: true},
		"add an owner and escalating rules":           {resource: roles, obj: withOwner(clusterRole("weak", "get", "delete"))},
		"remove the aggregation rule":                 {resource: roles, obj: clusterRole("aggregated", "get")},
		"bind a held role":                            {resource: bindings, obj: clusterRoleBinding("new", "weak", "eve"), create: true, allowed: true},
		"bind a stronger role":                        {resource: bindings, obj: clusterRoleBinding("new", "strong", "eve"), create: true},
		"create an escalating binding by update":      {resource: bindings, obj: clusterRoleBinding("new", "strong", "eve")},
		"add an owner to a stronger binding":          {resource: bindings, obj: withOwner(clusterRoleBinding("strong", "strong", "bob")), allowed: true},
		"add an owner and change the subject":         {resource: bindings, obj: withOwner(clusterRoleBinding("strong", "strong", "ann"))},
		"change the role of a binding":                {resource: bindings, obj: clusterRoleBinding("weak", "strong", "ann")},
	} {
		for _, groups := range [][]string{nil, {user.SystemPrivilegedGroup}} {
			ctx := request.WithUser(t.Context(), &user.DefaultInfo{Name: cmp.Or(test.username, "ann"), Groups: groups})
			ctx = request.WithRequestInfo(ctx, &request.RequestInfo{IsResourceRequest: true, APIGroup: rbacv1.GroupName, Resource: test.resource, Name: test.obj.GetName()})
			endpoint := endpoints[test.resource].(rest.StandardStorage)
			obj := test.obj.(runtime.Object)
			var err error
			if test.create {
				_, err = endpoint.Create(ctx, obj, nil, &metav1.CreateOptions{})
			} else {
				_, _, err = endpoint.Update(ctx, test.obj.GetName(), rest.DefaultUpdatedObjectInfo(obj), nil, nil, false, &metav1.UpdateOptions{})
			}
			if allowed := test.allowed || groups != nil; (allowed && err != nil) || (!allowed && !apierrors.IsForbidden(err)) {
				t.Errorf("%s, with user groups %v: got %v, want nil if allowed, else Forbidden", name, groups, err)
			}
		}
	}
}
