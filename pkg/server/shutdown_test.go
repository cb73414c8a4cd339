// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"crypto/tls"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	genericapiserver "k8s.io/apiserver/pkg/server"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/apiserver/serving/goaway"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

// HTTP/1.1 connections are kept alive until shutdown begins, and closed after each response from then on.
func TestShutdownDrainsHTTP1(t *testing.T) {
	t.Parallel()
	require.Long(t)
	c := newConfig(t, newOptions(t, t.TempDir(), func(o *options.Options) { o.SecureServing.DisableHTTP2Serving = true }))
	s, err := New(t.Context(), c.Complete())
	require.NoError(t, err)
	checked := make(chan struct{})
	err = s.Generic.AddPreShutdownHook("checked", func() error {
		<-checked
		return nil
	})
	require.NoError(t, err)
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- s.Run(ctx) }()
	require.NoError(t, s.WaitReady(t.Context()))
	client, err := rest.HTTPClientFor(s.Generic.LoopbackClientConfig)
	require.NoError(t, err)
	check := func(wantClose bool) {
		t.Helper()
		for _, method := range []string{http.MethodGet, http.MethodPost} {
			request, err := http.NewRequestWithContext(t.Context(), method, s.Generic.LoopbackClientConfig.Host+"/api/v1/namespaces?dryRun=All",
				strings.NewReader(`{"metadata":{"name":"a"}}`))
			require.NoError(t, err)
			request.Header.Set("Content-Type", "application/json")
			response, err := client.Do(request)
			require.NoError(t, err)
			_ = response.Body.Close()
			if response.StatusCode > http.StatusCreated || response.Close != wantClose {
				t.Errorf("%s: %s, connection closed: %t, want %t", method, response.Status, response.Close, wantClose)
			}
		}
	}
	check(false)
	stop()
	<-c.Generic.ShutdownInitiatedNotify()
	check(true)
	close(checked)
	if err := <-ended; err != nil {
		t.Error(err)
	}
}

// A client that does not read its response cannot block shutdown.
func TestShutdownClosesStalledConnections(t *testing.T) {
	t.Parallel()
	require.Long(t)
	for name, goAway := range map[string]*goaway.Config{"upstream server": nil, "goaway server": {}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, _ := newServer(t, nil)
			s.config.core.Serving.GoAway = goAway
			s.Generic.ShutdownTimeout = time.Second
			stop := run(t, s)
			ready(t, s)
			config, err := rest.TLSConfigFor(s.Generic.LoopbackClientConfig)
			require.NoError(t, err)
			// The HTTP/2 flow control window lets the server send only one byte.
			client := &http.Client{Transport: &http.Transport{TLSClientConfig: config, ForceAttemptHTTP2: true, HTTP2: &http.HTTP2Config{MaxReceiveBufferPerStream: 1}}}
			request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, s.Generic.LoopbackClientConfig.Host+"/openapi/v2", nil)
			require.NoError(t, err)
			request.Header.Set("Authorization", "Bearer "+s.Generic.LoopbackClientConfig.BearerToken)
			response, err := client.Do(request)
			require.NoError(t, err)
			defer func() { _ = response.Body.Close() }()
			if response.ProtoMajor != 2 || response.StatusCode != http.StatusOK {
				t.Fatalf("got %s %s, want HTTP/2 and status 200", response.Proto, response.Status)
			}
			if err := stop(); err != nil {
				t.Errorf("Run: %v", err)
			}
		})
	}
}

// Shutdown closes silent connections, but not one whose request is being served by a filter around the handler chain.
func TestShutdownFinishesRequestsOfOuterFilters(t *testing.T) {
	t.Parallel()
	require.Long(t)
	c := newConfig(t, newOptions(t, t.TempDir(), nil))
	release := make(chan struct{})
	buildHandlerChain := c.Generic.BuildHandlerChainFunc
	c.Generic.BuildHandlerChainFunc = func(apis http.Handler, config *genericapiserver.Config) http.Handler {
		mux := http.NewServeMux()
		mux.Handle("/", buildHandlerChain(apis, config))
		mux.HandleFunc("/slow", func(w http.ResponseWriter, _ *http.Request) {
			_ = http.NewResponseController(w).Flush()
			<-release
			_, _ = io.WriteString(w, "done")
		})
		return mux
	}
	s, _ := newServerOf(t, c, nil)
	stop := run(t, s)
	ready(t, s)
	config, err := rest.TLSConfigFor(s.Generic.LoopbackClientConfig)
	require.NoError(t, err)
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, s.Generic.LoopbackClientConfig.Host+"/slow", nil)
	require.NoError(t, err)
	response, err := (&http.Transport{TLSClientConfig: config}).RoundTrip(request)
	require.NoError(t, err)
	defer func() { _ = response.Body.Close() }()
	silent, err := (&tls.Dialer{Config: config}).DialContext(t.Context(), "tcp", request.URL.Host)
	require.NoError(t, err)
	defer func() { _ = silent.Close() }()
	go func() {
		_, _ = io.Copy(io.Discard, silent)
		close(release)
	}()

	require.NoError(t, stop())
	if body, err := io.ReadAll(response.Body); err != nil || string(body) != "done" {
		t.Errorf(`read %q and error %v, want "done"`, body, err)
	}
}
