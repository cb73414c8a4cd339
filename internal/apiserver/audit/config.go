// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package audit configures audit logging. It adds a default policy and redaction to the backends of k8s.io/apiserver.
package audit

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/audit"
	"k8s.io/apiserver/pkg/audit/policy"
	genericapiserver "k8s.io/apiserver/pkg/server"
	genericoptions "k8s.io/apiserver/pkg/server/options"
	"k8s.io/apiserver/plugin/pkg/audit/buffered"
	"k8s.io/apiserver/plugin/pkg/audit/truncate"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/apiserver/configfiles"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
)

// Config configures audit logging.
type Config struct {
	// Options.PolicyFile is read twice, so it must not be a pipe. The options.OpenFiles function guarantees this.
	Options genericoptions.AuditOptions
	// StayReady omits the audit sink checks from /readyz, because an unready extension API server breaks API discovery in the
	// host cluster.
	StayReady bool
}

// ApplyTo sets the audit policy, the backend and its health checks in config.
func (c Config) ApplyTo(ctx context.Context, config *genericapiserver.Config) error {
	o := c.Options
	if o.LogOptions.Path == "" && o.WebhookOptions.ConfigFile == "" {
		return o.ApplyTo(config) // only validates the policy file, if there is one
	}
	p, err := c.loadPolicy(ctx)
	if err != nil {
		return fmt.Errorf("--audit-policy-file: %w", err)
	}
	if o.PolicyFile == "" { // AuditOptions creates no backend without a policy file
		var copies configfiles.Copies
		defer copies.Close()
		if o.PolicyFile, err = copies.BuiltIn("the default audit policy", []byte(defaultPolicy)); err != nil {
			return err
		}
	}
	backend, err := c.newBackend(ctx, o, config)
	if err != nil {
		return fmt.Errorf("configuring audit logging (check --audit-log-path and --audit-webhook-config-file): %w", err)
	}
	config.AuditPolicyRuleEvaluator = policy.NewPolicyRuleEvaluator(p)
	config.AuditBackend = boundedShutdownBackend{Backend: backend, logger: klog.FromContext(ctx)}
	return applyRedaction(config, p)
}

// newBackend builds the same backend as AuditOptions.ApplyTo, but inserts a monitoredSink between each sink and its buffer.
func (c Config) newBackend(ctx context.Context, o genericoptions.AuditOptions, config *genericapiserver.Config) (audit.Backend, error) {
	log, webhook := o, o
	log.WebhookOptions.ConfigFile, webhook.LogOptions.Path = "", ""
	if o.LogOptions.MaxSize == 0 && userfile.IsPipe(o.LogOptions.Path) {
		klog.FromContext(ctx).Info("Opening the audit log, which waits until the pipe has a reader", "path", o.LogOptions.Path)
	}
	var backends []audit.Backend
	for _, one := range []struct {
		options  *genericoptions.AuditOptions
		batch    *genericoptions.AuditBatchOptions
		truncate *genericoptions.AuditTruncateOptions
		version  string
	}{
		{&log, &log.LogOptions.BatchOptions, &log.LogOptions.TruncateOptions, o.LogOptions.GroupVersionString},
		{&webhook, &webhook.WebhookOptions.BatchOptions, &webhook.WebhookOptions.TruncateOptions, o.WebhookOptions.GroupVersionString},
	} {
		mode, truncating := one.batch.Mode, one.truncate.Enabled
		// With these settings, ApplyTo creates the sink without buffering or truncation.
		one.batch.Mode, one.truncate.Enabled = genericoptions.ModeBlockingStrict, false
		if err := one.options.ApplyTo(config); err != nil {
			return nil, err
		}
		if config.AuditBackend == nil {
			continue
		}
		sink := &monitoredSink{Backend: config.AuditBackend, mode: mode}
		config.HealthzChecks = append(config.HealthzChecks, sink)
		// A webhook in batch mode does not affect readiness: all replicas share it, and batch mode must tolerate its outages.
		if !c.StayReady && (one.options == &log || mode != genericoptions.ModeBatch) {
			config.AddReadyzChecks(sink)
		}
		var backend audit.Backend = sink
		if mode == genericoptions.ModeBatch {
			backend = buffered.NewBackend(backend, one.batch.BatchConfig)
		}
		if truncating {
			version, err := schema.ParseGroupVersion(one.version)
			if err != nil {
				return nil, err
			}
			backend = truncate.NewBackend(backend, one.truncate.TruncateConfig, version)
		}
		backends = append(backends, backend)
	}
	return audit.Union(backends...), nil
}
