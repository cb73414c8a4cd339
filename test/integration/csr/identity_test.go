// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package csr

import (
	"net/http"
	"testing"

	"github.com/google/go-cmp/cmp"

	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

func forgedIdentity() map[string]any {
	return map[string]any{"spec": map[string]any{
		"username": "mallory", "uid": "666", "groups": []any{"system:masters", "system:nodes"},
		"extra": map[string]any{"scopes": []any{"all"}, "forged": []any{"yes"}},
	}}
}

func identityOf(a ts.Response) map[string]any {
	out := map[string]any{}
	for _, key := range []string{"username", "uid", "groups", "extra"} {
		if value := a.Field("spec." + key); value != nil {
			out[key] = value
		}
	}
	return out
}

func TestCSRIdentity(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		header http.Header
		want   map[string]any
	}{
		"name, uid, groups and extra": {header: asAlice(), want: aliceSpec()},
		"a name and a group": {
			header: http.Header{"Impersonate-User": {"carol"}, "Impersonate-Group": {"system:masters"}},
			want:   map[string]any{"username": "carol", "groups": []any{"system:masters", "system:authenticated"}},
		},
		"a duplicate group": {
			header: http.Header{"Impersonate-User": {"carol"}, "Impersonate-Group": {"devs", "system:masters", "devs"}},
			want:   map[string]any{"username": "carol", "groups": []any{"devs", "system:masters", "devs", "system:authenticated"}},
		},
		"system:authenticated is not added twice": {
			header: http.Header{"Impersonate-User": {"carol"}, "Impersonate-Group": {"system:authenticated", "system:masters"}},
			want:   map[string]any{"username": "carol", "groups": []any{"system:authenticated", "system:masters"}},
		},
		"a node": {
			header: http.Header{"Impersonate-User": {"system:node:n1"}, "Impersonate-Group": {"system:nodes", "system:masters"}},
			want:   map[string]any{"username": "system:node:n1", "groups": []any{"system:nodes", "system:masters", "system:authenticated"}},
		},
		"extra keys are lower-cased and unescaped": {
			header: http.Header{
				"Impersonate-User": {"carol"}, "Impersonate-Group": {"system:masters"},
				"Impersonate-Extra-Acme.com%2fproject": {"p1"}, "Impersonate-Extra-Team": {"a", "b"},
			},
			want: map[string]any{
				"username": "carol", "groups": []any{"system:masters", "system:authenticated"},
				"extra": map[string]any{"acme.com/project": []any{"p1"}, "team": []any{"a", "b"}},
			},
		},
		"letters outside ASCII": {
			header: http.Header{"Impersonate-User": {"jürgen müller"}, "Impersonate-Group": {"système", "system:masters"}},
			want:   map[string]any{"username": "jürgen müller", "groups": []any{"système", "system:masters", "system:authenticated"}},
		},
	}
	for about, test := range tests {
		t.Run(about, func(t *testing.T) {
			t.Parallel()
			for how, body := range map[string]map[string]any{
				"plain":  ts.CSR(t, ts.UniqueName("csr")),
				"forged": merged(ts.CSR(t, ts.UniqueName("csr")), forgedIdentity()),
			} {
				a := ts.MustSend(t, ts.Request{Method: http.MethodPost, Path: ts.CSRsPath, Body: body, Header: test.header}, http.StatusCreated)
				if diff := cmp.Diff(test.want, identityOf(ts.GetCSR(t, a.Text("metadata.name")))); diff != "" {
					t.Errorf("identity of a %s request (-want +got):\n%s", how, diff)
				}
			}
		})
	}

	t.Run("server-side apply also records the requester", func(t *testing.T) {
		t.Parallel()
		name := ts.UniqueName("csr")
		a := ts.MustSend(t, ts.Request{
			Method: http.MethodPatch, Path: ts.CSRPath(name) + "?fieldManager=m", ContentType: ts.ApplyPatch, Header: asAlice(),
			Body: merged(ts.CSR(t, name), forgedIdentity()),
		}, http.StatusCreated)
		if diff := cmp.Diff(aliceSpec(), identityOf(a)); diff != "" {
			t.Errorf("identity (-want +got):\n%s", diff)
		}
	})

	t.Run("later writers do not change the requester", func(t *testing.T) {
		t.Parallel()
		a := ts.MustSend(t, ts.Request{Method: http.MethodPost, Path: ts.CSRsPath, Body: ts.CSR(t, ts.UniqueName("csr")), Header: asAlice()}, http.StatusCreated)
		name := a.Text("metadata.name")
		carol := http.Header{"Impersonate-User": {"carol"}, "Impersonate-Group": {"system:masters"}}
		for path, change := range map[string]map[string]any{
			ts.CSRPath(name):             withLabel("a", "1"),
			ts.CSRPath(name, "approval"): ts.WithConditions(ts.Condition("Approved")),
			ts.CSRPath(name, "status"):   withLabel("b", "2"),
		} {
			a := ts.MustSend(t, ts.Request{
				Method: http.MethodPatch, Path: path, ContentType: ts.MergePatch, Header: carol, Body: merged(forgedIdentity(), change),
			}, http.StatusOK)
			if diff := cmp.Diff(aliceSpec(), identityOf(a)); diff != "" {
				t.Errorf("identity after a patch of %s (-want +got):\n%s", path, diff)
			}
		}
	})

	t.Run("a uid without a user", func(t *testing.T) {
		t.Parallel()
		a := ts.Send(t, ts.Request{
			Method: http.MethodPost, Path: ts.CSRsPath, Body: ts.CSR(t, ts.UniqueName("csr")), Header: http.Header{"Impersonate-Uid": {"77"}},
		})
		ts.WantStatus(t, a, "", badRequest(`requested &user.DefaultInfo{Name:"", UID:"77", Groups:[]string(nil), Extra:map[string][]string(nil)} without impersonating a user name`))
	})
}
