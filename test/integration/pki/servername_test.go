// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"bytes"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"
	flowcontrolv1 "k8s.io/api/flowcontrol/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apiserver/pkg/authentication/user"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

func TestLoginWithTheServersNameIsNotExempt(t *testing.T) {
	t.Parallel()
	log := filepath.Join(t.TempDir(), "audit.log")
	s := startRestorableServer(t, "--audit-log-path="+log)
	s.allow(t, "ops", rbacv1.PolicyRule{APIGroups: []string{""}, Resources: []string{"secrets"}, Verbs: []string{"list"}})
	login := s.mustRequest(t, loginOrder().with(func(o *order) { o.subject = "CN=" + user.APIServerUser + ",O=ops" }))

	read := ts.Get("/api/v1/namespaces/default/secrets")
	read.Config = s.withCredential(login.credential).config
	response := ts.MustSend(t, read)
	if diff := cmp.Diff("lists", response.Header.Get(flowcontrolv1.ResponseHeaderMatchedPriorityLevelConfigurationUID)); diff != "" {
		t.Errorf("priority level (-want +got):\n%s", diff)
	}
	require.Until(t, "the read to be audited", func() bool {
		return bytes.Contains(readFile(t, log), []byte(response.Header.Get("Audit-Id")))
	})
}
