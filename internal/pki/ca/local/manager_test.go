// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package local

import (
	"bytes"
	"net"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"k8s.io/client-go/tools/clientcmd"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func newTestManager(t *testing.T, change func(*Config)) *Manager {
	t.Helper()
	c := Config{Dir: filepath.Join(t.TempDir(), "pki"), BindAddress: net.IPv4(127, 0, 0, 1)}
	change(&c)
	m, err := New(t.Context(), c)
	require.NoError(t, err)
	return m
}

func TestServingNames(t *testing.T) {
	t.Parallel()
	m := newTestManager(t, func(c *Config) {
		c.BindAddress = net.IPv4(192, 0, 2, 7)
		c.ServingNames = []string{"pinnace.example.com", "2001:db8::7"}
	})
	certificate := m.bundle.Serving.Certificate
	for _, name := range []string{"localhost", "pinnace.example.com", "127.0.0.1", "192.0.2.7", "2001:db8::7"} {
		if err := certificate.VerifyHostname(name); err != nil {
			t.Error(err)
		}
	}
	if slices.ContainsFunc(certificate.IPAddresses, net.IP.IsUnspecified) {
		t.Error("the certificate has an IP SAN of 0.0.0.0 or ::")
	}
}

func TestRenew(t *testing.T) {
	t.Parallel()
	m := newTestManager(t, func(*Config) {})
	path := filepath.Join(t.TempDir(), "admin.kubeconfig")
	require.NoError(t, m.WriteKubeconfig(path, "https://127.0.0.1:7443"))
	first := m.bundle
	require.NoError(t, m.renew(t.Context()))
	if !bytes.Equal(first.Serving.CertPEM, m.bundle.Serving.CertPEM) || !bytes.Equal(first.Admin.CertPEM, m.bundle.Admin.CertPEM) {
		t.Error("certificates were renewed on their first day")
	}

	m.config.Clock = clocktesting.NewFakePassiveClock(time.Now().Add(300 * 24 * time.Hour))
	require.NoError(t, m.renew(t.Context()))
	if bytes.Equal(first.Serving.CertPEM, m.bundle.Serving.CertPEM) || bytes.Equal(first.Admin.CertPEM, m.bundle.Admin.CertPEM) {
		t.Error("certificates were not renewed two months before expiry")
	}
	if !bytes.Equal(first.CA.CertPEM, m.bundle.CA.CertPEM) {
		t.Error("the CA was renewed")
	}
	config, err := clientcmd.BuildConfigFromFlags("", path)
	require.NoError(t, err)
	if !bytes.Equal(config.CertData, m.bundle.Admin.CertPEM) {
		t.Error("the kubeconfig does not hold the renewed certificate")
	}
}

// A failed kubeconfig write is retried, even though the certificate has already been renewed.
func TestKubeconfigWriteIsRetried(t *testing.T) {
	t.Parallel()
	m := newTestManager(t, func(*Config) {})
	dir := filepath.Join(t.TempDir(), "home")
	require.NoError(t, os.Mkdir(dir, 0o700))
	path := filepath.Join(dir, "admin.kubeconfig")
	require.NoError(t, m.WriteKubeconfig(path, "https://127.0.0.1:7443"))
	require.NoError(t, os.Rename(dir, dir+".moved"))
	m.config.Clock = clocktesting.NewFakePassiveClock(time.Now().Add(300 * 24 * time.Hour))
	if err := m.renew(t.Context()); err == nil {
		t.Fatal("expected an error for a missing directory")
	}
	require.NoError(t, os.Rename(dir+".moved", dir))
	require.NoError(t, m.renew(t.Context()))
	config, err := clientcmd.BuildConfigFromFlags("", path)
	require.NoError(t, err)
	if !bytes.Equal(config.CertData, m.bundle.Admin.CertPEM) {
		t.Error("the kubeconfig does not hold the renewed certificate")
	}
}

func TestKubeconfigTrustsUserCertificate(t *testing.T) {
	t.Parallel()
	other := newTestManager(t, func(*Config) {})
	m := newTestManager(t, func(c *Config) {
		c.ServingCertFile = other.bundle.ServingCertFile
	})
	path := filepath.Join(t.TempDir(), "admin.kubeconfig")
	require.NoError(t, m.WriteKubeconfig(path, "https://127.0.0.1:7443"))
	config, err := clientcmd.BuildConfigFromFlags("", path)
	require.NoError(t, err)
	for name, want := range map[string][]byte{"our CA": m.bundle.CA.CertPEM, "the user's certificate": other.bundle.Serving.CertPEM} {
		if !bytes.Contains(config.CAData, bytes.TrimSpace(want)) {
			t.Errorf("the kubeconfig does not trust %s", name)
		}
	}
	// Simulate a reload of the user's certificate.
	require.NoError(t, os.WriteFile(other.bundle.ServingCertFile, m.bundle.Serving.CertPEM, 0o600))
	require.NoError(t, m.renew(t.Context()))
	config, err = clientcmd.BuildConfigFromFlags("", path)
	require.NoError(t, err)
	if !bytes.Contains(config.CAData, bytes.TrimSpace(m.bundle.Serving.CertPEM)) {
		t.Error("the kubeconfig does not trust the reloaded user-provided serving certificate")
	}
	require.NoError(t, os.Remove(other.bundle.ServingCertFile))
	if err := m.WriteKubeconfig(path, "https://127.0.0.1:7443"); err == nil {
		t.Error("expected an error for a missing certificate")
	}
}
