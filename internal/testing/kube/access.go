// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kube

import (
	"context"
	"fmt"

	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
)

// User returns a client configuration with a client certificate for the given user and groups.
func (c *Cluster) User(name string, groups ...string) (*rest.Config, error) {
	client, err := c.bundle.CA.IssueClient(name, groups, clientCertLifetime)
	if err != nil {
		return nil, err
	}
	return &rest.Config{Host: c.host, QPS: -1,
		CAData: c.bundle.CA.CertPEM, CertData: client.CertPEM, KeyData: client.KeyPEM}, nil
}

// Kubeconfig is the path of an administrator's kubeconfig.
func (c *Cluster) Kubeconfig() string { return c.kubeconfig }

// ServiceAccountToken returns a client configuration whose only credential is a one-hour token for an existing service
// account.
func (c *Cluster) ServiceAccountToken(ctx context.Context, namespace, name string) (*rest.Config, error) {
	client, err := c.admin()
	if err != nil {
		return nil, err
	}
	request, err := client.CoreV1().ServiceAccounts(namespace).CreateToken(ctx, name, &authenticationv1.TokenRequest{}, metav1.CreateOptions{})
	if err != nil {
		return nil, fmt.Errorf("requesting a token for service account %s/%s: %w", namespace, name, err)
	}
	return &rest.Config{Host: c.host, QPS: -1, BearerToken: request.Status.Token, CAData: c.bundle.CA.CertPEM}, nil
}

// WriteKubeconfig writes a client configuration to a kubeconfig file. config must come from Cluster.User or
// Cluster.ServiceAccountToken.
func WriteKubeconfig(path string, config *rest.Config) error {
	const name = "kube"
	return clientcmd.WriteToFile(clientcmdapi.Config{
		Clusters: map[string]*clientcmdapi.Cluster{name: {Server: config.Host, CertificateAuthorityData: config.CAData}},
		AuthInfos: map[string]*clientcmdapi.AuthInfo{name: {
			Token: config.BearerToken, ClientCertificateData: config.CertData, ClientKeyData: config.KeyData}},
		Contexts:       map[string]*clientcmdapi.Context{name: {Cluster: name, AuthInfo: name}},
		CurrentContext: name,
	}, path)
}

// Route points a Service at a server on localhost, so that an APIService can reach that server on the given port. It replaces the
// Service with one of type ExternalName, and creates the namespace if needed. The server's certificate must be valid for
// <service>.<namespace>.svc.
func (c *Cluster) Route(ctx context.Context, namespace, service string, port int) error {
	client, err := c.admin()
	if err != nil {
		return err
	}
	_, err = client.CoreV1().Namespaces().Create(ctx, &corev1.Namespace{Name: namespace}, metav1.CreateOptions{})
	if err != nil && !apierrors.IsAlreadyExists(err) {
		return fmt.Errorf("creating namespace %s: %w", namespace, err)
	}
	services := client.CoreV1().Services(namespace)
	// Recreate the Service instead of updating it, because a Service created from a manifest has an immutable cluster IP.
	if err := services.Delete(ctx, service, metav1.DeleteOptions{}); err != nil && !apierrors.IsNotFound(err) {
		return fmt.Errorf("replacing service %s/%s: %w", namespace, service, err)
	}
	_, err = services.Create(ctx, &corev1.Service{Name: service, Spec: corev1.ServiceSpec{
		Type: corev1.ServiceTypeExternalName, ExternalName: "localhost", Ports: []corev1.ServicePort{{Port: int32(port)}},
	}}, metav1.CreateOptions{})
	if err != nil {
		return fmt.Errorf("creating service %s/%s: %w", namespace, service, err)
	}
	return nil
}

func (c *Cluster) admin() (kubernetes.Interface, error) {
	config, err := c.User("admin", "system:masters")
	if err != nil {
		return nil, err
	}
	return kubernetes.NewForConfig(config)
}

// FrontProxyCA returns the CA that extension API servers trust for front-proxy client certificates.
func (c *Cluster) FrontProxyCA() servercerts.KeyPair { return c.proxy.ca }

// FrontProxyClient returns the client certificate that kube-apiserver presents to extension API servers. Its holder can
// assert any identity.
func (c *Cluster) FrontProxyClient() servercerts.KeyPair { return c.proxy.client }
