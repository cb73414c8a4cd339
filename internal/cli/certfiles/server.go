// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certfiles

import (
	"cmp"
	"context"
	"crypto/x509"
	"fmt"
	"os"

	"github.com/pinnace-io/pinnace/internal/certs"
)

// Server returns the server at which the certificate renews itself, or the zero value.
func (s Set) Server() Server {
	file, _ := s.readState()
	return file.Server
}

// CanSetServer fails if the state file cannot be replaced. Prepare checks its directory.
func (s Set) CanSetServer() error {
	path := s.hidden(".state")
	if info, err := os.Lstat(path); err == nil && (info.IsDir() || isMountPoint(resolve(path))) {
		return fmt.Errorf("cannot replace %s, because it is a directory or a mount point", path)
	}
	return nil
}

// SetServer saves the server for later runs. The zero value clears it.
func (s Set) SetServer(ctx context.Context, server Server) error {
	return s.updateState(ctx, func(file *stateFile) { file.Server = server })
}

// Sync records that the files had everything from the server when its renewal check had a certain tag.
type Sync struct {
	// Seed is part of the check's query.
	Seed string `json:"seed"`
	Tag  string `json:"tag"`
	// Inputs is a hash of the files and the settings at that time.
	Inputs string `json:"inputs"`
}

// Sync returns the last value of SetSync, or the zero value.
func (s Set) Sync() Sync {
	file, _ := s.readState()
	return file.Sync
}

// SetSync saves a Sync, and the signer of the installed certificate.
func (s Set) SetSync(ctx context.Context, certificate *x509.Certificate, signer string, sync Sync) error {
	return s.updateState(ctx, func(file *stateFile) {
		file.State, file.Certificate = file.stateOf(certificate), certs.Hash(certificate.Raw)
		file.SignerName, file.Sync = cmp.Or(file.SignerName, signer), sync
	})
}
