// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package manifests

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/pinnace-io/pinnace/cmd/pinnace/app"
	"github.com/pinnace-io/pinnace/internal/testing/issuer"
	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

const (
	loginHost     = "pinnace.pinnace-standalone.svc"
	issuerExample = "../../../examples/certificate-issuer/"
	issuerAccount = "system:serviceaccount:default:certificate-issuer"
	// clusterAudience is that of the test cluster, and also the default of Pinnace's --api-audiences.
	clusterAudience = "https://kubernetes.default.svc"
)

// loginRelease is a standalone release in a real control plane. Its server is a process with the pod's arguments and permissions.
type loginRelease struct {
	tools
	manifests       []byte
	dataDir, access string
	port            int
	server          *container
}

func renderStandalone(t *testing.T, args ...string) []byte {
	return renderChart(t, append([]string{"--namespace=pinnace-standalone", "--set=mode=standalone,standalone.podLogins=true"}, args...)...)
}

func installLoginRelease(t *testing.T, clusterFlags ...string) *loginRelease {
	t.Helper()
	require.Long(t)
	if _, err := kube.Assets(); err != nil {
		t.Skip(err)
	}
	r := &loginRelease{manifests: renderStandalone(t), dataDir: t.TempDir(), access: filepath.Join(t.TempDir(), "kubeconfig"), port: ports(t, 1)[0]}
	r.cluster = &kube.Cluster{Dir: t.TempDir(), Args: kube.HostArgs(clusterFlags...)}
	require.NoError(t, r.cluster.Start(t.Context()))
	t.Cleanup(func() { require.NoError(t, r.cluster.Stop(context.WithoutCancel(t.Context()))) })
	admin, err := r.cluster.User("admin", "system:masters")
	require.NoError(t, err)
	r.admin = kubernetes.NewForConfigOrDie(admin)
	r.kubectl(t, "create namespace pinnace-standalone")
	r.apply(t, r.manifests)
	r.kubectl(t, "apply --filename="+issuerExample+"standalone.yaml")
	account, err := r.cluster.ServiceAccountToken(t.Context(), "pinnace-standalone", "pinnace")
	require.NoError(t, err)
	require.NoError(t, kube.WriteKubeconfig(r.access, account))
	return r
}

func (r *loginRelease) kubectl(t *testing.T, line string) string {
	t.Helper()
	out, err := r.run(t, nil, strings.Fields(line)...)
	require.NoError(t, err)
	return strings.TrimSpace(string(out))
}

// start leaves the server running until the test t ends.
func (r *loginRelease) start(t *testing.T) {
	t.Helper()
	self, err := os.Executable()
	require.NoError(t, err)
	r.server = containerOf(t, r.manifests, "pinnace")
	r.server.start(t, self, strings.NewReplacer("/data/", r.dataDir+"/"),
		"--bind-address=127.0.0.1", fmt.Sprint("--secure-port=", r.port), "--pod-login-kubeconfig="+r.access)
	r.server.awaitProbes(t, r.port)
	require.Eventually(t, func() error { _, err := os.Stat(r.adminKubeconfig()); return err })
}

func (r *loginRelease) adminKubeconfig() string {
	return filepath.Join(r.dataDir, "pinnace", "admin.kubeconfig")
}

func (r *loginRelease) adminConfig(t *testing.T) *rest.Config {
	config, err := clientcmd.BuildConfigFromFlags("", r.adminKubeconfig())
	require.NoError(t, err)
	return config
}

// createPod creates a pod of the example, and returns its name.
func (r *loginRelease) createPod(t *testing.T, changes ...func(*corev1.Pod)) string {
	t.Helper()
	example, err := os.ReadFile(issuerExample + "standalone.yaml")
	require.NoError(t, err)
	pod := containerOf(t, example, "certificate-issuer").pod
	for _, change := range changes {
		change(pod)
	}
	pod, err = r.admin.CoreV1().Pods(pod.Namespace).Create(t.Context(), pod, metav1.CreateOptions{})
	require.NoError(t, err)
	return pod.Name
}

func (r *loginRelease) token(t *testing.T, pod string, audiences ...string) string {
	line := "create token certificate-issuer --bound-object-kind=Pod --bound-object-name=" + pod
	for _, audience := range audiences {
		line += " --audience=" + audience
	}
	return r.kubectl(t, line)
}

func (r *loginRelease) awaitRoots(t *testing.T, count int) (roots string) {
	t.Helper()
	require.Until(t, fmt.Sprint(count, " published roots"), func() bool {
		bundle, err := r.admin.CertificatesV1().ClusterTrustBundles().Get(t.Context(), loginHost, metav1.GetOptions{})
		roots = bundle.Spec.TrustBundle
		return err == nil && strings.Count(roots, "BEGIN CERTIFICATE") == count
	})
	return roots
}

// mount writes the example's volume as the kubelet would, and loads its kubeconfig.
func (r *loginRelease) mount(t *testing.T, roots, token string) *rest.Config {
	t.Helper()
	dir := t.TempDir()
	ts.WriteFile(t, filepath.Join(dir, "kubeconfig"), r.kubectl(t, "get configmap pinnace-kubeconfig --output=jsonpath={.data.kubeconfig}"))
	ts.WriteFile(t, filepath.Join(dir, "ca.crt"), roots)
	ts.WriteFile(t, filepath.Join(dir, "token"), token)
	config, err := clientcmd.BuildConfigFromFlags("", filepath.Join(dir, "kubeconfig"))
	require.NoError(t, err)
	config.Host, config.ServerName = fmt.Sprint("https://127.0.0.1:", r.port), strings.TrimPrefix(config.Host, "https://")
	return config
}

func whoAmI(t *testing.T, config *rest.Config) (authenticationv1.UserInfo, error) {
	reviews := kubernetes.NewForConfigOrDie(config).AuthenticationV1().SelfSubjectReviews()
	review, err := reviews.Create(t.Context(), &authenticationv1.SelfSubjectReview{}, metav1.CreateOptions{})
	return review.Status.UserInfo, err
}

func wantLogin(t *testing.T, config *rest.Config) {
	t.Helper()
	user, err := whoAmI(t, config)
	require.NoError(t, err)
	want := []string{issuerAccount, "system:serviceaccounts", "system:serviceaccounts:default", "system:authenticated"}
	if diff := cmp.Diff(want, append([]string{user.Username}, user.Groups...)); diff != "" {
		t.Errorf("user and groups (-want +got):\n%s", diff)
	}
	if len(user.Extra["pinnace.dev/pod-login"]) == 0 {
		t.Errorf("the extras %v do not mark a pod login", user.Extra)
	}
}

func wantUnauthorized(t *testing.T, what string, config *rest.Config) {
	t.Helper()
	if user, err := whoAmI(t, config); !apierrors.IsUnauthorized(err) {
		t.Errorf("%s: got the user %q and the error %v, want 401", what, user.Username, err)
	}
}

func runPinnace(t *testing.T, args ...string) (string, error) {
	var out bytes.Buffer
	if code := app.Execute(t.Context(), args, &out, &out); code != 0 {
		return out.String(), fmt.Errorf("%q: exit status %d: %s", args, code, &out)
	}
	return out.String(), nil
}

func TestPodLogins(t *testing.T) {
	t.Parallel()
	r := installLoginRelease(t)
	r.start(t)
	pod, roots := r.createPod(t), r.awaitRoots(t, 1)
	token := r.token(t, pod, loginHost)
	config := r.mount(t, roots, token)
	wantLogin(t, config)

	// Only Pinnace's own bindings apply.
	r.kubectl(t, "create clusterrolebinding all --clusterrole=cluster-admin --serviceaccount=default:certificate-issuer")
	listCSRs := ts.Request{Method: http.MethodGet, Path: ts.CSRsPath, Config: config}
	ts.MustSend(t, listCSRs, http.StatusForbidden)
	ts.KubectlFor(t, r.adminConfig(t), "default").MustRun(t, "", "apply", "--filename="+issuerExample+"rbac.yaml")
	require.Until(t, "the binding", func() bool { return ts.Send(t, listCSRs).Code == http.StatusOK })

	wantUnauthorized(t, "a token for kube-apiserver", r.mount(t, roots, r.token(t, pod)))
	wantUnauthorized(t, "a token for both", r.mount(t, roots, r.token(t, pod, loginHost, clusterAudience)))
	wantUnauthorized(t, "a token for another release", r.mount(t, roots, r.token(t, pod, "pinnace.other.svc")))
	unsigned := issuer.Start(t).Token(t, map[string]any{"iss": clusterAudience, "aud": loginHost, "sub": issuerAccount})
	wantUnauthorized(t, "a token that the cluster did not sign", r.mount(t, roots, unsigned))
	cluster, err := r.cluster.User("admin")
	require.NoError(t, err)
	wantUnauthorized(t, "Pinnace's token at kube-apiserver", ts.WithToken(cluster, token))

	// A renewed token and the previous one overlap.
	wantLogin(t, r.mount(t, roots, r.token(t, pod, loginHost)))
	wantLogin(t, config)

	_, err = runPinnace(t, "ca", "rotate", "pinnace", "--publish-for=1s", "--kubeconfig="+r.adminKubeconfig())
	require.NoError(t, err)
	duringRotation := r.mount(t, r.awaitRoots(t, 2), token)
	wantLogin(t, duringRotation)
	require.Eventually(t, func() error {
		_, err := runPinnace(t, "ca", "retire", "pinnace", "--kubeconfig="+r.adminKubeconfig())
		return err
	})
	config = r.mount(t, r.awaitRoots(t, 1), token)
	wantLogin(t, config)

	r.server.stop(t)
	r.kubectl(t, "delete clustertrustbundle "+loginHost)
	r.start(t)
	r.awaitRoots(t, 1)
	wantLogin(t, duringRotation)
	wantLogin(t, config)
}

func TestPodLoginEndsWithThePod(t *testing.T) {
	t.Parallel()
	require.FullRun(t)
	r := installLoginRelease(t)
	r.start(t)
	roots := r.awaitRoots(t, 1)
	watch := func(pod string) (*rest.Config, <-chan struct{}) {
		config := r.mount(t, roots, r.token(t, pod, loginHost))
		response := ts.Open(t, ts.Request{Method: http.MethodGet, Path: "/apis/certificates.k8s.io/v1/clustertrustbundles?watch", Config: config})
		t.Cleanup(func() { _ = response.Body.Close() })
		if response.StatusCode != http.StatusOK {
			t.Fatalf("the watch got %s", response.Status)
		}
		ended := make(chan struct{})
		go func() {
			defer close(ended)
			_, _ = io.Copy(io.Discard, response.Body)
		}()
		return config, ended
	}
	pod := r.createPod(t)
	deleted, deletedWatch := watch(pod)
	kept, keptWatch := watch(r.createPod(t))
	r.kubectl(t, "delete pod "+pod)
	select {
	case <-deletedWatch:
	case <-time.After(35 * time.Second):
		t.Error("the watch of a deleted pod outlasts the documented 30 seconds")
	}
	wantUnauthorized(t, "a deleted pod", deleted)
	wantLogin(t, kept)
	select {
	case <-keptWatch:
		t.Error("the watch of another pod ended too")
	case <-time.After(time.Second):
	}
}

// This cluster's OIDC users pass a review for Pinnace's audience, so Pinnace itself must refuse them.
func TestPodLoginsAreOnlyForServiceAccounts(t *testing.T) {
	t.Parallel()
	require.FullRun(t)
	provider, ca := issuer.Start(t), filepath.Join(t.TempDir(), "ca.crt")
	ts.WriteFile(t, ca, provider.CA)
	r := installLoginRelease(t, "--api-audiences="+clusterAudience+","+loginHost, "--oidc-issuer-url="+provider.URL, "--oidc-ca-file="+ca,
		"--oidc-client-id="+loginHost, "--oidc-signing-algs=ES256", "--oidc-groups-claim=groups", "--oidc-username-prefix=-")
	r.start(t)
	roots := r.awaitRoots(t, 1)
	tokenOf := func(name string) string {
		return provider.Token(t, map[string]any{"aud": loginHost, "sub": name, "groups": "system:masters"})
	}
	cluster, err := r.cluster.User("admin")
	require.NoError(t, err)
	require.Eventually(t, func() error { _, err := whoAmI(t, ts.WithToken(cluster, tokenOf("ada"))); return err })
	wantUnauthorized(t, "a user", r.mount(t, roots, tokenOf("ada")))
	wantLogin(t, r.mount(t, roots, tokenOf(issuerAccount)))
	wantUnauthorized(t, "a token for kube-apiserver", r.mount(t, roots, r.token(t, r.createPod(t))))
}

func TestPodLoginsWithoutTheCluster(t *testing.T) {
	t.Parallel()
	require.FullRun(t)
	r := installLoginRelease(t)
	token := r.token(t, r.createPod(t), loginHost)
	require.NoError(t, r.cluster.SignalServer(syscall.SIGSTOP))
	t.Cleanup(func() { _ = r.cluster.SignalServer(syscall.SIGCONT) })
	r.start(t)
	admin := r.adminConfig(t)
	_, err := whoAmI(t, admin)
	require.NoError(t, err)
	started := time.Now()
	wantUnauthorized(t, "another token", ts.WithToken(admin, "unknown"))
	if took := time.Since(started); took > 5*time.Second {
		t.Errorf("another token waited %s for the cluster", took)
	}
	wantUnauthorized(t, "during the outage", ts.WithToken(admin, token))
	require.NoError(t, r.cluster.SignalServer(syscall.SIGCONT))
	wantLogin(t, r.mount(t, r.awaitRoots(t, 1), token))
}

func TestPodLoginsInAnOlderCluster(t *testing.T) {
	t.Parallel()
	require.FullRun(t)
	r := installLoginRelease(t, "--emulated-version=1.34")
	r.start(t)
	wantLogin(t, ts.WithToken(r.adminConfig(t), r.kubectl(t, "create token certificate-issuer --audience="+loginHost)))
	r.wantDoctor(t, `warning +pod-logins +the cluster serves no ClusterTrustBundles`)
}

func (r *loginRelease) wantDoctor(t *testing.T, patterns ...string) {
	t.Helper()
	require.Poll(t, func() string {
		report, _ := runPinnace(t, "doctor", "--kubeconfig="+r.cluster.Kubeconfig())
		if strings.Contains(report, "helm install") {
			t.Fatalf("doctor advises another installation:\n%s", report)
		}
		for _, pattern := range patterns {
			if !regexp.MustCompile(pattern).MatchString(report) {
				return fmt.Sprintf("the report lacks %q:\n%s", pattern, report)
			}
		}
		return ""
	})
}

func TestDoctorExplainsPodLogins(t *testing.T) {
	t.Parallel()
	r := installLoginRelease(t, "--endpoint-reconciler-type=none")
	// doctor only compares this address with the policies.
	r.apply(t, []byte(`{"apiVersion": "discovery.k8s.io/v1", "kind": "EndpointSlice", "metadata": {"name": "kubernetes", "namespace": "default"},
		"addressType": "IPv4", "endpoints": [{"addresses": ["192.0.2.1"]}], "ports": [{"name": "https", "port": 6443}]}`))
	r.wantDoctor(t, `problem +readiness +the standalone server pinnace-standalone/pinnace has no ready pod`,
		`problem +pod-logins +there is no ClusterTrustBundle `+loginHost)

	r.start(t)
	r.kubectl(t, `patch statefulset/pinnace --namespace=pinnace-standalone --subresource=status --patch={"status":{"replicas":1,"readyReplicas":1}}`)
	pod := r.createPod(t)
	const healthy = `ok +pod-logins +pods can log in.*\n\nno problems\n`
	r.wantDoctor(t, healthy)

	const blocked = `problem +pod-logins +no NetworkPolicy lets the server reach kube-apiserver at 192.0.2.1:6443`
	for _, test := range []struct{ rule, want string }{
		{`{"ports": [{"port": 443}, {"port": 6443, "protocol": "UDP"}]}`, blocked},
		{`{"ports": [{"port": 6000, "endPort": 7000}], "to": [{"ipBlock": {"cidr": "192.0.2.0/24"}}]}`, healthy},
		{`{"to": [{"ipBlock": {"cidr": "192.0.0.0/16", "except": ["192.0.2.0/24"]}}]}`, blocked},
		{`{}`, healthy},
	} {
		r.apply(t, renderStandalone(t, "--set-json=networkPolicy.egress=["+test.rule+"]"))
		r.wantDoctor(t, test.want)
	}

	r.kubectl(t, "delete clusterrolebinding pinnace:pod-logins:pinnace-standalone")
	r.wantDoctor(t, `problem +pod-logins +service account pinnace-standalone:pinnace may not create tokenreviews`,
		`may not create, patch clustertrustbundles/`+loginHost)

	mistaken := r.createPod(t, func(pod *corev1.Pod) { pod.Spec.Volumes[0].Projected.Sources[0].ServiceAccountToken.Audience = "" })
	r.wantDoctor(t, `problem +pod-logins +.* a login gets 401: default/`+mistaken+` → .* audience `+loginHost)
	mistaken = r.createPod(t, func(pod *corev1.Pod) {
		pod.Spec.Volumes[0].Projected.Sources[1].ClusterTrustBundle.Name = new("pinnace")
	})
	r.wantDoctor(t, `problem +pod-logins +.* another ClusterTrustBundle: default/`+mistaken+` → .* named `+loginHost)

	r.apply(t, renderStandalone(t, "--set=standalone.podLogins=false"))
	if account := r.kubectl(t, "get statefulset/pinnace --namespace=pinnace-standalone --output=jsonpath={..serviceAccountName}"); account != "" {
		t.Errorf("the server keeps the service account %q, which the release no longer has", account)
	}
	r.wantDoctor(t, `problem +pod-logins +pods cannot log in .*default/`+pod+`.* → .*components/pod-logins`)
	r.kubectl(t, "delete pods --all")
	r.wantDoctor(t, `ok +pod-logins +pods cannot log in.*\n\nno problems\n`)
}
