// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package configfiles

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"k8s.io/component-base/metrics/legacyregistry"
	"k8s.io/component-base/metrics/testutil"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestFailedReloadEndsWithTheOtherFile(t *testing.T) {
	t.Parallel()
	certificate, key := filepath.Join(t.TempDir(), "tls.crt"), filepath.Join(t.TempDir(), "tls.key")
	write := func(path, content string) { require.NoError(t, os.WriteFile(path, []byte(content), 0o600)) }
	write(certificate, "old")
	write(key, "old")
	r := &reloader{}
	require.NoError(t, r.init(t.Context(), func(context.Context) error {
		a, _ := os.ReadFile(certificate)
		b, _ := os.ReadFile(key)
		if string(a) != string(b) {
			return errors.New("the files do not match")
		}
		return nil
	}, certificate, key))
	go r.Run(t.Context(), 1)
	await := func(want float64) {
		t.Helper()
		require.Eventually(t, func() error {
			families, err := legacyregistry.DefaultGatherer.Gather()
			for _, family := range families {
				for _, metric := range family.GetMetric() {
					if testutil.LabelsMatch(metric, map[string]string{"file": certificate}) && metric.GetGauge().GetValue() == want {
						return nil
					}
				}
			}
			return errors.Join(err, fmt.Errorf("the metric for the certificate is not %v", want))
		})
	}
	await(0)
	write(certificate, "new")
	await(1)
	write(key, "new")
	await(0)
}
