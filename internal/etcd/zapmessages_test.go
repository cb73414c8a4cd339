// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcd

import (
	"bytes"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// Most of the filtered messages are hard to provoke, so this test looks for their text in etcd's source.
func TestFilteredMessagesExistInEtcd(t *testing.T) {
	t.Parallel()
	dirs, err := exec.CommandContext(t.Context(), "go", "list", "-m", "-f={{.Dir}}", "go.etcd.io/etcd/server/v3", "go.etcd.io/raft/v3").Output()
	require.NoError(t, err)
	var source []byte
	for dir := range strings.Lines(string(dirs)) {
		require.NoError(t, filepath.WalkDir(strings.TrimSpace(dir), func(path string, _ fs.DirEntry, err error) error {
			if err != nil || filepath.Ext(path) != ".go" || strings.HasSuffix(path, "_test.go") {
				return err
			}
			text, err := os.ReadFile(path)
			source = append(source, text...)
			return err
		}))
	}

	file, err := parser.ParseFile(token.NewFileSet(), "zaplogger.go", nil, 0)
	require.NoError(t, err)
	messages := 0
	for _, declaration := range file.Decls {
		function, ok := declaration.(*ast.FuncDecl)
		if !ok || (function.Name.Name != "isExpectedWarning" && function.Name.Name != "isFirstStartError") {
			continue
		}
		for node := range ast.Preorder(function) {
			if literal, ok := node.(*ast.BasicLit); ok && literal.Kind == token.STRING {
				message, err := strconv.Unquote(literal.Value)
				require.NoError(t, err)
				messages++
				if !bytes.Contains(source, []byte(message)) {
					t.Errorf("etcd no longer has the message %q", message)
				}
			}
		}
	}
	if messages == 0 {
		t.Error("found no filtered messages in zaplogger.go")
	}
}
