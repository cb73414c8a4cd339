// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package simulation

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"

	"github.com/pinnace-io/pinnace/internal/envtest/testkinds"
)

// classPendingFile exists in the data directory from the first start until the default StorageClass has been created. That
// takes several runs if the provisioner is off.
const classPendingFile = "storage-class-pending"

// Bootstrap creates the nodes and the StorageClass. It creates each only once in the life of the data directory, so that
// what a user deleted stays deleted. It can be repeated.
func (c Cluster) Bootstrap(ctx context.Context) error {
	countFile := filepath.Join(c.DataDir, testkinds.NodeCountFile)
	pendingFile := filepath.Join(c.DataDir, classPendingFile)
	content, err := os.ReadFile(countFile)
	if errors.Is(err, fs.ErrNotExist) {
		err = os.WriteFile(pendingFile, nil, 0o600)
	}
	if err != nil {
		return err
	}
	provided, _ := strconv.Atoi(string(content)) // 0 at the first start
	if err := c.provideNodes(ctx, provided); err != nil {
		return err
	}
	if provided != c.Nodes {
		if err := os.WriteFile(countFile, []byte(strconv.Itoa(c.Nodes)), 0o600); err != nil {
			return err
		}
	}
	if _, err := os.Stat(pendingFile); errors.Is(err, fs.ErrNotExist) || !c.Enabled(provisionerController) {
		return nil
	}
	if err := c.createStorageClass(ctx); err != nil {
		return err
	}
	return os.Remove(pendingFile)
}
