// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/authentication/authenticator"
	"k8s.io/client-go/kubernetes"

	"github.com/pinnace-io/pinnace/internal/authn/bootstraptoken"
	"github.com/pinnace-io/pinnace/internal/authz/rbac"
)

// bootstrapTokens returns the authenticator for bootstrap tokens, or nil if they are disabled.
func (m standaloneMode) bootstrapTokens(client kubernetes.Interface) authenticator.Token {
	if !m.options.Authentication.BootstrapTokens {
		return nil
	}
	if m.certificates == nil {
		return bootstraptoken.NewAuthenticator(client.CoreV1(), nil)
	}
	return bootstraptoken.NewAuthenticator(client.CoreV1(), m.certificates.EnableBootstrapTokens(client.CoreV1().Secrets(metav1.NamespaceSystem)))
}

// addNodeBindings adds the bindings for kubelets if bootstrap tokens are enabled. Other servers do not get them,
// because their static tokens or certificates may use the same groups.
func (m standaloneMode) addNodeBindings(policy *rbac.Policy) {
	if m.options.Authentication.BootstrapTokens {
		policy.ClusterRoleBindings = append(policy.ClusterRoleBindings, bootstraptoken.NodeBindings()...)
	}
}

// runsController adds the cleaner of bootstrap tokens, if they are enabled, to the controllers that --controllers
// selects.
func (m standaloneMode) runsController(name string) bool {
	if name == bootstraptoken.CleanerName {
		return m.options.Authentication.BootstrapTokens
	}
	return m.options.RunsController(name)
}
