// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package options

import (
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestValidateTokenProviders(t *testing.T) {
	t.Chdir(t.TempDir())
	for name, content := range map[string]string{
		"config": "apiVersion: apiserver.config.k8s.io/v1\nkind: AuthenticationConfiguration\n", "text": "hello",
		"empty":  "apiVersion: v1\nkind: Config\n",
		"server": "{apiVersion: v1, kind: Config, current-context: a, contexts: [{name: a, context: {cluster: a}}], clusters: [{name: a, cluster: {server: 'https://a.example'}}]}",
	} {
		require.NoError(t, os.WriteFile(name, []byte(content), 0o600))
	}
	const (
		issuer  = "--oidc-issuer-url=https://a.example --oidc-client-id=a "
		webhook = "--authentication-token-webhook-"
	)
	for args, want := range map[string]string{
		issuer:                                    "",
		"--oidc-groups-claim=groups":              "the --oidc-* flags require both --oidc-issuer-url and --oidc-client-id",
		"--oidc-issuer-url=https://a.example":     "the --oidc-* flags require both",
		issuer + "--authentication-config=config": "the --oidc-* flags cannot be combined with --authentication-config",
		issuer + "--oidc-issuer-url=http://a":     `--oidc-*: jwt[0].issuer.url: Invalid value: "http://a": URL scheme must be https`,
		issuer + "--oidc-signing-algs=HS256":      `--oidc-signing-algs: "HS256" is not one of `,
		issuer + "--oidc-ca-file=text":            "--oidc-ca-file: text: no PEM certificate found",

		webhook + "config-file=server":                            "",
		webhook + "config-file=server " + webhook + "cache-ttl=0": "",
		webhook + "config-file=empty":                             webhook + "config-file: no server is selected",
		webhook + "config-file=missing":                           webhook + "config-file: ",
		webhook + "config-file=server " + webhook + "version=v2":  webhook + `version "v2" must be v1 or v1beta1`,

		"--pod-login-service=a/b":                "",
		"--pod-login-service=b":                  `--pod-login-service "b" must be a namespace and a name`,
		"--pod-login-service=default/kubernetes": "--pod-login-service must be this server's Service",
		"--pod-login-kubeconfig=server":          "--pod-login-kubeconfig requires --pod-login-service",
	} {
		o := newStandalone(t)
		require.NoError(t, o.Parse(strings.Fields(args)))
		completed, err := o.Complete()
		require.NoError(t, err)
		got := strings.Join(lines(completed.Validate()), "\n")
		if !strings.HasPrefix(got, want) || (want == "" && got != "") {
			t.Errorf("%s: got error %q, want %q", args, got, want)
		}
	}
}

func TestOIDCUsernamePrefix(t *testing.T) {
	for args, want := range map[string]string{
		"":                            "https://a.example#",
		"--oidc-username-claim=email": "",
		"--oidc-username-prefix=-":    "",
		"--oidc-username-claim=email --oidc-username-prefix=sso:": "sso:",
	} {
		o := newStandalone(t)
		require.NoError(t, o.Parse(strings.Fields("--oidc-issuer-url=https://a.example --oidc-client-id=a "+args)))
		issuer, err := o.OIDC.Load()
		require.NoError(t, err)
		if diff := cmp.Diff(want, *issuer.JWT.ClaimMappings.Username.Prefix); diff != "" {
			t.Errorf("%q (-want +got):\n%s", args, diff)
		}
	}
}
