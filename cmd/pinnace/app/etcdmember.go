// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"strings"

	"github.com/spf13/cobra"
	"go.etcd.io/etcd/client/pkg/v3/types"
	"google.golang.org/grpc/grpclog"

	"github.com/pinnace-io/pinnace/internal/etcd/member"
)

// newPrepareEtcdMember returns the command of the bundled etcd's init container. It is hidden because only the manifests run it.
func newPrepareEtcdMember() *cobra.Command {
	var config member.Config
	var members, listen string
	command := &cobra.Command{
		Use:    "prepare-etcd-member",
		Hidden: true,
		Short:  "Prepare the data directory of a member of the bundled etcd",
		Long: `Prepare the data directory of a member of the bundled etcd. A member without data
joins the running cluster, or waits until that is safe. If no member has data,
the first one creates a cluster.

If $RECOVER_MEMBER_ID is the ID of this member and no other member has data, its
data becomes a new cluster.`,
		Example: "  kubectl logs {program}-etcd-0 -n {program}-system -c prepare",
		Args:    noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if config.Name == "" || config.DataDir == "" || config.TLS.TrustedCAFile == "" {
				return usageError{errors.New("--name, --etcd-data-dir and --peer-trusted-ca-file are required")}
			}
			var err error
			if config.Members, err = types.NewURLsMap(members); err != nil {
				return usageError{fmt.Errorf("--members: %w", err)}
			}
			urls, err := types.NewURLs([]string{listen})
			if err != nil {
				return usageError{fmt.Errorf("--listen-peer-url: %w", err)}
			}
			config.ListenPeerURL = urls[0]
			config.RecoverFrom = strings.TrimSpace(os.Getenv("RECOVER_MEMBER_ID"))
			config.Log = log.New(cmd.ErrOrStderr(), "", 0)
			// gRPC warns about every failed connection, which Prepare already reports.
			grpclog.SetLoggerV2(grpclog.NewLoggerV2(io.Discard, io.Discard, cmd.ErrOrStderr()))
			return member.Prepare(cmd.Context(), config)
		},
	}
	flags := command.Flags()
	flags.StringVar(&config.Name, "name", "", "The name of this member.")
	flags.StringVar(&config.DataDir, "etcd-data-dir", "", "The data directory of etcd.")
	flags.StringVar(&members, "members", "", "All members, as comma-separated pairs of name=peer URL.")
	flags.StringVar(&listen, "listen-peer-url", "", "The URL on which etcd listens for its peers.")
	flags.StringVar(&config.TLS.TrustedCAFile, "peer-trusted-ca-file", "", "The CA of the members' certificates.")
	flags.StringVar(&config.TLS.CertFile, "peer-cert-file", "", "The certificate of this member, for server and client authentication.")
	flags.StringVar(&config.TLS.KeyFile, "peer-key-file", "", "The key of that certificate.")
	markPaths(flags, "etcd-data-dir", "peer-trusted-ca-file", "peer-cert-file", "peer-key-file")
	return command
}
