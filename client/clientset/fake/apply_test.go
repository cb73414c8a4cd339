// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package fake_test

import (
	"slices"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	appsapply "k8s.io/client-go/applyconfigurations/apps/v1"
	coreapply "k8s.io/client-go/applyconfigurations/core/v1"

	pinnaceapply "github.com/pinnace-io/pinnace/client/applyconfiguration/apps/v1"
	pkiapply "github.com/pinnace-io/pinnace/client/applyconfiguration/pki/v1alpha1"
	"github.com/pinnace-io/pinnace/client/clientset/fake"
)

func withContainer(name string) *pinnaceapply.DaemonSetApplyConfiguration {
	pod := coreapply.PodSpec().WithContainers(coreapply.Container().WithName(name))
	return pinnaceapply.DaemonSet("agent", "default").WithSpec(appsapply.DaemonSetSpec().WithTemplate(coreapply.PodTemplateSpec().WithSpec(pod)))
}

func TestApplyWithSuffix(t *testing.T) {
	options := metav1.ApplyOptions{FieldManager: "test"}
	for apiVersion, want := range map[string]bool{"apps.pinnace.dev/v1": true, "apps.other.example/v1": true, "apps/v1": false} {
		_, err := fake.NewClientset().AppsV1().DaemonSets("default").Apply(t.Context(), withContainer("a").WithAPIVersion(apiVersion), options)
		if (err == nil) != want {
			t.Errorf("%s: got the error %v, want success: %t", apiVersion, err, want)
		}
	}
	revocation := pkiapply.CertificateRevocation("a").WithAPIVersion("pki.other.example/v1alpha1").WithLabels(map[string]string{"a": "b"})
	if got, err := fake.NewClientset().PKIV1alpha1().CertificateRevocations().Apply(t.Context(), revocation, options); err != nil || got.Labels["a"] != "b" {
		t.Errorf("got %v and the error %v, want the label", got, err)
	}
}

func TestApplyMergesListsAndExtracts(t *testing.T) {
	daemonSets := fake.NewClientset().AppsV1().DaemonSets("default")
	if _, err := daemonSets.Apply(t.Context(), withContainer("a"), metav1.ApplyOptions{FieldManager: "a"}); err != nil {
		t.Fatal(err)
	}
	merged, err := daemonSets.Apply(t.Context(), withContainer("b"), metav1.ApplyOptions{FieldManager: "b"})
	if err != nil {
		t.Fatal(err)
	}
	extracted, err := pinnaceapply.ExtractDaemonSet(merged, "b")
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, container := range merged.Spec.Template.Spec.Containers {
		got = append(got, "stored "+container.Name)
	}
	for _, container := range extracted.Spec.Template.Spec.Containers {
		got = append(got, "extracted "+*container.Name)
	}
	if want := []string{"stored a", "stored b", "extracted b"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
