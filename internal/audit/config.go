// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package audit configures audit logging. It adds a default policy and redaction to the backends of k8s.io/apiserver.
package audit

import (
	_ "embed" // for the default policy
	"errors"
	"fmt"
	"os"

	genericapiserver "k8s.io/apiserver/pkg/server"
	genericoptions "k8s.io/apiserver/pkg/server/options"
)

//go:embed policy.yaml
var defaultPolicy string

// DefaultPolicy returns the YAML policy that applies when a backend is configured without --audit-policy-file.
func DefaultPolicy() string { return defaultPolicy }

// Config configures audit logging.
type Config struct {
	Options genericoptions.AuditOptions
}

// ApplyTo sets the audit policy and backend of config.
func (c Config) ApplyTo(config *genericapiserver.Config) error {
	o := c.Options
	enabled := o.LogOptions.Path != "" || o.WebhookOptions.ConfigFile != ""
	content := []byte(defaultPolicy)
	switch {
	case enabled && o.PolicyFile == "":
		file, err := pipe(defaultPolicy)
		if err != nil {
			return fmt.Errorf("loading the default audit policy (set --audit-policy-file instead): %w", err)
		}
		defer func() { _ = file.Close() }()
		o.PolicyFile = fmt.Sprintf("/dev/fd/%d", file.Fd())
	case enabled:
		var err error
		if content, err = os.ReadFile(o.PolicyFile); err != nil {
			return fmt.Errorf("--audit-policy-file: %w", err)
		}
	}
	if err := o.ApplyTo(config); err != nil {
		return fmt.Errorf("configuring audit logging (check --audit-log-path and --audit-webhook-config-file): %w", err)
	}
	if !enabled {
		return nil
	}
	return applyRedaction(config, content)
}

// pipe returns a file from which content can be read once. AuditOptions accepts a policy only as a path, and there may
// be no writable directory.
func pipe(content string) (*os.File, error) {
	out, in, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	// The content must fit into the pipe buffer.
	_, err = in.WriteString(content)
	return out, errors.Join(err, in.Close())
}
