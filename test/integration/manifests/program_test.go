// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package manifests

import (
	"bytes"
	"context"
	"crypto/tls"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	genericapiserver "k8s.io/apiserver/pkg/server"

	"github.com/pinnace-io/pinnace/cmd/pinnace/app"
	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const (
	// programVariable is the environment variable that makes the test binary run as pinnace.
	programVariable = "PINNACE_TEST_PROGRAM"
)

func TestMain(m *testing.M) {
	if os.Getenv(programVariable) != "" {
		os.Exit(app.Execute(genericapiserver.SetupSignalContext(), os.Args[1:], os.Stdout, os.Stderr))
	}
	os.Exit(m.Run())
}

type container struct {
	corev1.Container
	pod     *corev1.Pod
	process *exec.Cmd
	// exited is closed when the process exits. The log and err fields are valid only after that.
	exited chan struct{}
	log    bytes.Buffer
	err    error
}

func containerOf(t *testing.T, manifests []byte, workload string) *container {
	t.Helper()
	for _, object := range objects(t, manifests) {
		if pod := podOf(t, object); pod != nil && object.GetName() == workload {
			return &container{Container: pod.Spec.Containers[0], pod: pod, exited: make(chan struct{})}
		}
	}
	t.Fatalf("there is no workload %s", workload)
	return nil
}

// start runs a program with the container's arguments and any extra ones. In-cluster addresses and paths are replaced with local
// ones.
func (c *container) start(t *testing.T, program string, toLocal *strings.Replacer, extraArgs ...string) {
	t.Helper()
	var args []string
	for _, arg := range c.Args {
		args = append(args, toLocal.Replace(arg))
	}
	c.process = exec.Command(program, append(args, extraArgs...)...)
	c.process.Env = append(os.Environ(), programVariable+"=yes")
	c.process.Stdout, c.process.Stderr = &c.log, &c.log
	require.NoError(t, c.process.Start())
	go func() {
		defer close(c.exited)
		c.err = c.process.Wait()
	}()
	t.Cleanup(func() {
		_ = c.process.Process.Kill()
		<-c.exited
		if t.Failed() {
			t.Logf("the log of %s:\n%s", c.Name, c.log.String())
		}
	})
}

func (c *container) stop(t *testing.T) {
	t.Helper()
	if err := c.process.Process.Signal(syscall.SIGTERM); err != nil {
		t.Error(err)
	}
	select {
	case <-c.exited:
	case <-time.After(require.Timeout):
		t.Fatal("the process did not exit")
	}
	if c.err != nil {
		t.Errorf("the process has failed: %v", c.err)
	}
}

// awaitProbe waits until a probe succeeds, sending it as the kubelet would.
func (c *container) awaitProbe(t *testing.T, name string, probe *corev1.Probe, port int) {
	t.Helper()
	scheme := strings.ToLower(string(probe.HTTPGet.Scheme))
	if scheme == "" {
		scheme = "http"
	}
	url := fmt.Sprintf("%s://127.0.0.1:%d%s", scheme, port, probe.HTTPGet.Path)
	client := &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}}
	require.Eventually(t, func() error {
		select {
		case <-c.exited:
			t.Fatalf("%s probe %s: the process exited: %v", name, url, c.err)
		default:
		}
		ctx, cancel := context.WithTimeout(t.Context(), require.Timeout)
		defer cancel()
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
		require.NoError(t, err)
		response, err := client.Do(request)
		if err != nil {
			return fmt.Errorf("%s probe: %w", name, err)
		}
		defer response.Body.Close()
		if response.StatusCode != http.StatusOK {
			return fmt.Errorf("%s probe %s: got %s", name, url, response.Status)
		}
		return nil
	})
}

func (c *container) awaitProbes(t *testing.T, port int) {
	t.Helper()
	c.awaitProbe(t, "startup", c.StartupProbe, port)
	c.awaitProbe(t, "liveness", c.LivenessProbe, port)
	c.awaitProbe(t, "readiness", c.ReadinessProbe, port)
}

// ports finds free ports, which stay reserved until the test is over.
func ports(t *testing.T, n int) []int {
	t.Helper()
	var out []int
	for range n {
		port, err := kube.HoldPort()
		require.NoError(t, err)
		t.Cleanup(func() { _ = port.Close() })
		out = append(out, port.Number)
	}
	return out
}

// checkPermissionsSuffice checks that none of Pinnace's requests is forbidden. It runs etcd and Pinnace with their container
// arguments. Pinnace gets only the service account's token and the certificates from the etcd certificate script.
func checkPermissionsSuffice(t *testing.T, k tools) {
	overlays := map[string][]byte{}
	for overlay := range apiServicePermissions() {
		overlays[overlay] = k.render(t, filepath.Join(artifacts, "overlays", overlay))
	}
	secrets := etcdSecrets(t, k)
	free := ports(t, 3)
	client, peer, metrics := free[0], free[1], free[2]
	etcd := containerOf(t, overlays["renamed"], "pinnace-etcd")
	etcd.start(t, filepath.Join(filepath.Dir(k.cluster.Kubectl()), "etcd"), strings.NewReplacer(
		"/var/lib/etcd", t.TempDir(), "/etc/etcd", secrets["pinnace-etcd-server"],
		"$(POD_NAME).pinnace-etcd.pinnace-system.svc", "localhost", "$(POD_NAME)", "pinnace-etcd-0", "0.0.0.0", "127.0.0.1",
		":2379", fmt.Sprint(":", client), ":2380", fmt.Sprint(":", peer), ":2381", fmt.Sprint(":", metrics),
	), "--initial-cluster-state=new") // the init container and the other two members do not run
	etcd.awaitProbes(t, metrics)

	toLocal := []string{"/etc/pinnace/etcd", secrets["pinnace-etcd-client"]}
	for member := range 3 {
		toLocal = append(toLocal, fmt.Sprintf("pinnace-etcd-%d.pinnace-etcd.pinnace-system.svc:2379", member), fmt.Sprint("localhost:", client))
	}
	for overlay, manifests := range overlays {
		t.Run(overlay, func(t *testing.T) {
			k.install(t, filepath.Join(artifacts, "overlays", overlay))
			config, err := k.cluster.ServiceAccountToken(t.Context(), "pinnace-system", "pinnace")
			require.NoError(t, err)
			kubeconfig := filepath.Join(t.TempDir(), "kubeconfig")
			require.NoError(t, kube.WriteKubeconfig(kubeconfig, config))
			pinnace, port := startPinnace(t, manifests, strings.NewReplacer(toLocal...), "--kubeconfig="+kubeconfig)
			k.connectAPIServices(t, port)
			pinnace.stop(t)
			if strings.Contains(strings.ToLower(pinnace.log.String()), "forbidden") {
				t.Error("a request of the service account was forbidden")
			}
		})
	}
}

// connectAPIServices points the APIServices at a local port and waits until they are available. They become available once
// Pinnace has issued its serving certificate and set the caBundle.
func (k tools) connectAPIServices(t *testing.T, port int) {
	t.Helper()
	require.NoError(t, k.cluster.Route(t.Context(), "pinnace-system", "pinnace", port))
	// Delete the Service that Route created, because a later apply of the Service in the manifests would fail.
	t.Cleanup(func() {
		if _, err := k.run(t, nil, "delete", "service", "pinnace", "--namespace=pinnace-system"); err != nil {
			t.Error(err)
		}
	})
	names, err := k.run(t, nil, "get", "apiservices", "--selector=app.kubernetes.io/name=pinnace", "--output=name")
	require.NoError(t, err)
	for name := range strings.FieldsSeq(string(names)) {
		if _, err := k.run(t, nil, "patch", name, "--type=merge", fmt.Sprintf(`--patch={"spec": {"service": {"port": %d}}}`, port)); err != nil {
			t.Fatal(err)
		}
		if _, err := k.run(t, nil, "wait", name, "--for=condition=Available", "--timeout="+require.Timeout.String()); err != nil {
			t.Error(err)
		}
	}
}

// TestStandalone runs Pinnace with its container's arguments.
func TestStandalone(t *testing.T) {
	t.Parallel()
	content, err := os.ReadFile(filepath.Join(artifacts, "standalone", "statefulset.yaml"))
	require.NoError(t, err)
	pinnace, _ := startPinnace(t, content, strings.NewReplacer("/data/", t.TempDir()+"/"))
	pinnace.stop(t)
}

func startPinnace(t *testing.T, manifests []byte, toLocal *strings.Replacer, extraArgs ...string) (*container, int) {
	t.Helper()
	self, err := os.Executable()
	require.NoError(t, err)
	port := ports(t, 1)[0]
	pinnace := containerOf(t, manifests, "pinnace")
	pinnace.start(t, self, toLocal, append(extraArgs, "--bind-address=127.0.0.1", fmt.Sprint("--secure-port=", port), "--shutdown-delay-duration=0")...)
	pinnace.awaitProbes(t, port)
	return pinnace, port
}

// etcdSecrets applies the Secrets that the etcd certificate script generates. It returns directories with their contents.
func etcdSecrets(t *testing.T, k tools) map[string]string {
	t.Helper()
	if _, err := k.run(t, nil, "apply", "--filename="+filepath.Join(artifacts, "aggregated", "namespace.yaml")); err != nil {
		t.Fatal(err)
	}
	script, err := exec.CommandContext(t.Context(), filepath.Join(artifacts, "components", "etcd", "certificates.sh")).Output()
	require.NoError(t, err)
	k.apply(t, script)
	out := map[string]string{}
	for _, object := range objects(t, script) {
		var secret corev1.Secret
		require.NoError(t, runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, &secret))
		dir := t.TempDir()
		for name, content := range secret.Data {
			require.NoError(t, os.WriteFile(filepath.Join(dir, name), content, 0o600))
		}
		out[secret.Name] = dir
	}
	return out
}
