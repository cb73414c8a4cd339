// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package audit configures audit logging. It adds a default policy and redaction to the backends of k8s.io/apiserver.
package audit

import (
	"context"
	"fmt"

	"k8s.io/apiserver/pkg/audit/policy"
	genericapiserver "k8s.io/apiserver/pkg/server"
	genericoptions "k8s.io/apiserver/pkg/server/options"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/configfiles"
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
		var copies configfiles.Copies
		defer copies.Close()
		if o.PolicyFile, err = copies.BuiltIn("the default audit policy", []byte(defaultPolicy)); err != nil {
			return err
		}
	}
	if err := o.ApplyTo(config); err != nil {
		return fmt.Errorf("configuring audit logging (check --audit-log-path and --audit-webhook-config-file): %w", err)
	}
	config.AuditPolicyRuleEvaluator = policy.NewPolicyRuleEvaluator(p)
	config.AuditBackend = boundedShutdownBackend{Backend: config.AuditBackend, logger: klog.FromContext(ctx)}
	return applyRedaction(config, p)
}
