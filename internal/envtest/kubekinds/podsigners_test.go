// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kubekinds_test

import (
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

func TestPodSigners(t *testing.T) {
	t.Parallel()
	const (
		issued  = "issued"
		assumed = "assumed"
		waits   = "waits"
	)
	file := filepath.Join(t.TempDir(), "signers.yaml")
	ts.WriteFile(t, file, `apiVersion: pinnace.dev/v1alpha1
kind: SignersConfiguration
authorities: [{name: pods}, {name: shop}]
podSigners:
- {signerName: example.com/pods, authority: pods, trustDomain: example.com}
- {signerName: pinnace.dev/shop, authority: shop, trustDomain: shop.example.com, rules: [{name: shop, expression: "pod.namespace == 'shop'"}]}
`)
	type pod struct{ signer, outcome string }
	for name, test := range map[string]struct {
		args []string
		// pods are sorted by signer.
		pods   []pod
		inGate bool
	}{
		"default signers": {args: []string{"--aggregated"}, inGate: true, pods: []pod{
			{"example.com/pods", assumed}, {"notpinnace.dev/pods", assumed}, {"pinnace.dev/pod", waits}, {"pinnace.dev/pods", issued},
			{"pinnace.dev/serving", waits}, {"pki.pinnace.dev/pods", waits},
		}},
		"own signers": {args: []string{"--aggregated", "--signers-config=" + file}, pods: []pod{
			{"example.com/pods", issued}, {"pinnace.dev/pods", waits}, {"pinnace.dev/shop", assumed},
		}},
		// The test may have installed the chart.
		"not aggregated": {pods: []pod{{"pinnace.dev/pods", assumed}}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if !test.inGate {
				require.FullRun(t)
			}
			environment := newCluster(1, test.args...)
			c := start(t, environment)
			var want []envtest.Assumption
			for i, p := range test.pods {
				name := string(rune('a' + i))
				c.createPod(name, mounting("projected: {sources: [{podCertificate: {keyType: ED25519, credentialBundlePath: a, signerName: "+p.signer+"}}]}"))
				if p.outcome == waits {
					c.await("GET", core+"pods/"+name, "", `no pod signer is named \"`+p.signer)
				} else {
					c.await("GET", core+"pods/"+name, "", running)
				}
				if p.outcome == assumed {
					want = append(want, envtest.Assumption{Kind: "PodSigner", Subject: p.signer, Detail: "for Pod default/" + name})
				}
			}
			got, err := environment.Assumptions(t.Context())
			require.NoError(t, err)
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("assumptions (-want +got):\n%s", diff)
			}
		})
	}
}

func TestMisspelledPodSignerInCommand(t *testing.T) {
	t.Parallel()
	require.FullRun(t)
	c := startTestCluster(t, "--aggregated")
	c.createPod("a", mounting("projected: {sources: [{podCertificate: {keyType: ED25519, credentialBundlePath: a, signerName: pinnace.dev/pod}}]}"))
	c.await("GET", core+"pods/a", "", `"containerStatuses"`)
	c.want("GET", core+"pods/a", "", "no pod signer is named")
}
