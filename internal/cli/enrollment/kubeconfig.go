// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package enrollment

import (
	"cmp"
	"context"
	"crypto"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/client-go/rest"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/cli/caclient"
	"github.com/pinnace-io/pinnace/internal/cli/certfiles"
	"github.com/pinnace-io/pinnace/internal/files/atomicfile"
	"github.com/pinnace-io/pinnace/internal/files/datadir"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
)

// User is the command that requests a client certificate for a user and builds a kubeconfig with it.
type User struct {
	Options
	Name    string
	Groups  []string
	KeyType KeyType
}

// Run requests the client certificate, builds the kubeconfig, and passes both to writeKubeconfig. The private key stays in the
// user's cache directory until that call succeeds, so that a later run can resume.
func (u User) Run(ctx context.Context, client *caclient.Client, writeKubeconfig func(*clientcmdapi.Config, *x509.Certificate) error) error {
	private, keyPath, err := u.pendingKey(client.Config.Host)
	if err != nil {
		return err
	}
	request, err := signRequest(&x509.CertificateRequest{Subject: pkix.Name{CommonName: u.Name, Organization: u.Groups}}, private)
	if err != nil {
		return err
	}
	key := &loadedKey{path: keyPath, private: private}
	return u.issueKubeconfig(ctx, client, key, order{name: u.Name, request: request, usages: defaultUsages(u.Signer, request)}, writeKubeconfig)
}

// issueKubeconfig requests the certificate, and removes the key's file once the kubeconfig is written.
func (u User) issueKubeconfig(ctx context.Context, client *caclient.Client, key *loadedKey, order order, writeKubeconfig func(*clientcmdapi.Config, *x509.Certificate) error) error {
	cluster, err := u.clusterOf(client.Config)
	if err != nil {
		return err
	}
	group, err := client.GroupFor(u.Signer)
	if err != nil {
		return err
	}
	got, err := u.issue(ctx, group, order)
	if err != nil {
		return u.abandon(ctx, err, key.path)
	}
	chain := got.chain
	// The Java client fabric8 cannot read an ECDSA key in PKCS #8 form.
	keyPEM, err := certs.EncodeKey(key.private, certs.SEC1)
	if err != nil {
		return err
	}
	// Read the roots only now, because a CA rotation may have started during the wait for approval.
	roots, err := client.ServerRoots(ctx)
	if err != nil {
		return fmt.Errorf("reading the server's roots: %w\nrun the same command again to resume", err)
	}
	if len(roots) > 0 && len(cluster.CertificateAuthorityData) > 0 {
		cluster.CertificateAuthorityData = userfile.EncodeCertificates(roots...)
	}
	credentials := &clientcmdapi.AuthInfo{ClientCertificateData: userfile.EncodeCertificates(chain...), ClientKeyData: keyPEM}
	switch err := client.CheckLogin(ctx, chain[0].Subject.CommonName, credentials.ClientCertificateData, keyPEM); {
	case errors.Is(err, caclient.ErrLoginRejected):
		return u.explainRejection(err, chain[0], key.path)
	case err != nil:
		u.Report("Warning: could not check that the certificate logs in: %v", err)
	}
	if err := writeKubeconfig(u.kubeconfig(client.ClusterName, cluster, credentials), chain[0]); err != nil {
		return err
	}
	return os.RemoveAll(key.path)
}

// kubeconfig builds the new kubeconfig. The names of its entries identify the server, so it can be merged with other kubeconfigs.
// sourceCluster is the cluster's name in the caller's own kubeconfig.
func (u User) kubeconfig(sourceCluster string, cluster *clientcmdapi.Cluster, credentials *clientcmdapi.AuthInfo) *clientcmdapi.Config {
	clusterName, alias := sourceCluster, cmp.Or(sourceCluster, u.Program)
	if userfile.IsGeneratedClusterName(sourceCluster) {
		alias = "pinnace"
	}
	// Replace a generic cluster name such as "kubernetes", because it would collide when kubeconfigs are merged. An extra
	// context, USER@GENERIC-NAME, is added for scripts that use the generic name.
	if slices.Contains([]string{"pinnace", u.Program, "kubernetes", "default"}, alias) {
		clusterName = userfile.ClusterName(cluster.Server, cluster.CertificateAuthorityData, sourceCluster)
	}
	name := u.Name + "@" + clusterName
	context := &clientcmdapi.Context{Cluster: clusterName, AuthInfo: name}
	return &clientcmdapi.Config{
		Clusters:       map[string]*clientcmdapi.Cluster{clusterName: cluster},
		AuthInfos:      map[string]*clientcmdapi.AuthInfo{name: credentials},
		Contexts:       map[string]*clientcmdapi.Context{name: context, u.Name + "@" + alias: context},
		CurrentContext: name,
	}
}

// explainRejection adds advice to the error of a failed test login. The key is kept, because the server may trust the CA later.
func (u User) explainRejection(err error, certificate *x509.Certificate, keyPath string) error {
	err = fmt.Errorf("certificate %s from signer %s cannot log in: %w\nuse --signer=%s, or put the CA %q in the server's --client-ca-file if all its client certificates should log in",
		certs.Serial(certificate.SerialNumber), u.Signer, err, certificatesv1.KubeAPIServerClientSignerName, certificate.Issuer)
	if keyPath == "" {
		return err
	}
	return fmt.Errorf("%w\nthe key is kept in %s; run the same command again to resume", err, keyPath)
}

// abandon removes the key if its CSR can no longer yield a usable certificate.
func (u User) abandon(ctx context.Context, err error, keyPath string) error {
	_, refused := errors.AsType[*caclient.RefusedError](err)
	switch {
	case refused, isRevoked(err):
		return errors.Join(err, os.RemoveAll(keyPath))
	case (ctx.Err() != nil || errors.Is(err, errNoResponse)) && keyPath != "":
		return fmt.Errorf("%w\nthe key is kept in %s; run the same command again to resume", err, keyPath)
	}
	return err
}

// clusterOf builds a kubeconfig cluster entry from config. It omits the proxy URL, which can contain a password.
func (u User) clusterOf(config *rest.Config) (*clientcmdapi.Cluster, error) {
	cluster := &clientcmdapi.Cluster{Server: config.Host, TLSServerName: config.ServerName, InsecureSkipTLSVerify: config.Insecure}
	if config.Insecure {
		u.Report("Warning: like your own kubeconfig, the new one does not verify the server's certificate")
	}
	content := config.CAData
	if len(content) == 0 && config.CAFile != "" {
		var err error
		if content, err = userfile.ReadCredential(config.CAFile); err != nil {
			return nil, err
		}
	}
	if len(content) > 0 {
		// Re-encoding the certificates drops any private key in the same file.
		roots, _, err := userfile.TrustBundle(content)
		if err != nil {
			return nil, fmt.Errorf("the CA of %s: %w", config.Host, err)
		}
		cluster.CertificateAuthorityData = userfile.EncodeCertificates(roots...)
	}
	return cluster, nil
}

// pendingKey returns a private key and its path. It reuses the key of an interrupted run with the same arguments, or generates a
// new key. The path is "" if the key cannot be saved, for example in a read-only container.
func (u User) pendingKey(server string) (crypto.Signer, string, error) {
	cache, saveErr := os.UserCacheDir()
	id := certs.Hash(fmt.Appendf(nil, "%q %q %q %q %q", server, u.Name, u.Groups, u.Signer, u.KeyType))
	path := filepath.Join(cache, u.Program, objectName(u.Name)+"-"+id+".key")
	if saveErr == nil {
		if key, err := certfiles.ReadKey(path); err == nil {
			return key, path, nil
		}
	}
	key, err := generateKey(u.KeyType)
	if err != nil {
		return nil, "", err
	}
	content, err := certs.EncodeKey(key, certs.PKCS8)
	if err != nil {
		return nil, "", err
	}
	if saveErr == nil {
		saveErr = os.MkdirAll(filepath.Dir(path), datadir.DirMode)
	}
	if saveErr == nil {
		saveErr = atomicfile.Write(path, content, datadir.FileMode)
	}
	if saveErr != nil {
		if !u.Approve {
			u.Report("Warning: an interrupted request cannot be resumed, because its key cannot be saved: %v", saveErr)
		}
		path = ""
	}
	return key, path, nil
}
