// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package configfiles

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	apiserverv1 "k8s.io/apiserver/pkg/apis/apiserver/v1"
	"sigs.k8s.io/yaml"

	"github.com/pinnace-io/pinnace/internal/files/userfile"
)

// AdmissionConfig returns the path of a normalized AdmissionConfiguration. It also normalizes the plugin configuration files.
func (c *Copies) AdmissionConfig(ctx context.Context, path string, enabled func(plugin string) bool) (string, error) {
	content, err := userfile.ReadRequiredYAML(path)
	if err != nil {
		return "", err
	}
	var config apiserverv1.AdmissionConfiguration
	if yaml.UnmarshalStrict(content, &config) != nil {
		return c.static(path, content) // let k8s.io/apiserver parse the file in the legacy format, or report the error
	}
	dir, err := filepath.Abs(filepath.Dir(path))
	if err != nil {
		return "", err
	}
	for i := range config.Plugins {
		plugin := &config.Plugins[i]
		if plugin.Path == "" || plugin.Configuration != nil {
			continue
		}
		if !filepath.IsAbs(plugin.Path) {
			plugin.Path = filepath.Join(dir, plugin.Path)
		}
		if _, err := os.Stat(plugin.Path); err != nil && !enabled(plugin.Name) {
			continue // an unreadable file is an error only if its plugin is enabled
		}
		if plugin.Path, err = c.YAML(ctx, plugin.Path); err != nil {
			return "", fmt.Errorf("plugins[%d].path: %w", i, err)
		}
	}
	if content, err = yaml.Marshal(config); err != nil {
		return "", err
	}
	return c.static(path, content)
}
