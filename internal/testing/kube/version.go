// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kube

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"strings"

	"k8s.io/apimachinery/pkg/util/version"
)

// APIServerVariable is the environment variable with the path of a kube-apiserver to use instead of the one in Assets, to test
// behind another Kubernetes version.
const APIServerVariable = "PINNACE_TEST_KUBE_APISERVER"

// AllowsTakeover reports whether the default kube-apiserver starts with TakeoverArgs. From Kubernetes 1.38, the
// PodCertificateRequest feature gate cannot be turned off.
func AllowsTakeover(ctx context.Context) (bool, error) {
	program := os.Getenv(APIServerVariable)
	if program == "" {
		return true, nil
	}
	out, err := exec.CommandContext(ctx, program, "--version").Output()
	if err != nil {
		return false, fmt.Errorf("$%s: %w", APIServerVariable, err)
	}
	parsed, err := version.ParseGeneric(strings.TrimPrefix(strings.TrimSpace(string(out)), "Kubernetes "))
	if err != nil {
		return false, fmt.Errorf("$%s: %w", APIServerVariable, err)
	}
	return parsed.LessThan(version.MajorMinor(1, 38)), nil
}
