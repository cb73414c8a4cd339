// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package handlers

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/operation"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/registry/rest"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// newParent has the Secrets a/shown and a/hidden. A PodLogOptions is invalid if its container is "invalid".
func newParent(t *testing.T) (context.Context, Parent[*corev1.Secret]) {
	scheme := runtime.NewScheme()
	require.NoError(t, corev1.AddToScheme(scheme))
	scheme.AddValidationFunc(&corev1.PodLogOptions{}, func(_ context.Context, _ operation.Operation, obj, _ any) field.ErrorList {
		if obj.(*corev1.PodLogOptions).Container == "invalid" {
			return field.ErrorList{field.Forbidden(field.NewPath("container"), "no")}
		}
		return nil
	})
	return request.WithNamespace(t.Context(), "a"), Parent[*corev1.Secret]{
		Scheme: scheme, Resource: corev1.SchemeGroupVersion.WithResource("secrets"),
		Getter: NewComputed(secrets("a/shown/x", "a/hidden/hidden")), View: hideTypes,
	}
}

func TestAction(t *testing.T) {
	for name, c := range map[string]struct {
		parent, container     string
		dryRun, handlesDryRun bool
		code                  int
		call                  string
	}{
		"call":            {parent: "shown", call: "type= dryRun=false"},
		"missing parent":  {parent: "missing", code: http.StatusNotFound},
		"hidden parent":   {parent: "hidden", code: http.StatusNotFound},
		"invalid":         {parent: "shown", container: "invalid", code: http.StatusUnprocessableEntity},
		"denied":          {parent: "shown", container: "denied", code: http.StatusForbidden},
		"dry run":         {parent: "shown", dryRun: true},
		"denied dry run":  {parent: "shown", container: "denied", dryRun: true, code: http.StatusForbidden},
		"handled dry run": {parent: "shown", dryRun: true, handlesDryRun: true, call: "type= dryRun=true"},
	} {
		t.Run(name, func(t *testing.T) {
			ctx, parent := newParent(t)
			var called string
			action := NewAction(parent, func(ctx context.Context, s *corev1.Secret, _ *corev1.PodLogOptions) (*corev1.Secret, error) {
				called = fmt.Sprintf("type=%s dryRun=%t", s.Type, IsDryRun(ctx))
				return &corev1.Secret{Type: "x"}, nil
			}, ActionOptions{DryRun: c.handlesDryRun})
			admit := func(_ context.Context, obj runtime.Object) error {
				if obj.(*corev1.PodLogOptions).Container == "denied" {
					return apierrors.NewForbidden(parent.Resource.GroupResource(), c.parent, io.EOF)
				}
				return nil
			}
			options := &metav1.CreateOptions{}
			if c.dryRun {
				options.DryRun = []string{metav1.DryRunAll}
			}
			response, err := action.(rest.NamedCreater).Create(ctx, c.parent, &corev1.PodLogOptions{Container: c.container}, admit, options)
			if statusCode(err) != c.code || called != c.call {
				t.Fatalf("got %v and the call %q, want status %d and the call %q", err, called, c.code, c.call)
			}
			if c.code == 0 && response.(*corev1.Secret).Type != "" {
				t.Errorf("the response reveals a hidden field: %v", response)
			}
		})
	}
}

func TestStreamErrors(t *testing.T) {
	ctx, parent := newParent(t)
	stream := NewStream(parent, func(context.Context, *corev1.Secret, *corev1.PodLogOptions) (http.Handler, error) { return nil, nil })
	for _, c := range []struct {
		parent, container string
		code              int
	}{{"hidden", "", http.StatusNotFound}, {"shown", "invalid", http.StatusUnprocessableEntity}, {"shown", "", http.StatusInternalServerError}} {
		if err := openStream(ctx, stream, c.parent, c.container, nil); statusCode(err) != c.code {
			t.Errorf("%+v: got %v", c, err)
		}
	}
}

type errorResponder struct {
	rest.Responder
	err error
}

func (r *errorResponder) Error(err error) { r.err = err }

// openStream returns the error that the client gets.
func openStream(ctx context.Context, stream rest.Storage, name, container string, header http.Header) error {
	responder := &errorResponder{}
	handler, err := stream.(rest.Connecter).Connect(ctx, name, &corev1.PodLogOptions{Container: container}, responder)
	if err != nil {
		return err
	}
	handler.ServeHTTP(httptest.NewRecorder(), &http.Request{Method: http.MethodGet, Header: header})
	return responder.err
}

func TestStreamUpgradeNeedsCreate(t *testing.T) {
	webSocket := http.Header{"Connection": {"keep-alive, Upgrade"}, "Upgrade": {"websocket"}}
	for name, c := range map[string]struct {
		user, verb string
		header     http.Header
		code       int
	}{
		"a reader":                     {"reader", "get", nil, 0},
		"a reader's WebSocket":         {"reader", "get", webSocket, http.StatusForbidden},
		"a reader's WebSocket, /watch": {"reader", "watch", webSocket, http.StatusForbidden},
		"only the header Upgrade":      {"reader", "get", http.Header{"Upgrade": {"SPDY/3.1"}}, http.StatusForbidden},
		"a writer's WebSocket":         {"writer", "get", webSocket, 0},
		"a POST, which was authorized": {"reader", "create", webSocket, 0},
	} {
		ctx, parent := newParent(t)
		ctx = request.WithRequestInfo(request.WithUser(ctx, &user.DefaultInfo{Name: c.user}),
			&request.RequestInfo{IsResourceRequest: true, Verb: c.verb, APIVersion: "v1", Namespace: "a", Resource: "secrets", Subresource: "exec", Name: "shown"})
		parent.Authorizer = authorizer.AuthorizerFunc(func(_ context.Context, a authorizer.Attributes) (authorizer.Decision, string, error) {
			if a.GetUser().GetName() == "writer" && a.GetVerb() == "create" && a.GetSubresource() == "exec" && a.GetName() == "shown" {
				return authorizer.DecisionAllow, "", nil
			}
			return authorizer.DecisionNoOpinion, "", nil
		})
		called := false
		stream := NewStream(parent, func(context.Context, *corev1.Secret, *corev1.PodLogOptions) (http.Handler, error) {
			called = true
			return http.NotFoundHandler(), nil
		})
		if err := openStream(ctx, stream, "shown", "", c.header); statusCode(err) != c.code || called != (c.code == 0) {
			t.Errorf("%s: got %v, and the method was called: %t; want status %d", name, err, called, c.code)
		}
	}
}

// The handler ignores its context, and the client stops reading after the first line.
func TestStreamWithABodyAndASubpath(t *testing.T) {
	ctx, parent := newParent(t)
	echo := func(context.Context, *corev1.Secret, *corev1.PodLogOptions) (http.Handler, error) {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { _, _ = io.Copy(w, r.Body) }), nil
	}
	options := StreamOptions{Methods: []string{http.MethodPost}, Subpath: "container"}
	stream := NewStreamWith(parent, echo, options).(rest.Connecter)
	_, subpath, key := stream.NewConnectOptions()
	if !subpath || key != "container" || stream.ConnectMethods()[0] != "POST" {
		t.Errorf("got the subpath %t, %q and the methods %v", subpath, key, stream.ConnectMethods())
	}
	escaping := request.WithRequestInfo(ctx, &request.RequestInfo{Parts: []string{"secrets", "shown", "proxy", ".."}})
	_, err := stream.Connect(escaping, "shown", &corev1.PodLogOptions{}, nil)
	if statusCode(err) != http.StatusBadRequest {
		t.Errorf("got %v, want BadRequest", err)
	}

	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	handler, err := stream.Connect(ctx, "shown", &corev1.PodLogOptions{}, nil)
	require.NoError(t, err)
	ended := make(chan struct{})
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		defer close(ended)
		handler.ServeHTTP(w, r)
	}))
	defer server.Close()
	body, input := io.Pipe()
	defer input.Close()
	go func() { fmt.Fprintln(input, "ping") }()
	response, err := server.Client().Post(server.URL, "text/plain", body)
	require.NoError(t, err)
	defer response.Body.Close()
	if line, err := bufio.NewReader(response.Body).ReadString('\n'); line != "ping\n" {
		t.Errorf("got %q, %v before the end of the body", line, err)
	}
	cancel() // must end the handler's read
	<-ended
}

func TestStreamFlushesAndEnds(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	received, ended := make(chan struct{}), make(chan struct{})
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		defer close(ended)
		serveStream(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			_, err := io.WriteString(w, "<html>\n")
			<-received
			for err == nil {
				_, err = w.Write(make([]byte, 64<<20))
			}
		}), w, r.WithContext(ctx))
	}))
	defer server.Close()
	response, err := server.Client().Get(server.URL)
	require.NoError(t, err)
	defer response.Body.Close()
	body := bufio.NewReader(response.Body)
	line, err := body.ReadString('\n')
	close(received)
	if contentType := response.Header.Get("Content-Type"); err != nil || line != "<html>\n" || contentType != "text/plain; charset=utf-8" {
		t.Errorf("got %q as %s, error %v", line, contentType, err)
	}
	_, err = body.ReadByte() // the large write has started
	require.NoError(t, err)
	cancel()
	<-ended
}

func TestActionBodyAndResponse(t *testing.T) {
	named := func(name string) *corev1.Secret { return &corev1.Secret{Name: name} }
	for name, c := range map[string]struct {
		bodyName string
		response *corev1.Secret
		err      error
		want     runtime.Object
		code     int
	}{
		"name from the URL": {response: named("result"), want: named("result")},
		"other name":        {bodyName: "hidden", code: http.StatusBadRequest},
		"no response":       {bodyName: "shown", want: &corev1.Secret{}},
		"hidden response":   {response: &corev1.Secret{Type: "hidden"}, want: &metav1.Status{Status: metav1.StatusSuccess}},
		"failure":           {response: named("result"), err: io.EOF, code: http.StatusInternalServerError},
	} {
		t.Run(name, func(t *testing.T) {
			ctx, parent := newParent(t)
			action := NewAction(parent, func(_ context.Context, _, body *corev1.Secret) (*corev1.Secret, error) {
				if body.Name != "shown" {
					t.Errorf("the method got a body with the name %q", body.Name)
				}
				return c.response, c.err
			}, ActionOptions{})
			body := action.New().(*corev1.Secret)
			body.Name = c.bodyName
			got, err := action.(rest.NamedCreater).Create(ctx, "shown", body, nil, &metav1.CreateOptions{})
			if diff := cmp.Diff(c.want, got); diff != "" || statusCode(err) != c.code {
				t.Errorf("got %v, want status %d; -want +got:\n%s", err, c.code, diff)
			}
		})
	}
}

func TestStreamServesTheViewUntilItsContextEnds(t *testing.T) {
	ctx, parent := newParent(t)
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	recorder := httptest.NewRecorder()
	stream := NewStream(parent, func(_ context.Context, s *corev1.Secret, _ *corev1.PodLogOptions) (http.Handler, error) {
		return http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(http.StatusAccepted)
			if !recorder.Flushed {
				t.Error("the header was not sent before the first write")
			}
			fmt.Fprintf(w, "%s type=%s", s.Name, s.Type)
			cancel()
			if _, err := io.WriteString(w, "late"); !errors.Is(err, context.Canceled) {
				t.Errorf("a write after the end returned %v", err)
			}
		}), nil
	}).(rest.Connecter)
	options, _, _ := stream.NewConnectOptions()
	handler, err := stream.Connect(ctx, "shown", options, nil)
	require.NoError(t, err)
	handler.ServeHTTP(recorder, httptest.NewRequest(http.MethodGet, "/", nil))
	if recorder.Code != http.StatusAccepted || recorder.Body.String() != "shown type=" || recorder.Header().Get("X-Content-Type-Options") != "nosniff" {
		t.Errorf("got %d, %v, %q", recorder.Code, recorder.Header(), recorder.Body)
	}
}

func TestStreamClosesHijackedConnection(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		serveStream(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			conn, _, err := http.NewResponseController(w).Hijack()
			if err != nil {
				t.Error(err)
				return
			}
			fmt.Fprint(conn, "HTTP/1.1 200 OK\r\n\r\nraw") // the body ends when the connection closes
		}), w, r)
	}))
	defer server.Close()
	client := server.Client()
	client.Timeout = require.Timeout
	response, err := client.Get(server.URL)
	require.NoError(t, err)
	defer response.Body.Close()
	if body, err := io.ReadAll(response.Body); err != nil || string(body) != "raw" {
		t.Errorf("got %q, %v", body, err)
	}
}
