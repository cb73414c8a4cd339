// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package envtest_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// TestDocumentedCode checks that every code sample in docs/tutorials/envtest.md also appears in a compiled test file.
func TestDocumentedCode(t *testing.T) {
	t.Parallel()
	root := filepath.Join("..", "..")
	page, err := os.ReadFile(filepath.Join(root, "docs", "tutorials", "envtest.md"))
	require.NoError(t, err)
	var code strings.Builder
	for _, path := range []string{"pkg/envtest/documented_test.go", "examples/certificate-issuer/issuer.go", "examples/certificate-issuer/issuer_test.go"} {
		text, err := os.ReadFile(filepath.Join(root, path))
		require.NoError(t, err)
		code.Write(text)
	}
	blocks := regexp.MustCompile("(?s)```go\n(.*?)```").FindAllStringSubmatch(string(page), -1)
	if len(blocks) == 0 {
		t.Error("docs/tutorials/envtest.md has no Go code blocks")
	}
	for _, block := range blocks {
		if !strings.Contains(code.String(), block[1]) {
			t.Errorf("this code block in docs/tutorials/envtest.md does not appear in a compiled test file:\n%s", block[1])
		}
	}
}

// An older controller-runtime stops compiling once the dependency is added, so the page must first upgrade it to the tested version.
func TestDocumentedControllerRuntimeVersion(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../../docs/tutorials/envtest.md")
	require.NoError(t, err)
	module, err := os.ReadFile("../../examples/node-agent/go.mod")
	require.NoError(t, err)
	tested := regexp.MustCompile(`sigs.k8s.io/controller-runtime v\S+`).FindString(string(module))
	want := "go get " + strings.Replace(tested, " ", "@", 1) + "\n"
	if before, _, _ := strings.Cut(string(page), "go mod edit -require"); !strings.Contains(before, want) {
		t.Errorf("the page adds the dependency without first running %q", want)
	}
}
