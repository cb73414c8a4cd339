// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signing_test

import (
	"crypto/x509/pkix"
	"errors"
	"strings"
	"testing"

	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/client-go/util/cert"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/pki/signers"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestApproveWithAuthorizerErrors(t *testing.T) {
	t.Parallel()
	const name = certificatesv1.KubeAPIServerClientKubeletSignerName
	key, err := certs.GenerateKey()
	require.NoError(t, err)
	request, err := cert.MakeCSR(key, &pkix.Name{CommonName: "system:node:a", Organization: []string{"system:nodes"}}, nil, nil)
	require.NoError(t, err)
	loaded, err := signing.New(t.Context(), &signers.Configuration{
		TypeMeta: signers.Standalone().TypeMeta, Authorities: []signers.Authority{{Name: "nodes"}},
		Signers: []signers.Signer{{SignerName: name, Authority: "nodes", Approval: []signers.Approval{
			{Name: "nodes", Subresource: signers.NodeClient}, {Name: "ann", Expression: "request.username == 'ann'"},
		}}},
	}, signing.Options{Dir: t.TempDir()})
	require.NoError(t, err)
	failure := errors.New("unreachable")
	for _, test := range []struct {
		user         string
		allowed      bool
		err, wantErr error
		want         string
	}{
		{user: "bob", allowed: true, want: "nodes"},
		{user: "bob", want: `; for rule "nodes", bob may not create certificatesigningrequests/nodeclient`},
		{user: "bob", err: failure, wantErr: failure},
		{user: "ann", err: failure, want: "ann"},
	} {
		verdict, err := loaded.Find(name).Approve(&certificatesv1.CertificateSigningRequest{Spec: certificatesv1.CertificateSigningRequestSpec{
			SignerName: name, Username: test.user, Request: request,
			Usages: []certificatesv1.KeyUsage{certificatesv1.UsageDigitalSignature, certificatesv1.UsageClientAuth},
		}}, func(signers.Subresource) (bool, error) { return test.allowed, test.err })
		got := verdict.Explanation()
		if verdict.Rule != nil {
			got = verdict.Rule.Name
		}
		if got != test.want || !errors.Is(err, test.wantErr) {
			t.Errorf("%+v: got %q and %v", test, got, err)
		}
	}
}

func TestApprovalMessages(t *testing.T) {
	t.Parallel()
	for rules, want := range map[string]string{
		// An expression can hold what a requester must not learn.
		`{name: a, expression: "false"}`: "",
		`{name: a, expression: "false", message: one}, {name: b, expression: "false", message: two}`:   `; rule "a": one; rule "b": two`,
		`{name: a, expression: "false", message: one, messageExpression: "'not ' + request.username"}`: `; rule "a": not ann`,
		`{name: a, expression: "false", message: one, messageExpression: "request.extra['x'][0]"}`:     `; rule "a": one`,
		`{name: a, expression: "false", messageExpression: "request.extra['x'][0]"}`:                   "",
		`{name: a, expression: "true", message: one}`:                                                  "",
	} {
		signer := customSigner(t, "approval: ["+rules+"]").Find("example.com/robots")
		verdict, err := signer.Approve(request{username: "ann"}.csr(t), nil)
		if got := verdict.Explanation(); got != want || err != nil {
			t.Errorf("%s: got %q and %v, want %q", rules, got, err, want)
		}
	}
}

func TestApprovalMessagesAreShortAndPrintable(t *testing.T) {
	t.Parallel()
	signer := customSigner(t, `approval: [{name: a, expression: "false", messageExpression: "request.username"}]`).Find("example.com/robots")
	const prefix = `rule "a": `
	for username, want := range map[string]string{
		"Zoë \"Z\"":               `Zoë "Z"`,
		"a\x1b[2J\nb\u202e":       `a\x1b[2J\nb\u202e`,
		"a block of YAML\n":       "a block of YAML",
		strings.Repeat("é", 5000): strings.Repeat("é", (1024-len(prefix))/2) + "…",
		strings.Repeat("\a", 900): strings.Repeat(`\a`, (1024-len(prefix))/2) + "…",
	} {
		verdict, err := signer.Approve(request{username: username}.csr(t), nil)
		if got := verdict.Explanation(); got != "; "+prefix+want || err != nil {
			t.Errorf("got %.60q (%d bytes) and %v, want the message %.60q (%d bytes)", got, len(got), err, want, len(want))
		}
	}
}
