// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package architecture

import (
	"encoding/json"
	"errors"
	"go/ast"
	"go/parser"
	"go/token"
	"io"
	"io/fs"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

type goPackage struct {
	ImportPath string
	Name       string
	Imports    []string
	Module     *struct{ Path string }
}

// listPackages returns the module's packages and their dependencies. Files for other platforms are ignored.
func listPackages(t *testing.T) []goPackage {
	t.Helper()
	dependOnSources(t)
	cmd := exec.CommandContext(t.Context(), "go", "list", "-e", "-deps", "-json=ImportPath,Name,Imports,Module", modulePath+"/...")
	var problems strings.Builder
	cmd.Stderr = &problems
	output, err := cmd.Output()
	if err != nil {
		t.Fatalf("could not list packages: %v\n%s", err, problems.String())
	}
	var packages []goPackage
	for decoder := json.NewDecoder(strings.NewReader(string(output))); ; {
		var p goPackage
		err := decoder.Decode(&p)
		if errors.Is(err, io.EOF) {
			return packages
		}
		if err != nil {
			t.Fatal(err)
		}
		packages = append(packages, p)
	}
}

// dependOnSources reads the module's directories, so that a change in them invalidates the cached test result. Go's test cache
// does not track files that only a subprocess reads.
func dependOnSources(t *testing.T) {
	t.Helper()
	err := filepath.WalkDir(filepath.Join("..", "..", ".."), func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return nil // the file was removed during the walk
		}
		if name := entry.Name(); entry.IsDir() && name != "." && name != ".." && (strings.HasPrefix(name, ".") || name == "bin") {
			return filepath.SkipDir
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

func (p goPackage) ours() bool { return p.Module != nil && p.Module.Path == modulePath }

func TestImportsPointDown(t *testing.T) {
	t.Parallel()
	packages := listPackages(t)
	if ours := slices.DeleteFunc(slices.Clone(packages), func(p goPackage) bool { return !p.ours() }); len(ours) < 10 {
		t.Fatalf("only %d packages were found", len(ours))
	}
	rows := readLayers(t)
	for _, p := range packages {
		for _, imported := range p.Imports {
			if wrong := rows.checkImport(p.ImportPath, imported); wrong != "" {
				t.Error(wrong)
			}
		}
	}
}

// A comparison with the name of a kind or a resource needs no import.
func TestGenericCodeNamesNoKind(t *testing.T) {
	t.Parallel()
	sources := readFiles(t, `\.go$`)
	declaration := regexp.MustCompile(`Kind: +("\w+"),\s+Plural: +("\w+")`)
	names := map[string]bool{}
	for file, source := range sources {
		if isWithinAny(file, "pkg/apis", "internal/standalone/apis", "internal/pki/apis") && filepath.Base(file) == "zz_generated.install.go" {
			for _, match := range declaration.FindAllStringSubmatch(source, -1) {
				names[match[1]], names[match[2]] = true, true
			}
		}
	}
	if len(names) == 0 {
		t.Fatal("no declared kinds were found")
	}
	delete(names, `"namespaces"`) // also a part of every namespaced URL
	for file, source := range sources {
		if !isGeneric(file) || strings.HasSuffix(file, "_test.go") {
			continue
		}
		parsed, err := parser.ParseFile(token.NewFileSet(), file, source, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for node := range ast.Preorder(parsed) {
			if literal, ok := node.(*ast.BasicLit); ok && names[literal.Value] {
				t.Errorf("%s names %s, %s", file, literal.Value, useTraits)
			}
		}
	}
}

func TestEveryPackageHasALayer(t *testing.T) {
	t.Parallel()
	rows := readLayers(t)
	for _, p := range listPackages(t) {
		path := strings.TrimPrefix(p.ImportPath, modulePath+"/")
		// Package pkg has only a comment. A row for it would cover every package below it.
		if p.ours() && path != "pkg" && !isTestSupport(path) && rows.component(path) == "" {
			t.Errorf("%s is missing from the table in %s", path, layersPage)
		}
	}
}

func TestPackageNames(t *testing.T) {
	skipStyleIfShort(t)
	t.Parallel()
	for _, p := range listPackages(t) {
		if !p.ours() {
			continue
		}
		if wrong := checkName(p.ImportPath); wrong != "" {
			t.Error(wrong)
		}
	}
}

func TestServerLinksNoTestingCode(t *testing.T) {
	t.Parallel()
	dependOnSources(t)
	output, err := exec.CommandContext(t.Context(), "go", "list", "-e", "-deps", modulePath+"/cmd/pinnace").Output()
	if err != nil {
		t.Fatalf("could not list the dependencies of cmd/pinnace: %v", err)
	}
	for path := range strings.Lines(string(output)) {
		path = strings.TrimSpace(path)
		if path == "testing" || isTestSupport(strings.TrimPrefix(path, modulePath+"/")) || strings.HasPrefix(path, modulePath+"/pkg/envtest") {
			t.Errorf("cmd/pinnace depends on %s", path)
		}
	}
}

// The stand-in for etcd would have to wait for the initialization of any Kubernetes package that it imports.
func TestEtcdStandInImportsNoKubernetes(t *testing.T) {
	t.Parallel()
	dependOnSources(t)
	const early = modulePath + "/internal/envtest/standin/etcdrole/early"
	output, err := exec.CommandContext(t.Context(), "go", "list", "-deps", early).Output()
	if err != nil {
		t.Fatalf("could not list the dependencies of %s: %v", early, err)
	}
	for path := range strings.FieldsSeq(string(output)) {
		if strings.Contains(path, "k8s.io/") {
			t.Errorf("%s depends on %s", early, path)
		}
	}
}

func TestCheckImport(t *testing.T) {
	t.Parallel()
	const onlyAdapters = "which only pkg/apis/podtemplate and internal/authz/rbac and internal/authn/bootstraptoken and " +
		"internal/standalone/apis/admissionregistration and internal/envtest/kubekinds and internal/envtest/kubekinds/simulation " +
		"and internal/standalone/apis/validation may import"
	tests := map[string]struct {
		from, to, want string
	}{
		"down":                     {"pkg/server", "pkg/registry/apps/rest", ""},
		"down over several layers": {"pkg/envtest", "pkg/apis/apps", ""},
		"within a component":       {"pkg/registry/apps/rest", "pkg/registry/table", ""},
		"within a row":             {"internal/standalone/registry/core/rest", "pkg/registry/table", ""},
		"another module":           {"pkg/apis/apps", "!k8s.io/api/core/v1", ""},
		"generated code to types":  {"pkg/generated/openapi", "pkg/apis/fleet/v1", ""},
		"a dependency's import":    {"!k8s.io/apiserver", "!k8s.io/kubernetes/pkg/apis/core", ""},
		"up": {
			"pkg/apis/apps", "pkg/registry/table",
			"pkg/apis/apps imports pkg/registry/table, but pkg/registry is not below pkg/apis in " + layersPage,
		},
		"up to the server": {
			"internal/controllers/namespace", "pkg/server/options",
			"internal/controllers/namespace imports pkg/server/options, but pkg/server is not below internal/controllers in " + layersPage,
		},
		"the core to a feature": {
			"internal/server", "internal/pki/privateca",
			"internal/server imports internal/pki/privateca, but internal/pki is not below internal/server in " + layersPage,
		},
		"a component to a feature's types": {
			"internal/controllers", "pkg/apis/pki/v1alpha1",
			"internal/controllers imports pkg/apis/pki/v1alpha1, but pkg/apis/pki is not below internal/controllers in " + layersPage,
		},
		"a registry to admission": {
			"pkg/registry/apps/daemonset", "pkg/admission/lifecycle",
			"pkg/registry/apps/daemonset imports pkg/admission/lifecycle, but a registry must not know admission",
		},
		"up from a nested component": {
			"internal/pki/ca/keyring", "internal/pki/revocation",
			"internal/pki/ca/keyring imports internal/pki/revocation, but internal/pki is not below internal/pki/ca/keyring in " + layersPage,
		},
		"an exception": {"internal/backup", "internal/pki/grantstate", ""},
		"beside an exception": {
			"internal/backup", "internal/pki/grants",
			"internal/backup imports internal/pki/grants, which is another feature",
		},
		"between libraries": {
			"internal/kube/builtin", "internal/kube/kubegroups",
			"internal/kube/builtin imports internal/kube/kubegroups, but is a library in " + layersPage,
		},
		"a standalone strategy to admission": {
			"internal/standalone/registry/rbac/role", "pkg/admission",
			"internal/standalone/registry/rbac/role imports pkg/admission, but a registry must not know admission",
		},
		"a standalone kind in pkg": {
			"pkg/registry/table", "internal/standalone/apis/core",
			"pkg/registry/table imports internal/standalone/apis/core, but internal/standalone is not below pkg/registry in " + layersPage,
		},
		"test support": {
			"cmd/pinnace", "internal/testing/gen",
			"cmd/pinnace imports internal/testing/gen, which is for tests",
		},
		"test kinds": {
			"cmd/pinnace/app", "internal/envtest/kubekinds",
			"cmd/pinnace/app imports internal/envtest/kubekinds, which custom servers and users of pkg/envtest must not link",
		},
		"a kind in generic storage": {
			"internal/apiserver/storage/capacity", "!k8s.io/api/core/v1",
			"internal/apiserver/storage/capacity imports k8s.io/api/core/v1, " + useTraits,
		},
		"a kind in generic endpoints": {
			"internal/apiserver/endpoints", "pkg/apis/pki/v1alpha1",
			"internal/apiserver/endpoints imports pkg/apis/pki/v1alpha1, " + useTraits,
		},
		"a client in infrastructure": {
			"internal/etcd", "!k8s.io/client-go/kubernetes",
			"internal/etcd imports k8s.io/client-go/kubernetes, but must not use a Kubernetes client",
		},
		"k8s.io/kubernetes in an adapter": {"pkg/apis/podtemplate", "!k8s.io/kubernetes/pkg/apis/core", ""},
		"k8s.io/kubernetes elsewhere": {
			"pkg/apis/apps", "!k8s.io/kubernetes/pkg/apis/apps",
			"pkg/apis/apps imports k8s.io/kubernetes/pkg/apis/apps, " + onlyAdapters,
		},
		"k8s.io/kubernetes below an adapter": {
			"pkg/apis/podtemplate/more", "!k8s.io/kubernetes",
			"pkg/apis/podtemplate/more imports k8s.io/kubernetes, " + onlyAdapters,
		},
	}
	rows := readLayers(t)
	whole := func(path string) string {
		if foreign, ok := strings.CutPrefix(path, "!"); ok {
			return foreign
		}
		return modulePath + "/" + path
	}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if diff := cmp.Diff(tc.want, rows.checkImport(whole(tc.from), whole(tc.to))); diff != "" {
				t.Errorf("result (-want +got):\n%s", diff)
			}
		})
	}
}

func TestComponent(t *testing.T) {
	t.Parallel()
	rows := layers{"pkg/server": {}, "internal/apiserver": {}, "internal/apiserver/listcache": {}}
	for path, want := range map[string]string{
		"pkg/server/options": "pkg/server", "internal/apiserver/listcache": "internal/apiserver/listcache", "pkg/serverless": "", "pkg": "",
	} {
		if got := rows.component(path); got != want {
			t.Errorf("%s: got %q, want %q", path, got, want)
		}
	}
}

func TestCheckName(t *testing.T) {
	skipStyleIfShort(t)
	t.Parallel()
	for path, good := range map[string]bool{
		"pkg/registry/table": true, "pkg/utility": true, "pkg/util": false, "pkg/util/sets": false,
		"internal/pki/servercerts/helpers": false, "cmd/common": false, "internal/testutil": false,
	} {
		if got := checkName(modulePath+"/"+path) == ""; got != good {
			t.Errorf("%s: good %t, want %t", path, got, good)
		}
	}
}
