// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certfiles

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"io/fs"
	"strings"

	"software.sslmate.com/src/go-pkcs12"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
)

// trustStoreOf returns the path of the trust store that has the roots in a PEM file.
func trustStoreOf(roots string) string { return strings.TrimSuffix(roots, ".crt") + ".p12" }

// UpdateTrustStores copies NAME-ca.crt and NAME-peers.crt to PKCS #12 trust stores for Java, and returns the paths that
// have changed.
func (s Set) UpdateTrustStores(ctx context.Context, extras Extras, warn Warn) (updated []string, _ error) {
	password, _, err := readPassword(extras.PasswordFile)
	if err != nil {
		return nil, fmt.Errorf("cannot write %s: %w", trustStoreOf(s.Roots()), err)
	}
	sources := []string{s.Roots()}
	if len(extras.PeerSigners) > 0 {
		sources = append(sources, s.PeerRoots())
	}
	err = s.withLock(ctx, func() error {
		for _, source := range sources {
			roots, err := ReadCertificates(source)
			if errors.Is(err, fs.ErrNotExist) {
				continue
			} else if err != nil {
				return err
			}
			changed, err := s.updateTrustStore(source, roots, password, warn)
			if err != nil {
				return fmt.Errorf("cannot write %s: %w", trustStoreOf(source), err)
			} else if changed {
				updated = append(updated, trustStoreOf(source))
			}
		}
		return nil
	})
	return updated, err
}

func (s Set) updateTrustStore(source string, roots []*x509.Certificate, password string, warn Warn) (bool, error) {
	path := trustStoreOf(source)
	old, err := optional(userfile.ReadCredential(path))
	if err != nil {
		return false, err
	}
	stored, err := pkcs12.DecodeTrustStore(old, password)
	if len(old) > 0 && (err != nil || hasNew(stored, roots)) {
		if !s.Extras().TrustStore {
			return false, fmt.Errorf("it holds more than the roots in %s: remove it or choose another name", source)
		}
		warn("replacing the contents of %s with the roots in %s", path, source)
	} else if !hasNew(roots, stored) {
		return false, nil
	}
	var entries []pkcs12.TrustStoreEntry
	for _, root := range roots {
		// Java keeps only one entry for each alias, and two roots can have the same subject.
		entries = append(entries, pkcs12.TrustStoreEntry{Cert: root, FriendlyName: "ca-" + certs.Hash(root.Raw)})
	}
	content, err := pkcs12.Modern2023.EncodeTrustStoreEntries(entries, password)
	if err != nil {
		return false, err
	}
	return true, replace(path, content)
}
