// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controllers

import (
	"context"
	"fmt"
	"math"
	"time"

	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/resourceversion"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/util/wait"
	rbacinformers "k8s.io/client-go/informers/rbac/v1"
	rbacclient "k8s.io/client-go/kubernetes/typed/rbac/v1"
	"k8s.io/client-go/tools/cache"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/authz/rbac"
)

const (
	bootstrapSelector = "kubernetes.io/bootstrapping=rbac-defaults"
	// aggregationTimeout limits the wait for ClusterRole aggregation, so that a broken role cannot block readiness forever.
	aggregationTimeout = 30 * time.Second
)

// BootstrapRoles installs the default RBAC policy.
type BootstrapRoles struct {
	Policy *rbac.Policy
	Client rbacclient.RbacV1Interface
	// Informers must be the informers that the RBAC authorizer uses.
	Informers rbacinformers.Interface
	// WaitForAggregation makes Ensure wait until the ClusterRoles "admin", "edit" and "view" have their aggregated rules. Set it
	// if the aggregation controller runs.
	WaitForAggregation bool
	// Obsolete lists bootstrap roles of features that are turned off. Ensure deletes them.
	Obsolete []rbacv1.ClusterRole
}

// Ensure reconciles the policy and waits until the authorizer has observed the result, or ctx is done.
//
// Unlike kube-apiserver, which exits after 30 seconds of failures, Ensure keeps retrying. The process may be a test binary that
// must not exit. Also, if etcd is full, an administrator needs a running server to free space.
func (b BootstrapRoles) Ensure(ctx context.Context) {
	b.Policy.Reconcile(ctx, b.Client)
	if !cache.WaitFor(ctx, "", b.Informers.ClusterRoles().Informer().HasSyncedChecker(), b.Informers.ClusterRoleBindings().Informer().HasSyncedChecker()) {
		return
	}
	logger, start := klog.FromContext(ctx), time.Now()
	backoff := wait.Backoff{Duration: 5 * time.Millisecond, Factor: 1.5, Steps: math.MaxInt, Cap: time.Second}
	// The error can be ignored, because it only means that ctx is done.
	_ = backoff.DelayFunc().Until(ctx, true, true, func(ctx context.Context) (bool, error) {
		if !b.deleteObsolete(ctx) {
			return false, nil
		}
		roles, err := b.observedRoles(ctx)
		if err != nil {
			logger.V(2).Info("Waiting for the authorizer to observe the bootstrap roles", "reason", err)
			return false, nil
		}
		if b.WaitForAggregation && !isAggregated(roles) {
			if time.Since(start) < aggregationTimeout {
				return false, nil
			}
			logger.Error(nil, "Timed out waiting for ClusterRole aggregation; admin, edit and view may lack rules")
		}
		return true, nil
	})
}

// deleteObsolete deletes the obsolete roles, except those that an administrator has protected from automatic updates. It
// reports whether the authorizer has observed that they are gone.
func (b BootstrapRoles) deleteObsolete(ctx context.Context) (gone bool) {
	gone = true
	for _, obsolete := range b.Obsolete {
		role, err := b.Informers.ClusterRoles().Lister().Get(obsolete.Name)
		if err != nil || role.Annotations[rbacv1.AutoUpdateAnnotationKey] != "true" {
			continue
		}
		gone = false
		err = b.Client.ClusterRoles().Delete(ctx, role.Name, *metav1.NewPreconditionDeleteOptions(string(role.UID)))
		if err != nil && !apierrors.IsNotFound(err) && ctx.Err() == nil {
			klog.FromContext(ctx).Error(err, "Failed to delete an obsolete bootstrap role", "name", role.Name)
		}
	}
	return gone
}

// observedRoles returns the stored bootstrap roles, or an error if the informers lag behind any role or binding.
// It compares with storage rather than with the policy, because administrators may customize the objects.
func (b BootstrapRoles) observedRoles(ctx context.Context) ([]rbacv1.ClusterRole, error) {
	options := metav1.ListOptions{LabelSelector: bootstrapSelector}
	roles, err := b.Client.ClusterRoles().List(ctx, options)
	if err != nil {
		return nil, err
	}
	bindings, err := b.Client.ClusterRoleBindings().List(ctx, options)
	if err != nil {
		return nil, err
	}
	for _, role := range roles.Items {
		if !isObserved(&role, b.Informers.ClusterRoles().Lister().Get) {
			return nil, fmt.Errorf("the cache of ClusterRole %q is stale", role.Name)
		}
	}
	for _, binding := range bindings.Items {
		if !isObserved(&binding, b.Informers.ClusterRoleBindings().Lister().Get) {
			return nil, fmt.Errorf("the cache of ClusterRoleBinding %q is stale", binding.Name)
		}
	}
	return roles.Items, nil
}

// isObserved reports whether the informer cache has caught up with storedObject.
func isObserved[T metav1.Object](storedObject T, getCached func(name string) (T, error)) bool {
	cached, err := getCached(storedObject.GetName())
	if err != nil {
		return false
	}
	order, err := resourceversion.CompareResourceVersion(cached.GetResourceVersion(), storedObject.GetResourceVersion())
	return err == nil && order >= 0
}

// isAggregated reports whether aggregation is complete: each ClusterRole with an aggregationRule contains the rules of all the
// given roles that its selectors match.
func isAggregated(roles []rbacv1.ClusterRole) bool {
	for _, role := range roles {
		if role.AggregationRule == nil {
			continue
		}
		for _, labelSelector := range role.AggregationRule.ClusterRoleSelectors {
			selector, err := metav1.LabelSelectorAsSelector(&labelSelector)
			if err != nil {
				continue // the aggregation controller reports the invalid selector
			}
			for _, source := range roles {
				if selector.Matches(labels.Set(source.Labels)) && !ruleSet(role).IsSuperset(ruleSet(source)) {
					return false
				}
			}
		}
	}
	return true
}

func ruleSet(role rbacv1.ClusterRole) sets.Set[string] {
	rules := sets.New[string]()
	for _, rule := range role.Rules {
		rules.Insert(rule.String())
	}
	return rules
}
