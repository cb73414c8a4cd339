// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package envtest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/yaml"
	"k8s.io/client-go/kubernetes"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
)

func fromYAML(g *WithT, format string, args ...any) *unstructured.Unstructured {
	object := &unstructured.Unstructured{}
	g.Expect(yaml.Unmarshal(fmt.Appendf(nil, format, args...), &object.Object)).To(Succeed())
	return object
}

// Kubernetes' sample-apiserver needs the aggregator, the authentication ConfigMap and etcd's API.
func TestSampleAPIServer(t *testing.T) {
	env, g := newEnvironment(t)
	dir := t.TempDir()
	certificate, key, kubeconfig := filepath.Join(dir, "proxy.crt"), filepath.Join(dir, "proxy.key"), filepath.Join(dir, "kubeconfig")
	g.Expect(exec.Command("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=proxy",
		"-out", certificate, "-keyout", key).Run()).To(Succeed())
	server := env.ControlPlane.APIServer
	server.CertDir = t.TempDir()
	server.Configure().Set("proxy-client-cert-file", certificate).Set("proxy-client-key-file", key).Set("requestheader-client-ca-file", certificate)
	server.Configure().Set("requestheader-username-headers", "X-Remote-User").Set("requestheader-group-headers", "X-Remote-Group")
	c := start(g, env)
	g.Expect(c.Get(t.Context(), client.ObjectKey{Namespace: "kube-system", Name: "extension-apiserver-authentication-reader"}, &rbacv1.Role{})).To(Succeed())

	port := reservePort(t, g)
	g.Expect(os.WriteFile(kubeconfig, env.KubeConfig, 0o600)).To(Succeed())
	sample := exec.CommandContext(t.Context(), binDir+"/sample-apiserver", "--bind-address=127.0.0.1", fmt.Sprint("--secure-port=", port),
		"--etcd-servers="+env.ControlPlane.Etcd.URL.String(), "--cert-dir="+dir,
		"--kubeconfig="+kubeconfig, "--authentication-kubeconfig="+kubeconfig, "--authorization-kubeconfig="+kubeconfig)
	sample.Stderr = t.Output()
	g.Expect(sample.Start()).To(Succeed())
	t.Cleanup(func() { _ = sample.Wait() }) // reports the kill

	service := &corev1.Service{ObjectMeta: inDefault("wardle"), Spec: corev1.ServiceSpec{Type: corev1.ServiceTypeExternalName, ExternalName: "localhost"}}
	g.Expect(c.Create(t.Context(), service)).To(Succeed())
	registration := fromYAML(g, `{apiVersion: apiregistration.k8s.io/v1, kind: APIService, metadata: {name: v1alpha1.wardle.example.com},
		spec: {group: wardle.example.com, version: v1alpha1, groupPriorityMinimum: 1000, versionPriority: 15,
			insecureSkipTLSVerify: true, service: {namespace: default, name: wardle, port: %d}}}`, port)
	g.Expect(c.Create(t.Context(), registration)).To(Succeed())
	flunder := fromYAML(g, `{apiVersion: wardle.example.com/v1alpha1, kind: Flunder, metadata: {namespace: default, name: a}}`)
	g.Eventually(func() error { return c.Create(t.Context(), flunder) }, testTimeout, "200ms").Should(Succeed())
	get := func(path string) (string, error) {
		body, err := kubernetes.NewForConfigOrDie(env.Config).RESTClient().Get().AbsPath(path).DoRaw(t.Context())
		return string(body), err
	}
	for _, path := range []string{"/apis", "/openapi/v3", "/openapi/v2"} {
		g.Eventually(get, testTimeout, "200ms").WithArguments(path).Should(And(ContainSubstring("wardle.example.com/v1alpha1"), ContainSubstring("apps/v1")))
	}

	// The extension keeps its connection to etcd through a restart of the host.
	const path = "/apis/wardle.example.com/v1alpha1/namespaces/default/flunders/a"
	g.Expect(server.Stop()).To(Succeed())
	g.Expect(server.Start()).To(Succeed())
	g.Eventually(get, testTimeout, "200ms").WithArguments(path).Should(ContainSubstring(string(flunder.GetUID())))
	g.Expect(c.Delete(t.Context(), registration)).To(Succeed())
	g.Eventually(get).WithArguments("/apis").ShouldNot(ContainSubstring("wardle"))
	g.Eventually(func() error { return c.Get(t.Context(), client.ObjectKeyFromObject(flunder), flunder) }).
		Should(MatchError(apierrors.IsNotFound, "IsNotFound"))
}

// The second server reaches etcd through the first, and then through a process that runs etcd alone.
func TestTwoServersShareEtcd(t *testing.T) {
	env, g := newEnvironment(t)
	kept := &corev1.ConfigMap{ObjectMeta: inDefault("kept")}
	g.Expect(start(g, env).Create(t.Context(), kept)).To(Succeed())
	first := env.ControlPlane.APIServer
	second := &envtest.APIServer{Path: first.Path, EtcdURL: first.EtcdURL, StartTimeout: testTimeout, StopTimeout: testTimeout}
	g.Expect(second.Start()).To(Succeed())
	defer func() { g.Expect(second.Stop()).To(Succeed()) }()
	admin, err := (&envtest.ControlPlane{APIServer: second}).AddUser(envtest.User{Name: "admin", Groups: []string{"system:masters"}}, nil)
	g.Expect(err).NotTo(HaveOccurred())
	c, err := client.New(admin.Config(), client.Options{})
	g.Expect(err).NotTo(HaveOccurred())
	get := func() error { return c.Get(t.Context(), client.ObjectKeyFromObject(kept), kept) }
	g.Expect(get()).To(Succeed())
	g.Expect(first.Stop()).To(Succeed())
	g.Eventually(get).Should(Succeed())
}
