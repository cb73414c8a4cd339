// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package audit

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/go-logr/logr/funcr"
	auditinternal "k8s.io/apiserver/pkg/apis/audit"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	genericapiserver "k8s.io/apiserver/pkg/server"
	genericoptions "k8s.io/apiserver/pkg/server/options"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestRequestReceivedStage(t *testing.T) {
	t.Parallel()
	const (
		strict = genericoptions.ModeBlockingStrict
		header = "apiVersion: audit.k8s.io/v1\nkind: Policy\n"
	)
	for name, test := range map[string]struct {
		mode, policy             string
		wantOmitted, wantWarning bool
	}{
		"default policy":           {mode: genericoptions.ModeBlocking, wantOmitted: true},
		"user policy":              {mode: genericoptions.ModeBlocking, policy: DefaultPolicy(), wantOmitted: true},
		"strict, default policy":   {mode: strict},
		"strict, user policy":      {mode: strict, policy: header + "rules: [{level: Metadata}]"},
		"strict, omitted globally": {mode: strict, policy: DefaultPolicy(), wantOmitted: true, wantWarning: true},
		"strict, omitted by a rule": {
			mode: strict, policy: header + "rules: [{level: Metadata, omitStages: [RequestReceived]}]", wantOmitted: true, wantWarning: true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o := genericoptions.NewAuditOptions()
			o.LogOptions.Path, o.LogOptions.BatchOptions.Mode = "-", test.mode
			if test.policy != "" {
				o.PolicyFile = filepath.Join(t.TempDir(), "policy.yaml")
				require.NoError(t, os.WriteFile(o.PolicyFile, []byte(test.policy), 0o600))
			}
			var logged string
			ctx := klog.NewContext(t.Context(), funcr.New(func(_, args string) { logged += args }, funcr.Options{}))
			var config genericapiserver.Config
			require.NoError(t, (Config{Options: *o}).ApplyTo(ctx, &config))
			rule := config.AuditPolicyRuleEvaluator.EvaluatePolicyRule(authorizer.AttributesRecord{
				ResourceRequest: true, Verb: "update", APIGroup: "certificates.k8s.io", Resource: "certificatesigningrequests", Subresource: "approval",
			})
			if got := slices.Contains(rule.OmitStages, auditinternal.StageRequestReceived); got != test.wantOmitted {
				t.Errorf("RequestReceived omitted = %t, want %t", got, test.wantOmitted)
			}
			if got := strings.Contains(logged, "blocking-strict"); got != test.wantWarning {
				t.Errorf("logged %q, want a warning: %t", logged, test.wantWarning)
			}
		})
	}
}
