// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package rollback

import (
	"path"
	"regexp"
	"strings"
)

const bootstrapTokens = "secrets/kube-system/bootstrap-token-"

var bootstrapTokenKey = regexp.MustCompile("/" + bootstrapTokens + "[a-z0-9]{6}$")

// IsBootstrapToken reports whether an etcd key has the name of a bootstrap token. The Secret's type may be encrypted.
func IsBootstrapToken(key string) bool { return bootstrapTokenKey.MatchString(key) }

// IsEnrollmentToken reports whether an etcd key is that of an EnrollmentToken, with any prefix and API group suffix.
func IsEnrollmentToken(key string) bool {
	parent := path.Dir(key)
	return path.Base(parent) == "enrollmenttokens" && strings.HasPrefix(path.Base(path.Dir(parent)), "pki.")
}

// IsACMEGrant reports whether an etcd key is that of an ACMECredential or an ACMEAccount.
func IsACMEGrant(key string) bool {
	parent := path.Dir(key)
	return (path.Base(parent) == "acmecredentials" || path.Base(parent) == "acmeaccounts") &&
		strings.HasPrefix(path.Base(path.Dir(parent)), "pki.")
}
