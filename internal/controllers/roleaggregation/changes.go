// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package roleaggregation

import (
	"slices"
	"sync"

	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
)

// changes collects the old and new states of the ClusterRoles that have changed since the last sync.
type changes struct {
	mu    sync.Mutex
	roles []*rbacv1.ClusterRole
}

func (c *changes) add(role *rbacv1.ClusterRole) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.roles = append(c.roles, role)
}

func (c *changes) take() (changed []*rbacv1.ClusterRole) {
	c.mu.Lock()
	defer c.mu.Unlock()
	changed, c.roles = c.roles, nil
	return changed
}

// dependsOn reports whether an aggregating role is one of the changed roles, or selects one.
func dependsOn(role *rbacv1.ClusterRole, changed []*rbacv1.ClusterRole) bool {
	if slices.ContainsFunc(changed, func(other *rbacv1.ClusterRole) bool { return other.Name == role.Name }) {
		return true
	}
	return slices.ContainsFunc(role.AggregationRule.ClusterRoleSelectors, func(s metav1.LabelSelector) bool {
		selector, err := metav1.LabelSelectorAsSelector(&s)
		return err == nil && slices.ContainsFunc(changed, func(other *rbacv1.ClusterRole) bool { return selector.Matches(labels.Set(other.Labels)) })
	})
}
