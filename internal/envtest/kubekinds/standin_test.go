// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kubekinds_test

import (
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"k8s.io/client-go/kubernetes"
	certutil "k8s.io/client-go/util/cert"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

const (
	// mutatingPolicies are served from Kubernetes 1.36 on.
	mutatingPolicies = "/apis/admissionregistration.k8s.io/v1/mutatingadmissionpolicies"
	// runsServer is a script for "pinnace envtest".
	runsServer = `exec "$TEST_ASSET_KUBE_APISERVER" --secure-port=0`
)

// suite starts the stand-ins as controller-runtime's envtest does.
type suite struct {
	*testing.T
	// cache is shared by the tests, because setup-envtest copies the binary there.
	cache string
	// variables are added to the environment of each program.
	variables []string
}

func TestStandIns(t *testing.T) {
	t.Parallel()
	require.Long(t)
	cache := t.TempDir()
	for name, test := range map[string]func(suite){
		"no controllers": testNoControllers, "underscores": testUnderscores,
		"no watch cache": testNoWatchCache, "compaction by etcd": testCompactionByEtcd,
		"etcd restart": testEtcdRestart, "version argument": testVersionArgument, "version variable": testVersionVariable,
		"exported version": testExportedVersion, "own emulation": testOwnEmulation, "version refusals": testVersionRefusals,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(suite{T: t, cache: cache})
		})
	}
}

func (s suite) command(program string, args ...string) *exec.Cmd {
	command := exec.Command(program, args...)
	command.Env = slices.Concat(os.Environ(), []string{"XDG_CACHE_HOME=" + s.cache, "PINNACE=" + ts.Binary(s.T)}, s.variables)
	return command
}

// setUp returns the directory of the stand-ins.
func (s suite) setUp(args ...string) string {
	s.Helper()
	command := s.command(ts.Binary(s.T), append([]string{"setup-envtest"}, args...)...)
	var stderr strings.Builder
	command.Stderr = &stderr
	dir, err := command.Output()
	if err != nil {
		s.Fatalf("%v: %s", err, &stderr)
	}
	return strings.TrimSpace(string(dir))
}

func (s suite) freePort() int {
	port, err := kube.HoldPort()
	require.NoError(s, err)
	s.Cleanup(func() { require.NoError(s, port.Close()) })
	return port.Number
}

// run starts a program, and returns a function that stops it.
func (s suite) run(command *exec.Cmd) (stop func()) {
	require.NoError(s, command.Start())
	stop = func() {
		_ = command.Process.Signal(syscall.SIGTERM) // it may have been stopped before
		_ = command.Wait()
	}
	s.Cleanup(stop)
	return stop
}

func (s suite) startEtcd(assets, url, dataDir string, flags ...string) (stop func()) {
	stop = s.run(s.command(assets+"/etcd", append(flags, "--unsafe-no-fsync", "--data-dir="+dataDir, "--listen-client-urls="+url)...))
	require.Until(s, "etcd", func() bool {
		response, err := http.Get(url + "/health")
		return err == nil && response.Body.Close() == nil
	})
	return stop
}

func (s suite) startServer(assets string, flags ...string) (_ client, stop func()) {
	dir := s.TempDir()
	certificate, key, err := certutil.GenerateSelfSignedCertKey("127.0.0.1", nil, nil)
	require.NoError(s, err)
	ts.WriteFile(s.T, filepath.Join(dir, "apiserver.crt"), string(certificate))
	ts.WriteFile(s.T, filepath.Join(dir, "apiserver.key"), string(key))
	flags = append(flags, "--cert-dir="+dir, "--kubeconfig-dir="+dir, fmt.Sprint("--secure-port=", s.freePort()))
	stop = s.run(s.command(assets+"/kube-apiserver", flags...))
	return awaitStandIn(s.T, dir), stop
}

// startInCommand runs "pinnace envtest".
func (s suite) startInCommand(args ...string) client {
	dir := s.TempDir()
	s.run(s.command(ts.Binary(s.T), append([]string{"envtest", "--kubeconfig-dir=" + dir}, args...)...))
	return awaitStandIn(s.T, dir)
}

// awaitStandIn returns a client of the server with this --kubeconfig-dir.
func awaitStandIn(t *testing.T, dir string) client {
	var links []string
	require.Until(t, "the kubeconfig", func() bool {
		links, _ = filepath.Glob(dir + "/*.kubeconfig") // the pattern is valid
		return len(links) > 0
	})
	c := clientOf(t, links[0])
	c.must("GET", "/healthz", "") // waits as controller-runtime does
	return c
}

func testNoControllers(s suite) {
	c, _ := s.startServer(s.setUp())
	c.must("POST", core+"configmaps", `metadata: {name: orphan, ownerReferences: [{apiVersion: v1, kind: ConfigMap, name: missing, uid: "1"}]}`)
	c.must("GET", core+"configmaps?watch=true&timeoutSeconds=3", "") // gives a garbage collector time
	c.must("GET", core+"configmaps/orphan", "")
}

func testUnderscores(s suite) {
	c, _ := s.startServer(s.setUp("--server-flag=service_node_port_range=80-90", "--", "--service_cluster_ip_range", "10.1.0.0/16"),
		"--allow_privileged", "--disable_admission_plugins=ServiceAccount")
	c.createPod("privileged", "containers: [{name: c, image: i, securityContext: {privileged: true}}]")
	c.must("POST", core+"services", "{metadata: {name: a}, spec: {type: NodePort, clusterIP: 10.1.0.9, ports: [{port: 80, nodePort: 80}]}}")
}

// awaitCompaction waits until a watch from an earlier write gets 410, in each collection. A watch cache would keep so few writes.
func (c client) awaitCompaction(collections ...string) {
	c.Helper()
	first := c.must("POST", core+"configmaps", "metadata: {name: written}").Text("metadata.resourceVersion")
	c.must("PATCH", core+"configmaps/written", "data: {a: b}")
	c.must("DELETE", core+"configmaps/written", "")
	for _, collection := range collections {
		c.await("GET", collection+"?watch=true&timeoutSeconds=1&resourceVersion="+first, "", `"code":410`)
	}
}

func testNoWatchCache(s suite) {
	const widgets = "/apis/example.com/v1/widgets"
	c, _ := s.startServer(s.setUp("--server-flag=simulated-nodes=1"),
		"--watch-cache=false", "--etcd-compaction-interval=1s", "--disable-admission-plugins=ServiceAccount")
	c.must("POST", definitions, `{metadata: {name: widgets.example.com}, spec: {group: example.com, scope: Cluster,
		names: {kind: Widget, plural: widgets}, versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]}}`)
	c.await("POST", widgets, "{apiVersion: example.com/v1, kind: Widget, metadata: {name: a}}", `"uid"`)
	c.awaitCompaction(core+"configmaps", core+"pods", widgets)

	// The server's own informers still work. With simulated nodes, they include the garbage collector's.
	c.must("POST", apps+"deployments", replicated("web", 1, container))
	c.await("GET", apps+"deployments/web", "", `"availableReplicas":1`)
	c.must("DELETE", apps+"deployments/web", "")
	c.await("GET", core+"pods", "", `"items":[]`)
}

func testCompactionByEtcd(s suite) {
	assets := s.setUp()
	url := fmt.Sprint("http://127.0.0.1:", s.freePort())
	s.startEtcd(assets, url, s.TempDir(), "--auto-compaction-retention=1s")
	c, _ := s.startServer(assets, "--etcd-servers="+url, "--watch-cache-sizes=configmaps#0,secrets#100")
	first := c.must("POST", core+"secrets", "metadata: {name: cached}").Text("metadata.resourceVersion")
	c.must("DELETE", core+"secrets/cached", "")
	c.awaitCompaction(core + "configmaps")
	c.await("GET", core+"secrets?watch=true&timeoutSeconds=1&resourceVersion="+first, "", `"DELETED"`)
}

func testEtcdRestart(s suite) {
	assets, dataDir := s.setUp(), s.TempDir()
	url := fmt.Sprint("http://127.0.0.1:", s.freePort())
	stopEtcd := s.startEtcd(assets, url, dataDir)
	c, stopServer := s.startServer(assets, "--etcd-servers="+url)
	c.must("POST", core+"configmaps", "metadata: {name: kept}")
	stopEtcd()
	s.startEtcd(assets, url, dataDir)
	for _, path := range []string{core + "configmaps/kept", "/api/v1/namespaces/default", "/healthz"} {
		require.Until(s, "the error of "+path, func() bool { // on a busy machine, the port can still be closed
			body, _ := kubernetes.NewForConfigOrDie(c.config).RESTClient().Get().AbsPath(path).DoRaw(s.Context())
			return strings.Contains(string(body), "TEST_ASSET_ETCD")
		})
	}

	stopServer()
	c, _ = s.startServer(assets, "--etcd-servers="+url)
	c.must("GET", core+"configmaps/kept", "")
}

func (c client) wantVersion(minor string) {
	c.Helper()
	c.want("GET", "/version", "", `"gitVersion": "v1.`+minor+`.`)
	c.want("GET", mutatingPolicies, "", `"code":404`)
}

func testVersionArgument(s suite) {
	s.variables = []string{"ENVTEST_K8S_VERSION=1.36"}
	c, _ := s.startServer(s.setUp("use", "1.34"))
	c.wantVersion("34")
}

func testVersionVariable(s suite) {
	s.variables = []string{"ENVTEST_K8S_VERSION=1.35.2"}
	s.startInCommand("--aggregated", "sh", "-c", runsServer).wantVersion("35")
}

// A Makefile can export a version that the command does not see.
func testExportedVersion(s suite) {
	s.startInCommand("sh", "-c", "export ENVTEST_K8S_VERSION=1.34.x; "+runsServer).wantVersion("34")
}

// A suite that asks for a recent kube-apiserver can have that emulate an older one.
func testOwnEmulation(s suite) {
	c, _ := s.startServer(s.setUp("use", "1.36"), "--emulated-version=1.34")
	c.want("GET", "/version", "", `"emulationMinor": "34"`)
}

func testVersionRefusals(s suite) {
	const (
		use      = ` $PINNACE use --bin-dir=$XDG_CACHE_HOME/pinnace `
		accepted = ""
		refused  = "--emulated-version"
	)
	for script, want := range map[string]string{
		use + "1.33": refused,
		use + "1.38": refused,
		"ENVTEST_K8S_VERSION=1.30 $PINNACE setup-envtest":                                     refused,
		"ENVTEST_K8S_VERSION=1.30 $PINNACE envtest true":                                      refused,
		"$PINNACE envtest true ENVTEST_K8S_VERSION=1.30":                                      refused,
		"$PINNACE envtest sh -c 'ENVTEST_K8S_VERSION=1.30 " + runsServer + " --no-such-flag'": refused,
		"$PINNACE envtest" + use + "1.34":                                                     refused,
		use + "1.33 --emulated-version=1.37":                                                  accepted,
		"ENVTEST_K8S_VERSION=1.34 $PINNACE envtest" + use + "1.34.1":                          accepted,
		"ENVTEST_K8S_VERSION=1.30 $PINNACE envtest true ENVTEST_K8S_VERSION=1.37":             accepted,
		"ENVTEST_K8S_VERSION=1.30 $PINNACE envtest --emulated-version=1.37" + use + "1.30":    accepted,
	} {
		command := s.command("sh", "-c", script)
		output, err := command.CombinedOutput()
		if (err == nil) != (want == accepted) || !strings.Contains(string(output), want) {
			s.Errorf("%s: got the error %v, want %q; output:\n%s", script, err, want, output)
		}
	}
}
