// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"context"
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
	"k8s.io/apiserver/pkg/warning"
	"k8s.io/client-go/kubernetes/fake"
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
