// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"bytes"
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	auditv1 "k8s.io/apiserver/pkg/apis/audit/v1"
	genericoptions "k8s.io/apiserver/pkg/server/options"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

func TestOversizedLabelSelectorIsAudited(t *testing.T) {
	t.Parallel()
	logFile := filepath.Join(t.TempDir(), "audit.log")
	s, _ := newServerOf(t, newConfig(t, newOptions(t, t.TempDir(), func(o *options.Options) {
		o.Audit.LogOptions.Path, o.Audit.LogOptions.BatchOptions.Mode = logFile, genericoptions.ModeBlocking
		o.Authentication.TokenFile = writeTempFile(t, "valid,ann,1\n")
	})), nil)
	stop := run(t, s)
	ready(t, s)

	path := "/apis/apps/v1/namespaces/default/daemonsets?labelSelector=" + strings.Repeat("a", 401)
	for token, code := range map[string]int{
		"invalid": http.StatusUnauthorized, "valid": http.StatusForbidden, s.Generic.LoopbackClientConfig.BearerToken: http.StatusBadRequest,
	} {
		client := clientOf(rest.CopyConfig(s.Generic.LoopbackClientConfig))
		client.Generic.LoopbackClientConfig.BearerToken = token
		send(t, client, testRequest{method: http.MethodDelete, path: path, code: code})
	}
	require.NoError(t, stop())

	var audited []int32
	for _, event := range auditEvents(t, logFile) {
		if event.RequestURI == path {
			audited = append(audited, event.ResponseStatus.Code)
		}
	}
	slices.Sort(audited)
	if diff := cmp.Diff([]int32{http.StatusBadRequest, http.StatusUnauthorized, http.StatusForbidden}, audited); diff != "" {
		t.Errorf("audited responses (-want +got):\n%s", diff)
	}
}

func auditEvents(t *testing.T, path string) (events []auditv1.Event) {
	t.Helper()
	content, err := os.ReadFile(path)
	require.NoError(t, err)
	for line := range bytes.Lines(content[:bytes.LastIndexByte(content, '\n')+1]) {
		var event auditv1.Event
		require.NoError(t, json.Unmarshal(line, &event))
		events = append(events, event)
	}
	return events
}
