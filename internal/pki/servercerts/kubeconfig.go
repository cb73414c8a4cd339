// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package servercerts

import (
	"bytes"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"

	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	"k8s.io/klog/v2"
	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/files/userfile/kubeconfig"
)

// WriteKubeconfig writes an admin kubeconfig for the server at an https URL. It keeps the contexts, other users and other clusters
// of an existing file. The file embeds the certificates and the key, and has mode 0600. extraCerts holds PEM certificates to trust
// in addition to the bundle's CA, such as a user-provided serving certificate.
func (b *Bundle) WriteKubeconfig(path, serverURL string, extraCerts ...[]byte) error {
	if err := validateServer(serverURL); err != nil {
		return fmt.Errorf("kubeconfig %s: server %q: %w", path, serverURL, err)
	}
	// Remove temporary files left by a killed process, because they contain the private key. Ignore the error: if the directory
	// is unreadable, the write below fails too.
	_ = removeTempFiles(filepath.Dir(path), tempPrefix+filepath.Base(path)+"-")
	config, err := loadForUpdate(path)
	if err != nil {
		return fmt.Errorf("kubeconfig %s: %w", path, err)
	}
	before, _ := clientcmd.Write(*config) // an error would repeat below
	selected := config.CurrentContext
	switched := kubeconfig.Admin{
		Server:      serverURL,
		CAs:         bytes.Join(append([][]byte{b.CA.CertPEM}, extraCerts...), []byte("\n")),
		Certificate: b.Admin.CertPEM,
		Key:         b.Admin.KeyPEM,
		Name:        userfile.ClusterName(serverURL, b.CA.CertPEM, ""),
	}.MergeInto(config)
	if switched {
		klog.Background().Error(nil, "Changed the current context of the admin kubeconfig, because it had another address than the server, or no user",
			"file", path, "previous", selected, "current", config.CurrentContext, "user", config.Contexts[config.CurrentContext].AuthInfo)
	}
	content, err := clientcmd.Write(*config)
	if err != nil {
		return fmt.Errorf("kubeconfig %s: %w", path, err)
	}
	if info, err := os.Lstat(path); err == nil && info.Mode() == keyMode && bytes.Equal(before, content) {
		return nil // avoid an unnecessary write, which would fail if the disk were full
	}
	return realEnv(clock.RealClock{}).write(path, content, keyMode)
}

// loadForUpdate returns what to keep of a kubeconfig. That is nothing of a link or of another user's file, because a kubeconfig can
// run programs. A file that does not parse is saved under another name, so that an edit neither is lost nor stops a renewal.
func loadForUpdate(path string) (*clientcmdapi.Config, error) {
	if info, err := os.Lstat(path); err != nil || !info.Mode().IsRegular() || checkFileOwner(path) != nil {
		return clientcmdapi.NewConfig(), nil
	}
	content, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	config, err := clientcmd.Load(content)
	if err == nil {
		return config, nil
	}
	// The error is not logged, because it can quote keys.
	saved := path + ".invalid"
	klog.Background().Error(nil, "Replacing an admin kubeconfig that does not parse", "savedAs", saved)
	return clientcmdapi.NewConfig(), realEnv(clock.RealClock{}).write(saved, content, keyMode)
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
