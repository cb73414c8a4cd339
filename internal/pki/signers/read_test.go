// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signers_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/pinnace-io/pinnace/internal/pki/signers"
)

func TestSyntaxNeverChangesAPolicySilently(t *testing.T) {
	t.Parallel()
	const (
		signer   = "signers:\n- signerName: example.com/a\n  authority: pinnace\n  "
		kubelet  = "signers:\n- signerName: kubernetes.io/kube-apiserver-client-kubelet\n  authority: pinnace\n  "
		approval = kubelet + "approval:\n  - name: a\n    subresource: nodeclient\n    expression: "
		pod      = "podSigners:\n- signerName: example.com/a\n  "
		tag      = `line 9: YAML reads a value that starts with "!" as a tag; quote it`
		loads    = "<nil>"
	)
	for name, tt := range map[string]struct{ content, want string }{
		"negation":              {approval + "!csr.subject.commonName.startsWith('system:node:control-')", tag},
		"negation with a space": {approval + "! csr.isCA", tag},
		"null expression":       {approval + "# to do", "approval[0].expression: Required"},
		"empty expression":      {approval + `""`, "approval[0].expression: Required"},
		"empty block":           {approval + "|\n", "approval[0].expression: Required"},
		"folded comment":        {approval + ">\n      true // nodes\n      && false\n", "line 10: YAML joins"},
		"comment in a block":    {approval + "|\n      true // nodes\n      && false\n", loads},
		"folded URL":            {approval + ">\n      csr.uris[0] == 'spiffe://a'\n      && false // nodes\n", loads},
		"empty subresource":     {kubelet + "approval: [{name: a, subresource: '', expression: 'true'}]", "subresource: Required"},
		"null usages":           {signer + "usages:\n  # - server auth", "signers[0].usages: Required"},
		"null keys":             {kubelet + "keys: ~", "signers[0].keys: Required"},
		"null duration":         {signer + "maxDuration:", "signers[0].maxDuration: Required"},
		"zero size":             {signer + "keys: [{algorithm: RSA, maxSize: 0}]", "signers[0].keys[0].maxSize: Required"},
		"empty CA paths":        {"authorities: [{name: a, certificateFile: '', keyFile: ''}]", "authorities[0].certificateFile: Required"},
		"null rules":            {signer + "rules:", "signers[0].rules: Required"},
		"empty minimum":         {signer + "minDuration: ''", "signers[0].minDuration: Required"},
		"blank CRL URL":         {signer + "crlBaseURL: ' '", "signers[0].crlBaseURL: Required"},
		"null pod rules":        {pod + "rules:", "podSigners[0].rules: Required"},
		"null pod duration":     {pod + "maxDuration:", "podSigners[0].maxDuration: Required"},
		"null retention period": {"retention:\n  issued:", "retention.issued: Required"},
		"null external key":     {"authorities:\n- name: a\n  externalKey:", "authorities[0].externalKey: Required"},
		"null key size":         {"authorities:\n- name: a\n  keySize:", "authorities[0].keySize: Required"},
		"no approval left":      {signer + "approval:", loads},
		"unused subresource":    {signer + "approval: [{name: a, subresource: '', expression: 'true'}]", loads},
		"harmless blanks":       {signer + "rules: []\n  approval: []\n  extensions:\n  retention:", loads},
		"final separator":       {signer + "\n---\n", loads},
		"curve name":            {"authorities: [{name: a, keySize: P-384}]", `authorities[0].keySize: Invalid value: "P-384": must be an unquoted number of bits: 256, 384 or 521`},
		"scalar for a list":     {signer + "usages: server auth", `signers[0].usages: Invalid value: "server auth": must be a list`},
		"numeric key name":      {"authorities: [{name: a, externalKey: {program: p, name: 01}}]", "externalKey.name: Invalid value: 1: must be a string; quote it"},
		"scalar for a key":      {"authorities: [{name: a, externalKey: p}]", "must be a mapping"},
		"boolean expression":    {approval + "true", "expression: Invalid value: true: must be a string; quote it"},
		"list of DNS names":     {pod + "dnsNames: [web.shop.svc]", `podSigners[0].dnsNames: Invalid value: ["web.shop.svc"]: must be one quoted CEL expression`},
		"folded DNS names":      {pod + "dnsNames: >\n    ['a'] // web\n    .filter(n, false)\n", "line 6: YAML joins"},
		"folded pod rule":       {pod + "rules:\n  - expression: >\n      true // shop\n      && false\n", "line 7: YAML joins"},
		"quoted boolean":        {signer + `nativeRequests: "true"`, `nativeRequests: Invalid value: "true": must be true or false, without quotes`},
		"unknown attribute":     {signer + "extraSubjectAttributes: ['*']", "must be an OID or one of CN, O"},
		"attribute twice":       {signer + "extraSubjectAttributes: [cn, 2.5.4.3]", "extraSubjectAttributes[1]: Duplicate"},
		"empty SAN type":        {signer + "extraSANTypes: ['']", "must be UPN"},
		"names for kubelets":    {kubelet + "extraSANTypes: [UPN]", "extraSANTypes: Forbidden"},
	} {
		config, err := signers.Read([]byte(header + tt.content))
		if err == nil {
			err = signers.Validate(signers.WithDefaults(config)).ToAggregate()
		}
		if got := fmt.Sprint(err); !strings.Contains(got, tt.want) {
			t.Errorf("%s: got %v, want %s", name, got, tt.want)
		}
	}
}

func TestJSONEscapes(t *testing.T) {
	t.Parallel()
	config, err := signers.Read([]byte(`{"signers": [{"rules": [{"message": "\ud83d\udd12\/"}]}]}`))
	if err != nil || config.Signers[0].Rules[0].Message != "\U0001F512/" {
		t.Errorf("got %+v, %v", config, err)
	}
}
