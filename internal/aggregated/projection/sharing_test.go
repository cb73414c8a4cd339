// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes/fake"
	"k8s.io/client-go/rest"
	eventrecord "k8s.io/client-go/tools/record"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// echo accepts every write of a source.
type echo struct{}

func (echo) RoundTrip(r *http.Request) (*http.Response, error) {
	return &http.Response{StatusCode: http.StatusOK, Header: r.Header, Body: r.Body}, nil
}

// editedCopy returns a source, its record, and a copy whose generation has changed since.
func editedCopy(t *testing.T) (source, native *appsv1.DaemonSet, r record) {
	t.Helper()
	source = signedSource(t, r)
	revision, err := testKey.revision(source)
	require.NoError(t, err)
	template, err := testKey.templateID(source)
	require.NoError(t, err)
	native = desiredCopy(source, nil, r, "agent", revision)
	native.UID, native.Generation = "copy", 2
	return source, native, record{Applied: revision, Template: template, CopyUID: "copy", CopyGeneration: 1}
}

func controllerWith(t *testing.T, native *appsv1.DaemonSet) (*controller, <-chan string) {
	t.Helper()
	sources, err := newSourceClient(&rest.Config{Transport: echo{}}, appsv1.SchemeGroupVersion)
	require.NoError(t, err)
	events := eventrecord.NewFakeRecorder(10)
	return &controller{Projector: &Projector{key: testKey, host: fake.NewClientset(native), sources: sources}, events: events}, events.Events
}

func projectOnce(t *testing.T, source, native *appsv1.DaemonSet, r record) *appsv1.DaemonSet {
	t.Helper()
	c, _ := controllerWith(t, native)
	planned, err := c.planWrite(source, plan{native: native, record: r, owned: r.owns(source, native)})
	require.NoError(t, err)
	require.NoError(t, c.project(t.Context(), source, planned))
	written, err := c.getNative(t.Context(), native.Namespace, native.Name)
	require.NoError(t, err)
	return written
}

func TestTemplateAdditions(t *testing.T) {
	unchanged := func(*appsv1.DaemonSet) {}
	inject := func(ds *appsv1.DaemonSet) {
		ds.Spec.Template.Spec.InitContainers = []corev1.Container{{Name: "sidecar"}}
	}
	for name, test := range map[string]struct {
		edit           func(*appsv1.DaemonSet)
		adopting, kept bool
	}{
		"revert":                  {unchanged, false, true},
		"revert with a sidecar":   {inject, false, false},
		"adoption":                {unchanged, true, true},
		"adoption with a sidecar": {inject, true, false},
		"adoption of other pods":  {func(ds *appsv1.DaemonSet) { ds.Spec.Template.Labels["app"] = "old" }, true, false},
		"adoption of no copy":     {func(ds *appsv1.DaemonSet) { ds.Annotations = nil }, true, false},
	} {
		source, native, r := editedCopy(t)
		native.Spec.Template.Annotations = map[string]string{"added": "x", restartedAtAnnotation: "now"}
		test.edit(native)
		if test.adopting {
			r = record{Adopting: true, CopyUID: native.UID, CopyGeneration: native.Generation}
		}
		want := source.Spec.Template
		want.Annotations = map[string]string{restartedAtAnnotation: "now"}
		if test.kept {
			want.Annotations["added"] = "x"
		}
		if diff := cmp.Diff(want.ObjectMeta, projectOnce(t, source, native, r).Spec.Template.ObjectMeta); diff != "" {
			t.Errorf("%s: template (-want +got):\n%s", name, diff)
		}
	}
}

func TestClaims(t *testing.T) {
	for _, test := range []struct {
		key                          string
		released, reverted, detached bool
	}{
		{key: "argocd.argoproj.io/tracking-id", detached: true},
		{key: "argocd.argoproj.io/compare-options"},
		{key: "link.argocd.argoproj.io/dashboard"},
		{key: "config.k8s.io/owning-inventory", detached: true},
		{key: "config.k8s.io/owning-inventory", released: true},
		{key: "moniker.spinnaker.io/application", released: true, reverted: true},
		{key: "meta.helm.sh/release-name", released: true, reverted: true, detached: true},
	} {
		source, native, r := editedCopy(t)
		native.Annotations[test.key] = "x"
		if test.released {
			delete(native.Annotations, copiedKeysAnnotation)
		}
		if test.reverted {
			native = projectOnce(t, source, native, r)
			native.ManagedFields = nil
		}
		r.Deletion = metav1.DeletePropagationBackground
		require.NoError(t, testKey.sign(source, r))
		c, events := controllerWith(t, native)
		_, err := c.deleteCopy(t.Context(), source, versions{})
		require.NoError(t, err)
		left, err := c.getNative(t.Context(), native.Namespace, native.Name)
		require.NoError(t, err)
		warned := len(events) > 0 && strings.Contains(<-events, test.key)
		if (left != nil) != test.detached || warned != test.detached {
			t.Errorf("%+v: the copy exists = %t, an Event names the key = %t", test, left != nil, warned)
		}
	}
}

func TestHintAboutRemovedAnnotation(t *testing.T) {
	source, native, r := editedCopy(t)
	native.Annotations["removed"] = "x"
	native.Annotations[copiedKeysAnnotation] += ",annotation:removed"
	projectOnce(t, source, native, r)
	if got := findCondition(&source.Status, conditionProjected).Message; !strings.Contains(got, adoptAnnotation) {
		t.Errorf("message = %q, want the command for an adoption", got)
	}
}

func TestStatusWithOnlyCounters(t *testing.T) {
	want := appsv1.DaemonSetStatus{NumberReady: 1}
	source := &appsv1.DaemonSet{Status: want}
	setNotEnabled(source)
	if diff := cmp.Diff(want, source.Status); diff != "" {
		t.Errorf("another controller's status (-want +got):\n%s", diff)
	}

	require.NoError(t, testKey.sign(source, record{}))
	setOutcome(source, outcome{reason: reasonSynced})
	for range 2 {
		setNotEnabled(source)
		if findCondition(&source.Status, conditionStalled) == nil {
			t.Error("the counters of a former copy count as another controller's")
		}
	}
}
