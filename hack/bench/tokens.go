// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"k8s.io/client-go/rest"
)

// maxUsers is enough for a run of 15 times the usual length.
const maxUsers = 4096

// A login returns the client configuration of a user.
type login func(name string, groups ...string) (*rest.Config, error)

// tokenFile has a bearer token for each user of a side. kube-apiserver verifies a client certificate for every request, but caches
// the result for a token. So a controller's requests are cheaper for it than those with a certificate, and Pinnace's ratios higher.
type tokenFile struct {
	path   string
	tokens map[string]string
}

func nthUser(n int) string { return fmt.Sprint(userName, "-", n) }

func writeTokenFile(dir string) (tokenFile, error) {
	f := tokenFile{path: filepath.Join(dir, "tokens.csv"), tokens: map[string]string{}}
	var lines strings.Builder
	for n := range maxUsers {
		name := nthUser(n)
		f.tokens[name] = rand.Text()
		fmt.Fprintf(&lines, "%s,%s,%s,%s\n", f.tokens[name], name, name, userGroup)
	}
	return f, os.WriteFile(f.path, []byte(lines.String()), 0o600)
}

func (f tokenFile) flag() string { return "--token-auth-file=" + f.path }

// replace returns a login that has tokens in place of certificates.
func (f tokenFile) replace(withCertificate login) login {
	return func(name string, groups ...string) (*rest.Config, error) {
		config, err := withCertificate(name, groups...)
		if err != nil {
			return nil, err
		}
		config = rest.AnonymousClientConfig(config)
		config.BearerToken = f.tokens[name]
		if config.BearerToken == "" {
			return nil, fmt.Errorf("user %s has no token: lower --share", name)
		}
		return config, nil
	}
}
