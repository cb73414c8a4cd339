// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/pkg/server/options"
)

type (
	// Options describes a custom server. envtest.Environment accepts the same value.
	Options = options.Extension
	// AdmissionPlugin is an admission plugin of a custom server.
	AdmissionPlugin = options.AdmissionPlugin
	// Controller is a controller of a custom server.
	Controller = options.Controller
	// OpenFunc opens the dependencies of a custom server. Options.Setup returns it.
	OpenFunc = options.OpenFunc
)

// AdmissionPluginWith returns an admission plugin whose constructor takes the dependency of type T.
func AdmissionPluginWith[T any](name string, newPlugin func(T) (admission.Interface, error)) AdmissionPlugin {
	return options.AdmissionPluginWith(name, newPlugin)
}

// ControllerWith returns a controller whose function also takes the dependency of type T.
func ControllerWith[T any](name string, run func(context.Context, *rest.Config, T) error) Controller {
	return options.ControllerWith(name, run)
}

// Run is like Execute, but runs the custom server that o describes. A custom server has its own name, version and default data
// directory. o.Name is required.
func Run(ctx context.Context, args []string, stdout, stderr io.Writer, o Options) int {
	root, err := newCustomRoot(o)
	if err != nil {
		printError(stderr, fmt.Errorf("invalid app.Options: %w", err))
		return exitFailure
	}
	return execute(ctx, root, args, stdout, stderr)
}

func newCustomRoot(o Options) (*cobra.Command, error) {
	if o.Name == "" {
		return nil, errors.New("the server needs a Name, which keeps its data apart from that of other servers")
	}
	o.Version = cmp.Or(o.Version, mainModuleVersion())
	defaults, err := customDefaults(options.NewAggregated, o)
	if err != nil {
		return nil, err
	}
	root, storesNothing := newCommands(o), o.StoresNothing()
	visitCommands(root, func(cmd *cobra.Command) {
		if o.OmitBuiltinAPIs {
			hideBuiltinAPIFlags(cmd)
		}
		if storesNothing {
			adaptToNoStorage(cmd, o.Name)
		}
		setLocalDataDir(cmd.Flags(), o.Name, defaults.DataDir)
	})
	root.Version = o.Version
	root.Short, root.Long = cmp.Or(o.Description, "A Kubernetes API server"), ""
	return root, nil
}

// customDefaults calls newDefaults and adjusts the resulting options for the custom server that o describes.
func customDefaults(newDefaults func() (*options.Options, error), o Options) (*options.Options, error) {
	defaults, err := newDefaults()
	if err != nil {
		return nil, err
	}
	return defaults, defaults.Extend(o)
}

func mainModuleVersion() string {
	if build, ok := debug.ReadBuildInfo(); ok && build.Main.Version != "" {
		return strings.Trim(build.Main.Version, "()")
	}
	return "devel"
}

// hideBuiltinAPIFlags hides the flags that apply only to CSRs and DaemonSets, and the examples that use them.
func hideBuiltinAPIFlags(cmd *cobra.Command) {
	examples := strings.Split(cmd.Example, "\n\n")
	for _, name := range []string{"allow-privileged", "api-group-suffix", "daemonset-exempt-webhooks", "daemonset-namespaces", "daemonset-recommended-labels", "signers-config"} {
		if flag := cmd.Flags().Lookup(name); flag != nil {
			flag.Hidden = true
			examples = slices.DeleteFunc(examples, func(example string) bool { return strings.Contains(example, "--"+name) })
		}
	}
	if len(examples) == 0 {
		examples = []string{"  " + cmd.CommandPath() + " --data-dir=/var/lib/" + cmd.Root().Name()}
	}
	cmd.Example = strings.Join(examples, "\n\n")
}
