// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package audit

import (
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"

	auditinternal "k8s.io/apiserver/pkg/apis/audit"
	"k8s.io/apiserver/pkg/audit/policy"
	genericapifilters "k8s.io/apiserver/pkg/endpoints/filters"
	"k8s.io/apiserver/pkg/endpoints/request"
)

// stageRefuser is a sink that fails for the events of one stage.
type stageRefuser struct {
	stage   auditinternal.Stage
	refused bool
}

func (s *stageRefuser) ProcessEvents(events ...*auditinternal.Event) bool {
	refuse := slices.ContainsFunc(events, func(event *auditinternal.Event) bool { return event.Stage == s.stage })
	s.refused = s.refused || refuse
	return !refuse
}

// loadPolicy enables the RequestReceived stage for a strict backend, and warns if a policy omits it.
func TestOnlyRequestReceivedRejectsRequests(t *testing.T) {
	t.Parallel()
	for stage, want := range map[auditinternal.Stage]int{
		auditinternal.StageRequestReceived:  http.StatusInternalServerError,
		auditinternal.StageResponseStarted:  http.StatusOK,
		auditinternal.StageResponseComplete: http.StatusOK,
	} {
		sink := &stageRefuser{stage: stage}
		respond := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write([]byte("ok")) })
		logAll := policy.NewFakePolicyRuleEvaluator(auditinternal.LevelMetadata, nil)
		// Only long-running requests have the stage ResponseStarted.
		longRunning := func(*http.Request, *request.RequestInfo) bool { return true }
		handler := genericapifilters.WithAuditInit(genericapifilters.WithAudit(respond, sink, logAll, longRunning))

		ctx := request.WithRequestInfo(t.Context(), &request.RequestInfo{Verb: "post", Path: "/"})
		w := httptest.NewRecorder()
		handler.ServeHTTP(w, httptest.NewRequestWithContext(ctx, http.MethodPost, "/", nil))
		if !sink.refused {
			t.Errorf("%s: the sink got no event", stage)
		}
		if w.Code != want || (want == http.StatusOK && w.Body.String() != "ok") {
			t.Errorf("%s: got %d %q from a failing sink, want %d", stage, w.Code, w.Body, want)
		}
	}
}
