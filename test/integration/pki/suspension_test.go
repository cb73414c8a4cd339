// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

func (s server) wantMetric(t *testing.T, sample string) {
	t.Helper()
	if metrics, err := s.get(t, "/metrics"); !strings.Contains(string(metrics), "\n"+sample+"\n") {
		t.Errorf("the metrics lack %s: %v", sample, err)
	}
}

func TestRevokedAdministratorResumesCredentials(t *testing.T) {
	t.Parallel()
	l := &acmeListeners{}
	s := startRestorableServer(t, l.flags(t)...)
	account, credential := s.newAccount(t, l, webCredential())
	for range 2 {
		s.succeeds(t, "certificate revoke "+writeFile(t, readFile(t, s.dir, "admin.kubeconfig")), "are suspended", credential.name)
		s.kill(t)
		s.start(t)
		require.Eventually(t, func() error {
			config, err := clientcmd.BuildConfigFromFlags("", filepath.Join(s.dir, "admin.kubeconfig"))
			require.NoError(t, err)
			s.server = connect(config)
			return s.login(t.Context())
		})
		require.NoError(t, errorOf(account.Send(t.Context(), http.MethodHead, acmeURL+"/new-nonce", nil)))
		wantNoOrder(t, account, "serverInternal", "login has since been revoked")
		s.succeeds(t, "acme list", "Suspended (CreatorRevoked)")
		s.fails(t, "doctor", credential.name)
		s.wantMetric(t, `pinnace_grants{kind="acme_credential",reason="CreatorRevoked",state="Suspended"} 1`)

		s.succeeds(t, "acme resume --all", "Resumed credential "+credential.name)
		mustOrder(t, account)
		s.succeeds(t, "doctor", "no grant is suspended")
	}
}

func TestGrantsStaySuspendedUntilApproved(t *testing.T) {
	t.Parallel()
	s, ctx := newSite(t), t.Context()
	patch := func(as server, content string) error {
		return errorOf(as.pki.ACMECredentials().Patch(ctx, s.credential.name, types.MergePatchType, []byte(content), metav1.PatchOptions{}))
	}
	s.allow(t, "editors", rbacv1.PolicyRule{APIGroups: []string{"*"}, Resources: []string{"acmecredentials"}, Verbs: []string{"*"}})
	editor := s.as("eve", "editors")

	// A certificate that only has the creator's name is not her login.
	s.mustRevoke(t, s.mustRequest(t, loginOrder().with(func(o *order) { o.signer, o.subject = deviceSigner, "CN=ada" })).credential)
	mustOrder(t, s.account)

	wantStatus(t, patch(editor, `{"spec": {"names": [".test"]}}`), http.StatusForbidden, "may not approve")
	s.succeeds(t, "acme update "+s.credential.name+" web.test 10.0.0.1 shop.test", "*.web.test, 10.0.0.0/8 no longer renews")
	require.NoError(t, errorOf(viaACME(t, s.account, order{sans: []string{"DNS:shop.test"}})))
	wantProblem(t, errorOf(s.account.Order(ctx, "a.web.test")), "rejectedIdentifier", "")

	// She still knows the secret, although another user has changed the names.
	s.succeeds(t, "certificate revoke --reason=superseded "+s.creator.serial())
	revocation, err := s.revoke(t, spec{SerialNumber: s.creator.serial()})
	require.NoError(t, err)
	later, _ := s.withCredential(s.newLogin()).newAccount(t, s.acme, webCredential())
	mustOrder(t, later)

	wantStatus(t, patch(editor, `{"metadata": {"annotations": {"pki.pinnace.dev/resume": "1"}}}`), http.StatusForbidden, "may not approve")
	require.NoError(t, patch(editor, fmt.Sprintf(`{"metadata": {"annotations": {"pki.pinnace.dev/approval": %q}}}`, `{"users": ["eve"]}`)))
	s.fails(t, "acme update "+s.credential.name+" web.test", "login has since been revoked")
	wantNoOrder(t, s.account, "serverInternal", "login has since been revoked")
	s.succeeds(t, "token list", "Withdrawn (CreatorRevoked)", "Suspended (CreatorRevoked)")

	s.restart(func() { s.ahead = 2 * time.Hour })
	wantStatus(t, s.pki.CertificateRevocations().Delete(ctx, revocation.Name, metav1.DeleteOptions{}), http.StatusConflict, s.credential.name)
	s.succeeds(t, "acme resume "+s.credential.name)
	require.NoError(t, s.pki.CertificateRevocations().Delete(ctx, revocation.Name, metav1.DeleteOptions{}))
}

func TestGrantsDoNotWidenAfterARestore(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	stolen := s.enroll(t, webOrder())
	var wider []machine
	var renewedByThief machine
	s.loseData(func() {
		for _, change := range []func(*order){
			func(o *order) { o.sans = []string{"DNS:other.test"} }, func(o *order) { o.seconds = nil },
			func(o *order) { o.usages = usages{"digital signature", "client auth"} }, func(o *order) { o.signer = servingSigner },
		} {
			wider = append(wider, s.mustRequest(t, s.machine.order.with(change)))
		}
		renewedByThief = s.mustRenew(t, stolen, func(o *order) { o.key = stolen.order.key })
		s.renewWithSameKey()
	})
	s.succeeds(t, "certificate revoke "+stolen.serial())
	s.succeeds(t, "certificate resume-renewals")
	for _, m := range wider {
		s.wantNoRenewal(t, m, http.StatusUnauthorized, "has no record")
	}
	s.wantNoRenewal(t, renewedByThief, http.StatusUnauthorized, "revoked")

	// Revoking the series reaches the certificate whose record was lost.
	s.succeeds(t, "certificate revoke "+s.mustRenew(t, s.machine).serial(), s.machine.serial())
}

func TestCleanupSkipsAnUnreadableRecord(t *testing.T) {
	t.Parallel()
	etcd := ts.StartEtcd(t)
	const prefix = "/registry/pki.pinnace.dev/issuedcertificates/"
	require.NoError(t, errorOf(etcd.Put(t.Context(), prefix+"01", "k8s:enc:secretbox:v1:dropped:x")))
	s := startRestorableServer(t, "--certificate-record-retention=0", "--etcd-servers="+etcd.Endpoints()[0])
	expired := &pkiv1alpha1.IssuedCertificate{Name: "02", Spec: pkiv1alpha1.IssuedCertificateSpec{SerialNumber: "02"}}
	require.NoError(t, errorOf(s.pki.IssuedCertificates().Create(t.Context(), expired, metav1.CreateOptions{})))
	require.Until(t, "the cleanup", func() bool {
		response, err := etcd.Get(t.Context(), prefix+"02")
		return err == nil && response.Count == 0
	})
	// A rotation reads all records too.
	s.patchAuthority(t, "pinnace-serving", rotateNow, s.awaitKeys(t, "pinnace-serving", active)[0].ID)
	s.awaitKeys(t, "pinnace-serving", retiring, active)
	s.kill(t)
	wantMessages(t, s.process.Stderr.String(), `record="01"`)
}
