// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kubekinds_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/envtest"
	"github.com/pinnace-io/pinnace/pkg/envtest/allkinds"
)

func TestHostsAnExtensionServer(t *testing.T) {
	t.Parallel()
	flags, err := envtest.FrontProxy(t.TempDir())
	require.NoError(t, err)
	host := &envtest.Environment{}
	for name, value := range flags {
		host.Args = append(host.Args, "--"+name+"="+value)
	}
	c := start(t, host)
	extension := &envtest.Environment{Cluster: c.config, StartTimeout: require.Timeout}
	_, err = extension.Start(t.Context())
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, extension.Stop(context.WithoutCancel(t.Context()))) })

	const daemonSets = "/apis/apps.pinnace.dev/v1/namespaces/hosted/daemonsets"
	c.must("POST", "/api/v1/namespaces", "metadata: {name: hosted}")
	c.must("POST", daemonSets, workload("agent", ""))
	ada, err := host.AddUser("ada")
	require.NoError(t, err)
	client{t, ada}.want("GET", daemonSets, "", "Forbidden")
	testCollectsRenamedKinds(c)
	testOrphansAfterAnOutage(c)
	c.must("DELETE", "/api/v1/namespaces/hosted", "")
	c.awaitGone(daemonSets + "/agent")
}

func TestAnnouncesNoUIDHeaderByDefault(t *testing.T) {
	t.Parallel()
	flags, err := envtest.FrontProxy(t.TempDir())
	require.NoError(t, err)
	delete(flags, "requestheader-uid-headers")
	host := &envtest.Environment{}
	for name, value := range flags {
		host.Args = append(host.Args, "--"+name+"="+value)
	}
	got := string(start(t, host).must("GET", "/api/v1/namespaces/kube-system/configmaps/extension-apiserver-authentication", "").Raw)
	if !strings.Contains(got, "requestheader-username-headers") || strings.Contains(got, "requestheader-uid-headers") {
		t.Errorf("want the user name header, and no UID header: %s", got)
	}
}

const renamedDaemonSets = "/apis/apps.pinnace.dev/v1/namespaces/default/daemonsets"

// own makes the object at one path the owner of the object at another.
func (c client) own(owner, dependent string) {
	c.Helper()
	var o metav1.PartialObjectMetadata
	require.NoError(c, json.Unmarshal(c.must("GET", owner, "").Raw, &o))
	c.must("PATCH", dependent, fmt.Sprintf(
		"metadata: {ownerReferences: [{apiVersion: %s, kind: %s, name: %s, uid: %q, blockOwnerDeletion: true}]}", o.APIVersion, o.Kind, o.Name, o.UID))
}

func testCollectsRenamedKinds(c client) {
	for _, policy := range []string{"Background", "Foreground", "Orphan"} {
		name := strings.ToLower(policy)
		top, middle, bottom := core+"configmaps/"+name, renamedDaemonSets+"/"+name, core+"secrets/"+name
		c.must("POST", core+"configmaps", "metadata: {name: "+name+"}")
		c.must("POST", renamedDaemonSets, workload(name, ""))
		c.must("POST", core+"secrets", "metadata: {name: "+name+"}")
		c.own(middle, bottom)
		c.own(top, middle)
		c.must("DELETE", top+"?propagationPolicy="+policy, "")
		c.awaitGone(top)
		if policy == "Orphan" {
			if got := string(c.must("GET", middle, "").Raw); strings.Contains(got, `"ownerReferences"`) {
				c.Errorf("the orphan still has its owner: %s", got)
			}
			c.must("DELETE", middle+"?propagationPolicy=Foreground", "")
		}
		c.awaitGone(middle)
		c.awaitGone(bottom)
	}
}

// An owner that disappeared during the outage would take its orphans with it.
func testOrphansAfterAnOutage(c client) {
	const (
		apiService = "/apis/apiregistration.k8s.io/v1/apiservices/v1.apps.pinnace.dev"
		owner      = core + "configmaps/waiting"
		dependent  = renamedDaemonSets + "/waiting"
	)
	c.must("POST", core+"configmaps", "metadata: {name: waiting}")
	c.must("POST", renamedDaemonSets, workload("waiting", ""))
	c.own(owner, dependent)
	c.must("POST", core+"configmaps", "metadata: {name: unrelated}")
	c.must("POST", core+"secrets", "metadata: {name: unrelated}")
	c.own(core+"configmaps/unrelated", core+"secrets/unrelated")

	c.must("PATCH", apiService, "spec: {service: {name: missing}}")
	c.await("GET", apiService, "", `"status":"False"`)
	require.Until(c, "the outage", func() bool { return c.send("GET", dependent, "").Code == http.StatusServiceUnavailable })
	c.must("DELETE", owner+"?propagationPolicy=Orphan", "")
	c.must("DELETE", core+"configmaps/unrelated", "")
	c.awaitGone(core + "secrets/unrelated")
	for _, policy := range []string{"Foreground", "Orphan"} {
		c.must("POST", core+"configmaps", "metadata: {name: unrelated}")
		c.must("DELETE", core+"configmaps/unrelated?propagationPolicy="+policy, "")
		c.awaitGone(core + "configmaps/unrelated")
	}
	c.must("GET", owner, "")

	c.must("PATCH", apiService, "spec: {service: {name: pinnace}}")
	c.awaitGone(owner)
	if got := string(c.must("GET", dependent, "").Raw); strings.Contains(got, `"ownerReferences"`) {
		c.Errorf("the orphan still has its owner: %s", got)
	}
}

// This test is not parallel, because two servers must start within one timeout, also under the race detector.
func TestAggregatedKeepsItsData(t *testing.T) {
	const authority = "/apis/pki.pinnace.dev/v1alpha1/certificateauthorities/pinnace-serving"
	dir := filepath.Join(t.TempDir(), "data")
	environment := func() *envtest.Environment {
		return &envtest.Environment{Kinds: allkinds.Kinds{Aggregated: true}, DataDir: dir, Args: []string{"--daemonset-namespaces=default"}}
	}
	first := environment()
	c := start(t, first)
	c.must("POST", renamedDaemonSets, workload("agent", ""))
	c.await("GET", renamedDaemonSets+"/agent", "", `"numberAvailable":3`)
	c.await("PATCH", apps+"daemonsets/agent?dryRun=All", "spec: {minReadySeconds: 5}", "is a copy")
	c.await("GET", "/apis/rbac.authorization.k8s.io/v1/clusterroles/view", "", "apps.pinnace.dev")
	// The host has a group of this name too, in which the owner does not exist.
	c.await("GET", authority, "", `"uid"`)
	c.must("POST", core+"configmaps", "metadata: {name: roots}")
	c.own(authority, core+"configmaps/roots")
	require.NoError(t, first.Stop(t.Context()))

	c = start(t, environment())
	c.must("DELETE", renamedDaemonSets+"/agent", "")
	c.awaitGone(apps + "daemonsets/agent")
	testCollectsRenamedKinds(c)
	c.must("GET", core+"configmaps/roots", "")
}

// This test is not parallel, for the same reason.
func TestAggregatedProjectsEverywhere(t *testing.T) {
	c := start(t, &envtest.Environment{Kinds: allkinds.Kinds{Aggregated: true}, Args: []string{"--daemonset-namespaces=*"}})
	for _, namespace := range []string{"first", "second"} {
		in := strings.NewReplacer("/default/", "/"+namespace+"/")
		sources, copies := in.Replace(renamedDaemonSets), in.Replace(apps+"daemonsets")
		c.must("POST", "/api/v1/namespaces", "metadata: {name: "+namespace+"}")
		c.must("POST", sources, workload("agent", ""))
		c.await("GET", sources+"/agent", "", `"numberAvailable":3`)
		c.await("PATCH", copies+"/agent?dryRun=All", "spec: {minReadySeconds: 5}", "is a copy")
		c.must("DELETE", sources+"/agent", "")
		c.must("POST", sources, workload("agent", ""))
		c.must("DELETE", "/api/v1/namespaces/"+namespace, "")
		c.awaitGone("/api/v1/namespaces/" + namespace)
	}
}

// The aggregated server calls the webhooks for native DaemonSets too, and must find their Services as its host does.
func TestAggregatedSkipsServiceWebhooks(t *testing.T) {
	c := start(t, &envtest.Environment{Kinds: allkinds.Kinds{Aggregated: true}, Args: []string{"--daemonset-namespaces=default", "--skip-service-webhooks"}})
	webhook := func(name, clientConfig string) string {
		return "{name: " + name + ".example.com, admissionReviewVersions: [v1], sideEffects: None, clientConfig: " + clientConfig +
			", rules: [{apiGroups: [apps, apps.pinnace.dev], apiVersions: [v1], resources: [daemonsets], operations: [CREATE]}]"
	}
	// The second webhook shows when the aggregated server has the configuration.
	c.must("POST", webhookConfigurations, "{metadata: {name: a}, webhooks: ["+webhook("service", "{service: {namespace: default, name: hook}}")+"}, "+
		webhook("probe", `{url: "https://127.0.0.1:1"}`)+`, matchConditions: [{name: probe, expression: "request.name == 'probe'"}]}]}`)
	c.await("POST", renamedDaemonSets+"?dryRun=All", workload("probe", ""), "probe.example.com")
	c.must("POST", renamedDaemonSets, workload("agent", ""))
}

func TestAggregatedFlagErrors(t *testing.T) {
	t.Parallel()
	for args, want := range map[string]string{
		"--daemonset-namespaces=agents":          "--daemonset-namespaces needs --aggregated",
		"--aggregated --daemonset-namespaces=a*": "is not a namespace name",
		"--aggregated --api-group-suffix=k8s.io": "must be a domain of your own",
	} {
		e := &envtest.Environment{Kinds: allkinds.Kinds{}, Args: strings.Fields(args)}
		if _, err := e.Start(t.Context()); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got error %v, want %q", args, err, want)
		}
	}
}

func TestAggregatedExemptsWebhooks(t *testing.T) {
	c := start(t, &envtest.Environment{
		Kinds: allkinds.Kinds{Aggregated: true}, Args: []string{"--daemonset-namespaces=default", "--daemonset-exempt-webhooks=exempt.example.com"},
	})
	// Both webhooks fail, and select only the author's request, which lacks the copy's label.
	webhook := func(name string) string {
		return "{name: " + name + `.example.com, admissionReviewVersions: [v1], sideEffects: None, clientConfig: {url: "https://127.0.0.1:1"},
			objectSelector: {matchExpressions: [{key: projection.pinnace.dev/source-uid, operator: DoesNotExist}]},
			matchConditions: [{name: named, expression: "request.name == '` + name + `'"}],
			rules: [{apiGroups: [apps], apiVersions: [v1], resources: [daemonsets], operations: [CREATE]}]}`
	}
	c.must("POST", webhookConfigurations, "{metadata: {name: a}, webhooks: ["+webhook("exempt")+", "+webhook("probe")+"]}")
	c.await("POST", renamedDaemonSets+"?dryRun=All", workload("probe", ""), "probe.example.com")
	c.must("POST", renamedDaemonSets, workload("exempt", ""))
}
