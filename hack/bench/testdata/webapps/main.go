// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Command webapps is the server that "make bench-crd" measures. hack/build-bench-server.sh generates the rest of its code.
package main

import (
	"os"

	"example.com/webapps/pkg/registry"
	genericapiserver "k8s.io/apiserver/pkg/server"

	"github.com/pinnace-io/pinnace/cmd/pinnace/app"
)

func main() {
	options := app.Options{Name: "webapps", Groups: registry.Groups(), OmitBuiltinAPIs: true}
	os.Exit(app.Run(genericapiserver.SetupSignalContext(), os.Args[1:], os.Stdout, os.Stderr, options))
}
