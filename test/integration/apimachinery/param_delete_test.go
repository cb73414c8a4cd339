// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package apimachinery

import (
	"fmt"
	"net/http"
	"path"
	"testing"

	"github.com/google/go-cmp/cmp"

	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

// outcome is the state of an object after a delete request.
type outcome struct {
	Code int
	// Gone is set if the object no longer exists. Otherwise the remaining fields describe it.
	Gone bool
	// Terminating is set if the object has a deletionTimestamp and a deletionGracePeriodSeconds of 0.
	Terminating bool
	Finalizers  []any
	// GenerationDelta is the increase in the generation, for kinds that have one.
	GenerationDelta float64
}

var (
	outcomeDeleted  = outcome{Code: 200, Gone: true}
	outcomeOrphaned = outcome{Code: 200, Terminating: true, Finalizers: []any{"orphan"}, GenerationDelta: 1}
	outcomeWaiting  = outcome{Code: 200, Terminating: true, Finalizers: []any{"foregroundDeletion"}, GenerationDelta: 1}
)

func (s fixture) outcomeOf(t *testing.T, deletion ts.Response, before ts.Response) outcome {
	t.Helper()
	out := outcome{Code: deletion.Code}
	a := ts.Send(t, ts.Request{Method: http.MethodGet, Path: s.path(before.Text("metadata.name"))})
	out.Gone = a.Code == http.StatusNotFound
	if out.Gone {
		return out
	}
	out.Terminating = a.Text("metadata.deletionTimestamp") != ""
	if grace := a.Field("metadata.deletionGracePeriodSeconds"); out.Terminating && grace != 0.0 {
		t.Errorf("deletionGracePeriodSeconds = %v, want 0", grace)
	}
	out.Finalizers, _ = a.Field("metadata.finalizers").([]any)
	if generation, ok := before.Field("metadata.generation").(float64); ok {
		after, _ := a.Field("metadata.generation").(float64)
		out.GenerationDelta = after - generation
	} else if a.Field("metadata.generation") != nil {
		t.Errorf("the delete set metadata.generation on an object that had none")
	}
	return out
}

func (s fixture) hasGeneration() bool { return s.kind == "DaemonSet" }

// TestParamDelete covers gracePeriodSeconds, propagationPolicy and orphanDependents in the query and the body, for objects and
// collections. By default, deletion is immediate and cascades.
func TestParamDelete(t *testing.T) {
	t.Parallel()
	cases := map[string]struct {
		query string
		body  any
		want  outcome
	}{
		"nothing said":                     {want: outcomeDeleted},
		"Background":                       {query: "propagationPolicy=Background", want: outcomeDeleted},
		"Foreground":                       {query: "propagationPolicy=Foreground", want: outcomeWaiting},
		"Orphan":                           {query: "propagationPolicy=Orphan", want: outcomeOrphaned},
		"the first of two policies counts": {query: "propagationPolicy=Orphan&propagationPolicy=Foreground", want: outcomeOrphaned},
		"orphanDependents=true":            {query: "orphanDependents=true", want: outcomeOrphaned},
		"orphanDependents=false":           {query: "orphanDependents=false", want: outcomeDeleted},
		"0 is false":                       {query: "orphanDependents=0", want: outcomeDeleted},
		"a non-boolean value means true":   {query: "orphanDependents=maybe", want: outcomeOrphaned},
		"an empty value means true":        {query: "orphanDependents=", want: outcomeOrphaned},
		"no grace":                         {query: "gracePeriodSeconds=0", want: outcomeDeleted},
		"a grace period, which these kinds ignore": {query: "gracePeriodSeconds=30", want: outcomeDeleted},
		"negative grace":                      {query: "gracePeriodSeconds=-1", want: outcomeDeleted},
		"a grace period with a policy":        {query: "gracePeriodSeconds=30&propagationPolicy=Foreground", want: outcomeWaiting},
		"preconditions can't be in a query":   {query: "preconditions=x&preconditions.uid=nope", want: outcomeDeleted},
		"an empty uid is no precondition":     {query: "uid=", want: outcomeDeleted},
		"an unknown parameter":                {query: "cascade=foreground", want: outcomeDeleted},
		"Background in the body":              {body: `{"propagationPolicy":"Background"}`, want: outcomeDeleted},
		"Foreground in the body":              {body: `{"propagationPolicy":"Foreground"}`, want: outcomeWaiting},
		"Orphan in the body":                  {body: `{"apiVersion":"v1","kind":"DeleteOptions","propagationPolicy":"Orphan"}`, want: outcomeOrphaned},
		"orphanDependents in the body":        {body: `{"orphanDependents":true}`, want: outcomeOrphaned},
		"not orphanDependents in the body":    {body: `{"orphanDependents":false}`, want: outcomeDeleted},
		"a grace period in the body":          {body: `{"gracePeriodSeconds":30}`, want: outcomeDeleted},
		"a negative grace period in the body": {body: `{"gracePeriodSeconds":-1}`, want: outcomeDeleted},
		"nulls in the body":                   {body: `{"gracePeriodSeconds":null,"propagationPolicy":null,"orphanDependents":null,"dryRun":null}`, want: outcomeDeleted},
		"an empty body":                       {body: ``, query: "propagationPolicy=Orphan", want: outcomeOrphaned},
		"the body overrides the query":        {body: `{}`, query: "propagationPolicy=Orphan", want: outcomeDeleted},
		"the body overrides an invalid query": {body: `{"propagationPolicy":"Orphan"}`, query: "propagationPolicy=Bogus&gracePeriodSeconds=x&orphanDependents=true", want: outcomeOrphaned},
		"different options in body and query": {body: `{"propagationPolicy":"Foreground"}`, query: "orphanDependents=true", want: outcomeWaiting},
		"options of group meta.k8s.io":        {body: `{"apiVersion":"meta.k8s.io/v1","kind":"DeleteOptions","propagationPolicy":"Orphan"}`, want: outcomeOrphaned},
		"an unknown version of the body":      {body: `{"apiVersion":"v9","kind":"DeleteOptions"}`, want: outcomeDeleted},
		"an unknown field in the body":        {body: `{"bogus":1,"propagationPolicy":"Orphan"}`, want: outcomeOrphaned},
	}
	forEachKind(t, func(t *testing.T, s fixture) {
		forEachOperation(t, s.deletes(), func(t *testing.T, o operation) {
			for caseName, tc := range cases {
				t.Run(caseName, func(t *testing.T) {
					t.Parallel()
					c, _, before := o.prepare(t, s)
					c.Path, c.Body = ts.WithQuery(c.Path, tc.query), tc.body
					a := ts.Send(t, c)
					want := tc.want
					if !s.hasGeneration() {
						want.GenerationDelta = 0
					}
					if diff := cmp.Diff(want, s.outcomeOf(t, a, before)); diff != "" {
						t.Errorf("(-want +got):\n%s\n%s", diff, a.Raw)
					}
					checkDeleteResponse(t, s, o, a, before, want)
				})
			}
		})
	})
}

// checkDeleteResponse checks the body of a delete response: the object if it still exists, a Status if it was removed, or the
// list of deleted items for a collection.
func checkDeleteResponse(t *testing.T, s fixture, o operation, a, before ts.Response, want outcome) {
	t.Helper()
	name, uid := before.Text("metadata.name"), before.Text("metadata.uid")
	switch {
	case o.collection:
		if got := a.Text("kind"); got != s.kind+"List" {
			t.Errorf("got a %s, want a list", got)
		}
		if diff := cmp.Diff([]string{name}, a.Names()); diff != "" {
			t.Errorf("items (-want +got):\n%s", diff)
		}
	case want.Gone:
		status := map[string]any{"kind": "Status", "apiVersion": "v1", "metadata": map[string]any{}, "status": "Success",
			"details": map[string]any{"name": name, "group": s.group, "kind": s.resource, "uid": uid}}
		if diff := cmp.Diff(status, a.Object); diff != "" {
			t.Errorf("response (-want +got):\n%s", diff)
		}
	default:
		if diff := cmp.Diff(s.get(t, name).Object, a.Object); diff != "" {
			t.Errorf("response (-stored +got):\n%s", diff)
		}
	}
}

func TestParamDeleteInvalid(t *testing.T) {
	t.Parallel()
	const (
		unknownPolicy = `propagationPolicy: Unsupported value: %q: supported values: "Foreground", "Background", "Orphan", "nil"`
		both          = `propagationPolicy: Invalid value: %q: orphanDependents and deletionPropagation cannot be both set`
	)
	invalid := func(message string, arguments ...any) ts.StatusSummary {
		return ts.StatusSummary{Code: 422, Reason: "Invalid", Message: `DeleteOptions.meta.k8s.io "" is invalid: ` + fmt.Sprintf(message, arguments...)}
	}
	bad := func(message string) ts.StatusSummary {
		return ts.StatusSummary{Code: 400, Reason: "BadRequest", Message: message}
	}
	const object = `json: cannot unmarshal `
	cases := map[string]struct {
		query, contentType string
		body               any
		want               ts.StatusSummary
	}{
		"no such policy":                            {query: "propagationPolicy=Bogus", want: invalid(unknownPolicy, "Bogus")},
		"a policy in lower case":                    {query: "propagationPolicy=orphan", want: invalid(unknownPolicy, "orphan")},
		"an empty policy":                           {query: "propagationPolicy=", want: invalid(unknownPolicy, "")},
		"a policy with orphanDependents=true":       {query: "propagationPolicy=Orphan&orphanDependents=true", want: invalid(both, "Orphan")},
		"a policy with orphanDependents=false":      {query: "propagationPolicy=Background&orphanDependents=false", want: invalid(both, "Background")},
		"a non-numeric grace period":                {query: "gracePeriodSeconds=abc", want: bad(`strconv.ParseInt: parsing "abc": invalid syntax`)},
		"an empty grace period":                     {query: "gracePeriodSeconds=", want: bad(`strconv.ParseInt: parsing "": invalid syntax`)},
		"a fractional grace period":                 {query: "gracePeriodSeconds=1.5", want: bad(`strconv.ParseInt: parsing "1.5": invalid syntax`)},
		"a grace period that overflows":             {query: "gracePeriodSeconds=9223372036854775808", want: bad(`strconv.ParseInt: parsing "9223372036854775808": value out of range`)},
		"no such policy in the body":                {body: `{"propagationPolicy":"Bogus"}`, want: invalid(unknownPolicy, "Bogus")},
		"an empty policy in the body":               {body: `{"propagationPolicy":""}`, want: invalid(unknownPolicy, "")},
		"a policy and orphanDependents in the body": {body: `{"propagationPolicy":"Orphan","orphanDependents":true}`, want: invalid(both, "Orphan")},
		"a non-numeric grace period in the body":    {body: `{"gracePeriodSeconds":"30"}`, want: bad(object + `string into Go struct field DeleteOptions.gracePeriodSeconds of type int64`)},
		"a body that is an array":                   {body: `[]`, want: bad(`couldn't get version/kind; json parse error: json: cannot unmarshal array into Go value of type struct { APIVersion string "json:\"apiVersion,omitempty\""; Kind string "json:\"kind,omitempty\"" }`)},
		"a body of garbage":                         {body: `not json`, want: bad(`couldn't get version/kind; json parse error: invalid character 'o' in literal null (expecting 'u')`)},
		"a body of an unknown kind":                 {body: `{"apiVersion":"v9","kind":"Frob"}`, want: bad(`no kind "Frob" is registered for version "v9" in scheme "pkg/runtime/scheme.go:111"`)},
		"a body of another kind":                    {body: `{"apiVersion":"v1","kind":"Status"}`, want: bad(`converting (v1.Status) to (v1.DeleteOptions): unknown conversion`)},
		"a body in an unknown format":               {contentType: "text/plain", body: `{}`, want: ts.StatusSummary{Code: 415, Reason: "UnsupportedMediaType", Message: `the body of the request was in an unknown format - accepted media types include: application/json, application/yaml, application/vnd.kubernetes.protobuf`}},
		"several errors":                            {query: "propagationPolicy=Bogus&orphanDependents=true&dryRun=x", want: invalid(`[`+both+`, `+unknownPolicy+`, dryRun: Unsupported value: ["x"]: supported values: "All"]`, "Bogus", "Bogus")},
		"unsafe deletion with a grace period":       {query: ignoreReadErrors + "&gracePeriodSeconds=0", want: invalid(readErrorsWith, "gracePeriodSeconds")},
		"unsafe deletion with a policy":             {query: ignoreReadErrors + "&propagationPolicy=Orphan", want: invalid(readErrorsWith, "propagationPolicy")},
		"unsafe deletion with orphanDependents":     {query: ignoreReadErrors + "&orphanDependents=false", want: invalid(readErrorsWith, "orphanDependents")},
		"unsafe deletion with preconditions":        {body: `{"ignoreStoreReadErrorWithClusterBreakingPotential":true,"preconditions":{"uid":"x"}}`, want: invalid(readErrorsWith, "preconditions")},
		"the first of two policies is unknown":      {query: "propagationPolicy=Bogus&propagationPolicy=Orphan", want: invalid(unknownPolicy, "Bogus")},
	}
	forEachKind(t, func(t *testing.T, s fixture) {
		forEachOperation(t, s.deletes(), func(t *testing.T, o operation) {
			for caseName, tc := range cases {
				t.Run(caseName, func(t *testing.T) {
					t.Parallel()
					c, _, before := o.prepare(t, s)
					c.Path, c.Body, c.ContentType = ts.WithQuery(c.Path, tc.query), tc.body, tc.contentType
					a := ts.Send(t, c)
					if diff := cmp.Diff(tc.want, a.Status()); diff != "" {
						t.Errorf("(-want +got):\n%s", diff)
					}
					if diff := cmp.Diff(outcome{Code: tc.want.Code}, s.outcomeOf(t, a, before)); diff != "" {
						t.Errorf("(-want +got):\n%s", diff)
					}
				})
			}
		})
	})
}

const (
	ignoreReadErrors = "ignoreStoreReadErrorWithClusterBreakingPotential=true"
	readErrorsWith   = `ignoreStoreReadErrorWithClusterBreakingPotential: Invalid value: true: cannot be set together with .%s`
)

// TestParamIgnoreStoreReadError checks that ignoreStoreReadErrorWithClusterBreakingPotential does not delete readable objects and
// is not allowed for collections.
func TestParamIgnoreStoreReadError(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		name := s.new(t).Text("metadata.name")
		key := path.Join(s.resource, s.namespace, name)
		decodable := ts.StatusSummary{Code: 409, Reason: "Conflict", Message: `Operation cannot be fulfilled on ` + s.qualified() + ` "` + name + `": StorageError: invalid object, ` +
			`Code: 4, Key: /registry/` + key + `, ResourceVersion: 0, AdditionalErrorMsg: unsafe deletion is not allowed because the object is decodable from storage`}
		cases := map[string]struct {
			call ts.Request
			want ts.StatusSummary
		}{
			"an object that can be read": {
				call: ts.Request{Path: ts.WithQuery(s.path(name), ignoreReadErrors)},
				want: decodable,
			},
			"in the body": {
				call: ts.Request{Path: s.path(name), Body: `{"ignoreStoreReadErrorWithClusterBreakingPotential":true}`},
				want: decodable,
			},
			"a dry run": {
				call: ts.Request{Path: ts.WithQuery(s.path(name), ignoreReadErrors, "dryRun=All")},
				want: decodable,
			},
			"no such object": {
				call: ts.Request{Path: ts.WithQuery(s.path("missing"), ignoreReadErrors)},
				want: ts.StatusSummary{Code: 404, Reason: "NotFound", Message: s.qualified() + ` "missing" not found`},
			},
			"a collection": {
				call: ts.Request{Path: s.listPath(ignoreReadErrors)},
				want: ts.StatusSummary{Code: 422, Reason: "Invalid", Message: `DeleteOptions.meta.k8s.io "" is invalid: ignoreStoreReadErrorWithClusterBreakingPotential: ` +
					`Invalid value: true: is not allowed with DELETECOLLECTION, try again after removing the option`},
			},
		}
		for caseName, tc := range cases {
			t.Run(caseName, func(t *testing.T) {
				tc.call.Method = http.MethodDelete
				if diff := cmp.Diff(tc.want, ts.Send(t, tc.call).Status()); diff != "" {
					t.Errorf("(-want +got):\n%s", diff)
				}
				if !s.exists(t, name) {
					t.Fatal("the object was deleted")
				}
			})
		}
		// Setting the option to false is the same as omitting it.
		ts.MustSend(t, ts.Request{Method: http.MethodDelete, Path: ts.WithQuery(s.path(name), "ignoreStoreReadErrorWithClusterBreakingPotential=false&gracePeriodSeconds=1")}, http.StatusOK)
		if s.exists(t, name) {
			t.Error("the object was not deleted")
		}
	})
}

func TestParamPreconditions(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		forEachOperation(t, s.deletes(), func(t *testing.T, o operation) {
			conflict := func(uid, version string) map[string]any {
				return map[string]any{"preconditions": map[string]any{"uid": uid, "resourceVersion": version}}
			}
			c, name, before := o.prepare(t, s)
			uid, version := before.Text("metadata.uid"), before.Text("metadata.resourceVersion")
			prefix := "Operation cannot be fulfilled on " + s.kind + "." + s.group + ` "` + name + `": `
			for want, body := range map[string]any{
				`the UID in the precondition (nope) does not match the UID in record (` + uid + `). The object might have been deleted and then recreated`:        conflict("nope", version),
				`the ResourceVersion in the precondition (1) does not match the ResourceVersion in record (` + version + `). The object might have been modified`: conflict(uid, "1"),
				`the ResourceVersion in the precondition () does not match the ResourceVersion in record (` + version + `). The object might have been modified`:  conflict(uid, ""),
			} {
				c.Body = body
				a := ts.Send(t, c)
				if diff := cmp.Diff(ts.StatusSummary{Code: 409, Reason: "Conflict", Message: prefix + want}, a.Status()); diff != "" {
					t.Errorf("(-want +got):\n%s", diff)
				}
				if diff := cmp.Diff(outcome{Code: 409}, s.outcomeOf(t, a, before)); diff != "" {
					t.Errorf("(-want +got):\n%s", diff)
				}
			}
			c.Body = conflict(uid, version)
			c.Path = ts.WithQuery(c.Path, "uid=nope")
			if diff := cmp.Diff(outcomeDeleted, s.outcomeOf(t, ts.Send(t, c), before)); diff != "" {
				t.Errorf("matching preconditions (-want +got):\n%s", diff)
			}
		})
	})
}

// TestParamPreconditionsInQuery checks that both preconditions work as query parameters, and that for a collection the
// resourceVersion applies to every object.
func TestParamPreconditionsInQuery(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		forEachOperation(t, s.deletes(), func(t *testing.T, o operation) {
			c, name, before := o.prepare(t, s)
			path, uid, version := c.Path, before.Text("metadata.uid"), before.Text("metadata.resourceVersion")
			prefix := "Operation cannot be fulfilled on " + s.kind + "." + s.group + ` "` + name + `": `
			for query, message := range map[string]string{
				"uid=nope":          `the UID in the precondition (nope) does not match the UID in record (` + uid + `). The object might have been deleted and then recreated`,
				"resourceVersion=0": `the ResourceVersion in the precondition (0) does not match the ResourceVersion in record (` + version + `). The object might have been modified`,
			} {
				c.Path = ts.WithQuery(path, query)
				if diff := cmp.Diff(ts.StatusSummary{Code: 409, Reason: "Conflict", Message: prefix + message}, ts.Send(t, c).Status()); diff != "" {
					t.Errorf("%s (-want +got):\n%s", query, diff)
				}
			}
			c.Path = ts.WithQuery(path, "uid="+uid, "resourceVersion="+version)
			if diff := cmp.Diff(outcomeDeleted, s.outcomeOf(t, ts.Send(t, c), before)); diff != "" {
				t.Errorf("matching preconditions (-want +got):\n%s", diff)
			}
		})
	})
}

func (s fixture) createWithFinalizer(t *testing.T) ts.Response {
	t.Helper()
	object := s.object(ts.UniqueName("o"))
	object["metadata"].(map[string]any)["finalizers"] = []string{"a.io/b"}
	return ts.MustSend(t, ts.Request{Method: http.MethodPost, Path: s.root, Body: object}, http.StatusCreated)
}

// merge sends a merge patch and returns the response, whatever its status code.
func (s fixture) merge(t *testing.T, name, body string) ts.Response {
	t.Helper()
	return ts.Send(t, ts.Request{Method: http.MethodPatch, ContentType: ts.MergePatch, Path: s.path(name), Body: body})
}

// TestParamDeleteWithFinalizer checks that an object remains until its last finalizer is removed, and that repeating the delete
// changes nothing.
func TestParamDeleteWithFinalizer(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		want := outcome{Terminating: true, Finalizers: []any{"a.io/b"}, GenerationDelta: 1}
		if !s.hasGeneration() {
			want.GenerationDelta = 0
		}
		for query, code := range map[string]int{"": 200, "gracePeriodSeconds=0": 200, "propagationPolicy=Background": 200, "orphanDependents=false": 202} {
			before := s.createWithFinalizer(t)
			name := before.Text("metadata.name")
			a := ts.Send(t, ts.Request{Method: http.MethodDelete, Path: ts.WithQuery(s.path(name), query)})
			want.Code = code
			if diff := cmp.Diff(want, s.outcomeOf(t, a, before)); diff != "" {
				t.Errorf("%s (-want +got):\n%s", query, diff)
			}
			terminating := s.get(t, name)
			again := ts.Send(t, ts.Request{Method: http.MethodDelete, Path: ts.WithQuery(s.path(name), query)})
			if diff := cmp.Diff(terminating.Object, again.Object); again.Code != code || diff != "" {
				t.Errorf("%s again: %d (-before +after):\n%s", query, again.Code, diff)
			}
			last := s.merge(t, name, `{"metadata":{"finalizers":null}}`)
			if last.Code != http.StatusOK || last.Text("metadata.name") != name || s.exists(t, name) {
				t.Errorf("%s: still exists after its last finalizer was removed: %s", query, last.Raw)
			}
		}
	})
}

// TestParamDeletePolicyChanges checks that a delete with a new propagation policy replaces the previous policy's finalizer.
func TestParamDeletePolicyChanges(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		name := s.createWithFinalizer(t).Text("metadata.name")
		for _, step := range []struct {
			query      string
			finalizers []any
		}{
			{"propagationPolicy=Foreground", []any{"a.io/b", "foregroundDeletion"}},
			{"propagationPolicy=Orphan", []any{"a.io/b", "orphan"}},
			{"propagationPolicy=Foreground", []any{"a.io/b", "foregroundDeletion"}},
			{"", []any{"a.io/b", "foregroundDeletion"}},
			{"propagationPolicy=Background", []any{"a.io/b"}},
			{"orphanDependents=true", []any{"a.io/b", "orphan"}},
			{"orphanDependents=false", []any{"a.io/b"}},
		} {
			a := ts.Send(t, ts.Request{Method: http.MethodDelete, Path: ts.WithQuery(s.path(name), step.query)})
			if diff := cmp.Diff(step.finalizers, s.get(t, name).Field("metadata.finalizers")); diff != "" {
				t.Errorf("%q: %d (-want +got):\n%s", step.query, a.Code, diff)
			}
		}
		if got := s.get(t, name).Field("metadata.generation"); s.hasGeneration() && got != 2.0 {
			t.Errorf("generation = %v, want 2", got)
		}
	})
}

func TestParamDeleteAndChange(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		name := s.createWithFinalizer(t).Text("metadata.name")
		ts.MustSend(t, ts.Request{Method: http.MethodDelete, Path: s.path(name)}, http.StatusOK)
		want := ts.StatusSummary{Code: 422, Reason: "Invalid", Message: s.kind + "." + s.group + ` "` + name + `" is invalid: metadata.finalizers: Forbidden: ` +
			`no new finalizers can be added if the object is being deleted, found new finalizers []string{"x.io/new"}`}
		if diff := cmp.Diff(want, s.merge(t, name, `{"metadata":{"finalizers":["a.io/b","x.io/new"]}}`).Status()); diff != "" {
			t.Errorf("a new finalizer (-want +got):\n%s", diff)
		}
		terminating := s.get(t, name)
		for _, body := range []string{`{"metadata":{"deletionTimestamp":null,"deletionGracePeriodSeconds":null}}`, `{"metadata":{"deletionGracePeriodSeconds":null}}`} {
			if a := s.merge(t, name, body); a.Code != http.StatusOK || !cmp.Equal(terminating.Object, a.Object) {
				t.Errorf("%s: %d %s", body, a.Code, cmp.Diff(terminating.Object, a.Object))
			}
		}
		if a := s.merge(t, name, `{"metadata":{"deletionTimestamp":"2001-01-01T00:00:00Z"}}`); a.Code != http.StatusOK || a.Field("metadata.deletionTimestamp") != terminating.Field("metadata.deletionTimestamp") {
			t.Errorf("changing deletionTimestamp: %d %s", a.Code, a.Raw)
		}
		want = ts.StatusSummary{Code: 422, Reason: "Invalid", Message: s.kind + "." + s.group + ` "` + name + `" is invalid: metadata.deletionGracePeriodSeconds: Invalid value: 7: field is immutable`}
		if diff := cmp.Diff(want, s.merge(t, name, `{"metadata":{"deletionGracePeriodSeconds":7}}`).Status()); diff != "" {
			t.Errorf("changing the grace period (-want +got):\n%s", diff)
		}
		if a := s.merge(t, name, `{"metadata":{"labels":{"still":"here"}}}`); a.Code != http.StatusOK || a.Text("metadata.labels.still") != "here" {
			t.Errorf("a label: %d %s", a.Code, a.Raw)
		}
		taken := ts.StatusSummary{Code: 409, Reason: "AlreadyExists", Message: "object is being deleted: " + s.qualified() + ` "` + name + `" already exists`}
		if diff := cmp.Diff(taken, ts.Send(t, ts.Request{Method: http.MethodPost, Path: s.root, Body: s.object(name)}).Status()); diff != "" {
			t.Errorf("reusing the name (-want +got):\n%s", diff)
		}
		if a := s.merge(t, name, `{"metadata":{"finalizers":[]}}`); a.Code != http.StatusOK || s.exists(t, name) {
			t.Errorf("no finalizers: %d %s", a.Code, a.Raw)
		}
		live := s.new(t).Text("metadata.name")
		want = ts.StatusSummary{Code: 422, Reason: "Invalid", Message: s.kind + "." + s.group + ` "` + live + `" is invalid: metadata.finalizers[0]: Invalid value: "nodomain": name is neither a standard finalizer name nor is it fully qualified`}
		if diff := cmp.Diff(want, s.merge(t, live, `{"metadata":{"finalizers":["nodomain"]}}`).Status()); diff != "" {
			t.Errorf("a finalizer without a domain (-want +got):\n%s", diff)
		}
	})
}

func TestParamDeleteCollection(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		create := func(name, tier string) {
			object := s.object(name)
			object["metadata"].(map[string]any)["labels"].(map[string]any)["tier"] = tier
			ts.MustSend(t, ts.Request{Method: http.MethodPost, Path: s.root, Body: object}, http.StatusCreated)
		}
		prefix := ts.UniqueName("o")
		for i := range 5 {
			create(fmt.Sprintf("%s-%d", prefix, i), fmt.Sprint(i%2))
		}
		left := func(want ...string) {
			t.Helper()
			for i := range want {
				want[i] = prefix + "-" + want[i]
			}
			if diff := cmp.Diff(want, ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: s.listPath()}, 200).Names()); diff != "" {
				t.Errorf("remaining objects (-want +got):\n%s", diff)
			}
		}
		remove := func(queries ...string) ts.Response {
			return ts.MustSend(t, ts.Request{Method: http.MethodDelete, Path: s.listPath(queries...)}, 200)
		}
		remove("fieldSelector=metadata.name%3D" + prefix + "-3")
		left("0", "1", "2", "4")
		// labelSelector appears twice. The server uses only the first value, so it deletes only the objects with tier=1.
		ts.MustSend(t, ts.Request{Method: http.MethodDelete, Path: ts.WithQuery(s.root, "labelSelector=test%3D"+s.label+"%2Ctier%3D1", "labelSelector=test%3D"+s.label)}, 200)
		left("0", "2", "4")
		page := remove("limit=2")
		if diff := cmp.Diff([]string{prefix + "-0", prefix + "-2"}, page.Names()); diff != "" {
			t.Errorf("a page (-want +got):\n%s", diff)
		}
		left("4")
		remove()
		if got := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: s.listPath()}, 200).Names(); len(got) != 0 {
			t.Errorf("left: %v", got)
		}
		if got := remove(); len(got.Names()) != 0 || got.Text("kind") != s.kind+"List" {
			t.Errorf("deleting an empty collection: got %s, want an empty list", got.Raw)
		}
	})
}
