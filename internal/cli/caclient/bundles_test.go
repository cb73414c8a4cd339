// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package caclient

import (
	"encoding/json"
	"net/http"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	certificatesv1 "k8s.io/api/certificates/v1"

	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestBundlesRoots(t *testing.T) {
	t.Parallel()
	bundle := func(name, signer, root, trailer string) certificatesv1.ClusterTrustBundle {
		ca, err := servercerts.NewCA(servercerts.CertificateConfig{Name: root, NotAfter: time.Now().Add(time.Hour)})
		require.NoError(t, err)
		return certificatesv1.ClusterTrustBundle{
			Name: name,
			Spec: certificatesv1.ClusterTrustBundleSpec{SignerName: signer, TrustBundle: string(ca.CertPEM) + trailer},
		}
	}
	list := certificatesv1.ClusterTrustBundleList{Items: []certificatesv1.ClusterTrustBundle{
		bundle("example.com:pinnace-wildcard:a", "example.com/pinnace-wildcard", "wildcard", ""),
		bundle("example.com:web:b", "example.com/web", "exact", ""),
		bundle("example.net:odd:c", "example.net/odd", "odd", "-----BEGIN CERTIFICATE-----\nMIIB\n"),
		bundle("wildcard.example.org", "", "unattested", ""),
	}}
	config := fakeServer(t, "certificates.k8s.io pki.pinnace.dev", func(w http.ResponseWriter, _ *http.Request) { _ = json.NewEncoder(w).Encode(list) })
	client, err := New(t.Context(), config, "", t.Logf)
	require.NoError(t, err)
	bundles, err := client.groups[0].Bundles(t.Context())
	require.NoError(t, err)
	for signer, want := range map[string][]string{
		"example.com/any": {"wildcard"}, "example.com/web": {"exact"}, "example.net/odd": {"odd"}, "example.org/any": nil,
	} {
		var got []string
		for _, root := range bundles.Roots(signer) {
			got = append(got, root.Subject.CommonName)
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("roots of %s (-want +got):\n%s", signer, diff)
		}
	}
}
