// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package audit configures audit logging. It adds a default policy and redaction to the backends of k8s.io/apiserver.
package audit

import (
	"context"
	"errors"
	"fmt"
	"os"

	"k8s.io/apiserver/pkg/audit/policy"
	genericapiserver "k8s.io/apiserver/pkg/server"
	genericoptions "k8s.io/apiserver/pkg/server/options"
)

// Config configures audit logging.
type Config struct {
	// Options.PolicyFile is read twice, so it must not be a pipe. options.OpenFiles ensures that.
	Options genericoptions.AuditOptions
}

// ApplyTo sets the audit policy and backend of config.
func (c Config) ApplyTo(ctx context.Context, config *genericapiserver.Config) error {
	o := c.Options
	if o.LogOptions.Path == "" && o.WebhookOptions.ConfigFile == "" {
		return o.ApplyTo(config) // only validates the policy file, if there is one
	}
	p, err := c.loadPolicy(ctx)
	if err != nil {
		return fmt.Errorf("--audit-policy-file: %w", err)
	}
	if o.PolicyFile == "" { // AuditOptions creates no backend without one
		file, err := pipe(defaultPolicy)
		if err != nil {
			return fmt.Errorf("loading the default audit policy (set --audit-policy-file instead): %w", err)
		}
		defer file.Close()
		o.PolicyFile = fmt.Sprintf("/dev/fd/%d", file.Fd())
	}
	if err := o.ApplyTo(config); err != nil {
		return fmt.Errorf("configuring audit logging (check --audit-log-path and --audit-webhook-config-file): %w", err)
	}
	config.AuditPolicyRuleEvaluator = policy.NewPolicyRuleEvaluator(p)
	return applyRedaction(config, p)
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
