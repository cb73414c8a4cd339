// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"regexp"
	"strings"
	"testing"
	"time"

	rbacv1 "k8s.io/api/rbac/v1"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

func TestRevokingAStolenLoginCountsWhatItsUserEnrolled(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.allow(t, "thieves", rbacv1.PolicyRule{APIGroups: []string{"*"}, Resources: []string{"*"}, Verbs: []string{"*"}})
	login := s.mustRequest(t, loginOrder().with(func(o *order) { o.subject = "CN=o'neil $HOME,O=thieves" })).credential
	thief := s.withCredential(login)
	second, host := thief.enroll(t, loginOrder()), thief.enroll(t, webOrder())
	s.mustRevoke(t, thief.enroll(t, webOrder()).credential)

	for _, result := range []string{"Revoked certificate", "already revoked"} {
		output := s.succeeds(t, "certificate revoke --reason=keyCompromise "+login.serial(), result, "2 certificates")
		command := regexp.MustCompile(`pinnace certificate list .*`).FindString(output)
		listed := runOnMachine(t, command+" --kubeconfig="+s.kubeconfig())
		wantMessages(t, listed, second.serial(), host.serial())
		require.NoError(t, ts.DiffError(3, strings.Count(listed, "\n")))
	}
	if output := s.succeeds(t, "certificate revoke --reason=keyCompromise "+host.serial()); strings.Contains(output, "--requester") {
		t.Errorf("a host is treated as a user: %s", output)
	}

	// A machine in its grace period has no valid certificate, but can get one.
	expired := s.as("grace", "staff").enroll(t, webOrder().with(func(o *order) { o.seconds = new(int32(time.Hour.Seconds())) }))
	s.shifted(expired.certPEM, devicesDir, -3*day)
	login = s.mustRequest(t, loginOrder().with(func(o *order) { o.subject = "CN=grace" })).credential
	output := s.succeeds(t, "certificate revoke --reason=keyCompromise "+login.serial(), "1 certificate ")
	command := regexp.MustCompile(`certificate list .*`).FindString(output)
	s.succeeds(t, command, expired.serial(), "Expired")
}

func TestUserNameIsNoTargetOfARevocation(t *testing.T) {
	t.Parallel()
	s := startRestorableServer(t)
	for _, user := range []string{"ada", "bob", "ada.lovelace", "ada@example.test", "Ed"} {
		s.fails(t, "certificate revoke "+user, `"`+user+`" is neither`, "certificate list --common-name=USER")
	}
	s.fails(t, "certificate list --common-name=", "empty")
}
