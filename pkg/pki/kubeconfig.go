// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"bytes"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"

	clientcmdv1 "k8s.io/client-go/tools/clientcmd/api/v1"
	"k8s.io/utils/clock"
	"sigs.k8s.io/yaml"

	"github.com/pinnace-io/pinnace/internal/files/userfile"
)

// fixedContextName is the name of an extra cluster entry and context in the kubeconfig. The name is the same for every server, so
// scripts can rely on it.
const fixedContextName = "pinnace"

// WriteKubeconfig writes an admin kubeconfig for the server at an https URL, replacing any existing file. The file embeds the
// certificates and the key, and has mode 0600. extraCerts holds PEM certificates to trust in addition to the bundle's CA, such as
// a user-provided serving certificate.
func (b *Bundle) WriteKubeconfig(path, serverURL string, extraCerts ...[]byte) error {
	if err := validateServer(serverURL); err != nil {
		return fmt.Errorf("kubeconfig %s: server %q: %w", path, serverURL, err)
	}
	authorities := bytes.Join(append([][]byte{b.CA.CertPEM}, extraCerts...), []byte("\n"))
	name := userfile.ClusterName(serverURL, b.CA.CertPEM, currentContext(path))
	cluster := clientcmdv1.Cluster{Server: serverURL, CertificateAuthorityData: authorities}
	user := clientcmdv1.AuthInfo{ClientCertificateData: b.Admin.CertPEM, ClientKeyData: b.Admin.KeyPEM}
	content, err := yaml.Marshal(clientcmdv1.Config{
		APIVersion: clientcmdv1.SchemeGroupVersion.String(),
		Kind:       "Config",
		Clusters:   []clientcmdv1.NamedCluster{{Name: name, Cluster: cluster}, {Name: fixedContextName, Cluster: cluster}},
		AuthInfos:  []clientcmdv1.NamedAuthInfo{{Name: adminName + "@" + name, AuthInfo: user}, {Name: adminName, AuthInfo: user}},
		Contexts: []clientcmdv1.NamedContext{
			{Name: name, Context: clientcmdv1.Context{Cluster: name, AuthInfo: adminName + "@" + name}},
			{Name: fixedContextName, Context: clientcmdv1.Context{Cluster: fixedContextName, AuthInfo: adminName}},
		},
		CurrentContext: name,
	})
	if err != nil {
		return fmt.Errorf("kubeconfig %s: %w", path, err)
	}
	// Remove temporary files left by a killed process, because they contain the private key. Ignore the error: if the directory
	// is unreadable, the write below fails too.
	_ = removeTempFiles(filepath.Dir(path), tempPrefix+filepath.Base(path)+"-")
	if isUpToDate(path, content) {
		return nil // avoid an unnecessary write, which would fail if the disk were full
	}
	return realEnv(clock.RealClock{}).write(path, content, keyMode)
}

func currentContext(path string) string {
	if info, err := os.Lstat(path); err != nil || !info.Mode().IsRegular() {
		return ""
	}
	var config clientcmdv1.Config
	if content, err := os.ReadFile(path); err != nil || yaml.Unmarshal(content, &config) != nil {
		return ""
	}
	return config.CurrentContext
}

// isUpToDate reports whether path already has the given content and mode 0600, and belongs to the current user.
func isUpToDate(path string, content []byte) bool {
	info, err := os.Lstat(path)
	if err != nil || info.Mode() != keyMode || checkFileOwner(path) != nil {
		return false
	}
	found, err := os.ReadFile(path)
	return err == nil && bytes.Equal(found, content)
}

func validateServer(serverURL string) error {
	parsed, err := url.Parse(serverURL)
	switch {
	case err != nil:
		return errors.Unwrap(err) // strip the URL from the error, because the caller adds it
	case parsed.Scheme != "https" || parsed.Host == "":
		return errors.New("not an https URL")
	}
	return nil
}
