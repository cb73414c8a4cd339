// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kubekinds_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

const (
	// recipeServer is a recipe that runs a server until make is stopped.
	recipeServer = `exec "$$TEST_ASSET_KUBE_APISERVER" --secure-port=0`
	// briefServer ends at once, after it has chosen its version.
	briefServer = `"$$TEST_ASSET_KUBE_APISERVER" --secure-port=0 --no-such-flag`
	recipeUse   = `$(PINNACE) use --bin-dir=$(XDG_CACHE_HOME)/pinnace `
)

func TestVersionInMakefile(t *testing.T) {
	t.Parallel()
	require.Long(t)
	cache := t.TempDir()
	for name, test := range map[string]struct {
		makefile string
		inGate   bool
	}{
		"default":  {"ENVTEST_K8S_VERSION ?= 1.34\ntest:\n\t" + recipeServer, true},
		"computed": {"test:\n\t" + recipeServer + "\nENVTEST_K8S_VERSION = '$(shell echo 1.34).x' # a comment", false},
		"target":   {"ENVTEST_K8S_VERSION := 1.36\ntest: ENVTEST_K8S_VERSION := 1.34\ntest:\n\t" + recipeServer, false},
		"sub-make": {"ifeq ($(MAKELEVEL),$(TOP))\nENVTEST_K8S_VERSION = 1.34\nendif\ntest:\n\texec $(MAKE) inner TOP=none\ninner:\n\t" + recipeServer, false},
		"make -e":  {"ifneq ($(MAKELEVEL),$(TOP))\nENVTEST_K8S_VERSION ?= 1.34\nendif\ntest:\n\texec $(MAKE) -e inner TOP=none\ninner:\n\t" + recipeServer, false},
		"assets":   {"test:\n\tKUBEBUILDER_ASSETS=bin/k8s/1.34.1-linux-amd64 " + recipeServer, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if !test.inGate {
				require.FullRun(t)
			}
			s := suite{T: t, cache: cache}
			s.startInCommand("make", "-C", s.project("TOP := $(MAKELEVEL)\n"+test.makefile)).wantVersion("34")
		})
	}
}

func (s suite) project(makefile string) string {
	dir := s.TempDir()
	ts.WriteFile(s.T, filepath.Join(dir, "Makefile"), makefile+"\n")
	return dir
}

func (s suite) runMake(makefile string, flags ...string) (string, error) {
	args := append(append([]string{"envtest"}, flags...), "make", "-s", "-C", s.project(makefile))
	output, err := s.command(ts.Binary(s.T), args...).CombinedOutput()
	return string(output), err
}

func TestMakefileOutcomes(t *testing.T) {
	t.Parallel()
	require.FullRun(t)
	s := suite{T: t, cache: t.TempDir()}
	const override = "--emulated-version"
	for name, test := range map[string]struct {
		makefile, want, unwanted string
		flags                    []string
		fails                    bool
	}{
		"unserved version": {makefile: "ENVTEST_K8S_VERSION ?= 1.30\ntest:\n\t" + briefServer, want: override, fails: true},
		"overridden": {
			makefile: "ENVTEST_K8S_VERSION ?= 1.30\ntest:\n\t" + briefServer + " || true",
			flags:    []string{override + "=1.34"}, unwanted: "cannot emulate",
		},
		"kubebuilder": {
			makefile: "ENVTEST_K8S_VERSION ?= 1.34\ntest:\n\tA=$(shell " + recipeUse + "$(ENVTEST_K8S_VERSION)) " + briefServer + " || true",
			unwanted: "ENVTEST_K8S_VERSION",
		},
		"literal version":              {makefile: "test:\n\tA=$(shell " + recipeUse + "1.34) " + briefServer + " || true", want: override, fails: true},
		"unserved literal":             {makefile: "test:\n\tA=$(shell " + recipeUse + "1.30) " + briefServer + " || true", want: override, fails: true},
		"no version for setup-envtest": {makefile: "ENVTEST_K8S_VERSION ?= 1.34\ntest:\n\tA=$(shell " + recipeUse + ") " + briefServer + " || true"},
		"catch-all rule":               {makefile: "test:\n\techo done\nMakefile: ;\n%: force\n\techo $@\nforce: ;", want: "done", unwanted: "prelude"},
		"own name":                     {makefile: "test:\n\techo '<$(strip $(MAKEFILE_LIST))>'", want: "<Makefile>"},
		"own GODEBUG": {
			makefile: "ENVTEST_K8S_VERSION ?= 1.34\nexport GODEBUG = a=1\ntest:\n\t" + briefServer + " || true", want: "replaced GODEBUG",
		},
	} {
		output, err := s.runMake(test.makefile, test.flags...)
		if (err != nil) != test.fails || !strings.Contains(output, test.want) || (test.unwanted != "" && strings.Contains(output, test.unwanted)) {
			t.Errorf("%s: got the error %v, want %q and no %q; output:\n%s", name, err, test.want, test.unwanted, output)
		}
	}

	cacheKey := func(version string) string {
		output, err := s.runMake("ENVTEST_K8S_VERSION ?= " + version + "\ntest:\n\techo $$GODEBUG")
		require.NoError(t, err)
		return output
	}
	if key := cacheKey("1.34"); key == cacheKey("1.37") || key != cacheKey("1.34") {
		t.Errorf("the cache key does not follow the Makefile's version: %s", key)
	}
}
