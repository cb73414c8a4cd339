// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Closure runs Kubernetes code generators and prunes their output to the types that the declared resources use.
//
// openapi-gen and defaulter-gen process whole packages, such as k8s.io/api/core/v1, but Pinnace serves only a few of
// their kinds and must not publish definitions for the others.
//
//	closure openapi   writes <output-dir>/zz_generated.openapi.go
//	closure defaults  writes zz_generated.defaults.go into each package of <apis> that enables defaulting
//
// Both read the resources from the declarations (type aliases marked +pinnace:resource=) in the packages of <apis>, so
// that a new resource needs no change here. The generators are built from the versions that go.mod names.
package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
)

const usage = `usage: closure openapi|defaults [flags] (run from the module root)
  --apis dir         directory of the packages that declare resources (default "pkg/apis")
  --header file      header for generated files (default "hack/boilerplate/boilerplate.go.txt")
  --output-dir dir   output directory for openapi (default "pkg/generated/openapi")`

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "closure:", err)
		os.Exit(1)
	}
}

type options struct {
	apis, headerFile, outputDir string
	header                      []byte
}

func run(args []string) error {
	commands := map[string]func(options) error{"openapi": openAPI, "defaults": defaults}
	if len(args) == 0 || commands[args[0]] == nil {
		return errors.New(usage)
	}
	var o options
	flags := flag.NewFlagSet(args[0], flag.ContinueOnError)
	flags.SetOutput(io.Discard) // the returned error includes the usage
	flags.StringVar(&o.apis, "apis", filepath.Join("pkg", "apis"), "")
	flags.StringVar(&o.headerFile, "header", filepath.Join("hack", "boilerplate", "boilerplate.go.txt"), "")
	flags.StringVar(&o.outputDir, "output-dir", filepath.Join("pkg", "generated", "openapi"), "")
	if err := flags.Parse(args[1:]); err != nil || flags.NArg() > 0 {
		return errors.Join(err, errors.New(usage))
	}
	var err error
	if o.header, err = os.ReadFile(o.headerFile); err != nil {
		return fmt.Errorf("reading the header file: %w", err)
	}
	return commands[args[0]](o)
}
