// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package csr

import (
	"encoding/base64"
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/testing/gen"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

// asAlice makes a request come from a user with administrator permissions and a known name, UID, groups and extra.
func asAlice() http.Header {
	return http.Header{
		"Impersonate-User":         {"alice"},
		"Impersonate-Uid":          {"77"},
		"Impersonate-Group":        {"devs", "system:masters"},
		"Impersonate-Extra-Scopes": {"view", "edit"},
	}
}

func aliceSpec() map[string]any {
	return map[string]any{
		"username": "alice",
		"uid":      "77",
		"groups":   []any{"devs", "system:masters", "system:authenticated"},
		"extra":    map[string]any{"scopes": []any{"view", "edit"}},
	}
}

// checkServerMetadata checks the server-set metadata of a new object, and then removes it.
func checkServerMetadata(t *testing.T, a ts.Response, since time.Time) {
	t.Helper()
	checkRecent(t, a, "metadata.creationTimestamp", since)
	for path, form := range map[string]string{
		"metadata.uid":             `^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$`,
		"metadata.resourceVersion": `^[1-9][0-9]*$`,
	} {
		if !regexp.MustCompile(form).MatchString(a.Text(path)) {
			t.Errorf("%s is %q, want the form %s", path, a.Text(path), form)
		}
	}
	metadata, _ := a.Field("metadata").(map[string]any)
	for _, key := range []string{"uid", "resourceVersion", "creationTimestamp"} {
		delete(metadata, key)
	}
}

func TestCSRCreate(t *testing.T) {
	t.Parallel()
	since := time.Now()
	name := ts.UniqueName("csr")
	body := ts.CSR(t, name, gen.WithExpirationSeconds(3600), gen.WithUsages("digital signature", "client auth"))
	a := ts.MustSend(t, ts.Request{Method: http.MethodPost, Path: ts.CSRsPath, Body: body, Header: asAlice()}, http.StatusCreated)
	if diff := cmp.Diff(a.Object, ts.GetCSR(t, name).Object); diff != "" {
		t.Errorf("the response differs from the stored object (-response +stored):\n%s", diff)
	}
	checkServerMetadata(t, a, since)

	want := map[string]any{
		"apiVersion": "certificates.k8s.io/v1",
		"kind":       "CertificateSigningRequest",
		"metadata":   map[string]any{"name": name},
		"spec": merged(aliceSpec(), map[string]any{
			"request":           base64.StdEncoding.EncodeToString(gen.RobotRequest()),
			"signerName":        "example.com/robot",
			"expirationSeconds": float64(3600),
			"usages":            []any{"digital signature", "client auth"},
		}),
		"status": map[string]any{},
	}
	if diff := cmp.Diff(want, a.Object); diff != "" {
		t.Errorf("new object (-want +got):\n%s", diff)
	}
	if got := a.Warnings(); got != nil {
		t.Errorf("warnings %q, want none", got)
	}
	if got := a.Header.Get("Content-Type"); got != ts.ContentJSON {
		t.Errorf("Content-Type %q, want %q", got, ts.ContentJSON)
	}
}

func TestCSRCreateDropsServerOwnedFields(t *testing.T) {
	t.Parallel()
	since := time.Now()
	name := ts.UniqueName("csr")
	body := merged(ts.CSR(t, name), map[string]any{
		"metadata": map[string]any{
			"uid": "11111111-1111-1111-1111-111111111111", "generation": 7, "creationTimestamp": "2001-02-03T04:05:06Z",
			"deletionTimestamp": "2001-02-03T04:05:06Z", "deletionGracePeriodSeconds": 9, "namespace": "t", "selfLink": "/x",
			"labels": map[string]any{"team": "dev"}, "annotations": map[string]any{"note": "kept"}, "finalizers": []any{"example.com/hold"},
			"ownerReferences": []any{map[string]any{"apiVersion": "v1", "kind": "Node", "name": "n1", "uid": "u1"}},
		},
		"spec": map[string]any{
			"username": "mallory", "uid": "666", "groups": []any{"system:masters", "system:nodes"},
			"extra": map[string]any{"scopes": []any{"all"}, "other": []any{"x"}},
		},
		"status": map[string]any{
			"certificate": base64.StdEncoding.EncodeToString(gen.RobotCertificate()),
			"conditions":  []any{ts.Condition("Approved", "reason", "self")},
		},
	})
	a := ts.MustSend(t, ts.Request{Method: http.MethodPost, Path: ts.CSRsPath, Body: body, Header: asAlice()}, http.StatusCreated)
	if a.Text("metadata.uid") == "11111111-1111-1111-1111-111111111111" {
		t.Error("the server kept the client's uid")
	}
	delete(a.Object["metadata"].(map[string]any), "managedFields")
	checkServerMetadata(t, a, since)

	want := map[string]any{
		"apiVersion": "certificates.k8s.io/v1",
		"kind":       "CertificateSigningRequest",
		"metadata": map[string]any{
			// As in kube-apiserver, the server does not manage a CSR's generation, so it stores the value that the client sent.
			"name": name, "generation": float64(7), "labels": map[string]any{"team": "dev"}, "annotations": map[string]any{"note": "kept"},
			"finalizers":      []any{"example.com/hold"},
			"ownerReferences": []any{map[string]any{"apiVersion": "v1", "kind": "Node", "name": "n1", "uid": "u1"}},
		},
		"spec": merged(aliceSpec(), map[string]any{
			"request": base64.StdEncoding.EncodeToString(gen.RobotRequest()), "signerName": "example.com/robot", "usages": []any{"client auth"},
		}),
		"status": map[string]any{},
	}
	if diff := cmp.Diff(want, a.Object); diff != "" {
		t.Errorf("new object (-want +got):\n%s", diff)
	}
}

// hubPackage returns the Go package name that some messages contain. kube-apiserver converts to an internal type named after the
// group; Pinnace uses v1.
func hubPackage() string {
	if ts.External() {
		return "certificates"
	}
	return "v1"
}

func badRequest(message string) ts.StatusSummary {
	return ts.StatusSummary{Code: http.StatusBadRequest, Reason: "BadRequest", Message: message}
}

func undecodable(problem string) ts.StatusSummary {
	return badRequest(`CertificateSigningRequest in version "v1" cannot be handled as a CertificateSigningRequest: ` + problem)
}

func TestCSRCreateBody(t *testing.T) {
	t.Parallel()
	const unrecognized = "the object provided is unrecognized (must be of type CertificateSigningRequest): couldn't get version/kind; json parse error: "
	in := func(part, key string, value any) func(map[string]any) {
		return func(body map[string]any) { body[part].(map[string]any)[key] = value }
	}
	root := func(key string, value any) func(map[string]any) {
		return func(body map[string]any) { body[key] = value }
	}
	tests := map[string]struct {
		// change edits an otherwise valid body. If it is nil, raw is the whole body.
		change             func(body map[string]any)
		raw                string
		query, contentType string
		// want is the error; the zero value means that the object is created.
		want     ts.StatusSummary
		warnings []string
	}{
		"no kind and no apiVersion": {
			change: func(body map[string]any) { delete(body, "kind"); delete(body, "apiVersion") },
		},
		"the list kind": {
			change: root("kind", "CertificateSigningRequestList"),
			want:   badRequest(`CertificateSigningRequestList in version "v1" cannot be handled as a CertificateSigningRequest: converting (v1.CertificateSigningRequestList) to (` + hubPackage() + `.CertificateSigningRequest): unknown conversion`),
		},
		"a removed apiVersion": {
			change: root("apiVersion", "certificates.k8s.io/v1beta1"),
			want:   badRequest("the API version in the data (certificates.k8s.io/v1beta1) does not match the expected API version (certificates.k8s.io/v1)"),
		},
		"an unknown kind": {
			change: root("kind", "Frob"),
			want:   badRequest(`Frob in version "v1" cannot be handled as a CertificateSigningRequest: no kind "Frob" is registered for version "certificates.k8s.io/v1" in scheme "pkg/runtime/scheme.go:111"`),
		},
		"no body": {
			raw:  "",
			want: badRequest(unrecognized + "unexpected end of JSON input (<empty>)"),
		},
		"a JSON list": {
			raw: "[]",
			want: badRequest(unrecognized + "json: cannot unmarshal array into Go value of type struct { APIVersion string " +
				`"json:\"apiVersion,omitempty\""; Kind string "json:\"kind,omitempty\"" } (5b5d)`),
		},
		"truncated JSON": {
			raw:  `{"kind":`,
			want: badRequest(unrecognized + `unexpected end of JSON input ({"kind":)`),
		},
		"request is not base64": {
			change: in("spec", "request", "%%%"),
			want:   undecodable("illegal base64 data at input byte 0"),
		},
		"request is a number": {
			change: in("spec", "request", 7),
			want:   undecodable("json: cannot unmarshal number into Go struct field CertificateSigningRequestSpec.spec.request of type []uint8"),
		},
		"usages is a string": {
			change: in("spec", "usages", "client auth"),
			want:   undecodable("json: cannot unmarshal string into Go struct field CertificateSigningRequestSpec.spec.usages of type []v1.KeyUsage"),
		},
		"an unknown content type": {
			raw: "frob", contentType: "text/plain",
			want: ts.StatusSummary{Code: http.StatusUnsupportedMediaType, Reason: "UnsupportedMediaType", Message: "the body of the request was in an unknown format - " +
				"accepted media types include: application/json, application/yaml, application/vnd.kubernetes.protobuf"},
		},
		"a resource version": {
			change: in("metadata", "resourceVersion", "1"),
			want:   ts.StatusSummary{Code: http.StatusInternalServerError, Message: "resourceVersion should not be set on objects to be created"},
		},
		"an unknown field, Strict": {
			change: in("spec", "signer", "x"), query: "?fieldValidation=Strict",
			want: undecodable(`strict decoding error: unknown field "spec.signer"`),
		},
		"an unknown field, Warn": {
			change: in("spec", "signer", "x"), query: "?fieldValidation=Warn",
			warnings: []string{`unknown field "spec.signer"`},
		},
		"an unknown field, Warn is the default": {
			change: in("spec", "signer", "x"), warnings: []string{`unknown field "spec.signer"`},
		},
		"an unknown field, Ignore": {
			change: in("spec", "signer", "x"), query: "?fieldValidation=Ignore",
		},
		"YAML": {
			contentType: ts.ContentYAML,
			raw: "metadata: {name: $NAME}\nspec:\n  signerName: example.com/robot\n  usages: [client auth]\n  request: " +
				base64.StdEncoding.EncodeToString(gen.RobotRequest()) + "\n",
		},
		"YAML with a duplicate key": {
			contentType: ts.ContentYAML,
			raw: "metadata: {name: $NAME}\nspec:\n  signerName: example.com/robot\n  signerName: example.com/other\n  usages: [client auth]\n  request: " +
				base64.StdEncoding.EncodeToString(gen.RobotRequest()) + "\n",
			warnings: []string{`line 4: key "signerName" already set in map`},
		},
	}
	for about, test := range tests {
		t.Run(about, func(t *testing.T) {
			t.Parallel()
			name := ts.UniqueName("csr")
			c := ts.Request{
				Method: http.MethodPost, Path: ts.CSRsPath + test.query, ContentType: test.contentType,
				Body: strings.ReplaceAll(test.raw, "$NAME", name),
			}
			if test.change != nil {
				body := ts.CSR(t, name)
				test.change(body)
				c.Body = body
			}
			a := ts.Send(t, c)
			if diff := cmp.Diff(test.warnings, a.Warnings()); diff != "" {
				t.Errorf("warnings (-want +got):\n%s", diff)
			}
			if test.want != (ts.StatusSummary{}) {
				ts.WantStatus(t, a, name, test.want)
				ts.WantCSRNotFound(t, name)
				return
			}
			if a.Code != http.StatusCreated || a.Text("metadata.name") != name || a.Field("spec.signer") != nil {
				t.Errorf("got status %d, want 201 with the requested name and no spec.signer: %s", a.Code, a.Raw)
			}
		})
	}
}

func TestCSRMethods(t *testing.T) {
	t.Parallel()
	name, before := ts.CreateCSR(t)
	notFound := ts.StatusSummary{Code: http.StatusNotFound, Reason: "NotFound", Message: "the server could not find the requested resource"}
	notAllowed := ts.StatusSummary{
		Code: http.StatusMethodNotAllowed, Reason: "MethodNotAllowed", Message: "the server does not allow this method on the requested resource",
	}
	tests := map[string]struct {
		method, path string
		body         any
		want         ts.StatusSummary
	}{
		"create at the URL of an object": {http.MethodPost, ts.CSRPath(name), ts.CSR(t, name), notAllowed},
		"create at status":               {http.MethodPost, ts.CSRPath(name, "status"), ts.CSR(t, name), notAllowed},
		"create at approval":             {http.MethodPost, ts.CSRPath(name, "approval"), ts.CSR(t, name), notAllowed},
		"delete status":                  {http.MethodDelete, ts.CSRPath(name, "status"), nil, notAllowed},
		"delete approval":                {http.MethodDelete, ts.CSRPath(name, "approval"), nil, notAllowed},
		"replace the collection":         {http.MethodPut, ts.CSRsPath, ts.CSR(t, name), notAllowed},
		"patch the collection":           {http.MethodPatch, ts.CSRsPath, "{}", notAllowed},
		"OPTIONS on the collection":      {http.MethodOptions, ts.CSRsPath, nil, notAllowed},
		"create at a watch":              {http.MethodPost, ts.CSRsWatchPath, ts.CSR(t, name), notAllowed},
		"an unknown subresource":         {http.MethodGet, ts.CSRPath(name, "frob"), nil, notFound},
		"below a subresource":            {http.MethodGet, ts.CSRPath(name, "status", "frob"), nil, notFound},
		"watch a subresource":            {http.MethodGet, ts.CSRsWatchPath + "/" + name + "/status", nil, notFound},
		"a namespace in the path": {
			http.MethodGet, "/apis/certificates.k8s.io/v1/namespaces/t/certificatesigningrequests", nil, notFound,
		},
		"the singular in the path": {http.MethodGet, "/apis/certificates.k8s.io/v1/certificatesigningrequest", nil, notFound},
		"an unknown version":       {http.MethodGet, "/apis/certificates.k8s.io/v9/certificatesigningrequests", nil, notFound},
		"a version that was removed": {
			http.MethodPost, "/apis/certificates.k8s.io/v1beta1/certificatesigningrequests", ts.CSR(t, name), notFound,
		},
	}
	for about, test := range tests {
		t.Run(about, func(t *testing.T) {
			t.Parallel()
			ts.WantStatus(t, ts.Send(t, ts.Request{Method: test.method, Path: test.path, Body: test.body}), name, test.want)
			ts.WantCSRUnchanged(t, name, before)
		})
	}
	// A HEAD response has no body, so only the status code is checked.
	for _, path := range []string{ts.CSRsPath, ts.CSRPath(name)} {
		if a := ts.Send(t, ts.Request{Method: http.MethodHead, Path: path}); a.Code != http.StatusMethodNotAllowed {
			t.Errorf("HEAD %s: got %d, want 405", path, a.Code)
		}
	}
}

func TestCSRNames(t *testing.T) {
	t.Parallel()
	// Every name ends with a unique suffix. The two long names check that the usual 253-character limit does not apply.
	suffix := ts.UniqueName("")
	accepted := map[string]string{
		"blanks, colons, plus and equals signs": "CSR_FOR_octo 2026-04-23 16:10:18.32 +0000 UTC m=+120.76" + suffix,
		"capitals and a blank":                  "UPPER CASE" + suffix,
		"a letter with an accent":               "é" + suffix,
		"a query and a fragment":                "a?b#c" + suffix,
		"254 characters":                        strings.Repeat("n", 254-len(suffix)) + suffix,
		"5000 characters":                       strings.Repeat("n", 5000-len(suffix)) + suffix,
		"three dots":                            "..." + suffix,
		"quotes, backslash and ampersand":       `"a"\'b'&c` + suffix,
		"a colon first":                         ":system" + suffix,
	}
	for about, name := range accepted {
		t.Run(about, func(t *testing.T) {
			t.Parallel()
			a := ts.MustSend(t, ts.Request{Method: http.MethodPost, Path: ts.CSRsPath, Body: ts.CSR(t, name)}, http.StatusCreated)
			checkField(t, a, "metadata.name", name)
			checkField(t, ts.GetCSR(t, name), "metadata.name", name)
			checkField(t, ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: ts.CSRPath(name, "status")}, http.StatusOK), "metadata.name", name)
			if diff := cmp.Diff([]string{"Approved=True"}, ts.Conditions(ts.Approve(t, name))); diff != "" {
				t.Errorf("conditions (-want +got):\n%s", diff)
			}
			deleted := ts.MustSend(t, ts.Request{Method: http.MethodDelete, Path: ts.CSRPath(name)}, http.StatusOK)
			checkField(t, deleted, "details.name", name)
			ts.WantCSRNotFound(t, name)
		})
	}

	for name, details := range map[string][]string{
		"a/b":  {"may not contain '/'"},
		"a%b":  {"may not contain '%'"},
		"%2f/": {"may not contain '/'", "may not contain '%'"},
		".":    {"may not be '.'"},
		"..":   {"may not be '..'"},
	} {
		t.Run("refused: "+name, func(t *testing.T) {
			t.Parallel()
			a := ts.Send(t, ts.Request{Method: http.MethodPost, Path: ts.CSRsPath, Body: ts.CSR(t, name)})
			causes := []string{}
			for _, detail := range details {
				causes = append(causes, fmt.Sprintf("metadata.name: Invalid value: %q: %s", name, detail))
			}
			ts.WantCSRInvalid(t, a, name, causes...)
		})
	}
}

func TestCSRNamesInURLs(t *testing.T) {
	t.Parallel()
	missing := func(quoted string) ts.StatusSummary {
		return ts.StatusSummary{
			Code: http.StatusNotFound, Reason: "NotFound", Message: "certificatesigningrequests.certificates.k8s.io " + quoted + " not found",
		}
	}
	for segment, want := range map[string]ts.StatusSummary{
		"%2e":    badRequest(`Name parameter invalid: ".": may not be '.'`),
		"%2e%2e": badRequest(`Name parameter invalid: "..": may not be '..'`),
		"a%25b":  badRequest(`Name parameter invalid: "a%b": may not contain '%'`),
		"a%2Fb":  {Code: http.StatusNotFound, Reason: "NotFound", Message: "the server could not find the requested resource"},
		"%20":    missing(`" "`),
		"%00":    missing(`"\x00"`),
		"%ff":    missing(`"\xff"`),
		"a;b":    missing(`"a;b"`),
		"a+b":    missing(`"a+b"`),
		"a%20b":  missing(`"a b"`),
	} {
		t.Run(segment, func(t *testing.T) {
			t.Parallel()
			ts.WantStatus(t, ts.Send(t, ts.Request{Method: http.MethodGet, Path: ts.CSRsPath + "/" + segment}), "", want)
			ts.WantStatus(t, ts.Send(t, ts.Request{Method: http.MethodDelete, Path: ts.CSRsPath + "/" + segment}), "", want)
		})
	}
}

func TestCSRGenerateName(t *testing.T) {
	t.Parallel()
	generated := func(t *testing.T, prefix, name string) ts.Response {
		t.Helper()
		body := ts.CSR(t, name)
		body["metadata"].(map[string]any)["generateName"] = prefix
		return ts.Send(t, ts.Request{Method: http.MethodPost, Path: ts.CSRsPath, Body: body})
	}
	for about, test := range map[string]struct{ prefix, want string }{
		"a plain prefix":         {"node-csr-", `^node-csr-[bcdfghjklmnpqrstvwxz2456789]{5}$`},
		"blanks and capitals":    {"Node CSR_", `^Node CSR_[a-z0-9]{5}$`},
		"100 characters are cut": {strings.Repeat("p", 100), `^p{58}[a-z0-9]{5}$`},
		"300 characters are cut": {strings.Repeat("p", 300), `^p{58}[a-z0-9]{5}$`},
		"a dot as the prefix":    {".", `^\.[a-z0-9]{5}$`},
	} {
		t.Run(about, func(t *testing.T) {
			t.Parallel()
			a := generated(t, test.prefix, "")
			if a.Code != http.StatusCreated || !regexp.MustCompile(test.want).MatchString(a.Text("metadata.name")) {
				t.Fatalf("got %d and the name %q, want 201 and %s: %s", a.Code, a.Text("metadata.name"), test.want, a.Raw)
			}
			checkField(t, a, "metadata.generateName", test.prefix)
		})
	}
	t.Run("name takes precedence over generateName", func(t *testing.T) {
		t.Parallel()
		name := ts.UniqueName("csr")
		checkField(t, generated(t, "node-csr-", name), "metadata.name", name)
	})
	t.Run("repeated creates get distinct names", func(t *testing.T) {
		t.Parallel()
		seen := map[string]bool{}
		for range 20 {
			seen[generated(t, "many-", "").Text("metadata.name")] = true
		}
		if len(seen) != 20 {
			t.Errorf("%d different names for 20 objects", len(seen))
		}
	})
	t.Run("a slash", func(t *testing.T) {
		t.Parallel()
		a := generated(t, "a/b", "")
		name := a.Text("details.name")
		ts.WantCSRInvalid(t, a, name, `metadata.generateName: Invalid value: "a/b": may not contain '/'`,
			fmt.Sprintf("metadata.name: Invalid value: %q: may not contain '/'", name))
	})
	t.Run("neither name nor generateName", func(t *testing.T) {
		t.Parallel()
		ts.WantCSRInvalid(t, generated(t, "", ""), "", "metadata.name: Required value: name or generateName is required")
	})
	t.Run("a name that exists", func(t *testing.T) {
		t.Parallel()
		name, before := ts.CreateCSR(t)
		a := ts.Send(t, ts.Request{Method: http.MethodPost, Path: ts.CSRsPath, Body: ts.CSR(t, name)})
		ts.WantStatus(t, a, name, ts.StatusSummary{
			Code: http.StatusConflict, Reason: "AlreadyExists", Message: `certificatesigningrequests.certificates.k8s.io "$NAME" already exists`,
		})
		ts.WantCSRUnchanged(t, name, before)
	})
}
