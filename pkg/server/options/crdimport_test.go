// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package options

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/spf13/pflag"

	"github.com/pinnace-io/pinnace/internal/standalone/apis/coordination"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/apis/resource"
	"github.com/pinnace-io/pinnace/pkg/registry"
)

func TestImportCRDsNeedsAStoredGroup(t *testing.T) {
	stored := coordination.Group().Resources[0]
	computed := stored
	computed.Computed = true
	group := func(name string, r resource.Resource) registry.Group {
		return registry.Group{Name: name, Resources: []resource.Resource{r}}
	}
	o, flags := &Options{Cluster: &Cluster{}}, pflag.NewFlagSet("", pflag.ContinueOnError)
	o.extension.Groups = []registry.Group{group("apps", stored), group("meters.example.com", computed)}
	o.addImportFlags(flags)
	if flags.HasFlags() {
		t.Fatal("a server that stores no group of its own has --import-crds")
	}

	o.extension.Groups = append(o.extension.Groups, group("toys.example.com", stored))
	o.addImportFlags(flags)
	require.NoError(t, flags.Parse([]string{"--import-crds=toys.example.com,meters.example.com"}))
	want := `[--import-crds: "meters.example.com" is not one of this server's stored groups, ["toys.example.com"]]`
	if diff := cmp.Diff(want, fmt.Sprint(o.validateImport())); diff != "" {
		t.Errorf("errors (-want +got):\n%s", diff)
	}
}
