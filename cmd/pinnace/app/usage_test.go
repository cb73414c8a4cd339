// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"strings"
	"testing"
)

func TestUsageErrorIsReportedOnce(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]string{
		"standalone --etcd-quota-bytes=8GB":             `invalid argument "8GB" for "--etcd-quota-bytes" flag: must be a number of bytes, or a quantity such as 8Gi`,
		"standalone --request-timeout=5":                `invalid argument "5" for "--request-timeout" flag: .*`,
		"standalone --secure-port=99999999999999999999": `invalid argument "9{20}" for "--secure-port" flag: must be an integer`,
		"completion bsh":                                `unknown command "bsh" for "pinnace completion"; did you mean bash.*`,
		"completion bash now":                           `unknown command "now" for "pinnace completion bash"`,
		"help bakup":                                    `unknown command "bakup" for "pinnace".*`,
		"help kubeconfig admn":                          `unknown command "admn" for "pinnace kubeconfig"; did you mean admin\?`,
		"bakup --help":                                  `unknown command "bakup" for "pinnace".*`,
		"bakup --version":                               `unknown command "bakup" for "pinnace".*`,
		"kubeconfig admn -h":                            `unknown command "admn" for "pinnace kubeconfig"; did you mean admin\?`,
		"standalone --authorization-mode RBAC":          `unknown flag: --authorization-mode; .* --authorization-config`,
		"aggregated --oidc-client-id=a":                 `unknown flag: --oidc-client-id; in aggregated mode the cluster .*`,
	} {
		var stdout, stderr output
		if code := Execute(t.Context(), strings.Fields(line), &stdout, &stderr); code != exitUsage {
			t.Errorf("%s: exit code is %d, want %d", line, code, exitUsage)
		}
		checkOutput(t, line, stdout.String(), "")
		checkOutput(t, line, stderr.String(), `^error: `+want+`\nsee: .*\n$`)
	}
}

func TestHelpOfKnownCommands(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]string{
		"help":                  `\n  bump-revision `,
		"help renumber":         `Usage:\n  pinnace bump-revision `,
		"help kubeconfig admin": `Usage:\n  pinnace kubeconfig admin `,
		"--help standalone":     `Usage:\n  pinnace standalone `,
		"completion":            `\n  zsh `,
	} {
		var stdout, stderr output
		if code := Execute(t.Context(), strings.Fields(line), &stdout, &stderr); code != 0 {
			t.Errorf("%s: exit code is %d, want 0: %s", line, code, &stderr)
		}
		checkOutput(t, line, stdout.String(), want)
	}
}
