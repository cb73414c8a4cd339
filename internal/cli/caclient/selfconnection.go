// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package caclient

import (
	"crypto/x509"
	"fmt"
	"slices"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
)

// ForSelfRenewal returns how to reach the server at which a certificate renews itself, or nil if only Connect applies. saved is the
// address from the certificate's state file, if it has one.
//
// hasLogin reports whether Connect may be used as well. That needs a kubeconfig that a flag selects, or one for the same server,
// because a machine may have a kubeconfig for an unrelated cluster.
func (c *Connection) ForSelfRenewal(saved Address) (_ *rest.Config, hasLogin bool, _ error) {
	config, _, err := c.load(discard)
	if err != nil && c.selectsLogin() {
		return nil, false, fmt.Errorf("%w: %w", ErrNoConfig, err)
	}
	var login Address
	if err == nil {
		login, _ = AddressOf(config) // empty if the server is not verified
	}
	switch {
	case saved.URL == "" && login.URL != "" && !hasCredentials(config):
		return config, true, nil
	case saved.URL == "":
		return nil, true, nil
	case c.selectsLogin() && login.URL == "":
		return nil, true, nil
	case c.selectsLogin():
		// Nothing updates the roots in the kubeconfig.
		if login.URL == saved.URL && login.Roots != "" {
			config.CAFile, config.CAData = "", []byte(saved.Roots+login.Roots)
		}
		return config, true, nil
	}
	sharesRoot := login.Roots != "" && slices.ContainsFunc(saved.roots(), func(root *x509.Certificate) bool { return slices.ContainsFunc(login.roots(), root.Equal) })
	hasLogin = login.URL != "" && hasCredentials(config) && (login.URL == saved.URL || sharesRoot)
	holder, err := clientcmd.NewDefaultClientConfig(clientcmdapi.Config{
		Clusters:       map[string]*clientcmdapi.Cluster{"saved": {Server: saved.URL, TLSServerName: saved.Name, CertificateAuthorityData: []byte(saved.Roots)}},
		Contexts:       map[string]*clientcmdapi.Context{"saved": {Cluster: "saved"}},
		CurrentContext: "saved",
	}, &c.overrides).ClientConfig()
	if err == nil && login.URL == saved.URL {
		holder.Proxy = config.Proxy
	}
	return holder, hasLogin, err
}

// selectsLogin reports whether a flag names a kubeconfig, an entry in one, or credentials.
func (c *Connection) selectsLogin() bool {
	o := c.overrides
	return c.kubeconfig+o.CurrentContext+o.Context.Cluster+o.Context.AuthInfo+o.AuthInfo.Token+o.AuthInfo.ClientCertificate != ""
}

func hasCredentials(config *rest.Config) bool {
	return config.BearerToken+config.BearerTokenFile+config.CertFile+config.Username != "" || len(config.CertData) > 0 ||
		config.ExecProvider != nil || config.AuthProvider != nil
}
