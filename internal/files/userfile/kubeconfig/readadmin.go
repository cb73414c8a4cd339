// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kubeconfig

import (
	"bytes"
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"github.com/pinnace-io/pinnace/internal/files/userfile"
)

// ReadAdmin returns the server's part of the admin kubeconfig in a data directory. A user may have edited any entry, so the
// credentials come from the directory's PKI, and the rest from whichever of the server's two clusters is intact.
func ReadAdmin(path string) (Admin, error) {
	config, err := clientcmd.LoadFromFile(path)
	if err != nil {
		return Admin{}, err
	}
	fixed, user := ownEntries(config)
	admin, err := readPKI(filepath.Join(filepath.Dir(path), "pki"))
	if err != nil && user != nil {
		admin = Admin{Certificate: user.ClientCertificateData, Key: user.ClientKeyData}
	}
	admin.Name = cmp.Or(admin.nameIn(config), admin.generatedCluster(config))
	clusters := slices.DeleteFunc([]*clientcmdapi.Cluster{fixed, config.Clusters[admin.Name]}, func(c *clientcmdapi.Cluster) bool { return c == nil })
	if i := slices.IndexFunc(clusters, admin.isNamedAfter); i >= 0 {
		admin.Server = clusters[i].Server
	} else if len(clusters) > 0 {
		admin.Server = clusters[0].Server
		admin.Doubts = append(admin.Doubts, fmt.Sprintf("the address %q may not be the server's", admin.Server))
	}
	if i := slices.IndexFunc(clusters, admin.isTrustedBy); i >= 0 {
		admin.CAs = clusters[i].CertificateAuthorityData
	} else {
		admin.Doubts = append(admin.Doubts, "the certificate of any --tls-cert-file is not trusted")
	}
	if admin.Server == "" || len(admin.CAs) == 0 || len(admin.Certificate) == 0 || len(admin.Key) == 0 {
		return Admin{}, fmt.Errorf("the cluster %q or the user %q is missing or incomplete; restart the server to repair them", fixedName, fixedUser)
	}
	return admin, nil
}

// isNamedAfter reports whether a cluster still has the address from which the server generated its name.
func (a Admin) isNamedAfter(cluster *clientcmdapi.Cluster) bool {
	return strings.HasPrefix(cluster.Server, "https://") && userfile.ClusterName(cluster.Server, nil, a.Name) == a.Name
}

// isTrustedBy reports whether a cluster has one of the server's CAs, or any CA if those are unknown.
func (a Admin) isTrustedBy(cluster *clientcmdapi.Cluster) bool {
	own, _, _ := userfile.TrustBundle(a.CAs)
	trusted, _, _ := userfile.TrustBundle(cluster.CertificateAuthorityData)
	return slices.ContainsFunc(trusted, func(ca *x509.Certificate) bool { return len(own) == 0 || slices.ContainsFunc(own, ca.Equal) })
}

// readPKI fails between the two writes of a renewal, and for a kubeconfig that was copied by itself.
func readPKI(dir string) (Admin, error) {
	cas, caErr := userfile.ReadCertificatesPEM(filepath.Join(dir, "ca.crt"))
	certificate, certificateErr := os.ReadFile(filepath.Join(dir, "admin.crt"))
	key, keyErr := os.ReadFile(filepath.Join(dir, "admin.key"))
	_, pairErr := tls.X509KeyPair(certificate, key)
	if err := errors.Join(caErr, certificateErr, keyErr, pairErr); err != nil {
		return Admin{}, err
	}
	return Admin{CAs: cas, Certificate: certificate, Key: key}, nil
}

// generatedCluster finds the generated name when the entries with the fixed names no longer lead to it.
func (a Admin) generatedCluster(config *clientcmdapi.Config) string {
	for _, name := range slices.Sorted(maps.Keys(config.Clusters)) {
		if user := config.AuthInfos[userOf(name)]; user != nil && bytes.Equal(user.ClientCertificateData, a.Certificate) {
			return name
		}
	}
	return ""
}
