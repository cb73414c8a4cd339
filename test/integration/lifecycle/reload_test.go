// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"bytes"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

func TestEndOfSignersFileIsRemoved(t *testing.T) {
	t.Parallel()
	require.Long(t)
	ts.SkipIfExternal(t, "the test starts the program")
	const (
		signer = `apiVersion: pinnace.dev/v1alpha1
kind: SignersConfiguration
authorities:
- name: devices
signers:
- signerName: example.com/device
  authority: devices
`
		rules    = "  rules:\n  - name: no-ca\n    expression: '!csr.isCA'\n"
		approval = "  approval:\n  - name: all\n    expression: 'true'\n"
	)
	file := filepath.Join(t.TempDir(), "signers.yaml")
	ts.WriteFile(t, file, signer+rules+approval)
	p := ts.StartProcess(t, t.TempDir(), "--signers-config="+file)
	request := ts.CertificateRequest(t)
	await := func(byRule bool, code int, text string) {
		t.Helper()
		require.Eventually(t, func() error {
			got := ts.Send(t, ts.Request{Config: p.Config, Method: http.MethodPost, Path: "/apis/pki.pinnace.dev/v1alpha1/certificateissuances", Body: map[string]any{
				"metadata": map[string]any{"name": "device"},
				"spec":     map[string]any{"signerName": "example.com/device", "request": request, "usages": []string{"client auth"}, "requireApprovalRule": byRule},
			}})
			if got.Code != code || !bytes.Contains(got.Raw, []byte(text)) {
				return fmt.Errorf("got %d %.300s, want %d with %q", got.Code, got.Raw, code, text)
			}
			return nil
		})
	}
	await(true, http.StatusCreated, "")

	ts.WriteFile(t, file, signer+rules)
	await(true, http.StatusForbidden, "ApprovalRequired")
	await(false, http.StatusCreated, "")

	ts.WriteFile(t, file, signer)
	await(false, http.StatusServiceUnavailable, "looks cut short")

	ts.WriteFile(t, file, signer+"...\n")
	await(false, http.StatusCreated, "")
}

func TestRemovedTokenEndsItsWatches(t *testing.T) {
	t.Parallel()
	require.Long(t)
	ts.SkipIfExternal(t, "the test starts the program")
	const (
		stays  = "stays,ann,1,system:masters\n"
		leaves = "leaves,bob,2,system:masters\n"
	)
	file := filepath.Join(t.TempDir(), "tokens.csv")
	ts.WriteFile(t, file, stays+leaves)
	p := ts.StartProcess(t, t.TempDir(), "--token-auth-file="+file)
	watch := func(line string) *ts.Watcher {
		config := rest.AnonymousClientConfig(p.Config)
		config.BearerToken, _, _ = strings.Cut(line, ",")
		return ts.StartWatch(t, ts.Request{Config: config, Method: http.MethodGet, Path: "/api/v1/namespaces?watch=true&fieldSelector=metadata.name=later"})
	}
	kept, ended := watch(stays), watch(leaves)

	ts.WriteFile(t, file, stays)
	ended.Drain(t)
	require.NoError(t, p.CreateNamespace(t, "later"))
	if got := kept.NextChange(t).Text("metadata.name"); got != "later" {
		t.Errorf("the watch of the remaining token got %q", got)
	}
}
