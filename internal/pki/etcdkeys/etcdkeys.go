// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package etcdkeys locates pki.pinnace.dev objects in etcd, for the code that reads them without a registry: the
// revocation mirror and restore. A key has the form <etcd prefix>/<group>/<resource>/<name>.
package etcdkeys

import (
	"path"
	"strings"
)

// Resource names in the pki.pinnace.dev API group.
const (
	Revocations = "certificaterevocations"
	Records     = "issuedcertificates"
	Authorities = "certificateauthorities"
)

// Prefix returns the common prefix of a resource's keys. resourcePrefix is the registry's "<group>/<resource>".
func Prefix(etcdPrefix, resourcePrefix string) string {
	return path.Join("/", etcdPrefix, resourcePrefix) + "/"
}

// Binding returns the key that ties a database to its CA keys. It is among the group's keys, so that it is backed up, moved and lost
// together with the revocations.
func Binding(etcdPrefix, group string) string { return Prefix(etcdPrefix, group) + "database/binding" }

// Resource returns the resource that a key belongs to, or "" if the key is outside the group. It accepts any
// --etcd-prefix and --api-group-suffix, because a restore does not know the server's flags.
func Resource(key string) string {
	parent := path.Dir(key)
	switch resource := path.Base(parent); resource {
	case Revocations, Records, Authorities:
		if strings.HasPrefix(path.Base(path.Dir(parent)), "pki.") {
			return resource
		}
	}
	return ""
}

// SignersFile records a standalone server's last --signers-config. It has the same prefix as the hold of a restore.
const SignersFile = "signers.pinnace.dev/file"
