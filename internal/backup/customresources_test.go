// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestRestoreRollsBackCustomResourcesThatLookLikeTrustObjects(t *testing.T) {
	t.Parallel()
	const (
		definitions = "/r/apiextensions.k8s.io/customresourcedefinitions/"
		object      = "k8s\x00"
		revocation  = "/r/pki.pinnace.dev/certificaterevocations/01"
	)
	source := newDatabase(t, map[string]string{"/r/secrets/a/b": object})
	target := newDatabase(t, map[string]string{
		definitions + "issuedcertificates.pki.example.com": object, "/r/pki.example.com/issuedcertificates/a": object,
		definitions + "widgets.example.com": object, "/r/example.com/widgets/clustertrustbundles/a:pinnace": "pki.pinnace.dev/authority" + object,
		definitions + "certificaterevocations.pki.pinnace.dev": object, revocation: object,
	})
	ensurePKI(t, target)
	require.NoError(t, ringDir(source, "pinnace").Save(t.Context(), loadRing(t, target, "pinnace")))
	restoreFrom(t, source, target)
	wantValues(t, target, map[string]string{"/r/secrets/a/b": object, revocation: object})
}
