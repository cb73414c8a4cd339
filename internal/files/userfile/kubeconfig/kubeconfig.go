// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package kubeconfig loads a kubeconfig and the certificates, keys and tokens that it refers to. It reads all files through the
// userfile package.
package kubeconfig

import (
	"bytes"
	"cmp"
	"crypto/tls"
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	clientcmdv1 "k8s.io/client-go/tools/clientcmd/api/v1"
	"k8s.io/client-go/util/cert"
	"sigs.k8s.io/json"
	"sigs.k8s.io/yaml"

	"github.com/pinnace-io/pinnace/internal/files/userfile"
)

// File is a loaded kubeconfig. Its paths are absolute, and the credentials of its current context are readable by client-go.
//
// If client-go can parse a credential file, the kubeconfig keeps the file's path, so that client-go reloads it. Any other
// credential file is converted and embedded in the kubeconfig.
type File struct {
	Config   *clientcmdapi.Config
	Warnings userfile.Warnings

	overrides *clientcmd.ConfigOverrides
}

// Load reads kubeconfig files and merges them as kubectl does: the first file to define a name wins.
func Load(paths ...string) (*File, error) {
	return LoadWithOverrides(&clientcmd.ConfigOverrides{}, paths...)
}

// LoadWithOverrides is like Load, but also applies overrides from kubectl-style connection flags.
func LoadWithOverrides(overrides *clientcmd.ConfigOverrides, paths ...string) (*File, error) {
	f := &File{Config: clientcmdapi.NewConfig(), overrides: overrides}
	for _, path := range slices.Backward(paths) {
		content, err := userfile.ReadCredential(path)
		if err != nil {
			return nil, err
		}
		if err := f.merge(path, content); err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
	}
	if err := clientcmd.ResolveLocalPaths(f.Config); err != nil {
		return nil, err
	}
	// Load only the current context's files, because other contexts may name missing files. Webhook kubeconfigs often have no
	// context, in which case the entries with an empty name are used.
	current := f.Context()
	if cluster := f.Config.Clusters[current.Cluster]; cluster != nil {
		if err := f.loadCA(cluster); err != nil {
			return nil, fmt.Errorf("cluster %q: %w", current.Cluster, err)
		}
	}
	if user := f.Config.AuthInfos[current.AuthInfo]; user != nil {
		if err := cmp.Or(f.loadKeyPair(user), f.loadToken(user)); err != nil {
			return nil, fmt.Errorf("user %q: %w", current.AuthInfo, err)
		}
	}
	return f, nil
}

// Users returns the users of a kubeconfig, with absolute paths. Their credentials need not be complete or usable.
func Users(path string) (map[string]*clientcmdapi.AuthInfo, error) {
	content, err := userfile.ReadCredential(path)
	if err != nil {
		return nil, err
	}
	f := &File{Config: clientcmdapi.NewConfig()}
	if err := f.merge(path, content); err != nil {
		return nil, err
	}
	return f.Config.AuthInfos, clientcmd.ResolveLocalPaths(f.Config)
}

// Context returns the selected context, which is empty if there is none.
func (f *File) Context() clientcmdapi.Context {
	context := *cmp.Or(f.Config.Contexts[cmp.Or(f.overrides.CurrentContext, f.Config.CurrentContext)], clientcmdapi.NewContext())
	context.Cluster = cmp.Or(f.overrides.Context.Cluster, context.Cluster)
	context.AuthInfo = cmp.Or(f.overrides.Context.AuthInfo, context.AuthInfo)
	return context
}

// RESTConfig returns the client configuration of the current context.
func (f *File) RESTConfig() (*rest.Config, error) {
	// Use client-go's deferred loader, so that an empty kubeconfig falls back to the pod's service account. kubectl and
	// kube-apiserver do the same.
	loader := staticLoader{config: f.Config, ClientConfigLoader: &clientcmd.ClientConfigLoadingRules{}}
	config, err := clientcmd.NewNonInteractiveDeferredLoadingClientConfig(loader, f.overrides).ClientConfig()
	if clientcmd.IsEmptyConfig(err) {
		return nil, clientcmd.NewEmptyConfigError("kubeconfig is empty or has no current-context")
	}
	return config, err
}

type staticLoader struct {
	clientcmd.ClientConfigLoader
	config *clientcmdapi.Config
}

func (l staticLoader) Load() (*clientcmdapi.Config, error) { return l.config, nil }

func (f *File) merge(path string, content []byte) error {
	content, err := userfile.YAML(content)
	if err != nil {
		return err
	}
	config, err := clientcmd.Load(content)
	if err != nil {
		return err
	}
	// Warn about unknown fields, such as a misspelled certificate-authority, because client-go silently ignores them.
	if text, err := yaml.YAMLToJSON(content); err == nil {
		unknown, _ := json.UnmarshalStrict(text, &clientcmdv1.Config{}, json.DisallowUnknownFields)
		for _, field := range unknown {
			f.Warnings = append(f.Warnings, "ignoring "+field.Error())
		}
	}
	for name, cluster := range config.Clusters {
		cluster.LocationOfOrigin, f.Config.Clusters[name] = path, cluster
	}
	for name, user := range config.AuthInfos {
		user.LocationOfOrigin, f.Config.AuthInfos[name] = path, user
	}
	maps.Copy(f.Config.Contexts, config.Contexts)
	f.Config.CurrentContext = cmp.Or(config.CurrentContext, f.Config.CurrentContext)
	return nil
}

// read returns the content of a kubeconfig field that holds either a file path or inline data, such as client-key or
// client-key-data. It also returns a name for that content, for use in messages.
func read(field, path string, data []byte) (name string, content []byte, err error) {
	switch {
	case path == "":
		return field + "-data", data, nil
	case len(data) > 0:
		return "", nil, fmt.Errorf("%s and %[1]s-data are both set", field)
	}
	content, err = userfile.ReadCredential(path)
	return path, content, err
}

func (f *File) loadCA(cluster *clientcmdapi.Cluster) error {
	name, content, err := read("certificate-authority", cluster.CertificateAuthority, cluster.CertificateAuthorityData)
	if err != nil || len(content) == 0 {
		return err
	}
	certificates, warnings, err := userfile.TrustBundle(content)
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	f.warn(name, warnings...)
	if found, _ := cert.ParseCertsPEM(content); len(found) != len(certificates) || userfile.IsPipe(cluster.CertificateAuthority) {
		f.detach(&cluster.CertificateAuthority)
		cluster.CertificateAuthorityData = userfile.EncodeCertificates(certificates...)
	}
	return nil
}

func (f *File) loadKeyPair(user *clientcmdapi.AuthInfo) error {
	certName, chain, err := read("client-certificate", user.ClientCertificate, user.ClientCertificateData)
	if err != nil || len(chain) == 0 {
		return err
	}
	keyName, key, err := read("client-key", user.ClientKey, user.ClientKeyData)
	if err != nil {
		return err
	}
	pair, err := userfile.ParseKeyPair(certName, chain, keyName, key)
	if err != nil {
		return err
	}
	f.warn(certName, pair.Warnings...)
	found, _ := tls.X509KeyPair(chain, key)
	if len(found.Certificate) != bytes.Count(pair.Cert, []byte("-----BEGIN")) || userfile.IsPipe(user.ClientCertificate) || userfile.IsPipe(user.ClientKey) {
		f.detach(&user.ClientCertificate)
		f.detach(&user.ClientKey)
		user.ClientCertificateData, user.ClientKeyData = pair.Cert, pair.Key
	}
	return nil
}

func (f *File) loadToken(user *clientcmdapi.AuthInfo) error {
	if user.TokenFile == "" {
		return nil
	}
	content, err := userfile.ReadCredential(user.TokenFile)
	if err != nil {
		if user.Token != "" {
			return nil // client-go uses the inline token if it cannot read the token file
		}
		return err
	}
	text, err := userfile.Text(content)
	if err != nil {
		return fmt.Errorf("%s: %w", user.TokenFile, err)
	}
	if token := strings.TrimSpace(text); token != string(bytes.TrimSpace(content)) || userfile.IsPipe(user.TokenFile) {
		f.detach(&user.TokenFile)
		user.Token = token
	}
	return nil
}

// detach clears the path of a credential file whose content is being embedded in the kubeconfig.
func (f *File) detach(path *string) {
	if *path != "" && !userfile.IsPipe(*path) {
		f.warn(*path, "changes will not be reloaded, because the credential's encoding or layout had to be converted")
	}
	*path = ""
}

func (f *File) warn(name string, warnings ...string) {
	for _, warning := range warnings {
		f.Warnings = append(f.Warnings, name+": "+warning)
	}
}
