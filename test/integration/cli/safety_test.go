// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package cli

import (
	"os"
	"strings"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

// TestRenewalSafety has its own server, because its revocations would appear in the CRL that testRevoke checks.
func TestRenewalSafety(t *testing.T) {
	require.FullRun(t)
	runWithServer(t, map[string]func(*testing.T, session){
		"revoked next key": testRevokedNextKey, "leaked next key": testLeakedNextKey, "revocation while waiting": testRevocationWhileWaiting,
		"emergency rotation": testEmergencyRotation, "foreign roots": testForeignRoots, "other signer": testOtherSigner, "slow reload": testSlowReload,
		"unavailable CRL": testUnavailableCRL, "late approval": testLateApproval, "expiring login": testExpiringLogin, "renew before": testRenewBefore,
		"compromised key": testCompromisedKey, "file forms": testFileForms,
		"request file": testRequestFile, "unusable names": testUnusableNames, "second request": testSecondRequest,
	})
}

func testRevokedNextKey(t *testing.T, s session) {
	s.ok("certificate request @next --dns=first.next.test --approve", "^Issued")
	const request = "certificate request @next --dns=second.next.test --new-key"
	name := s.abandon(request)
	revoked := s.read("next.key.new")
	s.ok("certificate approve "+name, "approved")
	ts.WriteFile(t, s.path("issued.crt"), s.awaitCertificate(name))
	s.ok("certificate revoke @issued.crt", "^Revoked")
	s.fails(request+" --approve", "was revoked.*next.key.new is removed")
	s.ok(request+" --approve", "^Issued")
	s.verify("next")
	if s.read("next.key") == revoked {
		t.Error("the key of the revoked certificate is installed")
	}
}

// testLeakedNextKey covers a replacement key that was generated before the revocation. It may have leaked along with the old key.
func testLeakedNextKey(t *testing.T, s session) {
	for name, command := range map[string]string{"stolen-a": "renew @stolen-a --force", "stolen-b": "request @stolen-b --dns=stolen.test"} {
		s.ok("certificate request --dns=stolen.test --approve @"+name, "^Issued")
		command = "certificate " + command + " --new-key"
		s.abandon(command)
		leaked := s.read(name + ".key.new")
		s.ok("certificate revoke @"+name+".crt", "^Revoked")
		s.abandon(command)
		replacement := s.read(name + ".key.new")
		s.ok(command+" --approve", "Using the existing key.*Resuming")
		s.verify(name)
		if replacement == leaked || s.read(name+".key") != replacement {
			t.Errorf("%s: want the key that was generated after the revocation", command)
		}
	}
}

func testRevocationWhileWaiting(t *testing.T, s session) {
	s.ok("certificate request @late --dns=late.test --approve", "^Issued")
	old := s.verify("late")
	sameKey, newKey := s.start("certificate renew @late --force"), s.start("certificate renew @late --force --new-key")
	sameKeyCSR, newKeyCSR := sameKey.await(`approve (\S+)\n`), newKey.await(`approve (\S+)\n`)
	s.ok("certificate revoke @late.crt", "^Revoked")
	s.ok("certificate approve "+sameKeyCSR, "approved")
	sameKey.exits(exitFailure, "was revoked at.*revoke it too.*--force --new-key")
	if !s.verify("late").Equal(old) {
		t.Error("a new certificate for the revoked key is installed")
	}
	// The failure of the first command must not remove the new key that the second command generated.
	s.ok("certificate approve "+newKeyCSR, "approved")
	newKey.exits(0, "Renewed")
	s.verify("late")
}

// testEmergencyRotation retires a root certificate between two commands of a user who cannot read IssuedCertificates.
func testEmergencyRotation(t *testing.T, s session) {
	requester := s.newUser("ruth", "--group=requesters")
	for _, name := range []string{"intact", "lost"} {
		requester.ok("certificate request --dns=urgent.test --signer=example.test/urgent @"+name, "Issued")
	}
	old := s.verify("intact")
	s.ok("certificate revoke @lost.crt", "^Revoked")
	requester.fails("certificate renew @lost", "was revoked at")
	s.ok("ca rotate urgent --publish-for=0s", "signs now")
	// Copy the certificate and key without the state file. The copy's CA file has both the old and the new root.
	for _, ending := range []string{".key", ".crt"} {
		ts.WriteFile(t, s.path("copy"+ending), s.read("intact"+ending))
	}
	ts.WriteFile(t, s.path("copy-ca.crt"), s.ok("ca bundle example.test/urgent", "BEGIN.*BEGIN"))
	s.ok("ca retire urgent --force", "no longer trusts")

	for _, name := range []string{"intact", "copy"} {
		requester.ok("certificate renew @"+name, "^Removing CN=urgent-ca from .*Renewed")
		if s.verify(name).Equal(old) || strings.Count(s.read(name+"-ca.crt"), "BEGIN") != 1 {
			t.Errorf("the files of %s still depend on the retired root", name)
		}
	}
	requester.fails("certificate renew @lost", "was revoked at")
}

func testForeignRoots(t *testing.T, s session) {
	shared := s.ok("ca bundle pinnace", "BEGIN") + s.ok("ca bundle", "BEGIN")
	ts.WriteFile(t, s.path("shared.pem"), shared)
	require.NoError(t, os.Symlink("shared.pem", s.path("linked-ca.crt")))
	s.fails("certificate request @linked --dns=linked.test --approve", "linked-ca.crt would be overwritten, but holds CN=pinnace")
	ts.WriteFile(t, s.path("plain-ca.crt"), shared)
	s.fails("certificate request @plain-ca --dns=plain.test --approve --new-key", "plain-ca.crt would be overwritten, but is a CA certificate")

	s.ok("certificate request @mine --dns=mine.test --approve", "^Issued")
	ts.WriteFile(t, s.path("mine-ca.crt"), shared)
	s.ok("certificate renew @mine --force --approve", "^Keeping CN=pinnace.*Renewed")
	if s.read("shared.pem") != shared || strings.Count(s.read("mine-ca.crt"), "BEGIN") != 2 {
		t.Error("renewal did not preserve the root certificates that the user added")
	}
}

func testOtherSigner(t *testing.T, s session) {
	s.ok("certificate request @moving --dns=moving.test --approve", "^Issued")
	old := s.verify("moving")
	s.fails("certificate renew @moving --signer=kubernetes.io/kube-apiserver-client --approve", "refused the request")
	s.fails("certificate renew @moving --signer=kubernetes.io/kube-apiserver-client --approve --via-csr", "refused CSR")
	s.verify("moving")
	s.ok("certificate renew @moving --signer=example.org/moving --approve", "Renewed")
	if s.verify("moving").Issuer.String() == old.Issuer.String() {
		t.Error("the certificate is still from the first signer")
	}
	s.ok("certificate renew @moving -o json", `"signerName": "example.org/moving"`)
}

func testSlowReload(t *testing.T, s session) {
	s.ok("certificate request @reloaded --dns=reloaded.test --approve", "^Issued")
	require.NoError(t, os.Remove(s.path("reloaded-ca.crt")))
	s.start("certificate renew @reloaded --timeout=10s", "--reload-command=sleep 10.5; echo finished").exits(0, "^finished")
}
