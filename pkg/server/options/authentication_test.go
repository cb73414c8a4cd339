// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package options

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestValidateAuthentication(t *testing.T) {
	dir := t.TempDir()
	bundle, err := servercerts.Ensure(t.Context(), servercerts.Config{Dir: filepath.Join(dir, "pki")})
	require.NoError(t, err)
	for name, content := range map[string]string{
		"tokens": "sesame,ann,1\n", "half": "sesame,ann\n", "text": "hello",
		"anonymous.yaml": "apiVersion: apiserver.config.k8s.io/v1\nkind: AuthenticationConfiguration\nanonymous: {enabled: true, conditions: [{path: /livez}]}\n",
		"wrong.yaml": "apiVersion: apiserver.config.k8s.io/v1\nkind: AuthenticationConfiguration\n" +
			"jwt: [{issuer: {url: \"http://a.example\", audiences: [a]}, claimMappings: {username: {claim: sub}}}]\n",
	} {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600))
	}
	const unnamed = "--requestheader-allowed-names is empty, so any client certificate signed by a CA in " +
		"--requestheader-client-ca-file could impersonate any user: list the proxy's common name, or set --allow-any-proxy-name"
	for name, test := range map[string]struct {
		// In both fields, "CA" stands for the path of a CA file, and "DIR" stands for the directory that holds the test's files.
		args, want []string
	}{
		"valid": {args: []string{
			"--client-ca-file=CA", "--token-auth-file=DIR/tokens", "--authentication-config=DIR/anonymous.yaml", "--api-audiences=a,b",
			"--requestheader-client-ca-file=CA", "--requestheader-allowed-names=proxy", "--requestheader-username-headers=X-User,X-Remote-User",
		}},
		"front proxy without allowed names": {args: []string{"--requestheader-client-ca-file=CA"}, want: []string{unnamed}},
		"any proxy name explicitly allowed": {args: []string{"--requestheader-client-ca-file=CA", "--allow-any-proxy-name"}},
		"allowed names without a CA": {
			args: []string{"--requestheader-allowed-names=proxy"},
			want: []string{"--requestheader-allowed-names requires --requestheader-client-ca-file"},
		},
		"any proxy name without a CA": {
			args: []string{"--allow-any-proxy-name"},
			want: []string{"--allow-any-proxy-name requires --requestheader-client-ca-file"},
		},
		"no username headers": {
			args: []string{"--requestheader-client-ca-file=CA", "--requestheader-allowed-names=proxy", "--requestheader-username-headers="},
			want: []string{"--requestheader-username-headers must not be empty with --requestheader-client-ca-file"},
		},
		"anonymous authentication in both flag and file": {
			args: []string{"--anonymous-auth=true", "--authentication-config=DIR/anonymous.yaml"},
			want: []string{"--anonymous-auth must not be set, since DIR/anonymous.yaml (--authentication-config) configures anonymous authentication"},
		},
		"multiple errors": {
			args: []string{
				"--client-ca-file=DIR/text", "--token-auth-file=DIR/half", "--authentication-config=DIR/wrong.yaml", "--api-audiences=a,,b",
				"--requestheader-client-ca-file=/nonexistent", "--requestheader-group-headers= ",
			},
			want: []string{
				`--requestheader-*: empty value in "requestheader-group-headers"`, unnamed,
				"--requestheader-client-ca-file: open /nonexistent: no such file or directory", "--api-audiences must not contain an empty audience",
				`--token-auth-file: line 1: must have at least 3 columns (token, user name, user uid), found 2 with the separator ','; start a comment with "#"`,
				`--authentication-config: jwt[0].issuer.url: Invalid value: "http://a.example": URL scheme must be https`,
				"--authentication-config: jwt[0].claimMappings.username.prefix: Required value: prefix is required when claim is set. It can be set to an empty string to disable prefixing",
				"--client-ca-file: DIR/text: no PEM certificate found",
			},
		},
	} {
		t.Run(name, func(t *testing.T) {
			o := newStandalone(t)
			_, flags := o.flags()
			var args []string
			for _, arg := range test.args {
				args = append(args, strings.NewReplacer("=CA", "="+bundle.CAFile, "DIR", dir).Replace(arg))
			}
			require.NoError(t, flags.Parse(args))
			completed, err := o.Complete()
			require.NoError(t, err)
			var got []string
			for _, line := range lines(completed.Validate()) {
				got = append(got, strings.ReplaceAll(line, dir, "DIR"))
			}
			if diff := cmp.Diff(test.want, got); diff != "" {
				t.Errorf("errors (-want +got):\n%s", diff)
			}
		})
	}
}
