// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"net/http"
	"strings"
	"testing"

	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

// The expected responses come from a kube-apiserver with the same corrupt bytes in its etcd.
func TestUndecodableObject(t *testing.T) {
	t.Parallel()
	ts.SkipIfExternal(t, "the test starts a server over an etcd that it can write")
	etcd := ts.StartEtcd(t)
	config := ts.StartEnvironment(t, &envtest.Environment{Args: []string{"--etcd-servers=" + etcd.Endpoints()[0]}})
	// A server that cannot fill its watch cache never becomes ready, so the object is corrupted after startup.
	if _, err := etcd.Put(t.Context(), "/registry/daemonsets/default/bad", "not-a-proto"); err != nil {
		t.Fatal(err)
	}
	const collection = "/apis/apps/v1/namespaces/default/daemonsets"
	const (
		bad  = collection + "/bad"
		good = collection + "/good"
	)
	const ignore = "?ignoreStoreReadErrorWithClusterBreakingPotential=true"
	ts.MustSend(t, ts.Request{Config: config, Method: http.MethodPost, Path: collection, Body: map[string]any{
		"apiVersion": "apps/v1", "kind": "DaemonSet", "metadata": map[string]any{"name": "good"},
		"spec": map[string]any{
			"selector": map[string]any{"matchLabels": map[string]any{"app": "x"}},
			"template": map[string]any{
				"metadata": map[string]any{"labels": map[string]any{"app": "x"}},
				"spec":     map[string]any{"containers": []any{map[string]any{"name": "c", "image": "img:1"}}},
			},
		},
	}})

	steps := []struct {
		name string
		call ts.Request
		code int
		// reason is the reason of the Status, and message is a substring of its message.
		reason, message string
	}{
		{"get", ts.Request{Method: http.MethodGet, Path: bad}, 500, "InternalError", "object not decodable"},
		{"list", ts.Request{Method: http.MethodGet, Path: collection + "?resourceVersion="}, 500, "StorageReadError", "failed to read one or more daemonsets.apps from the storage"},
		{"delete", ts.Request{Method: http.MethodDelete, Path: bad}, 500, "InternalError", "object not decodable"},
		{"the option and a grace period", ts.Request{Method: http.MethodDelete, Path: bad + ignore + "&gracePeriodSeconds=1"}, 422, "Invalid", "cannot be set together with .gracePeriodSeconds"},
		{"the option on a healthy object", ts.Request{Method: http.MethodDelete, Path: good + ignore}, 409, "Conflict", "unsafe deletion is not allowed because the object is decodable from storage"},
		{"the option", ts.Request{Method: http.MethodDelete, Path: bad + ignore}, 200, "", ""},
		{"get again", ts.Request{Method: http.MethodGet, Path: bad}, 404, "NotFound", ""},
	}
	for _, step := range steps {
		step.call.Config = config
		got := ts.Send(t, step.call)
		if got.Code != step.code || got.Text("reason") != step.reason || !strings.Contains(got.Message(), step.message) {
			t.Errorf("%s: got %d, want %d %q %q: %s", step.name, got.Code, step.code, step.reason, step.message, got.Raw)
		}
	}
}
