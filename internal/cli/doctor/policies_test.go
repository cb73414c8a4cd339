// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor_test

import (
	"context"
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/pinnace-io/pinnace/internal/cli/doctor"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/apis/resource"
	"github.com/pinnace-io/pinnace/pkg/registry"
)

const (
	admissionPath = "/apis/admissionregistration.k8s.io/v1/"

	configMapKind = `paramKind: {apiVersion: v1, kind: ConfigMap}`
	limitsRef     = `paramRef: {namespace: policies, name: limits}`
	onDaemonSets  = `matchConstraints: {resourceRules: [
		{apiGroups: [apps.pinnace.dev], apiVersions: [v1], resources: [daemonsets], operations: [CREATE]}]}`
	anyRule      = `{apiGroups: ["*"], apiVersions: ["*"], resources: ["*"], operations: ["*"]}`
	onEverything = `matchConstraints: {resourceRules: [` + anyRule + `]}`
)

func fromYAML(t *testing.T, text string) (out map[string]any) {
	t.Helper()
	require.NoError(t, yaml.Unmarshal([]byte(text), &out))
	return out
}

// policyCluster returns a cluster with the policy "p", and bindings for it. The arguments are the fields of their specs.
// kind is "validating" or "mutating". Pinnace may not read ConfigMaps.
func policyCluster(t *testing.T, kind, policy string, bindings ...string) *fakeCluster {
	t.Helper()
	var items []string
	for _, binding := range bindings {
		items = append(items, `{metadata: {name: b}, spec: {policyName: p, `+binding+`}}`)
	}
	pod := serverPod(time.Hour)
	namespace := func(name, team string) *corev1.Namespace {
		return &corev1.Namespace{Name: name, Labels: map[string]string{"team": team}}
	}
	out := newFakeCluster([]any{availableAPIService("apps.pinnace.dev"), availableAPIService("certificates.pinnace.dev")}, map[string]any{
		admissionPath + kind + "admissionpolicies":       fromYAML(t, `items: [{metadata: {name: p}, spec: {`+policy+`}}]`),
		admissionPath + kind + "admissionpolicybindings": fromYAML(t, `items: [`+strings.Join(items, ",")+`]`),

		"/api/v1":               fromYAML(t, `resources: [{name: configmaps, kind: ConfigMap, namespaced: true}]`),
		"/apis/example.com/v1":  fromYAML(t, `resources: [{name: caps/status, kind: Cap}, {name: caps, kind: Cap}]`),
		"/apis/down.example/v1": &doctor.Response{Code: http.StatusServiceUnavailable, Body: []byte("down")},
	}, service(corev1.ServiceSpec{Selector: pod.Labels}), pod, namespace("a", "web"), namespace("b", "db"))
	out.forbidden = "configmaps"
	return out
}

// findingsOf returns the lines of one check, without the check's name.
func findingsOf(report, check string) string {
	var out []string
	for _, match := range regexp.MustCompile(`(?m)^(\w+) +`+check+` +(.*)`).FindAllStringSubmatch(report, -1) {
		out = append(out, match[1]+" "+match[2])
	}
	return strings.Join(out, "\n")
}

func TestPolicyMatching(t *testing.T) {
	t.Parallel()
	rule := func(group, version, resource, operation, more string) string {
		return fmt.Sprintf(`[{apiGroups: [%q], apiVersions: [%q], resources: [%q], operations: [%q], %s}]`,
			group, version, resource, operation, more)
	}
	const (
		all        = "resourceRules: [" + anyRule + "]"
		daemonSets = "daemonsets.apps.pinnace.dev"
		csrs       = "certificatesigningrequests.certificates.pinnace.dev"
		apps       = daemonSets + " and controllerrevisions.apps.pinnace.dev"
	)
	for name, test := range map[string]struct{ kind, policy, binding, want string }{
		"Deployments":         {policy: "resourceRules: " + rule("apps", "v1", "deployments", "*", "")},
		"native DaemonSets":   {policy: "resourceRules: " + rule("apps", "*", "*", "*", "")},
		"an unserved group":   {policy: "resourceRules: " + rule("pki.pinnace.dev", "*", "*", "*", "")},
		"another version":     {policy: "resourceRules: " + rule("*", "v2", "daemonsets", "*", "")},
		"another operation":   {policy: "resourceRules: " + rule("*", "*", "daemonsets", "CONNECT", "")},
		"another scope":       {policy: "resourceRules: " + rule("*", "*", "daemonsets", "*", "scope: Cluster")},
		"another subresource": {policy: "resourceRules: " + rule("*", "*", "*/scale", "*", "")},
		"any group":           {policy: "resourceRules: " + rule("*", "*", "daemonsets", "DELETE", ""), want: daemonSets},
		"a subresource":       {policy: "resourceRules: " + rule("*", "*", "*/approval", "UPDATE", ""), want: csrs},
		"a scope":             {policy: "resourceRules: " + rule("*", "*", "*", "*", "scope: Namespaced"), want: apps},
		"an excluded group":   {policy: all + ", excludeResourceRules: " + rule("certificates.pinnace.dev", "*", "*", "*", ""), want: apps},
		"all excluded":        {policy: all, binding: "excludeResourceRules: [" + anyRule + "]"},
		"a narrower binding":  {policy: all, binding: "resourceRules: " + rule("*", "*", "daemonsets", "*", ""), want: daemonSets},
		"a binding for Pods":  {policy: all, binding: "resourceRules: " + rule("", "v1", "pods", "*", "")},
		"disjoint operations": {
			policy:  "resourceRules: " + rule("*", "*", "*", "CREATE", ""),
			binding: "resourceRules: " + rule("*", "*", "*", "UPDATE", ""),
		},
		"one excluded name": {
			policy:  "resourceRules: " + rule("*", "*", "daemonsets", "*", ""),
			binding: "excludeResourceRules: " + rule("*", "*", "*", "*", "resourceNames: [a]"), want: daemonSets,
		},
		"one name": {policy: "resourceRules: " + rule("*", "*", "daemonsets", "*", "resourceNames: [a]"), want: daemonSets},
		"disjoint names": {
			policy:  "resourceRules: " + rule("*", "*", "*", "*", "resourceNames: [a]"),
			binding: "resourceRules: " + rule("*", "*", "*", "*", "resourceNames: [b]"),
		},
		"mutating":            {kind: "mutating", policy: "resourceRules: " + rule("*", "*", "daemonsets", "*", ""), want: daemonSets},
		"mutating, deletions": {kind: "mutating", policy: all, binding: "resourceRules: " + rule("*", "*", "*", "DELETE", "")},
	} {
		if test.kind == "" {
			test.kind = "validating"
		}
		cluster := policyCluster(t, test.kind,
			configMapKind+", matchConstraints: {"+test.policy+"}", limitsRef+", matchResources: {"+test.binding+"}")
		got := regexp.MustCompile(`^problem \w+ "p" matches (.*?), but .*`).ReplaceAllString(findingsOf(cluster.report(t), "policies"), "$1")
		if got != test.want {
			t.Errorf("%s: got %q, want a problem with %q", name, got, test.want)
		}
	}
}

func TestPolicyFindings(t *testing.T) {
	t.Parallel()
	const (
		subject = `ValidatingAdmissionPolicy "p" matches daemonsets.apps.pinnace.dev, but `
		denied  = subject + "service account pinnace-system:custom may not "
		refused = ": the requests that it matches are refused"
		limits  = `get, list, watch its parameters, configmaps "limits" in namespace "policies"`
		role    = "pinnace:p:configmaps:limits"
		grant   = ` → add {resource: "configmaps", namespace: "policies", name: "limits"} to the chart's policyParameters, ` +
			"or grant the permission with RBAC: " +
			"kubectl --namespace=policies create role " + role + " --verb=get,list,watch --resource=configmaps --resource-name=limits && " +
			"kubectl --namespace=policies create rolebinding " + role + " --role=" + role + " --serviceaccount=pinnace-system:custom"
		capKind = `paramKind: {apiVersion: example.com/v1, kind: Cap}`
	)
	for name, test := range map[string]struct {
		policy    string
		bindings  []string
		forbidden string
		// want is the finding. "…" stands for any text.
		want string
	}{
		"Fail": {
			policy: configMapKind, bindings: []string{limitsRef, limitsRef},
			want: "problem " + denied + limits + refused + grant,
		},
		"no binding":   {policy: configMapKind},
		"no paramRef":  {policy: configMapKind, bindings: []string{""}},
		"no paramKind": {policy: "failurePolicy: Fail", bindings: []string{limitsRef}},
		"has permission": {
			policy: capKind, bindings: []string{"paramRef: {name: a}"},
			want: `ok Pinnace may read the parameters of ValidatingAdmissionPolicy "p"`,
		},
		"Ignore, and the binding denies": {
			policy: configMapKind + ", failurePolicy: Ignore", bindings: []string{limitsRef + ", validationActions: [Warn, Deny]"},
			want: "problem " + denied + limits + refused + grant,
		},
		"Ignore, and the binding only warns": {
			policy: configMapKind + ", failurePolicy: Ignore", bindings: []string{limitsRef + ", validationActions: [Warn]"},
			want: "warning " + denied + limits + ": the policy is silently not enforced for these resources" + grant,
		},
		"only get is missing": {
			policy: configMapKind, bindings: []string{limitsRef}, forbidden: "get configmaps",
			want: "warning " + denied + "get its parameters, …" + refused + ", but only while a parameter does not exist" + grant,
		},
		"a selector needs no get": {
			policy: configMapKind, bindings: []string{"paramRef: {namespace: policies, selector: {}}"}, forbidden: "get configmaps", want: "ok …",
		},
		"cluster-scoped parameters": {
			policy: capKind, bindings: []string{"paramRef: {name: a}", "paramRef: {selector: {}}"}, forbidden: "caps",
			want: "problem " + denied +
				`get, list, watch its parameters, caps.example.com "a" cluster-wide and caps.example.com cluster-wide` + refused +
				` → add {apiGroup: "example.com", resource: "caps", name: "a"}, {apiGroup: "example.com", resource: "caps"} to …` +
				": kubectl create clusterrole pinnace:p:caps.example.com:a … && kubectl create clusterrolebinding pinnace:p:caps.example.com …",
		},
		"the request's namespace": {
			policy: configMapKind,
			bindings: []string{
				"paramRef: {name: limits}, matchResources: {namespaceSelector: {matchExpressions: [{key: team, operator: NotIn, values: [db]}]}}",
			},
			want: "problem " + denied + `…configmaps "limits" cluster-wide` + refused +
				` → add {resource: "configmaps", name: "limits"} to …`,
		},
		"selected namespaces": {
			policy: configMapKind, bindings: []string{"paramRef: {name: limits}, matchResources: {namespaceSelector: {matchLabels: {team: web}}}"},
			want: "problem " + denied + `…parameters, configmaps "limits" in namespace "a"` + refused + "…",
		},
		"a name that a shell or terminal would interpret": {
			policy: configMapKind, bindings: []string{`paramRef: {namespace: policies, name: "$(id)\e[2J"}`},
			want: "problem " + denied + `…configmaps "$(id)\x1b[2J" in…name: "$(id)\x1b[2J"} ` +
				`to the chart's policyParameters, or grant the permission with RBAC`,
		},
		"an unknown kind": {
			policy: "paramKind: {apiVersion: v1, kind: Cap}", bindings: []string{""},
			want: "problem " + subject + `the cluster does not serve its paramKind "Cap" of "v1"` + refused + " → install that kind…",
		},
		"an unknown group": {
			policy: "failurePolicy: Ignore, paramKind: {apiVersion: none.example/v1, kind: Cap}", bindings: []string{limitsRef},
			want: "warning " + subject + `the cluster does not serve its paramKind "Cap" of "none.example/v1": the policy is silently …`,
		},
		"an unavailable group": {
			policy: "paramKind: {apiVersion: down.example/v1, kind: Cap}", bindings: []string{limitsRef},
			want: "warning " + subject + `the discovery of its paramKind "Cap" of "down.example/v1" fails: "503 Service Unavailable: down" → …`,
		},
		"a namespace for cluster-scoped parameters": {
			policy: capKind, bindings: []string{limitsRef},
			want: "problem " + subject + `its binding "b" names a namespace for a cluster-scoped paramKind` + refused + " → …",
		},
	} {
		cluster := policyCluster(t, "validating", onDaemonSets+", "+test.policy, test.bindings...)
		if test.forbidden != "" {
			cluster.forbidden = test.forbidden
		}
		pattern := "^" + strings.ReplaceAll(regexp.QuoteMeta(test.want), "…", ".*") + "$"
		if got := findingsOf(cluster.report(t), "policies"); !regexp.MustCompile(pattern).MatchString(got) {
			t.Errorf("%s: got\n%s\nwant\n%s", name, got, test.want)
		}
	}
}

func TestPolicyOnDeletionsNeedsClusterWidePermission(t *testing.T) {
	cluster := policyCluster(t, "validating", strings.Replace(onDaemonSets, "CREATE", "DELETE", 1)+", "+configMapKind,
		"paramRef: {name: limits}, matchResources: {namespaceSelector: {matchLabels: {team: web}}}")
	if got, want := findingsOf(cluster.report(t), "policies"), `configmaps "limits" cluster-wide`; !strings.Contains(got, want) {
		t.Errorf("got %s, want %q", got, want)
	}
}

func TestPolicyWithoutNamespaceForClusterScopedRequests(t *testing.T) {
	t.Parallel()
	cluster := policyCluster(t, "validating", configMapKind+", "+onEverything, "paramRef: {name: limits}")
	want := regexp.MustCompile(`^problem .* matches certificatesigningrequests\S+ and clustertrustbundles\S+ ` +
		`but .* has no paramRef.namespace.*\n` +
		`problem .* matches daemonsets\S+ and controllerrevisions\S+ but .* "limits" cluster-wide.*$`)
	if got := findingsOf(cluster.report(t), "policies"); !want.MatchString(got) {
		t.Errorf("got\n%s\nwant a match of\n%s", got, want)
	}
}

func TestPolicyForNativeDaemonSets(t *testing.T) {
	t.Parallel()
	const onNative = `matchConstraints: {resourceRules: [{apiGroups: [apps], apiVersions: [v1], resources: [daemonsets], operations: [CREATE]}]}`
	const aboutUser = `, failurePolicy: Ignore, variables: [{expression: request.userInfo}]`
	for _, kind := range []string{"validating", "mutating"} {
		for _, test := range []struct{ policy, exempt, want string }{
			{"", "other", `^warning .* "p" matches daemonsets.apps, .*: only the cluster applies it`},
			{aboutUser, "other", `^problem .* "p" matches daemonsets.apps, .*: the requests that it matches are refused`},
			{aboutUser, "p", `^$`},
		} {
			cluster := policyCluster(t, kind, configMapKind+", "+onNative+test.policy, limitsRef+", validationActions: [Deny]")
			cluster.objects[1] = serverPod(time.Hour, "--daemonset-namespaces=a", "--daemonset-exempt-webhooks="+test.exempt)
			if got := findingsOf(cluster.report(t), "policies"); !regexp.MustCompile(test.want).MatchString(got) {
				t.Errorf("%s, %+v: got %q", kind, test, got)
			}
		}
	}
}

func TestPolicyOfDisabledPlugin(t *testing.T) {
	t.Parallel()
	cluster := policyCluster(t, "validating", configMapKind+", "+onEverything, limitsRef)
	cluster.objects[1] = serverPod(time.Hour, "--disable-admission-plugins=PodSecurity,ValidatingAdmissionPolicy")
	if got := findingsOf(cluster.report(t), "policies"); got != "" {
		t.Errorf("got %q, want no finding", got)
	}
}

func TestPolicyOfCustomServer(t *testing.T) {
	t.Parallel()
	const rules = `resourceRules: [{apiGroups: [fleet.example], apiVersions: [v2], resources: ["ships/*"], operations: [CONNECT]}]`
	for matchPolicy, want := range map[string]string{
		"Exact": "",
		"Equivalent": `problem ValidatingAdmissionPolicy "p" matches ships.fleet.example, ` +
			`but service account pinnace-system:custom may not get, list, ` +
			`watch its parameters, configmaps "limits" in namespace "policies": ` +
			`the requests that it matches are refused → grant the permission with RBAC`,
	} {
		cluster := policyCluster(t, "validating", configMapKind+", matchConstraints: {matchPolicy: "+matchPolicy+", "+rules+"}", limitsRef)
		cluster.paths[apiServicesPath] = map[string]any{"items": []any{availableAPIService("fleet.example")}}
		cluster.server = &doctor.Server{Name: "fleet", Groups: []registry.Group{{
			Name: "fleet.example", Version: "v2", Versions: []resource.Version{{Name: "v2"}, {Name: "v1"}},
			Resources: []resource.Resource{{
				Plural: "ships", Subresources: []resource.Subresource{{Name: "log", Verbs: []string{"get"}, Options: "LogOptions"}},
			}}}}}
		got, _, _ := strings.Cut(findingsOf(cluster.report(t), "policies"), ": kubectl")
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", matchPolicy, diff)
		}
	}
}

// testPolicies runs the suggested commands, and checks that the cluster's authorizer then allows the reads.
func (tc *testCluster) testPolicies(t *testing.T) {
	create := func(path, text string) {
		object := fromYAML(t, text)
		tc.post(t, admissionPath+path, object)
		t.Cleanup(func() {
			name := object["metadata"].(map[string]any)["name"].(string)
			request := tc.client.Discovery().RESTClient().Delete().AbsPath(admissionPath, path, name)
			require.NoError(t, request.Do(context.WithoutCancel(t.Context())).Error())
		})
	}
	create("validatingadmissionpolicies", `{metadata: {name: limits}, spec: {`+configMapKind+`, `+onDaemonSets+`,
		validations: [{expression: "true"}]}}`)
	create("validatingadmissionpolicybindings", `{metadata: {name: limits}, spec: {policyName: limits, validationActions: [Audit],
		paramRef: {namespace: default, name: limits, parameterNotFoundAction: Allow}}}`)
	create("mutatingadmissionpolicies", `{metadata: {name: priority}, spec: {`+onDaemonSets+`, reinvocationPolicy: Never,
		paramKind: {apiVersion: scheduling.k8s.io/v1, kind: PriorityClass},
		mutations: [{patchType: ApplyConfiguration, applyConfiguration: {expression: "Object{}"}}]}}`)
	create("mutatingadmissionpolicybindings", `{metadata: {name: priority}, spec: {policyName: priority,
		paramRef: {selector: {}, parameterNotFoundAction: Allow}}}`)
	report := tc.expect(t, target{}, `\nproblem  policies      ValidatingAdmissionPolicy "limits" `+
		`.* configmaps "limits" in namespace "default": .*\n`+
		`problem  policies      MutatingAdmissionPolicy "priority" `+
		`.* list, watch its parameters, priorityclasses.scheduling.k8s.io cluster-wide: `)
	tc.applyRemedies(t, report)
	tc.expect(t, target{}, `\nok       permissions .*\nok       flow-control .*\n`+
		`ok       policies      Pinnace may read the parameters of \w+ "limits" and \w+ "priority"\n`)
}
