// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package launcher

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
)

const (
	// frontProxyName is the common name of kube-apiserver's client certificate. Extension API servers accept only this name.
	frontProxyName = "front-proxy-client"
	// frontProxyLifetime is the validity period of the front-proxy certificates. It is long because some test clusters run for
	// days.
	frontProxyLifetime = 365 * 24 * time.Hour
)

// FrontProxy writes a front-proxy CA and client certificate to dir, and returns kube-apiserver's flags for them, by name.
func FrontProxy(dir string) (map[string]string, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil, fmt.Errorf("front proxy: %w", err)
	}
	now := time.Now()
	ca, err := servercerts.NewCA(servercerts.CertificateConfig{Name: "front-proxy-ca", NotBefore: now.Add(-time.Hour), NotAfter: now.Add(frontProxyLifetime)})
	if err != nil {
		return nil, err
	}
	client, err := ca.IssueClient(frontProxyName, nil, frontProxyLifetime)
	if err != nil {
		return nil, err
	}
	caFile, certificate, key := filepath.Join(dir, "front-proxy-ca.crt"), filepath.Join(dir, frontProxyName+".crt"), filepath.Join(dir, frontProxyName+".key")
	err = errors.Join(
		os.MkdirAll(dir, 0o700),
		os.WriteFile(caFile, ca.CertPEM, 0o600),
		os.WriteFile(certificate, client.CertPEM, 0o600),
		os.WriteFile(key, client.KeyPEM, 0o600),
	)
	if err != nil {
		return nil, fmt.Errorf("front proxy: %w", err)
	}
	return map[string]string{
		"proxy-client-cert-file":             certificate,
		"proxy-client-key-file":              key,
		"requestheader-client-ca-file":       caFile,
		"requestheader-allowed-names":        frontProxyName,
		"requestheader-username-headers":     "X-Remote-User",
		"requestheader-uid-headers":          "X-Remote-Uid",
		"requestheader-group-headers":        "X-Remote-Group",
		"requestheader-extra-headers-prefix": "X-Remote-Extra-",
	}, nil
}
