// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

func TestExpiredBootstrapTokensAreDeleted(t *testing.T) {
	t.Parallel()
	secrets := startRestorableServer(t, "--enable-bootstrap-token-auth").kube.CoreV1().Secrets(metav1.NamespaceSystem)
	for _, secret := range []struct {
		id, expiration string
		kind           corev1.SecretType
	}{
		{"always", "", corev1.SecretTypeBootstrapToken},
		{"future", "2200-01-01T00:00:00Z", corev1.SecretTypeBootstrapToken},
		{"opaque", "2020-01-01T00:00:00Z", corev1.SecretTypeOpaque},
		{"passed", "2020-01-01T00:00:00Z", corev1.SecretTypeBootstrapToken},
	} {
		_, err := secrets.Create(t.Context(), &corev1.Secret{
			Name: "bootstrap-token-" + secret.id, Type: secret.kind,
			StringData: map[string]string{"token-id": secret.id, "expiration": secret.expiration},
		}, metav1.CreateOptions{})
		require.NoError(t, err)
	}
	require.Eventually(t, func() error {
		list, err := secrets.List(t.Context(), metav1.ListOptions{})
		require.NoError(t, err)
		var ids []string
		for _, secret := range list.Items {
			ids = append(ids, string(secret.Data["token-id"]))
		}
		return ts.DiffError([]string{"always", "future", "opaque"}, ids)
	})
}
