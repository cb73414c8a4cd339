// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package caclient

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestUnavailability(t *testing.T) {
	var reports []string
	ctx, u := WatchUnavailability(t.Context(), func(format string, args ...any) { reports = append(reports, fmt.Sprintf(format, args...)) })
	const status = `{"apiVersion": "v1", "kind": "Status", "message": "no etcd"}`
	for i, step := range []struct {
		path       string
		code       int
		body, want string
	}{
		{"/a", 429, "Too many requests\n", "Too many requests"},
		{"/a", 502, "<html>" + strings.Repeat("x", 2*maxReasonBytes), "502 Bad Gateway"},
		{"/a", 503, status, "no etcd"},
		{"/a", 503, status, "no etcd"},
		{"/a", 503, status, "no etcd"},
		{"/b", 200, "{}", "no etcd"},
		{"/a", 404, "{}", ""},
	} {
		recorder := httptest.NewRecorder()
		recorder.Header().Set("Retry-After", "1")
		recorder.Header().Set("Content-Type", http.DetectContentType([]byte(step.body)))
		recorder.WriteHeader(step.code)
		fmt.Fprint(recorder, step.body)
		response := recorder.Result()
		observeAvailability(httptest.NewRequestWithContext(ctx, http.MethodGet, step.path, nil), response)
		body, err := io.ReadAll(response.Body)
		require.NoError(t, err)
		require.NoError(t, response.Body.Close())
		if u.Reason() != step.want || string(body) != step.body {
			t.Errorf("step %d: the reason is %q, want %q; %d of %d bytes are left", i, u.Reason(), step.want, len(body), len(step.body))
		}
	}
	if diff := cmp.Diff([]string{"Waiting for the server: no etcd"}, reports); diff != "" {
		t.Errorf("reports (-want +got):\n%s", diff)
	}
}
