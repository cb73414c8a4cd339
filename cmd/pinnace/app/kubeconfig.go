// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"github.com/pinnace-io/pinnace/internal/files/userfile"
)

func newKubeconfig(o Options) *cobra.Command {
	command := newCommandGroup("kubeconfig", "Create and renew kubeconfigs", newKubeconfigAdmin())
	if !o.OmitBuiltinAPIs {
		command.AddCommand(newKubeconfigCreate(o), newKubeconfigEnroll(), newKubeconfigRenew())
	}
	return command
}

func newKubeconfigAdmin() *cobra.Command {
	var dataDir, server string
	command := &cobra.Command{
		Use:   "admin",
		Short: "Print the admin kubeconfig of a standalone server",
		Long: `Print the admin kubeconfig from the data directory of a standalone server.
It contains a private key that grants full access. Do not share it.`,
		Example: "  (umask 077; kubectl exec pinnace-0 -- /pinnace kubeconfig admin > admin.kubeconfig)",
		Args:    noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if u, err := url.Parse(server); server != "" && (err != nil || u.Scheme != "https" || u.Hostname() == "") {
				return usageError{fmt.Errorf("--server must have the form https://host[:port], not %q", server)}
			}
			content, err := readAdminKubeconfig(dataDir, server)
			if err != nil {
				return err
			}
			_, err = cmd.OutOrStdout().Write(content)
			return err
		},
	}
	localDataDirFlag(command.Flags(), &dataDir)
	command.Flags().StringVar(&server, "server", "",
		"URL to use instead of the server's own address. The serving certificate must cover its host; see --serving-names.")
	return command
}

// readAdminKubeconfig returns the admin kubeconfig in dataDir. If the server argument is set, it replaces the server URL.
func readAdminKubeconfig(dataDir, server string) ([]byte, error) {
	path := filepath.Join(dataDir, "admin.kubeconfig")
	config, err := clientcmd.LoadFromFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%s does not exist: set --data-dir to the directory of a standalone server that has started", path)
	}
	if err == nil {
		err = clientcmd.ConfirmUsable(*config, "")
	}
	if err != nil {
		return nil, fmt.Errorf("reading %s: %w", path, err)
	}
	if server != "" {
		setServer(config, server)
	}
	return clientcmd.Write(*config)
}

// setServer changes the server URL in an admin kubeconfig. It also updates the names that are derived from that URL.
func setServer(config *clientcmdapi.Config, server string) {
	for _, cluster := range config.Clusters {
		cluster.Server = server
	}
	old := *config.Contexts[config.CurrentContext]
	if !userfile.IsGeneratedClusterName(old.Cluster) {
		return
	}
	cluster, user := config.Clusters[old.Cluster], config.AuthInfos[old.AuthInfo]
	delete(config.Clusters, old.Cluster)
	delete(config.AuthInfos, old.AuthInfo)
	delete(config.Contexts, config.CurrentContext)
	name := userfile.ClusterName(server, nil, old.Cluster)
	context := &clientcmdapi.Context{Cluster: name, AuthInfo: strings.Replace(old.AuthInfo, old.Cluster, name, 1)}
	config.Clusters[name], config.AuthInfos[context.AuthInfo], config.Contexts[name], config.CurrentContext = cluster, user, context, name
}
