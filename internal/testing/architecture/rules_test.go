// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package architecture

import (
	"fmt"
	"io/fs"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const (
	modulePath = "github.com/pinnace-io/pinnace"
	kubernetes = "k8s.io/kubernetes"
	layersPage = "docs/development/architecture.md"
	useTraits  = "but must serve all kinds alike; use storagetraits.Declare beside the kind's declaration"
)

// place is the position of a directory in the architecture page's table. Row 0 is the top.
type place struct {
	layer string
	row   int
}

// layers maps each directory in that table to its place.
type layers map[string]place

// readLayers parses the table, so that the page and the check cannot disagree.
func readLayers(t *testing.T) layers {
	t.Helper()
	page, err := fs.ReadFile(repository(), layersPage)
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(page), "\n## The tree\n")
	section, _, _ = strings.Cut(section, "\n#")
	rows, at := layers{}, place{}
	for _, cells := range regexp.MustCompile(`(?m)^\|([^|]*)\|([^|]*)\|`).FindAllStringSubmatch(section, -1) {
		at.row++
		if name := strings.TrimSpace(cells[1]); name != "" { // a row without a name continues the layer
			at.layer = name
		}
		for _, dir := range localLinks(layersPage, cells[2]) {
			if _, err := fs.Stat(repository(), dir); err != nil {
				t.Errorf("%s: %v", layersPage, err)
			}
			if _, listed := rows[dir]; listed {
				t.Errorf("%s lists %s twice", layersPage, dir)
			}
			rows[dir] = at
		}
	}
	return rows
}

// component returns the innermost listed directory that contains path, or "".
func (l layers) component(path string) string {
	var found string
	for dir := range l {
		if isWithin(path, dir) && len(dir) > len(found) {
			found = dir
		}
	}
	return found
}

func isWithin(path, dir string) bool { return strings.HasPrefix(path+"/", dir+"/") }

func isWithinAny(path string, dirs ...string) bool {
	return slices.ContainsFunc(dirs, func(dir string) bool { return isWithin(path, dir) })
}

// isTestSupport reports whether a package exists only for tests and development tools. It may import any layer.
func isTestSupport(path string) bool {
	return isWithin(path, "internal/testing") || isWithin(path, "test") || isWithin(path, "hack")
}

// featureImports lists what a feature may import of another.
var featureImports = map[string][]string{
	// An archive has the CA's keys, and a restore must judge its grants and revocations by the same rules as the server.
	"internal/backup": {
		"internal/pki/ca/binding", "internal/pki/etcdkeys", "internal/pki/grantstate", "internal/pki/rollback", "internal/pki/signers", "pkg/apis/pki",
	},
	// The simulated kubelet knows the signers of pod certificates.
	"internal/envtest/testkinds": {"internal/pki/signers"},
}

// checkImport returns a description of the rule that a non-test import violates, or "" if the import is allowed.
func (l layers) checkImport(from, to string) string {
	source, ours := strings.CutPrefix(from, modulePath+"/")
	if !ours {
		return ""
	}
	// k8s.io/kubernetes is not a supported library, and each import links a part of kube-apiserver.
	adapters := []string{
		"pkg/apis/podtemplate", "internal/authz/rbac", "internal/authn/bootstraptoken", "internal/standalone/apis/admissionregistration",
		"internal/envtest/kubekinds", "internal/envtest/kubekinds/simulation", "internal/standalone/apis/validation",
	}
	if isWithin(to, kubernetes) && !slices.Contains(adapters, source) {
		return fmt.Sprintf("%s imports %s, which only %s may import", source, to, strings.Join(adapters, " and "))
	}
	if isWithin(to, "k8s.io/client-go/kubernetes") && isWithinAny(source, "internal/pki/servercerts", "internal/pki/signing", "internal/etcd") {
		return fmt.Sprintf("%s imports %s, but must not use a Kubernetes client", source, to)
	}
	if isGeneric(source) && hasKinds(to) {
		return fmt.Sprintf("%s imports %s, %s", source, strings.TrimPrefix(to, modulePath+"/"), useTraits)
	}
	target, ours := strings.CutPrefix(to, modulePath+"/")
	if !ours || isTestSupport(source) {
		return ""
	}
	upper, lower := l.component(source), l.component(target)
	switch {
	case isTestSupport(target):
		return fmt.Sprintf("%s imports %s, which is for tests", source, target)
	case linksTestKinds(target) && !linksTestKinds(source):
		return fmt.Sprintf("%s imports %s, which custom servers and users of pkg/envtest must not link", source, target)
	case upper == "", lower == "": // TestEveryPackageHasALayer reports unlisted packages.
		return ""
	case l[upper].layer == "Libraries":
		return fmt.Sprintf("%s imports %s, but is a library in %s", source, target, layersPage)
	case l[upper].row > l[lower].row:
		return fmt.Sprintf("%s imports %s, but %s is not below %s in %s", source, target, lower, upper, layersPage)
	case l[upper].layer == "Features" && l[lower].layer == "Features" && l[upper].row != l[lower].row && !isWithinAny(target, featureImports[upper]...):
		return fmt.Sprintf("%s imports %s, which is another feature", source, target)
	case isWithinAny(source, "pkg/registry", "internal/standalone/registry", "internal/pki/registry") && isWithin(target, "pkg/admission"):
		return fmt.Sprintf("%s imports %s, but a registry must not know admission", source, target)
	}
	return ""
}

// isGeneric reports whether a path belongs to the storage and endpoint code that all kinds share.
func isGeneric(path string) bool {
	return isWithinAny(path, "internal/apiserver/storage", "internal/apiserver/endpoints", "internal/etcd", "internal/kube/storagetraits",
		"internal/apiserver/listcache", "internal/apiserver/sharedwatch")
}

// hasKinds reports whether an imported package defines or declares kinds that can be stored.
func hasKinds(path string) bool {
	path = strings.TrimPrefix(path, modulePath+"/")
	if path == "pkg/apis/resource" || path == "pkg/apis/scheme" || isWithin(path, "k8s.io/api/apidiscovery") {
		return false
	}
	return isWithinAny(path, "pkg/apis", "internal/standalone", "internal/kube/builtin", "internal/pki/apis", "internal/pki/signers",
		"k8s.io/api", "k8s.io/apiextensions-apiserver/pkg/apis", "k8s.io/kube-aggregator/pkg/apis")
}

func linksTestKinds(path string) bool {
	return path == "cmd/pinnace" || path == "pkg/envtest/allkinds" || isWithin(path, "internal/envtest/kubekinds")
}

func checkName(path string) string {
	for element := range strings.SplitSeq(strings.TrimPrefix(path, modulePath), "/") {
		switch element {
		case "util", "utils", "common", "helper", "helpers", "misc", "shared", "base", "testutil", "testutils":
			return fmt.Sprintf("%s: %q does not describe the package; choose a specific name, or move the code to its user", path, element)
		}
	}
	return ""
}
