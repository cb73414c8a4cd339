// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Command fleet is an API server for Ships.
package main

//go:generate go run github.com/pinnace-io/pinnace/cmd/registry-gen --all ./pkg/apis/...

import (
	"context"
	"os"

	"example.com/fleet/pkg/admission/closedports"
	"example.com/fleet/pkg/controller"
	"example.com/fleet/pkg/harbor"
	"example.com/fleet/pkg/registry"
	"github.com/spf13/pflag"
	genericapiserver "k8s.io/apiserver/pkg/server"

	"github.com/pinnace-io/pinnace/cmd/pinnace/app"
	"github.com/pinnace-io/pinnace/pkg/registry/dependency"
)

func main() {
	os.Exit(app.Run(genericapiserver.SetupSignalContext(), os.Args[1:], os.Stdout, os.Stderr, serverOptions()))
}

func serverOptions() app.Options {
	return app.Options{
		Name:             "fleet",
		Version:          "v0.1.0",
		Description:      "An API server for ships",
		Groups:           registry.Groups(),
		OmitBuiltinAPIs:  true,
		Setup:            setup,
		AdmissionPlugins: []app.AdmissionPlugin{app.AdmissionPluginWith("ClosedPorts", closedports.New)},
		Controllers:      []app.Controller{app.ControllerWith(controller.Name, controller.Run)},
	}
}

// setup adds the server's own flags. The function that it returns runs when the server starts, and provides the office to every
// handler, admission plugin and controller that has a parameter of that type.
func setup(flags *pflag.FlagSet) app.OpenFunc {
	logbook := flags.String("logbook", "", "File in which to keep the logbook. The default is a temporary file.")
	closedPorts := flags.StringSlice("closed-ports", []string{"Atlantis"}, "Ports to which ships cannot sail.")
	return func(_ context.Context, dependencies *dependency.Set) error {
		office, err := harbor.Open(*logbook, *closedPorts)
		if err != nil {
			return err
		}
		dependencies.OnShutdown(office.Close)
		dependency.Provide(dependencies, office)
		return nil
	}
}
