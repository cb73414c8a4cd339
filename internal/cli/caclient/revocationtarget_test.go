// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package caclient

import (
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestParseSerial(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"0abc": "0abc", "ABC": "0abc", "serial=0ABC\n": "0abc", "0xAbC": "0abc", "00:0a:bc": "0abc", "\u200e0a bc": "0abc",
		"Serial Number:\n   0a:bc": "0abc", "Serial Number: 2748 (0xabc)": "0abc", "0": "00", "0a-bc": "0abc",
		"": "", "0x": "", "-1": "", "web.crt": "", "0a:b": "", "0abc 0abd": "", strings.Repeat("f", 130): "",
	} {
		if got, ok := ParseSerial(text); got != want || ok != (want != "") {
			t.Errorf("ParseSerial(%q) = %q, %t; want %q", text, got, ok, want)
		}
	}
}

func TestRevocationTarget(t *testing.T) {
	t.Chdir(t.TempDir())
	ca, err := servercerts.NewCA(servercerts.CertificateConfig{Name: "ca", NotAfter: time.Now().Add(24 * time.Hour)})
	require.NoError(t, err)
	var pairs [2]servercerts.KeyPair
	for i := range pairs {
		if pairs[i], err = ca.IssueClient("ada", nil, time.Hour); err != nil {
			t.Fatal(err)
		}
	}
	leaf, root := string(pairs[0].CertPEM), string(ca.CertPEM)
	der, _ := pem.Decode(pairs[0].CertPEM)
	user := func(name string) string {
		return fmt.Sprintf("- {name: %s, user: {client-certificate-data: %s}}\n", name, base64.StdEncoding.EncodeToString(pairs[0].CertPEM))
	}
	require.NoError(t, os.WriteFile("leaf.crt", pairs[0].CertPEM, 0o600))
	for name, test := range map[string]struct{ content, want, wantErr string }{
		"with-key":   {content: string(pairs[0].KeyPEM) + leaf, want: leaf},
		"root-first": {content: root + leaf, want: leaf + root},
		"der":        {content: string(der.Bytes), want: leaf},
		"embedded":   {content: "users:\n" + user("a") + "- {name: b, user: {token: x}}\n", want: leaf},
		"by-path":    {content: `{"users": [{"name": "a", "user": {"client-certificate": "leaf.crt"}}]}`, want: leaf},
		"two-users":  {content: "users:\n" + user("a") + user("b"), wantErr: "several users have a client certificate (a, b)"},
		"no-user":    {content: "users: []\n", wantErr: "no client certificate"},
		"two-leaves": {content: leaf + string(pairs[1].CertPEM), wantErr: "cannot tell which"},
		"cafe":       {content: leaf, wantErr: "both a file and a serial number"},
	} {
		require.NoError(t, os.WriteFile(name, []byte(test.content), 0o600))
		spec, err := RevocationTarget(name)
		if spec.Certificate != test.want || (err == nil) != (test.wantErr == "") || (err != nil && !strings.Contains(err.Error(), test.wantErr)) {
			t.Errorf("%s: got %q and error %v, want %q and error %q", name, spec.Certificate, err, test.want, test.wantErr)
		}
	}
}

func TestRevocationTargetFromAuditLog(t *testing.T) {
	for argument, want := range map[string]string{
		"9a23.207cf6162bb81b9f": "9a23", "9a23.207cf6162bb81b9f.key-compromise": "9a23", "9a23.crt": "",
	} {
		if spec, err := RevocationTarget(argument); spec.SerialNumber != want || (err == nil) != (want != "") {
			t.Errorf("%s: got %q and %v, want %q", argument, spec.SerialNumber, err, want)
		}
	}
}
