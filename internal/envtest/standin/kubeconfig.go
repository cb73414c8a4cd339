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
)

var linkName = regexp.MustCompile(`-\d+\.kubeconfig$`)

// publishKubeconfig links to the admin kubeconfig from a place that the user knows, because the name of the data
// directory is random.
func (s *APIServer) publishKubeconfig(ctx context.Context, path string) error {
	link, err := s.linkKubeconfig(path)
	if err == nil {
		s.kubeconfigLink = link
		return nil
	}
	if s.flags.kubeconfigDir != "" {
		return fmt.Errorf("--kubeconfig-dir: %w", err)
	}
	// Tests must also run without a writable home directory.
	klog.FromContext(ctx).Error(err, "Failed to link to the kubeconfig; set --kubeconfig-dir", "kubeconfig", path)
	return nil
}

func (s *APIServer) unlinkKubeconfig() {
	if s.kubeconfigLink != "" {
		_ = os.Remove(s.kubeconfigLink) // a later server removes a dangling link
	}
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
