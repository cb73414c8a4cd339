// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certfiles

import (
	"context"
	"fmt"
	"os"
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
