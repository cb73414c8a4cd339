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

// withBootstrapToken creates a bootstrap token, and waits until the server accepts it.
func (s server) withBootstrapToken(t *testing.T) server {
	t.Helper()
	_, err := s.kube.CoreV1().Secrets(metav1.NamespaceSystem).Create(t.Context(), &corev1.Secret{
		Name: "bootstrap-token-abcdef", Type: corev1.SecretTypeBootstrapToken,
		StringData: map[string]string{"token-id": "abcdef", "token-secret": "0123456789abcdef", "usage-bootstrap-authentication": "true"},
	}, metav1.CreateOptions{})
	require.NoError(t, err)
	kubelet := connect(ts.WithToken(s.config, "abcdef.0123456789abcdef"))
	require.Eventually(t, func() error { return kubelet.login(t.Context()) })
	return kubelet
}
