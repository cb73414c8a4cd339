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

	"github.com/pinnace-io/pinnace/internal/userfile"
)

// commonName names a second cluster and context that are the same for every server, for scripts.
const commonName = "pinnace"

// WriteKubeconfig writes a kubeconfig with which the administrator reaches the server at an https URL. It holds the
// certificates and the key, has mode 0600, and replaces the file that is there. trusted are further PEM certificates
// that the client accepts of the server, besides those of the bundle's CA: of a server that shows a certificate of
// its user's, for example.
func (b *Bundle) WriteKubeconfig(path, serverURL string, trusted ...[]byte) error {
	return b.writeKubeconfig(realEnv(clock.RealClock{}), path, serverURL, trusted...)
}

func (b *Bundle) writeKubeconfig(env env, path, serverURL string, trusted ...[]byte) error {
	if err := validateServer(serverURL); err != nil {
		return fmt.Errorf("kubeconfig %s: server %q: %w", path, serverURL, err)
	}
	authorities := bytes.Join(append([][]byte{b.CA.CertPEM}, trusted...), []byte("\n"))
	name := userfile.ClusterName(serverURL, b.CA.CertPEM, currentContext(path))
	cluster := clientcmdv1.Cluster{Server: serverURL, CertificateAuthorityData: authorities}
	user := clientcmdv1.AuthInfo{ClientCertificateData: b.Admin.CertPEM, ClientKeyData: b.Admin.KeyPEM}
	content, err := yaml.Marshal(clientcmdv1.Config{
		APIVersion: clientcmdv1.SchemeGroupVersion.String(),
		Kind:       "Config",
		Clusters:   []clientcmdv1.NamedCluster{{Name: name, Cluster: cluster}, {Name: commonName, Cluster: cluster}},
		AuthInfos:  []clientcmdv1.NamedAuthInfo{{Name: adminName + "@" + name, AuthInfo: user}, {Name: adminName, AuthInfo: user}},
		Contexts: []clientcmdv1.NamedContext{
			{Name: name, Context: clientcmdv1.Context{Cluster: name, AuthInfo: adminName + "@" + name}},
			{Name: commonName, Context: clientcmdv1.Context{Cluster: commonName, AuthInfo: adminName}},
		},
		CurrentContext: name,
	})
	if err != nil {
		return fmt.Errorf("kubeconfig %s: %w", path, err)
	}
	// What a killed process has left of its own has the key in it. Where the directory can't be read, that is told by the write.
	_ = sweep(filepath.Dir(path), tempPrefix+filepath.Base(path)+"-")
	if isWritten(path, content) {
		return nil // the disk may be full
	}
	return env.writeFile(path, content, keyMode)
}

// currentContext returns the current context of a kubeconfig, or "" if there is no readable one.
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

// isWritten tells whether a file of this user's, which nobody else can read, has a content.
func isWritten(path string, content []byte) bool {
	info, err := os.Lstat(path)
	if err != nil || info.Mode() != keyMode || ownFile(path) != nil {
		return false
	}
	found, err := os.ReadFile(path)
	return err == nil && bytes.Equal(found, content)
}

func validateServer(serverURL string) error {
	parsed, err := url.Parse(serverURL)
	switch {
	case err != nil:
		return errors.Unwrap(err) // without the URL, which the caller names
	case parsed.Scheme != "https" || parsed.Host == "":
		return errors.New("not an https URL")
	}
	return nil
}
