// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package aggregated

import (
	"context"
	"crypto/rand"
	"crypto/x509"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"testing"

	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/yaml"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

const (
	observedNamespace = "platform"
	workloadNamespace = "shop"
	observedSigner    = "example.com/pods"
	observedSigners   = `apiVersion: pinnace.dev/v1alpha1
kind: SignersConfiguration
authorities: [{name: pods}, {name: serving}]
signers: [{signerName: pinnace.dev/serving, authority: serving}]
podSigners:
- signerName: example.com/pods
  authority: pods
  trustDomain: example.com
  dnsNames: "[pod.serviceAccountName + '.' + pod.namespace + '.svc']"
  rules: [{name: web, expression: "pod.name.startsWith('web')", message: only for web}]
...
`
)

// observedCluster has a server with the chart's permissions. It is a process of its own, because metrics are global.
type observedCluster struct {
	*kube.Cluster
	config                 *rest.Config
	client                 kubernetes.Interface
	binary, signers        string
	port                   int
	stopServer             func()
	stubCertificateRequest []byte
}

func startObservedCluster(t testing.TB) *observedCluster {
	t.Helper()
	if shared.missing != nil {
		t.Skip(shared.missing)
	}
	if otherVersion() {
		t.Skip("not applicable: pod certificates need Kubernetes 1.37")
	}
	c := &observedCluster{Cluster: &kube.Cluster{Args: kube.KubeadmArgs()}, binary: ts.Binary(t), port: heldPort(t)}
	require.NoError(t, c.Start(t.Context()))
	t.Cleanup(func() { require.NoError(t, c.Stop(context.WithoutCancel(t.Context()))) })
	var err error
	c.config, err = c.User("admin", "system:masters")
	require.NoError(t, err)
	c.config.QPS = -1
	c.client = kubernetes.NewForConfigOrDie(c.config)
	key, err := certs.GenerateKey()
	require.NoError(t, err)
	c.stubCertificateRequest, err = x509.CreateCertificateRequest(rand.Reader, &x509.CertificateRequest{}, key)
	require.NoError(t, err)
	c.signers = filepath.Join(t.TempDir(), "signers.yaml")
	require.NoError(t, os.WriteFile(c.signers, []byte(observedSigners), 0o600))

	require.NoError(t, c.Route(t.Context(), observedNamespace, "pinnace", c.port))
	for group, version := range map[string]string{"apps": "v1", "certificates": "v1", "pki": "v1alpha1"} {
		c.create(t, "/apis/apiregistration.k8s.io/v1/apiservices", fmt.Sprintf(`{metadata: {name: %[2]s.%[1]s.pinnace.dev}, spec: {
			group: %[1]s.pinnace.dev, version: %[2]s, groupPriorityMinimum: 100, versionPriority: 10,
			service: {namespace: %s, name: pinnace, port: %d}}}`, group, version, observedNamespace, c.port))
	}
	c.create(t, "/api/v1/namespaces", "{metadata: {name: "+workloadNamespace+"}}")
	c.create(t, "/api/v1/namespaces/"+workloadNamespace+"/serviceaccounts", "{metadata: {name: default}}")
	c.startPinnace(t)
	return c
}

func heldPort(t testing.TB) int {
	t.Helper()
	port, err := kube.HoldPort()
	require.NoError(t, err)
	t.Cleanup(func() { _ = port.Close() })
	return port.Number
}

func (c *observedCluster) create(t testing.TB, path, object string) {
	t.Helper()
	body, err := yaml.YAMLToJSON([]byte(object))
	require.NoError(t, err)
	require.NoError(t, createObject(t.Context(), c.client.Discovery().RESTClient(), path, body).Error())
}

// runProgram runs a program until stop is called or the test ends. If the test fails, it logs the end of the output.
func runProgram(t testing.TB, program string, args ...string) (stop func()) {
	t.Helper()
	log, err := os.Create(filepath.Join(t.TempDir(), "log"))
	require.NoError(t, err)
	command := exec.Command(program, args...)
	command.Env = append(os.Environ(), "GOGC=")
	command.Stdout, command.Stderr, command.SysProcAttr = log, log, kube.DieWithParent()
	require.NoError(t, command.Start())
	stop = func() {
		// These fail if the program has already been stopped.
		_ = command.Process.Signal(os.Interrupt)
		_ = command.Wait()
	}
	t.Cleanup(func() {
		stop()
		_ = log.Close()
		if output, err := os.ReadFile(log.Name()); t.Failed() && err == nil {
			t.Logf("%s:\n%s", program, output[max(0, len(output)-2000):])
		}
	})
	return stop
}

// startPinnace starts the server, and waits until it signs for pods and kube-apiserver reaches it.
func (c *observedCluster) startPinnace(t testing.TB, args ...string) {
	t.Helper()
	args = append([]string{
		"aggregated", "--service=" + observedNamespace + "/pinnace", "--api-group-suffix=pinnace.dev", "--signers-config=" + c.signers,
		"--etcd-servers=" + c.EtcdEndpoint(), "--etcd-prefix=/pinnace", "--bind-address=127.0.0.1", "--secure-port=" + strconv.Itoa(c.port),
		"--shutdown-delay-duration=0", "--profiling",
	}, args...)
	kubeconfig, err := shippedKubeconfig(t.Context(), c.Cluster, args...)
	require.NoError(t, err)
	c.stopServer = runProgram(t, c.binary, append(args, kubeconfig)...)
	require.Eventually(t, func() error {
		if _, err := c.client.CertificatesV1().ClusterTrustBundles().Get(t.Context(), "example.com:pods:pods", metav1.GetOptions{}); err != nil {
			return err
		}
		return c.client.Discovery().RESTClient().Get().AbsPath("/apis/pki.pinnace.dev/v1alpha1/certificateauthorities/pods").Do(t.Context()).Error()
	})
}

// getFromServer bypasses kube-apiserver.
func (c *observedCluster) getFromServer(t testing.TB, path string) []byte {
	t.Helper()
	config := rest.CopyConfig(c.config)
	config.ServerName, config.CAFile, config.CAData = "pinnace."+observedNamespace+".svc", "", c.servingCA(t)
	client, err := rest.HTTPClientFor(config)
	require.NoError(t, err)
	body, err := getBody(t.Context(), client, fmt.Sprintf("https://127.0.0.1:%d%s", c.port, path))
	require.NoError(t, err)
	return body
}

func (c *observedCluster) servingCA(t testing.TB) []byte {
	t.Helper()
	secret, err := c.client.CoreV1().Secrets(observedNamespace).Get(t.Context(), "pinnace-serving", metav1.GetOptions{})
	require.NoError(t, err)
	return secret.Data["ca.crt"]
}

func getBody(ctx context.Context, client *http.Client, url string) ([]byte, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return nil, err
	}
	response, err := client.Do(request)
	if err != nil {
		return nil, err
	}
	defer func() { _ = response.Body.Close() }()
	if response.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("%s: %s", url, response.Status)
	}
	return io.ReadAll(response.Body)
}

// createPod creates a pod with a podCertificate volume, and the request that its kubelet would send.
func (c *observedCluster) createPod(ctx context.Context, name, signer string) error {
	pod, err := c.client.CoreV1().Pods(workloadNamespace).Create(ctx, &corev1.Pod{
		Name: name, Labels: map[string]string{"app.kubernetes.io/name": "web"},
		Spec: corev1.PodSpec{
			NodeName:   "node",
			Containers: []corev1.Container{{Name: "main", Image: "app", VolumeMounts: []corev1.VolumeMount{{Name: "tls", MountPath: "/tls"}}}},
			Volumes: []corev1.Volume{{Name: "tls", Projected: &corev1.ProjectedVolumeSource{
				Sources: []corev1.VolumeProjection{{
					PodCertificate: &corev1.PodCertificateProjection{SignerName: signer, KeyType: "ECDSAP256", CredentialBundlePath: "tls.pem"},
				}},
			}}},
		},
	}, metav1.CreateOptions{})
	if err != nil {
		return err
	}
	_, err = c.client.CertificatesV1().PodCertificateRequests(workloadNamespace).Create(ctx, &certificatesv1.PodCertificateRequest{
		Name: name, OwnerReferences: []metav1.OwnerReference{{APIVersion: "v1", Kind: "Pod", Name: name, UID: pod.UID}},
		Spec: certificatesv1.PodCertificateRequestSpec{
			SignerName: signer, PodName: name, PodUID: pod.UID, ServiceAccountName: "default", ServiceAccountUID: pod.UID,
			NodeName: "node", NodeUID: pod.UID, StubPKCS10Request: c.stubCertificateRequest,
		},
	}, metav1.CreateOptions{})
	return err
}
