// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"bytes"
	"compress/gzip"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

const (
	// bodyLimit is the maximum size of a request body (MaxRequestBodyBytes in k8s.io/apiserver).
	bodyLimit = 3 << 20
	// maxGrowth is how many bytes the server's memory use may grow during the hostile requests.
	maxGrowth = 200 << 20
	// tooDeep exceeds the JSON and YAML nesting limit by one.
	tooDeep = 10_001
	notUTF8 = "\xff\xfe"
)

// monitoredServer is a dedicated server whose memory use is checked. For an external server, only responses are checked.
type monitoredServer struct {
	config *rest.Config
	pid    int
	memory int
}

func startMonitored(t *testing.T) *monitoredServer {
	t.Helper()
	if ts.External() {
		return &monitoredServer{config: ts.Config()}
	}
	ts.SkipUnlessLinux(t, "/proc")
	p := ts.StartProcess(t, t.TempDir())
	b := &monitoredServer{config: p.Config, pid: p.Command.Process.Pid}
	b.memory = b.resident(t)
	return b
}

func (ms *monitoredServer) resident(t *testing.T) int {
	t.Helper()
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", ms.pid))
	if err != nil {
		t.Fatalf("the server has exited: %v", err)
	}
	_, line, _ := strings.Cut(string(status), "VmRSS:")
	var kilobytes int
	if _, err := fmt.Sscan(line, &kilobytes); err != nil {
		t.Fatalf("could not read the memory of the server: %v", err)
	}
	return kilobytes << 10
}

func (ms *monitoredServer) checkReady(t *testing.T) {
	t.Helper()
	ts.MustSend(t, ts.Request{Config: ms.config, Method: http.MethodGet, Path: "/readyz", Accept: "*/*"}, http.StatusOK)
}

// checkHealthy checks that the server is ready and that its memory use has grown by at most maxGrowth. It polls, because the
// server takes a few seconds to release unused memory.
func (ms *monitoredServer) checkHealthy(t *testing.T) {
	t.Helper()
	ms.checkReady(t)
	if ms.pid == 0 {
		return
	}
	require.Poll(t, func() string {
		grown := ms.resident(t) - ms.memory
		if grown <= maxGrowth {
			t.Logf("the server's memory use has grown by %d MiB", grown>>20)
			return ""
		}
		return fmt.Sprintf("the server's memory use has grown by %d MiB", grown>>20)
	})
}

// checkRequests sends each request, then checks its status code and the server's health.
func (ms *monitoredServer) checkRequests(t *testing.T, requests map[string]hostileRequest) {
	t.Helper()
	for name, h := range requests {
		t.Run(name, func(t *testing.T) {
			h.Config = ms.config
			if got := ts.Send(t, h.Request); got.Code != h.want {
				t.Errorf("got %d, want %d: %.300s", got.Code, h.want, got.Raw)
			}
			ms.checkHealthy(t)
		})
	}
}

// The expected status codes come from kube-apiserver 1.37.4. To check them again, set PINNACE_TEST_KUBECONFIG to its kubeconfig.
func TestHostileInput(t *testing.T) {
	t.Parallel()
	require.FullRun(t)
	b := startMonitored(t)
	namespace := ts.UniqueName("hostile")
	ts.MustSend(t, ts.Request{Config: b.config, Method: http.MethodPost, Path: ts.NamespacesPath, Body: ts.Namespace(t, namespace)}, http.StatusCreated)
	ts.MustSend(t, ts.Request{Config: b.config, Method: http.MethodPost, Path: ts.DaemonSetsPath(namespace), Body: ts.DaemonSet(t, "x")}, http.StatusCreated)
	// These connections take 30 seconds to time out, so the other cases run in the meantime.
	slow := slowHeaders(t, b.config)
	for _, group := range []map[string]hostileRequest{
		oversized(namespace), nested(namespace), manyOperations(namespace), directives(namespace), invalidUTF8(namespace), long(namespace),
	} {
		b.checkRequests(t, group)
	}
	t.Run("expensive requests", func(t *testing.T) {
		ts.SkipIfExternal(t, "kube-apiserver returns 504 after 30 seconds, or runs out of memory")
		b.checkRequests(t, costlyRequests(namespace))
		b.checkRequests(t, disguisedRequests(namespace))
	})
	for name, attack := range map[string]func(*testing.T, *rest.Config){
		"distinct labels, paths, methods and clients": highCardinality,
		"streams that are reset at once":              rapidReset,
		"streams that are reset at once, without credentials": func(t *testing.T, config *rest.Config) {
			rapidReset(t, rest.AnonymousClientConfig(config))
		},
	} {
		t.Run(name, func(t *testing.T) {
			attack(t, b.config)
			b.checkHealthy(t)
		})
	}
	t.Run("idle watches", func(t *testing.T) {
		b := startMonitored(t)
		idleWatches(t, b.config)
		b.checkReady(t)
	})
	t.Run("idle connections", func(t *testing.T) {
		b := startMonitored(t) // use a new server, to exclude memory that the other cases allocated
		idleConnections(t, b.config)
		b.checkHealthy(t)
	})
	t.Run("slow headers", func(t *testing.T) {
		for _, connection := range slow {
			if err := waitForClose(connection); err != nil {
				t.Fatalf("the server did not close the slow connection: %v", err)
			}
		}
		b.checkHealthy(t)
	})
}

type hostileRequest struct {
	ts.Request
	want int
}

func hostilePost(path, contentType, body string, want int) hostileRequest {
	return hostileRequest{ts.Request{Method: http.MethodPost, Path: path, ContentType: contentType, Body: body}, want}
}

func hostilePatch(namespace, contentType, body string, want int) hostileRequest {
	return hostileRequest{ts.Request{
		Method: http.MethodPatch, Path: ts.DaemonSetPath(namespace, "x") + "?dryRun=All&fieldManager=hostile", ContentType: contentType, Body: body,
	}, want}
}

func oversized(namespace string) map[string]hostileRequest {
	const (
		before = `{"metadata":{"name":"x","annotations":{"a":"`
		after  = `"}}}`
	)
	tooLarge := before + strings.Repeat("x", bodyLimit+1-len(before)-len(after)) + after
	var bomb bytes.Buffer
	packer := gzip.NewWriter(&bomb)
	// Ignore the errors, because writes to an in-memory buffer cannot fail.
	_, _ = packer.Write(make([]byte, 100<<20))
	_ = packer.Close()
	packed := hostilePost(ts.NamespacesPath, ts.ContentJSON, bomb.String(), http.StatusBadRequest)
	packed.Header = http.Header{"Content-Encoding": {"gzip"}}
	return map[string]hostileRequest{
		"a large object":          hostilePost(ts.NamespacesPath, ts.ContentJSON, tooLarge, http.StatusRequestEntityTooLarge),
		"a large object in YAML":  hostilePost(ts.NamespacesPath, ts.ContentYAML, tooLarge, http.StatusRequestEntityTooLarge),
		"a large JSON patch":      hostilePatch(namespace, ts.JSONPatch, tooLarge, http.StatusRequestEntityTooLarge),
		"a large merge patch":     hostilePatch(namespace, ts.MergePatch, tooLarge, http.StatusRequestEntityTooLarge),
		"a large strategic patch": hostilePatch(namespace, ts.StrategicPatch, tooLarge, http.StatusRequestEntityTooLarge),
		"a map for a merge key":   hostilePatch(namespace, ts.StrategicPatch, `{"spec":{"template":{"spec":{"containers":[{"name":{"a":"b"}}]}}}}`, http.StatusBadRequest),
		"a list for a merge key": hostilePatch(namespace, ts.StrategicPatch,
			`{"spec":{"template":{"spec":{"$setElementOrder/containers":[{"name":["a"]}],"containers":[{"name":["a"]}]}}}}`, http.StatusBadRequest),
		"a large configuration": hostilePatch(namespace, ts.ApplyPatch, tooLarge, http.StatusRequestEntityTooLarge),
		"large DeleteOptions": {ts.Request{
			Method: http.MethodDelete, Path: ts.DaemonSetPath(namespace, "x") + "?dryRun=All", Body: tooLarge,
		}, http.StatusRequestEntityTooLarge},
		"100 MiB, packed": packed,
	}
}

func nested(namespace string) map[string]hostileRequest {
	lists := strings.Repeat("[", tooDeep) + strings.Repeat("]", tooDeep)
	maps := strings.Repeat(`{"a":`, tooDeep) + "1" + strings.Repeat("}", tooDeep)
	aliases := "a: &a [x,x,x,x,x,x,x,x,x]\n"
	for name := 'b'; name < 'k'; name++ {
		aliases += fmt.Sprintf("%c: &%[1]c [%s*%[3]c]\n", name, strings.Repeat(fmt.Sprintf("*%c,", name-1), 8), name-1)
	}
	return map[string]hostileRequest{
		"deep lists":                        hostilePost(ts.NamespacesPath, ts.ContentJSON, `{"metadata":{"name":"x"},"x":`+lists+`}`, http.StatusBadRequest),
		"deep maps":                         hostilePost(ts.NamespacesPath, ts.ContentJSON, `{"metadata":{"name":"x"},"x":`+maps+`}`, http.StatusBadRequest),
		"deep YAML":                         hostilePost(ts.NamespacesPath, ts.ContentYAML, `{"metadata":{"name":"x"},"x":`+lists+`}`, http.StatusBadRequest),
		"deeply nested unclosed lists":      hostilePost(ts.NamespacesPath, ts.ContentJSON, strings.Repeat("[", 1<<20), http.StatusBadRequest),
		"deeply nested unclosed YAML lists": hostilePost(ts.NamespacesPath, ts.ContentYAML, strings.Repeat("[", 100_000), http.StatusBadRequest),
		"a deep JSON patch":                 hostilePatch(namespace, ts.JSONPatch, `[{"op":"add","path":"/x","value":`+lists+`}]`, http.StatusBadRequest),
		"a deep merge patch":                hostilePatch(namespace, ts.MergePatch, `{"x":`+maps+`}`, http.StatusBadRequest),
		"a deep strategic patch":            hostilePatch(namespace, ts.StrategicPatch, `{"x":`+maps+`}`, http.StatusBadRequest),
		"a deep configuration":              hostilePatch(namespace, ts.ApplyPatch, `{"x":`+maps+`}`, http.StatusBadRequest),
		"aliases of aliases":                hostilePost(ts.NamespacesPath, ts.ContentYAML, "metadata: {name: x}\n"+aliases, http.StatusBadRequest),
		"aliases of aliases to apply":       hostilePatch(namespace, ts.ApplyPatch, aliases, http.StatusBadRequest),
		"aliases of aliases, to delete": {ts.Request{
			Method: http.MethodDelete, Path: ts.DaemonSetPath(namespace, "x"), ContentType: ts.ContentYAML, Body: aliases,
		}, http.StatusBadRequest},
	}
}

func manyOperations(namespace string) map[string]hostileRequest {
	repeat := func(count int, operation string) string { return strings.Repeat(operation+",", count-1) + operation }
	const (
		test   = `{"op":"test","path":"/kind","value":"DaemonSet"}`
		copied = `{"op":"copy","from":"/x/0","path":"/x/-"}`
	)
	doubling := `{"op":"add","path":"/metadata/annotations","value":{"a":"` + strings.Repeat("x", 1000) + `"}}`
	for i := range 40 {
		doubling += fmt.Sprintf(`,{"op":"copy","from":"/metadata","path":"/metadata/x%d"}`, i)
	}
	large := `{"op":"add","path":"/x","value":["` + strings.Repeat("x", 2_000_000) + `"]},`
	return map[string]hostileRequest{
		"10,000 operations":            hostilePatch(namespace, ts.JSONPatch, "["+repeat(10_000, test)+"]", http.StatusOK),
		"10,001 operations":            hostilePatch(namespace, ts.JSONPatch, "["+repeat(10_001, test)+"]", http.StatusRequestEntityTooLarge),
		"exponential copies":           hostilePatch(namespace, ts.JSONPatch, "["+doubling+"]", http.StatusUnprocessableEntity),
		"many copies of a large value": hostilePatch(namespace, ts.JSONPatch, "["+large+repeat(9_000, copied)+"]", http.StatusUnprocessableEntity),
	}
}

// directives returns strategic merge patches that are just below the limit on items, if each entry has three.
func directives(namespace string) map[string]hostileRequest {
	fill := func(before, item, after string) string {
		var out strings.Builder
		out.WriteString(before)
		for i := range 83_000 {
			if i > 0 {
				out.WriteByte(',')
			}
			fmt.Fprintf(&out, item, i)
		}
		return out.String() + after
	}
	const pod = `{"spec":{"template":{"spec":{`
	return map[string]hostileRequest{
		"deletions from a list":           hostilePatch(namespace, ts.StrategicPatch, fill(pod+`"containers":[`, `{"name":"c%d","$patch":"delete"}`, `]}}}}`), http.StatusOK),
		"a long $setElementOrder":         hostilePatch(namespace, ts.StrategicPatch, fill(pod+`"$setElementOrder/containers":[`, `{"name":"c%d"}`, `]}}}}`), http.StatusOK),
		"a long $retainKeys":              hostilePatch(namespace, ts.StrategicPatch, fill(`{"spec":{"updateStrategy":{"$retainKeys":[`, `"k%d"`, `]}}}`), http.StatusOK),
		"a long $deleteFromPrimitiveList": hostilePatch(namespace, ts.StrategicPatch, fill(`{"metadata":{"$deleteFromPrimitiveList/finalizers":[`, `"f%d"`, `]}}`), http.StatusOK),
	}
}

// costlyRequests returns requests within the size limit that would take minutes of CPU time or exhaust memory.
func costlyRequests(namespace string) map[string]hostileRequest {
	repeat := func(count int, item string) string { return strings.Repeat(item+",", count-1) + item }
	var containers strings.Builder
	for i := range 60_000 {
		fmt.Fprintf(&containers, `,{"name":"c%d"}`, i)
	}
	// Descending order is the worst case for field management.
	var variables strings.Builder
	for i := 220_000; i > 100_000; i-- {
		fmt.Fprintf(&variables, `,{"name":"%x"}`, i)
	}
	keyed := `{"apiVersion":"apps/v1","kind":"DaemonSet","metadata":{"name":"y"},"spec":{"selector":{"matchLabels":{"a":"b"}},"template":{"metadata":` +
		`{"labels":{"a":"b"}},"spec":{"containers":[{"name":"c","image":"i","env":[` + variables.String()[1:] + `]}]}}}}`
	merged := `{"spec":{"template":{"spec":{"containers":[` + containers.String()[1:] + `]}}}}`
	inserted := `[{"op":"add","path":"/x","value":[` + repeat(200_000, "0") + `]},` + repeat(9999, `{"op":"add","path":"/x/0","value":0}`) + `]`
	const levels = 1000
	deep := strings.Repeat(`{"x":`, levels) + `"` + strings.Repeat("x", 2<<20) + `"` + strings.Repeat("}", levels)
	looked := `[{"op":"add","path":"/x","value":` + deep + `},{"op":"test","path":"` + strings.Repeat("/x", levels) + `","value":0}]`
	var labels strings.Builder
	for i := range 150_000 {
		fmt.Fprintf(&labels, `,"-%d":""`, i)
	}
	var wrong strings.Builder
	for i := range 100_000 {
		fmt.Fprintf(&wrong, "-%x,", i)
	}
	reviewed := func(selector string, want int) hostileRequest {
		return hostilePost("/apis/authorization.k8s.io/v1/selfsubjectaccessreviews", ts.ContentJSON, `{"apiVersion":"authorization.k8s.io/v1","kind":"SelfSubjectAccessReview","spec":`+
			`{"resourceAttributes":{"verb":"list","resource":"namespaces","labelSelector":{`+selector+`}}}}`, want)
	}
	invalidCases := `{"spec":{"template":{"spec":{"containers":[{"name":"c","image":"i","ports":[` + repeat(40_000, `{"containerPort":99999}`) + `]}]}}}}`
	out := map[string]hostileRequest{
		"150,000 wrong labels":                     hostilePatch(namespace, ts.MergePatch, `{"metadata":{"labels":{`+labels.String()[1:]+`}}}`, http.StatusUnprocessableEntity),
		"many invalid selector values":             {ts.Request{Method: http.MethodGet, Path: ts.NamespacesPath + "?labelSelector=a+in+(" + wrong.String() + ")"}, http.StatusBadRequest},
		"many invalid selector values in a review": reviewed(`"rawSelector":"a in (`+wrong.String()+`)"`, http.StatusCreated),
		"a million empty requirements":             reviewed(`"requirements":[`+repeat(1_000_000, "{}")+`]`, http.StatusRequestEntityTooLarge),
		"240,000 empty requirements":               reviewed(`"requirements":[`+repeat(240_000, "{}")+`]`, http.StatusUnprocessableEntity),
		"40,000 mistakes":                          hostilePatch(namespace, ts.MergePatch, invalidCases, http.StatusUnprocessableEntity),
		"60,000 new containers":                    hostilePatch(namespace, ts.StrategicPatch, merged, http.StatusRequestEntityTooLarge),
		"insertions into a long list":              hostilePatch(namespace, ts.JSONPatch, inserted, http.StatusRequestEntityTooLarge),
		"a path into a deeply nested value":        hostilePatch(namespace, ts.JSONPatch, looked, http.StatusRequestEntityTooLarge),
		"a merge with a deeply nested value":       hostilePatch(namespace, ts.MergePatch, deep, http.StatusRequestEntityTooLarge),
		"120,000 variables":                        hostilePost(ts.DaemonSetsPath(namespace)+"?dryRun=All", ts.ContentJSON, keyed, http.StatusCreated),
		"120,000 variables to apply":               hostilePatch(namespace, ts.ApplyPatch, strings.Replace(keyed, `"y"`, `"x"`, 1), http.StatusRequestEntityTooLarge),
		"new containers, through /status":          hostilePatch(namespace, ts.StrategicPatch, merged, http.StatusRequestEntityTooLarge),
		"new containers, main endpoint":            hostilePatch(namespace, ts.StrategicPatch, merged, http.StatusRequestEntityTooLarge),
	}
	for name, path := range map[string]string{"new containers, through /status": "/status", "new containers, main endpoint": ""} {
		h := out[name]
		h.Path = ts.DaemonSetPath(namespace, "x") + path
		out[name] = h
	}
	return out
}

// disguisedRequests returns requests that look cheap, but are as expensive to process as costlyRequests.
func disguisedRequests(namespace string) map[string]hostileRequest {
	numbered := func(count int, item string) string {
		var out strings.Builder
		for i := count; i > 0; i-- {
			fmt.Fprintf(&out, ","+item, i)
		}
		return out.String()[1:]
	}
	finalizers := "[" + numbered(100_000, `"f%d"`) + "]"
	ordered := hostilePatch(namespace, ts.StrategicPatch, `{"spec":{"$setElementOrder/finalizers":`+finalizers+`,"finalizers":`+finalizers+`}}`, http.StatusRequestEntityTooLarge)
	ordered.Path = ts.NamespacePath(namespace) + "?dryRun=All"
	deleted := `{"spec":{"template":{"spec":{"$deleteFromPrimitiveList/containers":[` + numbered(100_000, `{"name":"c%d"}`) + `]}}}}`
	// Descending order is the worst case for field management.
	options := `{"apiVersion":"apps/v1","kind":"DaemonSet","metadata":{"name":"y"},"spec":{"selector":{"matchLabels":{"a":"b"}},"template":{"metadata":` +
		`{"labels":{"a":"b"}},"spec":{"volumes":[{"name":"v"}],"containers":[{"name":"c","image":"i","volumeMounts":[{"name":"v","mountPath":"/v",` +
		`"bindMountOptions":[` + numbered(240_000, `"%06d"`) + `]}]}]}}}}`
	labels := "apiVersion: apps/v1\rkind: DaemonSet\rmetadata:\r  labels:\r" + strings.ReplaceAll(numbered(20_000, "    a%d: b"), ",", "\r")
	lists := `{apiVersion: apps/v1, kind: DaemonSet, spec: {template: {spec: {containers: [{name: c, env: &env [` + numbered(5000, "{name: v%d}") + `]},` +
		numbered(20, "{name: c%d, env: *env}") + `]}}}}`
	return map[string]hostileRequest{
		"containers to delete as strings":      hostilePatch(namespace, ts.StrategicPatch, deleted, http.StatusRequestEntityTooLarge),
		"strings and their order":              ordered,
		"240,000 strings of a set":             hostilePost(ts.DaemonSetsPath(namespace)+"?dryRun=All", ts.ContentJSON, options, http.StatusCreated),
		"labels to apply, without a line feed": hostilePatch(namespace, ts.ApplyPatch, labels, http.StatusRequestEntityTooLarge),
		"a long list to apply, by its name":    hostilePatch(namespace, ts.ApplyPatch, lists, http.StatusRequestEntityTooLarge),
	}
}

func invalidUTF8(namespace string) map[string]hostileRequest {
	object := func(metadata string) string { return `{"metadata":{"name":"garbled",` + metadata + `}}` }
	dryRun := ts.NamespacesPath + "?dryRun=All"
	user := `{"spec":{"user":"` + notUTF8 + `","resourceAttributes":{"verb":"` + notUTF8 + `"}}}`
	out := map[string]hostileRequest{
		"a garbled name":            hostilePost(dryRun, ts.ContentJSON, `{"metadata":{"name":"`+notUTF8+`"}}`, http.StatusUnprocessableEntity),
		"a garbled name in YAML":    hostilePost(dryRun, ts.ContentYAML, `{"metadata":{"name":"`+notUTF8+`"}}`, http.StatusBadRequest),
		"a garbled key of a label":  hostilePost(dryRun, ts.ContentJSON, object(`"labels":{"`+notUTF8+`":"b"}`), http.StatusUnprocessableEntity),
		"a garbled label":           hostilePost(dryRun, ts.ContentJSON, object(`"labels":{"a":"`+notUTF8+`"}`), http.StatusUnprocessableEntity),
		"a garbled annotation":      hostilePost(dryRun, ts.ContentJSON, object(`"annotations":{"a":"`+notUTF8+`"}`), http.StatusCreated),
		"a garbled kind":            hostilePost(dryRun, ts.ContentJSON, `{"kind":"`+notUTF8+`","metadata":{"name":"x"}}`, http.StatusBadRequest),
		"a garbled field":           hostilePost(dryRun+"&fieldValidation=Strict", ts.ContentJSON, `{"`+notUTF8+`":1,"metadata":{"name":"x"}}`, http.StatusBadRequest),
		"garbled protobuf":          hostilePost(dryRun, "application/vnd.kubernetes.protobuf", "k8s\x00"+strings.Repeat(notUTF8, 100), http.StatusBadRequest),
		"a garbled media type":      hostilePost(dryRun, notUTF8, `{}`, http.StatusUnsupportedMediaType),
		"a garbled merge patch":     hostilePatch(namespace, ts.MergePatch, `{"metadata":{"annotations":{"a":"`+notUTF8+`"}}}`, http.StatusOK),
		"a garbled configuration":   hostilePatch(namespace, ts.ApplyPatch, `{"metadata":{"annotations":{"a":"`+notUTF8+`"}}}`, http.StatusBadRequest),
		"a garbled access review":   hostilePost("/apis/authorization.k8s.io/v1/subjectaccessreviews", ts.ContentJSON, user, http.StatusCreated),
		"a garbled token to review": hostilePost("/apis/authentication.k8s.io/v1/tokenreviews", ts.ContentJSON, `{"spec":{"token":"`+notUTF8+`"}}`, http.StatusCreated),
	}
	for query, want := range map[string]int{
		"/%ff": http.StatusNotFound, "/%00%ff/status": http.StatusNotFound, "?labelSelector=a%3D%ff": http.StatusBadRequest,
		"?fieldSelector=metadata.name%3D%ff": http.StatusOK,
		"?continue=%ff":                      http.StatusBadRequest, "?limit=%ff": http.StatusBadRequest, "?resourceVersion=%ff": http.StatusBadRequest,
		"?%ff=%ff": http.StatusOK,
	} {
		out["a garbled address: "+query] = hostileRequest{ts.Request{Method: http.MethodGet, Path: ts.DaemonSetsPath(namespace) + query}, want}
	}
	for header, want := range map[string]int{
		"Accept": http.StatusNotAcceptable, "User-Agent": http.StatusOK, "Audit-Id": http.StatusOK, "Traceparent": http.StatusOK,
		"Authorization": http.StatusOK, "Impersonate-User": http.StatusForbidden,
	} {
		out["a garbled header: "+header] = hostileRequest{ts.Request{Method: http.MethodGet, Path: ts.NamespacePath(namespace), Header: http.Header{header: {notUTF8}}}, want}
	}
	return out
}

func long(namespace string) map[string]hostileRequest {
	name := strings.Repeat("n", 10_000)
	get := func(path string, want int) hostileRequest {
		return hostileRequest{ts.Request{Method: http.MethodGet, Path: path}, want}
	}
	return map[string]hostileRequest{
		"a long name":                     hostilePost(ts.NamespacesPath, ts.ContentJSON, `{"metadata":{"name":"`+name+`"}}`, http.StatusUnprocessableEntity),
		"a long name to generate from":    hostilePost(ts.NamespacesPath, ts.ContentJSON, `{"metadata":{"generateName":"`+name+`"}}`, http.StatusUnprocessableEntity),
		"a long label":                    hostilePost(ts.NamespacesPath, ts.ContentJSON, `{"metadata":{"name":"x","labels":{"`+name+`":"`+name+`"}}}`, http.StatusUnprocessableEntity),
		"a long name in a long namespace": hostilePost(ts.DaemonSetsPath(name), ts.ContentJSON, `{"metadata":{"name":"`+name+`"}}`, http.StatusNotFound),
		"a long name to get":              get(ts.DaemonSetPath(namespace, name), http.StatusNotFound),
		"a long group":                    get("/apis/"+name+"/v1/x", http.StatusNotFound),
		"a long selector":                 get(ts.NamespacesPath+"?labelSelector="+name, http.StatusBadRequest),
	}
}

// highCardinality tries to create many metric series. It sends 100,000 label keys, and a distinct path, method and client in each
// request.
func highCardinality(t *testing.T, config *rest.Config) {
	const (
		requests = 100
		each     = 1000
		mark     = "distinct"
	)
	before := len(metrics(t, config))
	for i := range requests {
		name := mark + strconv.Itoa(i)
		var labels strings.Builder
		for j := range each {
			fmt.Fprintf(&labels, `"%s-%d":"v",`, name, j)
		}
		ts.MustSend(t, ts.Request{
			Config: config, Method: http.MethodPost, Path: ts.NamespacesPath + "?dryRun=All&fieldManager=" + name, Header: http.Header{"User-Agent": {name}},
			Body: fmt.Sprintf(`{"metadata":{"name":"%s","labels":{%s"k":"v"}}}`, name, &labels),
		}, http.StatusCreated)
		ts.Send(t, ts.Request{Config: config, Method: name, Path: ts.NamespacesPath})
		for _, path := range []string{
			"/" + name, "/apis/" + name + ".example/v1/" + name, ts.NamespacePath(name) + "/" + name + "/x/" + name,
			ts.NamespacesPath + "?labelSelector=" + name + "&fieldSelector=metadata.name%3D" + name,
		} {
			ts.Send(t, ts.Request{Config: config, Method: http.MethodGet, Path: path})
		}
	}
	after := metrics(t, config)
	for series := range after {
		if strings.Contains(strings.ToLower(series), mark) {
			t.Errorf("the metric series %s contains client-supplied text", series)
		}
	}
	// Allow a few new series for the first request of each kind.
	if len(after) > before+each {
		t.Errorf("the number of metric series grew from %d to %d", before, len(after))
	}
}

// idleWatches opens 5,000 watches that stay open until the test ends. hack/bench measures their memory use.
func idleWatches(t *testing.T, config *rest.Config) {
	for range 5000 {
		watch := ts.Open(t, ts.Request{Config: config, Method: http.MethodGet, Path: ts.NamespacesPath + "?watch=true"})
		t.Cleanup(func() { _ = watch.Body.Close() })
		if watch.StatusCode != http.StatusOK {
			t.Fatalf("got %s", watch.Status)
		}
	}
	ts.MustSend(t, ts.Request{Config: config, Method: http.MethodGet, Path: ts.NamespacesPath}, http.StatusOK)
}

// idleConnections opens three times as many connections as the server's limit.
func idleConnections(t *testing.T, config *rest.Config) {
	for range 3000 {
		connection := dial(t, rest.AnonymousClientConfig(config), "http/1.1")
		t.Cleanup(func() { _ = connection.Close() })
	}
	ts.MustSend(t, ts.Request{Config: config, Method: http.MethodGet, Path: ts.NamespacesPath}, http.StatusOK)
}

func dial(t *testing.T, config *rest.Config, protocol string) *tls.Conn {
	t.Helper()
	settings, err := rest.TLSConfigFor(config)
	require.NoError(t, err)
	settings.NextProtos = []string{protocol}
	connection, err := (&tls.Dialer{Config: settings}).DialContext(t.Context(), "tcp", strings.TrimPrefix(config.Host, "https://"))
	require.NoError(t, err)
	return connection.(*tls.Conn)
}

// rapidReset cancels each request immediately after sending it (CVE-2023-44487). The server may close the connection.
func rapidReset(t *testing.T, config *rest.Config) {
	for range 10 {
		connection := dial(t, config, http2.NextProtoTLS)
		drained := make(chan struct{})
		go func() {
			defer close(drained)
			_, _ = io.Copy(io.Discard, connection)
		}()
		if err := resetStreams(connection, strings.TrimPrefix(config.Host, "https://")); err != nil {
			t.Logf("the server closed the connection: %v", err)
		}
		_ = connection.Close()
		<-drained
	}
}

func resetStreams(connection net.Conn, host string) error {
	if _, err := io.WriteString(connection, http2.ClientPreface); err != nil {
		return err
	}
	framer := http2.NewFramer(connection, nil)
	if err := framer.WriteSettings(); err != nil {
		return err
	}
	var block bytes.Buffer
	encoder := hpack.NewEncoder(&block)
	for stream := uint32(1); stream < 4000; stream += 2 {
		block.Reset()
		for _, field := range [][2]string{{":method", "GET"}, {":scheme", "https"}, {":authority", host}, {":path", "/apis/apps/v1/daemonsets"}} {
			if err := encoder.WriteField(hpack.HeaderField{Name: field[0], Value: field[1]}); err != nil {
				return err
			}
		}
		if err := framer.WriteHeaders(http2.HeadersFrameParam{StreamID: stream, BlockFragment: block.Bytes(), EndStream: true, EndHeaders: true}); err != nil {
			return err
		}
		if err := framer.WriteRSTStream(stream, http2.ErrCodeCancel); err != nil {
			return err
		}
	}
	return nil
}

// slowHeaders opens connections that send an incomplete request, and others that send nothing.
func slowHeaders(t *testing.T, config *rest.Config) []net.Conn {
	t.Helper()
	var out []net.Conn
	for range 50 {
		begun := dial(t, config, "http/1.1")
		if _, err := io.WriteString(begun, "GET /livez HTTP/1.1\r\nHost: x\r\nX-Slow: "); err != nil {
			t.Fatal(err)
		}
		silent, err := (&net.Dialer{}).DialContext(t.Context(), "tcp", strings.TrimPrefix(config.Host, "https://"))
		require.NoError(t, err)
		out = append(out, begun, silent)
	}
	t.Cleanup(func() {
		for _, connection := range out {
			_ = connection.Close()
		}
	})
	return out
}

func waitForClose(connection net.Conn) error {
	if err := connection.SetReadDeadline(time.Now().Add(2 * time.Minute)); err != nil {
		return err
	}
	if _, err := io.Copy(io.Discard, connection); errors.Is(err, os.ErrDeadlineExceeded) {
		return err
	}
	return nil
}
