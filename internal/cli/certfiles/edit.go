// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certfiles

import (
	"context"
	"errors"
	"io/fs"

	"github.com/pinnace-io/pinnace/internal/files/userfile"
)

// CanEdit fails if Edit could not write the file.
func CanEdit(path string) error { return canReplace(path) }

// Edit replaces a file that holds a private key, such as a kubeconfig, with the result of change. The file keeps its permissions and
// links. If it does not exist, change gets nil, and only the owner can read the new file.
func Edit(ctx context.Context, path string, change func(content []byte) ([]byte, error)) error {
	return Set(path).withLock(ctx, func() error {
		content, err := userfile.ReadCredential(path)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		if content, err = change(content); err != nil {
			return err
		}
		return replaceWithMode(path, content, keyMode)
	})
}
