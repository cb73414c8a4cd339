// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/pinnace-io/pinnace/internal/envtest/standin"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

// addStandInFlags defines the flags that the envtest and setup-envtest commands share.
func addStandInFlags(o Options, flags *pflag.FlagSet, assets *standin.Assets) {
	flags.StringVar(&assets.Kubectl, "kubectl-path", "", "The kubectl that tests run. Defaults to the one in KUBEBUILDER_ASSETS, or else in PATH.")
	flags.String("kubeconfig-dir", "", "Directory for the kubeconfigs of running servers. Defaults to {program}/kubeconfigs in the user's cache directory.")
	markPaths(flags, "kubectl-path", "kubeconfig-dir")
	flags.String("controllers", "", `Controllers to run, as for "{program} standalone". The default is none, or all with simulated nodes or --aggregated.`)
	flags.String("emulated-version", "", "Serve the APIs and feature gates of this Kubernetes version, such as 1.35, whichever the suite requests. "+
		"It can be the current version or one of the three before.")
	if o.Name == "" || o.TestKinds != nil {
		flags.Int("simulated-nodes", 0, "Number of simulated nodes. If it is not 0, workloads get pods that become ready, but no container runs.")
		addAggregatedFlags(flags)
	}
}

// addAggregatedFlags defines the flags with which a test server hosts Pinnace.
func addAggregatedFlags(flags *pflag.FlagSet) {
	flags.Bool("aggregated", false, "Add what the Helm chart adds to a cluster: the renamed API groups, the default signers and the roles for users.")
	flags.StringSlice("daemonset-namespaces", nil, "With --aggregated, create these namespaces, and give their renamed DaemonSets simulated pods. "+
		"With '*', they get pods in every namespace, also in those created later.")
}

const serverFlagUsage = `A flag of "{program} standalone" or kube-apiserver, such as feature-gates=Name=true. Can be repeated.`

// changedServerFlags returns those of the command's flags that the server has too, if the user has set them.
func changedServerFlags(cmd *cobra.Command) (flags []string) {
	for _, name := range []string{
		"aggregated", "controllers", "simulated-nodes", "emulated-version", "kubeconfig-dir",
		"strict-references", "assume-helm-tests", "skip-service-webhooks",
	} {
		if cmd.Flags().Changed(name) {
			flags = append(flags, "--"+name+"="+cmd.Flag(name).Value.String())
		}
	}
	if namespaces, _ := cmd.Flags().GetStringSlice("daemonset-namespaces"); len(namespaces) > 0 {
		flags = append(flags, "--daemonset-namespaces="+strings.Join(namespaces, ","))
	}
	return flags
}

// withDashes turns the values of --server-flag into arguments.
func withDashes(values []string) (args []string) {
	for _, value := range values {
		args = append(args, "--"+strings.TrimLeft(value, "-"))
	}
	return withHyphens(args)
}

// withHyphens replaces the underscores in the names of flags, as kube-apiserver does.
func withHyphens(args []string) []string {
	args = slices.Clone(args)
	for i, arg := range args {
		if name, _, _ := strings.Cut(arg, "="); strings.HasPrefix(name, "--") {
			args[i] = strings.ReplaceAll(name, "_", "-") + arg[len(name):]
		}
	}
	return args
}

// checkServerFlags validates the flags now, while the user sees errors. It returns them with absolute paths, because each test runs
// in the directory of its package.
func checkServerFlags(o Options, args []string) (checked []string, err error) {
	defaults, err := customDefaults(options.NewStandalone, o)
	if err != nil {
		return nil, err
	}
	server := standin.NewAPIServer(defaults)
	sets := server.Flags()
	all := mergeFlags(sets)
	markServerPaths(all)
	err = all.ParseAll(args, func(flag *pflag.Flag, value string) (err error) {
		if slices.Contains([]string{"bind-address", "cert-dir", "data-dir", "etcd-servers", "secure-port"}, flag.Name) {
			return fmt.Errorf("--%s cannot be set, because envtest chooses it", flag.Name)
		}
		if takesPath(flag) && value != "" && value != "-" {
			if value, err = expandHome(value); err == nil {
				value, err = filepath.Abs(value)
			}
		}
		checked = append(checked, "--"+flag.Name+"="+value)
		return err
	})
	if _, unknown := errors.AsType[*pflag.NotExistError](err); unknown {
		return nil, fmt.Errorf(`%w; a server flag must be one of "standalone --help", or a supported one of kube-apiserver`, err)
	}
	if err != nil {
		return nil, err
	}
	if err := cmp.Or(onlyFlags(all.Args()), parseFlags(sets, checked)); err != nil {
		return nil, err
	}
	return checked, server.Check()
}
