// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package issuance

import (
	"bytes"
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"google.golang.org/grpc"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// TestKubelet starts a real kubelet. Without a container runtime, it only obtains its certificate and does not modify the
// machine.
func TestKubelet(t *testing.T) {
	assets, err := kube.Assets()
	if err != nil {
		t.Skip(err)
	}
	program := filepath.Join(assets, "kubelet")
	if _, err := os.Stat(program); err != nil {
		t.Skipf(`run "make kube-binaries" without KUBEBUILDER_ASSETS: %v`, err)
	}
	onEach(t, func(t *testing.T, s *server) {
		t.Run("bootstraps its first certificate with a token", func(t *testing.T) {
			t.Parallel()
			k := s.newKubelet(t, program, "new")
			s.checkRequestor(t, k.awaitNewCertificate(t, nil), bootstrapUser)
			k.checkKubeconfig(t, s)
		})
		t.Run("renews an old certificate", func(t *testing.T) {
			t.Parallel()
			k := s.newKubelet(t, program, "aged")
			s.storeOld(t, k.node, k.certificates())
			before := k.certificate()
			s.checkRequestor(t, k.awaitNewCertificate(t, before), "system:node:"+k.node)
			k.checkKubeconfig(t, s)
		})
	})
}

type kubelet struct{ program, node, dir string }

// newKubelet creates a kubelet's directory, with a bootstrap token.
func (s *server) newKubelet(t *testing.T, program, node string) *kubelet {
	t.Helper()
	dir, err := os.MkdirTemp("", "kubelet-") //nolint:usetesting // the path of a socket has to be short
	require.NoError(t, err)
	t.Cleanup(func() {
		if err := os.RemoveAll(dir); err != nil {
			t.Error(err)
		}
	})
	config := rest.AnonymousClientConfig(s.config)
	require.NoError(t, rest.LoadTLSFiles(config))
	config.BearerToken = bootstrapToken
	require.NoError(t, kube.WriteKubeconfig(filepath.Join(dir, "bootstrap.kubeconfig"), config))
	return &kubelet{program: program, node: node, dir: dir}
}

func (k *kubelet) certificates() string { return filepath.Join(k.dir, "pki") }
func (k *kubelet) current() string {
	return filepath.Join(k.certificates(), "kubelet-client-current.pem")
}

// certificate returns the kubelet's current certificate, or nil if it is missing or being written.
func (k *kubelet) certificate() *tls.Certificate {
	pair, err := tls.LoadX509KeyPair(k.current(), k.current())
	if err != nil {
		return nil
	}
	return &pair
}

// awaitNewCertificate runs the kubelet until it has a certificate other than the given one.
func (k *kubelet) awaitNewCertificate(t *testing.T, before *tls.Certificate) *tls.Certificate {
	t.Helper()
	// The kubelet requests its certificate during startup, but exits if there is no container runtime. This fake CRI socket never
	// responds, which delays the exit.
	listener, err := (&net.ListenConfig{}).Listen(t.Context(), "unix", filepath.Join(k.dir, "cri.sock"))
	require.NoError(t, err)
	runtime := grpc.NewServer(grpc.UnknownServiceHandler(func(_ any, call grpc.ServerStream) error {
		<-call.Context().Done()
		return call.Context().Err()
	}))
	defer runtime.Stop()
	go func() { _ = runtime.Serve(listener) }()
	config := fmt.Sprintf(`apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
containerRuntimeEndpoint: unix://%s
rotateCertificates: true
failCgroupV1: false
authentication: {anonymous: {enabled: false}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
`, listener.Addr())
	require.NoError(t, os.WriteFile(filepath.Join(k.dir, "config.yaml"), []byte(config), 0o600))
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	command := exec.CommandContext(ctx, k.program, "--config=config.yaml", "--bootstrap-kubeconfig=bootstrap.kubeconfig", "--kubeconfig=kubeconfig",
		"--cert-dir="+k.certificates(), "--root-dir="+filepath.Join(k.dir, "root"), "--hostname-override="+k.node)
	var printed bytes.Buffer
	command.Dir, command.Stdout, command.Stderr = k.dir, &printed, &printed
	require.NoError(t, command.Start())
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		_ = command.Wait() // the output is more useful than the exit status
	}()
	var after *tls.Certificate
	require.Poll(t, func() string {
		over := false
		select {
		case <-ended:
			over = true
		default:
		}
		if after = k.certificate(); after != nil && (before == nil || !after.Leaf.Equal(before.Leaf)) {
			return ""
		}
		if over {
			t.Fatalf("the kubelet exited without a new certificate:\n%s", &printed)
		}
		return "kubelet has no new certificate"
	})
	cancel()
	<-ended
	return after
}

func (k *kubelet) checkKubeconfig(t *testing.T, s *server) {
	t.Helper()
	config, err := clientcmd.BuildConfigFromFlags("", filepath.Join(k.dir, "kubeconfig"))
	require.NoError(t, err)
	if got, want := whoAmI(t, config), "system:node:"+k.node; got != want {
		t.Errorf("authenticated as %s, want %s", got, want)
	}
}
