// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package daemonset

import (
	"bytes"
	"net/http"
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

func TestDaemonSetProtobuf(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	path := ts.DaemonSetPath(ns, "d")
	created := ts.CreateDaemonSet(t, ns, "d", ts.Spec("minReadySeconds: 3"))
	read := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: path, Accept: ts.ContentProtobuf}, http.StatusOK)
	var ds appsv1.DaemonSet
	ts.FromProtobuf(t, read, "apps/v1", "DaemonSet", &ds)
	got := []any{ds.Name, ds.ResourceVersion, ds.Spec.MinReadySeconds, ds.Annotations[ts.TemplateGeneration], ds.Spec.UpdateStrategy.RollingUpdate.MaxSurge.String()}
	if diff := cmp.Diff([]any{"d", created.Text("metadata.resourceVersion"), int32(3), "1", "0"}, got); diff != "" {
		t.Errorf("the object differs (-want +got):\n%s", diff)
	}

	// A PUT of the protobuf response changes nothing. A POST of the same object under a new name creates a DaemonSet.
	put := ts.MustSend(t, ts.Request{Method: http.MethodPut, Path: path, ContentType: ts.ContentProtobuf, Body: read.Raw}, http.StatusOK)
	ts.WantUnchanged(t, created, put)
	ds.Name, ds.ResourceVersion, ds.ManagedFields = "e", "", nil
	raw, err := ds.Marshal()
	require.NoError(t, err)
	unknown := runtime.Unknown{APIVersion: "apps/v1", Kind: "DaemonSet", Raw: raw}
	data, err := unknown.Marshal()
	require.NoError(t, err)
	second := ts.Send(t, ts.Request{Method: http.MethodPost, Path: ts.DaemonSetsPath(ns), ContentType: ts.ContentProtobuf, Body: append(bytes.Clone(ts.ProtobufMagic), data...)})
	wantDaemonSet(t, second, http.StatusCreated, ns, ts.Metadata("name: e"), ts.Spec("minReadySeconds: 3"))

	var list appsv1.DaemonSetList
	ts.FromProtobuf(t, ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: ts.DaemonSetsPath(ns), Accept: ts.ContentProtobuf}), "apps/v1", "DaemonSetList", &list)
	if len(list.Items) != 2 || list.Items[0].Name != "d" || list.Items[1].Name != "e" {
		t.Errorf("the list holds %d items: %v", len(list.Items), list.Items)
	}
	var status metav1.Status
	missing := ts.Send(t, ts.Request{Method: http.MethodGet, Path: ts.DaemonSetPath(ns, "nope"), Accept: ts.ContentProtobuf})
	ts.FromProtobuf(t, missing, "v1", "Status", &status)
	if missing.Code != http.StatusNotFound || status.Message != `daemonsets.apps "nope" not found` || status.Reason != metav1.StatusReasonNotFound {
		t.Errorf("got %d: %v", missing.Code, status)
	}
	ts.WantFailure(t, ts.Send(t, ts.Request{Method: http.MethodPost, Path: ts.DaemonSetsPath(ns), ContentType: ts.ContentProtobuf, Body: `{"kind":"DaemonSet"}`}), ts.Failure{
		Code: http.StatusBadRequest, Reason: "BadRequest",
		Message: `the object provided is unrecognized (must be of type DaemonSet): provided data does not appear to be a protobuf message, expected prefix [107 56 115 0] ({"kind":"DaemonSet"})`,
	})
}
