// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package standin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"

	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/pkg/server"
)

var linkName = regexp.MustCompile(`-\d+\.kubeconfig$`)

// publishKubeconfig writes an admin kubeconfig into the data directory, whose name is random, and links to it from a place
// that the user knows. It returns a function that removes the link.
func (s *APIServer) publishKubeconfig(ctx context.Context, instance *server.Server, path string) (unlink func(), _ error) {
	if _, err := instance.WriteKubeconfig(path); err != nil {
		return nil, err
	}
	link, err := s.linkKubeconfig(path)
	if err == nil {
		return func() { _ = os.Remove(link) }, nil
	}
	if s.flags.kubeconfigDir != "" {
		return nil, fmt.Errorf("--kubeconfig-dir: %w", err)
	}
	// Tests must also run without a writable home directory.
	klog.FromContext(ctx).Error(err, "Failed to link to the kubeconfig; set --kubeconfig-dir", "kubeconfig", path)
	return func() {}, nil
}

func (s *APIServer) linkKubeconfig(path string) (string, error) {
	dir := s.flags.kubeconfigDir
	if dir == "" {
		cache, err := os.UserCacheDir()
		if err != nil {
			return "", err
		}
		dir = filepath.Join(cache, cmp.Or(s.options.Extension().Name, "pinnace"), "kubeconfigs")
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return "", err
	}
	removeDanglingLinks(dir)
	testPackage, err := os.Getwd() // "go test" runs each package in its directory
	if err != nil {
		return "", err
	}
	link := filepath.Join(dir, fmt.Sprintf("%s-%d.kubeconfig", filepath.Base(testPackage), os.Getpid()))
	_ = os.Remove(link) // a killed server may have had this process ID
	return link, os.Symlink(path, link)
}

// removeDanglingLinks cleans up after servers that were killed.
func removeDanglingLinks(dir string) {
	entries, _ := os.ReadDir(dir) // creating the link reports an unusable directory
	for _, entry := range entries {
		link := filepath.Join(dir, entry.Name())
		if _, err := os.Stat(link); errors.Is(err, fs.ErrNotExist) && linkName.MatchString(link) {
			_ = os.Remove(link) // another server may have been faster
		}
	}
}
