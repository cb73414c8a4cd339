// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package userfile

import (
	"crypto/sha256"
	"fmt"
	"net/url"
	"regexp"
	"strings"
)

var (
	generatedClusterName = regexp.MustCompile(`^pinnace-.+-([0-9a-f]{6})$`)
	unsafeInClusterName  = regexp.MustCompile(`[^a-z0-9]+`)
)

// ClusterName returns the name of a server in a kubeconfig, such as pinnace-127-0-0-1-7443-3b9f6c. Kubeconfigs merge by name,
// so the name differs between servers: by address, and by a digest of the CA for servers that each listen on their own
// loopback address. The digest in a previous name is kept, so that a rotation does not rename the server.
func ClusterName(server string, ca []byte, previous string) string {
	if u, err := url.Parse(server); err == nil && u.Host != "" {
		server = u.Host + u.Path
	}
	sum := sha256.Sum256(ca)
	id := fmt.Sprintf("%x", sum[:3])
	if match := generatedClusterName.FindStringSubmatch(previous); match != nil {
		id = match[1]
	}
	return "pinnace-" + strings.Trim(unsafeInClusterName.ReplaceAllString(strings.ToLower(server), "-"), "-") + "-" + id
}

// IsGeneratedClusterName reports whether ClusterName can return name.
func IsGeneratedClusterName(name string) bool { return generatedClusterName.MatchString(name) }
