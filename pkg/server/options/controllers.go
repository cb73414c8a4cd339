// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package options

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/pinnace-io/pinnace/internal/controllers/garbagecollection"
	"github.com/pinnace-io/pinnace/internal/controllers/namespace"
	"github.com/pinnace-io/pinnace/internal/controllers/roleaggregation"
	"github.com/pinnace-io/pinnace/internal/pki/csr/approver"
	"github.com/pinnace-io/pinnace/internal/pki/csr/cleaner"
	"github.com/pinnace-io/pinnace/internal/pki/csr/signer"
)

const allControllers = "*"

func knownControllers() []string {
	return []string{
		approver.Name, cleaner.Name, signer.Name, roleaggregation.Name, garbagecollection.Name, namespace.Name,
	}
}

// canonicalName resolves the legacy controller aliases that kube-controller-manager also accepts.
func canonicalName(name string) string {
	old := map[string]string{
		"csrapproving": approver.Name, "csrcleaner": cleaner.Name, "csrsigning": signer.Name,
		"clusterrole-aggregation": roleaggregation.Name, "garbagecollector": garbagecollection.Name, "namespace": namespace.Name,
	}
	if full, found := old[name]; found {
		return full
	}
	return name
}

func controllersUsage(names []string) string {
	return "Comma-separated list of controllers to run. '*' enables all, 'foo' enables the controller named foo, and '-foo' disables " +
		"it. Use an empty list if kube-controller-manager manages the same data. " +
		"All controllers: " + strings.Join(names, ", ") + "."
}

// RunsController reports whether the named controller is enabled. The first entry in o.Controllers that mentions the controller
// takes precedence. If no entry mentions it, the controller is enabled only if the list contains "*".
func (o *Options) RunsController(name string) bool {
	if o.extension.omitsController(name) {
		return false
	}
	for _, entry := range o.Controllers {
		if entry, disabled := strings.CutPrefix(entry, "-"); canonicalName(entry) == name {
			return !disabled
		}
	}
	return slices.Contains(o.Controllers, allControllers)
}

func validateControllers(o *Options) []error {
	var errs []error
	if o.Cluster != nil && len(o.Controllers) > 0 {
		errs = append(errs, errors.New("in aggregated mode Controllers must be empty: the cluster runs the controllers"))
	}
	hostsAggregated := o.testKinds != nil && o.testKinds.Aggregated() != nil // that server has its own controllers
	if o.Cluster == nil && o.SignersConfigFile != "" && !hostsAggregated &&
		!o.RunsController(approver.Name) && !o.RunsController(signer.Name) && !o.RunsController(cleaner.Name) {
		errs = append(errs, errors.New("--signers-config has no effect because --controllers disables all CSR controllers"))
	}
	known := o.extension.controllerNames()
	if o.testKinds != nil {
		known = append(known, o.testKinds.ClusterControllers()...)
	}
	for _, entry := range o.Controllers {
		if entry != allControllers && !slices.Contains(known, canonicalName(strings.TrimPrefix(entry, "-"))) {
			errs = append(errs, fmt.Errorf("--controllers: %q is not a known controller; valid names are %s", entry, strings.Join(known, ", ")))
		}
	}
	return errs
}
