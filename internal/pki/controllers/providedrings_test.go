// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controllers

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"k8s.io/client-go/kubernetes/fake"
	"k8s.io/component-base/metrics/legacyregistry"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// reloadFailed returns the value of pinnace_file_reload_failed for a file, or 0 if it has none.
func reloadFailed(t *testing.T, path string) float64 {
	t.Helper()
	families, err := legacyregistry.DefaultGatherer.Gather()
	require.NoError(t, err)
	for _, family := range families {
		for _, metric := range family.GetMetric() {
			if family.GetName() == "pinnace_file_reload_failed" && metric.GetLabel()[0].GetValue() == path {
				return metric.GetGauge().GetValue()
			}
		}
	}
	return 0
}

func TestRejectedCAFilesAreAFailedReload(t *testing.T) {
	for name, resolve := range map[string]func(*testing.T, *signerLoader){
		"the cause goes away": func(t *testing.T, loader *signerLoader) {
			loader.tryListeners = nil
			loader.retryRejectedFiles(t.Context())
		},
		"the CA is removed": func(t *testing.T, loader *signerLoader) { require.NoError(t, loadPodSigner(t, loader, "first")) },
	} {
		t.Run(name, func(t *testing.T) {
			certFile, keyFile := filepath.Join(t.TempDir(), "ca.crt"), filepath.Join(t.TempDir(), "ca.key")
			key, err := certs.GenerateKey()
			require.NoError(t, err)
			keyPEM, err := certs.EncodeKey(key, certs.PKCS8)
			require.NoError(t, err)
			require.NoError(t, os.WriteFile(keyFile, keyPEM, 0o600))
			writeCertificate := func() {
				ca, err := certs.NewRoot(certs.DefaultRoot("provided", time.Now(), 0), key)
				require.NoError(t, err)
				require.NoError(t, os.WriteFile(certFile, userfile.EncodeCertificates(ca.Root()), 0o600))
			}
			writeCertificate()
			loader := newAggregatedLoader(t, fake.NewClientset())
			require.NoError(t, os.WriteFile(loader.file, fmt.Appendf(nil, `apiVersion: pinnace.dev/v1alpha1
kind: SignersConfiguration
authorities: [{name: provided, certificateFile: %q, keyFile: %q}]
podSigners: [{signerName: example.com/pods, trustDomain: example.com, authority: provided}]
`, certFile, keyFile), 0o600))
			require.NoError(t, loader.load(t.Context()))

			loader.tryListeners = func(*signing.Signers, string) error { return errors.New("unusable") }
			writeCertificate()
			ctx, logs := capturingLogs(t)
			ctx, stop := context.WithCancel(ctx)
			defer stop()
			var wg sync.WaitGroup
			wg.Go(func() { loader.watchFiles(ctx) })
			require.Eventually(t, func() error {
				if !strings.Contains(logs.String(), "Reloaded file") {
					return fmt.Errorf("the change was not read:\n%s", logs)
				}
				return nil
			})
			if got, problem := reloadFailed(t, certFile), loader.fileProblem("provided"); got != 1 || problem == nil {
				t.Errorf("the metric is %v and the problem %v, want 1 and a problem", got, problem)
			}
			stop()
			wg.Wait()

			resolve(t, loader)
			if got := reloadFailed(t, certFile); got != 0 {
				t.Errorf("afterwards, the metric is %v, want 0", got)
			}
		})
	}
}
