// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"k8s.io/client-go/rest"
)

func TestAnotherVersionIsRefused(t *testing.T) {
	t.Parallel()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/version" {
			t.Errorf("got a request for %s, want /version", r.URL)
		}
		fmt.Fprint(w, `{"major":"1","minor":"37","gitVersion":"v1.37.1"}`)
	}))
	defer server.Close()
	config := &rest.Config{Host: server.URL}
	if err := checkVersion(t.Context(), config, "v1.37.1"); err != nil {
		t.Error(err)
	}
	if err := checkVersion(t.Context(), config, "v1.37.2"); err == nil || !strings.Contains(err.Error(), "kube-apiserver is v1.37.1") {
		t.Errorf("got error %v, want one that names the server's actual version", err)
	}
}
