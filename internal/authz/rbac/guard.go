// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package rbac

import (
	"context"
	"errors"
	"fmt"
	"slices"

	rbacv1 "k8s.io/api/rbac/v1"
	apiequality "k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/registry/rest"
	rbacinternal "k8s.io/kubernetes/pkg/apis/rbac"
	rbacregistry "k8s.io/kubernetes/pkg/registry/rbac"
	"k8s.io/kubernetes/pkg/registry/rbac/validation"
)

// Guard adds privilege escalation checks to the storage of the four RBAC resources. It replaces their entries in the endpoints
// map. To write a role, a user needs all of the role's permissions or the "escalate" verb. To bind a role, a user needs all of
// its permissions or the "bind" verb. Members of system:masters are exempt. This matches pkg/registry/rbac/*/policybased in
// k8s.io/kubernetes.
func Guard(endpoints map[string]rest.Storage, a authorizer.UnconditionalAuthorizer) error {
	stored := map[string]endpoint{}
	for _, resource := range []string{"roles", "clusterroles", "rolebindings", "clusterrolebindings"} {
		e, ok := endpoints[resource].(endpoint)
		if !ok {
			return fmt.Errorf("cannot add escalation checks to %s: unsupported storage type %T", resource, endpoints[resource])
		}
		stored[resource] = e
	}
	// Read from storage, because the authorizer's informers may not have seen a newly created role yet.
	reader := reader{stored}
	g := &guard{authorizer: a, rules: validation.NewDefaultRuleResolver(reader, reader, reader, reader)}
	for resource, e := range stored {
		check := g.checkRole
		if slices.Contains([]string{"rolebindings", "clusterrolebindings"}, resource) {
			check = g.checkBinding
		}
		endpoints[resource] = &guardedEndpoint{endpoint: e, resource: schema.GroupResource{Group: rbacv1.GroupName, Resource: resource}, check: check}
	}
	return nil
}

// endpoint combines the storage interfaces that guardedEndpoint must preserve. CorruptObjectDeleterProvider is needed to delete
// an unreadable role, because a single such role breaks the authorizer.
type endpoint interface {
	rest.StandardStorage
	rest.Scoper
	rest.SingularNameProvider
	rest.StorageVersionProvider
	rest.StorageWithReadiness
	rest.CorruptObjectDeleterProvider
}

// guardedEndpoint runs an escalation check before each create and update.
type guardedEndpoint struct {
	endpoint
	resource schema.GroupResource
	// check returns an API error if the authenticated user may not write obj. For a create, the old argument is nil.
	check func(ctx context.Context, resource schema.GroupResource, obj, old runtime.Object) error
}

// Create implements rest.Creater.
func (g *guardedEndpoint) Create(ctx context.Context, obj runtime.Object, validate rest.ValidateObjectFunc, options *metav1.CreateOptions) (runtime.Object, error) {
	if !rbacregistry.EscalationAllowed(ctx) {
		if err := g.check(ctx, g.resource, obj, nil); err != nil {
			return nil, err
		}
	}
	return g.endpoint.Create(ctx, obj, validate, options)
}

// Update implements rest.Updater.
func (g *guardedEndpoint) Update(ctx context.Context, name string, info rest.UpdatedObjectInfo, validateCreate rest.ValidateObjectFunc, validateUpdate rest.ValidateObjectUpdateFunc, forceAllowCreate bool, options *metav1.UpdateOptions) (runtime.Object, bool, error) {
	if !rbacregistry.EscalationAllowed(ctx) {
		info = rest.WrapUpdatedObjectInfo(info, func(ctx context.Context, obj, old runtime.Object) (runtime.Object, error) {
			if rbacregistry.IsOnlyMutatingGCFields(obj, old, apiequality.Semantic) {
				return obj, nil
			}
			return obj, g.check(ctx, g.resource, obj, old)
		})
	}
	return g.endpoint.Update(ctx, name, info, validateCreate, validateUpdate, forceAllowCreate, options)
}

type guard struct {
	authorizer authorizer.UnconditionalAuthorizer
	rules      validation.AuthorizationRuleResolver
}

func (g *guard) checkRole(ctx context.Context, resource schema.GroupResource, obj, old runtime.Object) error {
	if rbacregistry.RoleEscalationAuthorized(ctx, g.authorizer) {
		return nil
	}
	var name string
	var rules []rbacv1.PolicyRule
	aggregates := false
	switch role := obj.(type) {
	case *rbacv1.Role:
		name, rules = role.Name, role.Rules
	case *rbacv1.ClusterRole:
		name, rules, aggregates = role.Name, role.Rules, isAggregate(role)
	}
	if before, ok := old.(*rbacv1.ClusterRole); ok && before != nil {
		// Removing an aggregationRule needs the same permissions as adding one, because the role would keep the aggregated rules
		// permanently.
		aggregates = aggregates || isAggregate(before)
	}
	if err := g.confirmNoEscalation(ctx, rules); err != nil {
		return apierrors.NewForbidden(resource, name, err)
	}
	if aggregates && validation.ConfirmNoEscalation(ctx, g.rules, allPermissions()) != nil {
		return apierrors.NewForbidden(resource, name, errors.New("must have cluster-admin privileges to use the aggregationRule"))
	}
	return nil
}

// Limits on the cost of an escalation check.
const (
	// maxCompared is the maximum number of individual permissions that a role's rules may expand to. Comparing that many
	// permissions needs 100 MB of memory.
	maxCompared = 200_000
	// maxSteps limits a check to about two seconds of CPU. The step count is the number of expanded permissions multiplied by the
	// number of entries (verbs, resources and so on) in the user's own rules. A user who may write roles can inflate that number
	// with redundant rules.
	maxSteps = 50_000_000
	// maxText limits the total bytes of the names in the expanded permissions, because the error lists every missing permission.
	maxText = 64 << 20
)

// confirmNoEscalation returns an error if the rules grant a permission that the authenticated user lacks, or if they are too
// expensive to check.
func (g *guard) confirmNoEscalation(ctx context.Context, rules []rbacv1.PolicyRule) error {
	left, text := maxCompared, maxText
	for _, rule := range rules {
		named := []int{len(rule.APIGroups), len(rule.Resources), len(rule.Verbs), max(1, len(rule.ResourceNames))}
		single := product(left, named...) + product(left, len(rule.NonResourceURLs), len(rule.Verbs))
		left, text = left-single, text-single*maxPermissionLength(rule)
		if text < 0 {
			return errors.New("the rules expand to too much text to check for privilege escalation; granting them requires the \"escalate\" or \"bind\" verb")
		}
		if left < 0 {
			return fmt.Errorf("the rules expand to more than %d individual permissions; granting them requires the \"escalate\" or \"bind\" verb", maxCompared)
		}
	}
	u, ok := request.UserFrom(ctx)
	if !ok {
		return errors.New("no user on context")
	}
	held := cachedResolver{AuthorizationRuleResolver: g.rules}
	held.rules, held.err = g.rules.RulesFor(ctx, u, request.NamespaceValue(ctx))
	if (maxCompared-left)*held.words() > maxSteps {
		return errors.New("the rules expand to too many permissions to compare with the user's own; granting them requires the \"escalate\" or \"bind\" verb")
	}
	return validation.ConfirmNoEscalation(ctx, held, rules)
}

// cachedResolver holds the authenticated user's rules, so that they are resolved only once.
type cachedResolver struct {
	validation.AuthorizationRuleResolver

	rules []rbacv1.PolicyRule
	err   error
}

// RulesFor implements validation.AuthorizationRuleResolver.
func (r cachedResolver) RulesFor(context.Context, user.Info, string) ([]rbacv1.PolicyRule, error) {
	return r.rules, r.err
}

func (r cachedResolver) words() int {
	words := 0
	for _, rule := range r.rules {
		words += len(rule.Verbs) + len(rule.APIGroups) + len(rule.Resources) + len(rule.ResourceNames) + len(rule.NonResourceURLs)
	}
	return words
}

// maxPermissionLength returns the length in bytes of the longest individual permission that the rule expands to.
func maxPermissionLength(rule rbacv1.PolicyRule) int {
	sum := 0
	for _, names := range [][]string{rule.APIGroups, rule.Resources, rule.Verbs, rule.ResourceNames, rule.NonResourceURLs} {
		most := 0
		for _, name := range names {
			most = max(most, len(name))
		}
		sum += most
	}
	return sum
}

// product multiplies the factors. To avoid overflow, it returns limit+1 as soon as the result exceeds the limit.
func product(limit int, factors ...int) int {
	if slices.Contains(factors, 0) {
		return 0
	}
	out := 1
	for _, factor := range factors {
		out *= factor
		if out > limit {
			return limit + 1
		}
	}
	return out
}

func isAggregate(role *rbacv1.ClusterRole) bool {
	return role.AggregationRule != nil && len(role.AggregationRule.ClusterRoleSelectors) > 0
}

// allPermissions returns the rules of cluster-admin. Aggregation can add any of these permissions to a role.
func allPermissions() []rbacv1.PolicyRule {
	all := []string{"*"}
	return []rbacv1.PolicyRule{{Verbs: all, APIGroups: all, Resources: all}, {Verbs: all, NonResourceURLs: all}}
}

func (g *guard) checkBinding(ctx context.Context, resource schema.GroupResource, obj, _ runtime.Object) error {
	var name, namespace string
	var ref rbacv1.RoleRef
	switch binding := obj.(type) {
	case *rbacv1.ClusterRoleBinding:
		name, ref = binding.Name, binding.RoleRef
	case *rbacv1.RoleBinding:
		// The object's namespace is not set yet, so use the request's.
		name, namespace, ref = binding.Name, request.NamespaceValue(ctx), binding.RoleRef
	}
	if rbacregistry.BindingAuthorized(ctx, rbacinternal.RoleRef(ref), namespace, g.authorizer) {
		return nil
	}
	rules, err := g.rules.GetRoleReferenceRules(ctx, ref, namespace)
	if err != nil {
		return err
	}
	if err := g.confirmNoEscalation(ctx, rules); err != nil {
		return apierrors.NewForbidden(resource, name, err)
	}
	return nil
}
