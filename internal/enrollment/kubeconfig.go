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

	"k8s.io/client-go/rest"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"github.com/pinnace-io/pinnace/internal/atomicfile"
	"github.com/pinnace-io/pinnace/internal/caclient"
	"github.com/pinnace-io/pinnace/internal/certfiles"
	"github.com/pinnace-io/pinnace/internal/certid"
	"github.com/pinnace-io/pinnace/internal/datadir"
	"github.com/pinnace-io/pinnace/internal/userfile"
)

// User gets a client certificate and builds a kubeconfig with it.
type User struct {
	Options
	Name    string
	Groups  []string
	KeyType KeyType
}

// Run passes the kubeconfig to write. Until that succeeds, the key is kept in the user's cache directory.
func (u User) Run(ctx context.Context, client *caclient.Client, write func(*clientcmdapi.Config, *x509.Certificate) error) error {
	cluster, err := u.clusterOf(client.Config)
	if err != nil {
		return err
	}
	group, err := client.GroupFor(u.Signer)
	if err != nil {
		return err
	}
	key, keyPath, err := u.pendingKey(cluster.Server)
	if err != nil {
		return err
	}
	request, err := signRequest(&x509.CertificateRequest{Subject: pkix.Name{CommonName: u.Name, Organization: u.Groups}}, key)
	if err != nil {
		return err
	}
	_, chain, err := u.issue(ctx, group, order{name: u.Name, request: request, usages: defaultUsages(u.Signer, request)})
	if err != nil {
		return u.abandon(ctx, err, keyPath)
	}
	keyPEM, err := certfiles.EncodeKey(key)
	if err != nil {
		return err
	}
	clusterName := cmp.Or(client.ClusterName, u.Program)
	contextName := u.Name + "@" + clusterName
	err = write(&clientcmdapi.Config{
		Clusters:       map[string]*clientcmdapi.Cluster{clusterName: cluster},
		AuthInfos:      map[string]*clientcmdapi.AuthInfo{u.Name: {ClientCertificateData: userfile.EncodeCertificates(chain...), ClientKeyData: keyPEM}},
		Contexts:       map[string]*clientcmdapi.Context{contextName: {Cluster: clusterName, AuthInfo: u.Name}},
		CurrentContext: contextName,
	}, chain[0])
	if err != nil {
		return err
	}
	return os.RemoveAll(keyPath)
}

// abandon removes the key if its CSR can no longer yield a usable certificate.
func (u User) abandon(ctx context.Context, err error, keyPath string) error {
	_, refused := errors.AsType[*caclient.RefusedError](err)
	switch {
	case refused, isRevoked(err):
		return errors.Join(err, os.RemoveAll(keyPath))
	case ctx.Err() != nil && keyPath != "":
		return fmt.Errorf("%w\nthe key is kept in %s; run the same command again to resume", err, keyPath)
	}
	return err
}

// clusterOf copies only what identifies the server. A proxy URL is left out, because it can hold a password.
func (u User) clusterOf(config *rest.Config) (*clientcmdapi.Cluster, error) {
	cluster := &clientcmdapi.Cluster{Server: config.Host, TLSServerName: config.ServerName, InsecureSkipTLSVerify: config.Insecure}
	if config.Insecure {
		u.Report("Warning: like your own kubeconfig, the new one does not verify the server's certificate")
	}
	content := config.CAData
	if len(content) == 0 && config.CAFile != "" {
		var err error
		if content, err = userfile.Read(config.CAFile); err != nil {
			return nil, err
		}
	}
	if len(content) > 0 {
		// Encoding the certificates again drops a private key in the same file.
		roots, _, err := userfile.TrustBundle(content)
		if err != nil {
			return nil, fmt.Errorf("the CA of %s: %w", config.Host, err)
		}
		cluster.CertificateAuthorityData = userfile.EncodeCertificates(roots...)
	}
	return cluster, nil
}

// pendingKey returns the key of an interrupted run with the same arguments, or a new one. The path is "" if the key
// cannot be saved, as in a read-only container.
func (u User) pendingKey(server string) (crypto.Signer, string, error) {
	cache, saveErr := os.UserCacheDir()
	id := certid.Hash(fmt.Appendf(nil, "%q %q %q %q %q", server, u.Name, u.Groups, u.Signer, u.KeyType))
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
	content, err := certfiles.EncodeKey(key)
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
