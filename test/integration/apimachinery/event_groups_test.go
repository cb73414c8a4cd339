// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package apimachinery

import (
	"net/http"
	"testing"

	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

const (
	eventCollection    = "/api/v1/namespaces/default/events"
	newEventCollection = "/apis/events.k8s.io/v1/namespaces/default/events"
)

// coreEvent returns a core/v1 Event body.
func coreEvent(name string) map[string]any {
	return map[string]any{
		"apiVersion": "v1", "kind": "Event", "metadata": map[string]any{"name": name},
		"involvedObject": map[string]any{"kind": "Pod", "namespace": "default", "name": "x"}, "message": "m",
	}
}

// TestEventManagersPerGroup checks that a write through one Event group drops the other group's field managers, as in
// kube-apiserver.
func TestEventManagersPerGroup(t *testing.T) {
	t.Parallel()
	name := ts.UniqueName("event")
	a := ts.MustSend(t, ts.Request{Method: http.MethodPost, Path: eventCollection + "?fieldManager=old", Body: coreEvent(name)})
	ts.WantOwnership(t, a, map[string][]string{"old Update": {"f:involvedObject", "f:message"}})
	for _, write := range []struct {
		collection, manager string
		want                map[string][]string
	}{
		{newEventCollection, "new", map[string][]string{"new Update": {"f:metadata f:labels .", "f:metadata f:labels f:by"}}},
		{eventCollection, "old", map[string][]string{"old Update": {"f:metadata f:labels f:by"}}},
	} {
		a = ts.MustSend(t, ts.Request{
			Method: http.MethodPatch, ContentType: ts.MergePatch, Path: write.collection + "/" + name + "?fieldManager=" + write.manager,
			Body: map[string]any{"metadata": map[string]any{"labels": map[string]any{"by": write.manager}}},
		})
		ts.WantOwnership(t, a, write.want)
	}
}

// The server must distinguish events.k8s.io/v1beta1 from an unknown version. It does not serve v1beta1, but stored objects may
// use it.
func TestEventOfAnOldVersion(t *testing.T) {
	t.Parallel()
	body := coreEvent(ts.UniqueName("event"))
	body["apiVersion"] = "events.k8s.io/v1beta1"
	a := ts.Send(t, ts.Request{Method: http.MethodPost, Path: newEventCollection, Body: body})
	const want = "the API version in the data (events.k8s.io/v1beta1) does not match the expected API version (events.k8s.io/v1)"
	if a.Code != http.StatusBadRequest || a.Text("message") != want {
		t.Errorf("got %d %s, want 400 %s", a.Code, a.Text("message"), want)
	}
}
