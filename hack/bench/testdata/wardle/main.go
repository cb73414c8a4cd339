// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Command wardle is the server that "make bench-sample" measures. hack/build-bench-server.sh generates the rest of its code.
package main

import (
	"os"

	"example.com/wardle/pkg/registry"
	genericapiserver "k8s.io/apiserver/pkg/server"

	"github.com/pinnace-io/pinnace/cmd/pinnace/app"
)

func main() {
	options := app.Options{Name: "wardle", Groups: registry.Groups(), OmitBuiltinAPIs: true}
	os.Exit(app.Run(genericapiserver.SetupSignalContext(), os.Args[1:], os.Stdout, os.Stderr, options))
}
