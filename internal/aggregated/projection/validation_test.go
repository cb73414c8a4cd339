// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/warning"
	"k8s.io/client-go/kubernetes/fake"
	corev1listers "k8s.io/client-go/listers/core/v1"
	clienttesting "k8s.io/client-go/testing"
	"k8s.io/client-go/tools/cache"

	"github.com/pinnace-io/pinnace/internal/kube/authoradmission"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

type recordedWarnings []string

func (r *recordedWarnings) AddWarning(_, text string) { *r = append(*r, text) }

// testClusterAdmission returns a clusterAdmission whose host has the source's namespace and the objects.
func testClusterAdmission(source *appsv1.DaemonSet, objects ...runtime.Object) (clusterAdmission, *fake.Clientset) {
	host := fake.NewClientset(append(objects, &corev1.Namespace{Name: source.Namespace})...)
	p := &Projector{key: testKey, requestHost: host, sources: &sourceClient{}, namespaces: namespaceList{source.Namespace}}
	p.cachedNamespaces = corev1listers.NewNamespaceLister(cache.NewIndexer(cache.MetaNamespaceKeyFunc, nil))
	return newClusterAdmission(p, authoradmission.New(nil)), host
}

func updateOf(source, old *appsv1.DaemonSet) admission.Attributes {
	return admission.NewAttributesRecord(source, old, schema.GroupVersionKind{}, source.Namespace, source.Name,
		schema.GroupVersionResource{}, "", admission.Update, nil, false, nil)
}

func deletionOf(source *appsv1.DaemonSet, policy metav1.DeletionPropagation) admission.Attributes {
	return admission.NewAttributesRecord(nil, source, schema.GroupVersionKind{}, source.Namespace, source.Name,
		schema.GroupVersionResource{}, "", admission.Delete, &metav1.DeleteOptions{PropagationPolicy: &policy}, false, nil)
}

// codeOf returns 0 for nil.
func codeOf(err error) int32 {
	if status, found := errors.AsType[*apierrors.StatusError](err); found {
		return status.Status().Code
	}
	if err != nil {
		return http.StatusInternalServerError
	}
	return 0
}

func TestDecide(t *testing.T) {
	byKind := apierrors.NewConflict(appsv1.Resource("DaemonSet"), "agent", errors.New("a precondition failed"))
	gone := apierrors.NewNotFound(appsv1.Resource(daemonSets), "agent")
	webhookConflict := &apierrors.StatusError{ErrStatus: metav1.Status{Code: http.StatusConflict, Reason: metav1.StatusReasonConflict}}
	for name, test := range map[string]struct {
		responses []error
		want      int32
	}{
		"accepted":             {[]error{nil}, 0},
		"refused":              {[]error{apierrors.NewBadRequest("no")}, http.StatusBadRequest},
		"a webhook's conflict": {[]error{webhookConflict}, http.StatusConflict},
		"races":                {[]error{byKind, gone, nil}, 0},
		"only races":           {[]error{byKind, byKind, byKind}, http.StatusTooManyRequests},
		"no response":          {[]error{errors.New("connection refused")}, http.StatusTooManyRequests},
		"the host is busy":     {[]error{apierrors.NewTimeoutError("", 0)}, http.StatusTooManyRequests},
		"a webhook's 401":      {[]error{&apierrors.StatusError{ErrStatus: metav1.Status{Code: http.StatusUnauthorized}}}, http.StatusUnauthorized},
		"a webhook's 504":      {[]error{&apierrors.StatusError{ErrStatus: metav1.Status{Code: http.StatusGatewayTimeout}}}, http.StatusGatewayTimeout},
	} {
		ctx, _ := withRequestState(t.Context())
		dryRuns := 0
		for range 2 { // the second attempt reuses the decision
			err := cachedDecision(ctx, decisionKey{content: "a"}, func() error {
				dryRuns++
				return test.responses[dryRuns-1]
			})
			if codeOf(err) != test.want || dryRuns != len(test.responses) {
				t.Errorf("%s: got %v after %d dry runs, want code %d after %d", name, err, dryRuns, test.want, len(test.responses))
			}
		}
		if err := cachedDecision(ctx, decisionKey{content: "b"}, func() error { return apierrors.NewServiceUnavailable("") }); !apierrors.IsServiceUnavailable(err) {
			t.Errorf("%s: other content got %v, want a decision of its own", name, err)
		}
	}
}

func TestAcceptanceAfterTheDeadlineIsInconclusive(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		request, cancel := context.WithTimeout(t.Context(), 34*time.Second)
		defer cancel()
		ctx, cancel := withTimeToRespond(request)
		defer cancel()
		err := cachedDecision(ctx, decisionKey{}, func() error {
			<-ctx.Done()
			return nil
		})
		if !apierrors.IsTooManyRequests(err) || request.Err() != nil {
			t.Errorf("got %v, and the request has ended with %v; want 429 in time", err, request.Err())
		}
	})
}

func TestWriteToTerminatingSource(t *testing.T) {
	for name, test := range map[string]struct {
		policy metav1.DeletionPropagation
		change func(*appsv1.DaemonSet)
		want   int32
	}{
		"a new spec":                   {metav1.DeletePropagationForeground, func(ds *appsv1.DaemonSet) { ds.Generation++ }, http.StatusForbidden},
		"no change, in the foreground": {metav1.DeletePropagationForeground, func(*appsv1.DaemonSet) {}, 0},
		"no change, and nothing left":  {metav1.DeletePropagationBackground, func(*appsv1.DaemonSet) {}, http.StatusForbidden},
		"an owner is removed":          {metav1.DeletePropagationBackground, func(ds *appsv1.DaemonSet) { ds.OwnerReferences = nil }, 0},
		"the finalizer is removed":     {metav1.DeletePropagationBackground, removeFinalizer, 0},
	} {
		stored := signedSource(t, record{})
		stored.DeletionTimestamp = new(metav1.Now())
		stored.OwnerReferences = []metav1.OwnerReference{{UID: "first"}}
		stored.Finalizers = []string{finalizer}
		require.NoError(t, testKey.sign(stored, record{Deletion: test.policy}))
		source := stored.DeepCopy()
		test.change(source)
		v, _ := testClusterAdmission(source)
		if err := v.Validate(t.Context(), updateOf(source, stored), nil); codeOf(err) != test.want {
			t.Errorf("%s: got %v, want code %d", name, err, test.want)
		}
	}
}

func TestNoRefusalInTerminatingNamespace(t *testing.T) {
	stored := signedSource(t, record{Applied: "revision"})
	source := stored.DeepCopy()
	source.Generation++
	for _, namespaces := range []namespaceList{{stored.Namespace}, nil} {
		for _, request := range []admission.Attributes{updateOf(source, stored), deletionOf(stored, metav1.DeletePropagationBackground)} {
			v, host := testClusterAdmission(stored)
			v.namespaces = namespaces
			host.PrependReactor("get", daemonSets, func(clienttesting.Action) (bool, runtime.Object, error) {
				return true, nil, apierrors.NewBadRequest("refused")
			})
			if err := v.Validate(t.Context(), request, nil); err == nil {
				t.Errorf("%s with the namespaces %q is not refused in an active namespace", request.GetOperation(), namespaces)
			}
			terminating := &corev1.Namespace{Name: stored.Namespace, DeletionTimestamp: new(metav1.Now())}
			_, err := host.CoreV1().Namespaces().Update(t.Context(), terminating, metav1.UpdateOptions{})
			require.NoError(t, err)
			require.NoError(t, v.Validate(t.Context(), request, nil))
		}
	}
}

// A second deletion can orphan the pods of a native DaemonSet that a finalizer holds, but cannot stop one that is in flight.
func TestOrphaningAfterADeletion(t *testing.T) {
	for want, copyDeleted := range map[string]*metav1.Time{"unless the cluster is already carrying out": nil, "is already being deleted": new(metav1.Now())} {
		source := signedSource(t, record{})
		source.DeletionTimestamp = new(metav1.Now())
		require.NoError(t, testKey.sign(source, record{Applied: "revision", Deletion: metav1.DeletePropagationBackground}))
		v, host := testClusterAdmission(source, &appsv1.DaemonSet{
			Namespace: source.Namespace, Name: source.Name, DeletionTimestamp: copyDeleted, Finalizers: []string{"example.com/hold"},
			Labels: map[string]string{sourceUIDLabel: string(source.UID)}, Annotations: map[string]string{revisionAnnotation: "revision"}})
		var got recordedWarnings
		require.NoError(t, v.Validate(warning.WithWarningRecorder(t.Context(), &got), deletionOf(source, metav1.DeletePropagationOrphan), nil))
		orphaned := slices.ContainsFunc(host.Actions(), func(a clienttesting.Action) bool {
			deletion, ok := a.(clienttesting.DeleteAction)
			return ok && *deletion.GetDeleteOptions().PropagationPolicy == metav1.DeletePropagationOrphan
		})
		if len(got) != 1 || !strings.Contains(got[0], want) || orphaned != (copyDeleted != nil) {
			t.Errorf("got the warnings %q and an orphaning deletion: %t, want %q", got, orphaned, want)
		}
	}
}
