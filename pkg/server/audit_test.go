// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	genericoptions "k8s.io/apiserver/pkg/server/options"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

func TestStrictAuditRejectsUnloggedWrites(t *testing.T) {
	t.Parallel()
	require.Long(t)
	var failing atomic.Bool
	sink := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if failing.Load() {
			w.WriteHeader(http.StatusInsufficientStorage)
		}
	}))
	// Closing any httptest server closes the idle connections of http.DefaultTransport, which can fail an empty response in a parallel test.
	sink.Config.SetKeepAlivesEnabled(false)
	t.Cleanup(sink.Close)
	s, _ := newServerOf(t, newConfig(t, newOptions(t, t.TempDir(), func(o *options.Options) {
		o.Audit.WebhookOptions.BatchOptions.Mode = genericoptions.ModeBlockingStrict
		o.Audit.WebhookOptions.InitialBackoff = time.Millisecond
		o.Audit.WebhookOptions.ConfigFile = writeTempFile(t, fmt.Sprintf(`apiVersion: v1
kind: Config
clusters: [{name: sink, cluster: {server: %q}}]
contexts: [{name: sink, context: {cluster: sink}}]
current-context: sink
`, sink.URL))
	})), nil)
	run(t, s)
	ready(t, s)

	const (
		namespaces = "/api/v1/namespaces"
		body       = `{"metadata":{"name":"a"}}`
	)
	failing.Store(true)
	send(t, s, testRequest{method: http.MethodPost, path: namespaces, body: body, code: http.StatusInternalServerError})
	send(t, s, testRequest{method: http.MethodGet, path: namespaces + "/a", code: http.StatusNotFound})
	failing.Store(false)
	send(t, s, testRequest{method: http.MethodPost, path: namespaces, body: body, code: http.StatusCreated})
}
