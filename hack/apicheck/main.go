// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Apicheck compares a module's exported Go API with a recorded baseline, using golang.org/x/exp/apidiff.
//
//	apicheck BASELINE                     list incompatible changes, and exit with status 1 if there are any
//	apicheck --record --dir=DIR BASELINE  record the API of the module in DIR
//
// The baseline is compressed export data, so the check needs no git history.
package main

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"strings"
)

func main() {
	dir := flag.String("dir", ".", "root directory of the module")
	record := flag.Bool("record", false, "write the baseline instead of checking against it")
	flag.Parse()
	if flag.NArg() != 1 {
		fmt.Fprintln(os.Stderr, "usage: apicheck [--record] [--dir=DIR] BASELINE")
		os.Exit(2)
	}
	if err := run(*dir, flag.Arg(0), *record); err != nil {
		fmt.Fprintln(os.Stderr, "apicheck:", err)
		os.Exit(1)
	}
}

func run(dir, baseline string, record bool) error {
	current, err := loadPublicPackages(dir)
	if err != nil {
		return fmt.Errorf("loading packages: %w", err)
	}
	if record {
		return writeBaseline(baseline, current)
	}
	released, err := readBaseline(baseline)
	if err != nil {
		return fmt.Errorf("reading baseline %s: %w", baseline, err)
	}
	if changes := incompatibleChanges(released, current); len(changes) > 0 {
		return errors.New("incompatible API changes:\n  " + strings.Join(changes, "\n  "))
	}
	fmt.Printf("no incompatible changes in %d released packages\n", len(released))
	return nil
}
