// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package parity

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"k8s.io/client-go/rest"
)

// Target is a running server.
type Target struct {
	// Name identifies the server in the report.
	Name string
	// User returns the client configuration of a user.
	User func(name string, groups ...string) (*rest.Config, error)
	// Etcd is a client for the server's etcd, or nil if that is not accessible.
	Etcd *clientv3.Client
	// Kubectl is the path of kubectl, or "" if it is not installed.
	Kubectl string
	// Renaming is nil unless the server uses renamed API groups.
	Renaming *Renaming

	mu    sync.Mutex
	users map[string]*rest.Config
}

// comparedHeaders lists the response headers to compare, in the order in which they are recorded.
var comparedHeaders = []string{ //nolint:gochecknoglobals // a constant list
	"Content-Type", "Warning", "Retry-After", "Location", "Allow", "Www-Authenticate", "Content-Encoding", "Vary", "Cache-Control",
}

func (t *Target) send(ctx context.Context, r *preparedRequest) Response {
	ctx, cancel := context.WithTimeout(ctx, r.timeout)
	defer cancel()
	response, err := t.do(ctx, r)
	if err != nil {
		return Response{Failure: t.explainFailure(err)}
	}
	defer func() { _ = response.Body.Close() }()
	data, err := io.ReadAll(response.Body)
	if err != nil {
		return Response{Code: response.StatusCode, Failure: "truncated response: " + t.explainFailure(err)}
	}
	return t.parseResponse(response, data)
}

// explainFailure formats a request error without the server's address, which differs between servers.
func (t *Target) explainFailure(err error) string {
	if errors.Is(err, context.DeadlineExceeded) {
		return "timed out waiting for a response"
	}
	return t.withoutAddress()(err.Error())
}

func (t *Target) do(ctx context.Context, r *preparedRequest) (*http.Response, error) {
	config, err := t.config(r.user)
	if err != nil {
		return nil, err
	}
	client, err := rest.HTTPClientFor(config)
	if err != nil {
		return nil, err
	}
	var body io.Reader
	if r.body != nil {
		body = bytes.NewReader(t.Renaming.body(r.body))
	}
	request, err := http.NewRequestWithContext(ctx, r.method, config.Host+t.Renaming.text(r.path), body)
	if err != nil {
		return nil, err
	}
	request.Header = r.header.Clone()
	if strings.EqualFold(r.header.Get("Transfer-Encoding"), "chunked") {
		request.Header.Del("Transfer-Encoding")
		request.ContentLength = -1
	}
	// Redirects are compared, not followed.
	noFollow := *client
	noFollow.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	return noFollow.Do(request)
}

func (t *Target) parseResponse(response *http.Response, data []byte) Response {
	out := Response{Code: response.StatusCode, Header: headerLines(response.Header)}
	if response.Header.Get("Content-Encoding") == "gzip" {
		plain, err := gunzip(data)
		if err != nil {
			out.Failure = "invalid gzip body: " + err.Error()
			return out
		}
		data = plain
	}
	out.decode(response.Header.Get("Content-Type"), data)
	t.maskAddress(&out)
	return out
}

func headerLines(header http.Header) []string {
	var out []string
	for _, name := range comparedHeaders {
		for _, value := range header.Values(name) {
			out = append(out, name+": "+value)
		}
	}
	if header.Get("Etag") != "" {
		out = append(out, "Etag: <there>")
	}
	return out
}

func gunzip(data []byte) ([]byte, error) {
	reader, err := gzip.NewReader(bytes.NewReader(data))
	if err != nil {
		return nil, err
	}
	return io.ReadAll(reader)
}

// maskAddress restores the native API group names in a response, and masks the server's address.
func (t *Target) maskAddress(a *Response) {
	t.Renaming.restore(a)
	mask := t.withoutAddress()
	a.Text = mask(a.Text)
	for i := range a.Header {
		a.Header[i] = mask(a.Header[i])
	}
	for _, document := range a.Documents {
		document.walk(func(v *Value) { v.Text = mask(v.Text) })
	}
}

func (t *Target) withoutAddress() func(string) string {
	config, err := t.config(administrator)
	if err != nil {
		return func(s string) string { return s } // without a config, no request was sent, so there is nothing to mask
	}
	return strings.NewReplacer(config.Host[strings.LastIndex(config.Host, "/")+1:], "<address>").Replace
}

func (v *Value) walk(visit func(*Value)) {
	if v.Kind == Scalar {
		visit(v)
	}
	for _, m := range v.Members {
		m.Value.walk(visit)
	}
	for _, item := range v.Items {
		item.walk(visit)
	}
}

func (r *Response) decode(contentType string, data []byte) {
	media, parameters, _ := mime.ParseMediaType(contentType)
	if len(data) == 0 {
		r.Format = "none"
		return
	}
	var err error
	switch {
	case strings.HasSuffix(media, "json"):
		r.Format = "json"
		r.Documents, err = ParseJSON(data)
		if err == nil && len(r.Documents) == 1 && bytes.Contains(data, []byte("\n  \"")) {
			r.Format = "json, indented"
		}
	case strings.HasSuffix(media, "yaml"):
		r.Format = "yaml"
		r.Documents, err = parseYAML(data)
	case strings.HasSuffix(media, "cbor"), strings.HasSuffix(media, "cbor-seq"):
		r.Format = "cbor"
		r.Documents, err = decodeCBOR(data)
	case strings.Contains(media, "protobuf"):
		r.Format = "protobuf"
		r.Documents, err = decodeProtobuf(data, parameters["stream"] != "")
	default:
		r.Format, r.Text = "text", string(data)
	}
	if err != nil {
		r.Format, r.Documents, r.Text = "text", nil, string(data)
	}
}

type stream struct {
	name string // the watch's name in the scenario
	// The exchange field names the exchange that opened the watch. It is unique, whereas watch names can be reused.
	exchange  string
	bookmarks bool // the request set allowWatchBookmarks
	drained   bool // a step has read the stream to its end
	// These fields are nil in a dry run and if the server rejected the watch.
	stop   context.CancelFunc
	events chan *Value
	err    error // why the stream ended; valid once events is closed
}

func (s *stream) open(ctx context.Context, target *Target, r *preparedRequest) Response {
	ctx, cancel := context.WithCancel(ctx)
	response, err := target.do(ctx, r)
	if err != nil {
		cancel()
		return Response{Failure: target.explainFailure(err)}
	}
	if response.StatusCode != http.StatusOK {
		defer cancel()
		defer func() { _ = response.Body.Close() }()
		data, err := io.ReadAll(response.Body)
		if err != nil {
			return Response{Code: response.StatusCode, Failure: err.Error()}
		}
		return target.parseResponse(response, data)
	}
	s.stop, s.events = cancel, make(chan *Value, 1000)
	go s.read(ctx, response)
	return Response{Code: response.StatusCode, Header: headerLines(response.Header), Format: "none"}
}

func (s *stream) read(ctx context.Context, response *http.Response) {
	defer close(s.events)
	defer func() { _ = response.Body.Close() }()
	var body io.Reader = response.Body
	if response.Header.Get("Content-Encoding") == "gzip" {
		reader, err := gzip.NewReader(body)
		if err != nil {
			s.err = err
			return
		}
		body = reader
	}
	next := newEventDecoder(response.Header.Get("Content-Type"), body)
	for {
		event, err := next()
		if err != nil {
			if !errors.Is(err, io.EOF) && ctx.Err() == nil {
				s.err = err
			}
			return
		}
		select {
		case s.events <- event:
		case <-ctx.Done():
			return
		}
	}
}

func newEventDecoder(contentType string, body io.Reader) func() (*Value, error) {
	media, _, _ := mime.ParseMediaType(contentType)
	if strings.Contains(media, "protobuf") {
		return func() (*Value, error) { return readProtobufEvent(body) }
	}
	decoder := json.NewDecoder(body)
	decoder.UseNumber()
	return func() (*Value, error) { return readValue(decoder) }
}

func (p *player) events(scope *scope, step *Step) error {
	e := Exchange{Name: scope.display(step.Name), Request: fmt.Sprintf("%d events of %s", step.Count, step.Events), only: step.Only}
	if step.Count == 0 {
		e.Request = "events of " + step.Events + " until it ends"
	}
	at := slices.IndexFunc(p.watches, func(w *stream) bool { return w.name == step.Events })
	if at < 0 {
		return fmt.Errorf("there is no watch %s", step.Events)
	}
	w := p.watches[at]
	e.watch, e.bookmarks = w.exchange, w.bookmarks
	if p.target != nil {
		e.Response = w.take(p.ctx, step.Count)
		p.target.maskAddress(&e.Response)
	}
	p.out = append(p.out, e)
	return p.save(scope, step, e.Response)
}

// take waits for the given number of events. If count is 0, it waits for the end of the stream. Periodic bookmarks are returned
// but not counted.
func (s *stream) take(ctx context.Context, count int) Response {
	out := Response{Code: http.StatusOK, Format: "json"}
	if s.events == nil {
		out.Failure = "the watch was refused"
		return out
	}
	timeout := time.After(waitTimeout)
	for n := 0; count == 0 || n < count; {
		select {
		case event, ok := <-s.events:
			if !ok {
				s.drained = true
				if count > 0 || s.err != nil {
					out.Failure = fmt.Sprintf("the watch ended after %d events: %v", n, cmp.Or(s.err, io.EOF))
				}
				return out
			}
			out.Documents = append(out.Documents, event)
			if !s.bookmarks || !isLateBookmark(event) {
				n++
			}
		case <-timeout:
			out.Failure = fmt.Sprintf("after %s there were %d events", waitTimeout, n)
			return out
		case <-ctx.Done():
			out.Failure = ctx.Err().Error()
			return out
		}
	}
	return out
}

// close ends the selected watches and records a failure for each one that has unread events. Every scenario reads all events that
// kube-apiserver sends, so an unread event means that Pinnace sent an extra one.
func (p *player) close(wanted func(*stream) bool) error {
	if !slices.ContainsFunc(p.watches, wanted) {
		return nil
	}
	if err := p.pause(extraEventsWait); err != nil {
		return err
	}
	p.watches = slices.DeleteFunc(p.watches, func(w *stream) bool {
		if !wanted(w) {
			return false
		}
		p.out = append(p.out, Exchange{
			Name: w.exchange + ", the end", Request: "what " + w.name + " has left",
			Response: Response{Code: http.StatusOK, Format: "none", Failure: w.unconsumed()},
		})
		w.end()
		return true
	})
	return nil
}

func (s *stream) end() {
	if s.stop != nil {
		s.stop()
	}
}

// unconsumed describes what no step has read from the watch: remaining events, or the end of the stream. It returns "" if nothing
// is left.
func (s *stream) unconsumed() string {
	var left []string
	for {
		select {
		case event, ok := <-s.events:
			if ok {
				if !s.bookmarks || !isLateBookmark(event) {
					left = append(left, string(event.JSON()))
				}
				continue
			}
			if !s.drained {
				left = append(left, fmt.Sprintf("the end: %v", cmp.Or(s.err, io.EOF)))
			}
		default:
		}
		if len(left) == 0 {
			return ""
		}
		return "unconsumed watch events:\n" + strings.Join(left, "\n")
	}
}

func (t *Target) makeNamespace(ctx context.Context, name string) error {
	body := &Value{Kind: Object}
	for pointer, text := range map[string]string{"/apiVersion": "v1", "/kind": "Namespace", "/metadata/name": name} {
		if err := body.Set(pointer, Text(text)); err != nil {
			return err
		}
	}
	response := t.sendJSON(ctx, http.MethodPost, namespacePath, body)
	if !slices.Contains([]int{http.StatusCreated, http.StatusConflict}, response.Code) {
		return fmt.Errorf("%s: could not create namespace %s: %d %s %s", t.Name, name, response.Code, response.Failure, response.bodyText())
	}
	return nil
}

func (t *Target) sendJSON(ctx context.Context, method, path string, body *Value) Response {
	r := &preparedRequest{method: method, path: path, user: administrator, timeout: waitTimeout, header: http.Header{}}
	r.header.Set("Accept", "application/json")
	r.header.Set("User-Agent", "parity/1")
	if body != nil {
		r.body = body.JSON()
		contentType := "application/json"
		if method == http.MethodPatch {
			contentType = "application/merge-patch+json"
		}
		r.header.Set("Content-Type", contentType)
	}
	return t.send(ctx, r)
}

func (r *Response) bodyText() string {
	var parts []string
	for _, document := range r.Documents {
		parts = append(parts, document.Format())
	}
	return strings.Join(append(parts, r.Text), "\n")
}

// Clear deletes all CSRs, DaemonSets and ControllerRevisions, for scenarios that list or watch them cluster-wide.
func (t *Target) Clear(ctx context.Context) error {
	noFinalizers := &Value{Kind: Object}
	if err := noFinalizers.Set("/metadata/finalizers", &Value{Text: "null"}); err != nil {
		return err
	}
	for _, collection := range []string{csrPath, appsPath + "/daemonsets", appsPath + "/controllerrevisions"} {
		list, err := t.list(ctx, collection)
		if err != nil {
			return err
		}
		for _, item := range list.Field("items").list() {
			path := objectPath(collection, item)
			if item.At("metadata", "finalizers") != nil {
				t.sendJSON(ctx, http.MethodPatch, path, noFinalizers)
			}
			response := t.sendJSON(ctx, http.MethodDelete, path, nil)
			if response.Code != http.StatusOK && response.Code != http.StatusNotFound {
				return fmt.Errorf("%s: could not delete %s: %d %s", t.Name, path, response.Code, response.bodyText())
			}
		}
	}
	return nil
}

// list returns a collection after waiting for the server's watch cache to catch up. The wait can be long if an earlier scenario
// stored corrupt data.
func (t *Target) list(ctx context.Context, collection string) (*Value, error) {
	ctx, cancel := context.WithTimeout(ctx, waitTimeout)
	defer cancel()
	for path := collection; ; {
		response := t.sendJSON(ctx, http.MethodGet, path, nil)
		switch {
		case response.Code == http.StatusOK && path != collection:
			return response.Documents[0], nil
		case response.Code == http.StatusOK:
			version := response.Documents[0].At("metadata", "resourceVersion").orEmpty()
			path = collection + "?resourceVersionMatch=NotOlderThan&resourceVersion=" + version
			continue
		}
		select {
		case <-ctx.Done():
			return nil, fmt.Errorf("%s: could not list %s: %d %s %s", t.Name, path, response.Code, response.Failure, response.bodyText())
		case <-time.After(100 * time.Millisecond):
		}
	}
}

func (v *Value) list() []*Value {
	if v == nil {
		return nil
	}
	return v.Items
}
