// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package architecture

import (
	"fmt"
	"slices"
	"strings"
)

const (
	modulePath = "github.com/pinnace-io/pinnace"
	kubernetes = "k8s.io/kubernetes"
)

// room is a folder with all below it, and its place in the house.
type room struct {
	path  string
	layer int
}

// rooms are all folders that may hold Go code. An import goes from a room to one of a lower layer, or stays in the room.
func rooms() []room {
	return []room{
		{"pkg/version", 0}, {"pkg/pages", 0}, {"pkg/stack", 0},
		{"internal/userfile", 0}, {"internal/datadir", 0}, {"internal/gctuner", 0}, {"internal/x509name", 0}, {"internal/staging", 0},
		{"internal/kubegroups", 0}, {"internal/hostapi", 0}, {"internal/flowcontrol", 0}, {"internal/csrsignature", 0},
		{"internal/atomicfile", 0}, {"internal/certid", 0}, {"internal/renamedclient", 0},
		{"pkg/apis", 1}, {"internal/etcd", 1}, {"internal/keyring", 1},
		{"pkg/generated", 2}, {"pkg/pki", 2}, {"pkg/etcd", 2}, {"pkg/follow", 2},
		{"pkg/registry", 3}, {"pkg/admission", 3}, {"pkg/authn", 3}, {"pkg/authz", 3},
		{"internal/configfiles", 3}, {"internal/pkiclient", 3}, {"pkg/server/listcache", 3}, {"pkg/server/patchcost", 3},
		{"internal/certrecords", 4}, {"internal/authorities", 5}, {"internal/revocation", 6},
		{"pkg/controllers", 4}, {"pkg/doctor", 4}, {"pkg/server/sharedwatch", 4},
		{"internal/storage", 5}, {"internal/casecrets", 5}, {"internal/podcertificates", 5},
		{"internal/fieldmanager", 6},
		{"internal/patch", 7},
		{"internal/certfiles", 1}, {"internal/caclient", 5}, {"internal/enrollment", 6},
		{"internal/endpoints", 8}, {"internal/controllermanager", 8}, {"internal/serving", 8}, {"internal/filters", 8},
		{"internal/audit", 8}, {"internal/delegatedauth", 8}, {"internal/localpki", 8}, {"internal/backup", 8}, {"internal/projection", 8},
		{"pkg/server", 9},
		{"pkg/envtest", 10}, {"pkg/integration", 10},
		{"cmd", 11},
		{"hack", 12},
	}
}

// isTestSupport reports whether a package exists only for tests and for the tools in hack. It may import any layer.
func isTestSupport(path string) bool {
	return slices.ContainsFunc([]string{"architecture", "gen", "issuer", "kube", "parity", "testserver"}, func(name string) bool {
		return strings.HasPrefix(path+"/", "internal/"+name+"/")
	})
}

// exceptions are imports within a layer that are meant, with their reasons.
func exceptions() map[[2]string]string {
	signers := "who may use a signer is for authz to say, and the plugins ask"
	return map[[2]string]string{
		{"pkg/admission/certificateapproval", "pkg/authz"}:      signers,
		{"pkg/admission/certificatesigning", "pkg/authz"}:       signers,
		{"pkg/admission/clustertrustbundleattest", "pkg/authz"}: signers,
	}
}

// adapters are the packages that may import k8s.io/kubernetes: its rules for pod templates and its RBAC authorizer are
// the two things that nobody should write again.
func adapters() []string {
	return []string{"pkg/apis/podtemplate", "pkg/authz/rbac"}
}

// checkImport returns what is wrong with an import of non-test code, "" for nothing. Both paths are whole import paths.
func checkImport(from, to string) string {
	source, ours := strings.CutPrefix(from, modulePath+"/")
	if !ours {
		return ""
	}
	if to == kubernetes || strings.HasPrefix(to, kubernetes+"/") {
		if slices.Contains(adapters(), source) {
			return ""
		}
		return fmt.Sprintf("%s imports %s, which only %s may: that module is no library, and each use of it is a part of kube-apiserver linked in", source, to, strings.Join(adapters(), " and "))
	}
	target, ours := strings.CutPrefix(to, modulePath+"/")
	if !ours {
		return ""
	}
	fromRoom, toRoom := roomOf(source), roomOf(target)
	switch {
	case isTestSupport(source), isTestSupport(target) && strings.HasPrefix(source, "hack/"):
		return ""
	case isTestSupport(target):
		return fmt.Sprintf("%s imports %s, which is for tests", source, target)
	case fromRoom == nil:
		return fmt.Sprintf("%s has no place in the house; give it one in rooms()", source)
	case toRoom == nil:
		return fmt.Sprintf("%s has no place in the house; give it one in rooms()", target)
	case fromRoom.path == toRoom.path, exceptions()[[2]string{source, target}] != "":
		return ""
	case fromRoom.layer == toRoom.layer:
		return fmt.Sprintf("%s imports %s, but %s and %s don't know of each other: what they share belongs below them", source, target, fromRoom.path, toRoom.path)
	case fromRoom.layer < toRoom.layer:
		return fmt.Sprintf("%s imports %s, but %s (layer %d) is below %s (layer %d): imports point down", source, target, fromRoom.path, fromRoom.layer, toRoom.path, toRoom.layer)
	}
	return ""
}

func roomOf(path string) *room {
	for _, r := range rooms() {
		if path == r.path || strings.HasPrefix(path, r.path+"/") {
			return &r
		}
	}
	return nil
}

// checkName returns what is wrong with the name of a package: one that says nothing collects everything.
func checkName(path string) string {
	for _, element := range strings.Split(strings.TrimPrefix(path, modulePath), "/") {
		switch element {
		case "util", "utils", "common", "helper", "helpers", "misc", "shared", "base", "testutil", "testutils":
			return fmt.Sprintf("%s: %q says nothing of what is inside; name the noun, or put the code where it's used", path, element)
		}
	}
	return ""
}
