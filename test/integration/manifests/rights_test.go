// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package manifests

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	authorizationv1 "k8s.io/api/authorization/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// clusterWidePermissions lists Pinnace's cluster-wide permissions, except those on APIServices.
const clusterWidePermissions = `
create tokenreviews.authentication.k8s.io
create subjectaccessreviews.authorization.k8s.io
get,list,watch namespaces
list,watch resourcequotas
update resourcequotas/status
list,watch mutatingadmissionpolicies,mutatingadmissionpolicybindings,mutatingwebhookconfigurations,validatingadmissionpolicies,validatingadmissionpolicybindings,validatingwebhookconfigurations.admissionregistration.k8s.io
list,watch flowschemas,prioritylevelconfigurations.flowcontrol.apiserver.k8s.io
patch flowschemas/status.flowcontrol.apiserver.k8s.io`

func apiServicePermissions() map[string]string {
	return map[string]string{
		"renamed":  "\nget,patch,watch apiservices.apiregistration.k8s.io v1.apps.pinnace.dev,v1.certificates.pinnace.dev,v1alpha1.pki.pinnace.dev",
		"takeover": "\nget,patch,watch apiservices.apiregistration.k8s.io v1.certificates.k8s.io,v1alpha1.pki.pinnace.dev\nget apiservices.apiregistration.k8s.io v1.apps",
	}
}

// checkPermissions compares the service account's permissions with the lists above, so a new permission must be added there too.
func checkPermissions(t *testing.T, k tools, overlay, apiServices string) {
	k.install(t, filepath.Join(artifacts, "overlays", overlay))
	pinnace, err := k.cluster.ServiceAccountToken(t.Context(), "pinnace-system", "pinnace")
	require.NoError(t, err)
	for namespace, further := range map[string]string{
		"default":        "",
		"kube-system":    "\nget,list,watch configmaps extension-apiserver-authentication",
		"pinnace-system": "\ncreate,get,patch,update,watch secrets pinnace-serving",
	} {
		want := strings.Split(strings.TrimSpace(clusterWidePermissions+apiServices+further), "\n")
		slices.Sort(want)
		if diff := cmp.Diff(want, permissionsIn(t, k, pinnace, namespace)); diff != "" {
			t.Errorf("in namespace %s (-want +got):\n%s", namespace, diff)
		}
	}
}

// permissionsIn returns a service account's permissions in a namespace, without those that all service accounts have.
func permissionsIn(t *testing.T, k tools, config *rest.Config, namespace string) []string {
	t.Helper()
	nobody, err := k.cluster.User("nobody", "system:serviceaccounts")
	require.NoError(t, err)
	review := func(config *rest.Config) (out []string) {
		client, err := kubernetes.NewForConfig(config)
		require.NoError(t, err)
		result, err := client.AuthorizationV1().SelfSubjectRulesReviews().Create(t.Context(),
			&authorizationv1.SelfSubjectRulesReview{Spec: authorizationv1.SelfSubjectRulesReviewSpec{Namespace: namespace}}, metav1.CreateOptions{})
		require.NoError(t, err)
		if result.Status.Incomplete {
			t.Fatalf("the response is incomplete: %s", result.Status.EvaluationError)
		}
		for _, rule := range result.Status.ResourceRules {
			slices.Sort(rule.Verbs)
			line := strings.Join(rule.Verbs, ",") + " " + strings.Join(rule.Resources, ",")
			if group := strings.Join(rule.APIGroups, ","); group != "" {
				line += "." + group
			}
			out = append(out, strings.TrimSpace(line+" "+strings.Join(rule.ResourceNames, ",")))
		}
		for _, rule := range result.Status.NonResourceRules {
			out = append(out, fmt.Sprint(rule.Verbs, rule.NonResourceURLs))
		}
		slices.Sort(out)
		return out
	}
	others := review(nobody)
	return slices.DeleteFunc(review(config), func(line string) bool { return slices.Contains(others, line) })
}
