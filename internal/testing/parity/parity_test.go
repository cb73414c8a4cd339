// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package parity

import (
	"errors"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func parse(t *testing.T, text string) []*Value {
	t.Helper()
	values, err := ParseJSON([]byte(text))
	require.NoError(t, err)
	return values
}

// TestNormalizations covers each normalization, and checks that values from the scenario itself are not masked.
func TestNormalizations(t *testing.T) {
	t.Parallel()
	const (
		uid   = "6f0a1b2c-1111-2222-3333-444455556666"
		other = "6f0a1b2c-1111-2222-3333-444455557777"
	)
	for name, test := range map[string]struct {
		source, in, want string
		bookmarks        bool // the request set allowWatchBookmarks
	}{
		"uids are numbered by appearance": {
			in:   `["` + uid + `","` + other + `","in a text: ` + uid + `"]`,
			want: `["<uid 1>","<uid 2>","in a text: <uid 1>"]`,
		},
		"a UID sent by the scenario is kept": {source: uid, in: `["` + uid + `"]`, want: `["` + uid + `"]`},
		"times":                              {in: `["2026-01-02T03:04:05Z","2026-01-02T03:04:05.123456Z"]`, want: `["<time>","<time with 6 digits>"]`},
		"managedFields in the order of time": {
			in:   `{"managedFields":[{"manager":"b","operation":"Apply","time":"2026-01-02T03:04:05Z"},{"manager":"a","operation":"Apply","time":"2026-01-02T03:04:06Z"}]}`,
			want: `{"managedFields":[{"manager":"a","operation":"Apply","time":"<time>"},{"manager":"b","operation":"Apply","time":"<time>"}]}`,
		},
		"managedFields in another order": {
			in:   `{"managedFields":[{"manager":"b","operation":"Apply","time":"2026-01-02T03:04:06Z"},{"manager":"a","operation":"Apply","time":"2026-01-02T03:04:05Z"}]}`,
			want: `{"managedFields":[{"manager":"b","operation":"Apply","time":"<time>"},{"manager":"a","operation":"Apply","time":"<time>"}]}`,
		},
		"a time sent by the scenario is kept": {source: "at 2020-01-01T00:00:00Z", in: `["2020-01-01T00:00:00Z"]`, want: `["2020-01-01T00:00:00Z"]`},
		"object versions are ranked": {
			in:   `[{"metadata":{"resourceVersion":"90"}},{"metadata":{"resourceVersion":"7"}},{"metadata":{"resourceVersion":"90"}}]`,
			want: `[{"metadata":{"resourceVersion":"<rv 2>"}},{"metadata":{"resourceVersion":"<rv 1>"}},{"metadata":{"resourceVersion":"<rv 2>"}}]`,
		},
		"the version of a list": {
			in:   `{"metadata":{"resourceVersion":"95"},"items":[{"metadata":{"resourceVersion":"90"}}]}`,
			want: `{"metadata":{"resourceVersion":"<rv of list>"},"items":[{"metadata":{"resourceVersion":"<rv 1>"}}]}`,
		},
		"the version of a list that is too old for its items": {
			in:   `{"metadata":{"resourceVersion":"85"},"items":[{"metadata":{"resourceVersion":"90"}}]}`,
			want: `{"metadata":{"resourceVersion":"<rv of list, older than what is in it>"},"items":[{"metadata":{"resourceVersion":"<rv 1>"}}]}`,
		},
		"the version of a table that is too old for its rows": {
			in:   `{"metadata":{"resourceVersion":"85"},"rows":[{"object":{"metadata":{"resourceVersion":"90"}}}]}`,
			want: `{"metadata":{"resourceVersion":"<rv of list, older than what is in it>"},"rows":[{"object":{"metadata":{"resourceVersion":"<rv 1>"}}}]}`,
		},
		"the version of a table in an event is that of its object": {
			in:   `{"type":"ADDED","object":{"metadata":{"resourceVersion":"9"},"rows":[{"object":{"metadata":{"resourceVersion":"90"}}}]}}`,
			want: `{"type":"ADDED","object":{"metadata":{"resourceVersion":"<rv 1>"},"rows":[{"object":{"metadata":{"resourceVersion":"<rv 2>"}}}]}}`,
		},
		"versions in messages": {
			in:   `["Too large resource version: 99, current: 12","does not match the ResourceVersion in record (591)","UID in record (591)"]`,
			want: `["Too large resource version: 99, current: <rv>","does not match the ResourceVersion in record (<rv>)","UID in record (591)"]`,
		},
		"continue tokens": {
			in:   `{"metadata":{"continue":"eyJ2IjoibWV0YS5rOHMuaW8vdjEiLCJydiI6MTIsInN0YXJ0IjoiYVx1MDAwMCJ9"}}`,
			want: `{"metadata":{"continue":"<continue {\"v\":\"meta.k8s.io/v1\",\"rv\":<rv>,\"start\":\"a\\u0000\"}>"}}`,
		},
		"generated names": {
			in:   `[{"metadata":{"generateName":"a-","name":"a-x7k2b"}},"a-x7k2b is there"]`,
			want: `[{"metadata":{"generateName":"a-","name":"a-<generated 1>"}},"a-<generated 1> is there"]`,
		},
		"a name that was not generated": {
			in:   `{"metadata":{"generateName":"a-","name":"b"}}`,
			want: `{"metadata":{"generateName":"a-","name":"b"}}`,
		},
		"the fingerprint of a certificate": {
			in: `["X509SHA256=` + strings.Repeat("0a", 32) + `"]`, want: `["X509SHA256=<fingerprint>"]`,
		},
		"addresses": {
			in:   `{"serverAddressByClientCIDRs":[{"clientCIDR":"0.0.0.0/0","serverAddress":"192.0.2.2:6443"}]}`,
			want: `{"serverAddressByClientCIDRs":[{"clientCIDR":"0.0.0.0/0","serverAddress":"<address>"}]}`,
		},
		"ages in a table are masked, except <unknown>": {
			in:   `{"columnDefinitions":[{"name":"Name"},{"name":"Age"}],"rows":[{"cells":["5s","5s"]},{"cells":["a","<unknown>"]}]}`,
			want: `{"columnDefinitions":[{"name":"Name"},{"name":"Age"}],"rows":[{"cells":["5s","<age>"]},{"cells":["a","<unknown>"]}]}`,
		},
		"bookmarks are dropped, except the one that ends the initial events": {
			bookmarks: true,
			in: `{"type":"ADDED","object":{}} {"type":"BOOKMARK","object":{"metadata":{"resourceVersion":"5"}}}` +
				` {"type":"BOOKMARK","object":{"metadata":{"resourceVersion":"5","annotations":{"k8s.io/initial-events-end":"true"}}}}`,
			want: `{"type":"ADDED","object":{}} {"type":"BOOKMARK","object":{"metadata":{"resourceVersion":"<rv of list>","annotations":{"k8s.io/initial-events-end":"true"}}}}`,
		},
		"an unrequested bookmark is kept": {
			in:   `{"type":"BOOKMARK","object":{"metadata":{"resourceVersion":"5"}}}`,
			want: `{"type":"BOOKMARK","object":{"metadata":{"resourceVersion":"<rv of list>"}}}`,
		},
		"a bookmark that is older than an event before it": {
			bookmarks: true,
			in: `{"type":"ADDED","object":{"metadata":{"resourceVersion":"7"}}} {"type":"ADDED","object":{"metadata":{"resourceVersion":"5"}}}` +
				` {"type":"BOOKMARK","object":{"metadata":{"resourceVersion":"6"}}}`,
			want: `{"type":"ADDED","object":{"metadata":{"resourceVersion":"<rv 2>"}}} {"type":"ADDED","object":{"metadata":{"resourceVersion":"<rv 1>"}}}` +
				` {"type":"BOOKMARK","object":{"metadata":{"resourceVersion":"<rv of bookmark, older than an event before it>"}}}`,
		},
		"resources that are not served": {
			in:   `{"kind":"APIResourceList","groupVersion":"apps/v1","resources":[{"name":"daemonsets"},{"name":"daemonsets/status"},{"name":"deployments"}]}`,
			want: `{"kind":"APIResourceList","groupVersion":"apps/v1","resources":[{"name":"daemonsets"},{"name":"daemonsets/status"}]}`,
		},
		"definitions that no served path reaches": {
			in: `{"swagger":"2.0","paths":{"/apis/apps/v1/daemonsets":{"$ref":"#/definitions/a"},"/apis/apps/v1/deployments":{"$ref":"#/definitions/c"}},` +
				`"definitions":{"a":{"$ref":"#/definitions/b"},"b":{},"c":{}}}`,
			want: `{"swagger":"2.0","paths":{"/apis/apps/v1/daemonsets":{"$ref":"#/definitions/a"}},"definitions":{"a":{"$ref":"#/definitions/b"},"b":{}}}`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			exchanges := []Exchange{{bookmarks: test.bookmarks, Response: Response{Documents: parse(t, test.in)}}}
			(&Scenario{source: test.source}).Normalize(exchanges)
			var got []string
			for _, document := range exchanges[0].Response.Documents {
				got = append(got, string(document.JSON()))
			}
			if diff := cmp.Diff(test.want, strings.Join(got, " ")); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

// A bookmark must be compared with the earlier events of its watch, even if a previous step consumed them.
func TestBookmarksAreComparedWithEventsOfTheirWatch(t *testing.T) {
	t.Parallel()
	const end = `{"type":"BOOKMARK","object":{"metadata":{"resourceVersion":"6","annotations":{"k8s.io/initial-events-end":"true"}}}}`
	events := func(watch, in string) Exchange {
		return Exchange{watch: watch, Response: Response{Documents: parse(t, in)}}
	}
	exchanges := []Exchange{
		events("a", `{"type":"ADDED","object":{"metadata":{"resourceVersion":"7"}}}`), events("b", end), events("a", end),
	}
	(&Scenario{}).Normalize(exchanges)
	for i, want := range map[int]string{1: "<rv of list>", 2: "<rv of bookmark, older than an event before it>"} {
		if got := exchanges[i].Response.Documents[0].At("object", "metadata", "resourceVersion").plain(); got != want {
			t.Errorf("watch %s: got bookmark resource version %s, want %s", exchanges[i].watch, got, want)
		}
	}
}

func TestVersionsInRequests(t *testing.T) {
	t.Parallel()
	exchanges := []Exchange{{Request: "GET /x?resourceVersion=0"}, {Request: "GET /x?resourceVersion=234&watch=1"}}
	(&Scenario{source: "do: GET /x?resourceVersion=0"}).Normalize(exchanges)
	want := []string{"GET /x?resourceVersion=0", "GET /x?resourceVersion=<rv>&watch=1"}
	if diff := cmp.Diff(want, []string{exchanges[0].Request, exchanges[1].Request}); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestAgesInTexts(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct{ request, in, want string }{
		"a duration column is not an age": {
			in: "NAME   AGE   REQUESTEDDURATION   CONDITION\n" +
				"a      5s    7200s               Pending\n",
			want: "NAME   AGE     REQUESTEDDURATION   CONDITION\n" +
				"a      <age>   7200s               Pending\n",
		},
		"a long age makes its column wider": {
			in: "NAME   AGE     SELECTOR\n" +
				"a      2m30s   app=x\n" +
				"b      7s      app=x\n",
			want: "NAME   AGE     SELECTOR\n" +
				"a      <age>   app=x\n" +
				"b      <age>   app=x\n",
		},
		"last column, with an unknown age": {
			in:   "NAME   AGE\na      5s\nb      <unknown>\n",
			want: "NAME   AGE\na      <age>\nb      <unknown>\n",
		},
		"two tables followed by text": {
			in:   "NAME   AGE\na      5s\n\nNAME   REVISION   AGE\na      4          5s\n\ntook   5s   5s\n",
			want: "NAME   AGE\na      <age>\n\nNAME   REVISION   AGE\na      4          <age>\n\ntook   5s   5s\n",
		},
		"without a header": {
			request: "kubectl get csr --no-headers",
			in:      "a   5s    7200s   Pending\nb   7s\n",
			want:    "a   <age>   7200s   Pending\nb   <age>\n",
		},
		"no table": {in: "Requested Duration:  2h\n", want: "Requested Duration:  2h\n"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			exchanges := []Exchange{{Request: test.request, Response: Response{Format: "text", Text: test.in}}}
			(&Scenario{}).Normalize(exchanges)
			if diff := cmp.Diff(test.want, exchanges[0].Response.Text); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

func TestRejectedGeneratedNames(t *testing.T) {
	t.Parallel()
	exchanges := []Exchange{{generateName: "Bad_", Response: Response{Code: 422, Documents: parse(t, `{"message":"\"Bad_x7k2b\" is invalid"}`)}}}
	(&Scenario{}).Normalize(exchanges)
	if got, want := string(exchanges[0].Response.Documents[0].JSON()), `{"message":"\"Bad_<generated>\" is invalid"}`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestCompare(t *testing.T) {
	t.Parallel()
	response := func(body string, header ...string) Response {
		return Response{Code: 200, Format: "json", Documents: parse(t, body), Header: header}
	}
	for name, test := range map[string]struct {
		theirs, ours Response
		want         []Difference
	}{
		"equal":           {response(`{"a":1}`), response(`{"a":1}`), nil},
		"a value":         {response(`{"a":{"b":1}}`), response(`{"a":{"b":2}}`), []Difference{{Path: "/a/b", Theirs: "1", Ours: "2"}}},
		"number format":   {response(`{"a":1}`), response(`{"a":1.0}`), []Difference{{Path: "/a", Theirs: "1", Ours: "1.0"}}},
		"a missing field": {response(`{"a":1}`), response(`{}`), []Difference{{Path: "/a", Theirs: "1", Ours: "<not there>"}}},
		"an extra field":  {response(`{}`), response(`{"a/b":1}`), []Difference{{Path: "/a~1b", Theirs: "<not there>", Ours: "1"}}},
		"the order":       {response(`{"a":1,"b":2}`), response(`{"b":2,"a":1}`), []Difference{{Path: " (order of fields)", Theirs: "a b", Ours: "b a"}}},
		"the order beside another difference": {response(`{"a":1,"b":2,"c":3}`), response(`{"b":2,"a":1}`), []Difference{
			{Path: "/c", Theirs: "3", Ours: "<not there>"}, {Path: " (order of fields)", Theirs: "a b", Ours: "b a"}}},
		"duplicate keys":                   {response(`{"a":1,"a":2}`), response(`{"a":1,"a":2}`), nil},
		"the second duplicate key differs": {response(`{"a":1,"a":2}`), response(`{"a":1,"a":3}`), []Difference{{Path: "/a", Theirs: "2", Ours: "3"}}},
		"a missing item":                   {response(`[1,2]`), response(`[1]`), []Difference{{Path: "/1", Theirs: "2", Ours: "<not there>"}}},
		"a header": {
			response(`{}`, `Warning: 299 - "x"`), response(`{}`), []Difference{{Path: "header Warning", Theirs: `Warning: 299 - "x"`, Ours: ""}},
		},
		"the code": {Response{Code: 200}, Response{Code: 201}, []Difference{{Path: "code", Theirs: "200", Ours: "201"}}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got := (&Corpus{}).Compare(&Scenario{}, Exchange{Response: test.theirs}, Exchange{Response: test.ours})
			if diff := cmp.Diff(test.want, got); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

func TestSelect(t *testing.T) {
	t.Parallel()
	corpus := &Corpus{Scenarios: []*Scenario{{Name: "csr/create/a"}, {Name: "csr/create/b"}, {Name: "csr/delete/a"}, {Name: "daemonset/create/a"}}}
	for pattern, want := range map[string]string{
		"":             "csr/create/a csr/create/b csr/delete/a daemonset/create/a",
		"csr/create/*": "csr/create/a csr/create/b",
		"csr/delete/a": "csr/delete/a",
		"csr/creat":    `no scenario matches "csr/creat"; available: csr/create/*`,
		"csr/*":        `no scenario matches "csr/*"; available: csr/create/*, csr/delete/*`,
		"*":            `no scenario matches "*"; available: csr/create/*, csr/delete/*, daemonset/create/*`,
		"[":            `"[": syntax error in pattern`,
	} {
		selected, err := corpus.Select(pattern)
		var names []string
		for _, s := range selected {
			names = append(names, s.Name)
		}
		got := strings.Join(names, " ")
		if err != nil {
			got = err.Error()
		}
		if got != want {
			t.Errorf("%q: got %s, want %s", pattern, got, want)
		}
	}
}

func TestReport(t *testing.T) {
	t.Parallel()
	corpus := &Corpus{Sections: []Section{{Name: "Played", Rows: []Row{{ID: "a", Title: "This"}, {ID: "b", Title: "That"}}}, {Name: "Others", Rows: []Row{{ID: "c", Title: "Another"}}}}}
	result := func(name string, differences ...Difference) Result {
		out := Result{Scenario: &Scenario{Name: name, Rows: []string{"a"}}, Ours: make([]Exchange, 1), Differences: map[int][]Difference{}}
		if len(differences) > 0 {
			out.Differences[0] = differences
		}
		return out
	}
	same, covered, odd := result("x/same"), result("x/covered", Difference{Explanation: "why"}), result("x/odd", Difference{})
	dir := t.TempDir()
	for want, results := range map[string][]Result{
		"no differences": {same},
		"only explained differences, in 1 of 2 scenarios, written to " + dir:                           {same, covered},
		"unexplained differences in 1 of 3 scenarios, and only explained ones in 1, written to " + dir: {same, covered, odd},
	} {
		if got, err := WriteDifferences(dir, results); err != nil || got != want {
			t.Errorf("got %q, %v, want %q", got, err, want)
		}
	}
	for whole, want := range map[bool][]string{true: {"Played", "This", "That", "Others", "Another", "Total"}, false: {"Played", "This", "Total"}} {
		var out strings.Builder
		corpus.WriteTable(&out, []Result{same}, whole)
		var titles []string
		for _, line := range strings.Split(strings.TrimSpace(out.String()), "\n")[1:] {
			titles = append(titles, strings.Fields(line)[0])
		}
		if diff := cmp.Diff(want, titles); diff != "" {
			t.Errorf("rows (-want +got):\n%s", diff)
		}
	}
}

func TestUnexplainedNamesTheCause(t *testing.T) {
	t.Parallel()
	played := Result{
		Scenario: &Scenario{Name: "x/played"},
		Ours: []Exchange{
			{Name: "same"},
			{Name: "covered"},
			{Name: "field", Response: Response{Code: 200}},
			{Name: "text", Response: Response{Code: 503, Text: "no\nservice\n"}},
			{Name: "cut", Response: Response{Code: 200, Failure: "truncated response"}},
			{Name: "status", Response: Response{Code: 500, Documents: []*Value{{Kind: Object, Members: []Member{{"message", Text("no etcd")}}}}}},
		},
		Differences: map[int][]Difference{
			1: {{Path: "/a", Explanation: "why"}},
			2: {{Path: "/a", Explanation: "why"}, {Path: "/b"}},
			3: {{Path: "code"}},
			4: {{Path: "failure"}},
			5: {{Path: "code"}},
		},
	}
	failed := Result{Scenario: &Scenario{Name: "x/failed"}, Err: errors.New("no server")}
	want := []string{
		`x/played: field: differs in /b: got 200 ""`,
		`x/played: text: differs in code: got 503 "no\nservice\n"`,
		`x/played: cut: differs in failure: got 200 "truncated response"`,
		`x/played: status: differs in code: got 500 "no etcd"`,
		"x/failed: no server",
	}
	if diff := cmp.Diff(want, Unexplained(played, failed)); diff != "" {
		t.Errorf("lines (-want +got):\n%s", diff)
	}
}

func TestExplanationsCover(t *testing.T) {
	t.Parallel()
	e := Explanation{Scenarios: "a/*", Exchanges: "* odd", Paths: []string{"/message", "/x/.*"}, Theirs: "yes", Ours: "^no$"}
	for name, test := range map[string]struct {
		scenario, exchange string
		difference         Difference
		want               bool
	}{
		"everything matches":             {"a/b/c", "one/two odd", Difference{Path: "/message", Theirs: "oh yes", Ours: "no"}, true},
		"another scenario":               {"b/a", "one odd", Difference{Path: "/message", Theirs: "yes", Ours: "no"}, false},
		"another exchange":               {"a/b", "one even", Difference{Path: "/message", Theirs: "yes", Ours: "no"}, false},
		"a longer path":                  {"a/b", "one odd", Difference{Path: "/message/x", Theirs: "yes", Ours: "no"}, false},
		"different kube-apiserver value": {"a/b", "one odd", Difference{Path: "/x/y", Theirs: "no", Ours: "no"}, false},
		"different Pinnace value":        {"a/b", "one odd", Difference{Path: "/x/y", Theirs: "yes", Ours: "nono"}, false},
	} {
		if got := e.covers(test.scenario, test.exchange, test.difference); got != test.want {
			t.Errorf("%s: got %t, want %t", name, got, test.want)
		}
	}
}

func TestRewriteMustMakeValuesEqual(t *testing.T) {
	t.Parallel()
	e := Explanation{Paths: []string{"/message"}, Theirs: "apple", Ours: "pear", Rewrite: &Rewrite{From: "apple|pear", To: "fruit"}}
	for name, test := range map[string]struct {
		theirs, ours string
		want         bool
	}{
		"only the rewritten text differs": {"an apple here", "an pear here", true},
		"different prefix":                {"an apple here", "a pear here", false},
		"different suffix":                {"an apple here", "an pear there", false},
		"swapped values":                  {"an pear here", "an apple here", false},
	} {
		if got := e.covers("a", "b", Difference{Path: "/message", Theirs: test.theirs, Ours: test.ours}); got != test.want {
			t.Errorf("%s: got %t, want %t", name, got, test.want)
		}
	}
}

func TestRecordingRoundTrip(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	s := &Scenario{Name: "a/b"}
	long := `{"kind":"List","items":[` + strings.Repeat(`{"name":"`+strings.Repeat("x", 40)+`"},`, 9) + `{}]}`
	exchanges := []Exchange{
		{Name: "one", Request: "GET /x", Response: Response{Code: 200, Format: "json", Header: []string{"Content-Type: application/json", "Etag: <there>"}, Documents: parse(t, long)}},
		{Name: "a stream", Request: "GET /y", Response: Response{Code: 200, Format: "json", Documents: parse(t, `{"a":1} {"b":"=== "}`)}},
		{Name: "a text", Request: "kubectl get", Response: Response{Code: 1, Format: "text", Text: "=== not a mark\n\n200 OK\n"}},
		{Name: "nothing", Request: "GET /z", Response: Response{Code: 304, Format: "none"}},
	}
	require.NoError(t, Record(dir, "v1", s, exchanges))
	read, err := Recorded(dir, s)
	require.NoError(t, err)
	if len(read) != len(exchanges) {
		t.Fatalf("read %d exchanges, want %d", len(read), len(exchanges))
	}
	for i := range read {
		if read[i].Name != exchanges[i].Name || read[i].Request != exchanges[i].Request {
			t.Errorf("exchange %d is %q %q, want %q %q", i, read[i].Name, read[i].Request, exchanges[i].Name, exchanges[i].Request)
		}
		if diff := (&Corpus{}).Compare(s, exchanges[i], read[i]); len(diff) > 0 {
			t.Errorf("%s: %v", read[i].Name, diff)
		}
	}
	if err := Record(dir, "v1", s, []Exchange{{Response: Response{Failure: "x"}}}); err == nil {
		t.Error("Record accepted an exchange whose request failed, want an error")
	}
}

func TestLoadReportsScenarioErrors(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct{ scenario, want string }{
		"no rows":                 {"shows: x\nsteps: [{name: a, do: GET /x}]", "shows, rows and steps are required"},
		"an unknown row":          {"shows: x\nrows: [b]\nsteps: [{name: a, do: GET /x}]", `rows.yaml has no row "b"`},
		"an unknown profile":      {"shows: x\nrows: [a]\nprofile: b\nsteps: [{name: a, do: GET /x}]", `unknown profile "b"`},
		"an unknown field":        {"shows: x\nrows: [a]\nfrob: b\nsteps: [{name: a, do: GET /x}]", "field frob not found"},
		"an unknown variable":     {"shows: x\nrows: [a]\nsteps: [{name: a, do: 'GET /{frob}'}]", "undefined variable {frob}"},
		"no path":                 {"shows: x\nrows: [a]\nsteps: [{name: a, do: GET}]", `"GET" is not a method and a path`},
		"no name":                 {"shows: x\nrows: [a]\nsteps: [{do: GET /x}]", "name is required"},
		"a variable in only":      {"shows: x\nrows: [a]\nsteps: [{name: a, do: GET /x, only: ['/{ns}']}]", "must be JSON pointers without variables"},
		"a name twice":            {"shows: x\nrows: [a]\nsteps: [{name: a, do: GET /x}, {name: a, do: GET /y}]", `the name "a" is used twice`},
		"two actions in one step": {"shows: x\nrows: [a]\nsteps: [{name: a, do: GET /x, run: y}]", "this is do and run"},
		"until without a code":    {"shows: x\nrows: [a]\nsteps: [{do: GET /x, until: {contains: a}}]", "until needs code"},
		"until with a script":     {"shows: x\nrows: [a]\nsteps: [{name: a, run: y, until: {code: 1}}]", "until needs do"},
		"until with a watch":      {"shows: x\nrows: [a]\nsteps: [{do: GET /x, watch: w, until: {code: 200}}]", "without watch or together"},
		"a variable in until":     {"shows: x\nrows: [a]\nsteps: [{do: GET /x, until: {code: 200, contains: '{frob}'}}]", "undefined variable {frob}"},
		"a wrong pointer":         {"shows: x\nrows: [a]\nsteps: [{name: a, do: POST /x, body: {base: o, set: {b: 1}}}]", `the pointer "b" does not begin with /`},
		"a missing fixture":       {"shows: x\nrows: [a]\nsteps: [{name: a, do: POST /x, body: {base: frob}}]", "corpus/fixtures/frob.yaml"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			_, err := Load(fstest.MapFS{
				"rows.yaml":               {Data: []byte("[{section: S, rows: {a: A}}]")},
				"explained.yaml":          {Data: []byte("[]")},
				"corpus/fixtures/o.yaml":  {Data: []byte("{}")},
				"corpus/x/y/z.yaml":       {Data: []byte(test.scenario)},
				"corpus/x/y/correct.yaml": {Data: []byte("shows: x\nrows: [a]\nsteps: [{name: a, do: GET /x}]")},
			})
			if err == nil || !strings.Contains(err.Error(), test.want) || !strings.Contains(err.Error(), "z.yaml") {
				t.Errorf("got error %v, want one that names the scenario file and contains %s", err, test.want)
			}
		})
	}
}
