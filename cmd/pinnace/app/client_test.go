// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"path/filepath"
	"strings"
	"testing"
)

func TestClientUsageErrors(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]string{
		"certificate request":                             `NAME is required`,
		"certificate request a b":                         `expected one NAME`,
		"certificate request a":                           `the certificate needs a name`,
		"certificate request a/ --dns=a":                  `NAME must end in a file name`,
		"certificate request a --dns=10.0.0.1":            `is an IP address: use --ip`,
		"certificate request a --dns=https://a.test":      `DNS SAN "https://a.test"`,
		"certificate request a --ip=a --email=b --uri=c":  `(?s)--ip "a".*URI SAN "c".*email SAN "b"`,
		"certificate request a --dns=a --country=Germany": `Germany`,
		"certificate request a --dns=a --csr=b":           `--csr cannot be combined with names`,
		"certificate request a --csr=a --new-key":         `cannot be combined`,
		"certificate request a --dns=a --usage=web":       `--usage "web" is not one of`,
		"certificate request a --dns=a --key-type=rsa":    `must be one of ecdsa-p256`,
		"certificate request a --dns=a --duration=90":     `must be a duration such as 30d`,
		"certificate request a --dns=a --duration=0d1m":   `--duration must be between 10m and 68 years, not 1m\n`,
		"certificate request a --dns=a --signer=serving":  `--signer must have the form`,
		"certificate renew a --key-type=ed25519":          `--key-type requires --new-key`,
		"certificate approve":                             `NAME is required`,
		"certificate list --state=good":                   `--state must be`,
		"certificate list -o yaml":                        `--output "yaml" is not supported`,
		"certificate revoke 01 --reason=hold":             `--reason must be one of`,
		"certificate revok":                               `did you mean revoke`,
		"ca rotate a --publish-for=-1h":                   `must be a duration`,
		"kubeconfig create ada --group=a,,b":              `must not be empty`,
	} {
		var stdout, stderr output
		if code := Execute(t.Context(), append(strings.Fields(line), "--kubeconfig=/nonexistent"), &stdout, &stderr); code != exitUsage {
			t.Errorf("%s: exit code is %d, want %d", line, code, exitUsage)
		}
		checkOutput(t, line, stderr.String(), want)
	}
}

func TestKubeconfigFallback(t *testing.T) {
	dataDir := filepath.Join(t.TempDir(), "data")
	startStandalone(t, "--data-dir="+dataDir)
	t.Setenv("PINNACE_DATA_DIR", dataDir)
	t.Setenv("HOME", t.TempDir())
	t.Setenv("KUBERNETES_SERVICE_HOST", "")
	for _, test := range []struct{ env, flag, want string }{
		{"", "--message=", `^No kubeconfig found; using \S+/data/admin.kubeconfig\nerror: CSR "a" not found in certificates.k8s.io\n$`},
		{"/misspelled", "--message=", `^error: .*\$KUBECONFIG names /misspelled, which does not exist\n$`},
		{"", "--token=a", `^error: .*none found`},
	} {
		t.Setenv("KUBECONFIG", test.env)
		var out output
		Execute(t.Context(), []string{"certificate", "deny", "a", test.flag}, &out, &out)
		checkOutput(t, "output", out.String(), test.want)
	}
}

func TestOmitBuiltinAPIsHidesClientCommands(t *testing.T) {
	t.Parallel()
	for _, omit := range []bool{false, true} {
		root := newCommands(Options{Name: "a", OmitBuiltinAPIs: omit})
		for _, path := range [][]string{{"certificate"}, {"ca"}, {"kubeconfig", "create"}} {
			if cmd, _, _ := root.Find(path); (cmd.Name() == path[len(path)-1]) == omit {
				t.Errorf("with OmitBuiltinAPIs=%t, %q finds %s", omit, path, cmd.CommandPath())
			}
		}
	}
}
