// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package audit

import (
	"context"
	_ "embed" // for the default policy
	"slices"

	auditinternal "k8s.io/apiserver/pkg/apis/audit"
	"k8s.io/apiserver/pkg/audit/policy"
	genericoptions "k8s.io/apiserver/pkg/server/options"
	"k8s.io/klog/v2"
)

//go:embed policy.yaml
var defaultPolicy string

// DefaultPolicy returns the YAML policy that applies when a backend is configured without --audit-policy-file.
func DefaultPolicy() string { return defaultPolicy }

// loadPolicy returns the user's audit policy, or the default policy.
//
// A blocking-strict backend can reject a request only in the RequestReceived stage, so with such a backend the default policy
// logs that stage. Read requests still succeed if the backend fails, because redactingBackend drops their events.
func (c Config) loadPolicy(ctx context.Context) (*auditinternal.Policy, error) {
	if c.Options.PolicyFile == "" {
		p, err := policy.LoadPolicyFromBytes([]byte(defaultPolicy))
		if err == nil && c.strict() {
			p.OmitStages = nil
		}
		return p, err
	}
	p, err := policy.LoadPolicyFromFile(c.Options.PolicyFile)
	if err == nil && c.strict() && omitsRequestReceived(p) {
		klog.FromContext(ctx).Error(nil, "Audit mode blocking-strict cannot reject requests for which --audit-policy-file "+
			"omits the RequestReceived stage; remove the stage from omitStages")
	}
	return p, err
}

func (c Config) strict() bool {
	log, webhook := c.Options.LogOptions, c.Options.WebhookOptions
	strictLog := log.Path != "" && log.BatchOptions.Mode == genericoptions.ModeBlockingStrict
	strictWebhook := webhook.ConfigFile != "" && webhook.BatchOptions.Mode == genericoptions.ModeBlockingStrict
	return strictLog || strictWebhook
}

func omitsRequestReceived(p *auditinternal.Policy) bool {
	return slices.ContainsFunc(p.Rules, func(rule auditinternal.PolicyRule) bool {
		stages := slices.Concat(p.OmitStages, rule.OmitStages)
		return rule.Level != auditinternal.LevelNone && slices.Contains(stages, auditinternal.StageRequestReceived)
	})
}
