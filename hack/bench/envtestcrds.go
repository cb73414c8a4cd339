// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
)

// crdSource is a module and a pattern of its files.
type crdSource struct{ module, pattern string }

// publicCRDs lists the CRDs of the working suite. No go.mod requires these modules, because none of their code is used.
func publicCRDs() []crdSource {
	return []crdSource{
		// The other file of this directory is an admission policy.
		{"sigs.k8s.io/gateway-api@v1.6.3", "config/crd/standard/gateway.networking.k8s.io_[^v]*.yaml"},
		{"github.com/cert-manager/cert-manager@v1.21.3", "deploy/crds/*.yaml"},
		{"sigs.k8s.io/kueue@v0.17.0", "config/components/crd/bases/*.yaml"},
		{"github.com/fluxcd/helm-controller@v1.4.3", "config/crd/bases/*.yaml"},
		{"github.com/fluxcd/kustomize-controller@v1.7.2", "config/crd/bases/*.yaml"},
	}
}

// writePublicCRDs copies publicCRDs to a new directory, and returns their number.
func writePublicCRDs(ctx context.Context, dir string) (int, error) {
	if err := os.Mkdir(dir, 0o700); err != nil {
		return 0, err
	}
	count := 0
	for _, source := range publicCRDs() {
		root, err := downloadModule(ctx, source.module)
		if err != nil {
			return 0, err
		}
		files, err := filepath.Glob(filepath.Join(root, source.pattern))
		if err != nil {
			return 0, err
		}
		if len(files) == 0 {
			return 0, fmt.Errorf("%s has no file that matches %s", source.module, source.pattern)
		}
		for _, file := range files {
			crd, err := os.ReadFile(file)
			if err != nil {
				return 0, err
			}
			if err := os.WriteFile(filepath.Join(dir, filepath.Base(file)), crd, 0o600); err != nil {
				return 0, err
			}
		}
		count += len(files)
	}
	return count, nil
}

// downloadModule returns the directory of a module in the module cache. It runs outside the repository, so that
// no go.sum changes.
func downloadModule(ctx context.Context, module string) (string, error) {
	output, err := exec.CommandContext(ctx, "go", "-C", os.TempDir(), "mod", "download", "-json", module).Output()
	if err != nil {
		return "", fmt.Errorf("downloading %s: %w: %s", module, err, output)
	}
	var downloaded struct{ Dir string }
	err = json.Unmarshal(output, &downloaded)
	return downloaded.Dir, err
}
