// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package auth

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"
	authorizationv1 "k8s.io/api/authorization/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

const webhookConfiguration = `apiVersion: apiserver.config.k8s.io/v1
kind: AuthorizationConfiguration
authorizers:
- type: Webhook
  name: mine
  webhook:
    timeout: 30s
    subjectAccessReviewVersion: v1
    matchConditionSubjectAccessReviewVersion: v1
    failurePolicy: Deny
    connectionInfo: {type: KubeConfigFile, kubeConfigFile: %s}
    matchConditions: [{expression: "request.user == 'robot' && has(request.resourceAttributes)"}]
- {type: RBAC, name: rbac}
`

// The webhook receives the selectors, so it can limit a user to one signer's CSRs.
func TestSelectorsReachTheAuthorizer(t *testing.T) {
	t.Parallel()
	ts.SkipIfExternal(t, "the test starts a server with a configuration of its own")
	var lock sync.Mutex
	asked := map[string][]metav1.FieldSelectorRequirement{}
	webhook := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var review authorizationv1.SubjectAccessReview
		if err := json.NewDecoder(r.Body).Decode(&review); err != nil {
			t.Error(err)
		}
		resource := review.Spec.ResourceAttributes
		if selector := resource.FieldSelector; selector != nil {
			lock.Lock()
			asked[resource.Verb] = selector.Requirements
			lock.Unlock()
			review.Status.Allowed = cmp.Equal(selector.Requirements, []metav1.FieldSelectorRequirement{{Key: "spec.signerName", Operator: metav1.FieldSelectorOpIn, Values: []string{"a.b/c"}}})
		}
		w.Header().Set("Content-Type", "application/json")
		if err := json.NewEncoder(w).Encode(review); err != nil {
			t.Error(err)
		}
	}))
	t.Cleanup(webhook.Close)
	dir := t.TempDir()
	kubeconfig, configuration := filepath.Join(dir, "webhook.kubeconfig"), filepath.Join(dir, "authorization.yaml")
	for path, text := range map[string]string{
		kubeconfig: fmt.Sprintf(`{"apiVersion": "v1", "kind": "Config", "current-context": "c", "clusters": [{"name": "c", "cluster": {"server": %q}}],
			"contexts": [{"name": "c", "context": {"cluster": "c", "user": "u"}}], "users": [{"name": "u", "user": {}}]}`, webhook.URL),
		configuration: fmt.Sprintf(webhookConfiguration, kubeconfig),
	} {
		require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
	}
	server := &envtest.Environment{Args: []string{"--controllers=", "--authorization-config=" + configuration}}
	ts.StartEnvironment(t, server)
	robot, err := server.AddUser("robot")
	require.NoError(t, err)
	for name, c := range map[string]struct {
		method, query string
		want          int
	}{
		"list of one signer":         {http.MethodGet, "?fieldSelector=spec.signerName=a.b/c", http.StatusOK},
		"list of another":            {http.MethodGet, "?fieldSelector=spec.signerName=a.b/d", http.StatusForbidden},
		"list of all":                {http.MethodGet, "", http.StatusForbidden},
		"watch of one signer":        {http.MethodGet, "?watch=true&timeoutSeconds=1&fieldSelector=spec.signerName=a.b/c", http.StatusOK},
		"watch of all":               {http.MethodGet, "?watch=true&timeoutSeconds=1", http.StatusForbidden},
		"delete one signer's CSRs":   {http.MethodDelete, "?fieldSelector=spec.signerName=a.b/c", http.StatusOK},
		"delete other signers' CSRs": {http.MethodDelete, "?fieldSelector=spec.signerName!=a.b/c", http.StatusForbidden},
	} {
		t.Run(name, func(t *testing.T) {
			ts.MustSend(t, ts.Request{Config: robot, Method: c.method, Path: ts.CSRsPath + c.query}, c.want)
		})
	}
	for _, verb := range []string{"list", "watch", "deletecollection"} {
		if len(asked[verb]) == 0 {
			t.Errorf("the webhook received no selector for %s", verb)
		}
	}
}
