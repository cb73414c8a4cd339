// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	reportsv1 "example.com/reports/pkg/apis/reports/v1"
	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/rest"
	"k8s.io/klog/v2"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/config"
	controlplane "sigs.k8s.io/controller-runtime/pkg/envtest"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/pinnace-io/pinnace/pkg/envtest"
)

// maxContent is the limit of spec.content.
const maxContent = 10_000_000

// cluster is a kube-apiserver with replicas of the server. New requests reach the replica that started last.
type cluster struct {
	config                         *rest.Config
	client                         client.Client
	databaseURL, kubeconfig, cache string
}

func TestTwoReplicasBehindKubeAPIServer(t *testing.T) {
	t.Parallel()
	if os.Getenv("KUBEBUILDER_ASSETS") == "" {
		t.Skip("KUBEBUILDER_ASSETS must be set to a directory containing etcd, kube-apiserver and kubectl")
	}
	c := &cluster{databaseURL: startPostgres(t).url, config: startKubeAPIServer(t), cache: t.TempDir()}

	// The controller and kubectl watch the first replica, and all writes go to the second.
	first := c.startReplica(t)
	c.startController(t)
	nextEvent := c.watch(t)
	pollUntil(t, "both watches have started", func() bool {
		return strings.Count(auditLog(t, first), `"verb":"watch"`) >= 2
	})
	second := c.startReplica(t)
	pollUntil(t, "requests reach the second replica", func() bool {
		c.kubectl(t, "", "get", "reports")
		return strings.Contains(auditLog(t, second), `"verb":"list"`)
	})

	c.kubectl(t, "", "apply", "--filename=scan.yaml")
	c.awaitBytes(t, "scan", len("no findings"))
	c.kubectl(t, "", "edit", "report/scan")
	c.awaitBytes(t, "scan", len("no new findings"))
	c.kubectl(t, "", "delete", "report/scan")
	for _, want := range []string{"ADDED 1", "MODIFIED 1 11", "MODIFIED 2 11", "MODIFIED 2 15", "DELETED 2 15"} {
		checkEqual(t, "event, generation and bytes", want, nextEvent())
	}
	const created = `"verb":"create"`
	checkEqual(t, "replicas that created the report", []bool{false, true},
		[]bool{strings.Contains(auditLog(t, first), created), strings.Contains(auditLog(t, second), created)})

	t.Run("10 MB", c.testLargeReport)
	t.Run("conventions", c.testConventions)
	t.Run("no etcd", func(t *testing.T) {
		for _, replica := range []*envtest.Environment{first, second} {
			if _, err := os.Stat(filepath.Join(replica.DataDir, "etcd")); !os.IsNotExist(err) {
				t.Errorf("the directory of etcd: got %v, want none", err)
			}
		}
	})
	t.Run("the controller continues when its replica stops", func(t *testing.T) {
		service := c.kubectl(t, "", "get", "apiservice/v1.reports.example.com", "--output=jsonpath={.spec}")
		noError(t, first.Stop(t.Context())) // also deletes the APIService
		c.kubectl(t, `{"apiVersion":"apiregistration.k8s.io/v1","kind":"APIService",`+
			`"metadata":{"name":"v1.reports.example.com"},"spec":`+service+`}`, "create", "--filename=-")
		pollUntil(t, "a report is created", func() bool {
			return c.client.Create(t.Context(), newReport("late", "abc")) == nil
		})
		pollUntil(t, "the controller has seen it", func() bool {
			var r reportsv1.Report
			return c.client.Get(t.Context(), client.ObjectKeyFromObject(newReport("late", "")), &r) == nil && r.Status.Bytes == 3
		})
	})
}

func (c *cluster) testLargeReport(t *testing.T) {
	content := "no findings" + strings.Repeat("0123456789", maxContent/10)[len("no findings")+4:]
	manifest := `{"apiVersion":"reports.example.com/v1","kind":"Report","metadata":{"name":"large"},` +
		`"spec":{"content":"%s"}}`
	c.kubectl(t, fmt.Sprintf(manifest, content), "apply", "--server-side", "--filename=-")
	c.awaitBytes(t, "large", maxContent-4)
	c.kubectl(t, "", "edit", "report/large")
	c.awaitBytes(t, "large", maxContent)
	c.kubectl(t, "", "label", "report/large", "size=large")
	c.kubectl(t, "", "patch", "report/large", "--type=json", `--patch=[{"op":"add","path":"/spec/format","value":"spdx"}]`)
	if got := c.kubectl(t, "", "get", "report/large", "--output=jsonpath={.spec.content}"); got != "no new"+content[2:] {
		t.Errorf("got other content, of %d bytes", len(got))
	}
	for size, want := range map[int]string{maxContent + 1: "spec.content: Too long", 16 << 20: "limit is 16777216"} {
		err := c.client.Create(t.Context(), newReport("larger", strings.Repeat("x", size)))
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%d bytes: got %.200v, want %q", size, err, want)
		}
	}
	c.kubectl(t, "", "delete", "report/large")
}

func (c *cluster) testConventions(t *testing.T) {
	const (
		path   = "/apis/reports.example.com/v1/namespaces/default/reports"
		header = `{"apiVersion":"reports.example.com/v1","kind":"Report","metadata":{"name":"a"`
	)
	for _, step := range []struct{ args, stdin, want string }{
		{"api-resources --api-group=reports.example.com -o wide", "",
			"create,delete,deletecollection,get,list,patch,update,watch"},
		{"create --dry-run=server -f- -o jsonpath={.spec.format}", header + `},"spec":{}}`, "text"},
		{"get report/a", "", "NotFound"},
		{"create -f-", header + `},"spec":{"format":"pdf"}}`, `Unsupported value: "pdf"`},
		{"create -f-", header + `},"spec":{"typo":1}}`, `strict decoding error: unknown field "spec.typo"`},
		{"create --validate=warn --dry-run=server -f-", header + `},"spec":{"typo":1}}`, `Warning: unknown field`},
		{"apply --server-side -f-", header + `,"finalizers":["example.com/f"]},"spec":{"content":"a\u0000"}}`, "applied"},
		{"apply --server-side --field-manager=other -f-", header + `},"spec":{"content":"b"}}`, `conflict with "kubectl"`},
		{"create -f-", header + `},"spec":{}}`, "AlreadyExists"},
		{"replace -f-", header + `,"resourceVersion":"1"},"spec":{}}`, "Conflict"},
		{`patch report/a -p {"status":{"bytes":99}}`, "", "no change"},
		{`patch report/a --type=merge -p {"spec":{"format":"sarif"}} -o jsonpath={.metadata.generation}`, "", "2"},
		{"get reports --field-selector=spec.format=sarif --chunk-size=1", "", "sarif"},
		{"get --raw " + path + "/%00", "", "NotFound"},
		{"get --raw " + path + "?fieldSelector=metadata.name=%ff", "", `"items":[]`},
		{"get --raw " + path + "?continue=x", "", "BadRequest"},
		{"delete --raw " + path, "", "ReportList"},
		{"get report/a -o jsonpath={.metadata.deletionGracePeriodSeconds}", "", "0"},
		{`patch report/a --type=merge -p {"metadata":{"finalizers":null}}`, "", "patched"},
		{"get report/a", "", "NotFound"},
	} {
		cmd := c.command(t, step.stdin, strings.Fields(step.args)...)
		if out, _ := cmd.CombinedOutput(); !strings.Contains(string(out), step.want) {
			t.Errorf("kubectl %s: got %s, want %s", step.args, out, step.want)
		}
	}
}

func newReport(name, content string) *reportsv1.Report {
	metadata := metav1.ObjectMeta{Namespace: "default", Name: name}
	return &reportsv1.Report{ObjectMeta: metadata, Spec: reportsv1.ReportSpec{Content: content}}
}

// startController runs a controller-runtime controller that sets status.bytes.
func (c *cluster) startController(t *testing.T) {
	log.SetLogger(klog.NewKlogr())
	scheme := runtime.NewScheme()
	noError(t, reportsv1.Install(scheme))
	m, err := manager.New(c.config, manager.Options{
		Scheme: scheme, Metrics: metricsserver.Options{BindAddress: "0"},
		Controller: config.Controller{SkipNameValidation: new(true)},
	})
	noError(t, err)
	measure := reconcile.Func(func(ctx context.Context, request reconcile.Request) (reconcile.Result, error) {
		var r reportsv1.Report
		if err := m.GetClient().Get(ctx, request.NamespacedName, &r); err != nil {
			return reconcile.Result{}, client.IgnoreNotFound(err)
		}
		r.Status.Bytes = int64(len(r.Spec.Content))
		return reconcile.Result{}, m.GetClient().Status().Update(ctx, &r) // causes no event if nothing has changed
	})
	noError(t, builder.ControllerManagedBy(m).For(&reportsv1.Report{}).Complete(measure))
	stopped := make(chan error)
	go func() { stopped <- m.Start(t.Context()) }()
	t.Cleanup(func() { noError(t, <-stopped) })
	c.client, err = client.New(c.config, client.Options{Scheme: scheme})
	noError(t, err)
}

func (c *cluster) startReplica(t *testing.T) *envtest.Environment {
	dir := t.TempDir()
	policy := filepath.Join(dir, "policy.yaml")
	const rules = "apiVersion: audit.k8s.io/v1\nkind: Policy\nomitStages: [RequestReceived]\nrules: [{level: Metadata}]"
	noError(t, os.WriteFile(policy, []byte(rules), 0o600))
	replica := &envtest.Environment{Cluster: c.config, DataDir: dir, Extension: serverOptions(), Args: []string{
		"--database-url=" + c.databaseURL, "--database-timeout=1m",
		"--audit-policy-file=" + policy, "--audit-log-path=" + filepath.Join(dir, "audit.log"), "--audit-log-mode=blocking",
	}}
	_, err := replica.Start(t.Context())
	noError(t, err)
	t.Cleanup(func() { noError(t, replica.Stop(context.WithoutCancel(t.Context()))) })
	c.kubeconfig = replica.KubeconfigPath
	return replica
}

func auditLog(t *testing.T, replica *envtest.Environment) string {
	text, err := os.ReadFile(filepath.Join(replica.DataDir, "audit.log"))
	noError(t, err)
	return string(text)
}

func (c *cluster) command(t *testing.T, stdin string, args ...string) *exec.Cmd {
	program := filepath.Join(os.Getenv("KUBEBUILDER_ASSETS"), "kubectl")
	cmd := exec.CommandContext(t.Context(), program, append(args, "--kubeconfig="+c.kubeconfig, "--cache-dir="+c.cache)...)
	cmd.Stdin = strings.NewReader(stdin)
	cmd.Env = append(os.Environ(), "TMPDIR="+c.cache, "KUBE_EDITOR=sed -i.bak 's/no findings/no new findings/'")
	return cmd
}

func (c *cluster) kubectl(t *testing.T, stdin string, args ...string) string {
	t.Helper()
	cmd := c.command(t, stdin, args...)
	cmd.Stderr = t.Output()
	start := time.Now()
	out, err := cmd.Output()
	t.Logf("kubectl %s took %s", args[0], time.Since(start).Round(time.Millisecond))
	noError(t, err)
	return string(out)
}

func (c *cluster) awaitBytes(t *testing.T, name string, bytes int) {
	t.Helper()
	c.kubectl(t, "", "wait", "report/"+name, fmt.Sprint("--for=jsonpath={.status.bytes}=", bytes), "--timeout=2m")
}

// watch starts "kubectl get --watch", and returns a function that waits for its next line.
func (c *cluster) watch(t *testing.T) func() string {
	cmd := c.command(t, "", "get", "reports", "--watch", "--output-watch-events", "--field-selector=metadata.name=scan",
		`--output=jsonpath={.type} {.object.metadata.generation} {.object.status.bytes}{"\n"}`)
	out, err := cmd.StdoutPipe()
	noError(t, err)
	noError(t, cmd.Start())
	t.Cleanup(func() { _ = cmd.Wait() }) // the end of the test kills it
	lines := bufio.NewScanner(out)
	return func() string {
		lines.Scan()
		return strings.TrimSpace(lines.Text())
	}
}

func startKubeAPIServer(t *testing.T) *rest.Config {
	t.Helper()
	plane := &controlplane.Environment{
		UseExistingCluster: new(false), ControlPlaneStartTimeout: 2 * time.Minute, ControlPlaneStopTimeout: 2 * time.Minute,
	}
	flags, err := envtest.FrontProxy(t.TempDir())
	noError(t, err)
	for name, value := range flags {
		plane.ControlPlane.GetAPIServer().Configure().Set(name, value)
	}
	admin, err := plane.Start()
	noError(t, err)
	t.Cleanup(func() { noError(t, plane.Stop()) })
	return admin
}

func checkEqual[T any](t testing.TB, what string, want, got T) {
	t.Helper()
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("%s (-want +got):\n%s", what, diff)
	}
}
