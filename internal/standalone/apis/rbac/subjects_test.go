// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package rbac_test

import (
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	rbacv1 "k8s.io/api/rbac/v1"
	upstream "k8s.io/kubernetes/pkg/apis/rbac"

	"github.com/pinnace-io/pinnace/internal/standalone/apis/rbac"
	"github.com/pinnace-io/pinnace/internal/testing/gen"
)

func TestSubjectNames(t *testing.T) {
	t.Parallel()
	users, groups, serviceAccounts := rbac.SubjectNames([]rbacv1.Subject{
		{Kind: "User", Name: "ada"}, {Kind: "ServiceAccount", Name: "robot", Namespace: "t"}, {Kind: "User", Name: "bob"},
		{Kind: "Group", Name: "devs"}, {Kind: "Robot", Name: "r2"}, {Kind: "ServiceAccount", Name: "local"},
	})
	if diff := cmp.Diff([]string{"ada, bob", "devs", "t/robot, /local"}, []string{users, groups, serviceAccounts}); diff != "" {
		t.Errorf("-want +got\n%s", diff)
	}
	random := rand.New(rand.NewPCG(2, 1))
	for range 200 {
		subjects := gen.RandomRBAC(random, "RoleBinding").(*rbacv1.RoleBinding).Subjects
		var internal []upstream.Subject
		for _, subject := range subjects {
			internal = append(internal, upstream.Subject(subject))
		}
		theirUsers, theirGroups, theirAccounts, _ := upstream.SubjectsStrings(internal)
		want := []string{strings.Join(theirUsers, ", "), strings.Join(theirGroups, ", "), strings.Join(theirAccounts, ", ")}
		users, groups, serviceAccounts := rbac.SubjectNames(subjects)
		if diff := cmp.Diff(want, []string{users, groups, serviceAccounts}); diff != "" {
			t.Errorf("%v: -upstream +got\n%s", subjects, diff)
		}
	}
}
