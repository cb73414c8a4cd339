// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package options

import (
	"fmt"
	"slices"

	"github.com/spf13/pflag"

	"github.com/pinnace-io/pinnace/internal/kube/kubegroups"
	"github.com/pinnace-io/pinnace/pkg/apis/resource"
)

// importableGroups returns the names of the extension's own groups that store objects in aggregated mode.
func (e Extension) importableGroups() []string {
	var names []string
	for _, group := range e.Groups {
		if !group.StandaloneOnly && !kubegroups.Contains(group.Name) && slices.ContainsFunc(group.Resources, resource.Resource.Stored) {
			names = append(names, group.Name)
		}
	}
	return names
}

func (o *Options) addImportFlags(flags *pflag.FlagSet) {
	if len(o.extension.importableGroups()) > 0 {
		flags.StringSliceVar(&o.ImportCRDs, "import-crds", o.ImportCRDs,
			"API groups to take over from the cluster's CustomResourceDefinitions. Until a group's APIService refers to a Service, "+
				"each startup copies its custom resources with their UIDs and status. See docs/extending/migrating-a-crd.md.")
	}
}

func (o *Options) validateImport() []error {
	if o.Cluster == nil {
		return nil
	}
	var errs []error
	groups := o.extension.importableGroups()
	for _, name := range o.ImportCRDs {
		if !slices.Contains(groups, name) {
			errs = append(errs, fmt.Errorf("--import-crds: %q is not one of this server's stored groups, %q", name, groups))
		}
	}
	return errs
}
