// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package envtest

import (
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	admissionv1 "k8s.io/api/admissionregistration/v1"
	admissionv1beta1 "k8s.io/api/admissionregistration/v1beta1"
	certificatesv1 "k8s.io/api/certificates/v1"
	certificatesv1beta1 "k8s.io/api/certificates/v1beta1"
	coordinationv1beta1 "k8s.io/api/coordination/v1beta1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
)

func inDefault(name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: "default", Name: name}
}

func TestWritesSkipFsync(t *testing.T) {
	env, g := newEnvironment(t)
	c := start(g, env)
	count := func() string {
		metrics, err := kubernetes.NewForConfigOrDie(env.Config).RESTClient().Get().AbsPath("/metrics").DoRaw(t.Context())
		g.Expect(err).NotTo(HaveOccurred())
		return string(regexp.MustCompile(`etcd_disk_wal_fsync_duration_seconds_count \d+`).Find(metrics))
	}
	before := count()
	g.Expect(before).NotTo(BeEmpty())
	for i := range 20 {
		g.Expect(c.Create(t.Context(), &corev1.ConfigMap{ObjectMeta: inDefault(strconv.Itoa(i))})).To(Succeed())
	}
	g.Expect(count()).To(Equal(before))
}

func TestBetaVersionsOfOwnGroups(t *testing.T) {
	env, g := newEnvironment(t)
	env.ControlPlane.APIServer.Configure().Set("runtime-config",
		"admissionregistration.k8s.io/v1beta1=true,certificates.k8s.io/v1beta1,coordination.k8s.io/v1beta1/leasecandidates=true")
	c := start(g, env)
	g.Expect(c.List(t.Context(), &admissionv1beta1.MutatingAdmissionPolicyList{})).To(Succeed())
	g.Expect(c.List(t.Context(), &coordinationv1beta1.LeaseCandidateList{})).To(Succeed())

	beta := &certificatesv1beta1.ClusterTrustBundle{
		Name: "example.com:a:b",
		Spec: certificatesv1beta1.ClusterTrustBundleSpec{SignerName: "example.com/a", TrustBundle: string(env.Config.CAData)},
	}
	g.Expect(c.Create(t.Context(), beta)).To(Succeed())
	stable := &certificatesv1.ClusterTrustBundle{}
	g.Expect(c.Get(t.Context(), client.ObjectKeyFromObject(beta), stable)).To(Succeed())
	g.Expect(stable.UID).To(Equal(beta.UID))

	group, err := kubernetes.NewForConfigOrDie(env.Config).RESTClient().Get().AbsPath("/apis/certificates.k8s.io").DoRaw(t.Context())
	g.Expect(string(group), err).To(ContainSubstring(`"version":"v1beta1"}],"preferredVersion":{"groupVersion":"certificates.k8s.io/v1",`))
}

func TestMissingVersionIsRefused(t *testing.T) {
	env, g := newEnvironment(t)
	env.ControlPlane.APIServer.Configure().Set("runtime-config", "batch/v1beta1=true,batch/v1/typos=true")
	_, err := env.Start()
	g.Expect(err).To(MatchError(And(ContainSubstring("batch/v1beta1 cannot be served"), ContainSubstring("typos cannot be served"))))
}

func TestEmulatedVersion(t *testing.T) {
	env, g := newEnvironment(t)
	env.ControlPlane.APIServer.Configure().Set("emulated-version", "1.34")
	c := start(g, env)
	g.Expect(c.List(t.Context(), &admissionv1.MutatingAdmissionPolicyList{})).To(MatchError(meta.IsNoMatchError, "IsNoMatchError"))
	g.Expect(kubernetes.NewForConfigOrDie(env.Config).ServerVersion()).To(HaveField("EmulationMinor", "34"))
}

func TestAlwaysAllowAndAdmissionConfiguration(t *testing.T) {
	env, g := newEnvironment(t, "--server-flag=authorization-mode=AlwaysAllow")
	file := filepath.Join(t.TempDir(), "admission.yaml")
	g.Expect(os.WriteFile(file, []byte(`apiVersion: apiserver.config.k8s.io/v1
kind: AdmissionConfiguration
plugins:
- name: PodSecurity
  configuration: {apiVersion: pod-security.admission.config.k8s.io/v1, kind: PodSecurityConfiguration, defaults: {enforce: restricted}}
`), 0o600)).To(Succeed())
	env.ControlPlane.APIServer.Configure().Set("admission-control-config-file", file)
	start(g, env)
	ada, err := env.AddUser(envtest.User{Name: "ada"}, nil)
	g.Expect(err).NotTo(HaveOccurred())
	pod := &corev1.Pod{ObjectMeta: inDefault("a"), Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "a", Image: "a"}}}}
	_, err = kubernetes.NewForConfigOrDie(ada.Config()).CoreV1().Pods("default").Create(t.Context(), pod, metav1.CreateOptions{})
	g.Expect(err).To(MatchError(ContainSubstring(`violates PodSecurity "restricted`)))
}

func TestEtcdFlagsWithOneDash(t *testing.T) {
	env, g := newEnvironment(t)
	env.ControlPlane.Etcd.Args = []string{
		"-data-dir", "{{ .DataDir }}", "-wal-dir={{ .DataDir }}/wal", "-listen-client-urls={{ .URL }}", "-max-request-bytes=100000",
	}
	large := &corev1.ConfigMap{ObjectMeta: inDefault("large"), Data: map[string]string{"a": strings.Repeat("a", 200_000)}}
	g.Expect(start(g, env).Create(t.Context(), large)).To(MatchError(ContainSubstring("too large")))
}
