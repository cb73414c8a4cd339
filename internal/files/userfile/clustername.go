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

// ClusterName returns a kubeconfig cluster name, such as pinnace-127-0-0-1-7443-3b9f6c. Kubeconfigs are merged by name, so the
// name must be unique. The server's address is not enough, because different servers can use the same loopback address, so the
// name also includes a digest of the CA. If previousName already has a digest, that digest is kept, so that a CA rotation does
// not change the name.
func ClusterName(server string, ca []byte, previousName string) string {
	if u, err := url.Parse(server); err == nil && u.Host != "" {
		server = u.Host + u.Path
	}
	sum := sha256.Sum256(ca)
	id := fmt.Sprintf("%x", sum[:3])
	if match := generatedClusterName.FindStringSubmatch(previousName); match != nil {
		id = match[1]
	}
	return "pinnace-" + strings.Trim(unsafeInClusterName.ReplaceAllString(strings.ToLower(server), "-"), "-") + "-" + id
}

// IsGeneratedClusterName reports whether name has the format that ClusterName generates.
func IsGeneratedClusterName(name string) bool { return generatedClusterName.MatchString(name) }
