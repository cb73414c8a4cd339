// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package authz_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	authorizationv1 "k8s.io/api/authorization/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"

	"github.com/pinnace-io/pinnace/internal/authz"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// fakeRBAC is a fake RBAC authorizer that allows only "get" requests from the user "ada".
type fakeRBAC struct {
	authorizer.AuthorizerFunc
	authorizer.RuleResolver
}

func newFakeRBAC() fakeRBAC {
	return fakeRBAC{AuthorizerFunc: func(_ context.Context, a authorizer.Attributes) (authorizer.Decision, string, error) {
		if a.GetUser().GetName() == "ada" && a.GetVerb() == "get" {
			return authorizer.DecisionAllow, "roles", nil
		}
		return authorizer.DecisionNoOpinion, "", nil
	}}
}

// webhook starts an authorization webhook and returns the path of its kubeconfig. The webhook denies all requests from the user
// "eve", allows "bob" to list with a field selector, and otherwise has no opinion.
func webhook(t *testing.T) string {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var review authorizationv1.SubjectAccessReview
		if err := json.NewDecoder(r.Body).Decode(&review); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		selector := review.Spec.ResourceAttributes.FieldSelector
		review.Status.Denied = review.Spec.User == "eve"
		review.Status.Allowed = review.Spec.User == "bob" && selector != nil && selector.Requirements[0].Key == "spec.signerName"
		review.Status.Reason = "webhook"
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(review)
	}))
	t.Cleanup(server.Close)
	path := filepath.Join(t.TempDir(), "webhook.kubeconfig")
	write(t, path, fmt.Sprintf(`{"apiVersion": "v1", "kind": "Config", "current-context": "c",
		"clusters": [{"name": "c", "cluster": {"server": %q}}], "contexts": [{"name": "c", "context": {"cluster": "c", "user": "u"}}],
		"users": [{"name": "u", "user": {}}]}`, server.URL))
	return path
}

func write(t *testing.T, path, text string) {
	t.Helper()
	// Replace the file atomically, as an editor or a ConfigMap volume does.
	require.NoError(t, os.WriteFile(path+".new", []byte(text), 0o600))
	require.NoError(t, os.Rename(path+".new", path))
}

// configuration returns an AuthorizationConfiguration with a webhook before or after RBAC. The webhook's match condition skips
// update requests.
func configuration(kubeconfig string, first bool) string {
	const rbac = "- {type: RBAC, name: rbac}\n"
	hook := "- type: Webhook\n  name: hook\n  webhook:\n" +
		"    authorizedTTL: 1ms\n    unauthorizedTTL: 1ms\n    timeout: 30s\n    subjectAccessReviewVersion: v1\n" +
		"    matchConditionSubjectAccessReviewVersion: v1\n    failurePolicy: Deny\n" +
		"    connectionInfo: {type: KubeConfigFile, kubeConfigFile: " + kubeconfig + "}\n" +
		"    matchConditions: [{expression: \"request.resourceAttributes.verb != 'update'\"}]\n"
	all := rbac + hook
	if first {
		all = hook + rbac
	}
	return "apiVersion: apiserver.config.k8s.io/v1\nkind: AuthorizationConfiguration\nauthorizers:\n" + all
}

func authorizeUser(t *testing.T, chain *authz.Chain, name, verb string, groups ...string) (authorizer.Decision, string) {
	t.Helper()
	asked := authorizer.AttributesRecord{
		User: &user.DefaultInfo{Name: name, Groups: groups}, Verb: verb, ResourceRequest: true,
		APIGroup: "certificates.k8s.io", APIVersion: "v1", Resource: "certificatesigningrequests",
	}
	if verb == "list" {
		asked.FieldSelectorRequirements = fields.OneTermEqualSelector("spec.signerName", "a.b/c").Requirements()
	}
	decision, reason, err := chain.Authorize(t.Context(), asked)
	require.NoError(t, err)
	return decision, reason
}

func TestWebhookWithRBAC(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "authorization.yaml")
	write(t, path, configuration(webhook(t), true))
	chain, err := authz.New(authz.Config{RBAC: newFakeRBAC(), File: path, ServerID: t.Name()})
	require.NoError(t, err)
	for name, c := range map[string]struct {
		user, verb string
		groups     []string
		want       authorizer.Decision
	}{
		"RBAC decides if the webhook has no opinion": {user: "ada", verb: "get", want: authorizer.DecisionAllow},
		"the webhook receives selectors and allows":  {user: "bob", verb: "list", want: authorizer.DecisionAllow},
		"no authorizer allows":                       {user: "bob", verb: "get", want: authorizer.DecisionNoOpinion},
		"the webhook refuses":                        {user: "eve", verb: "get", want: authorizer.DecisionDeny},
		"the webhook isn't asked about updates":      {user: "eve", verb: "update", want: authorizer.DecisionNoOpinion},
		"system:masters bypasses the webhook":        {user: "eve", verb: "get", groups: []string{user.SystemPrivilegedGroup}, want: authorizer.DecisionAllow},
	} {
		if got, reason := authorizeUser(t, chain, c.user, c.verb, c.groups...); got != c.want {
			t.Errorf("%s: decision is %d, want %d: %s", name, got, c.want, reason)
		}
	}
}

func TestConfigurationReload(t *testing.T) {
	t.Parallel()
	kubeconfig := webhook(t)
	path := filepath.Join(t.TempDir(), "authorization.yaml")
	write(t, path, "apiVersion: apiserver.config.k8s.io/v1\nkind: AuthorizationConfiguration\nauthorizers: [{type: RBAC, name: rbac}]\n")
	chain, err := authz.New(authz.Config{RBAC: newFakeRBAC(), File: path, ServerID: t.Name()})
	require.NoError(t, err)
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		chain.Run(ctx)
	}()
	defer func() { stop(); <-ended }()
	becomes := func(user, verb string, want authorizer.Decision) {
		t.Helper()
		require.Until(t, fmt.Sprintf("decision %d for %s to %s", want, user, verb), func() bool {
			got, _ := authorizeUser(t, chain, user, verb)
			return got == want
		})
	}
	becomes("eve", "get", authorizer.DecisionNoOpinion)
	write(t, path, configuration(kubeconfig, false))
	becomes("eve", "get", authorizer.DecisionDeny)
	// An invalid file is ignored, and the next valid one is loaded.
	write(t, path, "authorizers: []")
	becomes("eve", "get", authorizer.DecisionDeny)
	write(t, path, strings.Replace(configuration(kubeconfig, false), "!= 'update'", "== 'update'", 1))
	becomes("eve", "get", authorizer.DecisionNoOpinion)
}

func TestCheckFile(t *testing.T) {
	t.Parallel()
	const head = "apiVersion: apiserver.config.k8s.io/v1\nkind: AuthorizationConfiguration\n"
	for name, c := range map[string]struct{ text, want string }{
		"valid":                   {text: head + "authorizers: [{type: RBAC, name: rbac}]"},
		"empty file":              {want: "the file is empty"},
		"no authorizers":          {text: head, want: "at least one authorization mode must be defined"},
		"without RBAC":            {text: strings.Replace(configuration(webhook(t), true), "- {type: RBAC, name: rbac}\n", "", 1), want: "must include an authorizer of type RBAC"},
		"missing kubeconfig":      {text: configuration("/none", true), want: "no such file"},
		"RBAC by another name":    {text: head + "authorizers: [{type: RBAC, name: x}]", want: "authorizers[0].name: expected name rbac"},
		"Node by another name":    {text: head + "authorizers: [{type: RBAC, name: rbac}, {type: Node, name: x}]", want: "authorizers[1].name: expected name node"},
		"a cluster's file":        {text: head + "authorizers: [{type: Node, name: node}, {type: RBAC, name: rbac}]"},
		"a value of another type": {text: head + "authorizers: [{type: RBAC, name: rbac}, {webhook: {timeout: 3}}]", want: "authorizers[1].webhook.timeout: "},
		"InClusterConfig before RBAC": {
			text: strings.Replace(configuration("/none", true), "KubeConfigFile, kubeConfigFile: /none", "InClusterConfig", 1),
			want: `authorizers[0].webhook.connectionInfo.type: Unsupported value: "InClusterConfig"`,
		},
		"InClusterConfig after RBAC": {
			text: strings.Replace(configuration("/none", false), "KubeConfigFile, kubeConfigFile: /none", "InClusterConfig", 1),
			want: `authorizers[1].webhook.connectionInfo.type: Unsupported value: "InClusterConfig"`,
		},
		"unquoted negation": {
			text: strings.Replace(configuration(webhook(t), true), `"request.resourceAttributes.verb != 'update'"`, "! has(request.resourceAttributes)", 1),
			want: "quote it",
		},
		"second document":      {text: head + "authorizers: [{type: RBAC, name: rbac}]\n---\n" + head, want: "line 4: "},
		"empty first document": {text: "---\n---\n" + head + "authorizers: [{type: RBAC, name: rbac}]"},
		"unsupported type":     {text: head + "authorizers: [{type: AlwaysAllow, name: alwaysallow}]", want: `authorizers[0].type: Unsupported value: "AlwaysAllow"`},
		"unknown field":        {text: head + "authorizer: []", want: `unknown field "authorizer"`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			path := filepath.Join(t.TempDir(), "authorization.yaml")
			write(t, path, c.text)
			err := authz.CheckFile(path)
			if (err == nil) != (c.want == "") || (err != nil && !strings.Contains(err.Error(), c.want)) {
				t.Errorf("error is %v, want %q", err, c.want)
			}
		})
	}
}

func TestNodeGrantsNothing(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "authorization.yaml")
	write(t, path, "apiVersion: apiserver.config.k8s.io/v1\nkind: AuthorizationConfiguration\nauthorizers: [{type: Node, name: node}, {type: RBAC, name: rbac}]")
	chain, err := authz.New(authz.Config{RBAC: newFakeRBAC(), File: path})
	require.NoError(t, err)
	for name, want := range map[string]authorizer.Decision{"system:node:a": authorizer.DecisionNoOpinion, "ada": authorizer.DecisionAllow} {
		got, _, err := chain.Authorize(t.Context(), authorizer.AttributesRecord{
			User: &user.DefaultInfo{Name: name, Groups: []string{user.NodesGroup}}, Verb: "get", Resource: "secrets", ResourceRequest: true,
		})
		if got != want || err != nil {
			t.Errorf("%s: got %v and the error %v, want %v", name, got, err, want)
		}
	}
}
