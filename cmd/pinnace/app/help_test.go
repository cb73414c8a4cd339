// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"regexp"
	"strings"
	"testing"

	"github.com/pinnace-io/pinnace/internal/version"
)

func TestShortHelp(t *testing.T) {
	t.Parallel()
	for _, command := range []string{"standalone", "aggregated"} {
		var stdout output
		if code := Execute(t.Context(), []string{command, "--help"}, &stdout, &stdout); code != 0 {
			t.Errorf("%s: exit code is %d, want 0", command, code)
		}
		checkOutput(t, command, stdout.String(), `(?s)\nExamples:\n.*\nCommon flags:\n.*--secure-port.*pinnace `+command+` --help-all`)
		if lines := strings.Count(stdout.String(), "\n"); lines > 60 {
			t.Errorf("%s --help has %d lines, want at most 60", command, lines)
		}
	}
}

func TestCobraConventions(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]string{
		"--version":                               `^pinnace version ` + regexp.QuoteMeta(version.Get().Pinnace) + `\n$`,
		"--help":                                  `\n  completion `,
		"bump-revision --help":                    `bump-revision, renumber`,
		"standlone":                               `^error: unknown command .*; did you mean standalone\?\n`,
		"standlone --data-dir=d":                  `^error: unknown command .*; did you mean standalone\?\n`,
		"csr":                                     `did you mean certificate\?`,
		"schemas":                                 `^error: name one directory`,
		"schemas d --api-group-suffix=k8s.io":     `must be a domain of your own`,
		"schemas d --api-group-suffix=../a.b":     `^error: --api-group-suffix "\.\./a\.b": `,
		"serve":                                   `did you mean (aggregated or standalone|standalone or aggregated)\?`,
		"standalone --datadir=d":                  `^error: unknown flag: --datadir; did you mean --data-dir\?\n`,
		"standalone --port=1":                     `did you mean --secure-port\?`,
		"standalone -secure-port=1":               `did you mean --secure-port\?`,
		"doctor --kubeconfg=k":                    `did you mean --kubeconfig\?`,
		"completion bash":                         `__start_pinnace`,
		"__complete standalone --tok":             `^--token-auth-file\t`,
		"__complete aggregated --api-g":           `^--api-group-suffix\t`,
		"__complete standalone --logging-format=": `^text\njson\n:4\n`,
		"__complete renumber --data-dir=":         `^:16\n`,
	} {
		var out output
		Execute(t.Context(), strings.Fields(line), &out, &out)
		checkOutput(t, line, out.String(), want)
	}
}
