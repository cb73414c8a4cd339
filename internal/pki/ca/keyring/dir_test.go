// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package keyring

import (
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func newRing(t *testing.T) Ring {
	t.Helper()
	key, err := certs.KeyType{Algorithm: x509.Ed25519}.Generate()
	require.NoError(t, err)
	ca, err := certs.NewRoot(certs.DefaultRoot("test-ca", time.Now(), 1), key)
	require.NoError(t, err)
	ring, err := New(ca.Chain, key)
	require.NoError(t, err)
	return ring
}

func rotate(t *testing.T) []Ring {
	t.Helper()
	first := newRing(t)
	staged, err := first.Staged("test", time.Now())
	require.NoError(t, err)
	switched := staged.Switched(time.Now())
	return []Ring{first, staged, switched, switched.Without(first.Active().ID())}
}

func wantLoaded(t *testing.T, dir Dir, want Ring) {
	t.Helper()
	got, found, err := dir.Load(t.Context())
	if err != nil || !found {
		t.Fatalf("Load = %t, %v; want true, nil", found, err)
	}
	wantJSON, err := want.Marshal()
	require.NoError(t, err)
	gotJSON, err := got.Marshal()
	require.NoError(t, err)
	if diff := cmp.Diff(string(wantJSON), string(gotJSON)); diff != "" {
		t.Errorf("ring (-want +got):\n%s", diff)
	}
	roots, err := readPEM(dir.path(certificateName), userfile.Certificates)
	if err != nil || len(roots) != len(want.Keys) || !roots[0].Equal(want.Active().Certificate()) {
		t.Errorf("ca.crt has %d certificates (%v), want %d, the Active one first", len(roots), err, len(want.Keys))
	}
}

// TestSaveSurvivesACrash simulates a crash after each file that Save writes. It covers every pair of rotation phases, because a
// replica that was offline can skip phases.
func TestSaveSurvivesACrash(t *testing.T) {
	rings := rotate(t)
	for from := -1; from < len(rings); from++ {
		for _, next := range rings[from+1:] {
			for writes := 1; writes <= 3; writes++ {
				dir := Dir(t.TempDir())
				if from >= 0 {
					require.NoError(t, dir.Save(t.Context(), rings[from]))
				}
				journal, err := next.Marshal()
				require.NoError(t, err)
				require.NoError(t, os.WriteFile(dir.path(StateName), journal, 0o600))
				if writes >= 2 {
					require.NoError(t, dir.writeCertificates(next))
				}
				if writes >= 3 {
					key, err := next.Active().PrivateKeyPEM()
					require.NoError(t, err)
					require.NoError(t, os.WriteFile(dir.path(keyName), key, 0o600))
				}
				wantLoaded(t, dir, next)
			}
		}
	}
}

func TestReplacedFilesEndTheRotation(t *testing.T) {
	dir, switched, replacement := Dir(t.TempDir()), rotate(t)[2], newRing(t)
	require.NoError(t, dir.Save(t.Context(), switched))
	require.NoError(t, os.Remove(dir.path(certificateName)))
	wantLoaded(t, dir, switched)

	key, err := replacement.Active().PrivateKeyPEM()
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(dir.path(keyName), key, 0o600))
	require.NoError(t, dir.writeCertificates(replacement))
	replacement.Revision, replacement.Former = switched.Revision+1, []string{switched.Keys[0].ID(), switched.Keys[1].ID()}
	wantLoaded(t, dir, replacement)
	if others, err := dir.OtherKeys(replacement.Active().Certificate()); err != nil || len(others) > 0 {
		t.Errorf("OtherKeys = %v, %v; want none", others, err)
	}
}

func TestDamagedState(t *testing.T) {
	staged := rotate(t)[1]
	state, err := staged.MarshalState()
	require.NoError(t, err)
	for want, content := range map[string]string{
		"unexpected end of JSON":      string(state[:len(state)/2]),
		"unsupported formatVersion 2": strings.Replace(string(state), `"formatVersion": 1`, `"formatVersion": 2`, 1),
		"there must be one Active":    strings.Replace(string(state), `"Pending"`, `"Active"`, 1),
		"keys[1]: privateKey":         strings.Replace(string(state), `"privateKey"`, `"other"`, 1),
	} {
		dir := Dir(t.TempDir())
		require.NoError(t, dir.Save(t.Context(), staged))
		require.NoError(t, os.WriteFile(dir.path(StateName), []byte(content), 0o600))
		if _, _, err := dir.Load(t.Context()); err == nil || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), dir.path(StateName)) {
			t.Errorf("got %v, want an error with the file and %q", err, want)
		}
	}
}

func TestIsGeneratedName(t *testing.T) {
	for name, want := range map[string]bool{"web-ca": true, "web-ca-2": true, "web-ca2": false, "web-ca-": false, "web-ca-prod": false, "Corporate": false} {
		if got := IsGeneratedName(pkix.Name{CommonName: name, Names: make([]pkix.AttributeTypeAndValue, 1)}, "web"); got != want {
			t.Errorf("IsGeneratedName(%q) = %t, want %t", name, got, want)
		}
	}
}

func TestIsGenerated(t *testing.T) {
	generated := rotate(t)[3].Active()
	for name, c := range map[string]struct {
		change func(*x509.Certificate)
		want   bool
	}{
		"the generated profile": {func(*x509.Certificate) {}, true},
		"name constraints":      {func(c *x509.Certificate) { c.PermittedDNSDomains = []string{"example.test"} }, false},
		"exactly 3650 days":     {func(c *x509.Certificate) { c.NotAfter = c.NotBefore.Add(certs.RootLifetime) }, false},
		"other key usages":      {func(c *x509.Certificate) { c.KeyUsage = x509.KeyUsageCertSign }, false},
	} {
		template := *generated.Certificate()
		c.change(&template)
		der, err := x509.CreateCertificate(rand.Reader, &template, &template, generated.Signer.Public(), generated.Signer)
		require.NoError(t, err)
		certificate, err := x509.ParseCertificate(der)
		require.NoError(t, err)
		ring, err := New([]*x509.Certificate{certificate}, generated.Signer)
		require.NoError(t, err)
		if got := ring.IsGenerated("test"); got != c.want {
			t.Errorf("%s: IsGenerated = %t, want %t", name, got, c.want)
		}
	}
}
