// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"context"
	"fmt"
	"maps"
	"reflect"
	"slices"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/pinnace-io/pinnace/internal/kube/authoradmission"
	"github.com/pinnace-io/pinnace/internal/kube/privileged"
)

// authorWebhooks checks that Pinnace reaches the webhooks for native DaemonSets, which it calls in each author's name.
// Only its own request can show that, so this check sends a dry run to each enabled namespace.
func authorWebhooks(ctx context.Context, insp *inspection) ([]Finding, error) {
	resource, served := insp.renamedDaemonSets(ctx)
	if !served {
		return nil, nil
	}
	names, err := insp.nativeDaemonSetWebhooks(ctx)
	if err != nil || len(names) == 0 {
		return nil, err
	}
	// A DaemonSet that runs is likelier to pass the cluster's policies than a new one.
	probes := map[string]string{}
	for _, namespace := range insp.newestPod(ctx).listFlag("--daemonset-namespaces") {
		probes[namespace] = ""
	}
	err = eachObject(ctx, insp, resource, &appsv1.DaemonSetList{}, func(_ schema.GroupResource, source *appsv1.DaemonSet) error {
		if c := conditionOf(source, privileged.ConditionProjected); c.Status == corev1.ConditionTrue && source.DeletionTimestamp == nil {
			probes[source.Namespace] = source.Name
		}
		return nil
	})
	if err != nil || len(probes) == 0 {
		return nil, err
	}
	var out []Finding
	for _, namespace := range slices.Sorted(maps.Keys(probes)) {
		for _, finding := range insp.probeWebhooks(ctx, resource, namespace, probes[namespace]) {
			if !slices.ContainsFunc(out, func(earlier Finding) bool { return reflect.DeepEqual(earlier, finding) }) {
				out = append(out, finding)
			}
		}
	}
	if len(out) == 0 {
		out = []Finding{{Status: OK, Message: "a dry run passes the webhooks for daemonsets.apps: " + summarizeNames(names)}}
	}
	return out, nil
}

// nativeDaemonSetWebhooks returns the names of the webhooks that Pinnace calls for native DaemonSets.
func (insp *inspection) nativeDaemonSetWebhooks(ctx context.Context) (names []string, _ error) {
	exempt := insp.newestPod(ctx).listFlag("--daemonset-exempt-webhooks")
	for _, resource := range []string{"mutatingwebhookconfigurations", "validatingwebhookconfigurations"} {
		// Both kinds have the fields that are read here.
		var configurations admissionregistrationv1.ValidatingWebhookConfigurationList
		if _, err := insp.read(ctx, "/apis/admissionregistration.k8s.io/v1/"+resource, &configurations); err != nil {
			return nil, err
		}
		for _, configuration := range configurations.Items {
			for _, webhook := range configuration.Webhooks {
				if matchesNativeDaemonSets(webhook.Rules) && !slices.Contains(exempt, webhook.Name) {
					names = appendNew(names, webhook.Name)
				}
			}
		}
	}
	return names, nil
}

func matchesNativeDaemonSets(rules []admissionregistrationv1.RuleWithOperations) bool {
	var criteria admissionregistrationv1.MatchResources
	for _, rule := range rules {
		criteria.ResourceRules = append(criteria.ResourceRules, admissionregistrationv1.NamedRuleWithOperations{RuleWithOperations: rule})
	}
	return len(rules) > 0 && len(matching(nativeDaemonSetRequests(), criteria)) > 0
}

const probeManifest = `{"apiVersion": %q, "kind": "DaemonSet", "metadata": {"generateName": "pinnace-doctor-"}, "spec": {
"selector": {"matchLabels": {"app": "pinnace-doctor"}},
"template": {"metadata": {"labels": {"app": "pinnace-doctor"}}, "spec": {"containers": [{"name": "doctor", "image": "doctor:1"}]}}}}`

// probeWebhooks sends an empty patch of the named source as a dry run, or a creation if there is no name.
func (insp *inspection) probeWebhooks(ctx context.Context, resource schema.GroupVersionResource, namespace, name string) (out []Finding) {
	const remedy = "let Pinnace's pods reach the webhook; or, if it ignores the user, add its name to the chart's daemonSetExemptWebhooks"
	client := insp.Kube.AppsV1().RESTClient()
	request := client.Post().SetHeader("Content-Type", "application/json").Body(fmt.Appendf(nil, probeManifest, resource.GroupVersion()))
	if name != "" {
		request = client.Patch(types.MergePatchType).Body([]byte("{}"))
	}
	result := request.AbsPath("/apis", resource.Group, resource.Version, "namespaces", namespace, resource.Resource, name).
		SetHeader("Accept", "application/json").Param("dryRun", metav1.DryRunAll).Do(ctx)
	for _, warning := range result.Warnings() {
		if warning.Agent == authoradmission.Unreachable {
			out = append(out, Finding{Status: Warning, Message: fmt.Sprintf("rules about users are not enforced: %q", warning.Text), Remedy: remedy})
		}
	}
	switch err := result.Error(); {
	case apierrors.HasStatusCause(err, authoradmission.Unreachable):
		out = append(out, Finding{Status: Problem, Message: fmt.Sprintf("writes to DaemonSets fail: %q", err), Remedy: remedy})
	case err != nil:
		out = append(out, Finding{Status: Skipped, Message: fmt.Sprintf("a dry run in namespace %s does not show whether Pinnace reaches the webhooks: %q", namespace, err)})
	}
	return out
}
