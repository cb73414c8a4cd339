// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package upgrade

import (
	"maps"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

func grantsFixture(release string) string { return filepath.Join("testdata", release, "grants.zip") }

var grantObjects = snapshot{
	resources: []string{
		"secrets", "enrollmenttokens.pki.pinnace.dev", "acmecredentials.pki.pinnace.dev", "acmeaccounts.pki.pinnace.dev",
		"issuedcertificates.pki.pinnace.dev", "certificaterevocations.pki.pinnace.dev",
	},
	// extendExpiration changes the first two, and a release may reword messages.
	ignoredFields: []string{"metadata.resourceVersion", "spec.expirationTime", "status.grant.message"},
}

// releasedStates has every grant that recordGrants creates.
var releasedStates = map[string]string{
	"token-active":          active,
	"token-new-login":       active,
	"token-not-permitted":   "Suspended (NotPermitted)",
	"token-signer-missing":  "Suspended (SignerMissing)",
	"token-creator-revoked": "Withdrawn (CreatorRevoked)",

	"bootstrap-active":          active,
	"bootstrap-resumed":         active,
	"bootstrap-creator-revoked": "Suspended (CreatorRevoked)",

	"machine-active":          active,
	"machine-creator-revoked": active,
	"machine-restored":        active,
	"machine-record-lost":     active,
	"machine-logins-allowed":  active,
	"machine-not-permitted":   "Suspended (NotPermitted)",
	"machine-signer-missing":  "Suspended (SignerMissing)",
	"machine-grants-logins":   "Suspended (GrantsLogins)",
	"machine-revoked":         "Withdrawn (Revoked)",
	"machine-key-retired":     "Withdrawn",

	"acme-active":          active,
	"acme-resumed":         active,
	"acme-restored":        active,
	"acme-resumed-in-hold": active,
	"acme-creator-revoked": "Suspended (CreatorRevoked)",
	"acme-not-permitted":   "Suspended (NotPermitted)",
	"acme-signer-missing":  "Suspended (SignerMissing)",
	"acme-grants-logins":   "Suspended (GrantsLogins)",
	"acme-ca-replaced":     "Withdrawn (CAReplaced)",
}

func (r *recorder) loginRootFlag() string {
	return "--client-ca-file=" + filepath.Join(r.dir, "login-root.crt")
}

func (r *recorder) encryptionFlag() string {
	return "--encryption-provider-config=" + filepath.Join(r.dir, "encryption.yaml")
}

// unpackGrants makes one of the fixture's data directories the current one.
func unpackGrants(t *testing.T, release, dataDir string) *recorder {
	t.Helper()
	r := &recorder{dir: unpack(t, grantsFixture(release)), program: ts.Binary(t)}
	if dataDir != "data" {
		require.NoError(t, os.RemoveAll(filepath.Join(r.dir, "data")))
		require.NoError(t, os.Rename(filepath.Join(r.dir, dataDir), filepath.Join(r.dir, "data")))
	}
	r.extendExpiration(t, "enrollmenttokens")
	r.extendExpiration(t, "acmecredentials")
	// The server has generated this CA's key, with the default lifetime.
	setRingAge(t, filepath.Join(r.dir, serverPKI, "authorities", "replaced"), time.Hour)
	return r
}

// statesWith returns releasedStates with another state for some grants.
func statesWith(state string, names ...string) map[string]string {
	states := maps.Clone(releasedStates)
	for _, name := range names {
		states[name] = state
	}
	return states
}

func (s grantServer) wantStates(t *testing.T, want map[string]string) {
	t.Helper()
	if diff := cmp.Diff(want, s.states(t)); diff != "" {
		t.Errorf("states (-want +got):\n%s", diff)
	}
}

func (s grantServer) wantUsable(t *testing.T, names ...string) {
	t.Helper()
	for _, name := range names {
		if err := s.use(t, name); err != nil {
			t.Errorf("using %s: %v", name, err)
		}
	}
}

func TestReleasedGrants(t *testing.T) {
	eachRelease(t, releasesWithGrantStates, func(t *testing.T, release string) {
		r := unpackGrants(t, release, "data")
		s := startGrantServer(t, r, bootstrapAuthFlag, r.loginRootFlag(), r.encryptionFlag())
		grantObjects.check(t, s.env.Config, readFile(t, r.dir, "objects.json"))
		s.wantStates(t, releasedStates)

		s.run(t, "token", "resume", s.id(t, "bootstrap-creator-revoked"))
		s.run(t, "acme", "resume", s.id(t, "acme-creator-revoked"), s.id(t, "acme-not-permitted"))
		s.wantUsable(t, "bootstrap-creator-revoked", "acme-creator-revoked", "acme-not-permitted")
	})
}

func TestReleasedGrantsOnHold(t *testing.T) {
	eachRelease(t, releasesWithGrantStates, func(t *testing.T, release string) {
		r := unpackGrants(t, release, "held")
		s := startGrantServer(t, r, bootstrapAuthFlag, r.loginRootFlag(), r.encryptionFlag())
		restored := []string{"machine-restored", "machine-record-lost", "acme-restored"}
		s.wantStates(t, statesWith("Suspended (Restored)", restored...))

		s.run(t, "certificate", "resume-renewals")
		s.wantUsable(t, restored...)
	})
}

// Without the encryption key, the server cannot tell whose login a revocation has ended. Machines do not depend on their creator.
func TestReleasedGrantsWithUnreadableRevocation(t *testing.T) {
	eachRelease(t, releasesWithGrantStates, func(t *testing.T, release string) {
		r := unpackGrants(t, release, "data")
		s := startGrantServer(t, r, bootstrapAuthFlag, r.loginRootFlag())
		s.wantStates(t, statesWith("Suspended (RevocationUnreadable)",
			"token-active", "token-new-login", "token-not-permitted", "token-signer-missing", "bootstrap-active", "bootstrap-resumed",
			"acme-active", "acme-resumed", "acme-restored", "acme-resumed-in-hold",
			"acme-not-permitted", "acme-signer-missing", "acme-grants-logins"))
	})
}
