// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signers_test

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	certificatesv1 "k8s.io/api/certificates/v1"
	"sigs.k8s.io/yaml"

	"github.com/pinnace-io/pinnace/internal/pki/signers"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const header = "apiVersion: pinnace.dev/v1alpha1\nkind: SignersConfiguration\n"

func minutes(n int) *signers.Duration {
	return &signers.Duration{Duration: time.Duration(n) * time.Minute}
}

func TestReadAndDefaults(t *testing.T) {
	t.Parallel()
	config, err := signers.Read([]byte(header + `
authorities:
- {name: corporate, certificateFile: a, keyFile: b}
- name: devices
- {name: old, keyAlgorithm: RSA}
- {name: new, keyAlgorithm: Ed25519}
signers:
- signerName: example.com/*
  authority: corporate
  minDuration: 1h30m
  keys: [{algorithm: RSA, minSize: 3072}, {algorithm: Ed25519}]
  retention: {issued: 5m}
- {signerName: example.com/ca, authority: corporate, certificateAuthorities: true}
- {signerName: kubernetes.io/kubelet-serving, authority: pinnace}
retention: {pending: 2h}
`))
	require.NoError(t, err)
	before, err := yaml.Marshal(config)
	require.NoError(t, err)
	usual := []certificatesv1.KeyUsage{"digital signature", "key encipherment", "client auth", "server auth"}
	allKeys := []signers.Key{{Algorithm: "RSA", MinSize: 2048, MaxSize: 8192}, {Algorithm: "ECDSA", MinSize: 256, MaxSize: 521}, {Algorithm: "Ed25519"}}
	want := &signers.Configuration{
		APIVersion: "pinnace.dev/v1alpha1", Kind: "SignersConfiguration",
		Authorities: []signers.Authority{
			{Name: "corporate", CertificateFile: "a", KeyFile: "b"}, {Name: "devices", KeyAlgorithm: "ECDSA", KeySize: 256},
			{Name: "old", KeyAlgorithm: "RSA", KeySize: 3072}, {Name: "new", KeyAlgorithm: "Ed25519"},
		},
		Signers: []signers.Signer{
			{
				SignerName: "example.com/*", Authority: "corporate", MinDuration: minutes(90), MaxDuration: minutes(365 * 24 * 60), Usages: usual,
				Keys: []signers.Key{{Algorithm: "RSA", MinSize: 3072, MaxSize: 8192}, {Algorithm: "Ed25519"}}, Retention: signers.Retention{Issued: minutes(5)},
			},
			{
				SignerName: "example.com/ca", Authority: "corporate", MinDuration: minutes(10), MaxDuration: minutes(365 * 24 * 60), Keys: allKeys,
				Usages: append(usual[:4:4], "cert sign", "crl sign"), CertificateAuthorities: true,
			},
			{SignerName: "kubernetes.io/kubelet-serving", Authority: "pinnace", MinDuration: minutes(10), MaxDuration: minutes(365 * 24 * 60)},
		},
		Retention: signers.Retention{Pending: minutes(120), Denied: minutes(60), Failed: minutes(60), Issued: minutes(60), Unissued: minutes(24 * 60)},
	}
	got := signers.WithDefaults(config)
	if diff := cmp.Diff(want, got, cmpopts.IgnoreUnexported(signers.Duration{})); diff != "" {
		t.Error(diff)
	}
	if errs := signers.Validate(got); len(errs) > 0 {
		t.Error(errs)
	}
	if after, err := yaml.Marshal(config); err != nil || string(after) != string(before) {
		t.Errorf("WithDefaults modified its argument: %v\n%s", err, after)
	}
}

func TestReadErrors(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct{ content, want string }{
		"not YAML": {"a: b: c", "invalid YAML: mapping values are not allowed in this context; if a value has punctuation, quote it, and indent with spaces, not tabs"},
		"a list":   {"[]", "the file must be a mapping with apiVersion and kind"},
		"unknown and duplicate fields": {
			header + "signer: []\nsigners:\n- authority: a\n  authority: b\n  maxduration: 1h\nkind: x\n",
			"line 8: key \"kind\" already set in map\nline 6: key \"authority\" already set in map\n" +
				"unknown field \"signer\"\nunknown field \"signers[0].maxduration\"",
		},
		"a field of another type": {header + "signers: {}", "signers: Invalid value: {}: must be a list"},
		"a second document":       {header + "---\n" + header, "line 3: file has more than one YAML document; merge them or remove this one"},
		"a comment at the end":    {header + "# the end\n", ""},
		"a document start marker": {"# ours\n---\n" + header, ""},
		"JSON":                    {`{"apiVersion":"pinnace.dev/v1alpha1","kind":"SignersConfiguration"}`, ""},
		"JSON with a field twice": {`{"kind":"a","kind":"b"}`, `line 1: key "kind" already set in map`},
	} {
		_, err := signers.Read([]byte(tt.content))
		got := ""
		if err != nil {
			got = err.Error()
		}
		if diff := cmp.Diff(tt.want, got); diff != "" {
			t.Errorf("%s: %s", name, diff)
		}
	}
}

func TestValidate(t *testing.T) {
	t.Parallel()
	const signer = "signers:\n- signerName: example.com/a\n  authority: pinnace\n  "
	const kubelet = "signers:\n- signerName: kubernetes.io/kube-apiserver-client-kubelet\n  authority: pinnace\n  "
	for name, tt := range map[string]struct{ content, want string }{
		"nothing at all": {"", "apiVersion: Required value: the file is empty, or has no signers"},
		"no header": {signer, `apiVersion: Unsupported value: "": supported values: "pinnace.dev/v1alpha1"
kind: Unsupported value: "": supported values: "SignersConfiguration"`},
		"an empty file": {header, ""},
		"names of authorities": {
			header + "authorities: [{}, {name: pinnace}, {name: a}, {name: a}, {name: ../x}]", `authorities[0].name: Required value
authorities[1].name: Duplicate value: "pinnace"
authorities[3].name: Duplicate value: "a"
authorities[4].name: Invalid value: "../x": a lowercase RFC 1123 label must consist of lower case alphanumeric characters or '-', and must start and end with an alphanumeric character (e.g. 'my-name',  or '123-abc', regex used for validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?')`,
		},
		"keys of authorities": {
			header + `authorities:
- {name: a, certificateFile: x}
- {name: b, keyFile: x}
- {name: c, certificateFile: x, keyFile: x, keyAlgorithm: RSA, keySize: 2048}
- {name: d, keyAlgorithm: DSA}
- {name: e, keySize: 255}
- {name: f, keyAlgorithm: Ed25519, keySize: 256}
- {name: g, keyAlgorithm: RSA, keySize: 1024}`, `authorities[0].keyFile: Required value: must be set together with certificateFile
authorities[1].certificateFile: Required value: must be set together with keyFile
authorities[2].keyAlgorithm: Forbidden: may not be set together with keyFile
authorities[2].keySize: Forbidden: may not be set together with keyFile
authorities[3].keyAlgorithm: Unsupported value: "DSA": supported values: "RSA", "ECDSA", "Ed25519"
authorities[4].keySize: Invalid value: 255: must be one of [256 384 521]
authorities[5].keySize: Forbidden: Ed25519 keys have a fixed size
authorities[6].keySize: Invalid value: 1024: must be one of [2048 3072 4096]`,
		},
		"names of signers": {
			header + `signers:
- {authority: pinnace}
- {signerName: a, authority: pinnace}
- {signerName: "*/a", authority: pinnace}
- {signerName: "a.b/*", authority: pinnace}
- {signerName: "a.b/*", authority: pinnace}
- {signerName: "kubernetes.io/*", authority: pinnace}
- {signerName: kubernetes.io/legacy-unknown, authority: pinnace}`, `signers[0].signerName: Required value
signers[1].signerName: Invalid value: "a": must be a fully qualified domain and path of the form 'example.com/signer-name'
signers[2].signerName: Invalid value: "*": validating label "*": a lowercase RFC 1123 label must consist of lower case alphanumeric characters or '-', and must start and end with an alphanumeric character (e.g. 'my-name',  or '123-abc', regex used for validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?')
signers[2].signerName: Invalid value: "*": should be a domain with at least two segments separated by dots
signers[4].signerName: Duplicate value: "a.b/*"
signers[5].signerName: Unsupported value: "kubernetes.io/*": supported values: "kubernetes.io/kube-apiserver-client", "kubernetes.io/kube-apiserver-client-kubelet", "kubernetes.io/kubelet-serving", "kubernetes.io/legacy-unknown"`,
		},
		"authorities of signers": {header + "signers: [{signerName: a.b/a}, {signerName: a.b/b, authority: x}]", `signers[0].authority: Required value
signers[1].authority: Unsupported value: "x": supported values: "pinnace"`},
		"invalid durations": {header + signer + "minDuration: 1day\n  maxDuration: 5", `signers[0].minDuration: Invalid value: "1day": must be a duration such as 30d, 1y or 1h30m
signers[0].maxDuration: Invalid value: "5": must be a duration such as 30d, 1y or 1h30m`},
		"durations that are too short": {header + signer + "minDuration: 9m\n  maxDuration: -1h", `signers[0].minDuration: Invalid value: "9m0s": must be at least 10m0s
signers[0].maxDuration: Invalid value: "-1h0m0s": must be at least 10m0s`},
		"minDuration above maxDuration": {header + signer + "minDuration: 9000h", `signers[0].maxDuration: Invalid value: "8760h0m0s": must be at least minDuration, 9000h0m0s`},
		"usages":                        {header + signer + "usages: [client auth, client auth, cert sign]", "signers[0].usages[1]: Duplicate value: \"client auth\"\nsigners[0].usages[2]: Forbidden: \"cert sign\" needs certificateAuthorities"},
		"no usages, no keys":            {header + signer + "usages: []\n  keys: []", "signers[0].usages: Required value: must have at least one item\nsigners[0].keys: Required value: must have at least one item"},
		"a CA without its usage": {header + signer + "usages: [client auth]\n  certificateAuthorities: true", `signers[0].usages: Required value: certificateAuthorities needs "cert sign"
signers[0].certificateAuthorities: Forbidden: a subordinate of the server's own CA could authenticate as any user`},
		"keys": {
			header + signer + "keys: [{}, {algorithm: DSA}, {algorithm: RSA, minSize: 1024}, {algorithm: RSA, minSize: 4096, maxSize: 2048}, {algorithm: Ed25519, minSize: 256}]",
			`signers[0].keys[0].algorithm: Required value
signers[0].keys[1].algorithm: Unsupported value: "DSA": supported values: "RSA", "ECDSA", "Ed25519"
signers[0].keys[2].minSize: Invalid value: 1024: must be between 2048 and 8192
signers[0].keys[3].algorithm: Duplicate value: "RSA"
signers[0].keys[3].maxSize: Invalid value: 2048: must be at least minSize, 4096
signers[0].keys[4].minSize: Forbidden: Ed25519 keys have a fixed size`,
		},
		"extensions": {header + signer + "extensions: [1.2.3, 1.2.3, x, '1.02', 2.5.29.17]", `signers[0].extensions[1]: Duplicate value: "1.2.3"
signers[0].extensions[2]: Invalid value: "x": must be an object identifier such as "1.3.6.1.4.1.311.25.2"
signers[0].extensions[3]: Invalid value: "1.02": must be an object identifier such as "1.3.6.1.4.1.311.25.2"
signers[0].extensions[4]: Forbidden: the signer sets the subject alternative names`},
		"options that kubernetes.io signers do not support": {header + kubelet + "extensions: [1.2.3]\n  certificateAuthorities: true\n  usages: [cert sign]",
			"signers[0].extensions: Forbidden: not supported for kubernetes.io signers\nsigners[0].certificateAuthorities: Forbidden: not supported for kubernetes.io signers"},
		"native CSRs of a kubernetes.io signer": {header + kubelet + "nativeRequests: true",
			"signers[0].nativeRequests: Forbidden: kube-controller-manager serves the cluster's kubernetes.io signers; use a domain of your own"},
		"rules": {header + signer + "rules: [{}, {name: a, expression: x}, {name: a, expression: x}]", `signers[0].rules[0].name: Required value
signers[0].rules[0].expression: Required value
signers[0].rules[2].name: Duplicate value: "a"`},
		"approval": {header + signer + "approval: [{name: a}, {name: b, subresource: nodeclient}, {name: c, subresource: x}]", `signers[0].approval[0].expression: Required value: an approval needs an expression, a subresource or both
signers[0].approval[1].subresource: Forbidden: supported only for signer kubernetes.io/kube-apiserver-client-kubelet
signers[0].approval[2].subresource: Unsupported value: "x": supported values: "nodeclient", "selfnodeclient"`},
		"approval of kubelets": {header + kubelet + "approval: [{name: a, subresource: nodeclient}, {name: b, subresource: selfnodeclient, expression: x}]", ""},
		"retention": {header + signer + "retention: {issued: 0s}\nretention: {pending: 59s, denied: x}", `signers[0].retention.issued: Invalid value: "0s": must be at least 1m0s
retention.pending: Invalid value: "59s": must be at least 1m0s
retention.denied: Invalid value: "x": must be a duration such as 30d, 1y or 1h30m`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			config, err := signers.Read([]byte(tt.content))
			require.NoError(t, err)
			var got []string
			for _, err := range signers.Validate(signers.WithDefaults(config)) {
				got = append(got, err.Error())
			}
			if diff := cmp.Diff(tt.want, strings.Join(got, "\n")); diff != "" {
				t.Error(diff)
			}
		})
	}
}

func TestDefaultIsValid(t *testing.T) {
	t.Parallel()
	if errs := signers.Validate(signers.WithDefaults(signers.Default())); len(errs) > 0 {
		t.Error(errs)
	}
}

// FuzzRead checks that no input panics, and that a valid configuration survives being written and read again.
func FuzzRead(f *testing.F) {
	f.Add([]byte(header))
	f.Add([]byte(header + "signers: [{signerName: a.b/*, authority: pinnace, maxDuration: 1h, keys: [{algorithm: RSA}], rules: [{name: a, expression: 'true'}]}]"))
	f.Add([]byte("authorities: [{name: a, keySize: 99999999999999999999}]"))
	f.Add([]byte("retention: {pending: null, issued: {}}\n---\n"))
	f.Add([]byte("a: &a [*a]"))
	f.Fuzz(func(t *testing.T, content []byte) {
		config, err := signers.Read(content)
		if err != nil {
			return
		}
		if errs := signers.Validate(signers.WithDefaults(config)); len(errs) > 0 {
			return
		}
		written, err := yaml.Marshal(config)
		require.NoError(t, err)
		again, err := signers.Read(written)
		if err != nil {
			t.Fatalf("%v\n%s", err, written)
		}
		if diff := cmp.Diff(config, again, cmpopts.IgnoreUnexported(signers.Duration{}), cmpopts.EquateEmpty()); diff != "" {
			t.Error(diff)
		}
	})
}
