// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"net/http"
	"strings"
	"testing"

	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/pinnace-io/pinnace/internal/testing/acmeclient"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

// bindUser makes a user an administrator, and returns a function that undoes that.
func (s *restorableServer) bindUser(t *testing.T, name string) (unbind func()) {
	t.Helper()
	isAllowed := func() bool {
		return errorOf(s.as(name).pki.ACMECredentials().List(t.Context(), metav1.ListOptions{})) == nil
	}
	require.NoError(t, errorOf(s.kube.RbacV1().ClusterRoleBindings().Create(t.Context(), &rbacv1.ClusterRoleBinding{
		Name: name, RoleRef: rbacv1.RoleRef{Kind: "ClusterRole", Name: "cluster-admin"},
		Subjects: []rbacv1.Subject{{Kind: "User", Name: name}},
	}, metav1.CreateOptions{})))
	require.Until(t, "the binding", isAllowed)
	return func() {
		require.NoError(t, s.kube.RbacV1().ClusterRoleBindings().Delete(t.Context(), name, metav1.DeleteOptions{}))
		require.Until(t, "the removal of the binding", func() bool { return !isAllowed() })
	}
}

func (s server) wantCreator(t *testing.T, credential acmeCredential, want string) {
	t.Helper()
	stored, err := s.pki.ACMECredentials().Get(t.Context(), credential.name, metav1.GetOptions{})
	require.NoError(t, err)
	if got := stored.Status.Creator.Username; got != want {
		t.Errorf("the creator of %s is %q, want %q", credential.name, got, want)
	}
}

// refreshNonces replaces the nonces that a restart has made invalid.
func refreshNonces(t *testing.T, accounts ...*acmeclient.Client) {
	t.Helper()
	for _, account := range accounts {
		require.NoError(t, errorOf(account.Send(t.Context(), http.MethodHead, acmeURL+"/new-nonce", nil)))
	}
}

// restoreOnNewDisk replaces the server with one that has only an archive.
func (s *restorableServer) restoreOnNewDisk(t *testing.T, archive string) {
	t.Helper()
	s.kill(t)
	s.dir = t.TempDir()
	s.run(t, "restore", archive)
	s.start(t)
}

func TestBulkResumeLiftsOneCause(t *testing.T) {
	t.Parallel()
	require.FullRun(t)
	for _, command := range []string{"acme resume --all", "certificate resume-renewals"} {
		t.Run(command, func(t *testing.T) {
			t.Parallel()
			l := &acmeListeners{}
			s := startRestorableServer(t, l.flags(t)...)
			s.bindUser(t, "ada")
			unbindBob := s.bindUser(t, "bob")
			s.bindUser(t, "eve")
			eve := s.issue(t, loginSigner, "eve")
			honest, ofAda := s.as("ada").newAccount(t, l, webCredential())
			demoted, ofBob := s.as("bob").newAccount(t, l, webCredential())
			stolen, ofEve := s.withCredential(eve).newAccount(t, l, webCredential())
			unbindBob()
			s.restoreOnNewDisk(t, s.backUp(t))
			s.mustRevoke(t, eve)
			refreshNonces(t, honest, demoted, stolen)
			s.succeeds(t, "acme list", "Suspended (Restored, NotPermitted)", "Suspended (CreatorRevoked, Restored)")

			remaining := []string{ofBob.name + " stays Suspended (NotPermitted)", ofEve.name + " stays Suspended (CreatorRevoked)"}
			s.succeeds(t, command, append(remaining, "Resumed credential "+ofAda.name)...)
			s.fails(t, "acme resume --all", append(remaining, "nothing was resumed")...)
			s.succeeds(t, "certificate resume-renewals", remaining...)
			mustOrder(t, honest)
			wantNoOrder(t, demoted, "unauthorized", "lost a permission")
			wantNoOrder(t, stolen, "serverInternal", "login has since been revoked")
			s.wantCreator(t, ofAda, "ada")
			s.wantCreator(t, ofBob, "bob")

			// Only its own user lifts a revocation in bulk, and the next one suspends the credential again.
			s.succeeds(t, "acme resume --all --as=eve", "Resumed credential "+ofEve.name, remaining[0])
			mustOrder(t, stolen)
			s.mustRevoke(t, s.issue(t, loginSigner, "eve"))
			wantNoOrder(t, stolen, "serverInternal", "login has since been revoked")

			s.succeeds(t, "acme resume "+ofBob.name, `over from user "bob"`)
			mustOrder(t, demoted)
		})
	}
}

func TestBulkResumeRefusesTwoCauses(t *testing.T) {
	t.Parallel()
	l := &acmeListeners{}
	s := startRestorableServer(t, l.flags(t)...)
	s.bindUser(t, "ada")
	account, _ := s.as("ada").newAccount(t, l, webCredential())
	s.mustRevoke(t, s.issue(t, loginSigner, "ada"))
	s.restoreOnNewDisk(t, s.backUp(t))
	refreshNonces(t, account)
	s.fails(t, "acme resume --all --as=ada", "lifts one cause")
	s.succeeds(t, "certificate resume-renewals")
	wantNoOrder(t, account, "serverInternal", "login has since been revoked")
	s.succeeds(t, "acme resume --all --as=ada")
	mustOrder(t, account)
}

func TestTakeoverPassesATrial(t *testing.T) {
	t.Parallel()
	l := &acmeListeners{}
	s := startRestorableServer(t, append(l.flags(t), signersFlag(t, `
authorities: [{name: pinnace-serving}]
signers:
- {signerName: pinnace.dev/serving, authority: pinnace-serving}
- signerName: example.com/device
  authority: pinnace-serving
  rules:
  - {name: members, expression: "'web' in request.groups"}
  - {name: common-name, expression: "!('cn.test' in csr.dnsNames) || csr.subject.commonName != ''"}
`))...)
	unbind := s.bindUser(t, "ada")
	s.bindUser(t, "bob")
	spec := webCredential()
	spec.SignerName = deviceSigner
	spec.Names = append(spec.Names, "cn.test")
	account, credential := s.as("ada", "web").newAccount(t, l, spec)
	mustOrder(t, account)

	unbind()
	s.fails(t, "acme resume "+credential.name, "keeps its creator", "members")
	s.fails(t, "acme update "+credential.name+" web.test", "keeps its creator", "members")
	s.wantCreator(t, credential, "ada")
	s.succeeds(t, "acme list", "Suspended (NotPermitted)")

	// A rule that depends on the client's CSR refuses the trial for any creator.
	output := s.succeeds(t, "acme resume --as=bob --as-group=web "+credential.name, "a trial request for cn.test")
	require.NoError(t, ts.DiffError(1, strings.Count(output, "a trial request")))
	s.wantCreator(t, credential, "bob")
	mustOrder(t, account)
}

func TestTakeoverPassesAdmission(t *testing.T) {
	t.Parallel()
	l := &acmeListeners{}
	s, hooks := startWithWebhooks(t, l.flags(t)...)
	s.allow(t, "staff", rbacv1.PolicyRule{APIGroups: []string{"*"}, Resources: []string{"*"}, Verbs: []string{"*"}})
	_, credential := s.newAccount(t, l, webCredential())
	hooks.locked(func() { hooks.refuse[""] = func(r review) bool { return r.user == "bob" } })
	takeOver := func(user string) error {
		patch := []byte(`{"metadata": {"annotations": {"pki.pinnace.dev/resume": "1"}}}`)
		credentials := s.as(user, "staff").pki.ACMECredentials()
		return errorOf(credentials.Patch(t.Context(), credential.name, types.MergePatchType, patch, metav1.PatchOptions{}))
	}
	require.NoError(t, takeOver("ada"))
	wantStatus(t, takeOver("bob"), http.StatusForbidden, webhookRefusal)
	s.wantCreator(t, credential, "ada")
}
