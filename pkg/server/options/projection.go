// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package options

import (
	"errors"
	"fmt"

	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/api/validation"

	"github.com/pinnace-io/pinnace/internal/aggregated/projection"
)

func (o *Options) addProjectionFlags(flags *pflag.FlagSet) {
	flags.BoolVar(&o.DaemonSetRecommendedLabels, "daemonset-recommended-labels", o.DaemonSetRecommendedLabels,
		"If true, native DaemonSets keep their source's labels app.kubernetes.io/instance and app.kubernetes.io/managed-by. "+
			"Do not set this if a deployment tool prunes by those labels.")
	flags.StringSliceVar(&o.DaemonSetExemptWebhooks, "daemonset-exempt-webhooks", o.DaemonSetExemptWebhooks,
		"Comma-separated list of admission webhooks and policies for native DaemonSets that Pinnace does not apply to an author's request. "+
			"The cluster still applies them, with Pinnace as the user. List only rules that ignore the user.")
	flags.StringSliceVar(&o.DaemonSetNamespaces, "daemonset-namespaces", o.DaemonSetNamespaces,
		"Comma-separated list of namespaces in which renamed DaemonSets run pods, through native DaemonSets of the same name. "+
			"Requires --api-group-suffix and a RoleBinding in each namespace. In other namespaces, DaemonSets are only stored.")
}

func validateProjection(cluster *Cluster, namespaces []string, allowAll bool) []error {
	var errs []error
	if len(namespaces) > 0 && (cluster == nil || cluster.GroupSuffix == "") {
		errs = append(errs, errors.New("--daemonset-namespaces requires aggregated mode with --api-group-suffix"))
	}
	return append(errs, validateProjectedNamespaces(namespaces, allowAll)...)
}

func validateProjectedNamespaces(namespaces []string, allowAll bool) (errs []error) {
	for _, namespace := range namespaces {
		switch {
		case namespace == projection.AllNamespaces && allowAll:
		case namespace == projection.AllNamespaces:
			errs = append(errs, errors.New(`--daemonset-namespaces: "*" is not a namespace name, and only test servers accept it; list each namespace`))
		case len(validation.ValidateNamespaceName(namespace, false)) > 0:
			errs = append(errs, fmt.Errorf("--daemonset-namespaces: %q is not a namespace name; list each namespace, without spaces or wildcards", namespace))
		}
	}
	return errs
}
