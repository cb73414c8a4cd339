// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package handlers

import (
	"bufio"
	"context"
	"errors"
	"net"
	"net/http"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/apiserver/pkg/endpoints/filters"
	"k8s.io/apiserver/pkg/endpoints/handlers/responsewriters"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/streaming/pkg/httpstream"
)

// lastWriteTimeout is how long a client may take to read the rest of a stream whose context is done.
const lastWriteTimeout = time.Second

// NewStream returns a subresource that calls method for each GET request, and lets the returned handler write the response.
func NewStream[T Object, Options runtime.Object](parent Parent[T], method func(context.Context, T, Options) (http.Handler, error)) rest.Storage {
	return NewStreamWith(parent, method, StreamOptions{})
}

// StreamOptions holds the options of a +pinnace:stream marker.
type StreamOptions struct {
	// Methods are the HTTP methods to serve. The default is GET.
	Methods []string
	// Subpath, if set, is the JSON name of the option that gets the rest of the URL's path.
	Subpath string
}

// NewStreamWith is like NewStream, for a stream with other methods or a subpath.
func NewStreamWith[T Object, Options runtime.Object](
	parent Parent[T], method func(context.Context, T, Options) (http.Handler, error), options StreamOptions,
) rest.Storage {
	if len(options.Methods) == 0 {
		options.Methods = []string{http.MethodGet}
	}
	return &stream[T, Options]{parent: parent, method: method, options: options}
}

type stream[T Object, Options runtime.Object] struct {
	parent  Parent[T]
	method  func(context.Context, T, Options) (http.Handler, error)
	options StreamOptions
}

// New implements rest.Storage.
func (*stream[T, Options]) New() runtime.Object { return newObject[Options]() }

// Destroy implements rest.Storage. The parent owns the store.
func (*stream[T, Options]) Destroy() {}

// ConnectMethods implements rest.Connecter.
func (s *stream[T, Options]) ConnectMethods() []string { return s.options.Methods }

// NewConnectOptions implements rest.Connecter.
func (s *stream[T, Options]) NewConnectOptions() (runtime.Object, bool, string) {
	return s.New(), s.options.Subpath != "", s.options.Subpath
}

// Connect implements rest.Connecter. Admission has already run.
func (s *stream[T, Options]) Connect(ctx context.Context, name string, options runtime.Object, responder rest.Responder) (http.Handler, error) {
	// A proxy that joins the subpath to a URL would leave that URL's directory.
	if info, ok := request.RequestInfoFrom(ctx); ok && slices.Contains(info.Parts, "..") {
		return nil, apierrors.NewBadRequest(`the path must not contain ".."`)
	}
	obj, err := s.parent.get(ctx, name)
	if err != nil {
		return nil, err
	}
	if err := s.parent.validate(ctx, name, options); err != nil {
		return nil, err
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		handler, err := s.open(ctx, r, obj, options.(Options))
		if err != nil {
			responder.Error(err)
			return
		}
		serveStream(handler, w, r.WithContext(ctx))
	}), nil
}

// open calls the stream's method, if the user may send this request.
func (s *stream[T, Options]) open(ctx context.Context, r *http.Request, obj T, options Options) (http.Handler, error) {
	if httpstream.IsUpgradeRequest(r) || r.Header.Get("Upgrade") != "" {
		if err := s.authorizeUpgrade(ctx); err != nil {
			return nil, err
		}
	}
	return call(ctx, func() (http.Handler, error) {
		handler, err := s.method(ctx, obj, options)
		if handler == nil && err == nil {
			err = errors.New("the stream's method returned neither a handler nor an error")
		}
		return handler, err
	})
}

// authorizeUpgrade requires the verb create, as pods/exec does. A WebSocket starts with GET, but then carries the client's input.
func (s *stream[T, Options]) authorizeUpgrade(ctx context.Context) error {
	requested, err := filters.GetAuthorizerAttributes(ctx)
	if err != nil || requested.GetVerb() == "create" {
		return err
	}
	if s.parent.Authorizer == nil {
		return apierrors.NewInternalError(errors.New(`the generated code cannot authorize an upgrade; run "go generate ./..." and rebuild`))
	}
	attributes := creation{requested}
	decision, reason, err := s.parent.Authorizer.Authorize(ctx, attributes)
	switch {
	case decision == authorizer.DecisionAllow:
		return nil
	case err != nil:
		return apierrors.NewInternalError(err)
	}
	return responsewriters.ForbiddenStatusError(attributes, strings.TrimSuffix("upgrading the connection needs this permission; "+reason, "; "))
}

type creation struct{ authorizer.Attributes }

func (creation) GetVerb() string  { return "create" }
func (creation) IsReadOnly() bool { return false }

// serveStream runs handler, and makes its writes fail once the request's context is done, even if it does not watch the context.
func serveStream(handler http.Handler, w http.ResponseWriter, r *http.Request) {
	ctx, cancel := context.WithCancel(r.Context())
	defer cancel()
	controller := http.NewResponseController(w)
	if r.ContentLength != 0 {
		_ = controller.EnableFullDuplex() // HTTP/1 would otherwise discard the body at the first write
	}
	interrupted := make(chan struct{})
	stop := context.AfterFunc(ctx, func() {
		defer close(interrupted)
		_ = controller.SetWriteDeadline(time.Now().Add(lastWriteTimeout)) // fails only if the connection is gone
		if r.ContentLength != 0 {
			_ = controller.SetReadDeadline(time.Now()) // ends a read of the body
		}
	})
	defer func() {
		if !stop() {
			<-interrupted // w must not be used after this function returns
		}
	}()
	handler.ServeHTTP(&streamWriter{ResponseWriter: w, ctx: ctx, controller: controller}, r.WithContext(ctx))
}

// streamWriter sends each write to the client at once.
type streamWriter struct {
	http.ResponseWriter
	ctx        context.Context
	controller *http.ResponseController
}

func (w *streamWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// setContentType keeps net/http from guessing a type from the first bytes, which could make a browser run a log line as HTML.
func (w *streamWriter) setContentType() {
	if header := w.Header(); header.Get("Content-Type") == "" {
		header.Set("Content-Type", "text/plain; charset=utf-8")
		header.Set("X-Content-Type-Options", "nosniff")
	}
}

func (w *streamWriter) Flush() {
	w.setContentType()
	_ = w.controller.Flush() // the next Write reports the error
}

func (w *streamWriter) WriteHeader(code int) {
	w.setContentType()
	w.ResponseWriter.WriteHeader(code)
	if code >= http.StatusOK {
		w.Flush()
	}
}

func (w *streamWriter) Write(data []byte) (int, error) {
	if err := w.ctx.Err(); err != nil {
		return 0, err
	}
	w.setContentType()
	n, err := w.ResponseWriter.Write(data)
	if err != nil {
		return n, err
	}
	return n, w.controller.Flush()
}

// Hijack supports protocol upgrades, such as WebSocket. net/http does not close a hijacked connection at shutdown.
func (w *streamWriter) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	conn, buffered, err := w.controller.Hijack()
	if err == nil {
		context.AfterFunc(w.ctx, func() { conn.Close() })
	}
	return conn, buffered, err
}
