// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Command fleet is an API server for Ships.
package main

//go:generate go tool registry-gen --all ./pkg/apis/...

import (
	"os"

	"example.com/fleet/pkg/admission/closedports"
	"example.com/fleet/pkg/controller"
	"example.com/fleet/pkg/registry"
	genericapiserver "k8s.io/apiserver/pkg/server"

	"github.com/pinnace-io/pinnace/cmd/pinnace/app"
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
		AdmissionPlugins: []app.AdmissionPlugin{{Name: "ClosedPorts", New: closedports.New}},
		Controllers:      []app.Controller{{Name: controller.Name, Run: controller.Run}},
	}
}
