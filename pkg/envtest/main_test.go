// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package envtest

import (
	"context"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	genericapiserver "k8s.io/apiserver/pkg/server"

	"github.com/pinnace-io/pinnace/cmd/pinnace/app"
)

// When run with this argument, the test binary starts a server subprocess, prints its address, and blocks until it is killed.
const blockArg = "hold"

// TestMain lets the test binary also act as the pinnace command, so the tests do not need to build one.
func TestMain(m *testing.M) {
	if len(os.Args) < 2 || strings.HasPrefix(os.Args[1], "-test.") {
		os.Exit(m.Run())
	}
	if os.Args[1] != blockArg {
		os.Exit(app.Execute(genericapiserver.SetupSignalContext(), os.Args[1:], os.Stdout, os.Stderr))
	}
	e := &Environment{Program: os.Args[0], StartTimeout: testTimeout}
	config, err := e.Start(context.Background())
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	fmt.Println(config.Host)
	select {}
}

// testTimeout is long because the machine may be busy.
const testTimeout = 2 * time.Minute
