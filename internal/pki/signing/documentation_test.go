// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signing_test

import (
	"crypto/x509"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/pinnace-io/pinnace/internal/pki/signers"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// readSignerDocs returns the text of the reference pages on signers, and their configuration examples.
func readSignerDocs(t *testing.T) (text string, examples []string) {
	t.Helper()
	for _, name := range []string{"signers.md", "pod-certificates.md"} {
		content, err := os.ReadFile(filepath.Join("..", "..", "..", "docs", "reference", name))
		require.NoError(t, err)
		text += string(content)
	}
	for _, match := range regexp.MustCompile("(?s)```yaml\n(.*?)```").FindAllStringSubmatch(text, -1) {
		if !strings.HasPrefix(match[1], "volumes:") { // skip examples that are pod spec fragments
			examples = append(examples, match[1])
		}
	}
	if len(examples) < 4 {
		t.Fatalf("the docs have %d examples, want at least 4", len(examples))
	}
	return text, examples
}

func TestDocumentedFiles(t *testing.T) {
	t.Parallel()
	require.Long(t)
	text, examples := readSignerDocs(t)
	dir := t.TempDir()
	ca := makeCA(t, nil, "ECDSA P-256", func(*x509.Certificate) {})
	write(t, dir, "ca.crt", ca.CertPEM)
	write(t, dir, "ca.key", ca.KeyPEM)
	var all []*signing.Signers
	for _, example := range examples {
		config, err := signers.Read([]byte(strings.ReplaceAll(example, "/etc/pinnace", dir)))
		if err != nil {
			t.Fatalf("%v:\n%s", err, example)
		}
		s, err := signing.New(t.Context(), config, signing.Options{Dir: filepath.Join(t.TempDir(), "authorities"), Own: ownCA(t)})
		if err != nil {
			t.Fatalf("%v:\n%s", err, example)
		}
		all = append(all, s)
	}

	if _, err := sign(all[0], request{signerName: "example.com/device", usages: usageList("server auth"), dnsNames: []string{"a.devices.example.com"}}.csr(t)); err != nil {
		t.Error(err)
	}
	_, err := sign(all[0], request{signerName: "example.com/device", usages: usageList("server auth"), dnsNames: []string{"www.example.com"}}.csr(t))
	if err == nil || !strings.Contains(text, "`"+err.Error()+"`") {
		t.Errorf("the docs do not quote this refusal message: %v", err)
	}

	written, err := signers.Read([]byte(examples[1]))
	require.NoError(t, err)
	if diff := cmp.Diff(signers.Standalone(), written, cmpopts.IgnoreUnexported(signers.Duration{})); diff != "" {
		t.Errorf("the documented default configuration differs from the real one: %s", diff)
	}
}

func TestDocumentedFields(t *testing.T) {
	t.Parallel()
	_, examples := readSignerDocs(t)
	seen := map[reflect.Type]bool{}
	var visit func(reflect.Type)
	visit = func(kind reflect.Type) {
		for kind.Kind() == reflect.Pointer || kind.Kind() == reflect.Slice {
			kind = kind.Elem()
		}
		if kind.Kind() != reflect.Struct || seen[kind] || kind == reflect.TypeFor[signers.Duration]() {
			return
		}
		seen[kind] = true
		for field := range kind.Fields() {
			name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
			if name != "" && !regexp.MustCompile(`(?m)(^|[\s{])`+name+`:`).MatchString(examples[2]) {
				t.Errorf("%s.%s is missing from the documented example configuration", kind.Name(), name)
			}
			visit(field.Type)
		}
	}
	visit(reflect.TypeFor[signers.Configuration]())
	if len(seen) < 7 {
		t.Errorf("only %d configuration types were checked, want at least 7", len(seen))
	}
}

func TestDocumentedVariables(t *testing.T) {
	t.Parallel()
	text, _ := readSignerDocs(t)
	var documented []string
	for _, row := range regexp.MustCompile("(?m)^\\| `(csr|spec|request)\\..*$").FindAllString(text, -1) {
		for _, match := range regexp.MustCompile("`((csr|spec|request)\\.[a-zA-Z.]+)`").FindAllStringSubmatch(row, -1) {
			documented = append(documented, match[1])
		}
	}
	if diff := cmp.Diff(signing.VariableNames(), documented, cmpopts.SortSlices(strings.Compare)); diff != "" {
		t.Errorf("variables (-declared +documented): %s", diff)
	}
}
