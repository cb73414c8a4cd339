// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controllers

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/client-go/kubernetes/fake"

	"github.com/pinnace-io/pinnace/internal/files/userfile"
	apissigners "github.com/pinnace-io/pinnace/internal/pki/signers"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const (
	fileStart   = "apiVersion: pinnace.dev/v1alpha1\nkind: SignersConfiguration\nauthorities:\n- name: ca\n- name: ca-2\n- name: pods\n"
	podSigner   = "podSigners:\n- signerName: example.org/pods\n  authority: pods\n  trustDomain: example.org\n  maxDuration: 2h\n"
	firstSigner = "signers: # in use\n- signerName: example.com/first\n  authority: ca\n  maxDuration: 1d12h\n"
	lastSigner  = "- signerName: example.com/last\n  authority: ca-2\n  usages:\n  - server auth\n  keys:\n  - algorithm: RSA\n    minSize: 3072\n"
	firstRule   = "  rules:\n  - name: no-ca\n    expression: '!csr.isCA'\n"
	lastRule    = "  - name: names\n    expression: |\n      csr.dnsNames.size() > 0\n      && csr.uris == []\n"
	approval    = "  approval:\n  - name: ann\n    expression: request.uid == '1' && !csr.isCA\n"
	limits      = fileStart + podSigner + firstSigner + lastSigner + firstRule + lastRule
	wholeFile   = limits + approval + "# the end\n"
	allActive   = "first last+ann pods"
)

// describeActive lists the signers that are not paused, with their approval rules.
func describeActive(loader *signerLoader) string {
	var active []string
	short := strings.NewReplacer("example.com/", "", "example.org/", "").Replace
	for signer := range loader.current.Load().All() {
		name := short(signer.Name())
		for _, rule := range signer.Approvals() {
			name += "+" + rule.Name
		}
		if _, err := signer.Issue(&certificatesv1.CertificateSigningRequest{Spec: certificatesv1.CertificateSigningRequestSpec{SignerName: signer.Name()}}); !isPaused(err) {
			active = append(active, name)
		}
	}
	for _, signer := range loader.current.Load().PodSigners() {
		if _, err := signer.Issue(&certificatesv1.PodCertificateRequest{}); !isPaused(err) {
			active = append(active, short(signer.Name()))
		}
	}
	slices.Sort(active)
	return strings.Join(active, " ")
}

func isPaused(err error) bool { return strings.Contains(fmt.Sprint(err), "is paused") }

func TestChangedSignersFile(t *testing.T) {
	edit := func(content string, pairs ...string) string { return strings.NewReplacer(pairs...).Replace(content) }
	wildcard := edit(wholeFile, "/first", "/*")
	loader := newAggregatedLoader(t, fake.NewClientset())
	for name, test := range map[string]struct {
		original, content, want string
		loads                   bool
	}{
		"the last approval rule":       {content: limits, want: "first last pods", loads: true},
		"only its items":               {content: limits + "  approval:\n", want: "first last pods", loads: true},
		"the last signer":              {content: fileStart + podSigner + firstSigner, want: "first pods", loads: true},
		"a comment":                    {content: limits + approval, want: allActive, loads: true},
		"a rule in the middle":         {content: edit(wholeFile, lastRule, ""), want: allActive, loads: true},
		"a changed last line":          {original: limits, content: edit(limits, "&& csr.uris", "|| csr.uris"), want: "first last pods", loads: true},
		"a limit, and a new signer":    {content: edit(wholeFile, "  maxDuration: 1d12h\n", "") + "- {signerName: example.com/new, authority: ca}\n", want: "first last+ann new pods", loads: true},
		"the last rule, with a marker": {content: edit(limits, lastRule, "...\n"), want: "first last pods", loads: true},
		"all signers, with a marker":   {content: fileStart + "...\n", loads: true},
		"the last rule":                {content: edit(limits, lastRule, ""), want: "first pods"},
		"the last rule of an edit":     {content: edit(limits, lastRule, "", "3072", "4096"), want: "first pods"},
		"an exception from a wildcard": {original: wildcard, content: wildcard[:strings.Index(wildcard, lastSigner)], want: "* pods"},
		"the limit of a pod signer":    {content: fileStart + edit(podSigner, "  maxDuration: 2h\n", "")},
		"a typo elsewhere":             {content: wholeFile + "retension: {}\n", want: allActive},
		"a typo, and no approval":      {content: limits + "retension: {}\n", want: "first last pods"},
		"a typo in a new approval":     {content: wholeFile + "  - {name: bob, expression: csr.dnsName.size() == 0}\n", want: allActive},
		"a typo in a rule":             {content: edit(wholeFile, "csr.uris", "csr.uri"), want: "first pods"},
		"a typo in a new exception":    {original: wildcard, content: wildcard + "- {signerName: example.com/new, rule: []}\n", want: "last+ann pods"},
		"a missing CA file":            {content: edit(limits, "- name: ca\n", "- {name: ca, certificateFile: /missing, keyFile: /missing}\n"), want: "first last pods"},
		"no YAML":                      {content: wholeFile + "["},
		"an empty file":                {},
	} {
		if test.original == "" {
			test.original = wholeFile
		}
		loader.files = nil
		require.NoError(t, os.WriteFile(loader.file, []byte(test.original), 0o600))
		require.NoError(t, loader.load(t.Context()))
		before := describeActive(loader)

		err := loader.loadContent(t.Context(), []byte(test.content))
		if err != nil {
			loader.withdraw(t.Context(), []byte(test.content), err)
		}
		require.NoError(t, loader.reloadCAFiles(t.Context(), nil)) // a changed CA ends no pause
		if got := describeActive(loader); got != test.want || (err == nil) != test.loads {
			t.Errorf("%s: the active signers are %q, want %q; the error is %v", name, got, test.want, err)
		}

		require.NoError(t, loader.loadContent(t.Context(), []byte(test.original+"...\n")))
		if got := describeActive(loader); got != before {
			t.Errorf("%s: with the original file, the active signers are %q, want %q", name, got, before)
		}
	}
}

// Whatever a cut leaves of the last signer must have all its limits, and its approval rule whole or not at all.
func TestNoCutLoosensASigner(t *testing.T) {
	whole, err := apissigners.Read([]byte(wholeFile))
	require.NoError(t, err)
	describe := func(s apissigners.Signer) string {
		return strings.Join(strings.Fields(strings.ReplaceAll(fmt.Sprint(s.SignerName, s.Authority, s.Usages, s.Keys, s.Rules), "\n", "")), " ")
	}
	want := whole.Signers[1]
	for _, content := range []string{wholeFile, "\ufeff" + strings.ReplaceAll(wholeFile, "\n", "\r\n"), strings.Replace(wholeFile, "1d12h", "2d", 1)} {
		accepted := 0
		for size := strings.Index(content, "example.com/last"); size <= len(content); size++ {
			cut := []byte(content[:size])
			config, err := apissigners.Read(cut)
			if err != nil || len(apissigners.Validate(apissigners.WithDefaults(config))) > 0 {
				continue
			}
			if errors.Is(apissigners.CheckComplete([]byte(wholeFile), cut), userfile.ErrTruncated) {
				continue
			}
			accepted++
			if got := config.Signers[1]; describe(got) != describe(want) || (got.Approval != nil && !slices.Equal(got.Approval, want.Approval)) {
				t.Errorf("%q is accepted", cut)
			}
		}
		if accepted == 0 {
			t.Errorf("%q is not accepted even whole", content)
		}
	}
}
