// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package rbac

import (
	"strings"

	rbacv1 "k8s.io/api/rbac/v1"
)

// SubjectNames returns comma-separated lists of users, groups and service accounts for table output. A service account
// is shown as "namespace/name", and other kinds are omitted. It matches SubjectsStrings in pkg/apis/rbac of
// k8s.io/kubernetes.
func SubjectNames(subjects []rbacv1.Subject) (users, groups, serviceAccounts string) {
	names := map[string][]string{}
	for _, subject := range subjects {
		name := subject.Name
		if subject.Kind == rbacv1.ServiceAccountKind {
			name = subject.Namespace + "/" + name
		}
		names[subject.Kind] = append(names[subject.Kind], name)
	}
	const separator = ", "
	return strings.Join(names[rbacv1.UserKind], separator), strings.Join(names[rbacv1.GroupKind], separator),
		strings.Join(names[rbacv1.ServiceAccountKind], separator)
}
