// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation"
)

// findService changes the namespace of insp.Service to the one that the APIServices name. It reports a problem if there are several.
func findService(ctx context.Context, insp *inspection) ([]Finding, error) {
	// The other checks report the error.
	all, _ := insp.apiServices(ctx)
	var found []string
	for _, s := range all {
		if insp.pointsToService(&s) {
			return nil, nil
		}
		if s.Spec.Service != nil && s.Spec.Service.Name == insp.Service.Name {
			found = appendNew(found, s.destination())
		}
	}
	if len(found) > 1 {
		slices.Sort(found)
		return []Finding{{Status: Problem, Message: "there are installations at " + joinNames(found), Remedy: "choose one with --service"}}, nil
	}
	if len(found) == 1 {
		namespace, name, _ := strings.Cut(found[0], "/")
		insp.Service = types.NamespacedName{Namespace: namespace, Name: name}
	}
	return nil, nil
}

// findHelmRelease sets insp.release from the annotation that Helm puts on each of its objects. It has no findings.
func findHelmRelease(ctx context.Context, insp *inspection) ([]Finding, error) {
	if insp.Server.isCustom() {
		return nil, nil
	}
	// Any of the objects may have been deleted. The other checks report the errors.
	var annotations []map[string]string
	if service, err := insp.service(ctx); err == nil {
		annotations = append(annotations, service.Annotations)
	}
	apiServices, _ := insp.ownAPIServices(ctx)
	for _, s := range apiServices {
		annotations = append(annotations, s.Annotations)
	}
	for _, a := range annotations {
		if name := a["meta.helm.sh/release-name"]; len(validation.IsDNS1123Subdomain(name)) == 0 {
			insp.release = name
			break
		}
	}
	return nil, nil
}

// restoreRelease is the remedy for an object of the chart that is missing or was changed.
const restoreRelease = "restore the objects of the Helm release"

// withHelm replaces a finding's remedy with an upgrade, if Helm manages the installation. kubectl would create objects that
// Helm then refuses to adopt.
func (insp *inspection) withHelm(f Finding, remedy string, flags ...string) Finding {
	if insp.release == "" {
		return f
	}
	// A release does not record where its chart came from, and another one would replace it.
	f.Remedy = remedy + "; CHART is the chart and version that you installed"
	upgrade := fmt.Sprintf("helm upgrade %s CHART --namespace %s --reset-then-reuse-values", insp.release, insp.Service.Namespace)
	f.Command = strings.Join(append([]string{upgrade}, flags...), " ")
	return f
}
