// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server_test

import (
	"context"
	"fmt"
	"os"

	"github.com/pinnace-io/pinnace/pkg/server"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

func check(err error) {
	if err != nil {
		panic(err)
	}
}

// This example runs a standalone server until it is ready, and then stops it.
func Example() {
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	o, err := options.NewStandalone()
	check(err)
	o.SecureServing.BindPort = 0 // any free port
	o.DataDir, err = os.MkdirTemp("", "pinnace")
	check(err)
	defer os.RemoveAll(o.DataDir)
	completed, err := o.Complete()
	check(err)
	check(completed.Validate())

	config, err := server.NewConfig(ctx, completed)
	check(err)
	s, err := server.New(ctx, config.Complete())
	check(err)
	go func() {
		defer stop()
		fmt.Println("WaitReady:", s.WaitReady(ctx))
	}()
	fmt.Println("Run:", s.Run(ctx))
	// Output:
	// WaitReady: <nil>
	// Run: <nil>
}
