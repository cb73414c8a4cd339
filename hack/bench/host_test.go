// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

func TestHostTableHasMediansAndAddedHeap(t *testing.T) {
	t.Parallel()
	table := hostTable([]*hostState{
		{label: "Empty", samples: []hostSample{
			{12 << 20, 40 << 20, time.Second}, {10 << 20, 60 << 20, 4 * time.Second}, {11 << 20, 45 << 20, 2 * time.Second},
		}},
		{label: "Full", samples: []hostSample{{31 << 20, 90 << 20, 3 * time.Second}}},
	})
	var got []string
	for line := range strings.Lines(table) {
		got = append(got, strings.Join(strings.Fields(line), " "))
	}
	want := []string{
		"| Empty | 11.0 (10.0 to 12.0) | | 45.0 (40.0 to 60.0) | 2.00 (1.00 to 4.00) |",
		"| Full | 31.0 | 20.0 | 90.0 | 3.00 |",
	}
	if diff := cmp.Diff(want, got[2:]); diff != "" {
		t.Errorf("rows (-want +got):\n%s", diff)
	}
}

func TestCheckPolicyNeedsDenialByParameter(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		status  int
		message string
		wantErr bool
	}{
		"denied by the parameter": {http.StatusUnprocessableEntity, "images must come from registry.example/", false},
		"parameter not found":     {http.StatusUnprocessableEntity, "no params found for policy binding", true},
		"admitted":                {http.StatusCreated, "", true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				body, _ := io.ReadAll(r.Body)
				if !bytes.Contains(body, []byte(allowedRegistry)) {
					http.Error(w, test.message, test.status)
				}
			}))
			defer server.Close()
			if err := checkPolicy(t.Context(), &client{server.Client(), server.URL}); (err != nil) != test.wantErr {
				t.Errorf("got %v, want an error: %t", err, test.wantErr)
			}
		})
	}
}
