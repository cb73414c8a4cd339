// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package clients runs a script with client-go's clients and records a transcript. Equivalent servers produce the
// same transcript.
package clients

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/yaml"
)

// waitTimeout is long because only a failing script reaches it.
const waitTimeout = 2 * time.Minute

type script struct {
	config    *rest.Config
	namespace string
	out       strings.Builder
	uids      map[string]string
	watches   watchRecorder
}

// Run runs the script. config must have full permissions, and the namespace must be empty. Cluster-scoped objects are
// named with the namespace as a prefix, and a successful run deletes everything that it created. Expected API errors go
// in the transcript; the returned error names the step that could not continue.
func Run(ctx context.Context, config *rest.Config, namespace string) (transcript string, err error) {
	s := &script{config: rest.CopyConfig(config), namespace: namespace, uids: map[string]string{}}
	s.config.UserAgent = "clients"
	s.config.QPS = -1
	s.config.Wrap(func(next http.RoundTripper) http.RoundTripper {
		return roundTripper(func(r *http.Request) (*http.Response, error) {
			s.watches.note(r)
			return next.RoundTrip(r)
		})
	})
	for _, part := range []struct {
		name string
		play func(context.Context) error
	}{
		{"discovery", s.discovery},
		{"typed clients with JSON", func(ctx context.Context) error { return s.typed(ctx, runtime.ContentTypeJSON) }},
		{"typed clients with protobuf", func(ctx context.Context) error { return s.typed(ctx, runtime.ContentTypeProtobuf) }},
		{"retries on conflict", s.conflictRetries},
		{"informers of DaemonSets", s.daemonSetInformer},
		{"informers of CertificateSigningRequests", s.requestInformer},
		{"pages and waits", s.paginatedLists},
		{"the dynamic client", s.dynamic},
		{"the metadata client", s.metadata},
		{"the certificate manager", s.certificateManager},
	} {
		s.logf("== %s", part.name)
		if err := part.play(ctx); err != nil {
			return s.out.String(), fmt.Errorf("%s: %w", part.name, err)
		}
	}
	return s.out.String(), nil
}

func (s *script) logf(format string, args ...any) {
	s.out.WriteString(s.masked(fmt.Sprintf(format, args...)) + "\n")
}

func (s *script) logResult(what string, object any, err error) {
	if err != nil {
		s.logf("%s: %s", what, describe(err))
		return
	}
	if object == nil {
		s.logf("%s: no error", what)
		return
	}
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(object)
	if err != nil {
		s.logf("%s: %v", what, err)
		return
	}
	normalize(content)
	text, err := yaml.Marshal(content)
	if err != nil {
		s.logf("%s: %v", what, err)
		return
	}
	s.logf("%s:\n  %s", what, strings.ReplaceAll(strings.TrimSpace(string(text)), "\n", "\n  "))
}

func describe(err error) string {
	var status apierrors.APIStatus
	if !errors.As(err, &status) {
		return "error: " + err.Error()
	}
	var text strings.Builder
	fmt.Fprintf(&text, "refused: %d %s: %s", status.Status().Code, status.Status().Reason, status.Status().Message)
	if details := status.Status().Details; details != nil {
		for _, cause := range details.Causes {
			fmt.Fprintf(&text, "\n  %s %s: %s", cause.Type, cause.Field, cause.Message)
		}
	}
	return text.String()
}

var (
	uidForm         = regexp.MustCompile(`[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}`)
	timeForm        = regexp.MustCompile(`\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z`)
	versionForm     = regexp.MustCompile(`resourceVersion: "\d+"`)
	fingerprintForm = regexp.MustCompile(`X509SHA256=[0-9a-f]{64}`)
)

// The masked method replaces the values that legitimately differ between servers.
func (s *script) masked(text string) string {
	text = strings.ReplaceAll(text, s.namespace, "<namespace>")
	text = timeForm.ReplaceAllString(text, "<time>")
	text = versionForm.ReplaceAllString(text, "resourceVersion: <version>")
	text = fingerprintForm.ReplaceAllString(text, "X509SHA256=<fingerprint>")
	return uidForm.ReplaceAllStringFunc(text, func(uid string) string {
		if s.uids[uid] == "" {
			s.uids[uid] = fmt.Sprintf("<uid %d>", len(s.uids)+1)
		}
		return s.uids[uid]
	})
}

// normalize masks the CSR, certificate, continue token and generated name in an object or list. It also sorts managedFields,
// ignoring their timestamps, because two writes fall within the same second in some runs but not in others.
func normalize(object map[string]any) {
	items, _ := object["items"].([]any)
	for _, item := range items {
		if o, ok := item.(map[string]any); ok {
			normalize(o)
		}
	}
	for _, path := range [][]string{{"spec", "request"}, {"status", "certificate"}, {"metadata", "continue"}} {
		if text, found, err := unstructured.NestedString(object, path...); found && err == nil && text != "" {
			_ = unstructured.SetNestedField(object, "<"+path[1]+">", path...) // cannot fail: the field exists
		}
	}
	if prefix, _, _ := unstructured.NestedString(object, "metadata", "generateName"); prefix != "" {
		_ = unstructured.SetNestedField(object, prefix+"<generated>", "metadata", "name") // cannot fail: metadata exists
	}
	metadata, _ := object["metadata"].(map[string]any)
	entries, _ := metadata["managedFields"].([]any)
	slices.SortStableFunc(entries, func(a, b any) int { return strings.Compare(entryKey(a), entryKey(b)) })
}

func entryKey(entry any) string {
	fields, _ := entry.(map[string]any)
	return fmt.Sprint(fields["operation"], fields["manager"], fields["subresource"])
}

type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

// watchRecorder records the types of request that informers send: list, watch, or watch with initial events.
type watchRecorder struct {
	mu   sync.Mutex
	seen map[string]bool
}

func (w *watchRecorder) note(r *http.Request) {
	query := r.URL.Query()
	if r.Method != http.MethodGet || (query.Get("watch") == "" && query.Get("limit") == "" && query.Get("resourceVersion") == "") {
		return
	}
	how := "lists"
	if query.Get("watch") != "" {
		how = "watches"
	}
	if query.Get("sendInitialEvents") == "true" {
		how = "watches with initial events"
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.seen == nil {
		w.seen = map[string]bool{}
	}
	w.seen[how] = true
}

func (w *watchRecorder) reset() map[string]bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	out := w.seen
	w.seen = nil
	return out
}
