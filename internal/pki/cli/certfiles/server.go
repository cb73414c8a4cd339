// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certfiles

import "context"

// Server returns the server at which the certificate renews itself, or the zero value.
func (s Set) Server() Server {
	file, _ := s.readState()
	return file.Server
}

// SetServer saves the server for later runs. The zero value clears it.
func (s Set) SetServer(ctx context.Context, server Server) error {
	return s.updateState(ctx, func(file *stateFile) { file.Server = server })
}
