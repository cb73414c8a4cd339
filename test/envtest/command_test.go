// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package envtest

import (
	"bufio"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
)

// TestCommandRunsASuite runs itself through "pinnace envtest", behind a Makefile's own KUBEBUILDER_ASSETS.
func TestCommandRunsASuite(t *testing.T) {
	t.Parallel()
	g := NewWithT(t)
	const variable = "PINNACE_TEST_KUBECONFIG_DIR"
	if dir := os.Getenv(variable); dir != "" {
		runSuite(t, g, dir)
		return
	}
	temp, kubeconfigs := t.TempDir(), t.TempDir()
	command := exec.Command(binDir+"/pinnace", "envtest", "--kubeconfig-dir="+kubeconfigs, "--",
		"env", "KUBEBUILDER_ASSETS=/missing", os.Args[0], "-test.run=^"+t.Name()+"$")
	command.Env = append(os.Environ(), "TMPDIR="+temp, variable+"="+kubeconfigs)
	output, err := command.CombinedOutput()
	g.Expect(err).NotTo(HaveOccurred(), string(output))
	g.Expect(string(output)).NotTo(ContainSubstring("warning:"))
	g.Expect(os.ReadDir(temp)).To(BeEmpty())
	g.Expect(os.ReadDir(kubeconfigs)).To(BeEmpty())
}

func runSuite(t *testing.T, g *WithT, kubeconfigDir string) {
	env := &envtest.Environment{UseExistingCluster: new(false), ControlPlaneStartTimeout: testTimeout}
	c := start(g, env)
	defer func() { g.Expect(env.Stop()).To(Succeed()) }()
	owner := &corev1.ConfigMap{ObjectMeta: inDefault("owner")}
	g.Expect(c.Create(t.Context(), owner)).To(Succeed())
	child := &corev1.ConfigMap{ObjectMeta: inDefault("child")}
	child.OwnerReferences = []metav1.OwnerReference{{APIVersion: "v1", Kind: "ConfigMap", Name: owner.Name, UID: owner.UID}}
	g.Expect(c.Create(t.Context(), child)).To(Succeed())
	g.Expect(c.Delete(t.Context(), owner, client.PropagationPolicy(metav1.DeletePropagationForeground))).To(Succeed())
	g.Consistently(func() error { return c.Get(t.Context(), client.ObjectKeyFromObject(owner), owner) }, time.Second).Should(Succeed())
	owner.Finalizers = nil
	g.Expect(c.Update(t.Context(), owner)).To(Succeed())

	kubeconfigs, err := filepath.Glob(kubeconfigDir + "/envtest-*.kubeconfig")
	g.Expect(kubeconfigs, err).To(HaveLen(1))
	kubectl := exec.Command(binDir+"/kube/kubectl", "--kubeconfig="+kubeconfigs[0], "--cache-dir="+t.TempDir(), "get", "configmaps", "-o=name")
	g.Expect(kubectl.Output()).To(BeEquivalentTo("configmap/child\n"))
}

// The second signal must not end pinnace, as it does for a server.
func TestCommandPassesSignals(t *testing.T) {
	t.Parallel()
	g, temp := NewWithT(t), t.TempDir()
	command := exec.CommandContext(t.Context(), binDir+"/pinnace", "envtest", "sh", "-c",
		`trap 'trap "exit 7" TERM; echo again' TERM; echo "$0"; while kill -0 $PPID; do sleep 0.05; done`, "~/unchanged")
	command.Env = append(os.Environ(), "TMPDIR="+temp)
	pipe, err := command.StdoutPipe()
	g.Expect(err).NotTo(HaveOccurred())
	command.Stderr = command.Stdout
	g.Expect(command.Start()).To(Succeed())
	output := bufio.NewReader(pipe)
	for _, want := range []string{"~/unchanged\n", "again\n"} {
		g.Expect(output.ReadString('\n')).To(Equal(want))
		g.Expect(command.Process.Signal(syscall.SIGTERM)).To(Succeed())
	}
	g.Expect(io.ReadAll(output)).To(HavePrefix("warning: the command started no test server"))
	g.Expect(command.Wait()).To(MatchError("exit status 7"))
	g.Expect(os.ReadDir(temp)).To(BeEmpty())
}

func TestUseKeepsRealBinaries(t *testing.T) {
	t.Parallel()
	g, dir := NewWithT(t), t.TempDir()
	etcd := filepath.Join(dir, "k8s", "1.37.0-linux-amd64", "etcd")
	use := func() ([]byte, error) {
		return exec.Command(binDir+"/pinnace", "use", "1.37.0", "--os=linux", "--arch=amd64", "--bin-dir", dir, "--print=overview").CombinedOutput()
	}
	g.Expect(use()).To(ContainSubstring("Version: 1.37.0\nOS/Arch: linux/amd64\nPath: " + dir))
	g.Expect(use()).NotTo(ContainSubstring("holds other programs"))
	g.Expect(os.WriteFile(etcd, []byte("real"), 0o700)).To(Succeed())
	g.Expect(use()).To(ContainSubstring("holds other programs"))
	g.Expect(os.ReadFile(etcd)).To(BeEquivalentTo("real"))
}
