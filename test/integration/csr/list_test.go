// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package csr

import (
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	certificatesv1 "k8s.io/api/certificates/v1"

	"github.com/pinnace-io/pinnace/internal/testing/gen"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

// csrSet is one test's CSRs, which share a label and use two unique signers.
type csrSet struct {
	// The fields one and other are two signer names. The field label is the value of the "family" label.
	one, other, label string
	// a, b and c are CSR names. a and b use the signer f.one, and c uses f.other. a and c have the label color=red.
	a, b, c string
	// version is the resourceVersion of c, which was created last.
	version string
}

// newCSRSet creates three CSRs whose names sort as a, b, c.
func newCSRSet(t *testing.T) csrSet {
	t.Helper()
	stem := ts.UniqueName("csr")
	f := csrSet{
		one: "example.com/" + ts.UniqueName("one"), other: "example.com/" + ts.UniqueName("other"), label: ts.UniqueName("label"),
		a: stem + "-a", b: stem + "-b", c: stem + "-c",
	}
	red := func(csr *certificatesv1.CertificateSigningRequest) { csr.Labels["color"] = "red" }
	blue := func(csr *certificatesv1.CertificateSigningRequest) { csr.Labels["color"] = "blue" }
	f.create(t, f.a, f.one, red)
	f.create(t, f.b, f.one, blue)
	f.version = f.create(t, f.c, f.other, red).Text("metadata.resourceVersion")
	return f
}

func (f csrSet) create(t *testing.T, name, signer string, options ...gen.CSROption) ts.Response {
	t.Helper()
	member := func(csr *certificatesv1.CertificateSigningRequest) { csr.Labels = map[string]string{"family": f.label} }
	body := ts.CSR(t, name, append([]gen.CSROption{member, gen.WithSigner(signer)}, options...)...)
	return ts.MustSend(t, ts.Request{Method: http.MethodPost, Path: ts.CSRsPath, Body: body}, http.StatusCreated)
}

// query returns the query for two selectors, replacing $ONE, $OTHER, $LABEL, $A, $B, $C and $VERSION with the values in f.
func (f csrSet) query(labels, fields string) string {
	values := url.Values{}
	if labels != "" {
		values.Set("labelSelector", f.expand(labels))
	}
	if fields != "" {
		values.Set("fieldSelector", f.expand(fields))
	}
	return "?" + values.Encode()
}

func (f csrSet) expand(text string) string {
	return strings.NewReplacer("$VERSION", f.version, "$ONE", f.one, "$OTHER", f.other, "$LABEL", f.label, "$A", f.a, "$B", f.b, "$C", f.c).Replace(text)
}

func asItem(object map[string]any) map[string]any {
	out := ts.Clone(object)
	delete(out, "kind")
	delete(out, "apiVersion")
	return out
}

func selectors() map[string]struct {
	labels, fields string
	want           []string
} {
	return map[string]struct {
		labels, fields string
		want           []string
	}{
		"a signer":                             {"", "spec.signerName=$ONE", []string{"$A", "$B"}},
		"a signer with two equal signs":        {"", "spec.signerName==$OTHER", []string{"$C"}},
		"every signer but one":                 {"family=$LABEL", "spec.signerName!=$ONE", []string{"$C"}},
		"two signers exclude each other":       {"", "spec.signerName=$ONE,spec.signerName=$OTHER", []string{}},
		"an unused signer":                     {"", "spec.signerName=$ONE.not", []string{}},
		"a signer is not a prefix":             {"family=$LABEL", "spec.signerName=example.com", []string{}},
		"an empty signer":                      {"family=$LABEL", "spec.signerName=", []string{}},
		"a name":                               {"", "metadata.name=$B", []string{"$B"}},
		"every name but one":                   {"family=$LABEL", "metadata.name!=$B", []string{"$A", "$C"}},
		"a name and its signer":                {"", "metadata.name=$A,spec.signerName=$ONE", []string{"$A"}},
		"a name and another signer":            {"", "metadata.name=$A,spec.signerName=$OTHER", []string{}},
		"a label":                              {"family=$LABEL,color=red", "", []string{"$A", "$C"}},
		"a set of labels":                      {"family=$LABEL,color in (blue,green)", "", []string{"$B"}},
		"a label and a signer":                 {"color=red", "spec.signerName=$ONE", []string{"$A"}},
		"a label that is missing and a signer": {"!color", "spec.signerName=$ONE", []string{}},
		"a label and two fields":               {"family=$LABEL", "spec.signerName!=$OTHER,metadata.name!=$A", []string{"$B"}},
		"the whole set":                        {"family=$LABEL", "", []string{"$A", "$B", "$C"}},
		"an invalid escape sequence":           {"family=$LABEL", `spec.signerName=a\,b`, []string{}},
	}
}

var unselectable = map[string]string{
	"spec.username=alice":       "field label not supported: spec.username",
	"spec.uid=1":                "field label not supported: spec.uid",
	"spec.request=x":            "field label not supported: spec.request",
	"spec.signername=x":         "field label not supported: spec.signername",
	"signerName=x":              "field label not supported: signerName",
	"status.certificate!=":      "field label not supported: status.certificate",
	"metadata.namespace=t":      "field label not supported: metadata.namespace",
	"metadata.uid=1":            "field label not supported: metadata.uid",
	"name=x":                    "field label not supported: name",
	"metadata.name=x,spec.a=b":  "field label not supported: spec.a",
	"spec.signerName=x,other=y": "field label not supported: other",
}

func TestCSRList(t *testing.T) {
	t.Parallel()
	f := newCSRSet(t)
	t.Run("document", func(t *testing.T) {
		t.Parallel()
		list := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: ts.CSRsPath + f.query("", "spec.signerName=$ONE")}, http.StatusOK)
		version := list.Text("metadata.resourceVersion")
		items := []any{}
		for _, name := range []string{f.a, f.b} {
			items = append(items, asItem(ts.GetCSR(t, name).Object))
		}
		want := map[string]any{
			"kind": "CertificateSigningRequestList", "apiVersion": "certificates.k8s.io/v1",
			"metadata": map[string]any{"resourceVersion": version}, "items": items,
		}
		if diff := cmp.Diff(want, list.Object); diff != "" || version == "" {
			t.Errorf("list (-want +got):\n%s", diff)
		}
	})
	for about, test := range selectors() {
		t.Run(about, func(t *testing.T) {
			t.Parallel()
			want := []string{}
			for _, name := range test.want {
				want = append(want, f.expand(name))
			}
			for _, more := range []string{"", "&resourceVersion=" + f.version, "&limit=500"} {
				a := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: ts.CSRsPath + f.query(test.labels, test.fields) + more}, http.StatusOK)
				if diff := cmp.Diff(want, a.Names()); diff != "" {
					t.Errorf("names with %q (-want +got):\n%s", more, diff)
				}
				if _, isList := a.Field("items").([]any); !isList {
					t.Errorf("items is not a list: %s", a.Raw)
				}
			}
		})
	}
	t.Run("pagination with a signerName selector", func(t *testing.T) {
		t.Parallel()
		path := ts.CSRsPath + f.query("", "spec.signerName=$ONE") + "&limit=1"
		first := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: path}, http.StatusOK)
		if diff := cmp.Diff([]string{f.a}, first.Names()); diff != "" {
			t.Errorf("first page (-want +got):\n%s", diff)
		}
		// remainingItemCount is unset when there is a selector.
		checkField(t, first, "metadata.remainingItemCount", nil)
		second := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: path + "&continue=" + url.QueryEscape(first.Text("metadata.continue"))}, http.StatusOK)
		if diff := cmp.Diff([]string{f.b}, second.Names()); diff != "" {
			t.Errorf("second page (-want +got):\n%s", diff)
		}
	})
}

func TestCSRFieldSelectorRejected(t *testing.T) {
	t.Parallel()
	for selector, problem := range unselectable {
		for about, c := range map[string]ts.Request{
			"list":                        {Method: http.MethodGet, Path: ts.CSRsPath + "?"},
			"watch":                       {Method: http.MethodGet, Path: ts.CSRsPath + "?watch=true&"},
			"watch at the deprecated URL": {Method: http.MethodGet, Path: ts.CSRsWatchPath + "?"},
			"delete collection":           {Method: http.MethodDelete, Path: ts.CSRsPath + "?"},
		} {
			t.Run(about+": "+selector, func(t *testing.T) {
				t.Parallel()
				c.Path += "fieldSelector=" + url.QueryEscape(selector)
				ts.WantStatus(t, ts.Send(t, c), "", badRequest(problem))
			})
		}
	}
	for query, problem := range map[string]string{
		"fieldSelector=frob":                                  "invalid selector: 'frob'; can't understand 'frob'",
		"labelSelector=a%3Db%3Dc":                             "found '=', expected: ',' or 'end of string'",
		"labelSelector=-a%3Db":                                `unable to parse requirement: <nil>: Invalid value: "-a": name part must consist of alphanumeric characters`,
		"fieldSelector=spec.signerName%3Dx&labelSelector=%28": "found '(', expected: !, identifier, or 'end of string'",
	} {
		t.Run(query, func(t *testing.T) {
			t.Parallel()
			for _, c := range []ts.Request{{Method: http.MethodGet, Path: ts.CSRsPath}, {Method: http.MethodDelete, Path: ts.CSRsPath}} {
				c.Path += "?" + query
				a := ts.Send(t, c)
				if a.Code != http.StatusBadRequest || a.Text("reason") != "BadRequest" || !strings.HasPrefix(a.Message(), problem) {
					t.Errorf("%s: got %d %q, want 400 %q", c.Method, a.Code, a.Message(), problem)
				}
			}
		})
	}
}

func TestCSRDeleteCollection(t *testing.T) {
	t.Parallel()
	remaining := func(t *testing.T, f csrSet) []string {
		t.Helper()
		return ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: ts.CSRsPath + f.query("family=$LABEL", "")}, http.StatusOK).Names()
	}
	for about, test := range selectors() {
		t.Run(about, func(t *testing.T) {
			t.Parallel()
			f := newCSRSet(t)
			left, want := []string{f.a, f.b, f.c}, []any{}
			for _, name := range test.want {
				name = f.expand(name)
				want = append(want, asItem(ts.GetCSR(t, name).Object))
				left = slices.DeleteFunc(left, func(other string) bool { return other == name })
			}
			a := ts.MustSend(t, ts.Request{Method: http.MethodDelete, Path: ts.CSRsPath + f.query(test.labels, test.fields)}, http.StatusOK)
			// The response lists the objects as they were before the deletion.
			checkField(t, a, "kind", "CertificateSigningRequestList")
			checkField(t, a, "apiVersion", "certificates.k8s.io/v1")
			checkField(t, a, "items", want)
			if diff := cmp.Diff(left, remaining(t, f)); diff != "" {
				t.Errorf("remaining objects (-want +got):\n%s", diff)
			}
		})
	}
	t.Run("a dry run deletes nothing", func(t *testing.T) {
		t.Parallel()
		f := newCSRSet(t)
		path := ts.CSRsPath + f.query("", "spec.signerName=$ONE")
		for about, c := range map[string]ts.Request{
			"query": {Method: http.MethodDelete, Path: path + "&dryRun=All"},
			"body":  {Method: http.MethodDelete, Path: path, Body: `{"dryRun":["All"]}`},
		} {
			a := ts.MustSend(t, c, http.StatusOK)
			if diff := cmp.Diff([]string{f.a, f.b}, a.Names()); diff != "" {
				t.Errorf("%s: names (-want +got):\n%s", about, diff)
			}
		}
		if diff := cmp.Diff([]string{f.a, f.b, f.c}, remaining(t, f)); diff != "" {
			t.Errorf("remaining objects (-want +got):\n%s", diff)
		}
	})
	t.Run("an object remains until its finalizer is removed", func(t *testing.T) {
		t.Parallel()
		f := newCSRSet(t)
		finalizers := func(list ...any) ts.Request {
			return ts.Request{
				Method: http.MethodPatch, Path: ts.CSRPath(f.a), ContentType: ts.MergePatch, Body: map[string]any{"metadata": map[string]any{"finalizers": list}},
			}
		}
		ts.MustSend(t, finalizers("example.com/hold"), http.StatusOK)
		ts.MustSend(t, ts.Request{Method: http.MethodDelete, Path: ts.CSRsPath + f.query("", "spec.signerName=$ONE")}, http.StatusOK)
		if diff := cmp.Diff([]string{f.a, f.c}, remaining(t, f)); diff != "" {
			t.Errorf("remaining objects (-want +got):\n%s", diff)
		}
		if ts.GetCSR(t, f.a).Text("metadata.deletionTimestamp") == "" {
			t.Error("the object is not terminating")
		}
		ts.MustSend(t, finalizers(), http.StatusOK)
		ts.WantCSRNotFound(t, f.a)
	})
	t.Run("invalid options", func(t *testing.T) {
		t.Parallel()
		f := newCSRSet(t)
		path := ts.CSRsPath + f.query("family=$LABEL", "")
		a := ts.Send(t, ts.Request{Method: http.MethodDelete, Path: path + "&propagationPolicy=Bogus"})
		ts.WantStatus(t, a, "", ts.StatusSummary{
			Code: http.StatusUnprocessableEntity, Reason: "Invalid",
			Message: `DeleteOptions.meta.k8s.io "" is invalid: propagationPolicy: Unsupported value: "Bogus": supported values: "Foreground", "Background", "Orphan", "nil"`,
		})
		a = ts.Send(t, ts.Request{Method: http.MethodDelete, Path: path + "&dryRun=Some"})
		ts.WantStatus(t, a, "", ts.StatusSummary{
			Code: http.StatusUnprocessableEntity, Reason: "Invalid",
			Message: `DeleteOptions.meta.k8s.io "" is invalid: dryRun: Unsupported value: ["Some"]: supported values: "All"`,
		})
		if diff := cmp.Diff([]string{f.a, f.b, f.c}, remaining(t, f)); diff != "" {
			t.Errorf("remaining objects (-want +got):\n%s", diff)
		}
	})
}
