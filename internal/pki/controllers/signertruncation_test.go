// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controllers

import (
	"errors"
	"os"
	"reflect"
	"strings"
	"testing"

	"k8s.io/client-go/kubernetes/fake"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const (
	firstSigner = `- signerName: example.com/first
  authority: first
  maxDuration: 1d12h
`
	lastSigner = `- signerName: example.com/last
  authority: last
  usages:
  - digital signature
  - server auth
  rules:
  - name: own-domain
    expression: |
      csr.dnsNames.size() > 0
      && csr.uris == []
`
	fileStart = "apiVersion: pinnace.dev/v1alpha1\nkind: SignersConfiguration\n" +
		"authorities:\n- name: first\n- name: last\nsigners: # in use\n"
	wholeFile = fileStart + firstSigner + lastSigner + "# the end\n"
)

// reloader returns a function that loads content in place of original, and reports whether the configuration has changed.
func reloader(t *testing.T, original string) func(content string) (changed bool, _ error) {
	loader := newAggregatedLoader(t, fake.NewClientset())
	load := func(content string) error {
		require.NoError(t, os.WriteFile(loader.file, []byte(content), 0o600))
		return loader.load(t.Context())
	}
	loader.files = nil
	require.NoError(t, load(original))
	config, files := loader.config, loader.files
	return func(content string) (bool, error) {
		loader.config, loader.files = config, files
		err := load(content)
		return !reflect.DeepEqual(config, loader.config), err
	}
}

func TestNoCutChangesTheSigners(t *testing.T) {
	for _, original := range []string{wholeFile, "\ufeff" + strings.ReplaceAll(wholeFile, "\n", "\r\n"), wholeFile + "...\n"} {
		reload := reloader(t, original)
		for size := range len(original) {
			if changed, err := reload(original[:size]); changed || (err != nil && !errors.As(err, new(invalidConfigError))) {
				t.Errorf("%q: changed is %t, and the error is %v", original[:size], changed, err)
			}
		}
	}
}

func TestNoCutOfAnEditedFileDropsSigners(t *testing.T) {
	reload := reloader(t, wholeFile)
	edited := "# edited\n" + fileStart + strings.ReplaceAll(firstSigner, "/first", "/new") + firstSigner + lastSigner
	for size := strings.Index(edited, "- name: last"); size < strings.Index(edited, "authority: last"); size++ {
		if changed, err := reload(edited[:size]); changed || err == nil {
			t.Errorf("%q: changed is %t, and the error is %v", edited[:size], changed, err)
		}
	}
}

func TestSignersCanBeRemovedOnPurpose(t *testing.T) {
	reload := reloader(t, wholeFile)
	for name, content := range map[string]string{
		"not the last":       fileStart + lastSigner,
		"the last":           fileStart + firstSigner + "...\n",
		"all":                fileStart + "... # none\r\n\r\n",
		"a field at the end": fileStart + firstSigner + lastSigner[:strings.Index(lastSigner, "  rules")] + "...",
		"another file":       strings.NewReplacer("first", "a", "last", "b").Replace(wholeFile),
	} {
		if changed, err := reload(content); !changed || err != nil {
			t.Errorf("%s: changed is %t, and the error is %v", name, changed, err)
		}
	}
	if _, err := reload(fileStart + firstSigner + lastSigner); err != nil {
		t.Errorf("removing a comment: %v", err)
	}
}
