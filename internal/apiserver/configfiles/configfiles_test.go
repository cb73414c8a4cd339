// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package configfiles

import (
	"bytes"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	genericapiserver "k8s.io/apiserver/pkg/server"
	"k8s.io/apiserver/pkg/server/dynamiccertificates"
	genericoptions "k8s.io/apiserver/pkg/server/options"
	"k8s.io/client-go/util/cert"
	cliflag "k8s.io/component-base/cli/flag"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// writeWithBOM replaces a file with content that starts with a byte order mark, which k8s.io/apiserver cannot read correctly.
func writeWithBOM(t *testing.T, path, content string) {
	t.Helper()
	require.NoError(t, errors.Join(os.WriteFile(path+".new", []byte("\ufeff"+content), 0o600), os.Rename(path+".new", path)))
}

func TestCertificatesAreReloaded(t *testing.T) {
	t.Parallel()
	certFile, keyFile := filepath.Join(t.TempDir(), "tls.crt"), filepath.Join(t.TempDir(), "tls.key")
	rotate := func() []byte {
		chain, key, err := cert.GenerateSelfSignedCertKey("example.com", nil, nil)
		require.NoError(t, err)
		writeWithBOM(t, certFile, string(chain))
		writeWithBOM(t, keyFile, string(key))
		return chain
	}
	rotate()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer listener.Close()
	var config genericapiserver.Config
	require.NoError(t, ApplyServing(t.Context(), genericoptions.SecureServingOptions{
		Listener:    listener,
		ServerCert:  genericoptions.GeneratableKeyCert{CertKey: genericoptions.CertKey{CertFile: certFile, KeyFile: keyFile}},
		SNICertKeys: []cliflag.NamedCertKey{{CertFile: certFile, KeyFile: keyFile}},
	}, &config))
	serving, sni := config.SecureServing.Cert, config.SecureServing.SNICerts[1]
	ca, err := ClientCA(t.Context(), genericoptions.ClientCertAuthenticationOptions{ClientCA: certFile})
	require.NoError(t, err)
	var copies Copies
	defer copies.Close()
	copied, err := copies.KeyPair(t.Context(), certFile, keyFile)
	require.NoError(t, err)
	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	for _, provider := range []dynamiccertificates.Notifier{serving, sni, ca} {
		running.Go(func() { provider.(dynamiccertificates.ControllerRunner).Run(t.Context(), 1) })
	}

	want := rotate()
	require.Until(t, "the new certificate", func() bool {
		_, err := tls.X509KeyPair(serving.CurrentCertKeyContent())
		require.NoError(t, err)
		servingCert, _ := serving.CurrentCertKeyContent()
		sniCert, _ := sni.CurrentCertKeyContent()
		content, err := os.ReadFile(copied)
		require.NoError(t, err)
		return bytes.Equal(servingCert, want) && bytes.Equal(sniCert, want) && bytes.Equal(ca.CurrentCABundleContent(), want) && bytes.HasPrefix(content, want)
	})

	writeWithBOM(t, certFile, string(want[:len(want)-100]))
	if err := ca.(*caProvider).reload(t.Context(), nil); err == nil || !bytes.Equal(ca.CurrentCABundleContent(), want) {
		t.Errorf("a truncated bundle replaced the previous one, error %v", err)
	}
}

func TestReloadedYAML(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "config.yaml")
	const header = "apiVersion: v1\nkind: Test\n"
	writeWithBOM(t, path, header+"a: 1")
	var copies Copies
	defer copies.Close()
	copied, err := copies.ReloadedYAML(t.Context(), path, func(content []byte) error {
		if bytes.Contains(content, []byte("mistake")) {
			return errors.New("refused")
		}
		return nil
	})
	require.NoError(t, err)
	for _, step := range []struct{ content, want string }{
		{"a: 1", header + "a: 1"}, {"a: 2\n---\nb: 3", ""}, {"a: 4\nb: 5", header + "a: 4\nb: 5"}, {"a: 4\n", ""}, {"a: 4\n...", header + "a: 4\n..."},
		{"a: mistake", ""}, {"a: 5", header + "a: 5"},
	} {
		writeWithBOM(t, path, header+step.content)
		require.Until(t, step.content, func() bool {
			got, err := os.ReadFile(copied)
			return err == nil && string(got) == step.want
		})
	}
}

func TestAdmissionConfigChecksPluginFiles(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	path, plugin := filepath.Join(dir, "admission.yaml"), filepath.Join(dir, "plugin.yaml")
	writeWithBOM(t, path, "kind: AdmissionConfiguration\nplugins: [{name: PodSecurity, path: plugin.yaml}, {name: EventRateLimit, path: missing.yaml}]")
	require.NoError(t, os.WriteFile(plugin, []byte("a: b"), 0o600))
	var copies Copies
	defer copies.Close()
	enabled := func(name string) bool { return name == "PodSecurity" }
	copied, err := copies.AdmissionConfig(t.Context(), path, enabled)
	require.NoError(t, err)
	if got, err := os.ReadFile(copied); err != nil || !strings.Contains(string(got), "path: "+plugin) {
		t.Errorf("got %q, %v, want an absolute plugin path", got, err)
	}
	writeWithBOM(t, plugin, "a: !b")
	if _, err := copies.AdmissionConfig(t.Context(), path, enabled); err == nil || !strings.HasPrefix(err.Error(), "plugins[0].path: line 1: ") {
		t.Errorf("got %v, want an error for line 1 of plugins[0].path", err)
	}
	require.NoError(t, os.Remove(plugin))
	if _, err := copies.AdmissionConfig(t.Context(), path, enabled); !errors.Is(err, os.ErrNotExist) || !strings.HasPrefix(err.Error(), "plugins[0].path: ") {
		t.Errorf("got %v, want an error for the missing file of plugins[0].path", err)
	}
}

func TestPrivateFileIsReplacedAtomically(t *testing.T) {
	t.Parallel()
	for _, create := range []func() (privateFile, error){newPrivateFile, newTempFile} {
		file, err := create()
		require.NoError(t, err)
		require.NoError(t, file.replace([]byte("old")))
		reader, err := os.Open(file.path())
		require.NoError(t, err)
		require.NoError(t, file.replace([]byte("new")))
		before, _ := io.ReadAll(reader)
		after, _ := os.ReadFile(file.path())
		if string(before) != "old" || string(after) != "new" {
			t.Errorf("%T: a reader opened before replace got %q and one opened after it got %q, want old and new", file, before, after)
		}
		require.NoError(t, errors.Join(reader.Close(), file.remove()))
	}
}
