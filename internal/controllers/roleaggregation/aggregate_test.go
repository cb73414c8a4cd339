// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package roleaggregation

import (
	"strconv"
	"testing"

	"github.com/google/go-cmp/cmp"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Deduplication must not compare every pair of rules. That would take minutes, because a role can have up to 3 MB of rules.
func TestAggregateManyRules(t *testing.T) {
	t.Parallel()
	var want []rbacv1.PolicyRule
	for i := range 50_000 {
		want = append(want, rbacv1.PolicyRule{Verbs: []string{"get"}, Resources: []string{strconv.Itoa(i)}})
	}
	role := func(name string, rules []rbacv1.PolicyRule) *rbacv1.ClusterRole {
		return &rbacv1.ClusterRole{Name: name, Rules: rules}
	}
	all := role("all", nil)
	all.AggregationRule = &rbacv1.AggregationRule{ClusterRoleSelectors: []metav1.LabelSelector{{}}}
	// These are duplicates, because empty and nil lists are equal.
	again := []rbacv1.PolicyRule{{Verbs: []string{"get"}, APIGroups: []string{}, Resources: []string{"7"}}, {Verbs: []string{"get"}, Resources: []string{"8"}}}
	got, err := aggregate(all, []*rbacv1.ClusterRole{all, role("a", want), role("b", again)})
	if err != nil || !cmp.Equal(want, got) {
		t.Errorf("got %d rules and the error %v, want %d, each once", len(got), err, len(want))
	}
}
