// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package options

import (
	"errors"
	"fmt"

	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/api/validation"
)

func addProjectionFlags(flags *pflag.FlagSet, namespaces *[]string) {
	flags.StringSliceVar(namespaces, "daemonset-namespaces", *namespaces,
		"Comma-separated list of namespaces in which renamed DaemonSets run pods, through native DaemonSets of the same name. "+
			"Requires --api-group-suffix and a RoleBinding in each namespace. In other namespaces, DaemonSets are only stored.")
}

func validateProjection(cluster *Cluster, namespaces []string) []error {
	var errs []error
	if len(namespaces) > 0 && (cluster == nil || cluster.GroupSuffix == "") {
		errs = append(errs, errors.New("--daemonset-namespaces requires aggregated mode with --api-group-suffix"))
	}
	for _, namespace := range namespaces {
		if len(validation.ValidateNamespaceName(namespace, false)) > 0 {
			errs = append(errs, fmt.Errorf("--daemonset-namespaces: %q is not a namespace name; list each namespace, without spaces or wildcards", namespace))
		}
	}
	return errs
}
