// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"math/big"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

func TestLookups(t *testing.T) {
	t.Parallel()
	s := start(t, &envtest.Environment{})
	records := s.pki.IssuedCertificates()
	var web []string
	for range 4 {
		web = append(web, s.issue(t, servingSigner, "web.example.test").serial())
	}
	other := s.issue(t, servingSigner, "www.web.example.test").serial()
	external := new(big.Int).Lsh(big.NewInt(1), 126)
	require.NoError(t, s.storeExternally(t, externalCertificate(t, external, "first.test", "WEB.example.test"), metav1.UpdateOptions{}))
	require.NoError(t, records.Delete(t.Context(), web[0], metav1.DeleteOptions{}))
	web = web[1:]

	for selector, want := range map[string][]string{
		"dnsName=web.EXAMPLE.test":        append(slices.Clone(web), certs.Serial(external)),
		"dnsName=www.web.example.test":    {other},
		"dnsName=www.web.example.test.":   {other},
		"dnsName=example.test":            nil,
		"commonName=web.example.test":     web,
		"commonName=WEB.example.test":     nil,
		"commonName=www.web.example.test": {other},
	} {
		for _, limit := range []int64{0, 1, 2} {
			var got []string
			for options, more := (metav1.ListOptions{FieldSelector: selector, Limit: limit}), true; more; more = options.Continue != "" {
				page, err := records.List(t.Context(), options)
				require.NoError(t, err)
				if limit > 0 && len(page.Items) > int(limit) {
					t.Errorf("%s: got %d records in a page of %d", selector, len(page.Items), limit)
				}
				for _, record := range page.Items {
					got = append(got, record.Name)
				}
				options.Continue = page.Continue
			}
			if diff := cmp.Diff(slices.Sorted(slices.Values(want)), got); diff != "" {
				t.Errorf("%s, in pages of %d (-want +got):\n%s", selector, limit, diff)
			}
		}
	}

	for _, options := range []metav1.ListOptions{
		{FieldSelector: "dnsName!=a"},
		{FieldSelector: "commonName="},
		{FieldSelector: "dnsName=."},
		{FieldSelector: "dnsName=bücher.test"},
		{FieldSelector: "spec.requester=a,dnsName=a"},
		{FieldSelector: "dnsName=a", LabelSelector: "a=b"},
		{FieldSelector: "dnsName=a", ResourceVersion: "1", ResourceVersionMatch: metav1.ResourceVersionMatchExact},
	} {
		if _, err := records.List(t.Context(), options); !apierrors.IsBadRequest(err) {
			t.Errorf("%+v: got %v, want BadRequest", options, err)
		}
	}
	if _, err := records.Watch(t.Context(), metav1.ListOptions{FieldSelector: "dnsName=a"}); !apierrors.IsBadRequest(err) {
		t.Errorf("watch: got %v, want BadRequest", err)
	}
	watch, err := records.Watch(t.Context(), metav1.ListOptions{FieldSelector: "spec.serialNumber=" + other})
	require.NoError(t, err)
	watch.Stop()
}
