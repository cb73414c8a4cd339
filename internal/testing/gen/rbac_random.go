// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package gen

import (
	"math/rand/v2"

	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// RBACKinds returns the kinds of rbac.authorization.k8s.io/v1.
func RBACKinds() []string {
	return []string{"Role", "RoleBinding", "ClusterRole", "ClusterRoleBinding"}
}

// RandomRBAC returns an object of one of the RBACKinds. Its fields are usually valid and sometimes violate a validation
// rule.
func RandomRBAC(random *rand.Rand, kind string) runtime.Object {
	meta := metav1.ObjectMeta{Name: pick(random, "n", "n", "system:N"), UID: "1f0a2a3c", ResourceVersion: "7"}
	if kind == "Role" || kind == "RoleBinding" {
		meta.Namespace = "t"
	}
	if oneIn(random, 4) {
		changeMeta(random, &meta)
	}
	switch kind {
	case "Role":
		return &rbacv1.Role{ObjectMeta: meta, Rules: randomRules(random)}
	case "RoleBinding":
		return &rbacv1.RoleBinding{ObjectMeta: meta, Subjects: randomSubjects(random), RoleRef: randomRoleRef(random)}
	case "ClusterRole":
		return &rbacv1.ClusterRole{ObjectMeta: meta, Rules: randomRules(random), AggregationRule: randomAggregation(random)}
	}
	return &rbacv1.ClusterRoleBinding{ObjectMeta: meta, Subjects: randomSubjects(random), RoleRef: randomRoleRef(random)}
}

// RandomRBACUpdate returns a copy of old with one field replaced. Sometimes, and always if old is nil, it returns an
// unrelated object instead.
func RandomRBACUpdate(random *rand.Rand, kind string, old runtime.Object) runtime.Object {
	other := RandomRBAC(random, kind)
	if old == nil || oneIn(random, 4) {
		return other
	}
	obj := old.DeepCopyObject()
	switch obj := obj.(type) {
	case *rbacv1.Role:
		obj.Rules = other.(*rbacv1.Role).Rules
	case *rbacv1.ClusterRole:
		if oneIn(random, 2) {
			obj.Rules = other.(*rbacv1.ClusterRole).Rules
		} else {
			obj.AggregationRule = other.(*rbacv1.ClusterRole).AggregationRule
		}
	case *rbacv1.RoleBinding:
		obj.Subjects = other.(*rbacv1.RoleBinding).Subjects
	case *rbacv1.ClusterRoleBinding:
		obj.Subjects = other.(*rbacv1.ClusterRoleBinding).Subjects
	}
	return obj
}

// words returns up to two randomly chosen candidates. An empty result may be nil or non-nil.
func words(random *rand.Rand, candidates ...string) []string {
	var list []string
	for range random.IntN(3) {
		list = append(list, pick(random, candidates...))
	}
	if list == nil && oneIn(random, 2) {
		return []string{}
	}
	return list
}

func randomRules(random *rand.Rand) []rbacv1.PolicyRule {
	var rules []rbacv1.PolicyRule
	for range random.IntN(3) {
		rule := rbacv1.PolicyRule{Verbs: []string{"get"}, APIGroups: []string{""}, Resources: []string{"pods"}, ResourceNames: words(random, "x")}
		if oneIn(random, 3) {
			rule = rbacv1.PolicyRule{Verbs: words(random, "get", "*"), APIGroups: words(random, "", "apps"), Resources: words(random, "pods", "*/status")}
		}
		if oneIn(random, 4) {
			rule.NonResourceURLs = words(random, "/healthz", "*")
		}
		rules = append(rules, rule)
	}
	return rules
}

func randomSubjects(random *rand.Rand) []rbacv1.Subject {
	var subjects []rbacv1.Subject
	for range random.IntN(4) {
		subject := pick(random,
			rbacv1.Subject{Kind: "User", APIGroup: rbacv1.GroupName, Name: "ada"},
			rbacv1.Subject{Kind: "Group", APIGroup: rbacv1.GroupName, Name: "devs"},
			rbacv1.Subject{Kind: "ServiceAccount", Name: "robot", Namespace: "t"},
			rbacv1.Subject{Kind: "Robot", Name: "robot"})
		if oneIn(random, 3) {
			subject.Name = pick(random, "", "*", "Ada")
		}
		if oneIn(random, 4) {
			subject.APIGroup, subject.Namespace = pick(random, "", "apps"), ""
		}
		subjects = append(subjects, subject)
	}
	return subjects
}

func randomRoleRef(random *rand.Rand) rbacv1.RoleRef {
	if !oneIn(random, 3) {
		return rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: pick(random, "r", "system:R")}
	}
	return rbacv1.RoleRef{
		APIGroup: pick(random, "", "apps", rbacv1.GroupName), Kind: pick(random, "", "Pod", "Role", "ClusterRole"), Name: pick(random, "", "a/b", "r"),
	}
}

func randomAggregation(random *rand.Rand) *rbacv1.AggregationRule {
	if oneIn(random, 2) {
		return nil
	}
	rule := &rbacv1.AggregationRule{}
	for range random.IntN(3) {
		selector := metav1.LabelSelector{}
		if oneIn(random, 2) {
			selector.MatchLabels = map[string]string{pick(random, "a", "a", "a b"): pick(random, "b", "b", "-b")}
		}
		if oneIn(random, 2) {
			selector.MatchExpressions = []metav1.LabelSelectorRequirement{{
				Key: pick(random, "a", "a", "/"), Operator: pick[metav1.LabelSelectorOperator](random, "In", "Exists", "Like"), Values: words(random, "b", "-b"),
			}}
		}
		rule.ClusterRoleSelectors = append(rule.ClusterRoleSelectors, selector)
	}
	return rule
}
