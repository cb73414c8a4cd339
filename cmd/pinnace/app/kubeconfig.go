// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/url"
	"path/filepath"

	"github.com/spf13/cobra"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/pinnace-io/pinnace/internal/files/userfile/kubeconfig"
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
It contains a private key that grants full access. Do not share it. A file that
it is redirected to gets mode 0600, but the output of kubectl exec or docker exec
needs umask 077.`,
		Example: "  (umask 077; kubectl exec {program}-0 -- /{program} kubeconfig admin > admin.kubeconfig)",
		Args:    noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if u, err := url.Parse(server); server != "" && (err != nil || u.Scheme != "https" || u.Hostname() == "") {
				return usageError{fmt.Errorf("--server must have the form https://host[:port], not %q", server)}
			}
			content, err := readAdminKubeconfig(dataDir, server, cmd.ErrOrStderr())
			if err != nil {
				return err
			}
			if err := restrictOutput(cmd.OutOrStdout()); err != nil {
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

// readAdminKubeconfig returns the admin kubeconfig in dataDir, without what users have added to it. If the server argument is set,
// it replaces the server URL.
func readAdminKubeconfig(dataDir, server string, stderr io.Writer) ([]byte, error) {
	path := filepath.Join(dataDir, "admin.kubeconfig")
	admin, err := kubeconfig.ReadAdmin(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%s does not exist: set --data-dir to the directory of a standalone server that has started", path)
	}
	if err != nil {
		return nil, fmt.Errorf("reading %s: %w", path, err)
	}
	for _, doubt := range admin.Doubts {
		_, _ = fmt.Fprintf(stderr, "warning: %s has been edited, so %s; restarting the server repairs it\n", path, doubt)
	}
	if server != "" {
		admin.Server = server
	}
	return clientcmd.Write(*admin.Config())
}
