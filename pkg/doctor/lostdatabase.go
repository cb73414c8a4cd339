// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"fmt"
	"slices"
	"time"

	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/internal/pki/certgen"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

const (
	// reviewedAnnotation confirms that lost revocations were repeated. Its value is the object's UID, so that it has no effect
	// when a tool restores the object into yet another database.
	reviewedAnnotation = "pki.pinnace.dev/revocations-reviewed"
	// publicationDelay is the time that a new installation may take between generating a key and dating its database.
	publicationDelay = time.Minute
)

// lostDatabase reports the CAs whose Secrets have outlived etcd's data. The oldest CertificateAuthority dates the database.
func lostDatabase(all []pkiv1alpha1.CertificateAuthority, group string) []Finding {
	if len(all) == 0 {
		return nil
	}
	oldest := slices.MinFunc(all, func(a, b pkiv1alpha1.CertificateAuthority) int { return databaseCreated(a).Compare(databaseCreated(b)) })
	created := databaseCreated(oldest)
	var names []string
	for _, authority := range all {
		if authority.Annotations[reviewedAnnotation] == string(authority.UID) {
			return nil
		}
		if generatedBefore(authority.Status, created.Add(-publicationDelay)) {
			names = append(names, authority.Name)
		}
	}
	if len(names) == 0 {
		return nil
	}
	return []Finding{{
		Status: Problem,
		Message: fmt.Sprintf("the database dates from %s, but the keys of CA %s are older, so certificates that were revoked before then may be valid again",
			created.UTC().Format(time.RFC3339), summarizeNames(names)),
		Remedy:  `run "pinnace restore", as in docs/operations/backup-cluster.md#velero-and-lost-volumes, or revoke them again and confirm that`,
		Command: fmt.Sprintf("kubectl annotate --overwrite certificateauthorities.%s %s %s=%s", group, oldest.Name, reviewedAnnotation, oldest.UID),
	}}
}

// databaseCreated returns the earliest time at which an object shows its database to have existed. Releases up to v0.8.0 set no
// annotation, and "pinnace restore" can bring objects that are older than it.
func databaseCreated(authority pkiv1alpha1.CertificateAuthority) time.Time {
	recorded, err := time.Parse(time.RFC3339, authority.Annotations[keyring.DatabaseCreatedAnnotation])
	if err != nil || recorded.After(authority.CreationTimestamp.Time) {
		return authority.CreationTimestamp.Time
	}
	return recorded
}

// generatedBefore is false for a CA that the user has provided, which can be of any age.
func generatedBefore(status pkiv1alpha1.CertificateAuthorityStatus, limit time.Time) bool {
	return status.Generated && slices.ContainsFunc(status.Keys, func(key pkiv1alpha1.AuthorityKey) bool {
		roots, _, err := userfile.Certificates([]byte(key.Root))
		return err == nil && key.Intermediates == "" && roots[0].NotBefore.Add(certgen.Backdate).Before(limit)
	})
}
