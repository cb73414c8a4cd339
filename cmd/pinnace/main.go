// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Command pinnace serves CertificateSigningRequests and DaemonSets as kube-apiserver does.
package main

import (
	"os"

	genericapiserver "k8s.io/apiserver/pkg/server"
	"k8s.io/component-base/logs"

	"github.com/pinnace-io/pinnace/cmd/pinnace/app"
	"github.com/pinnace-io/pinnace/internal/envtest/kubekinds"
	_ "github.com/pinnace-io/pinnace/internal/envtest/standin/etcdrole/early" // runs envtest's etcd without the rest
)

func main() {
	os.Exit(run())
}

// run is separate from main so that deferred calls run before os.Exit.
func run() int {
	defer logs.FlushLogs()
	ctx := genericapiserver.SetupSignalContext()
	return app.ExecuteWithTestKinds(ctx, os.Args[1:], os.Stdout, os.Stderr, kubekinds.Defaults{})
}
