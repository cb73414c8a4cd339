// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package envtest

import (
	"bytes"
	"fmt"
	"io"
	"net"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	admissionv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	resourcev1beta2 "k8s.io/api/resource/v1beta2"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/klog/v2"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
	"sigs.k8s.io/controller-runtime/pkg/log"
)

const (
	binDir = "../../bin"
	// testTimeout is long because the machine may be busy.
	testTimeout = 2 * time.Minute
)

func TestMain(m *testing.M) {
	log.SetLogger(klog.Background())
	os.Exit(m.Run())
}

// newEnvironment returns an environment with one CRD that uses the stand-ins.
func newEnvironment(t *testing.T, setupArgs ...string) (*envtest.Environment, *WithT) {
	t.Helper()
	t.Parallel()
	g := NewWithT(t)
	g.SetDefaultEventuallyTimeout(testTimeout)
	setup := exec.Command(binDir+"/pinnace", append([]string{"setup-envtest", "--bin-dir=" + binDir + "/envtest", "--kubectl-path=" + binDir + "/kube/kubectl"}, setupArgs...)...)
	setup.Stderr = os.Stderr
	output, err := setup.Output()
	g.Expect(err).NotTo(HaveOccurred())
	dir := strings.TrimSpace(string(output))
	env := &envtest.Environment{
		ControlPlane: envtest.ControlPlane{
			APIServer: &envtest.APIServer{Path: dir + "/kube-apiserver"}, Etcd: &envtest.Etcd{Path: dir + "/etcd"}, KubectlPath: dir + "/kubectl",
		},
		CRDDirectoryPaths: []string{"../../examples/node-agent/config/crd/bases"}, ErrorIfCRDPathMissing: true,
		UseExistingCluster: new(false), ControlPlaneStartTimeout: testTimeout, ControlPlaneStopTimeout: testTimeout,
	}
	env.ControlPlane.APIServer.SecurePort = reservePort(t, g) // the deprecated flag templates read only this field
	env.ControlPlane.Etcd.URL = &url.URL{Scheme: "http", Host: fmt.Sprint("127.0.0.1:", reservePort(t, g))}
	t.Cleanup(func() { g.Expect(env.Stop()).To(Succeed()) })
	return env, g
}

// reservePort returns a port that a server can bind, but that the kernel assigns to nobody, because a connection still has it.
// A port that controller-runtime chooses can go to another test's client before the server starts.
func reservePort(t *testing.T, g *WithT) int {
	listener, err := net.ListenTCP("tcp4", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	g.Expect(err).NotTo(HaveOccurred())
	defer func() { _ = listener.Close() }()
	address := listener.Addr().(*net.TCPAddr)
	dialed, err := net.DialTCP("tcp4", nil, address)
	g.Expect(err).NotTo(HaveOccurred())
	t.Cleanup(func() { _ = dialed.Close() })
	accepted, err := listener.Accept()
	g.Expect(err).NotTo(HaveOccurred())
	t.Cleanup(func() { _ = accepted.Close() })
	return address.Port
}

func start(g *WithT, env *envtest.Environment) client.Client {
	config, err := env.Start()
	g.Expect(err).NotTo(HaveOccurred())
	c, err := client.New(config, client.Options{})
	g.Expect(err).NotTo(HaveOccurred())
	return c
}

func TestUsersAndKinds(t *testing.T) {
	env, g := newEnvironment(t)
	env.ControlPlane.APIServer.Configure().
		Append("feature-gates", "MutatingAdmissionPolicy=true").Append("runtime-config", "api/all=true").
		Append("disable-admission-plugins", "NamespaceLifecycle").Append("enable-admission-plugins", "MutatingAdmissionWebhook,ResourceQuota").
		Set("authorization-mode", "Node,RBAC").Set("service-cluster-ip-range", "10.1.0.0/16").Set("max-requests-inflight", "800").Set("v", "2")
	c := start(g, env)

	ada, err := env.AddUser(envtest.User{Name: "ada", Groups: []string{"developers"}}, nil)
	g.Expect(err).NotTo(HaveOccurred())
	_, err = kubernetes.NewForConfigOrDie(ada.Config()).CoreV1().Secrets("default").List(t.Context(), metav1.ListOptions{})
	g.Expect(err).To(MatchError(apierrors.IsForbidden, "IsForbidden"))
	kubectl, err := ada.Kubectl()
	g.Expect(err).NotTo(HaveOccurred())
	stdout, _, err := kubectl.Run("auth", "whoami", "--cache-dir="+t.TempDir())
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(io.ReadAll(stdout)).To(ContainSubstring("developers"))

	g.Expect(c.List(t.Context(), &appsv1.DeploymentList{})).To(Succeed())
	g.Expect(c.List(t.Context(), &resourcev1beta2.DeviceClassList{})).To(Succeed())
	service := &corev1.Service{}
	g.Expect(c.Get(t.Context(), client.ObjectKey{Namespace: "default", Name: "kubernetes"}, service)).To(Succeed())
	g.Expect(service.Spec.ClusterIP).To(Equal("10.1.0.1"))
}

func TestWithoutAnonymousAccess(t *testing.T) {
	env, g := newEnvironment(t, "--server-flag=anonymous-auth=false")
	start(g, env)
	anonymous := kubernetes.NewForConfigOrDie(rest.AnonymousClientConfig(env.Config))
	g.Expect(anonymous.RESTClient().Get().AbsPath("/healthz").Do(t.Context()).Error()).To(MatchError(apierrors.IsUnauthorized, "IsUnauthorized"))
}

func TestSimulatedNodes(t *testing.T) {
	env, g := newEnvironment(t, "use", "1.37", "--simulated-nodes=2")
	nodes := &corev1.NodeList{}
	g.Expect(start(g, env).List(t.Context(), nodes)).To(Succeed())
	g.Expect(nodes.Items).To(HaveLen(2))
}

func TestKubebuilderCommandLine(t *testing.T) {
	t.Parallel()
	g := NewWithT(t)
	use := func(version string) *exec.Cmd {
		return exec.Command(binDir+"/pinnace", "use", "--use-env", "--arch=amd64", version, "--bin-dir", binDir+"/envtest", "-p", "path")
	}
	dir, err := use("1.37").Output()
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(strings.TrimSpace(string(dir)) + "/kube-apiserver").To(BeARegularFile())
	g.Expect(binDir + "/envtest/k8s/pinnace/etcd").To(BeARegularFile())
	g.Expect(filepath.Glob(binDir + "/envtest/k8s/1.37.*-amd64/kube-apiserver")).NotTo(BeEmpty())

	unserved := use("1.31.0")
	unserved.Env = append(os.Environ(), "PINNACE_ENVTEST_STARTED_FILE=") // an enclosing "pinnace envtest" would fail too
	output, err := unserved.CombinedOutput()
	g.Expect(err).To(HaveOccurred())
	g.Expect(string(output)).To(ContainSubstring("--emulated-version"))
}

func TestDeprecatedFlagTemplates(t *testing.T) {
	env, g := newEnvironment(t)
	// kube-apiserver refuses --insecure-port too.
	templates := slices.DeleteFunc(slices.Clone(envtest.DefaultKubeAPIServerFlags), func(flag string) bool { return strings.HasPrefix(flag, "--insecure-port") })
	env.ControlPlane.APIServer.Args = append(templates, "--service-account-issuer", "https://example.com")
	g.Expect(start(g, env).List(t.Context(), &corev1.ServiceAccountList{})).To(Succeed())
}

func TestUnsupportedFlags(t *testing.T) {
	env, g := newEnvironment(t)
	env.ControlPlane.APIServer.Configure().Set("cloud-provider", "a").Append("enable-admission-plugins", "AlwaysDeny")
	env.ControlPlane.Etcd.Configure().Set("auth-token", "simple")
	_, err := env.Start()
	g.Expect(err).To(MatchError(And(ContainSubstring("--cloud-provider"), ContainSubstring("AlwaysDeny"), ContainSubstring("--auth-token"))))
}

func TestUnsupportedFlagWithOnlyWebhooks(t *testing.T) {
	env, g := newEnvironment(t)
	env.CRDDirectoryPaths = nil
	env.WebhookInstallOptions.ValidatingWebhooks = []*admissionv1.ValidatingWebhookConfiguration{{Name: "a"}}
	env.ControlPlane.APIServer.Configure().Set("no-such-flag", "a")
	_, err := env.Start()
	g.Expect(err).To(MatchError(ContainSubstring("--no-such-flag")))
}

func TestUnsupportedFlagFailsTheFirstRequest(t *testing.T) {
	env, g := newEnvironment(t)
	env.CRDDirectoryPaths = nil
	env.ControlPlane.APIServer.Configure().Set("no-such-flag", "a")
	c := start(g, env)
	for _, object := range []client.Object{&corev1.Secret{}, &corev1.Pod{}, &appsv1.Deployment{}, &networkingv1.Ingress{}} {
		object.SetNamespace("default")
		g.Expect(c.Create(t.Context(), object)).To(MatchError(ContainSubstring("--no-such-flag")))
	}
}

func TestTokenAudienceIsTheIssuer(t *testing.T) {
	env, g := newEnvironment(t)
	const issuer = "https://example.com"
	env.ControlPlane.APIServer.Configure().Set("service-account-issuer", issuer)
	c := start(g, env)
	account := &corev1.ServiceAccount{Namespace: "default", Name: "robot"}
	g.Expect(c.Create(t.Context(), account)).To(Succeed())
	request := &authenticationv1.TokenRequest{}
	g.Expect(c.SubResource("token").Create(t.Context(), account, request)).To(Succeed())
	g.Expect(request.Spec.Audiences).To(ConsistOf(issuer))
	review := &authenticationv1.TokenReview{Spec: authenticationv1.TokenReviewSpec{Token: request.Status.Token}}
	g.Expect(c.Create(t.Context(), review)).To(Succeed())
	g.Expect(review.Status.Audiences).To(ConsistOf(issuer))
}

func TestUnsupportedFlagWithOutput(t *testing.T) {
	env, g := newEnvironment(t)
	var output bytes.Buffer
	env.ControlPlane.APIServer.Err, env.ControlPlane.APIServer.CertDir = &output, t.TempDir()
	env.ControlPlane.APIServer.Configure().Set("no-such-flag", "a")
	_, err := env.Start()
	g.Expect(err).To(HaveOccurred())
	g.Expect(output.String()).To(ContainSubstring("--no-such-flag"))
}

func TestControllers(t *testing.T) {
	for flags, collects := range map[string]bool{"--controllers=*": true, "": false} {
		t.Run(flags, func(t *testing.T) {
			env, g := newEnvironment(t, strings.Fields(flags)...)
			c := start(g, env)
			dependent := &corev1.ConfigMap{Namespace: "default", Name: "dependent",
				OwnerReferences: []metav1.OwnerReference{{APIVersion: "example.com/v1", Kind: "NodeAgent", Name: "fake", UID: "1"}}}
			g.Expect(c.Create(t.Context(), dependent)).To(Succeed())
			get := func() error { return c.Get(t.Context(), client.ObjectKeyFromObject(dependent), dependent) }
			if collects {
				g.Eventually(get).Should(MatchError(apierrors.IsNotFound, "IsNotFound"))
			} else {
				g.Consistently(get, time.Second).Should(Succeed())
			}
		})
	}
}

func TestRestartKeepsData(t *testing.T) {
	for name, etcd := range map[string]string{"stand-in": "", "real etcd": filepath.Join(binDir, "kube", "etcd")} {
		t.Run(name, func(t *testing.T) {
			env, g := newEnvironment(t)
			if etcd != "" {
				env.ControlPlane.Etcd.Path = etcd
			}
			server := env.ControlPlane.APIServer
			server.CertDir = t.TempDir()
			c := start(g, env)
			kept := &corev1.ConfigMap{Namespace: "default", Name: "kept"}
			g.Expect(c.Create(t.Context(), kept)).To(Succeed())
			g.Expect(server.Stop()).To(Succeed())
			g.Expect(server.Start()).To(Succeed())
			g.Expect(c.Get(t.Context(), client.ObjectKeyFromObject(kept), kept)).To(Succeed())
		})
	}
}

func TestEtcdRestartNamesTheWayOut(t *testing.T) {
	env, g := newEnvironment(t)
	c := start(g, env)
	g.Expect(env.ControlPlane.Etcd.Stop()).To(Succeed())
	g.Expect(env.ControlPlane.Etcd.Start()).To(Succeed())
	g.Eventually(func() error { return c.List(t.Context(), &corev1.ConfigMapList{}) }).Should(MatchError(ContainSubstring("TEST_ASSET_ETCD")))
}
