// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package toys_test

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/client-go/rest"
	clienttesting "k8s.io/client-go/testing"

	"github.com/pinnace-io/pinnace/cmd/pinnace/app"
	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/envtest"
	metersv1 "github.com/pinnace-io/pinnace/test/toys/pkg/apis/meters/v1"
	v1 "github.com/pinnace-io/pinnace/test/toys/pkg/apis/toys/v1"
	"github.com/pinnace-io/pinnace/test/toys/pkg/apis/toys/v1alpha1"
	"github.com/pinnace-io/pinnace/test/toys/pkg/generated/clientset/versioned"
	"github.com/pinnace-io/pinnace/test/toys/pkg/generated/clientset/versioned/fake"
)

const (
	robots = "/apis/toys.example.com/v1/namespaces/default/robots/"
	alpha  = "/apis/toys.example.com/v1alpha1/namespaces/default/robots/"
	usages = "/apis/meters.example.com/v1/namespaces/default/usages"
	// requestTimeout is also the --request-timeout of the host cluster.
	requestTimeout = 10 * time.Second
)

// guard rejects the requests and options that ask for it.
type guard struct{ *admission.Handler }

func (guard) Validate(_ context.Context, a admission.Attributes, _ admission.ObjectInterfaces) error {
	request, _ := a.GetObject().(*v1.RestartRequest)
	options, _ := a.GetObject().(*v1.ConsoleOptions)
	proxy, _ := a.GetObject().(*v1.ProxyOptions)
	if a.GetName() == "deny" || (proxy != nil && proxy.Path == "/deny") ||
		(request != nil && request.Reason == "deny") || (options != nil && slices.Contains(options.Tags, "deny")) {
		return admission.NewForbidden(a, fmt.Errorf("%s denied", a.GetOperation()))
	}
	return nil
}

type server struct {
	*envtest.Environment
	client   versioned.Interface
	auditLog string
}

func TestStandalone(t *testing.T) {
	t.Parallel()
	testServer(t, &envtest.Environment{}, func() {})
}

func TestAggregated(t *testing.T) {
	t.Parallel()
	cluster := &kube.Cluster{Args: kube.HostArgs("--request-timeout=" + requestTimeout.String())}
	require.NoError(t, cluster.Start(t.Context()))
	defer cluster.Stop(t.Context())
	admin, err := cluster.User("admin", "system:masters")
	require.NoError(t, err)
	testServer(t, &envtest.Environment{Cluster: admin}, func() {
		// Under its own name, the controller manager also sees the robots that the view hides.
		manager, err := cluster.User("system:kube-controller-manager", "system:masters")
		require.NoError(t, err)
		kubeconfig := filepath.Join(t.TempDir(), "kubeconfig")
		require.NoError(t, kube.WriteKubeconfig(kubeconfig, manager))
		require.NoError(t, cluster.StartControllerManager(t.Context(), "--kubeconfig="+kubeconfig, "--controllers=garbagecollector,namespace,resourcequota"))
	})
}

// startControllers is called once the groups are in discovery.
func testServer(t *testing.T, env *envtest.Environment, startControllers func()) {
	s := server{Environment: env, auditLog: filepath.Join(t.TempDir(), "audit.log")}
	env.Args = []string{"--request-timeout=" + requestTimeout.String(), "--audit-log-path=" + s.auditLog, "--audit-log-mode=blocking"}
	env.Extension = app.Options{Name: "toys", Groups: groups("toys.example.com", "meters.example.com"), OmitBuiltinAPIs: true, AdmissionPlugins: []app.AdmissionPlugin{{
		Name: "Guard", New: func(io.Reader) (admission.Interface, error) {
			return guard{admission.NewHandler(admission.Create, admission.Connect)}, nil
		},
	}}}
	testHost := receiveHost(env)
	config, err := env.Start(t.Context())
	require.NoError(t, err)
	defer env.Stop(t.Context())
	config.QPS = -1
	s.client = versioned.NewForConfigOrDie(config)
	for _, body := range []string{`{"metadata":{"name":"r2"},"secret":"s3cret"}`, `{"metadata":{"name":"spy","labels":{"hidden":"yes"}}}`} {
		code, _ := s.send(t, config, "POST", strings.TrimSuffix(robots, "/"), body)
		check(t, code, http.StatusCreated)
	}
	startControllers()

	t.Run("requests", s.testRequests)
	t.Run("client", s.testClient)
	t.Run("kubectl", s.testKubectl)
	t.Run("controllers", s.testControllers)
	t.Run("own store", s.testOwnStore)
	t.Run("host", testHost)
	t.Run("proxy", s.testProxy)
	t.Run("OpenAPI", s.testOpenAPI)
	t.Run("authorization", s.testAuthorization)
	t.Run("audit", s.testAudit)
	t.Run("streams outlive the timeout and end at shutdown", s.testLongStreams)
}

func (s server) testRequests(t *testing.T) {
	for _, c := range []struct {
		method, path, body string
		code               int
		want               string
	}{
		{"POST", robots + "r2/restart", ``, 201, `"message":"r2 in 5"`},
		{"POST", robots + "r2/restart", `null`, 201, `"kind":"RestartResult"`},
		{"POST", robots + "r2/restart", `{"delay":0,"typo":1}`, 201, `unknown field \"typo\"`},
		{"POST", robots + "r2/restart?fieldValidation=Strict", `{"typo":1}`, 400, `typo`},
		{"POST", robots + "r2/restart", `{"delay":61}`, 422, `"field":"delay"`},
		{"POST", robots + "r2/restart", `{"delay":"x"}`, 400, `delay`},
		{"POST", robots + "r2/restart", `{`, 400, `RestartRequest`},
		{"POST", robots + "r2/restart", `[]`, 400, `RestartRequest`},
		{"POST", robots + "r2/restart", `{"kind":"Robot"}`, 400, `RestartRequest`},
		{"POST", robots + "r2/restart", `{"apiVersion":"toys.example.com/v1alpha1"}`, 400, `API version`},
		{"POST", robots + "r2/restart", `{"reason":"deny"}`, 403, `CREATE denied`},
		{"POST", robots + "r2/restart", `{"reason":"conflict"}`, 409, `busy`},
		{"POST", robots + "r2/restart", `{"reason":"error"}`, 500, `the battery is empty`},
		{"POST", robots + "r2/restart", `{"reason":"panic"}`, 500, `the handler panicked`},
		{"POST", robots + "r2/restart?dryRun=All", `{"reason":"panic"}`, 201, `the action was not called`},
		{"POST", robots + "r2/restart?dryRun=All", `{"delay":61}`, 422, `delay`},
		{"POST", robots + "nobody/restart", `{}`, 404, `robots.toys.example.com \"nobody\" not found`},
		{"POST", robots + "spy/restart", `{}`, 404, `robots.toys.example.com \"spy\" not found`},
		{"GET", robots + "r2/restart", ``, 405, ``},
		{"POST", alpha + "r2/restart", `{}`, 201, `"apiVersion":"toys.example.com/v1alpha1","message":"r2 in 7"`},
		{"POST", alpha + "r2/restart", `{"delay":1}`, 422, `greater than or equal to 2`},
		{"POST", alpha + "r2/restart", `{"delay":61}`, 422, `less than or equal to 60`},
		{"POST", alpha + "r2/repaint", `{"color":"red"}`, 201, `"kind":"Robot","apiVersion":"toys.example.com/v1alpha1"`},
		{"POST", robots + "r2/repaint?dryRun=All", `{"color":"blue"}`, 201, `"color":"blue"}`},
		{"GET", robots + "r2", ``, 200, `"color":"red"}`},
		{"POST", robots + "r2/repaint", `{}`, 422, `color: Required`},
		{"POST", robots + "r2/repaint", `{"metadata":{"name":"spy"},"color":"red"}`, 400, `does not match`},

		{"GET", robots + "r2/console", ``, 200, "r2 Info []\n"},
		{"GET", alpha + "r2/console", ``, 200, "r2 Debug []\n"},
		{"GET", robots + "r2/log?level=Debug&tags=a&tags=b&follow=false", ``, 200, "r2 Debug [a b]\n"},
		{"GET", robots + "r2/console?folow=true", ``, 200, `unknown query parameter \"folow\"`},
		{"GET", robots + "r2/console?follow=maybe", ``, 400, `follow`},
		{"GET", robots + "r2/console?interval=soon", ``, 400, `interval`},
		{"GET", robots + "r2/console?lines=0", ``, 422, `"field":"lines"`},
		{"GET", alpha + "r2/console?level=Loud", ``, 422, `"field":"level"`},
		{"GET", robots + "r2/console?tags=deny", ``, 403, `CONNECT denied`},
		{"GET", "/apis/toys.example.com/v1/watch/namespaces/default/robots/r2/console?tags=deny", ``, 403, `CONNECT denied`},
		{"GET", robots + "r2/console?dryRun=All", ``, 400, `dryRun`},
		{"GET", robots + "spy/console", ``, 404, `not found`},
		{"POST", robots + "r2/console", ``, 405, ``},

		{"GET", robots + "r2/proxy", ``, 200, "GET ? "},
		{"POST", robots + "r2/proxy/a/b/?x=1&path=/c", `body`, 200, "POST /a/b/?"},
		{"PUT", alpha + "r2/proxy/a", `body`, 200, "PUT /a? body"},
		{"HEAD", robots + "r2/proxy/a", ``, 200, ""},
		{"POST", robots + "r2/proxy/deny", ``, 403, `CONNECT denied`},
		{"GET", robots + "r2/proxy/a/%2e%2e/b", ``, 400, `must not contain`},
		{"GET", robots + "r2/proxy/" + strings.Repeat("a", 20), ``, 422, `"field":"path"`},
		{"POST", robots + "spy/proxy/a", ``, 404, `not found`},
		{"POST", robots + "r2/files/a", ``, 405, ``},
		{"PUT", "/apis/toys.example.com/v1/watch/namespaces/default/robots/r2/files/a", ``, 405, ``},

		{"GET", usages + "/r3", ``, 200, `"watts":30`},
		{"GET", usages + "/r3?hours=2", ``, 200, `"watts":60`},
		{"GET", "/apis/meters.example.com/v1/usages?hours=3", ``, 200, `"watts":150`},
		{"GET", usages + "?hours=25", ``, 422, `"field":"hours"`},
		{"GET", usages + "?hours=x", ``, 400, `hours`},
		{"GET", usages + "/r9", ``, 404, `usages.meters.example.com \"r9\" not found`},
		{"GET", usages + "?labelSelector=none", ``, 200, `"items":[]`},
		{"GET", usages + "?fieldSelector=volts%3D1", ``, 400, `volts`},
		{"GET", usages + "?continue=x", ``, 400, `continue`},
		{"GET", usages + "?watch=true", ``, 405, `watch`},
		{"POST", usages, `{}`, 405, ``},
		{"DELETE", usages + "/r3", ``, 405, ``},
	} {
		if code, text := s.send(t, s.Config, c.method, c.path, c.body); code != c.code || !strings.Contains(text, c.want) || strings.Contains(text, "s3cret") {
			t.Errorf("%s %s %s: got %d %s, want %d with %s", c.method, c.path, c.body, code, text, c.code, c.want)
		}
	}
	_, text := s.send(t, s.Config, "GET", robots+"r2/console", "")
	if warned := strings.Contains(text, "use /apis/toys.example.com/v1/watch/namespaces/default/robots/r2/console"); warned != (s.Cluster != nil) {
		t.Errorf("only a stream through kube-apiserver needs a warning; got %s", text)
	}
}

func (s server) testClient(t *testing.T) {
	ctx, client := t.Context(), s.client.ToysV1().Robots("default")
	result, err := client.Restart(ctx, "r2", &v1.RestartRequest{Delay: new(int32(0))}, metav1.CreateOptions{})
	require.NoError(t, err)
	check(t, result.Message, "r2 in 0")
	_, err = client.Restart(ctx, "r2", &v1.RestartRequest{Reason: "panic"}, metav1.CreateOptions{DryRun: []string{metav1.DryRunAll}})
	require.NoError(t, err)
	if _, err := client.Restart(ctx, "r2", &v1.RestartRequest{Delay: new(int32(99))}, metav1.CreateOptions{}); !apierrors.IsInvalid(err) {
		t.Errorf("got %v, want Invalid", err)
	}
	old := s.client.ToysV1alpha1().Robots("default")
	robot, err := old.Repaint(ctx, "r2", &v1.RepaintRequest{Color: "green"}, metav1.CreateOptions{})
	require.NoError(t, err)
	check(t, robot.Color, "green")
	check(t, read(old.Console(ctx, "r2", &v1alpha1.ConsoleOptions{Lines: new(int64(1 << 60)), Tags: []string{"a b", "&"}})), "r2 Debug [a b &]\n")
	check(t, read(client.Log(ctx, "r2", nil)), "r2 Info []\n")
	if _, err := client.Console(ctx, "nobody", nil); !apierrors.IsNotFound(err) {
		t.Errorf("got %v, want NotFound", err)
	}
	reset, err := s.client.MetersV1().Usages("default").ResetMeter(ctx, "r2", &metersv1.Reset{}, metav1.CreateOptions{})
	require.NoError(t, err)
	check(t, reset.Previous, 20)
}

func (s server) testKubectl(t *testing.T) {
	fields := func(text string) string { return strings.Join(strings.Fields(text), " ") }
	check(t, fields(s.kubectl(t, "get", "use", "--selector=odd=true", "--field-selector=watts!=30", "--chunk-size=1", "--all-namespaces")),
		"NAMESPACE NAME WATTS AGE default r1 10 <unknown> default r5 50 <unknown> doomed r1 10 <unknown> doomed r5 50 <unknown>")
	check(t, fields(s.kubectl(t, "api-resources", "--api-group=meters.example.com", "--output=wide", "--no-headers")),
		"meters meters.example.com/v1 true Meter create,delete,deletecollection,get,list,patch,update,watch "+
			"readings meters.example.com/v1 true Reading create,get,list "+
			"usages use meters.example.com/v1 true Usage get,list")
}

// testControllers checks that a resource without watch stalls no controller that discovers resources.
func (s server) testControllers(t *testing.T) {
	s.kubectl(t, "create", "namespace", "doomed")
	s.kubectl(t, "delete", "namespace", "doomed", "--timeout=2m")
	s.kubectl(t, "create", "configmap", "owner")
	s.kubectl(t, "delete", "configmap", "owner", "--cascade=foreground", "--timeout=2m")
	if s.Cluster != nil {
		s.kubectl(t, "create", "quota", "robots", "--hard=count/robots.toys.example.com=9")
		s.kubectl(t, "wait", "quota/robots", `--for=jsonpath={.status.used.count/robots\.toys\.example\.com}=2`, "--timeout=2m")
	}
}

// testOwnStore checks what examples/reports does not: strategies, admission, views, scale and the deleting controllers.
func (s server) testOwnStore(t *testing.T) {
	const meters = "/apis/meters.example.com/v1/namespaces/default/meters"
	_, text := s.send(t, s.Config, "POST", meters,
		`{"metadata":{"name":"m"},"spec":{"nics":[{"id":"n1","key":"s3cret"}]}}`)
	check(t, strings.Contains(text, "from the strategy") && !strings.Contains(text, "s3cret"), true)
	code, _ := s.send(t, s.Config, "POST", meters, `{"metadata":{"name":"deny"}}`)
	check(t, code, http.StatusForbidden)

	ctx, client := t.Context(), s.client.MetersV1().Meters("default")
	rename := []byte(`{"spec":{"nics":[{"id":"n9"}]}}`)
	_, err := client.Patch(ctx, "m", types.MergePatchType, rename, metav1.PatchOptions{})
	check(t, apierrors.IsForbidden(err), true)
	s.kubectl(t, "patch", "meter/m", "--type=merge", `--patch={"spec":{"nics":[{"id":"n0"},{"id":"n1"}]}}`)
	s.kubectl(t, "scale", "meter/m", "--replicas=3")
	check(t, s.kubectl(t, "get", "meter/m", "--as=auditor", "--as-group=system:masters", "--output=jsonpath={.spec}"),
		`{"nics":[{"id":"n0"},{"id":"n1","key":"s3cret"}],"phases":3}`)
	_, text = s.send(t, s.Config, "GET", meters+"?watch=true&resourceVersion=1&timeoutSeconds=1", "")
	check(t, strings.Contains(text, "s3cret"), false)

	s.kubectl(t, "create", "configmap", "meter-owner")
	uid := types.UID(s.kubectl(t, "get", "configmap/meter-owner", "--output=jsonpath={.metadata.uid}"))
	owners := []metav1.OwnerReference{{APIVersion: "v1", Kind: "ConfigMap", Name: "meter-owner", UID: uid}}
	s.kubectl(t, "create", "namespace", "metered")
	for _, metadata := range []metav1.ObjectMeta{{Namespace: "default", OwnerReferences: owners}, {Namespace: "metered"}} {
		metadata.GenerateName = "doomed-"
		client := s.client.MetersV1().Meters(metadata.Namespace)
		_, err := client.Create(ctx, &metersv1.Meter{ObjectMeta: metadata}, metav1.CreateOptions{})
		require.NoError(t, err)
	}
	s.kubectl(t, "delete", "namespace/metered", "configmap/meter-owner", "--timeout=2m")
	require.Until(t, "the controllers have deleted two meters", func() bool {
		return s.kubectl(t, "get", "meters", "--all-namespaces", "--output=jsonpath={.items[*].metadata.name}") == "m"
	})
}

func (s server) testProxy(t *testing.T) {
	client := s.client.ToysV1().Robots("default")
	check(t, read(client.Files(t.Context(), "r2", &v1.ProxyOptions{Path: "/a/b"})), "GET /a/b? ")
	verbs := map[string]string{"GET": "get", "POST": "create", "PUT": "update", "PATCH": "patch", "DELETE": "delete"}
	for granted, verb := range verbs {
		s.kubectl(t, "create", "role", verb, "--verb="+verb, "--resource=robots/proxy")
		s.kubectl(t, "create", "rolebinding", verb, "--role="+verb, "--user="+verb)
		config := rest.CopyConfig(s.Config)
		config.Impersonate.UserName = verb
		require.Until(t, "access with "+verb, func() bool {
			code, _ := s.send(t, config, granted, robots+"r2/proxy/a", "")
			return code == http.StatusOK
		})
		for method := range verbs {
			if code, _ := s.send(t, config, method, robots+"r2/proxy/a", ""); method != granted && code != http.StatusForbidden {
				t.Errorf("%s with the verb %s: got %d, want 403", method, verb, code)
			}
		}
	}
}

func (s server) testOpenAPI(t *testing.T) {
	for _, path := range []string{"/openapi/v2", "/openapi/v3/apis/toys.example.com/v1alpha1"} {
		var document struct {
			Paths map[string]map[string]json.RawMessage
		}
		const item = "/apis/toys.example.com/v1alpha1/namespaces/{namespace}/robots/{name}/"
		require.Until(t, path, func() bool {
			_, text := s.send(t, s.Config, "GET", path, "")
			return json.Unmarshal([]byte(text), &document) == nil && document.Paths[item+"restart"] != nil
		})
		for _, c := range [][]string{
			{"restart", "v1alpha1.RestartRequest", "v1alpha1.RestartResult"},
			{"repaint", "v1.RepaintRequest", "v1alpha1.Robot"},
			{"console", "follow", "interval", "level", "tags"},
		} {
			text, _ := json.Marshal(document.Paths[item+c[0]])
			for _, want := range c[1:] {
				if !strings.Contains(string(text), want) {
					t.Errorf("%s: %s lacks %s: %s", path, c[0], want, text)
				}
			}
		}
	}
	require.Until(t, "the description of an option", func() bool {
		_, text := s.send(t, s.Config, "GET", "/openapi/v3/apis/toys.example.com/v1", "")
		return strings.Contains(text, "follow keeps the stream open.")
	})
	require.Until(t, "the schema of usages", func() bool {
		_, text := s.send(t, s.Config, "GET", "/openapi/v3/apis/meters.example.com/v1", "")
		return strings.Contains(text, `"name":"hours","in":"query"`)
	})
	if text := s.kubectl(t, "explain", "usages.watts"); !strings.Contains(text, "the power that a robot draws") {
		t.Errorf("kubectl explain printed %s", text)
	}
	// kubectl reads from OpenAPI that the server validates fields, even for a kind that cannot be patched.
	manifest := filepath.Join(t.TempDir(), "reading.yaml")
	const reading = "apiVersion: meters.example.com/v1\nkind: Reading\nmetadata: {name: a}"
	require.NoError(t, os.WriteFile(manifest, []byte(reading), 0o600))
	check(t, s.kubectl(t, "create", "--filename="+manifest), "reading.meters.example.com/a created\n")
}

func (s server) testAuthorization(t *testing.T) {
	ann := rest.CopyConfig(s.Config)
	ann.Impersonate.UserName = "ann"
	requests := [][2]string{
		{"POST", robots + "r2/restart"}, {"GET", robots + "r2/log"}, {"GET", "/apis/toys.example.com/v1/watch/namespaces/default/robots/r2/console"},
	}
	s.kubectl(t, "create", "role", "parent", "--verb=*", "--resource=robots")
	s.kubectl(t, "create", "rolebinding", "parent", "--role=parent", "--user=ann")
	for _, r := range append(requests, [2]string{"GET", usages}) {
		code, _ := s.send(t, ann, r[0], r[1], "")
		check(t, code, http.StatusForbidden)
	}
	ann.Impersonate.UserName = "bob" // denials are cached
	for subresource, verb := range map[string]string{"restart": "create", "log": "get", "console": "watch"} {
		s.kubectl(t, "create", "role", subresource, "--verb="+verb, "--resource=robots/"+subresource)
		s.kubectl(t, "create", "rolebinding", subresource, "--role="+subresource, "--user=bob")
	}
	for _, r := range requests {
		require.Until(t, "access to "+r[1], func() bool {
			code, _ := s.send(t, ann, r[0], r[1], "")
			return code < 300
		})
	}
}

func (s server) testAudit(t *testing.T) {
	for _, subresource := range []string{"restart", "log", "console"} {
		require.Until(t, "the audit event of "+subresource, func() bool {
			log, _ := os.ReadFile(s.auditLog)
			return slices.ContainsFunc(strings.Split(string(log), "\n"), func(event string) bool {
				return strings.Contains(event, `"subresource":"`+subresource+`"`) && strings.Contains(event, `"bob"`) && strings.Contains(event, `"code":20`)
			})
		})
	}
}

func (s server) testLongStreams(t *testing.T) {
	ctx, client := t.Context(), s.client.ToysV1().Robots("default")
	options := &v1.ConsoleOptions{Follow: true, Interval: &metav1.Duration{Duration: 100 * time.Millisecond}}
	streams := map[string]*bufio.Reader{}
	add := func(name string) func(io.ReadCloser, error) {
		return func(stream io.ReadCloser, err error) {
			require.NoError(t, err)
			t.Cleanup(func() { stream.Close() })
			streams[name] = bufio.NewReader(stream)
		}
	}
	add("console")(client.Console(ctx, "r2", options))
	add("log")(client.Log(ctx, "r2", options))
	add("plain")(s.client.ToysV1().RESTClient().Get().AbsPath(robots, "r2/console").Param("follow", "true").Param("interval", "100ms").Stream(ctx))

	http1 := rest.CopyConfig(s.Config)
	http1.NextProtos = []string{"http/1.1"}
	httpClient, err := rest.HTTPClientFor(http1)
	require.NoError(t, err)
	request, err := http.NewRequestWithContext(ctx, "GET", strings.TrimSuffix(s.Config.Host, "/")+robots+"r2/log", nil)
	require.NoError(t, err)
	request.Header = http.Header{"Connection": {"Upgrade"}, "Upgrade": {"echo"}}
	upgraded, err := httpClient.Do(request)
	require.NoError(t, err)
	add("upgraded")(upgraded.Body, nil)

	ticks := int(requestTimeout/options.Interval.Duration) + 20
	_, err = io.WriteString(upgraded.Body.(io.Writer), strings.Repeat("tick\n", ticks))
	require.NoError(t, err)
	for name, stream := range streams {
		var err error
		for i := 0; i < ticks && err == nil; i++ {
			_, err = stream.ReadString('\n')
		}
		if cut := name == "plain" && s.Cluster != nil; cut != (err != nil) {
			t.Errorf("%s: got %v, want an error: %t", name, err, cut)
		} else if cut {
			delete(streams, name)
		}
	}
	require.NoError(t, s.Stop(ctx))
	for name, stream := range streams {
		if _, err := io.ReadAll(stream); err != nil {
			t.Errorf("%s did not end cleanly: %v", name, err)
		}
	}
}

func TestFakeClient(t *testing.T) {
	ctx, clientset := t.Context(), fake.NewClientset(&v1.Robot{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "r2"}, Color: "red"})
	client := clientset.ToysV1().Robots("default")
	_, err := client.Repaint(ctx, "r2", &v1.RepaintRequest{ObjectMeta: metav1.ObjectMeta{Name: "r2"}}, metav1.CreateOptions{})
	require.NoError(t, err)
	robot, err := client.Get(ctx, "r2", metav1.GetOptions{})
	require.NoError(t, err)
	check(t, robot.Color, "red")
	check(t, read(client.Console(ctx, "r2", nil)), "")

	clientset.PrependReactor("create", "robots/restart", func(a clienttesting.Action) (bool, runtime.Object, error) {
		return true, &v1.RestartResult{Message: a.(clienttesting.CreateAction).GetObject().(*v1.RestartRequest).Reason}, nil
	})
	clientset.PrependReactor("get", "robots/console", func(clienttesting.Action) (bool, runtime.Object, error) {
		return true, &runtime.Unknown{Raw: []byte("beep")}, nil
	})
	result, err := client.Restart(ctx, "r2", &v1.RestartRequest{Reason: "test"}, metav1.CreateOptions{})
	require.NoError(t, err)
	check(t, result.Message, "test")
	check(t, read(client.Console(ctx, "r2", nil)), "beep")
}

// send returns the status code, and the warnings followed by the body.
func (s server) send(t *testing.T, config *rest.Config, method, path, body string) (int, string) {
	t.Helper()
	client, err := rest.HTTPClientFor(config)
	require.NoError(t, err)
	request, err := http.NewRequestWithContext(t.Context(), method, strings.TrimSuffix(config.Host, "/")+path, strings.NewReader(body))
	require.NoError(t, err)
	response, err := client.Do(request)
	require.NoError(t, err)
	return response.StatusCode, strings.Join(response.Header["Warning"], "") + read(response.Body, nil)
}

func (s server) kubectl(t *testing.T, args ...string) string {
	t.Helper()
	kubectl := filepath.Join(os.Getenv("KUBEBUILDER_ASSETS"), "kubectl")
	out, err := exec.CommandContext(t.Context(), kubectl, append(args, "--kubeconfig="+s.KubeconfigPath, "--cache-dir="+t.TempDir())...).CombinedOutput()
	if err != nil {
		t.Fatalf("kubectl %v: %v\n%s", args, err, out)
	}
	return string(out)
}

func read(stream io.ReadCloser, err error) string {
	if err != nil {
		return err.Error()
	}
	text, err := io.ReadAll(stream)
	if err = errors.Join(err, stream.Close()); err != nil {
		return err.Error()
	}
	return string(text)
}

func check[T comparable](t *testing.T, got, want T) {
	t.Helper()
	if got != want {
		t.Errorf("got %#v, want %#v", got, want)
	}
}
