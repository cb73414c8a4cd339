// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package upgrade

import (
	"path/filepath"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

func replacedCAFixture(release string) string {
	return filepath.Join("testdata", release, "replaced-ca.zip")
}

// recordReplacedCA archives a data directory with grants from before and after a replacement of the server's own CA.
// It has no enrollment tokens or machines. They pin the new root, which setRingAge must change.
func recordReplacedCA(t *testing.T) {
	t.Helper()
	r := newGrantRecorder(t, enrollmentSigners)
	// Without bootstrapAuthFlag, the server stores no approval.
	s := startGrantServer(t, r)
	secrets := kubernetes.NewForConfigOrDie(s.env.Config).CoreV1().Secrets(metav1.NamespaceSystem)
	secret := bootstrapSecret("abcdef", "")
	_, err := secrets.Create(t.Context(), secret, metav1.CreateOptions{})
	require.NoError(t, err)
	r.writeFile(t, "bootstrap-unapproved.id", []byte("abcdef"))
	r.writeFile(t, "bootstrap-unapproved.token", []byte("abcdef."+secret.StringData["token-secret"]))
	s.stop(t)

	s = startGrantServer(t, r, bootstrapAuthFlag)
	s.createBootstrapToken(t, "bootstrap-before")
	s.createAccount(t, "acme-before", webSignerFlag)
	s.run(t, "ca", "replace", "pinnace")
	s.createBootstrapToken(t, "bootstrap-after")
	s.createAccount(t, "acme-after", webSignerFlag)

	// Once the key from the replacement is retired, the server cannot tell whether a token without an approval is older.
	s.run(t, "ca", "rotate", "pinnace", "--publish-for=0s")
	s.stop(t)
	s = startGrantServer(t, r, bootstrapAuthFlag)
	s.run(t, "ca", "retire", "pinnace", "--force")
	s.stop(t)
	pack(t, replacedCAFixture(*recordRelease), r.dir)
}

func TestReleasedReplacedCA(t *testing.T) {
	eachRelease(t, releasesWithGrantStates, func(t *testing.T, release string) {
		r := &recorder{dir: unpack(t, replacedCAFixture(release)), program: ts.Binary(t)}
		// The key must stay newer than the tokens.
		setRingAge(t, filepath.Join(r.dir, serverPKI), 0)
		s := startGrantServer(t, r, bootstrapAuthFlag)
		s.wantStates(t, map[string]string{
			"bootstrap-unapproved": "Suspended (CAReplaced)",
			"bootstrap-before":     "Withdrawn (CAReplaced)",
			"acme-before":          "Withdrawn (CAReplaced)",
			"bootstrap-after":      active,
			"acme-after":           active,
		})
		s.run(t, "token", "resume", "abcdef")
		s.wantUsable(t, "bootstrap-unapproved")
	})
}
