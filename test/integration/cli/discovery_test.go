// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package cli

import (
	"testing"

	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

func TestCRDsDoNotMisleadCommands(t *testing.T) {
	t.Parallel()
	s := adminOf(t, t.TempDir())
	ts.StartProcess(t, s.dir, withCustomResources)
	_, enroll := s.createToken("@web", "--dns=web.test")
	s.machine().ok(enroll, "^Issued")
	s.createCRD("certificatesigningrequests", "certificates.example.com", "null", "v1")
	s.createCRD("certificateauthorities", "pki.example.com", "null", "v1alpha1")
	s.createCRD("apiservices", "apiregistration.k8s.io", "null", "v1")

	s.machine().ok("certificate renew @web --force", "Renewed")
	for _, flag := range []string{"", " --api-group=certificates.k8s.io"} {
		s.ok("token create --dns=db.test"+flag, "Created")
		s.ok("certificate list"+flag, "web.test")
	}
	s.fails("ca list --api-group=certificates.example.com", "must be a group that serves CSRs")
	s.ok("certificate revoke @web.crt", "Revoked")
	s.ok("ca replace pinnace-serving", "Tokens still work")
	s.ok("ca replace --all", "Enroll their machines again.*All tokens end")
}
