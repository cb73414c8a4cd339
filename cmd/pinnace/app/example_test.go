// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app_test

import (
	"context"
	"fmt"
	"os"

	"github.com/pinnace-io/pinnace/cmd/pinnace/app"
)

// A real main function passes os.Args[1:] and a context that is canceled on SIGTERM, and exits with the returned code.
func ExampleRun() {
	options := app.Options{Name: "fleet", Version: "v1.2.3"}
	ctx := context.Background()
	code := app.Run(ctx, []string{"--version"}, os.Stdout, os.Stderr, options)
	fmt.Println("exit code", code)
	// Output:
	// fleet version v1.2.3
	// exit code 0
}
