// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"path"
	"strings"

	"go.etcd.io/etcd/api/v3/mvccpb"

	"github.com/pinnace-io/pinnace/internal/etcd/dbfile"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// customPrefixes holds the key prefixes of custom resources. Their keys can look like those of the objects that a restore carries
// over, as with the CRD issuedcertificates.pki.example.com, or in a namespace named clustertrustbundles.
type customPrefixes map[string]bool

// readCustomPrefixes finds the CustomResourceDefinitions in the given databases.
func readCustomPrefixes(dirs ...string) customPrefixes {
	const definitions = "/apiextensions.k8s.io/customresourcedefinitions/"
	prefixes := customPrefixes{}
	for _, dir := range dirs {
		// Ignore read errors here: keepObjects reads the same files and reports them.
		_ = dbfile.Read(dir, func(key string) bool { return strings.Contains(key, definitions) }, func(kv *mvccpb.KeyValue) {
			etcdPrefix, name, _ := strings.Cut(string(kv.Key), definitions)
			// A CRD in Pinnace's own group is not served, and must not keep revocations from being carried over.
			if plural, group, ok := strings.Cut(name, "."); ok && group != pkiv1alpha1.GroupVersion.Group {
				prefixes[path.Join(etcdPrefix, group, plural)] = true
			}
		})
	}
	return prefixes
}

// contains reports whether key belongs to a cluster-scoped or a namespaced custom resource.
func (p customPrefixes) contains(key string) bool {
	parent := path.Dir(key)
	return p[parent] || p[path.Dir(parent)]
}
