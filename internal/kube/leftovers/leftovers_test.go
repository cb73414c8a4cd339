// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package leftovers

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes/fake"
	metadatafake "k8s.io/client-go/metadata/fake"
	clienttesting "k8s.io/client-go/testing"
	"k8s.io/klog/v2"
	"k8s.io/klog/v2/ktesting"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func at(seconds int) metav1.Time {
	return metav1.NewTime(time.Date(2026, 1, 1, 0, 0, seconds, 0, time.UTC))
}

func newNamespace(name string, created int) *corev1.Namespace {
	return &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name, CreationTimestamp: at(created)}}
}

func TestIs(t *testing.T) {
	written := func(subresource string, seconds int) []metav1.ManagedFieldsEntry {
		return []metav1.ManagedFieldsEntry{{}, {Subresource: subresource, Time: new(at(seconds))}}
	}
	namespace := newNamespace("a", 60)
	for name, test := range map[string]struct {
		object    metav1.ObjectMeta
		namespace *corev1.Namespace
		want      bool
	}{
		"newer":                    {metav1.ObjectMeta{CreationTimestamp: at(61)}, namespace, false},
		"older by a clock error":   {metav1.ObjectMeta{CreationTimestamp: at(56)}, namespace, false},
		"older":                    {metav1.ObjectMeta{CreationTimestamp: at(55)}, namespace, true},
		"without a namespace":      {metav1.ObjectMeta{CreationTimestamp: at(61)}, nil, true},
		"changed since":            {metav1.ObjectMeta{CreationTimestamp: at(0), ManagedFields: written("", 70)}, namespace, false},
		"changed before":           {metav1.ObjectMeta{CreationTimestamp: at(0), ManagedFields: written("", 30)}, namespace, true},
		"only its status changed":  {metav1.ObjectMeta{CreationTimestamp: at(0), ManagedFields: written("status", 70)}, namespace, true},
		"without a time of origin": {metav1.ObjectMeta{}, namespace, false},
	} {
		if got := Is(&test.object, test.namespace); got != test.want {
			t.Errorf("%s: Is = %t, want %t", name, got, test.want)
		}
	}
}

func TestReporter(t *testing.T) {
	resource := schema.GroupVersionResource{Group: "example.com", Version: "v1", Resource: "robots"}
	robot := func(namespace string) runtime.Object {
		return &metav1.PartialObjectMetadata{
			TypeMeta:   metav1.TypeMeta{APIVersion: "example.com/v1", Kind: "Robot"},
			ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "a", CreationTimestamp: at(30)},
		}
	}
	scheme := metadatafake.NewTestScheme()
	require.NoError(t, metav1.AddMetaToScheme(scheme))
	objects := metadatafake.NewSimpleMetadataClient(scheme, robot("kept"), robot("gone"), robot("recreated"), robot("deleted-later"))
	failures := 1
	objects.PrependReactor("list", "*", func(clienttesting.Action) (bool, runtime.Object, error) {
		failures--
		return failures >= 0, nil, context.DeadlineExceeded
	})
	host := fake.NewClientset(newNamespace("kept", 0), newNamespace("recreated", 60), newNamespace("deleted-later", 0))
	factory := informers.NewSharedInformerFactory(host, 0)
	reporter := NewReporter(objects, []schema.GroupVersionResource{resource}, host.CoreV1().Namespaces(), factory.Core().V1().Namespaces())

	logger := ktesting.NewLogger(t, ktesting.NewConfig(ktesting.BufferLogs(true)))
	ctx, stop := context.WithCancel(klog.NewContext(t.Context(), logger))
	stopped := make(chan struct{})
	defer func() {
		stop()
		<-stopped
	}()
	factory.StartWithContext(t.Context())
	go func() {
		defer close(stopped)
		reporter.Run(ctx)
	}()
	reported := func(namespace string) bool {
		return strings.Contains(logger.GetSink().(ktesting.Underlier).GetBuffer().String(), `namespace="`+namespace+`" count=1`)
	}
	require.Until(t, "the report at startup", func() bool { return reported("gone") && reported("recreated") })
	// The fake client loses events until the informer watches.
	require.Until(t, "a watch", func() bool {
		return slices.ContainsFunc(host.Actions(), func(a clienttesting.Action) bool { return a.GetVerb() == "watch" })
	})
	require.NoError(t, host.CoreV1().Namespaces().Delete(ctx, "deleted-later", metav1.DeleteOptions{}))
	require.Until(t, "the report after the deletion", func() bool { return reported("deleted-later") })
	if reported("kept") {
		t.Error("an object that is newer than its namespace was reported")
	}
}
