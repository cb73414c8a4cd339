// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package daemonset

import (
	"net/http"
	"strings"
	"testing"

	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

// The shared server runs in this process too, without the flag.
func TestEachServerDecidesOnPrivilegedContainers(t *testing.T) {
	t.Parallel()
	ts.SkipIfExternal(t, "the warning is Pinnace's")
	create := ts.Request{
		Method: http.MethodPost, Path: ts.DaemonSetsPath("default"),
		Body: ts.DaemonSet(t, "agent", container("securityContext: {privileged: true}")),
	}
	wantRefusal := func() {
		t.Helper()
		got := ts.MustSend(t, create, http.StatusUnprocessableEntity).Warnings()
		if len(got) != 1 || !strings.Contains(got[0], "--allow-privileged") {
			t.Errorf("got the warnings %q, want one that names the flag", got)
		}
	}
	wantRefusal()
	allowed := create
	allowed.Config = ts.StartEnvironment(t, &envtest.Environment{Args: []string{"--allow-privileged"}})
	if got := ts.MustSend(t, allowed, http.StatusCreated).Warnings(); len(got) > 0 {
		t.Errorf("got the warnings %q, want none", got)
	}
	wantRefusal()
}
