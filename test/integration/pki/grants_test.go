// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/embed"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

func TestGrants(t *testing.T) {
	t.Parallel()
	dir, signers := t.TempDir(), signersFlag(t, `
authorities: [{name: devices}, {name: listed}]
signers:
- {signerName: kubernetes.io/kube-apiserver-client, authority: pinnace}
- {signerName: example.com/device, authority: devices, maxDuration: 90d}
- {signerName: example.com/renewing, authority: devices, extensions: [2.5.29.31], selfRenewal: true}
- {signerName: example.com/listed, authority: listed, crlBaseURL: "http://crl.test"}
`)
	s := start(t, &envtest.Environment{DataDir: dir, Args: []string{signers}})

	t.Run("a requested CRL URL", func(t *testing.T) {
		plain := webOrder().with(func(o *order) { o.signer = renewingSigner })
		ownURL := "http://other.test/" + s.awaitKeys(t, "devices", active)[0].ID + ".crl"
		for _, url := range []string{"http://other.test/ca.crl", ownURL} {
			other := func(o *order) { o.crlURL = url }
			_, err := s.withToken(s.createToken(t, plain)).request(t, plain.with(other))
			wantStatus(t, err, http.StatusForbidden, "requested extensions")
			s.wantNoRenewal(t, s.enroll(t, plain), http.StatusForbidden, "same extensions", other)

			m := s.mustRenew(t, s.mustRequest(t, plain.with(func(o *order) { o.crlURL = "http://crl.test/ca.crl" })))
			s.wantNoRenewal(t, m, http.StatusForbidden, "same extensions", other)
			s.wantNoRenewal(t, m, http.StatusForbidden, "same extensions", func(o *order) { o.crlURL = "" })
		}
	})
	t.Run("a requested CRL URL in the server's own form", func(t *testing.T) {
		url := "http://crl.test/" + s.awaitKeys(t, "devices", active)[0].ID + ".crl"
		m := s.mustRequest(t, webOrder().with(func(o *order) { o.signer, o.crlURL = renewingSigner, url }))
		s.wantNoRenewal(t, m, http.StatusForbidden, "same extensions", func(o *order) { o.crlURL = "" })
		s.mustRenew(t, m)
	})
	t.Run("a token ends with its creator's login", func(t *testing.T) {
		_, err := s.kube.RbacV1().ClusterRoleBindings().Create(t.Context(), &rbacv1.ClusterRoleBinding{
			Name: "ivy", Subjects: []rbacv1.Subject{{Kind: "User", Name: "ivy"}},
			RoleRef: rbacv1.RoleRef{Kind: "ClusterRole", Name: "pinnace:enrollment-token-issuer"},
		}, metav1.CreateOptions{})
		require.NoError(t, err)
		for _, reason := range []pkiv1alpha1.RevocationReason{pkiv1alpha1.ReasonSuperseded, pkiv1alpha1.ReasonPrivilegeWithdrawn} {
			login := s.issue(t, loginSigner, "ivy")
			secret, token := newToken(webOrder())
			require.Eventually(t, func() error {
				_, err := s.withCredential(login).pki.EnrollmentTokens().Create(t.Context(), token, metav1.CreateOptions{})
				return err
			})
			_, err := s.revoke(t, pkiv1alpha1.CertificateRevocationSpec{SerialNumber: login.serial(), Reason: reason})
			require.NoError(t, err)
			_, err = s.withToken(secret).request(t, webOrder())
			if reason == pkiv1alpha1.ReasonSuperseded {
				require.NoError(t, err)
			} else {
				wantStatus(t, err, http.StatusUnauthorized, "login has since been revoked")
			}
		}
	})
	t.Run("the signer's CRL URL follows a rotation", func(t *testing.T) {
		m := s.enroll(t, webOrder().with(func(o *order) { o.signer = "example.com/listed" }))
		s.patchAuthority(t, "listed", rotateNow, s.awaitKeys(t, "listed", active)[0].ID)
		key := s.awaitKeys(t, "listed", retiring, active)[1]
		renewed := s.mustRenew(t, m, func(o *order) { o.crlURL = m.CRLDistributionPoints[0] })
		require.NoError(t, ts.DiffError([]string{"http://crl.test/" + key.ID + ".crl"}, renewed.CRLDistributionPoints))
	})
	t.Run("a series that once had a compromised key", func(t *testing.T) {
		expired, copied := expiredAncestor(t, s, dir)
		copied = s.mustRenew(t, copied)
		s.mustRevoke(t, s.enroll(t, expired.order).credential)
		s.withCredential(copied.credential).wantUnauthorized(t)
		s.wantNoRenewal(t, copied, http.StatusUnauthorized, "revoked")
		s.wantRecord(t, copied.credential, pkiv1alpha1.ReasonPrivilegeWithdrawn)
	})
	t.Run("watches end with their credential", func(t *testing.T) {
		used, deleted := s.createToken(t, webOrder()), s.createToken(t, webOrder())
		m := s.withToken(used).mustRequest(t, webOrder())
		renewed := s.mustRenew(t, m)
		ends := []func(){s.withKeyOf(renewed).openWatch(t), s.withToken(used).openWatch(t), s.withToken(deleted).openWatch(t)}
		s.mustRevoke(t, m.credential)
		require.NoError(t, s.pki.EnrollmentTokens().Delete(t.Context(), deleted.Name, metav1.DeleteOptions{}))
		for _, awaitEnd := range ends {
			awaitEnd()
		}
		s.withToken(used).wantUnauthorized(t)
	})
	t.Run("the first grant limits the lifetime", func(t *testing.T) {
		file := strings.TrimPrefix(signers, "--signers-config=")
		original := string(readFile(t, file))
		setMaxDuration := func(text string, want time.Duration) {
			require.NoError(t, os.WriteFile(file, []byte(strings.Replace(original, "90d", text, 1)), 0o600))
			require.Until(t, "the signer to reload", func() bool {
				m := s.mustRequest(t, webOrder())
				return m.NotAfter.Sub(m.NotBefore).Truncate(30*time.Minute) == want
			})
		}
		const quarter = 90 * 24 * time.Hour
		first := s.enroll(t, webOrder())
		setMaxDuration("90m", 90*time.Minute)
		var got warnings
		holder := s.withKeyOf(first).config
		holder.WarningHandler = &got
		short := connect(holder).mustRequest(t, first.order)
		wantLifetime(t, short, 90*time.Minute)
		require.NoError(t, ts.DiffError(warnings{"signer example.com/device has shortened the lifetime to 95m"}, got))
		enrolledShort := s.enroll(t, webOrder().with(func(o *order) { o.seconds = new(int32(quarter.Seconds())) }))

		setMaxDuration("180d", 2*quarter)
		for _, m := range []machine{short, enrolledShort} {
			wantLifetime(t, s.mustRenew(t, m), quarter-certs.Backdate)
		}
	})
}

// startInterceptedEtcd returns the flag for an etcd that passes each unary call through intercept.
func startInterceptedEtcd(t *testing.T, intercept grpc.UnaryServerInterceptor) string {
	t.Helper()
	return "--etcd-servers=" + ts.StartEtcd(t, func(c *embed.Config) {
		c.GRPCAdditionalServerOptions = append(c.GRPCAdditionalServerOptions, grpc.ChainUnaryInterceptor(intercept))
	}).Endpoints()[0]
}

func TestTokenSurvivesLostReplies(t *testing.T) {
	t.Parallel()
	// After the next write of a token, etcd fails this many calls about tokens, beginning with that write's reply.
	var toLose, losing atomic.Int32
	s := start(t, &envtest.Environment{Args: []string{startInterceptedEtcd(t,
		func(ctx context.Context, call any, _ *grpc.UnaryServerInfo, handle grpc.UnaryHandler) (any, error) {
			response, err := handle(ctx, call)
			if !strings.Contains(fmt.Sprint(call), "/enrollmenttokens/") {
				return response, err
			}
			if _, isWrite := call.(*etcdserverpb.TxnRequest); isWrite {
				losing.Add(toLose.Swap(0))
			}
			if losing.Load() > 0 {
				losing.Add(-1)
				return nil, status.Error(codes.Unknown, "the reply was lost")
			}
			return response, err
		})}})
	s.awaitKeys(t, "pinnace-serving", active)
	for lost, wantCode := range map[int32]int32{1: 0, 100: http.StatusServiceUnavailable} {
		o := webOrder().with(func(o *order) { o.signer, o.key = servingSigner, generateKey(t) })
		holder, before := s.withToken(s.createToken(t, o)), s.countRecords(t)
		toLose.Store(lost)
		if _, err := holder.request(t, o); wantCode == 0 {
			require.NoError(t, err)
		} else {
			wantStatus(t, err, wantCode, "repeat the request")
		}
		losing.Store(0)
		s.mustRenew(t, holder.mustRequest(t, o))
		require.NoError(t, ts.DiffError(before+2, s.countRecords(t)))
	}

	t.Run("concurrent requests for one key", func(t *testing.T) {
		o := webOrder().with(func(o *order) { o.signer, o.key = servingSigner, generateKey(t) })
		holder, serials := s.withToken(s.createToken(t, o)), make([]string, 8)
		var wg sync.WaitGroup
		for i := range serials {
			wg.Go(func() {
				if m, err := holder.request(t, o); err != nil {
					t.Error(err)
				} else {
					serials[i] = m.serial()
				}
			})
		}
		wg.Wait()
		if len(slices.Compact(serials)) != 1 {
			t.Errorf("got the certificates %q, want one", serials)
		}
	})
}

// Blocking the lists of records stands in for more records than one request can read.
func TestRevocationListsNoRecords(t *testing.T) {
	t.Parallel()
	var blocked atomic.Bool
	args := []string{"--request-timeout=10s", startInterceptedEtcd(t,
		func(ctx context.Context, call any, _ *grpc.UnaryServerInfo, handle grpc.UnaryHandler) (any, error) {
			if r, ok := call.(*etcdserverpb.RangeRequest); ok && blocked.Load() && !r.CountOnly && bytes.Contains(r.RangeEnd, []byte("issuedcertificates")) {
				return nil, status.Error(codes.Unknown, "lists are blocked")
			}
			return handle(ctx, call)
		})}
	dir := t.TempDir()
	process := ts.StartProcess(t, dir, args...)
	s := connect(process.Config)
	s.awaitKeys(t, "pinnace", active)
	first, second, unrelated := s.enroll(t, loginOrder()), s.enroll(t, loginOrder()), s.enroll(t, loginOrder())
	firstCopy, secondCopy := s.mustRenew(t, first), s.mustRenew(t, second)
	wantEnded := func(m machine) {
		t.Helper()
		s.withCredential(m.credential).wantUnauthorized(t)
		s.wantNoRenewal(t, m, http.StatusUnauthorized, "revoked")
		require.NoError(t, s.withCredential(s.mustRenew(t, unrelated).credential).login(t.Context()))
	}

	blocked.Store(true)
	s.mustRevoke(t, first.credential)
	wantEnded(firstCopy)
	s.wantRecord(t, firstCopy.credential, pkiv1alpha1.ReasonPrivilegeWithdrawn)

	// After a restart, the index cannot load. The series ends at once, and its revocation is completed later.
	require.NoError(t, process.Stop(t, syscall.SIGTERM))
	s = connect(ts.StartProcess(t, dir, args...).Config)
	_, err := s.revoke(t, spec{Certificate: string(second.certPEM), Reason: pkiv1alpha1.ReasonKeyCompromise})
	wantStatus(t, err, http.StatusServiceUnavailable, "once it has indexed its records")
	wantEnded(secondCopy)
	blocked.Store(false)
	require.Until(t, "the renewal to be on the CRL", func() bool { return onCRL(t, s.crls(t, "pinnace"), secondCopy.credential) })
}

func TestReplacingTheServersCAEndsTokens(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	s, o := start(t, &envtest.Environment{DataDir: dir}), webOrder().with(func(o *order) { o.signer = servingSigner })
	before := s.createToken(t, o)
	s.patchAuthority(t, "pinnace", replaceNow, s.awaitKeys(t, "pinnace", active)[0].ID)
	require.Eventually(t, func() error {
		config, err := clientcmd.BuildConfigFromFlags("", filepath.Join(dir, "admin.kubeconfig"))
		if err != nil || bytes.Equal(config.CAData, s.config.CAData) {
			return errors.Join(err, errors.New("the kubeconfig has no new root"))
		}
		if err = connect(config).login(t.Context()); err == nil {
			s = connect(config)
		}
		return err
	})
	after := s.createToken(t, o)
	token, err := s.pki.EnrollmentTokens().Get(t.Context(), after.Name, metav1.GetOptions{})
	require.NoError(t, err)
	patch, err := json.Marshal(map[string]metav1.ObjectMeta{"metadata": {Annotations: token.Annotations}})
	require.NoError(t, err)
	_, err = s.pki.EnrollmentTokens().Patch(t.Context(), before.Name, types.MergePatchType, patch, metav1.PatchOptions{})
	require.NoError(t, err)
	_, err = s.withToken(before).request(t, o)
	wantStatus(t, err, http.StatusUnauthorized, "CA was replaced")
	s.withToken(after).mustRequest(t, o)
}
