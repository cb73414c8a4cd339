// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package enrollment

import (
	"context"

	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"github.com/pinnace-io/pinnace/internal/cli/caclient"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
)

// BootstrapCluster returns the cluster entry for a kubelet's kubeconfig. If address is not empty, it replaces the client's own.
func BootstrapCluster(ctx context.Context, client *caclient.Client, address string, report caclient.Reporter) (*clientcmdapi.Cluster, error) {
	cluster, err := User{Report: report}.clusterOf(client.Config)
	if err != nil {
		return nil, err
	}
	if address != "" {
		cluster.Server, cluster.TLSServerName = address, ""
	}
	roots, err := client.ServerRoots(ctx)
	if len(roots) > 0 && !cluster.InsecureSkipTLSVerify {
		cluster.CertificateAuthorityData = userfile.EncodeCertificates(roots...)
	}
	return cluster, err
}

// BootstrapKubeconfig returns the file for a kubelet's --bootstrap-kubeconfig.
func BootstrapKubeconfig(cluster *clientcmdapi.Cluster, token string) ([]byte, error) {
	const name = "bootstrap"
	return clientcmd.Write(clientcmdapi.Config{
		Clusters:       map[string]*clientcmdapi.Cluster{name: cluster},
		AuthInfos:      map[string]*clientcmdapi.AuthInfo{name: {Token: token}},
		Contexts:       map[string]*clientcmdapi.Context{name: {Cluster: name, AuthInfo: name}},
		CurrentContext: name,
	})
}
