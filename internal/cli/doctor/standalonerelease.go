// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"context"
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// standaloneReleaseChecks are for a standalone server that runs in the cluster. They cannot see its own API.
func standaloneReleaseChecks() []check {
	return []check{
		{"host", hostReadiness},
		{"registration", findHelmRelease},
		{"readiness", standaloneReadiness},
		{"pod-logins", podLogins},
	}
}

// findStandaloneRelease sets insp.statefulSet if the installation is a standalone server, which has no APIServices.
func findStandaloneRelease(ctx context.Context, insp *inspection) ([]Finding, error) {
	if registered, err := insp.ownAPIServices(ctx); err != nil || len(registered) > 0 {
		return nil, nil // the registration check reports the error
	}
	namespace := insp.Service.Namespace
	if _, err := insp.service(ctx); apierrors.IsNotFound(err) && insp.FindService {
		namespace = metav1.NamespaceAll
	}
	list, err := insp.Kube.AppsV1().StatefulSets(namespace).List(ctx, metav1.ListOptions{FieldSelector: "metadata.name=" + insp.Service.Name})
	if err != nil {
		return nil, err
	}
	found := slices.DeleteFunc(list.Items, func(set appsv1.StatefulSet) bool {
		return !slices.ContainsFunc(set.Spec.Template.Spec.Containers, func(c corev1.Container) bool { return slices.Contains(c.Args, "standalone") })
	})
	if len(found) > 1 {
		var names []string
		for _, set := range found {
			names = append(names, set.Namespace+"/"+set.Name)
		}
		return []Finding{{Status: Problem, Message: "there are standalone servers at " + joinNames(names), Remedy: "choose one with --service"}}, nil
	}
	if len(found) == 1 {
		insp.statefulSet, insp.Service.Namespace = &found[0], found[0].Namespace
	}
	return nil, nil
}

func standaloneReadiness(_ context.Context, insp *inspection) ([]Finding, error) {
	if insp.statefulSet.Status.ReadyReplicas == 0 {
		name := fmt.Sprintf("pod/%s-0 --namespace %s", insp.Service.Name, insp.Service.Namespace)
		return []Finding{{
			Status: Problem, Message: fmt.Sprintf("the standalone server %s has no ready pod", insp.Service),
			Remedy: "read its events and its log", Command: "kubectl describe " + name + "; kubectl logs " + name,
		}}, nil
	}
	return []Finding{{
		Status: OK, Message: fmt.Sprintf("the standalone server %s is ready; to check its CAs and grants, run doctor with its kubeconfig", insp.Service),
	}}, nil
}
