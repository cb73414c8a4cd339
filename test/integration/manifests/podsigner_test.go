// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package manifests

import (
	"bytes"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/pki/signers"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const withPodSigner = "--set=defaultPodSigner=true"

func TestChartRendersDefaultPodSigner(t *testing.T) {
	t.Parallel()
	standard := signers.DefaultPodSigner()
	changed := standard
	changed.TrustDomain = "example.com"
	own := signers.PodSigner{SignerName: standard.SignerName, Authority: "own", TrustDomain: "example.com"}
	other := signers.PodSigner{SignerName: "example.com/pods", Authority: "own", TrustDomain: "example.com"}
	const entry = "--set=signersConfig.podSigners[0].trustDomain=example.com,signersConfig.podSigners[0].signerName="
	const ownCA = ",signersConfig.podSigners[0].authority=own,signersConfig.authorities[0].name=own"
	for name, test := range map[string]struct {
		args []string
		want []signers.PodSigner
	}{
		"as Argo CD does": {args: []string{"--kube-version=1.37.0",
			"--api-versions=certificates.k8s.io/v1/PodCertificateRequest,certificates.k8s.io/v1/ClusterTrustBundle"}},
		"asked for":           {[]string{withPodSigner}, []signers.PodSigner{standard}},
		"without CSR signers": {[]string{withPodSigner, "--set=defaultSigner=false"}, []signers.PodSigner{standard}},
		"changed":             {[]string{withPodSigner, entry + standard.SignerName}, []signers.PodSigner{changed}},
		"replaced":            {[]string{withPodSigner, entry + standard.SignerName + ownCA}, []signers.PodSigner{own}},
		"beside another":      {[]string{withPodSigner, entry + other.SignerName + ownCA}, []signers.PodSigner{other, standard}},
	} {
		t.Run(name, func(t *testing.T) {
			out := renderChart(t, test.args...)
			config := signersConfigOf(t, out)
			if diff := cmp.Diff(test.want, config.PodSigners); diff != "" {
				t.Errorf("pod signers (-want +got):\n%s", diff)
			}
			require.NoError(t, signing.Validate(config).ToAggregate())
			for _, signer := range test.want {
				for _, name := range []string{`"pinnace-ca-` + signer.Authority + `"`, `:pods:` + signer.Authority + `"`} {
					if !bytes.Contains(out, []byte(name)) {
						t.Errorf("no role names %s", name)
					}
				}
			}
		})
	}
	expectRejected(t, "set defaultPodSigner=true", entry+standard.SignerName)
	expectRejected(t, "requires mode=renamed", withPodSigner, "--set=mode=takeover")
	expectRejected(t, "requires mode=renamed", withPodSigner, "--set=mode=standalone")
}

// expectPodSigner runs a Helm command in a namespace, and checks whether the release then has the default pod signer.
func (c testCluster) expectPodSigner(t *testing.T, namespace, command string, want bool) {
	t.Helper()
	c.run(t, "helm "+command+" -n="+namespace)
	config := signersConfigOf(t, []byte(c.run(t, "helm get manifest pinnace -n="+namespace)))
	if got := len(config.PodSigners) > 0; got != want {
		t.Errorf("after helm %s, the pod signers are %+v; want the default one: %t", command, config.PodSigners, want)
	}
}

func TestOnlyNewInstallationsGetThePodSigner(t *testing.T) {
	require.FullRun(t)
	t.Parallel()
	const (
		install = "install pinnace --create-namespace "
		upgrade = "upgrade pinnace " + chart + " "
	)
	c := startTestCluster(t, 1)
	t.Run("new", func(t *testing.T) {
		c.expectPodSigner(t, "new", install+chart, true)
		c.expectPodSigner(t, "new", upgrade+"--reset-values", true)
		c.run(t, "kubectl delete service/pinnace -n=new")
		c.expectPodSigner(t, "new", upgrade+"--reset-values", true)
		c.expectPodSigner(t, "new", upgrade+"--set=defaultPodSigner=false", false)
		c.expectPodSigner(t, "new", upgrade+"--reset-values", false)
		c.run(t, "helm uninstall pinnace -n=new")
	})
	t.Run("from before the pod signer", func(t *testing.T) {
		c.expectPodSigner(t, "older", install+olderChart, false)
		c.expectPodSigner(t, "older", upgrade+"--reset-then-reuse-values", false)
		c.expectPodSigner(t, "older", upgrade+"--reuse-values", false)
		c.expectPodSigner(t, "older", upgrade+"--reuse-values "+withPodSigner, true)
		c.expectPodSigner(t, "older", upgrade+"--reset-values", true)
		c.run(t, "helm uninstall pinnace -n=older")
	})
	t.Run("without default signers", func(t *testing.T) {
		c.expectPodSigner(t, "none", install+chart+" --set=defaultSigner=false", false)
		c.run(t, "helm uninstall pinnace -n=none")
	})
	t.Run("adopted by Helm", func(t *testing.T) {
		_, err := c.try(t, string(renderChart(t, "--namespace=default", "-s=templates/service.yaml")), "kubectl create -f=-")
		require.NoError(t, err)
		c.expectPodSigner(t, "default", install+chart+" --take-ownership", false)
	})
	t.Run("older cluster", func(t *testing.T) {
		older := startTestCluster(t, 1, "--emulated-version=1.36")
		older.expectPodSigner(t, "default", install+chart, false)
		older.refuses(t, "", "helm "+upgrade+withPodSigner, "requires Kubernetes 1.37")
	})
}
