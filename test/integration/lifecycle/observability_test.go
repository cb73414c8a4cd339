// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"bufio"
	"bytes"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"math/big"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/types/known/emptypb"
	utilversion "k8s.io/apimachinery/pkg/util/version"
	auditv1 "k8s.io/apiserver/pkg/apis/audit/v1"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/gen"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	"github.com/pinnace-io/pinnace/internal/version"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

// dedicatedServer starts a server in its own process, because metrics and profiles are per process. If the tests use an external
// server, it returns that server instead.
func dedicatedServer(t *testing.T) *rest.Config {
	t.Helper()
	if ts.External() {
		return ts.Config()
	}
	return ts.StartProcess(t, t.TempDir()).Config
}

// checks lists the expected health checks. kube-apiserver has more, because it has more components.
var checks = map[string][]string{
	"livez": {
		"ping", "log", "loopback-serving-certificate", "etcd", "poststarthook/start-apiserver-admission-initializer",
		"poststarthook/generic-apiserver-start-informers", "poststarthook/priority-and-fairness-config-consumer",
		"poststarthook/priority-and-fairness-filter", "poststarthook/storage-object-count-tracker-hook",
		"poststarthook/load-certificate-revocations", "poststarthook/max-in-flight-filter", "poststarthook/rbac/bootstrap-roles", "poststarthook/start-system-namespaces-controller", "poststarthook/storage-readiness",
	},
	"healthz": {
		"ping", "log", "loopback-serving-certificate", "etcd", "poststarthook/start-apiserver-admission-initializer",
		"poststarthook/generic-apiserver-start-informers", "poststarthook/priority-and-fairness-config-consumer",
		"poststarthook/priority-and-fairness-filter", "poststarthook/storage-object-count-tracker-hook",
		"poststarthook/load-certificate-revocations", "poststarthook/max-in-flight-filter", "poststarthook/rbac/bootstrap-roles", "poststarthook/start-system-namespaces-controller", "poststarthook/storage-readiness",
	},
	"readyz": {
		"ping", "log", "serving-certificate", "certificate-revocations", "etcd", "etcd-readiness", "poststarthook/start-apiserver-admission-initializer",
		"poststarthook/generic-apiserver-start-informers", "informer-sync", "poststarthook/priority-and-fairness-config-consumer",
		"poststarthook/priority-and-fairness-filter",
		"poststarthook/storage-object-count-tracker-hook", "poststarthook/load-certificate-revocations", "poststarthook/max-in-flight-filter", "poststarthook/rbac/bootstrap-roles", "poststarthook/start-system-namespaces-controller", "poststarthook/storage-readiness", "shutdown",
	},
}

// pinnaceOnlyChecks lists the health checks that only Pinnace has.
var pinnaceOnlyChecks = []string{"poststarthook/load-certificate-revocations", "poststarthook/max-in-flight-filter", "serving-certificate", "certificate-revocations"}

func TestHealthVerbose(t *testing.T) {
	t.Parallel()
	for endpoint, names := range checks {
		t.Run(endpoint, func(t *testing.T) {
			t.Parallel()
			a := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: "/" + endpoint + "?verbose", Accept: "*/*"}, http.StatusOK)
			if got := a.Header.Get("Content-Type"); got != "text/plain; charset=utf-8" {
				t.Errorf("content type is %s", got)
			}
			var want []string
			for _, name := range names {
				if !ts.External() || !slices.Contains(pinnaceOnlyChecks, name) {
					want = append(want, "[+]"+name+" ok")
				}
			}
			want = append(want, endpoint+" check passed")
			got := strings.Split(strings.TrimSpace(string(a.Raw)), "\n")
			if ts.External() {
				// Ignore the checks of components that Pinnace does not have.
				got = slices.DeleteFunc(got, func(line string) bool { return !slices.Contains(want, line) })
				slices.Sort(got)
				slices.Sort(want)
			}
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("checks (-want +got):\n%s", diff)
			}
		})
	}
}

func TestHealth(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		path string
		code int
		// want lists patterns that must all match.
		want []string
	}{
		"alive":                           {path: "/livez", code: 200, want: []string{`^ok$`}},
		"ready":                           {path: "/readyz", code: 200, want: []string{`^ok$`}},
		"healthy":                         {path: "/healthz", code: 200, want: []string{`^ok$`}},
		"one check":                       {path: "/livez/etcd", code: 200, want: []string{`^ok$`}},
		"one check in detail":             {path: "/livez/etcd?verbose", code: 200, want: []string{`^ok$`}},
		"one check of readiness":          {path: "/readyz/etcd-readiness", code: 200, want: []string{`^ok$`}},
		"a post-start hook check":         {path: "/readyz/poststarthook/storage-readiness", code: 200, want: []string{`^ok$`}},
		"liveness omits readiness checks": {path: "/livez/etcd-readiness", code: 404, want: []string{`^404 page not found\n$`}},
		"an unknown check":                {path: "/livez/odd", code: 404, want: []string{`^404 page not found\n$`}},
		"without one check":               {path: "/readyz?exclude=etcd&verbose", code: 200, want: []string{`(?m)^\[\+\]etcd excluded: ok$`, `(?m)^\[\+\]etcd-readiness ok$`, `readyz check passed\n$`}},
		"without two checks":              {path: "/livez?exclude=etcd&exclude=ping&verbose", code: 200, want: []string{`(?m)^\[\+\]ping excluded: ok$`, `(?m)^\[\+\]etcd excluded: ok$`}},
		"without one check, not verbose":  {path: "/livez?exclude=etcd", code: 200, want: []string{`^ok$`}},
		"without an unknown check": {
			path: "/livez?exclude=odd&verbose", code: 200,
			want: []string{`(?m)^\[\+\]etcd ok$`, `warn: some health checks cannot be excluded: no matches for "odd"\nlivez check passed\n$`},
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: test.path, Accept: "*/*"}, test.code)
			for _, want := range test.want {
				if !regexp.MustCompile(want).Match(a.Raw) {
					t.Errorf("got %q, want a match of %s", a.Raw, want)
				}
			}
		})
	}
}

// While etcd is unavailable, the server is reachable but unhealthy. It recovers automatically.
func TestHealthWithoutEtcd(t *testing.T) {
	t.Parallel()
	ts.SkipIfExternal(t, "the test starts a server over an etcd that it can cut off")
	g := ts.NewEtcdProxy(t, ts.StartEtcd(t).Endpoints()[0])
	config := ts.StartEnvironment(t, &envtest.Environment{Args: []string{"--etcd-servers=http://" + g.Address}})
	get := func(path string) ts.Response {
		return ts.Send(t, ts.Request{Config: config, Method: http.MethodGet, Path: path, Accept: "*/*"})
	}

	g.Close()
	for endpoint, failing := range map[string][]string{"livez": {"etcd"}, "healthz": {"etcd"}, "readyz": {"etcd", "etcd-readiness"}} {
		require.Poll(t, func() string {
			a := get("/" + endpoint)
			if a.Code != http.StatusInternalServerError {
				return fmt.Sprintf("/%s answers %d: %s", endpoint, a.Code, a.Raw)
			}
			for _, check := range failing {
				if want := "[-]" + check + " failed: reason withheld\n"; !strings.Contains(string(a.Raw), want) {
					return fmt.Sprintf("/%s returned %s, want %s", endpoint, a.Raw, want)
				}
			}
			if want := endpoint + " check failed\n"; !strings.HasSuffix(string(a.Raw), want) {
				return fmt.Sprintf("/%s returned %s, want %s", endpoint, a.Raw, want)
			}
			return ""
		})
	}
	if a := get("/livez/ping"); a.Code != http.StatusOK {
		t.Errorf("/livez/ping returned %d: %s", a.Code, a.Raw)
	}
	if a := get("/livez?exclude=etcd"); a.Code != http.StatusOK || string(a.Raw) != "ok" {
		t.Errorf("/livez without the etcd check returned %d: %s", a.Code, a.Raw)
	}
	if a := get("/livez/etcd"); a.Code != http.StatusInternalServerError || !strings.Contains(string(a.Raw), "internal server error: ") {
		t.Errorf("/livez/etcd returned %d: %s", a.Code, a.Raw)
	}

	g.Open(t)
	require.Poll(t, func() string {
		if a := get("/readyz"); a.Code != http.StatusOK {
			return fmt.Sprintf("/readyz returned %d after etcd recovered: %s", a.Code, a.Raw)
		}
		return ""
	})
	ts.MustSend(t, ts.Request{Config: config, Method: http.MethodGet, Path: "/api/v1/namespaces"})
}

// During the shutdown delay, the server is live and serves requests, but is not ready.
func TestHealthDuringShutdown(t *testing.T) {
	t.Parallel()
	p := ts.StartProcess(t, t.TempDir(), "--shutdown-delay-duration=5s")
	require.NoError(t, p.Command.Process.Signal(syscall.SIGTERM))
	require.Poll(t, func() string {
		a := ts.Send(t, ts.Request{Config: p.Config, Method: http.MethodGet, Path: "/readyz", Accept: "*/*"})
		if a.Code != http.StatusInternalServerError || !strings.Contains(string(a.Raw), "[-]shutdown failed: reason withheld\n") {
			return fmt.Sprintf("/readyz returned %d: %s", a.Code, a.Raw)
		}
		return ""
	})
	ts.MustSend(t, ts.Request{Config: p.Config, Method: http.MethodGet, Path: "/livez", Accept: "*/*"})
	ts.MustSend(t, ts.Request{Config: p.Config, Method: http.MethodGet, Path: "/api/v1/namespaces"})
	select {
	case err := <-p.Exited:
		if err != nil {
			t.Errorf("the program exited with %v: %s", err, p.Stderr)
		}
	case <-time.After(30 * time.Second):
		t.Errorf("the program did not exit: %s", p.Stderr)
	}
}

func TestVersion(t *testing.T) {
	t.Parallel()
	kubernetes := version.Get().Kubernetes
	release := utilversion.MustParseSemantic(kubernetes)
	minor := fmt.Sprint(release.Minor())
	gitVersion := regexp.MustCompile(`^` + regexp.QuoteMeta(kubernetes) + `\+pinnace-[0-9A-Za-z.-]+$`)
	for _, path := range []string{"/version", "/version/"} {
		a := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: path}, http.StatusOK)
		for field, want := range map[string]string{
			"major": "1", "minor": minor, "emulationMajor": "1", "emulationMinor": minor,
			"minCompatibilityMajor": "1", "minCompatibilityMinor": fmt.Sprint(release.Minor() - 1),
		} {
			if got := a.Text(field); got != want {
				t.Errorf("%s: %s is %s, want %s", path, field, got, want)
			}
		}
		if got := a.Text("gitVersion"); !ts.External() && !gitVersion.MatchString(got) {
			t.Errorf("%s: gitVersion is %s, want %s followed by Pinnace's version", path, got, kubernetes)
		}
	}
}

// metrics returns the samples of /metrics, keyed by name and labels.
func metrics(t *testing.T, config *rest.Config) map[string]float64 {
	t.Helper()
	a := ts.MustSend(t, ts.Request{Config: config, Method: http.MethodGet, Path: "/metrics", Accept: "*/*"}, http.StatusOK)
	if got := a.Header.Get("Content-Type"); !strings.HasPrefix(got, "text/plain; version=0.0.4") {
		t.Errorf("content type is %s", got)
	}
	samples := map[string]float64{}
	scanner := bufio.NewScanner(bytes.NewReader(a.Raw))
	scanner.Buffer(nil, 1<<20)
	for scanner.Scan() {
		line := scanner.Text()
		end := strings.LastIndexByte(line, ' ')
		if strings.HasPrefix(line, "#") || end < 0 {
			continue
		}
		value, err := strconv.ParseFloat(line[end+1:], 64)
		if err != nil {
			t.Fatalf("%s is not a sample: %v", line, err)
		}
		samples[line[:end]] = value
	}
	require.NoError(t, scanner.Err())
	return samples
}

// total returns the sum of a metric's samples that have all the given labels.
func total(samples map[string]float64, metric string, labels ...string) (sum float64, found bool) {
	for sample, value := range samples {
		name, rest, _ := strings.Cut(sample, "{")
		if name != metric {
			continue
		}
		if !slices.ContainsFunc(labels, func(label string) bool { return !strings.Contains(rest, label) }) {
			sum, found = sum+value, true
		}
	}
	return sum, found
}

func TestMetrics(t *testing.T) {
	t.Parallel()
	config := dedicatedServer(t)
	created := []string{`code="201"`, `resource="namespaces"`, `verb="POST"`, `version="v1"`}
	before := metrics(t, config)
	ts.MustSend(t, ts.Request{Config: config, Method: http.MethodPost, Path: "/api/v1/namespaces", Body: map[string]any{
		"apiVersion": "v1", "kind": "Namespace", "metadata": map[string]any{"name": ts.UniqueName("metrics")},
	}}, http.StatusCreated)
	ts.MustSend(t, ts.Request{Config: config, Method: http.MethodGet, Path: "/api/v1/namespaces"})
	after := metrics(t, config)

	for name, test := range map[string]struct {
		metric string
		labels []string
	}{
		"requests":                    {metric: "apiserver_request_total", labels: created},
		"their latency":               {metric: "apiserver_request_duration_seconds_count", labels: []string{`resource="namespaces"`, `verb="POST"`}},
		"requests to etcd":            {metric: "etcd_requests_total", labels: []string{`operation="create"`, `namespaces`}},
		"latency of requests to etcd": {metric: "etcd_request_duration_seconds_count", labels: []string{`operation="create"`, `namespaces`}},
	} {
		earlier, _ := total(before, test.metric, test.labels...)
		later, _ := total(after, test.metric, test.labels...)
		// On an external server, other tests may create namespaces concurrently.
		if grown := later - earlier; grown < 1 || (!ts.External() && grown != 1) {
			t.Errorf("%s: %s of %v has grown from %g to %g, want by one", name, test.metric, test.labels, earlier, later)
		}
	}
	for _, metric := range []string{
		"apiserver_storage_size_bytes", "process_start_time_seconds", "process_resident_memory_bytes", "go_goroutines",
		"apiserver_current_inflight_requests", "apiserver_watch_cache_events_received_total", "apiserver_audit_event_total",
		"apiserver_tls_handshake_errors_total", "authenticated_user_requests", "workqueue_depth", "apiserver_resource_objects",
		"apiserver_response_sizes_count",
	} {
		if _, found := total(after, metric); !found {
			t.Errorf("there is no %s", metric)
		}
	}
	if size, _ := total(after, "apiserver_storage_size_bytes"); size < 4096 {
		t.Errorf("the database has %g bytes, want at least a page", size)
	}
	if syncs, _ := total(after, "etcd_disk_wal_fsync_duration_seconds_count"); !ts.External() && syncs == 0 {
		t.Error("no metric reports the embedded etcd's disk")
	}
	// A request for an unknown path is also counted.
	ts.Send(t, ts.Request{Config: config, Method: http.MethodGet, Path: "/api/v1/namespaces/" + ts.UniqueName("gone")})
	if count, _ := total(metrics(t, config), "apiserver_request_total", `code="404"`, `resource="namespaces"`, `verb="GET"`); count < 1 {
		t.Error("a 404 is not counted")
	}
}

// TestIssuedCertificateMetrics checks the counters of issued certificates, and of those that have the requested lifetime.
func TestIssuedCertificateMetrics(t *testing.T) {
	t.Parallel()
	config := dedicatedServer(t)
	key, now := ts.ECDSAKey(t, elliptic.P256()), time.Now()
	template := &x509.Certificate{SerialNumber: big.NewInt(1), NotBefore: now, NotAfter: now.Add(time.Hour)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	require.NoError(t, err)
	certificate := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
	before := metrics(t, config)
	for _, seconds := range []int32{3600, 7200} {
		name := ts.UniqueName("issued")
		ts.MustSend(t, ts.Request{Config: config, Method: http.MethodPost, Path: ts.CSRsPath, Body: ts.CSR(t, name, gen.WithExpirationSeconds(seconds))}, http.StatusCreated)
		for _, query := range []string{"?dryRun=All", "", ""} { // only the second request issues the certificate
			ts.MustSend(t, ts.Request{Config: config, Method: http.MethodPatch, Path: ts.CSRPath(name, "status") + query, ContentType: ts.MergePatch, Body: ts.WithCertificate(certificate)}, http.StatusOK)
		}
	}
	after := metrics(t, config)
	for metric, want := range map[string]float64{
		"apiserver_certificates_registry_csr_requested_duration_total": 2, "apiserver_certificates_registry_csr_honored_duration_total": 1,
	} {
		earlier, _ := total(before, metric, `signerName="other"`)
		later, _ := total(after, metric, `signerName="other"`)
		// On an external server, other tests may issue certificates concurrently.
		if grown := later - earlier; grown < want || (!ts.External() && grown != want) {
			t.Errorf("%s has grown from %g to %g, want by %g", metric, earlier, later, want)
		}
	}
}

// The server exports the expiry time of each certificate that it depends on.
func TestExpiryMetrics(t *testing.T) {
	t.Parallel()
	ts.SkipIfExternal(t, "the metric is specific to Pinnace")
	config := ts.StartProcess(t, t.TempDir()).Config
	const (
		metric = "pinnace_serving_certificate_expiration_timestamp_seconds"
		day    = 24 * 60 * 60
	)
	for kind, days := range map[string]float64{"serving": 365, "admin": 365, "ca": 3650} {
		require.Poll(t, func() string {
			end, found := total(metrics(t, config), metric, `kind="`+kind+`"`)
			left := (end - float64(time.Now().Unix())) / day
			if !found || left > days || left < days-1 {
				return fmt.Sprintf("%s of kind %s is %g (%t), %g days from now, want %g", metric, kind, end, found, left, days)
			}
			return ""
		})
	}
}

func TestHealthMetrics(t *testing.T) {
	t.Parallel()
	config := dedicatedServer(t)
	ts.MustSend(t, ts.Request{Config: config, Method: http.MethodGet, Path: "/readyz", Accept: "*/*"})
	a := ts.MustSend(t, ts.Request{Config: config, Method: http.MethodGet, Path: "/metrics/slis", Accept: "*/*"}, http.StatusOK)
	for _, check := range []string{"ping", "etcd", "etcd-readiness", "poststarthook/storage-readiness"} {
		if want := fmt.Sprintf("kubernetes_healthcheck{name=%q,type=\"readyz\"} 1\n", check); !strings.Contains(string(a.Raw), want) {
			t.Errorf("there is no %s", want)
		}
	}
}

func TestAudit(t *testing.T) {
	t.Parallel()
	ts.SkipIfExternal(t, "the test starts a server with flags")
	dir := t.TempDir()
	policy, log := filepath.Join(dir, "policy.yaml"), filepath.Join(dir, "audit.log")
	if err := os.WriteFile(policy, []byte(`apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
rules:
- {level: RequestResponse, verbs: [create], resources: [{group: "", resources: [namespaces]}]}
- {level: Metadata, verbs: [get], resources: [{group: "", resources: [namespaces]}]}
- {level: None}
`), 0o600); err != nil {
		t.Fatal(err)
	}
	config := ts.StartEnvironment(t, &envtest.Environment{Args: []string{"--audit-policy-file=" + policy, "--audit-log-path=" + log}})
	body := map[string]any{"apiVersion": "v1", "kind": "Namespace", "metadata": map[string]any{"name": "audited"}}
	created := ts.MustSend(t, ts.Request{Config: config, Method: http.MethodPost, Path: "/api/v1/namespaces", Body: body}, http.StatusCreated)
	read := ts.MustSend(t, ts.Request{Config: config, Method: http.MethodGet, Path: "/api/v1/namespaces/audited"}, http.StatusOK)
	listed := ts.MustSend(t, ts.Request{Config: config, Method: http.MethodGet, Path: "/api/v1/namespaces"}, http.StatusOK)

	// The server writes the log entry before it sends the response, so there is no need to wait.
	data, err := os.ReadFile(log)
	require.NoError(t, err)
	events := map[string]auditv1.Event{}
	for line := range strings.Lines(string(data)) {
		if !strings.HasSuffix(line, "\n") {
			break // the server is still writing the event of another request
		}
		var event auditv1.Event
		if err := json.Unmarshal([]byte(line), &event); err != nil {
			t.Fatalf("%s is not an event: %v", line, err)
		}
		events[string(event.AuditID)] = event
	}
	event := events[created.Header.Get("Audit-Id")]
	want := auditv1.Event{
		Level: auditv1.LevelRequestResponse, Stage: auditv1.StageResponseComplete, Verb: "create", RequestURI: "/api/v1/namespaces",
		ObjectRef: &auditv1.ObjectReference{Resource: "namespaces", Name: "audited", APIVersion: "v1"},
	}
	got := auditv1.Event{Level: event.Level, Stage: event.Stage, Verb: event.Verb, RequestURI: event.RequestURI, ObjectRef: event.ObjectRef}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("event of the creation (-want +got):\n%s", diff)
	}
	if event.User.Username != "kubernetes-admin" || !slices.Contains(event.User.Groups, "system:masters") || event.ResponseStatus == nil || event.ResponseStatus.Code != 201 {
		t.Errorf("the audit event for the create has user %v and status %v", event.User, event.ResponseStatus)
	}
	if event.RequestObject == nil || event.ResponseObject == nil || !bytes.Contains(event.ResponseObject.Raw, []byte(created.Text("metadata.uid"))) {
		t.Errorf("the audit event for the create lacks the request or response object: %+v", event)
	}
	if event := events[read.Header.Get("Audit-Id")]; event.Level != auditv1.LevelMetadata || event.Verb != "get" || event.ResponseObject != nil {
		t.Errorf("the audit event for the read is %+v, want only metadata", event)
	}
	if event, ok := events[listed.Header.Get("Audit-Id")]; ok {
		t.Errorf("got an audit event for a request that the policy excludes: %+v", event)
	}
}

// collector records OTLP requests by method name.
type collector struct {
	mu       sync.Mutex
	received map[string][]byte
}

func (c *collector) handle(_ any, stream grpc.ServerStream) error {
	method, _ := grpc.MethodFromServerStream(stream)
	// Decoding into Empty keeps the whole request as unknown protobuf fields.
	var request emptypb.Empty
	if err := stream.RecvMsg(&request); err != nil {
		return err
	}
	c.mu.Lock()
	c.received[method] = append(c.received[method], request.ProtoReflect().GetUnknown()...)
	c.mu.Unlock()
	return stream.SendMsg(&emptypb.Empty{})
}

func TestTracing(t *testing.T) {
	t.Parallel()
	ts.SkipIfExternal(t, "the test starts a server with flags")
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	c := &collector{received: map[string][]byte{}}
	receiver := grpc.NewServer(grpc.UnknownServiceHandler(c.handle))
	go func() { _ = receiver.Serve(listener) }()
	t.Cleanup(receiver.Stop)
	file := filepath.Join(t.TempDir(), "tracing.yaml")
	configuration := fmt.Sprintf("apiVersion: apiserver.config.k8s.io/v1\nkind: TracingConfiguration\nendpoint: %s\nsamplingRatePerMillion: 1000000\n", listener.Addr())
	require.NoError(t, os.WriteFile(file, []byte(configuration), 0o600))
	config := ts.StartEnvironment(t, &envtest.Environment{Args: []string{"--tracing-config-file=" + file}})
	name := ts.UniqueName("traced")
	ts.MustSend(t, ts.Request{Config: config, Method: http.MethodPost, Path: "/api/v1/namespaces", Body: map[string]any{
		"apiVersion": "v1", "kind": "Namespace", "metadata": map[string]any{"name": name},
	}}, http.StatusCreated)
	// Spans are sent in batches, one every five seconds.
	require.Poll(t, func() string {
		c.mu.Lock()
		defer c.mu.Unlock()
		spans := c.received["/opentelemetry.proto.collector.trace.v1.TraceService/Export"]
		for _, want := range []string{"apiserver", "/api/v1/namespaces", "Create etcd3"} {
			if !bytes.Contains(spans, []byte(want)) {
				return fmt.Sprintf("no span with %q was received in %d bytes", want, len(spans))
			}
		}
		return ""
	})
}

func TestTracingConfigurationIsValidated(t *testing.T) {
	t.Parallel()
	ts.SkipIfExternal(t, "the test starts a server with flags")
	file := filepath.Join(t.TempDir(), "tracing.yaml")
	require.NoError(t, os.WriteFile(file, []byte("apiVersion: apiserver.config.k8s.io/v1\nkind: TracingConfiguration\nsamplingRatePerMillion: 1000001\n"), 0o600))
	for name, test := range map[string]struct{ flag, want string }{
		"a rate out of range": {
			flag: "--tracing-config-file=" + file,
			want: "--tracing-config-file: failed to validate tracing configuration: ",
		},
		"a missing file": {
			flag: "--tracing-config-file=/nonexistent",
			want: "--tracing-config-file: tracing-config-file /nonexistent does not exist",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			environment := &envtest.Environment{Args: []string{test.flag}}
			if _, err := environment.Start(t.Context()); err == nil || !strings.HasPrefix(err.Error(), test.want) {
				t.Errorf("error is %v, want one that begins with %s", err, test.want)
			}
		})
	}
}

func TestProfiling(t *testing.T) {
	t.Parallel()
	ts.SkipIfExternal(t, "kube-apiserver has profiling on by default")
	profiled := ts.StartEnvironment(t, &envtest.Environment{Args: []string{"--profiling=true"}})
	for name, test := range map[string]struct {
		config *rest.Config
		path   string
		code   int
		want   string
	}{
		"off by default":              {config: ts.Config(), path: "/debug/pprof/", code: 404},
		"off by default: one profile": {config: ts.Config(), path: "/debug/pprof/goroutine?debug=1", code: 404},
		"off by default: verbosity":   {config: ts.Config(), path: "/debug/flags/v", code: 404},
		"on":                          {config: profiled, path: "/debug/pprof/", code: 200, want: "Types of profiles available"},
		"on: one profile":             {config: profiled, path: "/debug/pprof/goroutine?debug=1", code: 200, want: "goroutine profile: total"},
		"on, for administrators only": {config: rest.AnonymousClientConfig(profiled), path: "/debug/pprof/", code: 403},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := ts.MustSend(t, ts.Request{Config: test.config, Method: http.MethodGet, Path: test.path, Accept: "*/*"}, test.code)
			if !strings.Contains(string(a.Raw), test.want) {
				t.Errorf("got %s, want %s", a.Raw, test.want)
			}
		})
	}
}
