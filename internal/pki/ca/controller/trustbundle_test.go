// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controller

import (
	"maps"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	certificatesv1 "k8s.io/api/certificates/v1"
)

func TestWantedBundles(t *testing.T) {
	t.Parallel()
	ca := func(name string, signers ...string) Authority {
		authority := Authority{Name: name}
		for _, signer := range signers {
			authority.Signers = append(authority.Signers, Signer{Name: signer})
		}
		return authority
	}
	for name, test := range map[string]struct {
		// The two configurations are published in order. The want field lists the expected bundles of after[0].
		before, after []Authority
		want          []string
	}{
		"the bundle of a removed wildcard is still updated": {
			before: []Authority{ca("a", "example.com/*")}, after: []Authority{ca("a", "example.com/db")},
			want: []string{"example.com:db:a", "example.com:pinnace-wildcard:a"},
		},
		"a moved wildcard gets a second bundle": {
			before: []Authority{ca("b", "example.com/*")}, after: []Authority{ca("a", "example.com/*"), ca("b")},
			want: []string{"example.com:pinnace-wildcard:a"},
		},
		"a removed signer gets a bundle from the wildcard's CA": {
			before: []Authority{ca("b", "example.com/web", "example.org/web")}, after: []Authority{ca("a", "example.com/*"), ca("b")},
			want: []string{"example.com:pinnace-wildcard:a", "example.com:web:a"},
		},
		"a configured signer gets no bundle from the wildcard's CA": {
			before: []Authority{ca("b", "example.com/web")}, after: []Authority{ca("a", "example.com/*"), ca("b", "example.com/web")},
			want: []string{"example.com:pinnace-wildcard:a"},
		},
	} {
		var stored []certificatesv1.ClusterTrustBundle
		for _, authority := range test.before {
			for _, bundle := range wantedBundles(authority, test.before, nil) {
				stored = append(stored, *bundle)
			}
		}
		if diff := cmp.Diff(test.want, slices.Sorted(maps.Keys(wantedBundles(test.after[0], test.after, stored)))); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}
