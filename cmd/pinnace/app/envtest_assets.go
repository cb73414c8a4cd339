// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"

	"github.com/pinnace-io/pinnace/internal/envtest/standin"
)

func completeAssets(assets *standin.Assets, o Options) (err error) {
	if assets.BaseDir == "" {
		if assets.BaseDir, err = defaultBaseDir(o); err != nil {
			return fmt.Errorf("%w; set --bin-dir", err)
		}
	}
	return findPrograms(assets)
}

func defaultBaseDir(o Options) (string, error) {
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", err
	}
	return filepath.Abs(filepath.Join(cache, programName(o)))
}

func findPrograms(assets *standin.Assets) (err error) {
	if assets.Executable, err = os.Executable(); err != nil {
		return err
	}
	if dir := os.Getenv("KUBEBUILDER_ASSETS"); dir != "" && assets.Kubectl == "" {
		if kubectl, err := exec.LookPath(filepath.Join(dir, "kubectl")); err == nil && !standin.IsStandIn(kubectl) {
			assets.Kubectl = kubectl
		}
	}
	kubectl, err := exec.LookPath(cmp.Or(assets.Kubectl, "kubectl"))
	switch {
	case err == nil:
		assets.Kubectl, err = filepath.Abs(kubectl)
		return err
	case assets.Kubectl != "":
		return fmt.Errorf("--kubectl-path: %w", err)
	}
	return nil
}
