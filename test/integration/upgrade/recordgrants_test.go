// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package upgrade

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/offlineroot"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// grantSigners are in both versions of the signers file. As with enrollmentSigners, nothing expires while the fixture is in use.
const grantSigners = `apiVersion: pinnace.dev/v1alpha1
kind: SignersConfiguration
authorities: [{name: web}, {name: replaced}, {name: retired}, {name: imported}, {name: allowed}]
signers:
- {signerName: kubernetes.io/kube-apiserver-client, authority: pinnace, maxDuration: 438000h}
- {signerName: example.com/web, authority: web, maxDuration: 438000h}
- {signerName: example.com/replaced, authority: replaced}
- {signerName: example.com/retired, authority: retired, maxDuration: 438000h}
- {signerName: example.com/imported, authority: imported, maxDuration: 438000h}
- {signerName: example.com/allowed, authority: allowed, maxDuration: 438000h}
`

const (
	initialGrantSigners = grantSigners + `- {signerName: example.com/renewing, authority: web, maxDuration: 438000h, selfRenewal: true}
- {signerName: example.com/removed, authority: web, maxDuration: 438000h}
`
	finalGrantSigners = grantSigners + `- {signerName: example.com/renewing, authority: web, maxDuration: 438000h}
`
)

const revocationEncryption = `apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources:
- resources: [certificaterevocations.pki.pinnace.dev]
  providers:
  - secretbox: {keys: [{name: fixture, secret: b25seS1mb3ItdGVzdHMtb25seS1mb3ItdGVzdHMtISE=}]}
  - identity: {}
`

// recordGrants archives a data directory with grants in every state, and the files of their holders. A restore has caused a hold,
// which has ended. The directory "held" is a copy from before it ended.
func recordGrants(t *testing.T) {
	t.Helper()
	r := newGrantRecorder(t, initialGrantSigners)
	r.writeLongLivedCA(t, serverPKI)
	for _, ca := range []string{"retired", "imported", "allowed"} {
		r.writeLongLivedCA(t, filepath.Join(serverPKI, "authorities", ca))
	}
	recordRestoredGrants(t, r)

	s := startGrantServer(t, r, bootstrapAuthFlag)
	s.run(t, "acme", "resume", s.id(t, "acme-resumed-in-hold"))
	s.createToken(t, "token-active", webSignerFlag)
	s.createBootstrapToken(t, "bootstrap-active")
	s.createMachine(t, "machine-active", webSignerFlag)
	s.createAccount(t, "acme-active", webSignerFlag)
	recordRevokedCreator(t, s)
	recordLostPermissions(t, s)
	recordChangedSigners(t, s)
	recordIntermediates(t, s)
	s.createMachine(t, "machine-revoked", webSignerFlag)
	s.stop(t)

	// This is the only encrypted revocation.
	r.writeFile(t, "signers.yaml", []byte(finalGrantSigners))
	r.writeFile(t, "encryption.yaml", []byte(revocationEncryption))
	s = startGrantServer(t, r, bootstrapAuthFlag, r.loginRootFlag(), r.encryptionFlag())
	s.run(t, "certificate", "revoke", "machine-revoked.crt")
	s.stop(t)
	_, err := r.try(t, "cp", "-a", "data", "held")
	require.NoError(t, err)

	s = startGrantServer(t, r, bootstrapAuthFlag, r.loginRootFlag(), r.encryptionFlag())
	s.run(t, "certificate", "resume-renewals")
	r.write(t, "objects.json", grantObjects.take(t, s.env.Config))
	s.stop(t)
	pack(t, grantsFixture(*recordRelease), r.dir)
}

// recordRestoredGrants creates grants, and then restores a backup into an empty directory.
func recordRestoredGrants(t *testing.T, r *recorder) {
	t.Helper()
	s := startGrantServer(t, r)
	s.createMachine(t, "machine-restored", webSignerFlag)
	s.createMachine(t, "machine-record-lost", webSignerFlag)
	s.createAccount(t, "acme-restored", webSignerFlag)
	s.createAccount(t, "acme-resumed-in-hold", webSignerFlag)
	archive := filepath.Join(t.TempDir(), "backup.tar.gz")
	s.run(t, "backup", archive, "--data-dir=data")
	require.NoError(t, s.use(t, "machine-record-lost"))
	s.identifyMachine(t, "machine-record-lost")
	s.stop(t)
	require.NoError(t, os.RemoveAll(filepath.Join(r.dir, "data")))
	r.run(t, "restore", archive, "--data-dir=data")
}

// addLogin writes NAME.kubeconfig for a user, and returns the flag that selects it.
func (s grantServer) addLogin(t *testing.T, name, user string) string {
	t.Helper()
	s.writeFile(t, name+".kubeconfig", s.run(t, "kubeconfig", "create", user, "--approve"))
	return "--kubeconfig=" + name + ".kubeconfig"
}

func recordRevokedCreator(t *testing.T, s grantServer) {
	t.Helper()
	s.kubectl(t, "create", "clusterrolebinding", "ada", "--clusterrole=cluster-admin", "--user=ada")
	ada := s.addLogin(t, "revoked", "ada")
	s.createToken(t, "token-creator-revoked", webSignerFlag, ada)
	s.createMachine(t, "machine-creator-revoked", webSignerFlag, ada)
	for _, suffix := range []string{"creator-revoked", "resumed"} {
		s.createBootstrapToken(t, "bootstrap-"+suffix, ada)
		s.createAccount(t, "acme-"+suffix, webSignerFlag, ada)
	}
	s.run(t, "certificate", "revoke", "revoked.kubeconfig")

	// The creator stays the same, so only the stored approval tells these grants from the suspended ones.
	ada = s.addLogin(t, "new", "ada")
	s.run(t, "token", "resume", s.id(t, "bootstrap-resumed"), ada)
	s.run(t, "acme", "resume", s.id(t, "acme-resumed"), ada)
	s.createToken(t, "token-new-login", webSignerFlag, ada)
}

func recordLostPermissions(t *testing.T, s grantServer) {
	t.Helper()
	s.kubectl(t, "create", "clusterrolebinding", "bob", "--clusterrole=cluster-admin", "--user=bob")
	bob := s.addLogin(t, "bob", "bob")
	s.createToken(t, "token-not-permitted", webSignerFlag, bob)
	s.createAccount(t, "acme-not-permitted", webSignerFlag, bob)
	s.kubectl(t, "delete", "clusterrolebinding", "bob")

	// In finalGrantSigners, this signer does not allow self-renewal.
	s.run(t, "certificate", "request", "machine-not-permitted", "--signer=example.com/renewing", "--dns="+orderedName, "--approve")
	s.identifyMachine(t, "machine-not-permitted")
}

func recordChangedSigners(t *testing.T, s grantServer) {
	t.Helper()
	s.createToken(t, "token-signer-missing", "--signer=example.com/removed")
	s.createMachine(t, "machine-signer-missing", "--signer=example.com/removed")
	s.createAccount(t, "acme-signer-missing", "--signer=example.com/removed")

	// The server replaces only a CA that it has generated. A machine's certificate from such a CA would expire too soon.
	s.createAccount(t, "acme-ca-replaced", "--signer=example.com/replaced")
	s.run(t, "ca", "replace", "replaced")
}

// recordIntermediates makes three CAs intermediates of a root that later startups trust for logins.
func recordIntermediates(t *testing.T, s grantServer) {
	t.Helper()
	const days = 100 * 365
	root := offlineroot.NewValidFor(t, "Login Root", days)
	s.writeFile(t, "login-root.crt", root.PEM())
	importCA := func(ca string, flags ...string) {
		s.writeFile(t, ca+"-ca.crt", root.Sign(s.run(t, "ca", "csr", ca, "--subject=CN="+ca), days-1, offlineroot.CA))
		s.run(t, append([]string{"ca", "import", ca, ca + "-ca.crt", "login-root.crt", "--publish-for=0s"}, flags...)...)
	}

	s.createMachine(t, "machine-grants-logins", "--signer=example.com/imported", "--usage=client-auth")
	s.createAccount(t, "acme-grants-logins", "--signer=example.com/imported")
	importCA("imported")

	s.createMachine(t, "machine-logins-allowed", "--signer=example.com/allowed", "--usage=client-auth")
	importCA("allowed", "--allow-logins")

	s.createMachine(t, "machine-key-retired", "--signer=example.com/retired")
	importCA("retired")
	s.run(t, "ca", "retire", "retired", "--force")
}
