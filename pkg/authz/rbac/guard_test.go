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

	"github.com/pinnace-io/pinnace/pkg/authz/rbac"
)

func TestGuardNeedsAllEndpoints(t *testing.T) {
	t.Parallel()
	err := rbac.Guard(map[string]rest.Storage{}, nil)
	if err == nil || !strings.Contains(err.Error(), "cannot add escalation checks to roles") {
		t.Errorf("the error is %v", err)
	}
}

// endpoint is all that the guard asks of one.
type endpoint interface {
	rest.StandardStorage
	rest.Scoper
	rest.SingularNameProvider
	rest.StorageVersionProvider
	rest.StorageWithReadiness
	rest.CorruptObjectDeleterProvider
}

// memory has objects by name. It takes every write that comes so far, and keeps none.
type memory struct {
	endpoint
	objects map[string]runtime.Object
	// empty is what an update finds where nothing is.
	empty, list runtime.Object
}

func (m *memory) Get(_ context.Context, name string, _ *metav1.GetOptions) (runtime.Object, error) {
	if obj, ok := m.objects[name]; ok {
		return obj, nil
	}
	return nil, apierrors.NewNotFound(schema.GroupResource{}, name)
}

func (m *memory) List(context.Context, *metainternalversion.ListOptions) (runtime.Object, error) {
	items := make([]runtime.Object, 0, len(m.objects))
	for _, obj := range m.objects {
		items = append(items, obj)
	}
	list := m.list.DeepCopyObject()
	return list, meta.SetList(list, items)
}

func (m *memory) Create(_ context.Context, obj runtime.Object, _ rest.ValidateObjectFunc, _ *metav1.CreateOptions) (runtime.Object, error) {
	return obj, nil
}

func (m *memory) Update(ctx context.Context, name string, info rest.UpdatedObjectInfo, _ rest.ValidateObjectFunc, _ rest.ValidateObjectUpdateFunc, _ bool, _ *metav1.UpdateOptions) (runtime.Object, bool, error) {
	old, found := m.objects[name]
	if !found {
		old = m.empty
	}
	obj, err := info.UpdatedObject(ctx, old)
	return obj, !found, err
}

func clusterRole(name string, verbs ...string) *rbacv1.ClusterRole {
	rule := rbacv1.PolicyRule{Verbs: verbs, APIGroups: []string{"apps"}, Resources: []string{"daemonsets"}}
	return &rbacv1.ClusterRole{ObjectMeta: metav1.ObjectMeta{Name: name}, Rules: []rbacv1.PolicyRule{rule}}
}

func clusterRoleBinding(name, role, subject string) *rbacv1.ClusterRoleBinding {
	return &rbacv1.ClusterRoleBinding{
		ObjectMeta: metav1.ObjectMeta{Name: name},
		RoleRef:    rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: role},
		Subjects:   []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: rbacv1.UserKind, Name: subject}},
	}
}

// repeated has every word of a role's rule so often.
func repeated(role *rbacv1.ClusterRole, count int) *rbacv1.ClusterRole {
	rule := &role.Rules[0]
	for _, words := range []*[]string{&rule.Verbs, &rule.APIGroups, &rule.Resources} {
		*words = slices.Repeat(*words, count)
	}
	return role
}

// owned puts an object below another one, as the garbage collector changes it.
func owned[T metav1.Object](obj T) T {
	obj.SetOwnerReferences([]metav1.OwnerReference{{Name: "owner"}})
	return obj
}

// What the answers look like is compared with kube-apiserver: scenarios authorization/escalation/* of internal/testing/parity. Here is which way
// leads past the check: none. Ann has the role "weak", Dan the same with a thousand times the words.
func TestGuardStandsOnEveryWay(t *testing.T) {
	t.Parallel()
	gathering := clusterRole("gathering", "get")
	gathering.AggregationRule = &rbacv1.AggregationRule{ClusterRoleSelectors: []metav1.LabelSelector{{}}}
	endpoints := map[string]rest.Storage{
		"roles":        &memory{empty: &rbacv1.Role{}, list: &rbacv1.RoleList{}},
		"rolebindings": &memory{empty: &rbacv1.RoleBinding{}, list: &rbacv1.RoleBindingList{}},
		"clusterroles": &memory{empty: &rbacv1.ClusterRole{}, list: &rbacv1.ClusterRoleList{}, objects: map[string]runtime.Object{
			"weak": clusterRole("weak", "get"), "long": repeated(clusterRole("long", "get"), 1000), "strong": clusterRole("strong", "get", "delete"), "gathering": gathering,
		}},
		"clusterrolebindings": &memory{empty: &rbacv1.ClusterRoleBinding{}, list: &rbacv1.ClusterRoleBindingList{}, objects: map[string]runtime.Object{
			"weak": clusterRoleBinding("weak", "weak", "ann"), "strong": clusterRoleBinding("strong", "strong", "bob"),
			"long": clusterRoleBinding("long", "long", "dan"),
		}},
	}
	nothing := authorizer.AuthorizerFunc(func(context.Context, authorizer.Attributes) (authorizer.Decision, string, error) {
		return authorizer.DecisionNoOpinion, "", nil
	})
	if err := rbac.Guard(endpoints, nothing); err != nil {
		t.Fatal(err)
	}
	const roles, bindings = "clusterroles", "clusterrolebindings"
	longName := repeated(clusterRole("new", "get"), 10)
	longName.Rules[0].ResourceNames = []string{strings.Repeat("x", 100_000)}
	for name, test := range map[string]struct {
		resource string
		obj      metav1.Object
		// create is a POST, otherwise it is a PUT or a patch.
		create, allowed bool
		// by is Ann if it's empty.
		by string
	}{
		"a new role with what he has":             {resource: roles, obj: clusterRole("new", "get"), create: true, allowed: true},
		"a new role with more":                    {resource: roles, obj: clusterRole("new", "delete"), create: true},
		"a thousand times what he has":            {resource: roles, obj: repeated(clusterRole("new", "get"), 10), create: true, allowed: true},
		"too many things to compare":              {resource: roles, obj: repeated(clusterRole("new", "get"), 100), create: true},
		"many things by one who has many":         {resource: roles, obj: repeated(clusterRole("new", "get"), 10), create: true, allowed: true, by: "dan"},
		"too many by one who has many":            {resource: roles, obj: repeated(clusterRole("new", "get"), 30), create: true, by: "dan"},
		"more things than there are numbers":      {resource: roles, obj: repeated(clusterRole("new", "get"), 1<<20), create: true},
		"a long name, a thousand times":           {resource: roles, obj: longName, create: true},
		"an update that makes a role":             {resource: roles, obj: clusterRole("new", "get"), allowed: true},
		"an update that makes one with more":      {resource: roles, obj: clusterRole("new", "delete")},
		"an owner of a stronger role":             {resource: roles, obj: owned(clusterRole("strong", "get", "delete")), allowed: true},
		"an owner, and more rules":                {resource: roles, obj: owned(clusterRole("weak", "get", "delete"))},
		"a role that gathers no longer":           {resource: roles, obj: clusterRole("gathering", "get")},
		"a new binding of what he has":            {resource: bindings, obj: clusterRoleBinding("new", "weak", "eve"), create: true, allowed: true},
		"a new binding of more":                   {resource: bindings, obj: clusterRoleBinding("new", "strong", "eve"), create: true},
		"an update that makes a binding of more":  {resource: bindings, obj: clusterRoleBinding("new", "strong", "eve")},
		"an owner of a binding of more":           {resource: bindings, obj: owned(clusterRoleBinding("strong", "strong", "bob")), allowed: true},
		"an owner, and another subject of it":     {resource: bindings, obj: owned(clusterRoleBinding("strong", "strong", "ann"))},
		"another role in a binding that is there": {resource: bindings, obj: clusterRoleBinding("weak", "strong", "ann")},
	} {
		for _, groups := range [][]string{nil, {user.SystemPrivilegedGroup}} {
			ctx := request.WithUser(t.Context(), &user.DefaultInfo{Name: cmp.Or(test.by, "ann"), Groups: groups})
			ctx = request.WithRequestInfo(ctx, &request.RequestInfo{IsResourceRequest: true, APIGroup: rbacv1.GroupName, Resource: test.resource, Name: test.obj.GetName()})
			endpoint := endpoints[test.resource].(rest.StandardStorage)
			obj := test.obj.(runtime.Object)
			var err error
			if test.create {
				_, err = endpoint.Create(ctx, obj, nil, &metav1.CreateOptions{})
			} else {
				_, _, err = endpoint.Update(ctx, test.obj.GetName(), rest.DefaultUpdatedObjectInfo(obj), nil, nil, false, &metav1.UpdateOptions{})
			}
			if allowed := test.allowed || groups != nil; allowed && err != nil || !allowed && !apierrors.IsForbidden(err) {
				t.Errorf("%s, in groups %v: the error is %v", name, groups, err)
			}
		}
	}
}
