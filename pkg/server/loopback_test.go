// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"io"
	"net/http"
	"net/http/httptrace"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	auditinternal "k8s.io/apiserver/pkg/apis/audit"
	"k8s.io/apiserver/pkg/audit/policy"
	genericapiserver "k8s.io/apiserver/pkg/server"
	"k8s.io/apiserver/plugin/pkg/audit/fake"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

type exchange struct {
	Status            int
	Body, ContentType string
	Warnings          []string
	Audit             []*auditinternal.Event
}

func TestInProcessRequestsMatchNetwork(t *testing.T) {
	t.Parallel()
	require.Long(t)
	var mu sync.Mutex
	audited := map[string][]*auditinternal.Event{}
	c := newConfig(t, newOptions(t, t.TempDir(), nil))
	c.Generic.AuditPolicyRuleEvaluator = policy.NewFakePolicyRuleEvaluator(auditinternal.LevelRequest, nil)
	c.Generic.AuditBackend = &fake.Backend{OnRequest: func(events []*auditinternal.Event) {
		mu.Lock()
		defer mu.Unlock()
		for _, event := range events {
			audited[string(event.AuditID)] = append(audited[string(event.AuditID)], event.DeepCopy())
		}
	}}
	s, _ := newServerOf(t, c, nil)
	run(t, s)
	ready(t, s)

	generated := regexp.MustCompile(`"(uid|creationTimestamp|time)":"[^"]*"`)
	roundTrip := func(config *rest.Config, wantConnection bool, method, path, body string) exchange {
		t.Helper()
		client, err := rest.HTTPClientFor(config)
		require.NoError(t, err)
		connected := false
		ctx := httptrace.WithClientTrace(t.Context(), &httptrace.ClientTrace{GetConn: func(string) { connected = true }})
		r, err := http.NewRequestWithContext(ctx, method, config.Host+path, strings.NewReader(body))
		require.NoError(t, err)
		r.Header.Set("Content-Type", "application/json")
		r.Header.Set("User-Agent", "test")
		response, err := client.Do(r)
		require.NoError(t, err)
		defer response.Body.Close()
		content, err := io.ReadAll(response.Body)
		require.NoError(t, err)
		if connected != wantConnection {
			t.Errorf("%s %s used a connection: %t, want %t", method, path, connected, wantConnection)
		}
		mu.Lock()
		defer mu.Unlock()
		return exchange{response.StatusCode, generated.ReplaceAllString(string(content), ""), response.Header.Get("Content-Type"),
			response.Header.Values("Warning"), audited[response.Header.Get("Audit-Id")]}
	}
	const namespaces = "/api/v1/namespaces"
	for _, test := range []struct {
		method, path, body string
		status             int
	}{
		{http.MethodGet, namespaces + "/default", "", http.StatusOK},
		{http.MethodGet, namespaces + "/missing", "", http.StatusNotFound},
		{http.MethodPost, namespaces + "?dryRun=All", `{"metadata":{"name":"a"},"unknown":1}`, http.StatusCreated},
		{http.MethodPost, namespaces, `{"metadata":{"name":"Invalid"}}`, http.StatusUnprocessableEntity},
		{http.MethodDelete, namespaces + "/default", "", http.StatusForbidden}, // rejected by admission
	} {
		want := roundTrip(c.core.NetworkClientConfig(), true, test.method, test.path, test.body)
		got := roundTrip(c.core.ClientConfig(), false, test.method, test.path, test.body)
		if got.Status != test.status || len(got.Audit) != 2 {
			t.Errorf("%s %s: got status %d and %d audit events, want %d and 2", test.method, test.path, got.Status, len(got.Audit), test.status)
		}
		// Latency annotations appear only on slow requests.
		latency := cmpopts.IgnoreMapEntries(func(key, _ string) bool { return strings.Contains(key, "latency") })
		if diff := cmp.Diff(want, got, latency, cmpopts.EquateEmpty(), cmpopts.IgnoreFields(auditinternal.Event{}, "AuditID", "RequestReceivedTimestamp", "StageTimestamp")); diff != "" {
			t.Errorf("%s %s (-network +in process):\n%s", test.method, test.path, diff)
		}
	}
}

// An idle HTTP/2 connection would delay shutdown by the one-second GOAWAY timeout. BenchmarkStop measures that time.
func TestLoopbackClientsUseHTTP1(t *testing.T) {
	t.Parallel()
	require.Long(t)
	c := newConfig(t, newOptions(t, t.TempDir(), nil))
	protocols := &journal{}
	buildHandlerChain := c.Generic.BuildHandlerChainFunc
	c.Generic.BuildHandlerChainFunc = func(apis http.Handler, config *genericapiserver.Config) http.Handler {
		chain := buildHandlerChain(apis, config)
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path != "/readyz" { // WaitReady closes its connections
				protocols.record(r.Proto)
			}
			chain.ServeHTTP(w, r)
		})
	}
	s, _ := newServerOf(t, c, nil)
	stop := run(t, s)
	ready(t, s)
	require.Until(t, "a loopback request", func() bool { return len(protocols.all()) > 0 })
	require.NoError(t, stop())
	if diff := cmp.Diff([]string{"HTTP/1.1"}, slices.Compact(protocols.all())); diff != "" {
		t.Errorf("protocols (-want +got):\n%s", diff)
	}
}

// A CSR status update that is in flight at shutdown must still be able to create its IssuedCertificate with a nested request.
func TestNestedRequestCompletesDuringShutdown(t *testing.T) {
	t.Parallel()
	require.Long(t)
	c := newConfig(t, newOptions(t, t.TempDir(), nil))
	s, _ := newServerOf(t, c, nil)
	inner, err := rest.HTTPClientFor(c.core.ClientConfig())
	require.NoError(t, err)
	entered := make(chan struct{})
	s.Generic.Handler.NonGoRestfulMux.HandleFunc("/outer", func(w http.ResponseWriter, r *http.Request) {
		close(entered)
		// Wait until draining begins, at which point the wait group rejects Add.
		for group := s.Generic.NonLongRunningRequestWaitGroup; group.Add(1) == nil; {
			group.Done()
		}
		w.WriteHeader(post(r.Context(), t, inner, s.Generic.LoopbackClientConfig.Host+"/api/v1/namespaces", `{"metadata":{"name":"a"}}`))
	})
	stop := run(t, s)
	ready(t, s)
	outer, err := rest.HTTPClientFor(c.core.NetworkClientConfig())
	require.NoError(t, err)
	status := make(chan int)
	go func() { status <- post(t.Context(), t, outer, s.Generic.LoopbackClientConfig.Host+"/outer", "") }()
	<-entered
	require.NoError(t, stop())
	if got := <-status; got != http.StatusCreated {
		t.Errorf("got status %d, want %d", got, http.StatusCreated)
	}
}

// post returns the status of the response, or reports an error and returns 502.
func post(ctx context.Context, t *testing.T, client *http.Client, url, body string) int {
	t.Helper()
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, url, strings.NewReader(body))
	if err != nil {
		t.Error(err)
		return http.StatusBadGateway
	}
	r.Header.Set("Content-Type", "application/json")
	response, err := client.Do(r)
	if err != nil {
		t.Error(err)
		return http.StatusBadGateway
	}
	defer response.Body.Close()
	return response.StatusCode
}
