// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package policyparams

import (
	"slices"
	"testing"
	"testing/synctest"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/plugin/policy/validating"
	"k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/yaml"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestListsStartTogether(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t)
		f.client.Resources = []*metav1.APIResourceList{{GroupVersion: "v1", APIResources: []metav1.APIResource{
			{Name: "configmaps", Kind: "ConfigMap", Namespaced: true}, {Name: "nodes/status", Kind: "Node"}, {Name: "nodes", Kind: "Node"},
		}}}
		for name, test := range map[string]struct{ kind, resource, binding string }{
			"bounded":         {"ConfigMap", "*", "paramRef: {name: limits}"},
			"fixed-namespace": {"ConfigMap", "configmaps", "paramRef: {name: limits, namespace: platform}"},
			"selector":        {"ConfigMap", "*", "paramRef: {selector: {matchLabels: {a: b}}}"},
			"cluster-scoped":  {"Node", "*", "paramRef: {name: first}"},
			"unknown-kind":    {"Unknown", "*", "paramRef: {name: unread}"},
			"other":           {"ConfigMap", "pods", "paramRef: {name: unread}"},
			"other-objects":   {"ConfigMap", "*", "paramRef: {name: unread}, matchResources: {namespaceSelector: {}, objectSelector: {matchLabels: {c: d}}}"},
		} {
			policy := &validating.Policy{Name: name}
			binding := &validating.PolicyBinding{ObjectMeta: policy.ObjectMeta}
			require.NoError(t, yaml.UnmarshalStrict([]byte(`{paramKind: {apiVersion: v1, kind: `+test.kind+`},
				matchConstraints: {namespaceSelector: {}, objectSelector: {},
				resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: ["`+test.resource+`"]}]}}`), &policy.Spec))
			require.NoError(t, yaml.UnmarshalStrict([]byte("{policyName: "+name+", "+test.binding+"}"), &binding.Spec))
			cached := f.factory.Admissionregistration().V1()
			require.NoError(t, cached.ValidatingAdmissionPolicies().Informer().GetStore().Add(policy))
			require.NoError(t, cached.ValidatingAdmissionPolicyBindings().Informer().GetStore().Add(binding))
		}
		_, err := f.factory.ForResource(configMaps)
		require.NoError(t, err)
		initializer := Initializer{informers: f.factory, client: f.client, watches: f.factory.watches, plugins: []factory{f.factory}}
		step := initializer.Step(nil).(admission.MutationInterface)
		request := admission.NewAttributesRecord(limits("1"), nil, corev1.SchemeGroupVersion.WithKind("ConfigMap"), "team", "limits",
			configMaps, "", admission.Create, nil, false, nil)
		require.NoError(t, step.Admit(t.Context(), request, admission.NewObjectInterfacesFromScheme(scheme.Scheme)))
		synctest.Wait()

		// The plugin's first read needs no list of its own, and those for the other bindings have been sent.
		f.want(t, byName, limits("5"))
		want := []string{" metadata.name=first", "platform metadata.name=limits", "team a=b", "team metadata.name=limits"}
		if diff := cmp.Diff(want, slices.Sorted(slices.Values(f.lists()))); diff != "" {
			t.Errorf("lists (-want +got):\n%s", diff)
		}
	})
}
