// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Apicheck compares a module's exported Go API with a recorded baseline, using golang.org/x/exp/apidiff.
//
//	apicheck BASELINE                         list incompatible changes, and exit with status 1 if there are any
//	apicheck --frozen=FILE BASELINE           also refuse new names in frozen packages, except those in FILE
//	apicheck --frozen=FILE --accept BASELINE  write those new names to FILE
//	apicheck --record --dir=DIR BASELINE      record the API of the module in DIR
//
// A package is frozen unless pkg/doc.go links to it, and its comment must say so.
// The baseline is compressed export data, so the check needs no git history.
package main

import (
	"errors"
	"flag"
	"fmt"
	"go/types"
	"os"
	"strings"

	"golang.org/x/tools/go/packages"
)

type options struct {
	dir, baseline, frozen string
	record, accept        bool
}

func main() {
	var o options
	flag.StringVar(&o.dir, "dir", ".", "root directory of the module")
	flag.BoolVar(&o.record, "record", false, "write the baseline instead of checking against it")
	flag.StringVar(&o.frozen, "frozen", "", "check the frozen packages, with the exceptions in this file")
	flag.BoolVar(&o.accept, "accept", false, "write the file of exceptions before checking")
	flag.Parse()
	if flag.NArg() != 1 || (o.accept && o.frozen == "") {
		fmt.Fprintln(os.Stderr, "usage: apicheck [--record | --frozen=FILE [--accept]] [--dir=DIR] BASELINE")
		os.Exit(2)
	}
	o.baseline = flag.Arg(0)
	if err := run(o); err != nil {
		fmt.Fprintln(os.Stderr, "apicheck:", err)
		os.Exit(1)
	}
}

func run(o options) error {
	current, err := loadPublicPackages(o.dir)
	if err != nil {
		return fmt.Errorf("loading packages: %w", err)
	}
	if o.record {
		return writeBaseline(o.baseline, typesOf(current))
	}
	released, err := readBaseline(o.baseline)
	if err != nil {
		return fmt.Errorf("reading baseline %s: %w", o.baseline, err)
	}
	var errs []error
	if changes := incompatibleChanges(released, typesOf(current)); len(changes) > 0 {
		errs = append(errs, errors.New("incompatible API changes:\n  "+strings.Join(changes, "\n  ")))
	}
	if o.frozen != "" {
		errs = append(errs, checkFrozen(o, released, current))
	}
	if err := errors.Join(errs...); err != nil {
		return err
	}
	fmt.Printf("no incompatible changes in %d released packages\n", len(released))
	return nil
}

func checkFrozen(o options, released []*types.Package, current []*packages.Package) error {
	s, err := newSurface(o.dir, current)
	if err != nil {
		return err
	}
	added := s.additions(released)
	if o.accept {
		if err := writeExceptions(o.frozen, added); err != nil {
			return err
		}
	}
	return errors.Join(checkAdditions(added, o.frozen), s.checkComments())
}
