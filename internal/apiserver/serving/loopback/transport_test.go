// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package loopback

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apiserver/pkg/audit"
	"k8s.io/apiserver/pkg/authentication/authenticator"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/apiserver/pkg/endpoints/request"
	genericapiserver "k8s.io/apiserver/pkg/server"
	"k8s.io/client-go/kubernetes/scheme"
)

const (
	namespaces = "https://127.0.0.1:6443/api/v1/namespaces"
	// fromNetwork is the status of every response that was not served in process.
	fromNetwork = http.StatusTeapot
)

type fakeNetwork struct{}

func (fakeNetwork) RoundTrip(*http.Request) (*http.Response, error) {
	return &http.Response{StatusCode: fromNetwork, Body: http.NoBody}, nil
}

// newTransport returns a transport that passes requests to the handler. The Authorization header names the user. The user
// "intruder" is rejected.
func newTransport(t *testing.T, handler http.HandlerFunc, changes ...func(*genericapiserver.Config)) (http.RoundTripper, *genericapiserver.Config) {
	t.Helper()
	config := genericapiserver.NewConfig(scheme.Codecs)
	config.RequestInfoResolver = genericapiserver.NewRequestInfoResolver(config)
	config.Authentication.Authenticator = authenticator.RequestFunc(func(r *http.Request) (*authenticator.Response, bool, error) {
		name := r.Header.Get("Authorization")
		return &authenticator.Response{User: &user.DefaultInfo{Name: name}}, name != "", nil
	})
	config.Authorization.Authorizer = authorizer.AuthorizerFunc(func(_ context.Context, a authorizer.Attributes) (authorizer.Decision, string, error) {
		if a.GetUser().GetName() == "intruder" {
			return authorizer.DecisionDeny, "", nil
		}
		return authorizer.DecisionAllow, "", nil
	})
	for _, change := range changes {
		change(config)
	}
	router := new(Router)
	router.Attach(handler, config)
	transport := router.Wrap(fakeNetwork{})
	if status, err := get(t.Context(), transport, namespaces, nil); status != fromNetwork {
		t.Fatalf("the first request got %d, %v; want it to use the network", status, err)
	}
	return transport, config
}

func get(ctx context.Context, transport http.RoundTripper, url string, header http.Header) (status int, err error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return 0, err
	}
	r.Header = header
	if header == nil {
		r.Header = http.Header{"Authorization": {"controller"}}
	}
	response, err := transport.RoundTrip(r)
	if err != nil {
		return 0, err
	}
	return response.StatusCode, response.Body.Close()
}

func TestRouting(t *testing.T) {
	t.Parallel()
	transport, _ := newTransport(t, func(_ http.ResponseWriter, r *http.Request) { _, _ = io.Copy(io.Discard, r.Body) })
	for name, test := range map[string]struct {
		query  string
		header http.Header
		want   int
	}{
		"authorized":      {header: http.Header{"Authorization": {"controller"}}, want: http.StatusOK},
		"unauthenticated": {header: http.Header{}, want: http.StatusUnauthorized},
		"forbidden":       {header: http.Header{"Authorization": {"intruder"}}, want: http.StatusForbidden},
		"watch":           {query: "?watch=true", want: fromNetwork},
		"impersonation":   {header: http.Header{"Authorization": {"controller"}, "Impersonate-User": {"ada"}}, want: fromNetwork},
	} {
		before := test.header.Clone()
		if got, err := get(t.Context(), transport, namespaces+test.query, test.header); got != test.want {
			t.Errorf("%s: got %d, %v; want %d", name, got, err, test.want)
		}
		if diff := cmp.Diff(before, test.header); diff != "" {
			t.Errorf("%s: the caller's headers changed (-before +after):\n%s", name, diff)
		}
	}
}

func TestNestedRequestHasItsOwnContext(t *testing.T) {
	t.Parallel()
	type key struct{}
	outer := request.WithUser(context.WithValue(t.Context(), key{}, true), &user.DefaultInfo{Name: "ada"})
	outer = audit.WithAuditContext(request.WithNamespace(request.WithRequestInfo(outer, &request.RequestInfo{Verb: "update"}), "outer"))
	transport, _ := newTransport(t, func(_ http.ResponseWriter, r *http.Request) {
		ctx := r.Context()
		caller, _ := request.UserFrom(ctx)
		info, _ := request.RequestInfoFrom(ctx)
		if diff := cmp.Diff([]string{"controller", "list", ""}, []string{caller.GetName(), info.Verb, request.NamespaceValue(ctx)}); diff != "" {
			t.Errorf("user, verb and namespace (-want +got):\n%s", diff)
		}
		if ctx.Value(key{}) != nil || audit.AuditContextFrom(ctx) == audit.AuditContextFrom(outer) {
			t.Error("the nested request inherited context values from the outer request")
		}
	})
	if status, err := get(outer, transport, namespaces, nil); status != http.StatusOK {
		t.Errorf("got %d, %v", status, err)
	}
}

func TestShutdown(t *testing.T) {
	t.Parallel()
	entered, release := make(chan struct{}), make(chan struct{})
	transport, config := newTransport(t, func(_ http.ResponseWriter, r *http.Request) {
		if r.URL.Query().Has("block") {
			entered <- struct{}{}
			<-release
		}
	})
	inFlight := make(chan int)
	go func() {
		status, _ := get(t.Context(), transport, namespaces+"?block", nil)
		inFlight <- status
	}()
	<-entered
	drained := make(chan struct{})
	go func() {
		config.NonLongRunningRequestWaitGroup.Wait()
		close(drained)
	}()
	for status := 0; status != fromNetwork; {
		var err error
		if status, err = get(t.Context(), transport, namespaces, nil); err != nil {
			t.Fatal(err)
		}
	}
	if status, err := get(request.WithRequestInfo(t.Context(), &request.RequestInfo{}), transport, namespaces, nil); status != http.StatusOK {
		t.Errorf("a nested request got %d, %v during the drain", status, err)
	}
	select {
	case <-drained:
		t.Error("shutdown did not wait for the request in flight")
	default:
	}
	close(release)
	if status := <-inFlight; status != http.StatusOK {
		t.Errorf("the request in flight got %d", status)
	}
	<-drained
}

func TestCancellationDoesNotWaitForHandler(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	canceled, release := make(chan struct{}), make(chan struct{})
	defer close(release)
	transport, _ := newTransport(t, func(_ http.ResponseWriter, r *http.Request) {
		cancel()
		<-r.Context().Done()
		close(canceled)
		<-release
	})
	for range 2 { // the second request must not reach the handler
		if _, err := get(ctx, transport, namespaces, nil); !errors.Is(err, context.Canceled) {
			t.Errorf("got %v, want %v", err, context.Canceled)
		}
	}
	<-canceled
}

func TestTimeoutDoesNotWaitForHandler(t *testing.T) {
	t.Parallel()
	release := make(chan struct{})
	defer close(release)
	transport, _ := newTransport(t, func(http.ResponseWriter, *http.Request) { <-release },
		func(c *genericapiserver.Config) { c.RequestTimeout = time.Millisecond })
	if _, err := get(t.Context(), transport, namespaces, nil); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("got %v, want %v", err, context.DeadlineExceeded)
	}
}

func TestPanicBecomesError(t *testing.T) {
	t.Parallel()
	transport, _ := newTransport(t, func(http.ResponseWriter, *http.Request) { panic("defect") })
	if _, err := get(t.Context(), transport, namespaces, nil); err == nil || !strings.HasSuffix(err.Error(), "aborted the request: defect") {
		t.Errorf("got %v", err)
	}
}
