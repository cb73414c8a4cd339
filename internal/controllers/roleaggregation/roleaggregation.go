// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package roleaggregation

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	rbacv1 "k8s.io/api/rbac/v1"
	apiequality "k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/sets"
	rbacapply "k8s.io/client-go/applyconfigurations/rbac/v1"
	rbacinformers "k8s.io/client-go/informers/rbac/v1"
	rbacclient "k8s.io/client-go/kubernetes/typed/rbac/v1"
	rbaclisters "k8s.io/client-go/listers/rbac/v1"
	"k8s.io/client-go/tools/cache"
	"k8s.io/klog/v2"
)

// Name is the controller's name in kube-controller-manager. It is also the field manager of the aggregated rules, so this
// controller and upstream's do not conflict if they share an etcd.
const Name = "clusterrole-aggregation-controller"

const (
	initialRetryDelay = 5 * time.Second
	maxRetryDelay     = 5 * time.Minute
)

// Controller aggregates rules whenever a ClusterRole changes. It needs no leader election, because all replicas write
// the same rules.
type Controller struct {
	client   rbacclient.ClusterRoleInterface
	informer cache.SharedIndexInformer
	lister   rbaclisters.ClusterRoleLister
	changes  changes
	changed  chan struct{}
}

// New returns a controller that reads from an informer, which the caller starts.
func New(client rbacclient.ClusterRoleInterface, informer rbacinformers.ClusterRoleInformer) *Controller {
	return &Controller{client: client, informer: informer.Informer(), lister: informer.Lister(), changed: make(chan struct{}, 1)}
}

func (c *Controller) enqueue(obj any) {
	if tombstone, ok := obj.(cache.DeletedFinalStateUnknown); ok {
		obj = tombstone.Obj
	}
	if role, ok := obj.(*rbacv1.ClusterRole); ok {
		c.changes.add(role)
	}
	select {
	case c.changed <- struct{}{}:
	default: // a sync is already pending
	}
}

// Run aggregates rules until ctx is canceled.
func (c *Controller) Run(ctx context.Context) {
	registration, err := c.informer.AddEventHandler(cache.ResourceEventHandlerFuncs{
		AddFunc: c.enqueue,
		UpdateFunc: func(old, obj any) {
			c.enqueue(old)
			c.enqueue(obj)
		},
		DeleteFunc: c.enqueue,
	})
	if err != nil {
		return // the informer has stopped
	}
	if !cache.WaitForCacheSync(ctx.Done(), registration.HasSynced) {
		return
	}
	retry := initialRetryDelay
	for {
		var again <-chan time.Time
		if err := c.sync(ctx); err == nil {
			retry = initialRetryDelay
		} else if ctx.Err() == nil {
			klog.FromContext(ctx).Error(err, "Failed to aggregate ClusterRole rules; retrying", "after", retry)
			again = time.After(retry)
			retry = min(2*retry, maxRetryDelay)
		}
		select {
		case <-ctx.Done():
			return
		case <-c.changed:
		case <-again:
		}
	}
}

// sync updates the roles that the changes affect. It leaves those that fail for the next sync.
func (c *Controller) sync(ctx context.Context) error {
	changed := c.changes.take() // first, so that the list has all of these
	roles, err := c.lister.List(labels.Everything())
	if err != nil {
		return err
	}
	var errs []error
	for _, role := range roles {
		if role.AggregationRule == nil || !dependsOn(role, changed) {
			continue
		}
		rules, err := aggregate(role, roles)
		if err == nil && !apiequality.Semantic.DeepEqual(rules, role.Rules) {
			err = c.apply(ctx, role, rules)
		}
		if err != nil {
			c.changes.add(role)
			errs = append(errs, err)
		}
	}
	return errors.Join(errs...)
}

// aggregate returns the deduplicated rules of the ClusterRoles that the given role selects. The rules are ordered by selector
// first, and then by the name of their ClusterRole.
func aggregate(role *rbacv1.ClusterRole, roles []*rbacv1.ClusterRole) ([]rbacv1.PolicyRule, error) {
	var rules []rbacv1.PolicyRule
	known := sets.New[string]()
	for i := range role.AggregationRule.ClusterRoleSelectors {
		selector, err := metav1.LabelSelectorAsSelector(&role.AggregationRule.ClusterRoleSelectors[i])
		if err != nil {
			return nil, err
		}
		selected := slices.DeleteFunc(slices.Clone(roles), func(other *rbacv1.ClusterRole) bool {
			return other.Name == role.Name || !selector.Matches(labels.Set(other.Labels))
		})
		slices.SortFunc(selected, func(a, b *rbacv1.ClusterRole) int { return strings.Compare(a.Name, b.Name) })
		for _, other := range selected {
			for _, rule := range other.Rules {
				if text := ruleKey(rule); !known.Has(text) {
					known.Insert(text)
					rules = append(rules, rule)
				}
			}
		}
	}
	return rules, nil
}

func ruleKey(rule rbacv1.PolicyRule) string {
	return fmt.Sprintf("%q", [][]string{rule.Verbs, rule.APIGroups, rule.Resources, rule.ResourceNames, rule.NonResourceURLs})
}

// apply writes rules to a ClusterRole, using the cached UID and resourceVersion as preconditions. The UID prevents recreating a
// deleted role, and the resourceVersion prevents overwriting a role whose aggregationRule was removed.
func (c *Controller) apply(ctx context.Context, cached *rbacv1.ClusterRole, rules []rbacv1.PolicyRule) error {
	role := rbacapply.ClusterRole(cached.Name).WithUID(cached.UID).WithResourceVersion(cached.ResourceVersion)
	for _, rule := range rules {
		role.WithRules(&rbacapply.PolicyRuleApplyConfiguration{
			Verbs: rule.Verbs, APIGroups: rule.APIGroups, Resources: rule.Resources,
			ResourceNames: rule.ResourceNames, NonResourceURLs: rule.NonResourceURLs,
		})
	}
	_, err := c.client.Apply(ctx, role, metav1.ApplyOptions{FieldManager: Name, Force: true})
	if apierrors.IsNotFound(err) || apierrors.IsConflict(err) {
		return nil // the role was updated or deleted, and its informer event will trigger another sync
	}
	return err
}
