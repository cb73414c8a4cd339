// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package parity

import (
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"go.yaml.in/yaml/v3"
	"k8s.io/client-go/rest"
)

// Exchange is a request and its response.
type Exchange struct {
	// Name is the step's name after variable substitution.
	Name string
	// Request is a one-line summary of the request.
	Request  string
	Response Response
	// The "only" field holds JSON pointers that select the parts of the body to compare. If it is empty, the whole body is
	// compared.
	only []string
	// The recorded field is true if the response was read from a recording. A recording contains only the compared parts of the
	// body.
	recorded bool
	// generateName is the metadata.generateName of the request body.
	generateName string
	// The watch field identifies the open watch that produced the events. It is empty if Response is a complete HTTP response.
	watch string
	// bookmarks is true if the request set allowWatchBookmarks.
	bookmarks bool
}

// Response is an HTTP response or the result of a script.
type Response struct {
	// Code is the status code, or the exit code.
	Code int
	// Header holds the compared headers as "Name: value" lines.
	Header []string
	// Format is the body's encoding: "none", "json", "json, indented", "yaml", "protobuf", "cbor" or "text".
	Format string
	// Documents holds the decoded body; a stream has several documents. Text holds a body that could not be decoded.
	Documents []*Value
	Text      string
	// Failure explains why no complete response was received.
	Failure string
	// onlyStored is true if the Renaming has removed the warning or the conditions of a DaemonSet that is not projected.
	onlyStored bool
}

const (
	// waitTimeout bounds a request, a script or the wait for watch events. It is long because only a failing scenario reaches it.
	waitTimeout = 2 * time.Minute
	// extraEventsWait is how long to wait for unexpected events before closing a watch.
	extraEventsWait = 250 * time.Millisecond
	administrator   = "admin"
)

type player struct {
	ctx      context.Context // nil in a dry run
	target   *Target         // nil in a dry run
	scenario *Scenario
	pace     time.Duration
	dir      string     // working directory for scripts
	watches  []*stream  // open watches, oldest first
	recorded []Exchange // of kube-apiserver, if there is a recording
	out      []Exchange
	written  map[string]string // by collection, the resource version of the last write that the watch cache may lack
}

// Play runs a scenario and returns its exchanges, not yet normalized. It returns an error if the scenario is invalid or
// its setup fails. A failed request is reported in its Exchange instead. The recorded exchanges tell which events to wait for.
func (c *Corpus) Play(ctx context.Context, s *Scenario, target *Target, recorded ...Exchange) (_ []Exchange, err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	p := &player{ctx: ctx, target: target, scenario: s, pace: c.Pace, recorded: recorded, written: map[string]string{}}
	scope := newScope(c.files, s)
	namespace := scope.values["ns"].plain()
	if err := target.makeNamespace(ctx, namespace); err != nil {
		return nil, err
	}
	if s.NeedsKubectl() || anyStep(s.Steps, func(s *Step) bool { return !s.Files.IsZero() }) {
		if p.dir, err = os.MkdirTemp("", "parity-"); err != nil {
			return nil, err
		}
		defer func() { err = errors.Join(err, removeAll(p.dir)) }()
	}
	defer func() {
		for _, w := range p.watches {
			w.end()
		}
	}()
	err = p.play(scope)
	return p.out, err
}

func (p *player) play(scope *scope) error {
	if err := p.steps(scope, p.scenario.Steps); err != nil {
		return err
	}
	return p.close(func(*stream) bool { return true })
}

// removeAll removes a directory, retrying because processes that use it may still be exiting.
func removeAll(dir string) error {
	for deadline := time.Now().Add(5 * time.Second); ; time.Sleep(50 * time.Millisecond) {
		if err := os.RemoveAll(dir); err == nil || time.Now().After(deadline) {
			return err
		}
	}
}

// dryRun runs a scenario without a server and returns its exchanges with empty responses.
func (c *Corpus) dryRun(s *Scenario) ([]Exchange, error) {
	p := &player{scenario: s}
	scope := newScope(c.files, s)
	scope.placeholders = map[string]bool{}
	err := p.play(scope)
	return p.out, err
}

func (c *Corpus) check(s *Scenario) error {
	exchanges, err := c.dryRun(s)
	if err != nil {
		return err
	}
	s.exchanges = len(exchanges)
	seen := map[string]bool{}
	for _, e := range exchanges {
		if seen[e.Name] {
			return fmt.Errorf("the name %q is used twice", e.Name)
		}
		seen[e.Name] = true
	}
	return nil
}

// Count returns the number of exchanges of a scenario.
func (c *Corpus) Count(s *Scenario) int { return s.exchanges }

func (p *player) steps(scope *scope, steps []*Step) error {
	for _, step := range steps {
		cases, err := scope.cases(step)
		if err != nil {
			return fmt.Errorf("%s: %w", step.Name, err)
		}
		for _, values := range cases {
			inner := scope.withVariables(values)
			if len(cases) == 1 {
				inner = scope
				maps.Copy(inner.values, values)
			}
			if err := p.step(inner, step); err != nil {
				return fmt.Errorf("%s: %w", cmp.Or(inner.display(step.Name), "step"), err)
			}
			// Variables saved inside the loop stay visible to later steps. Each has its value from the last iteration.
			for name := range scope.saved {
				if value, ok := inner.values[name]; ok {
					scope.values[name] = value
				}
			}
		}
	}
	return nil
}

func (p *player) step(scope *scope, step *Step) error {
	if p.target != nil && p.ctx.Err() != nil {
		return p.ctx.Err()
	}
	switch {
	case len(step.Steps) > 0:
		return p.steps(scope, step.Steps)
	case step.Do != "" && step.Together > 0:
		return p.sendConcurrently(scope, step)
	case step.Do != "":
		return p.sendOne(scope, step)
	case step.Events != "":
		return p.events(scope, step)
	case step.Close != "":
		return p.close(func(w *stream) bool { return w.name == step.Close })
	case step.Pause != nil:
		return p.pause(*step.Pause)
	case step.Run != "":
		return p.run(scope, step)
	case step.Etcd != nil:
		return p.etcd(scope, step)
	default:
		return p.writeFiles(scope, &step.Files)
	}
}

func (p *player) pause(d time.Duration) error {
	if p.target == nil {
		return nil
	}
	select {
	case <-p.ctx.Done():
		return p.ctx.Err()
	case <-time.After(d):
		return nil
	}
}

func (p *player) sendOne(scope *scope, step *Step) error {
	if err := p.pause(p.pace); err != nil {
		return err
	}
	r, err := p.request(scope, step)
	if err != nil {
		return err
	}
	e := Exchange{Name: scope.display(step.Name), Request: r.summary, only: step.Only, generateName: r.generateName, bookmarks: r.bookmarks()}
	if p.target != nil {
		p.awaitCache(r)
	}
	switch {
	case step.Watch != "":
		w := &stream{name: step.Watch, exchange: e.Name, bookmarks: e.bookmarks}
		if err := p.close(func(open *stream) bool { return open.name == w.name }); err != nil {
			return err
		}
		p.watches = append(p.watches, w)
		if p.target != nil {
			e.Response = w.open(p.ctx, p.target, r)
		}
	case step.Until != nil:
		if e.Response, err = p.poll(scope, r, step.Until); err != nil {
			return err
		}
		p.recordWrite(r, e.Response)
	case p.target != nil:
		e.Response = p.sendAwaitingEvents(e.Name, r)
		p.recordWrite(r, e.Response)
	}
	// A request without a name only waits for its condition.
	if step.Name != "" {
		p.out = append(p.out, e)
	}
	return p.save(scope, step, e.Response)
}

// sendConcurrently sends several copies of a request at once. It sorts the responses, because any copy may win the race.
func (p *player) sendConcurrently(scope *scope, step *Step) error {
	requests := make([]*preparedRequest, step.Together)
	for i := range requests {
		var err error
		if requests[i], err = p.request(scope.withVariables(map[string]*Value{"copy": Text(fmt.Sprint(i + 1))}), step); err != nil {
			return err
		}
	}
	responses := make([]Response, step.Together)
	var wait sync.WaitGroup
	for i, r := range requests {
		if p.target != nil {
			wait.Go(func() { responses[i] = p.target.send(p.ctx, r) })
		}
	}
	wait.Wait()
	slices.SortStableFunc(responses, func(a, b Response) int {
		return cmp.Or(cmp.Compare(a.Code, b.Code), cmp.Compare(a.Failure, b.Failure))
	})
	for i, response := range responses {
		name := fmt.Sprintf("%s, answer %d of %d", scope.display(step.Name), i+1, step.Together)
		p.out = append(p.out, Exchange{Name: name, Request: requests[step.Together-1].summary, Response: response, only: step.Only})
	}
	return nil
}

func (p *player) save(scope *scope, step *Step, response Response) error {
	for i := 0; i+1 < len(step.Save.Content); i += 2 {
		name, pointer := step.Save.Content[i].Value, step.Save.Content[i+1].Value
		scope.saved[name] = true
		if p.target == nil {
			scope.placeholders[name] = true
			continue
		}
		if len(response.Documents) == 0 {
			return fmt.Errorf("nothing to save from response %d %s%s", response.Code, response.Text, response.Failure)
		}
		value, err := response.Documents[0].Get(pointer)
		if err != nil {
			return err
		}
		if value == nil {
			return fmt.Errorf("%s not found in response %d: %s", pointer, response.Code, response.Documents[0].JSON())
		}
		scope.values[name] = value.Copy()
	}
	return nil
}

// preparedRequest is a request with all variables substituted.
type preparedRequest struct {
	summary, method, path, user string
	generateName                string
	header                      http.Header
	body                        []byte
	timeout                     time.Duration
}

// bookmarks reports whether the request sets allowWatchBookmarks. It parses the value in the same way as apimachinery's
// Convert_Slice_string_To_bool.
func (r *preparedRequest) bookmarks() bool {
	_, query, _ := strings.Cut(r.path, "?")
	// Ignore the error, because ParseQuery still returns the valid parameters.
	values, _ := url.ParseQuery(query)
	asked := values["allowWatchBookmarks"]
	return len(asked) > 0 && asked[0] != "0" && !strings.EqualFold(asked[0], "false")
}

var mediaTypes = map[string]string{ //nolint:gochecknoglobals // a constant table
	"json":         "application/json",
	"yaml":         "application/yaml",
	"protobuf":     "application/vnd.kubernetes.protobuf",
	"cbor":         "application/cbor",
	"table":        "application/json;as=Table;v=v1;g=meta.k8s.io",
	"partial":      "application/json;as=PartialObjectMetadata;v=v1;g=meta.k8s.io",
	"partial-list": "application/json;as=PartialObjectMetadataList;v=v1;g=meta.k8s.io",
	"merge":        "application/merge-patch+json",
	"strategic":    "application/strategic-merge-patch+json",
	"json-patch":   "application/json-patch+json",
	"apply":        "application/apply-patch+yaml",
	"apply-cbor":   "application/apply-patch+cbor",
}

func mediaType(name string) string { return cmp.Or(mediaTypes[name], name) }

func (p *player) request(scope *scope, step *Step) (*preparedRequest, error) {
	expanded, err := scope.expand(step.Do, false)
	if err != nil {
		return nil, err
	}
	r := &preparedRequest{user: cmp.Or(step.As, administrator), header: http.Header{}, timeout: waitTimeout}
	if step.Timeout != nil {
		r.timeout = *step.Timeout
	}
	r.method, r.path, _ = strings.Cut(expanded, " ")
	if r.user, err = scope.expand(r.user, false); err != nil {
		return nil, err
	}
	query, shownQuery, err := scope.query(&step.Query)
	if err != nil {
		return nil, err
	}
	r.path = appendQuery(r.path, query)
	r.summary = appendQuery(scope.display(step.Do), shownQuery)
	if err := r.setBody(scope, step); err != nil {
		return nil, err
	}
	return r, r.setHeader(scope, step)
}

func appendQuery(path, query string) string {
	if query == "" {
		return path
	}
	if strings.Contains(path, "?") {
		return path + "&" + query
	}
	return path + "?" + query
}

// query returns two encodings of the query parameters. The first is sent to the server. The second is for display, and does not
// expand variables that were saved from responses.
func (s *scope) query(node *yaml.Node) (sent, summary string, err error) {
	if node.IsZero() {
		return "", "", nil
	}
	raw, err := fromYAML(node)
	if err != nil {
		return "", "", err
	}
	resolved, err := s.resolve(raw)
	if err != nil {
		return "", "", err
	}
	var parts, shownParts []string
	for i, m := range resolved.Members {
		values, templates := []*Value{m.Value}, []*Value{raw.Members[i].Value}
		if m.Value.Kind == List {
			values, templates = m.Value.Items, raw.Members[i].Value.Items
		}
		for j, value := range values {
			parts = append(parts, url.QueryEscape(m.Key)+"="+url.QueryEscape(value.plain()))
			template := value
			if j < len(templates) {
				template = templates[j]
			}
			shownParts = append(shownParts, m.Key+"="+s.display(template.plain()))
		}
	}
	return strings.Join(parts, "&"), strings.Join(shownParts, "&"), nil
}

func (r *preparedRequest) setHeader(scope *scope, step *Step) error {
	r.header.Set("User-Agent", "parity/1")
	r.header.Set("Accept-Encoding", "identity")
	for name, value := range map[string]*string{"Accept": step.Accept, "Content-Type": step.Type} {
		text := "json"
		if name == "Content-Type" && r.body == nil {
			text = ""
		}
		if value != nil {
			var err error
			if text, err = scope.expand(*value, false); err != nil {
				return err
			}
		}
		if text == "" {
			// A nil value suppresses the header, including net/http's default for it.
			r.header[name] = nil
			continue
		}
		r.header.Set(name, mediaType(text))
	}
	for i := 0; i+1 < len(step.Headers.Content); i += 2 {
		name, node := step.Headers.Content[i].Value, step.Headers.Content[i+1]
		r.header.Del(name)
		nodes := []*yaml.Node{node}
		if node.Kind == yaml.SequenceNode {
			nodes = node.Content
		}
		for _, n := range nodes {
			text, err := scope.expand(n.Value, false)
			if err != nil {
				return err
			}
			r.header.Add(name, text)
		}
	}
	return nil
}

func (r *preparedRequest) setBody(scope *scope, step *Step) error {
	switch {
	case step.Raw != nil:
		text, err := scope.expand(*step.Raw, true)
		r.body = []byte(text)
		return err
	case step.Raw64 != nil:
		text, err := scope.expand(*step.Raw64, false)
		if err != nil {
			return err
		}
		r.body, err = base64.StdEncoding.DecodeString(text)
		return err
	case step.Body.IsZero():
		return nil
	}
	body, err := scope.body(&step.Body)
	if err != nil {
		return err
	}
	r.generateName = body.At("metadata", "generateName").orEmpty()
	kind := "json"
	if step.Type != nil {
		if kind, err = scope.expand(*step.Type, false); err != nil {
			return err
		}
	}
	if scope.placeholders != nil {
		r.body = body.JSON()
		return nil
	}
	r.body, err = encodeBody(body, mediaType(kind))
	return err
}

func (p *player) writeFiles(scope *scope, node *yaml.Node) error {
	for i := 0; i+1 < len(node.Content); i += 2 {
		name, content := node.Content[i].Value, node.Content[i+1]
		text, err := scope.content(content)
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		if p.target == nil {
			continue
		}
		path := filepath.Join(p.dir, filepath.Clean("/"+name))
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			return err
		}
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			return err
		}
	}
	return nil
}

// content renders a YAML scalar as text, and any other node as a JSON body, which is also valid YAML.
func (s *scope) content(node *yaml.Node) (string, error) {
	if node.Kind == yaml.ScalarNode {
		return s.expand(node.Value, true)
	}
	body, err := s.body(node)
	if err != nil {
		return "", err
	}
	return body.Format() + "\n", nil
}

func (t *Target) config(user string) (*rest.Config, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if config, ok := t.users[user]; ok {
		return config, nil
	}
	var config *rest.Config
	var err error
	switch user {
	case administrator:
		config, err = t.User(administrator, "system:masters")
	case "anonymous":
		if config, err = t.User(administrator, "system:masters"); err == nil {
			config = rest.AnonymousClientConfig(config)
		}
	default:
		config, err = t.User(user)
	}
	if err != nil {
		return nil, err
	}
	if t.users == nil {
		t.users = map[string]*rest.Config{}
	}
	t.users[user] = config
	return config, nil
}
