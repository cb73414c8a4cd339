// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
)

// writeLargeCRDs fills a new directory with 40 CRDs: the ten of Gateway API, in four groups.
func writeLargeCRDs(ctx context.Context, dir string) error {
	download := exec.CommandContext(ctx, "go", "-C", "test/crdparity", "mod", "download", "-json", "sigs.k8s.io/gateway-api")
	output, err := download.Output()
	if err != nil {
		return fmt.Errorf("locating Gateway API: %w: %s", err, output)
	}
	var module struct{ Dir string }
	if err := json.Unmarshal(output, &module); err != nil {
		return err
	}
	if err := os.Mkdir(dir, 0o700); err != nil {
		return err
	}
	const group = "gateway.networking.k8s.io"
	for _, resource := range []string{
		"backendtlspolicies", "gatewayclasses", "gateways", "grpcroutes", "httproutes",
		"listenersets", "referencegrants", "tcproutes", "tlsroutes", "udproutes",
	} {
		crd, err := os.ReadFile(filepath.Join(module.Dir, "config", "crd", "standard", group+"_"+resource+".yaml"))
		if err != nil {
			return err
		}
		for i := range 4 {
			name := fmt.Sprintf("copy%d.example.com", i+1)
			renamed := bytes.ReplaceAll(crd, []byte(group), []byte(name))
			if err := os.WriteFile(filepath.Join(dir, name+"_"+resource+".yaml"), renamed, 0o600); err != nil {
				return err
			}
		}
	}
	return nil
}
