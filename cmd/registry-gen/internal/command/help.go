// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package command

import (
	"flag"
	"fmt"
	"io"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/declaration"
)

const introduction = `registry-gen generates REST storage for API resources from their declarations.

Usage:

  registry-gen [flags] packages...      packages are patterns such as ./pkg/apis/...
  registry-gen init MODULE [flags]      create an API server module; see registry-gen init --help

Declare a resource in <base>/apis/<group> with a type alias and marker comments:

  // Lease records the current leader.
  //
  // +pinnace:resource=leases
  // +pinnace:scope=Namespaced
  type Lease = coordinationv1.Lease

Put any custom behavior in <base>/registry/<group>/<lowercase kind>: Strategy and NewStrategy, NAMEStrategy and
NewNAMEStrategy for each subresource, and optionally Columns, NewColumns and hooks. Constructor parameters are
injected by type: clock.PassiveClock, authorizer.Authorizer and, for subresources, Strategy.

Generated files:

  <base>/apis/<group>/zz_generated.install.go                     Install and Group: scheme and resource table
  <base>/registry/<group>/<kind>/storage/zz_generated.storage.go  store, strategy adapters and endpoints
  <base>/registry/<group>/rest/zz_generated.rest.go               Provider: builds the group's REST storage
  <base>/registry/zz_generated.groups.go                          Groups: all groups under <base>

With --all:

  <base>/apis/<group>/<version>/zz_generated.*.go                 deep copy, defaults, conversion and validation
  <base>/apis/<group>/zz_generated.roundtrip_test.go              fuzz test, for a group with several versions
  <base>/generated                                                OpenAPI, clientset, listers, informers, apply configurations

Obsolete generated files are removed. If any declaration is invalid, no files are written.
`

func help(out io.Writer, flags *flag.FlagSet) {
	fmt.Fprint(out, introduction, "\nFlags:\n\n")
	flags.SetOutput(out)
	flags.PrintDefaults()
	for _, place := range []declaration.Place{declaration.OnPackage, declaration.OnType} {
		fmt.Fprintf(out, "\nMarkers in %s:\n\n", place)
		for _, d := range declaration.Grammar() {
			if d.Place == place {
				fmt.Fprintf(out, "  %s\n      %s\n", d.Form, d.Help)
			}
		}
	}
}
