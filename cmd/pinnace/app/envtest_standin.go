// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"k8s.io/client-go/rest"
	cliflag "k8s.io/component-base/cli/flag"

	"github.com/pinnace-io/pinnace/internal/envtest/standin"
	"github.com/pinnace-io/pinnace/internal/envtest/standin/etcdrole"
	"github.com/pinnace-io/pinnace/internal/version"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

// newEnvtestStandIn returns the command that the scripts of setup-envtest run.
func newEnvtestStandIn(o Options) *cobra.Command {
	return &cobra.Command{
		Use:    standin.Command + " etcd|kube-apiserver PARENT-PID [FLAGS]",
		Hidden: true,
		Short:  "Act as the etcd or kube-apiserver of an envtest suite",
		Long: `Act as the etcd or kube-apiserver of an envtest suite, until the parent process
exits. Only the scripts that "{program} setup-envtest" writes run this command.`,
		Example:            `  "$({program} setup-envtest)/kube-apiserver" --version`,
		DisableFlagParsing: true,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) < 2 || !slices.Contains([]string{standin.RoleEtcd, standin.RoleAPIServer, etcdrole.DatabaseRole}, args[0]) {
				return cmd.Help()
			}
			parent, err := strconv.Atoi(args[1])
			if err != nil {
				return usageError{fmt.Errorf("invalid process ID: %w", err)}
			}
			// The templates of envtest's deprecated DefaultKubeAPIServerFlags produce an empty argument.
			role, args := args[0], slices.DeleteFunc(args[2:], func(arg string) bool { return arg == "" })
			if slices.Contains(args, "--version") {
				info := version.Get()
				cmd.Println(map[string]string{standin.RoleEtcd: "etcd Version: " + strings.TrimPrefix(info.Etcd, "v"), standin.RoleAPIServer: "Kubernetes " + info.Kubernetes}[role])
				return nil
			}
			ctx := etcdrole.WithParent(cmd.Context(), parent)
			configureProcess(ctx) // the output is a pipe that closes with the test, and must not end the process before it has cleaned up
			switch role {
			case standin.RoleEtcd:
				return etcdrole.Run(ctx, args)
			case etcdrole.DatabaseRole:
				return standin.RunDatabase(ctx, args)
			}
			defaults, err := customDefaults(options.NewStandalone, o)
			if err != nil {
				return err
			}
			server := standin.NewAPIServer(defaults)
			err = parseStandInFlags(server.Flags(), withHyphens(args))
			return server.Run(ctx, err, cmd.ErrOrStderr(), func() error {
				rest.SetDefaultWarningHandler(rest.NoWarnings{})
				return applyLogs(defaults.Logs, cmd.ErrOrStderr())
			})
		},
	}
}

// parseStandInFlags is like parseFlags, but also sets the flags after a wrong one. The stand-in needs its port and its certificate
// to report the error to the test.
func parseStandInFlags(sets cliflag.NamedFlagSets, args []string) error {
	flags := mergeFlags(sets)
	err := withSuggestion(flags, flags.ParseAll(args, func(*pflag.Flag, string) error { return nil }))
	flags.ParseErrorsAllowlist.UnknownFlags = true
	_ = flags.ParseAll(args, func(flag *pflag.Flag, value string) error { // can fail only if the first pass has
		err = errors.Join(err, flags.Set(flag.Name, value))
		return nil
	})
	return cmp.Or(err, onlyFlags(flags.Args()))
}
