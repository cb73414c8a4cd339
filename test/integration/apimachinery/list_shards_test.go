// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package apimachinery

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/sharding"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

const (
	byUID       = "object.metadata.uid"
	byNamespace = "object.metadata.namespace"
	lowest      = "0x0000000000000000"
	middle      = "0x8000000000000000"
	beyond      = "0x10000000000000000"
)

func shardRange(field, start, end string) string {
	return "shardRange(" + field + ", '" + start + "', '" + end + "')"
}

func hashOf(value string) string { return "0x" + sharding.HashField(value) }

// nextHash returns hash+1, so that the range [hash, nextHash(hash)) contains exactly one hash.
func nextHash(t *testing.T, hash string) string {
	t.Helper()
	var n uint64
	if _, err := fmt.Sscanf(hash, "0x%016x", &n); err != nil {
		t.Fatal(err)
	}
	n++
	if n == 0 {
		return beyond
	}
	return fmt.Sprintf("0x%016x", n)
}

// TestListShards checks that shards partition a list by the hash of the UID or namespace (KEP-5866), and that each list reports
// its shard.
func TestListShards(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		names := s.createSeveral(t, 10)
		hashes := map[string]string{}
		for _, name := range names {
			hashes[name] = hashOf(s.get(t, name).Text("metadata.uid"))
		}
		in := func(start, end string) []string {
			out := []string{}
			for _, name := range names {
				if hash := hashes[name]; hash >= start && (end == beyond || hash < end) {
					out = append(out, name)
				}
			}
			return out
		}
		third, twoThirds := "0x5555555555555555", "0xaaaaaaaaaaaaaaaa"
		one := hashes[names[4]]
		nowhere := hashOf("")
		cases := map[string]struct {
			selector, echo string
			want           []string
		}{
			"the lower half":         {selector: shardRange(byUID, lowest, middle), want: in(lowest, middle)},
			"the upper half":         {selector: shardRange(byUID, middle, beyond), want: in(middle, beyond)},
			"all":                    {selector: shardRange(byUID, lowest, beyond), want: names},
			"both halves":            {selector: shardRange(byUID, lowest, middle) + " || " + shardRange(byUID, middle, beyond), want: names},
			"two of three":           {selector: shardRange(byUID, lowest, third) + " || " + shardRange(byUID, twoThirds, beyond), want: append(in(lowest, third), in(twoThirds, beyond)...)},
			"overlapping ones":       {selector: shardRange(byUID, lowest, twoThirds) + " || " + shardRange(byUID, third, middle), want: in(lowest, twoThirds)},
			"the start is inclusive": {selector: shardRange(byUID, one, nextHash(t, one)), want: names[4:5]},
			"the end is exclusive":   {selector: shardRange(byUID, lowest, one), want: in(lowest, one)},
			"no spaces": {selector: "shardRange(object.metadata.uid,'" + lowest + "','" + middle + "')||shardRange(object.metadata.uid,'" + middle + "','" + beyond + "')",
				echo: shardRange(byUID, lowest, middle) + " || " + shardRange(byUID, middle, beyond), want: names},
			"extra spaces, double quotes and parentheses": {selector: "  ( shardRange ( object . metadata . uid , \"" + lowest + "\",\n\"" + middle + "\" ) ) ",
				echo: shardRange(byUID, lowest, middle), want: in(lowest, middle)},
			"the namespace is in the range":    {selector: shardRange(byNamespace, hashOf(s.namespace), nextHash(t, hashOf(s.namespace))), want: names},
			"the namespace is below the range": {selector: shardRange(byNamespace, nextHash(t, hashOf(s.namespace)), beyond), want: []string{}},
			"no namespace":                     {selector: shardRange(byNamespace, nowhere, nextHash(t, nowhere)), want: map[bool][]string{true: names, false: {}}[s.namespace == ""]},
		}
		for caseName, tc := range cases {
			t.Run(caseName, func(t *testing.T) {
				echo := ts.OrDefault(tc.echo, tc.selector)
				selected := parameter("shardSelector", tc.selector)
				want := sortedLike(names, tc.want)
				for _, query := range []string{"", "resourceVersion=0", "limit=100"} {
					a := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: s.listPath(selected, query)}, http.StatusOK)
					if query == "resourceVersion=0" {
						require.Eventually(t, func() error {
							return ts.DiffError(want, ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: s.listPath(selected, query)}, http.StatusOK).Names())
						})
					} else if diff := cmp.Diff(want, a.Names()); diff != "" {
						t.Errorf("%q (-want +got):\n%s", query, diff)
					}
					if diff := cmp.Diff(map[string]any{"selector": echo}, a.Field("metadata.shardInfo")); diff != "" {
						t.Errorf("%q: shardInfo (-want +got):\n%s", query, diff)
					}
				}
				if diff := cmp.Diff(want, s.pagesOf(t, selected)); diff != "" {
					t.Errorf("pages (-want +got):\n%s", diff)
				}
				if diff := cmp.Diff(want, initialNames(t, s.listPath(selected))); diff != "" {
					t.Errorf("watch (-want +got):\n%s", diff)
				}
				deletion := ts.MustSend(t, ts.Request{Method: http.MethodDelete, Path: s.listPath(selected, "dryRun=All")}, http.StatusOK)
				if diff := cmp.Diff(want, deletion.Names()); diff != "" {
					t.Errorf("delete collection (-want +got):\n%s", diff)
				}
			})
		}
		t.Run("no shard selector", func(t *testing.T) {
			for _, query := range []string{"", "shardSelector="} {
				a := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: s.listPath(query)}, http.StatusOK)
				if a.Field("metadata.shardInfo") != nil || len(a.Names()) != len(names) {
					t.Errorf("%q: %v, %d items", query, a.Field("metadata"), len(a.Names()))
				}
			}
		})
	})
}

// sortedLike returns the elements that are in both slices, in the order of the first slice.
func sortedLike(all, some []string) []string {
	out := []string{}
	for _, name := range all {
		if strings.Contains(" "+strings.Join(some, " ")+" ", " "+name+" ") {
			out = append(out, name)
		}
	}
	return out
}

// pagesOf lists in pages of two and returns the names.
func (s fixture) pagesOf(t *testing.T, query string) []string {
	t.Helper()
	out := []string{}
	next := ""
	for {
		page := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: s.listPath(query, "limit=2", next)}, http.StatusOK)
		if page.Field("metadata.remainingItemCount") != nil {
			t.Errorf("%s: remainingItemCount must be unset with a selector", query)
		}
		out = append(out, page.Names()...)
		if page.Text("metadata.continue") == "" {
			return out
		}
		next = parameter("continue", page.Text("metadata.continue"))
	}
}

func TestListShardsInOtherFormats(t *testing.T) {
	t.Parallel()
	s := daemonSetFixture(t)
	s.createSeveral(t, 1)
	selector := shardRange(byUID, lowest, beyond)
	path := ts.WithQuery(s.root, parameter("shardSelector", selector))
	for accept, want := range map[string]any{
		"application/json": selector,
		"application/json;as=Table;g=meta.k8s.io;v=v1":                     nil,
		"application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1": nil,
	} {
		a := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: path, Accept: accept}, http.StatusOK)
		if got := a.Field("metadata.shardInfo.selector"); got != want {
			t.Errorf("%s: shardInfo.selector = %v, want %v", accept, got, want)
		}
	}
}

// TestListShardErrors covers malformed selectors. kube-apiserver returns the same messages with status 500.
func TestListShardErrors(t *testing.T) {
	t.Parallel()
	const digits = ` must be a 0x-prefixed 16-digit hex value, got `
	cases := map[string]struct{ selector, message string }{
		"a word":                   {"foo", "unexpected expression kind 3; expected shardRange() call or || operator"},
		"a literal":                {"true", "unexpected expression kind 5; expected shardRange() call or || operator"},
		"no CEL":                   {"shardRange(", "CEL parse error: Syntax error: mismatched input '<EOF>' expecting {'[', '{', '(', ')', '.', '-', '!', 'true', 'false', 'null', NUM_FLOAT, NUM_INT, NUM_UINT, STRING, BYTES, IDENTIFIER}"},
		"only space":               {" ", "empty shard selector is not allowed; omit the parameter for unfiltered lists"},
		"short numbers":            {shardRange(byUID, "0x0", middle), `hexStart` + digits + `"0x0" (did you mean "` + lowest + `"?)`},
		"a short end":              {shardRange(byUID, lowest, "0x1"), `hexEnd` + digits + `"0x1" (did you mean "0x0000000000000001"?)`},
		"too long":                 {shardRange(byUID, lowest, beyond+"0"), `hexEnd: hex value too long (18 chars, max 17): "100000000000000000"`},
		"beyond the end":           {shardRange(byUID, lowest, "0x10000000000000001"), `hexEnd: 17-digit hex value must be '0x10000000000000000' (2^64), got "0x10000000000000001"`},
		"no prefix":                {shardRange(byUID, "0000000000000000", middle), `hexStart must have '0x' prefix, got "0000000000000000"`},
		"a prefix in upper case":   {shardRange(byUID, "0X0000000000000000", middle), `hexStart must have '0x' prefix, got "0X0000000000000000"`},
		"digits in upper case":     {shardRange(byUID, lowest, "0xA000000000000000"), `hexEnd: invalid hex character "A" in "0xA000000000000000"`},
		"no digits":                {shardRange(byUID, "0x", middle), `hexStart: hex value is required after '0x'`},
		"no strings":               {"shardRange(object.metadata.uid, 0, 1)", `hexStart must be a string literal, got int64`},
		"no literals":              {"shardRange(object.metadata.uid, a, b)", `hexStart must be a string literal (e.g. '0xff'), got expression kind 3`},
		"start after end":          {shardRange(byUID, middle, lowest), `shard range start ` + middle + ` must be less than end ` + lowest},
		"nothing between":          {shardRange(byUID, middle, middle), `shard range start ` + middle + ` must be less than end ` + middle},
		"another field":            {shardRange("object.metadata.name", lowest, middle), `unsupported field path "object.metadata.name"; supported: object.metadata.uid, object.metadata.namespace`},
		"a field that is a string": {shardRange("'object.metadata.uid'", lowest, middle), `shardRange() first argument: expected field path (e.g. object.metadata.uid), got expression kind 5`},
		"two fields": {shardRange(byUID, lowest, middle) + " || " + shardRange(byNamespace, middle, beyond),
			`all shard ranges must use the same field, got "object.metadata.uid" and "object.metadata.namespace"`},
		"too few arguments": {"shardRange(object.metadata.uid)", `shardRange() requires exactly 3 arguments, got 1`},
		"another operator":  {shardRange(byUID, lowest, middle) + " && " + shardRange(byUID, lowest, middle), `unsupported function "_&&_"; only shardRange() and || are allowed`},
		"a negation":        {"!" + shardRange(byUID, lowest, middle), `unsupported function "!_"; only shardRange() and || are allowed`},
		"another function":  {"size(object)", `unsupported function "size"; only shardRange() and || are allowed`},
	}
	forEachKind(t, func(t *testing.T, s fixture) {
		s.new(t)
		for caseName, tc := range cases {
			want := ts.StatusSummary{Code: http.StatusBadRequest, Reason: "BadRequest", Message: "invalid shard selector: " + tc.message}
			if ts.External() {
				want.Code, want.Reason = http.StatusInternalServerError, ""
			}
			query := parameter("shardSelector", tc.selector)
			for what, c := range map[string]ts.Request{
				"list":              {Method: http.MethodGet, Path: s.listPath(query)},
				"watch":             {Method: http.MethodGet, Path: s.listPath(query, "watch=true")},
				"delete collection": {Method: http.MethodDelete, Path: s.listPath(query, "dryRun=All")},
			} {
				if diff := cmp.Diff(want, ts.Send(t, c).Status()); diff != "" {
					t.Errorf("%s, %s (-want +got):\n%s", caseName, what, diff)
				}
			}
		}
		// A get request ignores the shardSelector parameter.
		name := s.new(t).Text("metadata.name")
		ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: ts.WithQuery(s.path(name), "shardSelector=foo")}, http.StatusOK)
	})
}

func TestShardSelectorOnUnknownPath(t *testing.T) {
	t.Parallel()
	for what, test := range map[string]struct {
		ts.Request
		code int
	}{
		"deleting the Namespace collection":                  {ts.Request{Method: http.MethodDelete, Path: "/api/v1/namespaces"}, http.StatusMethodNotAllowed},
		"deleting across namespaces":                         {ts.Request{Method: http.MethodDelete, Path: "/apis/apps/v1/daemonsets"}, http.StatusMethodNotAllowed},
		"an unsupported method on the deprecated watch path": {ts.Request{Method: http.MethodPost, Path: "/apis/apps/v1/watch/daemonsets"}, http.StatusMethodNotAllowed},
		"an unknown resource":                                {ts.Request{Method: http.MethodGet, Path: "/apis/apps/v1/galleys"}, http.StatusNotFound},
		"an unknown subresource":                             {ts.Request{Method: http.MethodGet, Path: "/api/v1/namespaces/default/configuration/"}, http.StatusNotFound},
	} {
		t.Run(what, func(t *testing.T) {
			t.Parallel()
			test.Path = ts.WithQuery(test.Path, "shardSelector=foo")
			ts.MustSend(t, test.Request, test.code)
		})
	}
}

func TestWatchShards(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		begin := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: s.listPath()}, http.StatusOK).Text("metadata.resourceVersion")
		lower := ts.StartWatch(t, ts.Request{Path: s.listPath("watch=true", parameter("shardSelector", shardRange(byUID, lowest, middle)), "resourceVersion="+begin)})
		upper := ts.StartWatch(t, ts.Request{Path: s.listPath("watch=true", parameter("shardSelector", shardRange(byUID, middle, beyond)), "resourceVersion="+begin)})
		want := map[*ts.Watcher][]string{}
		for range 8 {
			created := s.new(t)
			name := created.Text("metadata.name")
			half := lower
			if hashOf(created.Text("metadata.uid")) >= middle {
				half = upper
			}
			ts.MustSend(t, ts.Request{Method: http.MethodPatch, ContentType: ts.MergePatch, Path: s.path(name), Body: `{"metadata":{"labels":{"a":"b"}}}`})
			ts.MustSend(t, ts.Request{Method: http.MethodDelete, Path: s.path(name)})
			want[half] = append(want[half], "ADDED "+name, "MODIFIED "+name, "DELETED "+name)
		}
		for half, events := range want {
			var got []ts.WatchEvent
			for range events {
				got = append(got, half.Next(t))
			}
			if diff := cmp.Diff(events, ts.Summaries(got)); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		}
	})
}
