// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package apimachinery

import (
	"fmt"
	"io"
	"maps"
	"net/http"
	"path"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

// TestGenerateName checks that a generated name is up to 58 characters of the prefix plus five random ones.
func TestGenerateName(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		create := func(name, generateName string) ts.Response {
			object := s.object(name)
			object["metadata"].(map[string]any)["generateName"] = generateName
			return ts.Send(t, ts.Request{Method: http.MethodPost, Path: s.root, Body: object})
		}
		for base, length := range map[string]int{"a-": 7, "a": 6, strings.Repeat("x", 57): 62, strings.Repeat("x", 58): 63, strings.Repeat("x", 59): 63, strings.Repeat("x", 100): 63} {
			a := create("", base)
			name := a.Text("metadata.name")
			if a.Code != http.StatusCreated || len(name) != length || !strings.HasPrefix(name, base[:length-5]) || a.Text("metadata.generateName") != base {
				t.Errorf("%s: got %d %s", base, a.Code, a.Raw)
			}
			if tail := name[max(0, len(name)-5):]; strings.Trim(tail, "bcdfghjklmnpqrstvwxz2456789") != "" {
				t.Errorf("%s: the name ends in %s, want a random five-character suffix", base, tail)
			}
		}
		name := ts.UniqueName("o")
		if a := create(name, "a-"); a.Text("metadata.name") != name || a.Text("metadata.generateName") != "a-" {
			t.Errorf("explicit name: %s", a.Raw)
		}
		want := ts.StatusSummary{Code: 409, Reason: "AlreadyExists", Message: s.qualified() + ` "` + name + `" already exists`}
		if diff := cmp.Diff(want, create(name, "").Status()); diff != "" {
			t.Errorf("existing name (-want +got):\n%s", diff)
		}
		want = ts.StatusSummary{Code: 422, Reason: "Invalid", Message: s.kind + "." + s.group + ` "" is invalid: metadata.name: Required value: name or generateName is required`}
		if diff := cmp.Diff(want, create("", "").Status()); diff != "" {
			t.Errorf("no name at all (-want +got):\n%s", diff)
		}
		if s.kind == "DaemonSet" {
			for _, base := range []string{strings.Repeat("x", 300), "Bad_"} {
				if a := create("", base); a.Code != 422 || (!cmp.Equal(a.Causes(), []string{"metadata.generateName", "metadata.name"}) && !cmp.Equal(a.Causes(), []string{"metadata.generateName"})) {
					t.Errorf("%.10s: got %d %s", base, a.Code, a.Raw)
				}
			}
		} else if a := create("", "Node CSR_"); a.Code != http.StatusCreated || len(a.Text("metadata.name")) != 14 {
			t.Errorf("generateName that is not a DNS name: got %d %s, want 201", a.Code, a.Raw)
		}
	})
}

func TestCreateSystemFields(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		object := s.object(ts.UniqueName("o"))
		maps.Copy(object["metadata"].(map[string]any), map[string]any{
			"uid": "mine", "creationTimestamp": "2001-01-01T00:00:00Z", "deletionTimestamp": "2001-01-01T00:00:00Z",
			"deletionGracePeriodSeconds": 7, "generation": 55, "selfLink": "/x",
		})
		a := ts.MustSend(t, ts.Request{Method: http.MethodPost, Path: s.root, Body: object}, http.StatusCreated)
		if uid := a.Text("metadata.uid"); uid == "mine" || len(uid) != 36 {
			t.Errorf("uid = %s", uid)
		}
		if created, err := time.Parse(time.RFC3339, a.Text("metadata.creationTimestamp")); err != nil || time.Since(created).Abs() > time.Hour {
			t.Errorf("creationTimestamp = %s", a.Text("metadata.creationTimestamp"))
		}
		for _, field := range []string{"deletionTimestamp", "deletionGracePeriodSeconds", "selfLink"} {
			if got := a.Field("metadata." + field); got != nil {
				t.Errorf("%s = %v", field, got)
			}
		}
		want := map[bool]any{true: 1.0, false: 55.0}[s.hasGeneration()]
		if got := a.Field("metadata.generation"); got != want {
			t.Errorf("generation = %v, want %v", got, want)
		}
		object["metadata"].(map[string]any)["resourceVersion"] = "1"
		refused := ts.Send(t, ts.Request{Method: http.MethodPost, Path: s.root, Body: object})
		if diff := cmp.Diff(ts.StatusSummary{Code: 500, Reason: "", Message: "resourceVersion should not be set on objects to be created"}, refused.Status()); diff != "" {
			t.Errorf("with a resourceVersion (-want +got):\n%s", diff)
		}
	})
}

func TestReplace(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		for _, subresource := range append([]string{""}, s.subresources...) {
			before := s.new(t)
			name := before.Text("metadata.name")
			uid := before.Text("metadata.uid")
			title := s.qualified() + ` "` + name + `"`
			otherNamespace := patched
			if s.namespace != "" {
				otherNamespace = badPatch("the namespace of the provided object does not match the namespace sent on the request")
			}
			modified := ts.StatusSummary{Code: 409, Reason: "Conflict", Message: `Operation cannot be fulfilled on ` + title + `: the object has been modified; please apply your changes to the latest version and try again`}
			cases := map[string]struct {
				change map[string]any
				want   ts.StatusSummary
			}{
				"nothing changed":       {nil, patched},
				"no version":            {map[string]any{"resourceVersion": nil}, patched},
				"an empty version":      {map[string]any{"resourceVersion": ""}, patched},
				"version 0":             {map[string]any{"resourceVersion": "0"}, patched},
				"an old version":        {map[string]any{"resourceVersion": "1"}, modified},
				"a future version":      {map[string]any{"resourceVersion": tooLarge}, modified},
				"a non-numeric version": {map[string]any{"resourceVersion": "abc"}, ts.StatusSummary{Code: 500, Reason: "", Message: `strconv.ParseUint: parsing "abc": invalid syntax`}},
				"another uid": {map[string]any{"uid": "nope"}, ts.StatusSummary{Code: 409, Reason: "Conflict", Message: `Operation cannot be fulfilled on ` + title + `: StorageError: invalid object, Code: 4, Key: /` +
					path.Join(s.resource, s.namespace, name) + `, ResourceVersion: 0, AdditionalErrorMsg: Precondition failed: UID in precondition: nope, UID in object meta: ` + uid}},
				"no uid or creationTimestamp": {map[string]any{"uid": nil, "creationTimestamp": nil}, patched},
				"another creationTimestamp":   {map[string]any{"creationTimestamp": "2001-01-01T00:00:00Z"}, patched},
				"a deletionTimestamp":         {map[string]any{"deletionTimestamp": "2001-01-01T00:00:00Z"}, ts.StatusSummary{Code: 422, Reason: "Invalid", Message: s.kind + "." + s.group + ` "` + name + `" is invalid: metadata.deletionTimestamp: Invalid value: "2001-01-01T00:00:00Z": field is immutable`}},
				"another name":                {map[string]any{"name": "zz"}, badPatch(`the name of the object (zz) does not match the name on the URL (` + name + `)`)},
				"no name":                     {map[string]any{"name": nil}, badPatch(`the name of the object (` + name + ` based on URL) was undeterminable: name must be provided`)},
				"another namespace":           {map[string]any{"namespace": "zz"}, otherNamespace},
				"no namespace":                {map[string]any{"namespace": nil}, patched},
			}
			for caseName, tc := range cases {
				object := labeledCopy(t, before)
				for key, value := range tc.change {
					if value == nil {
						delete(object["metadata"].(map[string]any), key)
					} else {
						object["metadata"].(map[string]any)[key] = value
					}
				}
				a := ts.Send(t, ts.Request{Method: http.MethodPut, Path: ts.WithQuery(strings.TrimSuffix(s.path(name, subresource), "/"), "dryRun=All"), Body: object})
				got := ts.StatusSummary{Code: a.Code}
				if a.Code != http.StatusOK {
					got = a.Status()
				} else if a.Text("metadata.uid") != uid || a.Field("metadata.deletionTimestamp") != nil {
					t.Errorf("%s at %q: got %s", caseName, subresource, a.Raw)
				}
				if diff := cmp.Diff(tc.want, got); diff != "" {
					t.Errorf("%s at %q (-want +got):\n%s", caseName, subresource, diff)
				}
			}
			missing := s.object("missing")
			got := ts.Send(t, ts.Request{Method: http.MethodPut, Path: strings.TrimSuffix(s.path("missing", subresource), "/"), Body: missing}).Status()
			if diff := cmp.Diff(ts.StatusSummary{Code: 404, Reason: "NotFound", Message: s.qualified() + ` "missing" not found`}, got); diff != "" {
				t.Errorf("missing object at %q (-want +got):\n%s", subresource, diff)
			}
		}
	})
}

// If a patch removes apiVersion, the object is decoded as the internal version, which has different fields.
func TestPatchedVersion(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		name := s.new(t).Text("metadata.name")
		for _, change := range []struct{ contentType, patch string }{
			{ts.MergePatch, `{"apiVersion":null}`}, {ts.MergePatch, `{"apiVersion":""}`}, {ts.JSONPatch, `[{"op":"remove","path":"/apiVersion"}]`},
		} {
			got := ts.Send(t, ts.Patch(change.contentType, strings.TrimSuffix(s.path(name, ""), "/"), change.patch)).Status()
			if diff := cmp.Diff(badPatch(`the name of the object (`+name+` based on URL) was undeterminable: name must be provided`), got); diff != "" {
				t.Errorf("%s (-want +got):\n%s", change.patch, diff)
			}
		}
	})
}

// labeledCopy returns a copy of the response's object with the label written=yes added. The caller may modify the copy.
func labeledCopy(t *testing.T, a ts.Response) map[string]any {
	t.Helper()
	object, ok := labelWritten(fixture{}, a).(map[string]any)
	if !ok {
		t.Fatalf("no object: %s", a.Raw)
	}
	return object
}

func TestMethods(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		name := s.new(t).Text("metadata.name")
		refused := ts.StatusSummary{Code: 405, Reason: "MethodNotAllowed", Message: "the server does not allow this method on the requested resource"}
		cases := map[string][]string{
			s.root:       {http.MethodPut, http.MethodPatch, http.MethodOptions},
			s.path(name): {http.MethodPost, http.MethodOptions},
			watchPath(s): {http.MethodPost, http.MethodPut, http.MethodPatch, http.MethodDelete, http.MethodOptions},
		}
		for _, subresource := range s.subresources {
			cases[s.path(name, subresource)] = []string{http.MethodPost, http.MethodDelete, http.MethodOptions}
		}
		for url, methods := range cases {
			for _, method := range methods {
				a := ts.Send(t, ts.Request{Method: method, Path: url, Body: s.object(name), ContentType: map[bool]string{true: ts.MergePatch}[method == http.MethodPatch]})
				if diff := cmp.Diff(refused, a.Status()); diff != "" {
					t.Errorf("%s %s (-want +got):\n%s", method, url, diff)
				}
			}
			head := ts.Send(t, ts.Request{Method: http.MethodHead, Path: url})
			if head.Code != http.StatusMethodNotAllowed {
				t.Errorf("HEAD %s: got %d", url, head.Code)
			}
		}
		for _, url := range []string{s.path(name, "scale"), s.path(name, "nope"), s.path(name, "status", "more")} {
			a := ts.Send(t, ts.Request{Method: http.MethodGet, Path: url})
			if diff := cmp.Diff(ts.StatusSummary{Code: 404, Reason: "NotFound", Message: "the server could not find the requested resource"}, a.Status()); diff != "" {
				t.Errorf("GET %s (-want +got):\n%s", url, diff)
			}
		}
		if s.namespace != "" {
			// The all-namespaces collection is read-only.
			for _, method := range []string{http.MethodPost, http.MethodDelete, http.MethodPut} {
				a := ts.Send(t, ts.Request{Method: method, Path: "/apis/apps/v1/daemonsets", Body: s.object(name)})
				if diff := cmp.Diff(refused, a.Status()); diff != "" {
					t.Errorf("%s of all namespaces (-want +got):\n%s", method, diff)
				}
			}
		}
	})
}

// large returns a DaemonSet with n extra bytes of arguments.
func large(s fixture, name string, n int) map[string]any {
	object := s.object(name)
	object["spec"] = map[string]any{
		"selector": s.spec["selector"],
		"template": map[string]any{
			"metadata": map[string]any{"labels": map[string]any{"app": "x"}},
			"spec":     map[string]any{"containers": []any{map[string]any{"name": "c", "image": "img:1", "args": []string{strings.Repeat("x", n)}}}},
		},
	}
	return object
}

// TestSizeLimits covers the 1.5 MiB etcd limit, the 3 MiB request limit and the limit on annotations.
func TestSizeLimits(t *testing.T) {
	t.Parallel()
	s := daemonSetFixture(t)
	name := s.new(t).Text("metadata.name")
	tooLarge := ts.StatusSummary{Code: 500, Reason: "", Message: "etcdserver: request is too large"}
	tooLong := ts.StatusSummary{Code: 413, Reason: "RequestEntityTooLarge", Message: "Request entity too large: limit is 3145728"}
	patch := func(n int) string {
		return `{"spec":{"template":{"spec":{"containers":[{"name":"c","image":"img:1","args":["` + strings.Repeat("x", n) + `"]}]}}}}`
	}
	// The server adds an annotation of its own, which does not count toward the size limit.
	annotations := func(n int) map[string]any {
		object := s.object(ts.UniqueName("o"))
		object["metadata"].(map[string]any)["annotations"] = map[string]any{"a": strings.Repeat("x", n-len("a"))}
		return object
	}
	cases := map[string]struct {
		call ts.Request
		want ts.StatusSummary
	}{
		"1.4 MB":                 {ts.Request{Method: http.MethodPost, Path: s.root, Body: large(s, ts.UniqueName("o"), 1400000)}, ts.StatusSummary{Code: 201}},
		"1.6 MB":                 {ts.Request{Method: http.MethodPost, Path: s.root, Body: large(s, ts.UniqueName("o"), 1600000)}, tooLarge},
		"3.2 MB":                 {ts.Request{Method: http.MethodPost, Path: s.root, Body: large(s, ts.UniqueName("o"), 3200000)}, tooLong},
		"replace by 1.6 MB":      {ts.Request{Method: http.MethodPut, Path: s.path(name), Body: large(s, name, 1600000)}, tooLarge},
		"replace by 3.2 MB":      {ts.Request{Method: http.MethodPut, Path: s.path(name), Body: large(s, name, 3200000)}, tooLong},
		"status of 3.2 MB":       {ts.Request{Method: http.MethodPut, Path: s.path(name, "status"), Body: large(s, name, 3200000)}, tooLong},
		"merge 1.6 MB":           {ts.Request{Method: http.MethodPatch, ContentType: ts.MergePatch, Path: s.path(name), Body: patch(1600000)}, tooLarge},
		"merge 3.2 MB":           {ts.Request{Method: http.MethodPatch, ContentType: ts.MergePatch, Path: s.path(name), Body: patch(3200000)}, tooLong},
		"delete 3.2 MB":          {ts.Request{Method: http.MethodDelete, Path: s.path(name), Body: `{"dryRun":["` + strings.Repeat("x", 3200000) + `"]}`}, tooLong},
		"exactly 3 MiB":          {ts.Request{Method: http.MethodPost, Path: s.root, Body: "{}" + strings.Repeat(" ", 3<<20-2)}, ts.StatusSummary{Code: 422, Reason: "Invalid"}},
		"a byte more":            {ts.Request{Method: http.MethodPost, Path: s.root, Body: "{}" + strings.Repeat(" ", 3<<20-1)}, tooLong},
		"annotations of 256 KiB": {ts.Request{Method: http.MethodPost, Path: s.root, Body: annotations(256 << 10)}, ts.StatusSummary{Code: 201}},
		"annotations one byte over the limit": {ts.Request{Method: http.MethodPost, Path: s.root, Body: annotations(256<<10 + 1)},
			ts.StatusSummary{Code: 422, Reason: "Invalid", Message: `metadata.annotations: Too long: may not be more than 262144 bytes`}},
	}
	for caseName, tc := range cases {
		t.Run(caseName, func(t *testing.T) {
			t.Parallel()
			a := ts.Send(t, tc.call)
			got := a.Status()
			switch {
			case tc.want.Message == "":
				got.Message = ""
			case tc.want.Code == 422:
				_, got.Message, _ = strings.Cut(got.Message, " is invalid: ")
			}
			if a.Code < 300 {
				got = ts.StatusSummary{Code: a.Code}
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
	t.Run("without Content-Length", func(t *testing.T) {
		t.Parallel()
		if got := sendChunked(t, s.root, strings.Repeat(" ", 3200000)); got != http.StatusRequestEntityTooLarge {
			t.Errorf("got %d", got)
		}
		if got := sendChunked(t, s.root, asYAML(t, s.object(ts.UniqueName("o")))); got != http.StatusCreated {
			t.Errorf("small body: got %d", got)
		}
	})
}

func sendChunked(t *testing.T, path, body string) int {
	t.Helper()
	client, err := rest.HTTPClientFor(ts.Config())
	require.NoError(t, err)
	request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, ts.Config().Host+path, io.MultiReader(strings.NewReader(body)))
	require.NoError(t, err)
	if request.ContentLength > 0 {
		t.Fatal("the request has a Content-Length, want a body of unknown length")
	}
	request.Header.Set("Content-Type", ts.ContentYAML)
	response, err := client.Do(request)
	require.NoError(t, err)
	_ = response.Body.Close()
	return response.StatusCode
}

// TestInvalidText checks that invalid UTF-8 is replaced where possible and never breaks a list.
func TestInvalidText(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		body := func(name, annotation string) string {
			object := s.object(name)
			object["metadata"].(map[string]any)["annotations"] = map[string]any{"a": "TEXT"}
			data, err := jsonOf(object)
			require.NoError(t, err)
			return strings.Replace(data, "TEXT", annotation, 1)
		}
		for sent, stored := range map[string]string{"x\xff\xfey": "x\ufffd\ufffdy", `x\u0000y`: "x\x00y", `x\ud800y`: "x\ufffdy", `\ud83d\ude00`: "😀", "\xe2\x82": "\ufffd\ufffd"} {
			for _, mode := range []string{"", "fieldValidation=Strict"} {
				name := ts.UniqueName("o")
				a := ts.MustSend(t, ts.Request{Method: http.MethodPost, Path: ts.WithQuery(s.root, mode), Body: body(name, sent)}, http.StatusCreated)
				for what, got := range map[string]ts.Response{"answered": a, "stored": s.get(t, name)} {
					if got := got.Text("metadata.annotations.a"); got != stored {
						t.Errorf("%q %s: %s %q, want %q", sent, mode, what, got, stored)
					}
				}
			}
		}
		for _, accept := range []string{ts.ContentJSON, protobufType, ts.ContentYAML} {
			ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: s.listPath(), Accept: accept}, http.StatusOK)
		}
	})
}

func TestLabelsAndAnnotations(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		for what, tc := range map[string]struct {
			metadata map[string]any
			field    string
		}{
			"a label's name":          {map[string]any{"labels": map[string]any{"-a": "b"}}, "metadata.labels"},
			"a label's value":         {map[string]any{"labels": map[string]any{"a": "b c"}}, "metadata.labels"},
			"a label's length":        {map[string]any{"labels": map[string]any{"a": strings.Repeat("b", 64)}}, "metadata.labels"},
			"an annotation's name":    {map[string]any{"annotations": map[string]any{"a/b/c": "d"}}, "metadata.annotations"},
			"a finalizer":             {map[string]any{"finalizers": []any{"x y"}}, "metadata.finalizers"},
			"an owner without a name": {map[string]any{"ownerReferences": []any{map[string]any{"apiVersion": "v1", "kind": "Node", "uid": "u"}}}, "metadata.ownerReferences[0].name"},
		} {
			object := s.object(ts.UniqueName("o"))
			maps.Copy(object["metadata"].(map[string]any), tc.metadata)
			a := ts.Send(t, ts.Request{Method: http.MethodPost, Path: s.root, Body: object})
			if causes := a.Causes(); a.Code != 422 || len(causes) == 0 || causes[0] != tc.field {
				t.Errorf("%s: got %d %s", what, a.Code, a.Raw)
			}
		}
		owner := map[string]any{"apiVersion": "v1", "kind": "Node", "name": "n", "uid": "u-1"}
		object := s.object(ts.UniqueName("o"))
		object["metadata"].(map[string]any)["ownerReferences"] = []any{owner, owner}
		a := ts.MustSend(t, ts.Request{Method: http.MethodPost, Path: s.root, Body: object}, http.StatusCreated)
		want := []string{`.metadata.ownerReferences contains duplicate entries; API server dedups owner references in 1.20+, and may reject such requests as early as 1.24; ` +
			`please fix your requests; duplicate UID(s) observed: u-1`}
		if diff := cmp.Diff(want, a.Warnings()); diff != "" {
			t.Errorf("an owner twice (-want +got):\n%s", diff)
		}
		if diff := cmp.Diff([]any{owner}, a.Field("metadata.ownerReferences")); diff != "" {
			t.Errorf("an owner twice (-want +got):\n%s", diff)
		}
	})
}

func TestConcurrentWrites(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		before := s.new(t)
		name := before.Text("metadata.name")
		const writers = 8
		// sendConcurrently sends one request per writer and counts the status codes.
		sendConcurrently := func(request func(i int) ts.Request) map[int]int {
			var calls []ts.Request
			for i := range writers {
				calls = append(calls, request(i))
			}
			count := map[int]int{}
			for _, a := range ts.SendConcurrently(t, calls...) {
				count[a.Code]++
			}
			return count
		}
		replaced := sendConcurrently(func(i int) ts.Request {
			object := labeledCopy(t, before)
			object["metadata"].(map[string]any)["labels"].(map[string]any)["writer"] = fmt.Sprint(i)
			return ts.Request{Method: http.MethodPut, Path: s.path(name), Body: object}
		})
		if diff := cmp.Diff(map[int]int{200: 1, 409: writers - 1}, replaced); diff != "" {
			t.Errorf("replacements (-want +got):\n%s", diff)
		}
		// The server retries patches that have no resourceVersion, so none is lost.
		patched := sendConcurrently(func(i int) ts.Request {
			return ts.Request{Method: http.MethodPatch, ContentType: ts.MergePatch, Path: s.path(name), Body: fmt.Sprintf(`{"metadata":{"labels":{"p%d":"yes"}}}`, i)}
		})
		if diff := cmp.Diff(map[int]int{200: writers}, patched); diff != "" {
			t.Errorf("patches (-want +got):\n%s", diff)
		}
		labels, _ := s.get(t, name).Field("metadata.labels").(map[string]any)
		for i := range writers {
			if labels[fmt.Sprintf("p%d", i)] != "yes" {
				t.Errorf("patch %d was lost: %v", i, labels)
			}
		}
	})
}
