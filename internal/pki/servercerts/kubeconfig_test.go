// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package servercerts

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/go-logr/logr/funcr"
	"github.com/google/go-cmp/cmp"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestWriteKubeconfigKeepsEdits(t *testing.T) {
	t.Parallel()
	first, replaced := newFixture(t).ensure(t), newFixture(t).ensure(t)
	const other = "pinnace-a-example-abcdef"
	for selected, wantSelected := range map[string]string{"NAME": "NAME", "ann": "ann", "pinnace": "pinnace", other: "NAME", "gone": "NAME"} {
		t.Run(selected, func(t *testing.T) {
			path := filepath.Join(t.TempDir(), "admin.kubeconfig")
			write := func(b *Bundle, url string) *clientcmdapi.Config {
				require.NoError(t, b.WriteKubeconfig(path, url))
				config, err := clientcmd.LoadFromFile(path)
				require.NoError(t, err)
				return config
			}
			config := write(first, "https://localhost:1")
			name := config.CurrentContext
			config.Contexts[name].Namespace = "demo"
			config.Contexts["pinnace"].AuthInfo = "ann"
			config.Clusters[name].ProxyURL = "http://proxy.example"
			config.AuthInfos["ann"] = &clientcmdapi.AuthInfo{TokenFile: "ann.token"}
			config.Contexts["ann"] = &clientcmdapi.Context{Cluster: name, AuthInfo: "ann"}
			config.Clusters[other] = &clientcmdapi.Cluster{Server: "https://a.example"}
			config.AuthInfos["kubernetes-admin@"+other] = &clientcmdapi.AuthInfo{ClientCertificateData: []byte("other")}
			config.Contexts[other] = &clientcmdapi.Context{Cluster: other, AuthInfo: "kubernetes-admin@" + other}
			config.CurrentContext = strings.Replace(selected, "NAME", name, 1)
			require.NoError(t, clientcmd.WriteToFile(*config, path))

			write(first, "https://localhost:1")
			config = write(replaced, "https://localhost:2")

			name = strings.Replace(name, "localhost-1", "localhost-2", 1)
			type access struct{ Server, Proxy, Namespace, Credential string }
			got := map[string]access{}
			for key, context := range config.Contexts {
				cluster, user := config.Clusters[context.Cluster], config.AuthInfos[context.AuthInfo]
				got[key] = access{cluster.Server, cluster.ProxyURL, context.Namespace, user.TokenFile + string(user.ClientCertificateData)}
			}
			want := map[string]access{
				name:      {"https://localhost:2", "http://proxy.example", "demo", string(replaced.Admin.CertPEM)},
				"ann":     {"https://localhost:2", "http://proxy.example", "", "ann.token"},
				"pinnace": {"https://localhost:2", "", "", "ann.token"},
				other:     {"https://a.example", "", "", "other"},
			}
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("contexts (-want +got):\n%s", diff)
			}
			if want := strings.Replace(wantSelected, "NAME", name, 1); config.CurrentContext != want {
				t.Errorf("the current context is %s, want %s", config.CurrentContext, want)
			}
			if len(config.Clusters) != 3 || len(config.AuthInfos) != 4 {
				t.Errorf("got %d clusters and %d users, want 3 and 4", len(config.Clusters), len(config.AuthInfos))
			}
		})
	}
}

func TestWriteKubeconfigSavesAnInvalidFile(t *testing.T) {
	t.Parallel()
	const typo = "users: [{name: ann"
	path := filepath.Join(t.TempDir(), "admin.kubeconfig")
	require.NoError(t, os.WriteFile(path, []byte(typo), 0o600))
	require.NoError(t, newFixture(t).ensure(t).WriteKubeconfig(path, "https://localhost:1"))
	if saved, err := os.ReadFile(path + ".invalid"); string(saved) != typo {
		t.Errorf("the saved file has %q, want %q: %v", saved, typo, err)
	}
}

func TestWriteKubeconfigRepairsAMinifiedFile(t *testing.T) {
	t.Parallel()
	path, bundle := filepath.Join(t.TempDir(), "admin.kubeconfig"), newFixture(t).ensure(t)
	require.NoError(t, bundle.WriteKubeconfig(path, "https://localhost:1"))
	config, err := clientcmd.LoadFromFile(path)
	require.NoError(t, err)
	require.NoError(t, clientcmdapi.MinifyConfig(config))
	config.Contexts[config.CurrentContext].Namespace = "demo"
	config.Contexts[config.CurrentContext].AuthInfo = "deleted"
	require.NoError(t, clientcmd.WriteToFile(*config, path))

	require.NoError(t, bundle.WriteKubeconfig(path, "https://localhost:2"))
	config, err = clientcmd.LoadFromFile(path)
	require.NoError(t, err)
	require.NoError(t, clientcmd.Validate(*config))
	if got := config.Contexts[config.CurrentContext].Namespace; got != "demo" || len(config.Contexts) != 2 {
		t.Errorf("got the namespace %q and %d contexts, want demo and 2", got, len(config.Contexts))
	}
}

func TestWriteKubeconfigNeverSelectsTheAdministratorSilently(t *testing.T) {
	defer klog.CaptureState().Restore()
	var log string
	klog.SetLogger(funcr.New(func(_, args string) { log += args }, funcr.Options{}))
	bundle := newFixture(t).ensure(t)
	for server, stays := range map[string]bool{
		"https://localhost:1": true, "https://127.0.0.1:1/": true, "https://localhost:2": false, "https://a.example:1": false,
	} {
		for _, context := range []string{"ann", "pinnace"} {
			path := filepath.Join(t.TempDir(), "admin.kubeconfig")
			write := func() *clientcmdapi.Config {
				require.NoError(t, bundle.WriteKubeconfig(path, "https://127.0.0.1:1"))
				config, err := clientcmd.LoadFromFile(path)
				require.NoError(t, err)
				return config
			}
			log = ""
			config := write()
			config.Clusters["mine"] = &clientcmdapi.Cluster{Server: server}
			config.AuthInfos["ann"] = &clientcmdapi.AuthInfo{Token: "ann"}
			config.Contexts[context] = &clientcmdapi.Context{Cluster: "mine", AuthInfo: "ann"}
			config.CurrentContext = context
			require.NoError(t, clientcmd.WriteToFile(*config, path))

			config = write()
			user := config.Contexts[config.CurrentContext].AuthInfo
			if (user == "ann") != stays || strings.Contains(log, "Changed the current context") == stays {
				t.Errorf("context %s for %s: got the user %s and the log %q", context, server, user, log)
			}
		}
	}
}
