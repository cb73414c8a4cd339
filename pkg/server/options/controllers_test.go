// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package options

import (
	"slices"
	"strings"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestControllers(t *testing.T) {
	const (
		certificates = "certificatesigningrequest-approving-controller certificatesigningrequest-cleaner-controller certificatesigningrequest-signing-controller "
		every        = certificates + "clusterrole-aggregation-controller garbage-collector-controller namespace-controller"
	)
	for name, test := range map[string]struct{ args, want string }{
		"all by default":             {"", every},
		"all":                        {"--controllers=*", every},
		"none":                       {"--controllers=", ""},
		"one":                        {"--controllers=namespace-controller", "namespace-controller"},
		"all but one":                {"--controllers=*,-namespace-controller", certificates + "clusterrole-aggregation-controller garbage-collector-controller"},
		"all but one, wildcard last": {"--controllers=-namespace-controller,*", certificates + "clusterrole-aggregation-controller garbage-collector-controller"},
		"only an exclusion":          {"--controllers=-namespace-controller", ""},
		"legacy aliases": {
			"--controllers=*,-csrapproving,-csrsigning,-garbagecollector,-clusterrole-aggregation", "certificatesigningrequest-cleaner-controller namespace-controller",
		},
		"one legacy alias":     {"--controllers=csrcleaner", "certificatesigningrequest-cleaner-controller"},
		"the first entry wins": {"--controllers=namespace-controller,-namespace-controller", "namespace-controller"},
	} {
		t.Run(name, func(t *testing.T) {
			o := newStandalone(t)
			_, flags := o.flags()
			require.NoError(t, flags.Parse(strings.Fields(test.args)))
			run := slices.DeleteFunc(knownControllers(), func(name string) bool { return !o.RunsController(name) })
			if got := strings.Join(run, " "); got != test.want {
				t.Errorf("enabled controllers are %q, want %q", got, test.want)
			}
		})
	}
}

func TestNoControllersInAggregatedMode(t *testing.T) {
	o := newAggregated(t)
	if slices.ContainsFunc(knownControllers(), o.RunsController) {
		t.Error("aggregated mode enables controllers by default")
	}
	o.Controllers = []string{allControllers}
	completed, err := o.Complete()
	require.NoError(t, err)
	if err := completed.Validate(); err == nil || !strings.Contains(err.Error(), "Controllers") {
		t.Errorf("got error %v, want one about Controllers", err)
	}
}
