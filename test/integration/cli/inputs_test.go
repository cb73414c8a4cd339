// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"k8s.io/client-go/tools/clientcmd"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

// TestKubeconfigsAndListings has its own server, because it rotates the server's CA.
func TestKubeconfigsAndListings(t *testing.T) {
	runWithServer(t, map[string]func(*testing.T, session){
		"current roots": testKubeconfigRoots, "merging": testKubeconfigMerging, "no login": testKubeconfigWithoutLogin,
		"renewals": testListRenewals, "names": testNameSyntax, "per key": testOutputPerKey,
	})
}

func testKubeconfigRoots(t *testing.T, s session) {
	// The requester cannot read CertificateAuthorities. Both users' kubeconfigs predate the CA rotation.
	requester, admin := s.newUser("rita", "--group=requesters"), s
	admin.kubeconfig = s.path("copy.kubeconfig")
	before, err := clientcmd.LoadFromFile(s.kubeconfig)
	require.NoError(t, err)
	require.NoError(t, clientcmd.WriteToFile(*before, admin.kubeconfig))
	s.ok("ca rotate pinnace", "Published")
	waiting := requester.start("kubeconfig create second")
	s.ok("certificate approve "+waiting.await(`approve (\S+)\n`), "approved")
	for _, content := range []string{admin.ok("kubeconfig create first --approve", "^Issued"), waiting.exits(0, "Issued")} {
		config, err := clientcmd.RESTConfigFromKubeConfig([]byte(content))
		require.NoError(t, err)
		if want := s.ok("ca bundle pinnace", "BEGIN.*BEGIN"); string(config.CAData) != want {
			t.Errorf("the kubeconfig has the roots\n%s\nwant\n%s", config.CAData, want)
		}
	}
	if after, err := clientcmd.LoadFromFile(s.kubeconfig); err != nil || after.CurrentContext != before.CurrentContext {
		t.Errorf("the rotation changed the context %s: %v", before.CurrentContext, err)
	}
}

func testKubeconfigMerging(t *testing.T, s session) {
	other := session{t: t, dir: t.TempDir()}
	ts.StartEnvironment(t, &envtest.Environment{DataDir: other.path("data")})
	other.kubeconfig = other.path("data/admin.kubeconfig")
	paths := []string{s.kubeconfig, other.kubeconfig, s.newUser("max", "").kubeconfig, other.newUser("max", "").kubeconfig}
	merged, err := (&clientcmd.ClientConfigLoadingRules{Precedence: paths}).Load()
	require.NoError(t, err)
	for _, path := range paths {
		own, err := clientcmd.LoadFromFile(path)
		require.NoError(t, err)
		want, got := own.Contexts[own.CurrentContext], merged.Contexts[own.CurrentContext]
		if merged.Clusters[got.Cluster].Server != own.Clusters[want.Cluster].Server ||
			string(merged.AuthInfos[got.AuthInfo].ClientKeyData) != string(own.AuthInfos[want.AuthInfo].ClientKeyData) {
			t.Errorf("after merging, context %s has another server or user than in %s", own.CurrentContext, path)
		}
	}
	s.ok("ca list --context=pinnace", "NAME")
	s.ok("ca list --cluster=pinnace --user=kubernetes-admin", "NAME")
	if context := merged.Contexts["max@pinnace"]; context == nil || merged.Clusters[context.Cluster].Server != merged.Clusters["pinnace"].Server {
		t.Errorf("the context max@pinnace does not point to the first server: %v", context)
	}
	other.ok("certificate revoke "+other.kubeconfig, "Revoked certificate")
}

func testKubeconfigWithoutLogin(t *testing.T, s session) {
	if out := s.start("kubeconfig create kim --signer=example.org/device --approve").exits(exitFailure, "example.org/device cannot log in"); out != "" {
		t.Errorf("a kubeconfig was printed: %s", out)
	}
}

func testListRenewals(t *testing.T, s session) {
	serial := func(name string) string { return certs.Serial(s.verify(name).SerialNumber) }
	old := map[string]string{}
	// "forgotten" and "kept" simulate two hosts with certificates for the same DNS name.
	for _, names := range [][2]string{{"forgotten", "twin"}, {"kept", "twin"}, {"rekeyed", "rekeyed"}, {"undone", "undone"}} {
		s.ok("certificate request --duration=1d --approve @"+names[0]+" --dns="+names[1]+".listed.test", "Issued")
		old[names[0]] = serial(names[0])
	}
	for _, arguments := range []string{"@kept", "@rekeyed --new-key", "@undone"} {
		s.ok("certificate renew --force --duration=60d --approve "+arguments, "Renewed")
	}
	s.ok("certificate revoke @undone.crt --reason=superseded", "Revoked")

	const list = "certificate list --name=listed.test --expires-within=30d"
	for name, want := range map[string]string{"forgotten": "<none>", "kept": serial("kept"), "rekeyed": serial("rekeyed") + ` \(new key\)`, "undone": "<none>"} {
		s.ok(list, "RENEWED-BY\n.*"+old[name]+`[^\n]*Valid +`+want+"\n")
		if listed := strings.Contains(s.ok(list+" --not-renewed", "SERIAL"), old[name]); listed != (want == "<none>") {
			t.Errorf("--not-renewed lists %s: %t", name, listed)
		}
	}
	s.ok(list+" -o json", `"renewedBy": {\s+"serialNumber": "`+serial("kept"))
}

func testNameSyntax(t *testing.T, s session) {
	const request = "certificate request @intl --dns=müller.test --duration=1y"
	name := s.abandon(request)
	s.fails("certificate approve certificatesigningrequest.certificates.example.com/"+name, "certificates.example.com is not served")
	printed := strings.Fields(s.ok("certificate approve csr/"+name, "approved"))[0]
	s.ok("certificate approve "+printed, "approved")
	s.ok(request, "Issued")
	serial := certs.Serial(s.verify("intl").SerialNumber)
	for _, name := range []string{"müller.test", "MÜLL", "mu\u0308ller.test", "xn--mller-kva.test"} {
		s.ok("certificate list --name="+name, serial)
	}
	s.ok("certificate revoke issuedcertificate.pki.pinnace.dev/"+serial, "^Revoked certificate "+serial)
	s.ok("ca crl certificateauthority.pki.pinnace.dev/serving", "^-----BEGIN X509 CRL")
	s.ok("ca bundle ca/serving", "^-----BEGIN CERTIFICATE")
	s.ok("ca retire certificateauthorities/serving", "no previous root")
	s.fails("ca bundle ca.pki.example.com/serving", "no trust bundle is published for signer")
}

func testOutputPerKey(t *testing.T, s session) {
	requester := s.newUser("kay", "--group=requesters")
	ts.WriteFile(t, s.path("rotating-root.crl"), "another file")
	export := func(keys int) {
		t.Helper()
		for _, command := range []string{"ca bundle rotating", "ca crl rotating"} {
			s.ok(command+" --output-dir=@", "rotating-")
		}
		requester.ok("ca crl rotating --output-dir=@user", "rotating-")
		for _, pattern := range []string{"rotating-????????????????.crt", "rotating-????????????????.crl", "user/*"} {
			files, _ := filepath.Glob(s.path(pattern))
			if len(files) != keys {
				t.Errorf("%s matches %q, want %d files", pattern, files, keys)
			}
			for _, file := range files {
				if content, err := os.ReadFile(file); err != nil || strings.Count(string(content), "-----BEGIN") != 1 {
					t.Errorf("%s does not have exactly one PEM block: %v", file, err)
				}
			}
		}
	}
	s.ok("certificate request @holder --dns=holder.test --signer=example.com/rotating", "Issued")
	s.ok("ca rotate rotating --publish-for=0s", "signs now")
	export(2)
	s.ok("ca retire rotating --force", "no longer trusts")
	export(1)
	s.read("rotating-root.crl")
}
