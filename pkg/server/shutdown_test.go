// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"net/http"
	"strings"
	"testing"
	"time"

	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/apiserver/serving/goaway"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

// HTTP/1.1 connections are kept alive until shutdown begins, and closed after each response from then on.
func TestShutdownDrainsHTTP1(t *testing.T) {
	t.Parallel()
	c := newConfig(t, completed(t, t.TempDir(), func(o *options.Options) { o.SecureServing.DisableHTTP2Serving = true }))
	s, err := New(t.Context(), c.Complete())
	if err != nil {
		t.Fatal(err)
	}
	asked := make(chan struct{})
	err = s.Generic.AddPreShutdownHook("asked", func() error {
		<-asked
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- s.Run(ctx) }()
	if err := s.WaitReady(t.Context()); err != nil {
		t.Fatal(err)
	}
	client, err := rest.HTTPClientFor(s.loopback)
	if err != nil {
		t.Fatal(err)
	}
	check := func(wantClose bool) {
		t.Helper()
		for _, method := range []string{http.MethodGet, http.MethodPost} {
			request, err := http.NewRequestWithContext(t.Context(), method, s.loopback.Host+"/api/v1/namespaces?dryRun=All",
				strings.NewReader(`{"metadata":{"name":"a"}}`))
			if err != nil {
				t.Fatal(err)
			}
			request.Header.Set("Content-Type", "application/json")
			response, err := client.Do(request)
			if err != nil {
				t.Fatal(err)
			}
			_ = response.Body.Close()
			if response.StatusCode > http.StatusCreated || response.Close != wantClose {
				t.Errorf("%s: %s, the connection ends: %t, want %t", method, response.Status, response.Close, wantClose)
			}
		}
	}
	check(false)
	stop()
	<-c.Generic.ShutdownInitiatedNotify()
	check(true)
	close(asked)
	if err := <-ended; err != nil {
		t.Error(err)
	}
}

// A client that does not read its response cannot block shutdown.
func TestShutdownClosesStalledConnections(t *testing.T) {
	t.Parallel()
	for name, goAway := range map[string]*goaway.Config{"upstream server": nil, "goaway server": {}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, _ := newServer(t, nil)
			s.serving.GoAway = goAway
			s.Generic.ShutdownTimeout = time.Second
			stop := run(t, s)
			ready(t, s)
			config, err := rest.TLSConfigFor(s.loopback)
			if err != nil {
				t.Fatal(err)
			}
			// Flow control lets the server send only one byte.
			client := &http.Client{Transport: &http.Transport{TLSClientConfig: config, ForceAttemptHTTP2: true, HTTP2: &http.HTTP2Config{MaxReceiveBufferPerStream: 1}}}
			request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, s.loopback.Host+"/openapi/v2", nil)
			if err != nil {
				t.Fatal(err)
			}
			request.Header.Set("Authorization", "Bearer "+s.loopback.BearerToken)
			response, err := client.Do(request)
			if err != nil {
				t.Fatal(err)
			}
			defer func() { _ = response.Body.Close() }()
			if response.ProtoMajor != 2 || response.StatusCode != http.StatusOK {
				t.Fatalf("%s %s", response.Proto, response.Status)
			}
			if err := stop(); err != nil {
				t.Errorf("Run: %v", err)
			}
		})
	}
}
