// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor_test

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/pki/certgen"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

func TestCAsOlderThanTheirDatabase(t *testing.T) {
	t.Parallel()
	generated := time.Date(2020, time.January, 1, 0, 0, 0, 0, time.UTC)
	key, err := certgen.GenerateKey()
	require.NoError(t, err)
	ca, err := certgen.NewRoot(certgen.DefaultRoot("web", generated, 0), key)
	require.NoError(t, err)
	storedAfter := func(delay time.Duration, reviewed string) pkiv1alpha1.CertificateAuthority {
		return pkiv1alpha1.CertificateAuthority{
			ObjectMeta: metav1.ObjectMeta{
				Name: "web", UID: "new", CreationTimestamp: metav1.NewTime(generated.Add(delay)),
				Annotations: map[string]string{"pki.pinnace.dev/revocations-reviewed": reviewed},
			},
			Status: pkiv1alpha1.CertificateAuthorityStatus{
				Generated: true, Keys: []pkiv1alpha1.AuthorityKey{{Root: string(userfile.EncodeCertificates(ca.Root()))}},
			},
		}
	}
	provided := storedAfter(time.Hour, "")
	provided.Status.Generated = false
	inDatabaseOf := func(delay time.Duration) pkiv1alpha1.CertificateAuthority {
		authority := storedAfter(time.Hour, "")
		authority.Annotations["pki.pinnace.dev/database-created"] = generated.Add(delay).Format(time.RFC3339)
		return authority
	}
	type authorities = []pkiv1alpha1.CertificateAuthority
	for name, test := range map[string]struct {
		all  authorities
		lost bool
	}{
		"a new installation":               {authorities{storedAfter(30*time.Second, "")}, false},
		"only the Secrets are restored":    {authorities{storedAfter(time.Hour, "")}, true},
		"admission delayed the object":     {authorities{inDatabaseOf(0)}, false},
		"a dated database is lost":         {authorities{inDatabaseOf(time.Hour)}, true},
		"restored into a newer database":   {authorities{inDatabaseOf(2 * time.Hour), storedAfter(0, "")}, false},
		"confirmed":                        {authorities{storedAfter(time.Hour, "new")}, false},
		"confirmed in an earlier database": {authorities{storedAfter(time.Hour, "old")}, true},
		"one object was deleted":           {authorities{storedAfter(time.Hour, ""), storedAfter(0, "")}, false},
		"the user's CA":                    {authorities{provided}, false},
	} {
		cluster := signingCluster("certificates.pinnace.dev")
		cluster.paths[authoritiesPath] = pkiv1alpha1.CertificateAuthorityList{Items: test.all}
		got := findingsOf(cluster.report(t), "authorities")
		reported := strings.HasPrefix(got, "problem the database dates from 2020-01-01T01:00:00Z, but the keys of CA web are older") &&
			strings.HasSuffix(got, "certificateauthorities.pki.pinnace.dev web pki.pinnace.dev/revocations-reviewed=new")
		if reported != test.lost || (got != "") != test.lost {
			t.Errorf("%s: got %q, want a problem: %t", name, got, test.lost)
		}
	}
}
