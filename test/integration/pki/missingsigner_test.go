// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"errors"
	"net/http"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestSignersFileIsCutShort(t *testing.T) {
	t.Parallel()
	s := startForRollback(t)
	file := strings.TrimPrefix(s.args[0], "--signers-config=")
	header := "apiVersion: pinnace.dev/v1alpha1\nkind: SignersConfiguration\n"
	enrolled, revoked := s.enroll(t, webOrder()), s.enroll(t, webOrder())
	optedIn := s.mustRequest(t, webOrder().with(func(o *order) { o.signer = renewingSigner }))
	s.mustRevoke(t, revoked.credential)
	reload := func(content, status string) {
		t.Helper()
		count := func() string {
			metrics, err := s.kube.Discovery().RESTClient().Get().AbsPath("/metrics").DoRaw(t.Context())
			require.NoError(t, err)
			return string(regexp.MustCompile(`signers_config_reloads_total{status="` + status + `"} [1-9].*`).Find(metrics))
		}
		before := count()
		require.NoError(t, os.WriteFile(file, []byte(content), 0o600))
		require.Eventually(t, func() error {
			if count() == before {
				return errors.New("no reload has ended in " + status)
			}
			return nil
		})
	}

	reload(header, "failure")
	require.Eventually(t, func() error {
		if _, err := s.renew(t, enrolled, func(o *order) { o.dryRun = true }); err == nil {
			return errors.New("the missing signer still signs")
		}
		return nil
	})
	s.wantNoRenewal(t, enrolled, http.StatusServiceUnavailable, "is paused")

	reload(header+"authorities: [{name: devices}]\n...\n", "success")
	s.wantNoRenewal(t, enrolled, http.StatusServiceUnavailable, `does not run signer "example.com/device"`)
	s.wantNoRenewal(t, optedIn, http.StatusServiceUnavailable, `does not run signer "example.com/renewing"`)
	s.kill(t)
	wantMessages(t, s.process.Stderr.String(), "Pausing changed signers", "looks cut short")

	// Startup has no previous configuration to keep.
	require.NoError(t, os.WriteFile(file, []byte(header), 0o600))
	s.start(t)
	s.wantNoRenewal(t, enrolled, http.StatusServiceUnavailable, "--signers-config")
	s.wantNoRenewal(t, revoked, http.StatusUnauthorized, "")

	reload(header+enrollmentSigners, "success")
	s.awaitKeys(t, "devices", active)
	s.mustRenew(t, enrolled)
	s.kill(t)
	wantMessages(t, s.process.Stderr.String(), "the file has no signers", "Reloaded file")
}
