// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controllers

import (
	"context"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

type roundTrip func(*http.Request) (*http.Response, error)

func (f roundTrip) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

func TestRequestsOutliveCancellation(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		method, url      string
		cancelBeforeSend bool
		// responseDelay is the time between the cancellation and the response.
		responseDelay time.Duration
		want          bool
	}{
		"a write":                               {method: http.MethodDelete, url: "/apis/apps/v1/daemonsets", responseDelay: requestGrace / 2, want: true},
		"a read":                                {method: http.MethodGet, url: "/apis/apps/v1/daemonsets?limit=500", responseDelay: requestGrace / 2, want: true},
		"a write that exceeds the grace period": {method: http.MethodDelete, url: "/apis/apps/v1/daemonsets", responseDelay: 2 * requestGrace},
		"a write canceled before it is sent":    {method: http.MethodDelete, url: "/apis/apps/v1/daemonsets", cancelBeforeSend: true, responseDelay: requestGrace / 2},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				client, cancel := context.WithCancel(t.Context())
				defer cancel()
				if test.cancelBeforeSend {
					cancel()
				}
				request, err := http.NewRequestWithContext(client, test.method, test.url, http.NoBody)
				require.NoError(t, err)
				var ctx context.Context
				response, err := GracefulTransport(roundTrip(func(r *http.Request) (*http.Response, error) {
					ctx = r.Context()
					cancel()
					select {
					case <-ctx.Done():
						return nil, ctx.Err()
					case <-time.After(test.responseDelay):
						return &http.Response{Body: http.NoBody}, nil
					}
				})).RoundTrip(request)
				if completed := err == nil; completed != test.want {
					t.Fatalf("got error %v, want completed = %t", err, test.want)
				}
				if err != nil {
					return
				}
				if ctx.Err() != nil {
					t.Error("the request was canceled before its body was closed")
				}
				if err := response.Body.Close(); err != nil || ctx.Err() == nil {
					t.Errorf("closing the response body did not cancel the request context: %v", err)
				}
			})
		})
	}
}

// A watch that is canceled before it starts appears empty, so that client-go logs no error.
func TestWatchCanceledBeforeStart(t *testing.T) {
	t.Parallel()
	config := &rest.Config{Host: "https://server", WrapTransport: GracefulTransport}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	config.Transport = roundTrip(func(r *http.Request) (*http.Response, error) {
		cancel()
		<-r.Context().Done()
		return nil, r.Context().Err()
	})
	client, err := kubernetes.NewForConfig(config)
	require.NoError(t, err)
	events, err := client.CoreV1().Namespaces().Watch(ctx, metav1.ListOptions{})
	require.NoError(t, err)
	if event, ok := <-events.ResultChan(); ok {
		t.Errorf("got event %v, want an empty watch", event)
	}
}

// A 429 response to a watch must reach the reflector, because only its backoff can be canceled without logging an error.
func TestThrottledWatchIsNotRetried(t *testing.T) {
	t.Parallel()
	config := &rest.Config{Host: "https://server", WrapTransport: GracefulTransport}
	config.Transport = roundTrip(func(*http.Request) (*http.Response, error) {
		header := http.Header{"Retry-After": {"3600"}}
		return &http.Response{StatusCode: http.StatusTooManyRequests, Header: header, Body: http.NoBody}, nil
	})
	client, err := kubernetes.NewForConfig(config)
	require.NoError(t, err)
	if _, err := client.CoreV1().Namespaces().Watch(t.Context(), metav1.ListOptions{}); !apierrors.IsTooManyRequests(err) {
		t.Errorf("got %v", err)
	}
}
