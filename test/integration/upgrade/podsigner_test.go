// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package upgrade

import (
	"crypto/rand"
	"crypto/x509"
	"encoding/json"
	"strings"
	"testing"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/kubernetes/fake"

	"github.com/pinnace-io/pinnace/internal/certs"
	casecrets "github.com/pinnace-io/pinnace/internal/pki/ca/secrets"
	"github.com/pinnace-io/pinnace/internal/pki/poddenials"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const (
	podSignerName = "example.com/pods"
	hostSigners   = `{apiVersion: pinnace.dev/v1alpha1, kind: SignersConfiguration,
  authorities: [{name: web}, {name: pods}], signers: [{signerName: example.com/web, authority: web}],
  podSigners: [{signerName: example.com/pods, authority: pods, trustDomain: example.com, maxDuration: 2h,
    rules: [{name: account, expression: "pod.serviceAccountName != 'denied'", message: not this account}]}]}`
)

// requestForPod creates a pod, sends the request that its kubelet would, and waits for the signer's response.
func requestForPod(t *testing.T, client kubernetes.Interface, name string) *certificatesv1.PodCertificateRequest {
	t.Helper()
	source := &corev1.PodCertificateProjection{SignerName: podSignerName, KeyType: "ECDSAP256", CredentialBundlePath: "tls.pem"}
	pod, err := client.CoreV1().Pods("fixture").Create(t.Context(), &corev1.Pod{Name: name, Spec: corev1.PodSpec{
		NodeName: "node", ServiceAccountName: name, Containers: []corev1.Container{{Name: "main", Image: "app"}},
		Volumes: []corev1.Volume{{Name: "tls", Projected: &corev1.ProjectedVolumeSource{Sources: []corev1.VolumeProjection{{PodCertificate: source}}}}},
	}}, metav1.CreateOptions{})
	require.NoError(t, err)
	key, err := certs.GenerateKey()
	require.NoError(t, err)
	stub, err := x509.CreateCertificateRequest(rand.Reader, &x509.CertificateRequest{}, key)
	require.NoError(t, err)
	requests := client.CertificatesV1().PodCertificateRequests("fixture")
	request, err := requests.Create(t.Context(), &certificatesv1.PodCertificateRequest{Name: name, Spec: certificatesv1.PodCertificateRequestSpec{
		SignerName: podSignerName, PodName: name, PodUID: pod.UID, ServiceAccountName: name, ServiceAccountUID: pod.UID,
		NodeName: "node", NodeUID: pod.UID, StubPKCS10Request: stub,
	}}, metav1.CreateOptions{})
	require.NoError(t, err)
	require.Until(t, "a response to the request of the pod "+name, func() bool {
		request, err = requests.Get(t.Context(), name, metav1.GetOptions{})
		require.NoError(t, err)
		return !poddenials.IsPending(request)
	})
	return request
}

// signForPods leaves the CA "pods" with a Retiring and an Active key that have both signed, and one pod without a certificate.
func (r *recorder) signForPods(t *testing.T, client kubernetes.Interface) {
	t.Helper()
	r.writeFile(t, "pod.crt", []byte(requestForPod(t, client, "before").Status.CertificateChain))
	r.run(t, "ca", "rotate", "pods", "--publish-for=0s")
	requestForPod(t, client, "after")
	r.write(t, "denied-request.json", requestForPod(t, client, "denied"))
	r.kubectl(t, "wait", "--namespace=fixture", "--for=create", "configmap/api-denied-pods")
}

// TestReleasedPodLifetimes checks that a key is still known to have signed pod certificates, which have no records.
func TestReleasedPodLifetimes(t *testing.T) {
	eachRelease(t, releasesWithDatabaseID, func(t *testing.T, release string) {
		dir := unpack(t, secretsFixture(release))
		var secret corev1.Secret
		require.NoError(t, json.Unmarshal(readFile(t, dir, "pods-secret.json"), &secret))
		ring, err := casecrets.Decode(&secret)
		require.NoError(t, err)
		retiring, signed := ring.Keys[0], parseCertificate(t, readFile(t, dir, "pod.crt"))
		require.NoError(t, signed.CheckSignatureFrom(retiring.Certificate()))
		if retiring.Pods.Until.Before(signed.NotAfter) {
			t.Errorf("the Retiring key is needed until %s, but its certificate is valid until %s", retiring.Pods.Until, signed.NotAfter)
		}
		if got := ring.Active().Pods.Lifetime; got != 2*time.Hour {
			t.Errorf("the Active key has the lifetime %s, want the signer's 2h", got)
		}
	})
}

func TestReleasedDeniedPods(t *testing.T) {
	eachRelease(t, releasesWithDatabaseID, func(t *testing.T, release string) {
		dir := unpack(t, secretsFixture(release))
		var configMap corev1.ConfigMap
		require.NoError(t, json.Unmarshal(readFile(t, dir, "denied-pods.json"), &configMap))
		var request certificatesv1.PodCertificateRequest
		require.NoError(t, json.Unmarshal(readFile(t, dir, "denied-request.json"), &request))
		record := poddenials.Record{Client: fake.NewClientset(&configMap).CoreV1(), Service: types.NamespacedName{Namespace: "fixture", Name: "api"}}
		got, err := record.Read(t.Context())
		require.NoError(t, err)
		want, _ := poddenials.Of(&request)
		if len(got) != 1 || got[0] != want || !strings.Contains(want.Message, "not this account") {
			t.Errorf("the denials are %+v, want only %+v, with the rule's message", got, want)
		}
	})
}
