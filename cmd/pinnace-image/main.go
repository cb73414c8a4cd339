// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Command pinnace-image is the pinnace of the container image. It has no test servers, so that a process that holds CA keys links
// neither kube-apiserver's other kinds nor the scheduler. See ADR 0027.
package main

import (
	"os"

	genericapiserver "k8s.io/apiserver/pkg/server"
	"k8s.io/component-base/logs"

	"github.com/pinnace-io/pinnace/cmd/pinnace/app"
)

func main() {
	os.Exit(run())
}

// run is separate from main so that deferred calls run before os.Exit.
func run() int {
	defer logs.FlushLogs()
	ctx := genericapiserver.SetupSignalContext()
	return app.ExecuteWithoutTestServers(ctx, os.Args[1:], os.Stdout, os.Stderr)
}
