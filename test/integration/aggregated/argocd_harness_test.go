// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const argoAPI = "/apis/argoproj.io/v1alpha1/namespaces/argocd/"

// argoCD runs Argo CD's controller and repository server as processes, with Redis and a local Git repository.
type argoCD struct {
	t                 *testing.T
	cluster           *projectionCluster
	home, repository  string
	redis, repoServer string
	stopController    func()
}

func startArgoCD(t *testing.T, c *projectionCluster) *argoCD {
	t.Helper()
	a := &argoCD{t: t, cluster: c, home: t.TempDir(), repository: t.TempDir()}
	a.git("init")
	c.kubectl(t, "", "create", "-f=testdata/argocd/installation.yaml")
	for _, resource := range []string{"applications", "appprojects"} {
		c.await(t, argoAPI+resource, "the CRD", func(r reply) bool { return r.code == http.StatusOK })
	}
	mustSend(t, c.admin, call{method: http.MethodPost, path: argoAPI + "appprojects", body: `{apiVersion: argoproj.io/v1alpha1,
		kind: AppProject, metadata: {name: default}, spec: {sourceRepos: ["*"], destinations: [{server: "*", namespace: "*"}]}}`})
	// With the settings in place from the start, only a restart makes the controller notice Pinnace.
	c.kubectl(t, "", "patch", "configmap/argocd-cm", "-n=argocd", "--patch-file=../../../artifacts/examples/argocd-health.yaml")
	a.redis = a.startServer("redis-server", "--bind", "127.0.0.1", "--save", "")
	a.repoServer = a.startServer("argocd-repo-server", "--redis="+a.redis, "--disable-tls", "--loglevel=warn",
		"--address=127.0.0.1", "--metrics-address=127.0.0.1", "--metrics-port=0")
	a.startController()
	return a
}

// command keeps the user's own settings and credentials from a program.
func (a *argoCD) command(name string, args ...string) *exec.Cmd {
	program := name
	if strings.HasPrefix(name, "argocd-") {
		program = "argocd"
	}
	cmd := exec.CommandContext(a.t.Context(), program, args...)
	cmd.Dir, cmd.SysProcAttr = a.home, kube.DieWithParent()
	cmd.Env = []string{
		"PATH=" + os.Getenv("PATH"), "HOME=" + a.home, "TMPDIR=" + a.home, "KUBECONFIG=" + a.cluster.Kubeconfig(),
		"ARGOCD_BINARY_NAME=" + name, "ARGOCD_FAKE_IN_CLUSTER=true", "ARGOCD_GPG_ENABLED=false",
		"ARGOCD_ASK_PASS_SOCK=askpass.sock", "ARGOCD_PLUGINSOCKFILEPATH=" + filepath.Join(a.home, "plugins"),
	}
	return cmd
}

func (a *argoCD) start(name string, args ...string) (stop func()) {
	a.t.Helper()
	var log strings.Builder
	cmd := a.command(name, args...)
	cmd.Stdout, cmd.Stderr = &log, &log
	require.NoError(a.t, cmd.Start())
	stop = sync.OnceFunc(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait() // reports the kill
		if a.t.Failed() {
			a.t.Logf("the log of %s ends with:\n%s", name, log.String()[max(0, log.Len()-4096):])
		}
	})
	a.t.Cleanup(stop)
	return stop
}

func (a *argoCD) startServer(name string, args ...string) (address string) {
	a.t.Helper()
	port, err := kube.HoldPort()
	require.NoError(a.t, err)
	a.t.Cleanup(func() { _ = port.Close() })
	a.start(name, append(args, "--port", strconv.Itoa(port.Number))...)
	address = net.JoinHostPort("127.0.0.1", strconv.Itoa(port.Number))
	require.Eventually(a.t, func() error {
		connection, err := (&net.Dialer{}).DialContext(a.t.Context(), "tcp", address)
		if err != nil {
			return err
		}
		return connection.Close()
	})
	return address
}

// startController shortens the period in which Argo CD catches up with an event that it has missed, from minutes.
func (a *argoCD) startController() {
	a.t.Helper()
	a.stopController = a.start("argocd-application-controller", "--kubeconfig="+a.cluster.Kubeconfig(), "--namespace=argocd",
		"--redis="+a.redis, "--repo-server="+a.repoServer, "--repo-server-plaintext", "--metrics-port=0", "--loglevel=warn",
		"--app-resync=20", "--app-resync-jitter=0")
}

// configure follows the manual, and restarts the controller if the manual does.
func (a *argoCD) configure() {
	a.t.Helper()
	generation := func() any {
		return mustSend(a.t, a.cluster.admin, call{path: "/apis/apps/v1/namespaces/argocd/statefulsets"}).field("items.0.metadata.generation")
	}
	// The controller reads the schemas once, and kube-apiserver publishes them a moment after the API.
	require.Until(a.t, "Pinnace's schemas", func() bool {
		document, err := openAPI(a.t.Context(), a.cluster.Cluster)
		return err == nil && strings.Contains(string(document), "/apis/"+renamedApps+"/")
	})
	before := generation()
	a.cluster.followManual(a.t, "Argo CD")
	if generation() != before {
		a.stopController()
		a.startController()
	}
}

func (a *argoCD) git(args ...string) string {
	a.t.Helper()
	cmd := a.command("git", append([]string{"-C", a.repository, "-c", "user.name=test", "-c", "user.email=test@example.com"}, args...)...)
	out, err := cmd.CombinedOutput()
	if err != nil {
		a.t.Fatalf("%s: %v: %s", cmd, err, out)
	}
	return strings.TrimSpace(string(out))
}

// application is an Argo CD Application with one DaemonSet of the same name.
type application struct {
	daemonSetRef
	// fixture names a file in testdata/argocd.
	fixture string
	// serverSide selects server-side apply, and the server-side diff that the manual requires with it.
	serverSide bool
	// mutated selects only that diff, which the manual also requires behind an injector.
	mutated   bool
	pruneLast bool
}

// deploy commits the DaemonSets with an image, or their removal if it is empty, and points their Applications at that commit.
func (a *argoCD) deploy(image string, apps ...application) {
	a.t.Helper()
	for _, app := range apps {
		fixture, err := os.ReadFile("testdata/argocd/" + app.fixture + ".yaml")
		require.NoError(a.t, err)
		manifests := "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: " + app.name + "}\n"
		if image != "" {
			manifests += "---\n" + strings.NewReplacer("GROUP", app.group, "NAME", app.name, "IMAGE", image).Replace(string(fixture))
		}
		require.NoError(a.t, os.MkdirAll(filepath.Join(a.repository, app.name), 0o700))
		require.NoError(a.t, os.WriteFile(filepath.Join(a.repository, app.name, "all.yaml"), []byte(manifests), 0o600))
	}
	a.git("add", ".")
	a.git("commit", "--message=Deploy")
	revision := a.git("rev-parse", "HEAD")
	for _, app := range apps {
		app.do(call{method: http.MethodPatch, path: argoAPI + "applications/" + app.name + "?fieldManager=test&force=true", contentType: applyPatch,
			body: fmt.Sprintf(`{apiVersion: argoproj.io/v1alpha1, kind: Application,
			metadata: {name: %[1]s, annotations: {argocd.argoproj.io/compare-options: ServerSideDiff=%[7]t}}, spec: {project: default,
			source: {repoURL: "file://%[2]s", path: %[1]s, targetRevision: %[3]q}, destination: {name: in-cluster, namespace: %[4]s},
			syncPolicy: {automated: {prune: true}, syncOptions: [ServerSideApply=%[5]t, PruneLast=%[6]t]}}}`,
				app.name, a.repository, revision, app.namespace, app.serverSide, app.pruneLast, app.serverSide || app.mutated)})
	}
}
