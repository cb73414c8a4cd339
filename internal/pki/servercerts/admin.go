// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package servercerts

import (
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"io/fs"
	"os"
	"slices"
	"strings"

	"github.com/pinnace-io/pinnace/internal/files/datadir"
)

// restorePrefix starts the organizational unit with Config.RestoreID, which is no part of a user's identity.
const restorePrefix = "restore-"

// AdminRestoreID returns the Config.RestoreID of a certificate that has the administrator's name and group.
func AdminRestoreID(certificate *x509.Certificate) (id string, isAdmin bool) {
	subject := certificate.Subject
	if subject.CommonName != adminName || !slices.Contains(subject.Organization, adminGroup) {
		return "", false
	}
	for _, unit := range subject.OrganizationalUnit {
		if id, found := strings.CutPrefix(unit, restorePrefix); found {
			return id, true
		}
	}
	return "", true
}

// ensureAdmin discards the key of a certificate from before the restore, because that key may have been revoked.
func (s *store) ensureAdmin(ca pair, restoreID string) (pair, error) {
	found, err := s.loadLeaf("admin", ca.Certificate)
	if err != nil {
		return pair{}, err
	}
	var current string
	if found.Certificate != nil {
		current, _ = AdminRestoreID(found.Certificate)
	}
	if restoreID != "" && restoreID != current {
		// In this order, because a certificate without its key would prevent a startup.
		for _, file := range []string{found.certFile, found.keyFile} {
			if err := os.Remove(file); err != nil && !errors.Is(err, fs.ErrNotExist) {
				return pair{}, err
			}
			if err := datadir.Sync(s.dir); err != nil {
				return pair{}, err
			}
		}
		current = restoreID
	}
	subject := pkix.Name{CommonName: adminName, Organization: []string{adminGroup}}
	if current != "" {
		subject.OrganizationalUnit = []string{restorePrefix + current}
	}
	return s.ensureLeaf(ca, leaf{file: "admin", subject: subject, usage: x509.ExtKeyUsageClientAuth})
}
