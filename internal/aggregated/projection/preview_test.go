// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"context"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/warning"
	"k8s.io/client-go/kubernetes/fake"
	"k8s.io/client-go/rest"
	clienttesting "k8s.io/client-go/testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

type recordedWarnings []string

func (r *recordedWarnings) AddWarning(_, text string) { *r = append(*r, text) }

func TestPreviewAsksOnce(t *testing.T) {
	for want, response := range map[string]error{
		"not projected: blocked by: rule": apierrors.NewBadRequest("blocked by:\n\nrule"),
		"did not say in time":             context.DeadlineExceeded,
	} {
		source := signedSource(t, record{})
		host := fake.NewClientset(&corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: source.Namespace}})
		host.PrependReactor("create", daemonSets, func(clienttesting.Action) (bool, runtime.Object, error) { return true, nil, response })
		p := newPreview(&Projector{key: testKey, previewHost: host, sources: &sourceClient{}, namespaces: namespaceList{source.Namespace}})
		var got recordedWarnings
		ctx, _ := withRequestState(warning.WithWarningRecorder(t.Context(), &got), nil)
		creation := admission.NewAttributesRecord(source, nil, schema.GroupVersionKind{}, source.Namespace, source.Name,
			p.sources.resource, "", admission.Create, nil, false, nil)
		for range 2 {
			require.NoError(t, p.Validate(ctx, creation, nil))
		}
		// The requests are for the namespace, the native DaemonSet and the dry run.
		if len(got) != 1 || !strings.Contains(got[0], want) || len(host.Actions()) != 3 {
			t.Errorf("got the warnings %q after %d requests, want %q after 3", got, len(host.Actions()), want)
		}
	}
}

func TestStatusWriteRepeatsTheVerdict(t *testing.T) {
	conflicting := signedSource(t, record{})
	setOutcome(conflicting, outcome{reason: reasonNameConflict, message: "the name is taken"})
	unsigned := signedSource(t, record{})
	delete(unsigned.Annotations, recordAnnotation)
	for name, test := range map[string]struct {
		stored *appsv1.DaemonSet
		want   []string
	}{
		"healthy":       {signedSource(t, record{}), nil},
		"name conflict": {conflicting, []string{"not projected: the name is taken"}},
		"unsigned":      {unsigned, []string{adoptAnnotation}},
	} {
		host := fake.NewClientset()
		p := newPreview(&Projector{key: testKey, previewHost: host, sources: &sourceClient{}, namespaces: namespaceList{test.stored.Namespace}})
		source := test.stored.DeepCopy()
		source.Labels = map[string]string{"team": "a"}
		update := admission.NewAttributesRecord(source, test.stored, schema.GroupVersionKind{}, source.Namespace, source.Name,
			p.sources.resource, "status", admission.Update, nil, false, nil)
		var got recordedWarnings
		require.NoError(t, p.Validate(warning.WithWarningRecorder(t.Context(), &got), update, nil))
		if !slices.EqualFunc(got, test.want, strings.Contains) || len(host.Actions()) > 0 {
			t.Errorf("%s: got the warnings %q after %d requests, want %q after none", name, got, len(host.Actions()), test.want)
		}
	}
}

// previewUpdate returns the warnings for an update, and whether a dry run was sent. The host has no copy, and accepts one.
func previewUpdate(ctx context.Context, t *testing.T, source, stored *appsv1.DaemonSet) (_ recordedWarnings, sent bool) {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", runtime.ContentTypeJSON)
		_ = json.NewEncoder(w).Encode(stored)
	}))
	defer server.Close()
	sources, err := newSourceClient(&rest.Config{Host: server.URL}, appsv1.SchemeGroupVersion)
	require.NoError(t, err)
	host := fake.NewClientset(&corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: stored.Namespace}})
	p := newPreview(&Projector{key: testKey, previewHost: host, sources: sources, namespaces: namespaceList{stored.Namespace}})
	update := admission.NewAttributesRecord(source, stored, schema.GroupVersionKind{}, source.Namespace, source.Name,
		sources.resource, "", admission.Update, nil, false, nil)
	var got recordedWarnings
	require.NoError(t, p.Validate(warning.WithWarningRecorder(ctx, &got), update, nil))
	return got, slices.ContainsFunc(host.Actions(), func(a clienttesting.Action) bool { return a.Matches("create", daemonSets) })
}

func TestRepeatedWrite(t *testing.T) {
	revision, err := testKey.revision(signedSource(t, record{}))
	require.NoError(t, err)
	refused := outcome{reason: reasonCopyFailed, message: "refused"}
	pending := record{Pending: revision}
	for name, test := range map[string]struct {
		record     record
		outcome    outcome
		verb       string
		finalizers []string
		wantDryRun bool
		want       []string
	}{
		"projected":                {record: record{Applied: revision}, verb: "patch"},
		"pending":                  {record: pending, verb: "patch", wantDryRun: true},
		"pending, by an update":    {record: pending, verb: "update"},
		"pending, new finalizer":   {record: pending, verb: "patch", finalizers: []string{"example.com/a"}},
		"another revision pending": {record: record{Applied: revision, Pending: "other"}, verb: "patch", wantDryRun: true},
		"refused":                  {record: pending, outcome: refused, verb: "update", wantDryRun: true},
		"refused, new finalizer":   {record: pending, outcome: refused, verb: "patch", finalizers: []string{"example.com/a"}, want: []string{"refused"}},
		"delayed":                  {record: pending, outcome: outcome{reason: reasonCopyDelayed, message: "no leader"}, verb: "patch", want: []string{"no leader"}},
		"conflicting":              {record: pending, outcome: outcome{reason: reasonCopyFailed, message: changesTooFast}, verb: "patch", want: []string{changesTooFast}},
	} {
		stored := signedSource(t, test.record)
		if test.outcome.reason != "" {
			setOutcome(stored, test.outcome)
		}
		source := stored.DeepCopy()
		source.Finalizers = append(source.Finalizers, test.finalizers...)
		got, sent := previewUpdate(request.WithRequestInfo(t.Context(), &request.RequestInfo{Verb: test.verb}), t, source, stored)
		if !slices.EqualFunc(got, test.want, strings.Contains) || sent != test.wantDryRun {
			t.Errorf("%s: got the warnings %q and dry run %t, want %q and %t", name, got, sent, test.want, test.wantDryRun)
		}
	}
}

func TestWriteToTerminatingSource(t *testing.T) {
	stored := signedSource(t, record{})
	stored.DeletionTimestamp = new(metav1.Now())
	stored.OwnerReferences = []metav1.OwnerReference{{UID: "first"}}
	for name, test := range map[string]struct {
		owners []metav1.OwnerReference
		want   []string
	}{
		"no change":     {stored.OwnerReferences, []string{beingDeleted}},
		"another owner": {[]metav1.OwnerReference{{UID: "second"}}, []string{beingDeleted}},
		"owner removed": {nil, nil},
	} {
		source := stored.DeepCopy()
		source.OwnerReferences = test.owners
		// The request's first attempt saw a source that was not terminating yet.
		ctx, state := withRequestState(t.Context(), nil)
		state.noteVerdict(source.Name, nil)
		if got, _ := previewUpdate(ctx, t, source, stored); !slices.EqualFunc(got, test.want, strings.Contains) {
			t.Errorf("%s: got the warnings %q, want %q", name, got, test.want)
		}
	}
}

func TestRefusedDeletionAdvice(t *testing.T) {
	refusal := apierrors.NewBadRequest(strings.Repeat("a long refusal ", 100))
	for policy, want := range map[metav1.DeletionPropagation]bool{metav1.DeletePropagationBackground: true, metav1.DeletePropagationOrphan: false} {
		source := signedSource(t, record{Applied: "revision"})
		host := fake.NewClientset(&corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: source.Namespace}})
		host.PrependReactor("get", daemonSets, func(clienttesting.Action) (bool, runtime.Object, error) { return true, nil, refusal })
		var got recordedWarnings
		newPreview(&Projector{key: testKey, previewHost: host}).deletion(warning.WithWarningRecorder(t.Context(), &got), source, policy)
		if len(got) != 1 || strings.HasSuffix(got[0], keepPods) != want {
			t.Errorf("%s: got the warnings %q, want one, with the advice to orphan: %t", policy, got, want)
		}
	}
}

// A second deletion can orphan the pods of a native DaemonSet that a finalizer holds, but cannot stop one that is in flight.
func TestOrphaningAfterADeletion(t *testing.T) {
	for want, copyDeleted := range map[string]*metav1.Time{"unless the cluster is already carrying out": nil, "is already being deleted": new(metav1.Now())} {
		source := signedSource(t, record{})
		source.DeletionTimestamp = new(metav1.Now())
		require.NoError(t, testKey.sign(source, record{Applied: "revision", Deletion: metav1.DeletePropagationBackground}))
		host := fake.NewClientset(&corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: source.Namespace}}, &appsv1.DaemonSet{ObjectMeta: metav1.ObjectMeta{
			Namespace: source.Namespace, Name: source.Name, DeletionTimestamp: copyDeleted, Finalizers: []string{"example.com/hold"},
			Labels: map[string]string{sourceUIDLabel: string(source.UID)}, Annotations: map[string]string{revisionAnnotation: "revision"},
		}})
		var got recordedWarnings
		newPreview(&Projector{key: testKey, previewHost: host}).deletion(warning.WithWarningRecorder(t.Context(), &got), source, metav1.DeletePropagationOrphan)
		orphaned := slices.ContainsFunc(host.Actions(), func(a clienttesting.Action) bool {
			deletion, ok := a.(clienttesting.DeleteAction)
			return ok && *deletion.GetDeleteOptions().PropagationPolicy == metav1.DeletePropagationOrphan
		})
		if len(got) != 1 || !strings.Contains(got[0], want) || orphaned != (copyDeleted != nil) {
			t.Errorf("got the warnings %q and an orphaning deletion: %t, want %q", got, orphaned, want)
		}
	}
}

func TestDeletionWithoutVerdictIsAwaited(t *testing.T) {
	source := signedSource(t, record{Applied: "revision"})
	host := fake.NewClientset(&corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: source.Namespace}})
	host.PrependReactor("get", daemonSets, func(clienttesting.Action) (bool, runtime.Object, error) { return true, nil, context.DeadlineExceeded })
	ctx, state := withRequestState(t.Context(), nil)
	newPreview(&Projector{key: testKey, previewHost: host}).deletion(ctx, source, metav1.DeletePropagationBackground)
	if _, awaited := state.awaited.Load(source.Name); !awaited {
		t.Error("the response would not say that the name is still taken")
	}
}
