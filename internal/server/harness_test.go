// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server_test

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/sets"
	genericoptions "k8s.io/apiserver/pkg/server/options"
	"k8s.io/apiserver/pkg/storage/storagebackend"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/utils/clock"
	"sigs.k8s.io/yaml"

	"github.com/pinnace-io/pinnace/internal/aggregated/delegatedauth"
	"github.com/pinnace-io/pinnace/internal/server"
	"github.com/pinnace-io/pinnace/internal/standalone"
	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/admission"
)

// newSettings returns what both modes share. It uses no package that imports a feature.
func newSettings(t *testing.T) server.Settings {
	t.Helper()
	settings := server.Settings{
		Definitions: standalone.Definitions, DataDir: t.TempDir(), QuotaBytes: 1 << 30, Clock: clock.RealClock{},
		ServerRun:      genericoptions.NewServerRunOptions(),
		SecureServing:  genericoptions.NewSecureServingOptions(),
		Etcd:           genericoptions.NewEtcdOptions(storagebackend.NewDefaultConfig("/registry", nil)),
		Admission:      genericoptions.NewAdmissionOptions(),
		Audit:          genericoptions.NewAuditOptions(),
		FeatureOptions: genericoptions.NewFeatureOptions(),
	}
	settings.ServerRun.ShutdownWatchTerminationGracePeriod = time.Second
	settings.SecureServing.BindAddress, settings.SecureServing.BindPort = net.IPv4(127, 0, 0, 1), 0
	settings.Etcd.DefaultStorageMediaType = runtime.ContentTypeProtobuf
	for _, group := range standalone.Groups() {
		settings.Available = append(settings.Available, server.Group{Group: group, Builtin: true})
	}
	return settings
}

func standaloneSettings(t *testing.T) server.Settings {
	t.Helper()
	settings := newSettings(t)
	settings.Standalone = &server.Standalone{RunsController: func(string) bool { return true }}
	settings.Admission.Plugins, settings.Admission.RecommendedPluginOrder = admission.Plugins(), admission.Order()
	settings.Admission.DefaultOffPlugins = sets.New(admission.DefaultOff()...)
	return settings
}

// start runs a server until it is stopped or the test ends, and waits until it is ready.
func start(t *testing.T, settings server.Settings, features ...server.Feature) (_ *server.Config, _ *server.Server, stop func() error) {
	t.Helper()
	config, err := server.NewConfig(t.Context(), settings, features...)
	require.NoError(t, err)
	s, err := server.New(t.Context(), config.Complete())
	require.NoError(t, err)
	ctx, cancel := context.WithCancel(context.WithoutCancel(t.Context()))
	ended := make(chan error, 1)
	go func() { ended <- s.Run(ctx) }()
	stop = sync.OnceValue(func() error {
		cancel()
		return <-ended
	})
	t.Cleanup(func() { require.NoError(t, stop()) })
	awaitPath(t, config.NetworkClientConfig(), "/readyz")
	return config, s, stop
}

// startStandalone returns the administrator's client config.
func startStandalone(t *testing.T, features ...server.Feature) *rest.Config {
	t.Helper()
	config, s, _ := start(t, standaloneSettings(t), features...)
	path := filepath.Join(t.TempDir(), "kubeconfig")
	require.NoError(t, config.OwnCA.WriteKubeconfig(path, "https://"+s.Addr().String()))
	admin, err := clientcmd.BuildConfigFromFlags("", path)
	require.NoError(t, err)
	return admin
}

// startAggregated runs a server behind kube-apiserver, and returns the client config of that cluster's administrator.
func startAggregated(t *testing.T) *rest.Config {
	t.Helper()
	if _, err := kube.Assets(); err != nil {
		t.Skip(err)
	}
	cluster := &kube.Cluster{Args: kube.KubeadmArgs()}
	require.NoError(t, cluster.Start(t.Context()))
	t.Cleanup(func() { require.NoError(t, cluster.Stop(context.WithoutCancel(t.Context()))) })
	admin, err := cluster.User("admin", "system:masters")
	require.NoError(t, err)

	settings := newSettings(t)
	settings.Admission.Plugins, settings.Admission.RecommendedPluginOrder = admission.ClusterPlugins(), admission.ClusterOrder()
	settings.Admission.DefaultOffPlugins = nil
	delegation := delegatedauth.Config{
		Authentication: genericoptions.NewDelegatingAuthenticationOptions(), Authorization: genericoptions.NewDelegatingAuthorizationOptions(),
	}
	delegation.Authentication.RemoteKubeConfigFile = cluster.Kubeconfig()
	settings.Aggregated = &server.Aggregated{
		Kubeconfig: cluster.Kubeconfig(), GroupSuffix: "pinnace.dev", Namespace: "default", Service: "core", ServingSecret: "core", Delegation: delegation,
	}
	_, s, _ := start(t, settings)
	port := s.Addr().(*net.TCPAddr).Port
	require.NoError(t, cluster.Route(t.Context(), "default", "core", port))
	for _, group := range []string{"apps.pinnace.dev", "certificates.pinnace.dev"} {
		// The server adds its CA to the APIService.
		send(t, admin, http.MethodPost, "/apis/apiregistration.k8s.io/v1/apiservices", fmt.Sprintf(`{metadata: {name: v1.%s}, spec: {group: %[1]s,
			version: v1, groupPriorityMinimum: 100, versionPriority: 10, service: {namespace: default, name: core, port: %d}}}`, group, port),
		).expect(t, http.StatusCreated, "")
		awaitPath(t, admin, "/apis/"+group+"/v1")
	}
	return admin
}

func awaitPath(t *testing.T, config *rest.Config, path string) {
	t.Helper()
	require.Until(t, path+" responds", func() bool { return send(t, config, http.MethodGet, path, "").code == http.StatusOK })
}

type response struct {
	code   int
	header http.Header
	body   string
}

// send sends a YAML body, as a merge patch if the method is PATCH.
func send(t *testing.T, config *rest.Config, method, path, body string) response {
	t.Helper()
	client, err := rest.HTTPClientFor(config)
	require.NoError(t, err)
	content, err := yaml.YAMLToJSON([]byte(body))
	require.NoError(t, err)
	r, err := http.NewRequestWithContext(t.Context(), method, strings.TrimSuffix(config.Host, "/")+path, bytes.NewReader(content))
	require.NoError(t, err)
	r.Close = true // an idle connection would delay the server's shutdown
	r.Header.Set("Content-Type", runtime.ContentTypeJSON)
	if method == http.MethodPatch {
		r.Header.Set("Content-Type", "application/merge-patch+json")
	}
	got, err := client.Do(r)
	require.NoError(t, err)
	defer func() { _ = got.Body.Close() }()
	content, err = io.ReadAll(got.Body)
	require.NoError(t, err)
	return response{code: got.StatusCode, header: got.Header, body: string(content)}
}

func (r response) expect(t *testing.T, code int, text string) {
	t.Helper()
	if r.code != code || !strings.Contains(r.body, text) {
		t.Errorf("got status %d and %s, want %d and a body with %s", r.code, r.body, code, text)
	}
}
