// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package launcher

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

func standalone(t *testing.T) options.CompletedOptions {
	t.Helper()
	o, err := options.NewStandalone()
	require.NoError(t, err)
	require.NoError(t, o.Parse([]string{"--data-dir=" + filepath.Join(t.TempDir(), "data"), "--secure-port=0"}))
	o.Test.Etcd.NoFsync = true
	completed, err := o.Complete()
	require.NoError(t, err)
	return completed
}

func TestKubeconfigAppearsOnceTheServerIsReady(t *testing.T) {
	o := standalone(t)
	s, err := InProcess{Options: o}.Start(t.Context())
	require.NoError(t, err)
	defer func() { require.NoError(t, s.Stop(t.Context(), NoTimeout)) }()
	_, err = os.Stat(o.KubeconfigPath())
	wantError(t, err, fs.ErrNotExist)

	endpoint, err := s.AwaitReady(t.Context())
	require.NoError(t, err)
	config, err := clientcmd.BuildConfigFromFlags("", endpoint.Kubeconfig)
	require.NoError(t, err)
	if config.Host != endpoint.URL {
		t.Errorf("the kubeconfig names %s, want %s", config.Host, endpoint.URL)
	}
	config.NextProtos = []string{"http/1.1"} // an open HTTP/2 connection delays the shutdown
	_, err = kubernetes.NewForConfigOrDie(config).CoreV1().Namespaces().Get(t.Context(), "default", metav1.GetOptions{})
	require.NoError(t, err)
}

func TestFailedPublishReleasesTheDataDirectory(t *testing.T) {
	failure := errors.New("no link")
	p := InProcess{Options: standalone(t), Publish: func(kubeconfig string) error {
		_, err := os.Stat(kubeconfig)
		require.NoError(t, err)
		return failure
	}}
	for range 2 { // the second start needs the directory's lock
		_, err := p.Start(t.Context())
		wantError(t, err, failure)
	}
}
