// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package manifests

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/pinnace-io/pinnace/internal/pki/signers"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// signersConfigOf returns the configuration in the rendered ConfigMap, or an empty one if there is none.
func signersConfigOf(t *testing.T, manifests []byte) *signers.Configuration {
	t.Helper()
	for _, object := range objects(t, manifests) {
		if text, found, _ := unstructured.NestedString(object.Object, "data", "signers.yaml"); found {
			config, err := signers.Read([]byte(text))
			require.NoError(t, err)
			return config
		}
	}
	return &signers.Configuration{}
}

func signersOf(t *testing.T, manifests []byte) []signers.Signer {
	t.Helper()
	return signers.WithDefaults(signersConfigOf(t, manifests)).Signers
}

func TestChartDefaultSignerMatchesStandalone(t *testing.T) {
	t.Parallel()
	standalone := signers.WithDefaults(signers.Standalone())
	out := renderChart(t)
	sameLength := cmp.Comparer(func(a, b signers.Duration) bool { return a.Duration == b.Duration })
	want := slices.DeleteFunc(standalone.Signers, func(signer signers.Signer) bool { return signers.IsKubernetes(signer.SignerName) })
	if diff := cmp.Diff(want, signersOf(t, out), sameLength); diff != "" {
		t.Errorf("signers (-standalone +chart):\n%s", diff)
	}
	for _, authority := range standalone.Authorities {
		if !bytes.Contains(out, []byte("pinnace-ca-"+authority.Name)) {
			t.Errorf("no role grants access to the Secret of CA %s", authority.Name)
		}
	}
	if !bytes.Contains(out, []byte("\n    ...\n")) {
		t.Error("the signers file has no end marker, so an upgrade could not remove its last signer")
	}
}

func TestChartAddsDefaultSigner(t *testing.T) {
	t.Parallel()
	const own = `--set-json=signersConfig={"authorities":[{"name":"AUTHORITY"}],"signers":[{"signerName":"SIGNER","authority":"AUTHORITY"}]}`
	const (
		serving = signers.ServingSignerName
		client  = signers.ClientSignerName
		peer    = signers.PeerSignerName
	)
	configure := func(signer, authority string) string {
		return strings.NewReplacer("SIGNER", signer, "AUTHORITY", authority).Replace(own)
	}
	for name, test := range map[string]struct{ args, want []string }{
		"takeover":                   {[]string{"--set=mode=takeover"}, []string{serving, client, peer}},
		"turned off":                 {args: []string{"--set=defaultSigner=false"}},
		"upgrade":                    {args: []string{"--is-upgrade"}},
		"upgrade that asks for it":   {[]string{"--is-upgrade", "--set=defaultSigner=true"}, []string{serving, client, peer}},
		"template, maybe an upgrade": {args: []string{"--set=etcd.external.servers={https://etcd.example:2379}"}},
		"own file":                   {args: []string{"--set=extraArgs={--signers-config=/own.yaml}"}},
		"other signers":              {[]string{configure("example.com/a", "a")}, []string{"example.com/a", serving, client, peer}},
		"own CA for the signer":      {[]string{"--set=signersConfig.authorities[0].name=pinnace-serving"}, []string{serving, client, peer}},
		"signer name in use":         {[]string{configure("pinnace.dev/*", "a")}, []string{"pinnace.dev/*"}},
		"authority name in use":      {[]string{configure("example.com/a", "pinnace-serving")}, []string{"example.com/a", client, peer}},
		"own client signer":          {[]string{configure(client, "pinnace-client")}, []string{client, serving, peer}},
	} {
		t.Run(name, func(t *testing.T) {
			var got []string
			for _, signer := range signersOf(t, renderChart(t, test.args...)) {
				got = append(got, signer.SignerName)
			}
			if diff := cmp.Diff(test.want, got); diff != "" {
				t.Errorf("signers (-want +got):\n%s", diff)
			}
		})
	}
}

func TestChartOverridesDefaultSigner(t *testing.T) {
	t.Parallel()
	for _, entry := range []string{`"nativeRequests":true`, `"nativeRequests":true,"authority":"pinnace-serving"`} {
		out := renderChart(t, `--set-json=signersConfig.signers=[{"signerName":"pinnace.dev/serving",`+entry+`}]`)
		got := signersOf(t, out)
		if len(got) != 3 || !got[0].NativeRequests || got[1].NativeRequests ||
			got[0].Authority != signers.ServingAuthority || got[0].MaxDuration.Hours() != 90*24 {
			t.Errorf("%s: got signers %+v, want the default signer with nativeRequests", entry, got)
		}
		for _, name := range []string{"pinnace-ca-pinnace-serving", "pinnace.dev:serving:pinnace-serving"} {
			if !bytes.Contains(out, []byte(name)) {
				t.Errorf("%s: no role names %s", entry, name)
			}
		}
	}
}
