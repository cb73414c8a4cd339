// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Command registry-gen generates REST storage for API resources from their declarations. Run "registry-gen --help" for
// the supported markers and the generated files.
package main

import (
	"os"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/command"
)

func main() {
	os.Exit(command.Main(os.Args[1:], os.Stdout, os.Stderr))
}
