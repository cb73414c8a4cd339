// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package crdparity

import (
	"bytes"
	"compress/gzip"
	"crypto/rand"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

const encryption = `
apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources:
  - resources: [widgets.toys.example.com]
    providers: [{aesgcm: {keys: [{name: key, secret: %s}]}}]`

// testBackup requires that a server which encrypts its objects, and was restored from a backup, still serves the same documents.
func (s *servers) testBackup(t *testing.T, examples []object) {
	dir := t.TempDir()
	config, archive := filepath.Join(dir, "encryption.yaml"), filepath.Join(dir, "backup.tar.gz")
	require.NoError(t, os.WriteFile(config, fmt.Appendf(nil, encryption, rand.Text()[:16]+rand.Text()[:16]), 0o600))
	serve := func(dataDir string) *servers {
		environment := &envtest.Environment{Program: *program, DataDir: dataDir, Args: []string{"--encryption-provider-config=" + config}}
		start(t, environment)
		return &servers{oracle: s.oracle, pinnace: connect(t, environment.KubeconfigPath, "")}
	}
	run := func(command, dataDir string) {
		if output, err := exec.CommandContext(t.Context(), *program, command, archive, "--data-dir="+dataDir).CombinedOutput(); err != nil {
			t.Fatalf("%s: %v\n%s", command, err, output)
		}
	}
	original := serve(filepath.Join(dir, "original"))
	for i, example := range examples {
		original.expect(t, http.StatusCreated, request{method: http.MethodPost, path: widgets.path("v1"), body: widgets.named(example, "v1", fmt.Sprint("saved-", i))})
	}
	run("backup", filepath.Join(dir, "original"))
	compressed, err := os.ReadFile(archive)
	require.NoError(t, err)
	reader, err := gzip.NewReader(bytes.NewReader(compressed))
	require.NoError(t, err)
	content, err := io.ReadAll(reader)
	require.NoError(t, err)
	if !bytes.Contains(content, []byte("saved-2")) || bytes.Contains(content, []byte(`"fragile"`)) {
		t.Error("the backup must have the key of a widget, and not its content")
	}
	run("restore", filepath.Join(dir, "restored"))
	restored := serve(filepath.Join(dir, "restored"))
	for i := range examples {
		name := fmt.Sprint("saved-", i)
		restored.expect(t, http.StatusOK, request{path: widgets.path("v1"), query: "fieldSelector=metadata.name=" + name})
		restored.expect(t, http.StatusOK, request{method: http.MethodPatch, path: widgets.path("v1", name), contentType: mergePatch, body: `{"spec":{"note":""}}`})
	}
}
