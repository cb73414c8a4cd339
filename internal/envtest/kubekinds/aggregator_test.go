// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kubekinds_test

import (
	"context"
	"strings"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

func TestHostsAnExtensionServer(t *testing.T) {
	t.Parallel()
	flags, err := envtest.FrontProxy(t.TempDir())
	require.NoError(t, err)
	host := &envtest.Environment{}
	for name, value := range flags {
		host.Args = append(host.Args, "--"+name+"="+value)
	}
	c := start(t, host)
	extension := &envtest.Environment{Cluster: c.config, StartTimeout: require.Timeout}
	_, err = extension.Start(t.Context())
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, extension.Stop(context.WithoutCancel(t.Context()))) })

	const daemonSets = "/apis/apps.pinnace.dev/v1/namespaces/hosted/daemonsets"
	c.must("POST", "/api/v1/namespaces", "metadata: {name: hosted}")
	c.must("POST", daemonSets, workload("agent", ""))
	ada, err := host.AddUser("ada")
	require.NoError(t, err)
	client{t, ada}.want("GET", daemonSets, "", "Forbidden")
	c.must("DELETE", "/api/v1/namespaces/hosted", "")
	c.awaitGone(daemonSets + "/agent")
}

func TestAnnouncesNoUIDHeaderByDefault(t *testing.T) {
	t.Parallel()
	flags, err := envtest.FrontProxy(t.TempDir())
	require.NoError(t, err)
	delete(flags, "requestheader-uid-headers")
	host := &envtest.Environment{}
	for name, value := range flags {
		host.Args = append(host.Args, "--"+name+"="+value)
	}
	got := string(start(t, host).must("GET", "/api/v1/namespaces/kube-system/configmaps/extension-apiserver-authentication", "").Raw)
	if !strings.Contains(got, "requestheader-username-headers") || strings.Contains(got, "requestheader-uid-headers") {
		t.Errorf("want the user name header, and no UID header: %s", got)
	}
}
