// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"go.etcd.io/etcd/server/v3/embed"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

func configMap(name string, size int) *corev1.ConfigMap {
	return &corev1.ConfigMap{Name: name, BinaryData: map[string][]byte{"data": make([]byte, size)}}
}

// protobufClient returns a client that uses protobuf, which is much faster than JSON for large objects.
func protobufClient(config *rest.Config) kubernetes.Interface {
	config = rest.CopyConfig(config)
	config.ContentType, config.DisableCompression = runtime.ContentTypeProtobuf, true
	return kubernetes.NewForConfigOrDie(config)
}

func wantInsufficientStorage(t *testing.T, err error, limit string) {
	t.Helper()
	if status, ok := errors.AsType[*apierrors.StatusError](err); !ok || status.Status().Code != http.StatusInsufficientStorage || !strings.Contains(err.Error(), limit) {
		t.Fatalf("got %v, want 507 with %q", err, limit)
	}
}

func TestFullDatabase(t *testing.T) {
	t.Parallel()
	require.FullRun(t)
	for name, flag := range map[string]func(*testing.T) string{
		"embedded": func(*testing.T) string { return "--etcd-quota-bytes=16777216" },
		"external": func(t *testing.T) string {
			return "--etcd-servers=" + ts.StartEtcd(t, func(c *embed.Config) { c.QuotaBackendBytes = 32 << 20 }).Endpoints()[0]
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ctx, s := t.Context(), connect(ts.StartProcess(t, t.TempDir(), flag(t)).Config)
			alice := s.issue(t, loginSigner, "alice")
			namespaces, configMaps, leases := s.kube.CoreV1().Namespaces(), protobufClient(s.config).CoreV1().ConfigMaps("full"), s.kube.CoordinationV1().Leases("full")
			_, err := namespaces.Create(ctx, &corev1.Namespace{Name: "full"}, metav1.CreateOptions{})
			require.NoError(t, err)
			lease, err := leases.Create(ctx, &coordinationv1.Lease{Name: "leader"}, metav1.CreateOptions{})
			require.NoError(t, err)
			held := configMap("held", 900_000)
			held.Finalizers = []string{"example.com/a", "example.com/b"}
			held, err = configMaps.Create(ctx, held, metav1.CreateOptions{})
			require.NoError(t, err)

			// The old revisions from these updates would exceed the quota, so the server must compact them.
			for range 40 {
				held.BinaryData["data"][0]++
				held, err = configMaps.Update(ctx, held, metav1.UpdateOptions{})
				require.NoError(t, err)
			}

			for _, size := range []int{900_000, 100_000} {
				var err error
				for i := 0; err == nil && i < 1000; i++ {
					_, err = configMaps.Create(ctx, configMap(fmt.Sprintf("fill-%d-%d", size, i), size), metav1.CreateOptions{})
				}
				wantInsufficientStorage(t, err, "etcd quota")
			}

			s.mustRevoke(t, alice)
			s.withCredential(alice).wantUnauthorized(t)
			record, err := s.pki.IssuedCertificates().Get(ctx, alice.serial(), metav1.GetOptions{})
			require.NoError(t, err)
			if record.Status.RevocationTime == nil {
				t.Error("the IssuedCertificate is not marked as revoked")
			}
			keys := s.awaitKeys(t, "pinnace-serving", active)
			s.patchAuthority(t, "pinnace-serving", rotateLater, keys[0].ID)
			s.awaitKeys(t, "pinnace-serving", active, pending)
			lease.Spec.HolderIdentity = new("new-leader")
			_, err = leases.Update(ctx, lease, metav1.UpdateOptions{})
			require.NoError(t, err)

			require.NoError(t, configMaps.Delete(ctx, "held", metav1.DeleteOptions{}))
			_, err = configMaps.Patch(ctx, "held", types.MergePatchType, []byte(`{"metadata":{"finalizers":["example.com/b"]}}`), metav1.PatchOptions{})
			require.NoError(t, err)
			require.NoError(t, namespaces.Delete(ctx, "full", metav1.DeleteOptions{}))
			_, err = configMaps.Patch(ctx, "held", types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`), metav1.PatchOptions{})
			require.NoError(t, err)
			require.Eventually(t, func() error {
				if _, err := namespaces.Get(ctx, "full", metav1.GetOptions{}); !apierrors.IsNotFound(err) {
					return fmt.Errorf("want 404 for the namespace, got: %w", err)
				}
				return nil
			})
			_, err = s.kube.CoreV1().ConfigMaps("default").Create(ctx, configMap("resumed", 1_000_000), metav1.CreateOptions{})
			require.NoError(t, err)
		})
	}
}
