// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signing_test

import (
	"cmp"
	"crypto/x509"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	certificatesv1 "k8s.io/api/certificates/v1"

	"github.com/pinnace-io/pinnace/internal/pki/signers"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// podNamesOutcome returns the DNS names in the pod's certificate, or else "denied: " or "retried: " and the error.
func podNamesOutcome(t *testing.T, authority, expression string, request *certificatesv1.PodCertificateRequest) string {
	t.Helper()
	issued, err := newPodSigner(t, authority, fmt.Sprintf("dnsNames: %q", expression), signing.Options{}).Issue(request)
	if _, final := errors.AsType[*signing.Refusal](err); final {
		return "denied: " + err.Error()
	} else if err != nil {
		return "retried: " + err.Error()
	}
	chain, err := parse(issued.Chain)
	require.NoError(t, err)
	if leaf := chain[0]; !slices.Equal(leaf.DNSNames, issued.DNSNames) || fmt.Sprint(leaf.URIs) != "["+issued.ID+"]" {
		t.Errorf("the certificate has %q and %q, want %q and %q", leaf.DNSNames, leaf.URIs, issued.DNSNames, issued.ID)
	}
	return fmt.Sprint(issued.DNSNames)
}

func TestPodDNSNames(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct{ expression, pod, account, want string }{
		"all values":         {expression: "[[pod.name, pod.serviceAccountName, pod.namespace, pod.nodeName].join('.')]", want: "[web-1.web.shop.node-1]"},
		"no expression":      {want: "[]"},
		"empty list":         {expression: "pod.namespace == 'other' ? ['a'] : []", want: "[]"},
		"repeats":            {expression: "[pod.name, 'b', pod.serviceAccountName, 'WEB']", pod: "web", want: "[web b]"},
		"unused dotted name": {expression: "[pod.serviceAccountName + '.shop.svc']", pod: "web.v2", want: "[web.shop.svc]"},
		"dotted account": {
			expression: "[pod.serviceAccountName]", account: "db.bank.svc",
			want: `denied: dnsNames: "db.bank.svc": the service account name "db.bank.svc" has a dot`,
		},
		"dotted pod":       {expression: "[pod.name + '.svc']", pod: "db.bank", want: `denied: dnsNames: "db.bank.svc": the pod name "db.bank" has a dot`},
		"wildcard":         {expression: "['a', '*.shop.svc']", want: `denied: dnsNames: "*.shop.svc": a wildcard is not allowed`},
		"IPv4":             {expression: "['192.0.2.01']", want: `denied: dnsNames: "192.0.2.01": an IP address is not allowed`},
		"IPv6":             {expression: "['2001:db8::1']", want: `denied: dnsNames: "2001:db8::1": an IP address is not allowed`},
		"empty name":       {expression: "['']", want: `denied: dnsNames: "": each DNS label must be 1 to 63 bytes`},
		"trailing dot":     {expression: "['web.']", want: `denied: dnsNames: "web.": each DNS label must be 1 to 63 bytes`},
		"control":          {expression: `['a\nb']`, want: `denied: dnsNames: "a\nb": each DNS label must consist of`},
		"long label":       {expression: "[pod.name]", pod: strings.Repeat("a", 64), want: "each DNS label must be 1 to 63 bytes"},
		"long name":        {expression: "[lists.range(128).map(i, 'a').join('.')]", want: "a host name must be at most 253 bytes"},
		"most names":       {expression: "lists.range(100).map(i, 'n' + string(i))", want: " n98 n99]"},
		"too many names":   {expression: "lists.range(101).map(i, 'n' + string(i))", want: "denied: dnsNames: the expression returned 101 names"},
		"evaluation error": {expression: "{'db': ['a']}[pod.serviceAccountName]", want: "denied: dnsNames could not be evaluated: no such key: web"},
		"cost limit": {
			expression: "sets.intersects(lists.range(2000), lists.range(2000)) ? ['a'] : []",
			want:       "denied: dnsNames could not be evaluated: operation cancelled: actual cost limit exceeded",
		},
	} {
		t.Run(name, func(t *testing.T) {
			request := podRequest(t)
			request.Spec.PodName, request.Spec.ServiceAccountName = cmp.Or(test.pod, "web-1"), cmp.Or(test.account, "web")
			if got := podNamesOutcome(t, "{name: pods}", test.expression, request); !strings.Contains(got, test.want) || strings.HasPrefix(got, "retried") {
				t.Errorf("got %s, want %s", got, test.want)
			}
		})
	}
}

func TestDefaultPodDNSNames(t *testing.T) {
	t.Parallel()
	longest := strings.Repeat("a", 63)
	for _, test := range []struct{ namespace, account, want string }{
		{"shop", "web", "[web.shop.svc web.shop.svc.cluster.local]"},
		{"shop", longest, "[" + longest + ".shop.svc " + longest + ".shop.svc.cluster.local]"},
		{"shop", longest + "a", "[]"},
		{"shop", "db.bank", "[]"},
		{"svc", "db.bank", "[]"},
	} {
		request := podRequest(t)
		request.Namespace = test.namespace
		request.Spec.ServiceAccountName = test.account
		if got := podNamesOutcome(t, "{name: pods}", signers.DefaultPodSigner().DNSNames, request); got != test.want {
			t.Errorf("%s/%s: got %s, want %s", test.namespace, test.account, got, test.want)
		}
	}
}

func TestPodDNSNamesUnderNameConstraints(t *testing.T) {
	t.Parallel()
	const denied = `denied: dnsNames: the certificate would not verify under CA "pods"`
	for _, test := range []struct {
		constrain func(*x509.Certificate)
		want      string
	}{
		{func(c *x509.Certificate) { c.PermittedDNSDomains = []string{"shop.svc"} }, "[web.shop.svc]"},
		{func(c *x509.Certificate) { c.PermittedDNSDomains = []string{"bank.svc"} }, denied},
		{func(c *x509.Certificate) { c.ExcludedDNSDomains = []string{"web.shop.svc"} }, denied},
		{func(c *x509.Certificate) { c.PermittedURIDomains = []string{"example.org"} }, "retried: the certificate would not verify"},
	} {
		authority := fileAuthority(t, "pods", makeCA(t, nil, "Ed25519", test.constrain))
		if got := podNamesOutcome(t, authority, "['web.shop.svc']", podRequest(t)); !strings.HasPrefix(got, test.want) {
			t.Errorf("got %s, want %s", got, test.want)
		}
	}
}

func TestDocumentedPodDNSNames(t *testing.T) {
	t.Parallel()
	text, _ := readSignerDocs(t)
	_, text, _ = strings.Cut(text, "\n## DNS names\n")
	expressions := regexp.MustCompile("dnsNames: \\|\n(.*)|`(.*pod\\.namespace.*)` \\|").FindAllStringSubmatch(text, -1)
	want := [][2]string{
		{"[web.shop.svc web.shop.svc.cluster.local]", "[web.svc.svc web.svc.svc.cluster.local]"},
		{"[store.shop.svc cart.shop.svc]", "[]"},
		{"[web-1.web.shop.svc]", "[web-1.web.svc.svc]"},
	}
	if len(expressions) != len(want) {
		t.Fatalf("got the expressions %q, want %d", expressions, len(want))
	}
	for i, match := range expressions {
		expression, request := match[1]+match[2], podRequest(t)
		for j, namespace := range []string{"shop", "svc"} {
			request.Namespace = namespace
			if got := podNamesOutcome(t, "{name: pods}", expression, request); got != want[i][j] {
				t.Errorf("%s in namespace %s: got %s, want %s", expression, namespace, got, want[i][j])
			}
		}
		request.Spec.ServiceAccountName = "web.shop"
		if got := podNamesOutcome(t, "{name: pods}", expression, request); strings.HasPrefix(got, "[") && got != "[]" {
			t.Errorf("%s: the service account web.shop in namespace svc got %s", expression, got)
		}
	}
}

func TestPodDNSNamesConfiguration(t *testing.T) {
	t.Parallel()
	const (
		header = "apiVersion: pinnace.dev/v1alpha1\nkind: SignersConfiguration\nauthorities: [{name: pods}, {name: other}]\npodSigners:\n- {" + podSignerFields
		names  = `, dnsNames: "['a']"`
		second = "}\n- {signerName: example.org/pods, trustDomain: example.org, authority: "
	)
	for fields, want := range map[string]string{
		", dnsNames: pod.name":           "podSigners[0].dnsNames: Invalid value: \"pod.name\": must be of type list(string), not string",
		", dnsNames: csr.dnsNames":       "undeclared reference to 'csr'",
		", dnsNames: [a]":                "must be one quoted CEL expression",
		names + second + "pods" + names:  `both signers have dnsNames, and signer "example.org/pods" has the same root CA`,
		names + second + "pods":          "",
		names + second + "other" + names: "",
	} {
		config, err := signers.Read([]byte(header + fields + "}"))
		if err == nil {
			_, err = signing.New(t.Context(), config, signing.Options{Dir: t.TempDir()})
		}
		if (err == nil) != (want == "") || !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: got %v, want the error %q", fields, err, want)
		}
	}
}
