// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kubeconfig

import (
	"bytes"
	"maps"
	"slices"
	"strings"

	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"github.com/pinnace-io/pinnace/internal/files/userfile"
)

// An admin kubeconfig has each entry twice: under a generated name, which is safe to merge into other files, and under one of
// these, on which scripts can rely.
const (
	fixedName = "pinnace"
	fixedUser = "kubernetes-admin"
)

// Admin is the part of admin.kubeconfig that the server owns. The rest of the file belongs to the user.
type Admin struct {
	Server                string
	CAs, Certificate, Key []byte
	// Name is a generated cluster name. Its digest is used unless the file already has one.
	Name string
	// Doubts says what ReadAdmin could not recover from an edited file.
	Doubts []string
}

// ownEntries returns the entries with the fixed names or, in a file that was minified, the only ones. Each can be nil.
func ownEntries(config *clientcmdapi.Config) (*clientcmdapi.Cluster, *clientcmdapi.AuthInfo) {
	if names := slices.Collect(maps.Keys(config.Clusters)); len(names) == 1 && names[0] != fixedName {
		return config.Clusters[names[0]], config.AuthInfos[userOf(names[0])]
	}
	return config.Clusters[fixedName], config.AuthInfos[fixedUser]
}

// Config returns a kubeconfig with nothing else in it.
func (a Admin) Config() *clientcmdapi.Config {
	config := clientcmdapi.NewConfig()
	a.MergeInto(config)
	return config
}

// MergeInto updates the server's clusters and users, and adds its contexts if they are missing. It reports whether it has replaced
// the context that was current, or its user.
func (a Admin) MergeInto(config *clientcmdapi.Config) (switched bool) {
	previous := a.nameIn(config)
	name := userfile.ClusterName(a.Server, a.CAs, previous)
	if previous != "" && previous != name {
		renameServer(config, previous, name)
	}
	selected := config.Contexts[config.CurrentContext].DeepCopy()
	a.setEntries(config, name, userOf(name))
	a.setEntries(config, fixedName, fixedUser)
	// Programs that get this file, such as the command of a test cluster, must not reach another cluster through it.
	if current := config.Contexts[config.CurrentContext]; current == nil || !a.isReachedBy(config.Clusters[current.Cluster]) {
		config.CurrentContext = name
	}
	current := config.Contexts[config.CurrentContext]
	return selected != nil && (selected.Cluster != current.Cluster || selected.AuthInfo != current.AuthInfo)
}

// isReachedBy reports whether a cluster has the server's address, in which 127.0.0.1 can be written as localhost.
func (a Admin) isReachedBy(cluster *clientcmdapi.Cluster) bool {
	return cluster != nil && canonicalURL(cluster.Server) == canonicalURL(a.Server)
}

func canonicalURL(server string) string {
	return strings.Replace(strings.TrimSuffix(server, "/"), "//localhost:", "//127.0.0.1:", 1)
}

func isServer(cluster *clientcmdapi.Cluster, url string) bool {
	return cluster != nil && cluster.Server == url
}

func userOf(name string) string { return fixedUser + "@" + name }

// nameIn returns the generated name that the server has used in a file, or else a.Name. The file may also have the entries of
// other servers, and of this server at other addresses.
func (a Admin) nameIn(config *clientcmdapi.Config) string {
	cluster, admin := ownEntries(config)
	found := a.Name
	for _, name := range slices.Sorted(maps.Keys(config.Clusters)) {
		user := config.AuthInfos[userOf(name)]
		if admin == nil || user == nil || !bytes.Equal(user.ClientCertificateData, admin.ClientCertificateData) {
			continue
		}
		if isServer(cluster, config.Clusters[name].Server) {
			return name
		}
		found = name
	}
	return found
}

func (a Admin) setEntries(config *clientcmdapi.Config, name, user string) {
	if config.Clusters[name] == nil {
		config.Clusters[name] = clientcmdapi.NewCluster()
	}
	cluster := config.Clusters[name]
	cluster.Server = a.Server
	cluster.CertificateAuthorityData = a.CAs
	// Clients refuse these two together with certificate-authority-data.
	cluster.CertificateAuthority = ""
	cluster.InsecureSkipTLSVerify = false

	config.AuthInfos[user] = &clientcmdapi.AuthInfo{ClientCertificateData: a.Certificate, ClientKeyData: a.Key}

	if config.Contexts[name] == nil {
		config.Contexts[name] = clientcmdapi.NewContext()
	}
	context := config.Contexts[name]
	if !a.isReachedBy(config.Clusters[context.Cluster]) || config.AuthInfos[context.AuthInfo] == nil {
		context.Cluster = name
		context.AuthInfo = user
	}
}

// renameServer follows a change of the server's address, which is part of the generated name.
func renameServer(config *clientcmdapi.Config, from, to string) {
	if cluster := config.Clusters[from]; cluster != nil {
		config.Clusters[to] = cluster
	}
	if context := config.Contexts[from]; context != nil {
		config.Contexts[to] = context
	}
	delete(config.Clusters, from)
	delete(config.Contexts, from)
	delete(config.AuthInfos, userOf(from))
	for _, context := range config.Contexts {
		if context.Cluster == from {
			context.Cluster = to
		}
		if context.AuthInfo == userOf(from) {
			context.AuthInfo = userOf(to)
		}
	}
	if config.CurrentContext == from {
		config.CurrentContext = to
	}
}
